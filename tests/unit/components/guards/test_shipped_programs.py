"""Each program that warren hands out is deployed, loses its primary, fails back, and gives a region up."""

import pytest

from tests.support.example_programs import NETWORK
from tests.unit.components.guards.shipped_programs import list_programs_with_standby
from tests.unit.components.guards.updates import Update
from warren.components.shared.engine_protocol import LOST_CONTEXT
from warren.components.state.fence import read_fence
from warren.components.state.placeholders import is_postponed
from warren.setup.new_project.files import CLOUDS

PROGRAMS = list_programs_with_standby()


def list_brokers(update, region):
    """Returns a region's StatefulSet, of which a program has one for each estate."""
    return [
        item
        for urn, item in update.registered.items()
        if ":Broker$kubernetes:apps/v1:StatefulSet::" in urn
        and f"-{item.name}".endswith(f"-{region}")
    ]


def read_epochs(update, region):
    documents = (
        update.read_document(f"{item.name}-definitions") for item in list_brokers(update, region)
    )
    return {read_fence(document).get("epoch") for document in documents}


def list_used_providers(update):
    """Returns those that would connect to a cluster."""
    used = {
        item.provider for item in update.registered.values() if item.type.startswith("kubernetes:")
    }
    return {urn for urn in used if update.outputs[urn].get("context") != LOST_CONTEXT}


def test_the_search_finds_each_kind_of_program():
    new = {f"init-{cloud}-{kind}-prod" for cloud in CLOUDS for kind in ("file", "components")}
    assert set(map(str, PROGRAMS)) >= new | {"three_clouds", "estate", "region_stack", "finance"}


@pytest.mark.parametrize("program", PROGRAMS, ids=str)
def test_a_shipped_program_lives_through_a_disaster(program, tmp_path):
    roles = program.read_roles()
    old = roles["primary"]
    new, *others = roles["standby"]
    epoch = roles.get("epoch", 1)
    first = program.run_update(Update(stacks={"acme/network/prod": NETWORK}), tmp_path)
    is_fenced = read_epochs(first, new) != {None}
    lost_brokers = list_brokers(first, old)

    without = program.change_roles(
        {"primary": new, "standby": [old, *others], "epoch": epoch + 1, "lost": [old]}
    )
    failover = without.run_update(first.prepare_next(), tmp_path)
    assert read_epochs(failover, new) == {epoch + 1 if is_fenced else None}
    assert list_used_providers(failover).isdisjoint(item.provider for item in lost_brokers)
    assert (f"{new} has opened" in failover.read_summary()) == is_fenced
    assert [text for text in failover.warnings if "Left for the next update" in text] == []

    back = program.change_roles({"epoch": epoch + 2}).run_update(failover.prepare_next(), tmp_path)
    assert read_epochs(back, new) == {epoch + 2 if is_fenced else None}
    assert first.list_inputs().keys() <= back.registered.keys()
    assert list_used_providers(first) <= list_used_providers(back)

    losses = [f"region/{item.name}" for item in lost_brokers]
    given_up = without.accept_losses(losses).run_update(failover.prepare_next(), tmp_path)
    assert all(is_postponed(given_up.outputs[item.urn]) for item in lost_brokers)
    # So the failover has held nothing that follows from the roles.
    assert given_up.list_changes() == set()
