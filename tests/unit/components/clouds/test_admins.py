"""An administrator of EKS keeps or loses access by ARN, wherever it is in `admins`."""

from functools import cache

import pytest

from tests.support.cloud_regions import CONTEXT, settings
from tests.support.recorder import record
from warren.components.clouds import build_cloud
from warren.components.guards import guard
from warren.components.state.deployed import DeployedState
from warren.plan.comparison.renames import rename_resources

ANN, BOB, EVE = (f"arn:aws:iam::123456789012:role/team/{name}" for name in ("ann", "bob", "eve"))
TYPES = ("AccessEntry", "AccessPolicyAssociation")


def register(*admins, guarded=False):
    stack = settings("aws", admins=list(admins))

    def program():
        if not guarded:
            build_cloud("here", CONTEXT, stack.regions["here"])
            return
        with guard.guard_update(CONTEXT, stack) as options:
            build_cloud("here", CONTEXT, stack.regions["here"], options)

    recording = record(program, preview=True)
    return [item for type_ in TYPES for item in recording.find(type_)]


@cache
def register_both():
    return register(ANN, BOB)


def describe_by_position():
    """Returns the resources as earlier releases named them."""
    return [
        {"urn": item.urn.replace(item.name, name), "name": name, "inputs": item.inputs}
        for item in register_both()
        for name in [f"here-admin-{1 + (ANN, BOB).index(item.inputs['principalArn'])}"]
    ]


def list_aliases(resources):
    return sorted((item.inputs["principalArn"], *item.aliases) for item in resources)


def test_removing_the_first_admin_deletes_that_access_and_changes_no_other():
    before = {item.urn: item.inputs for item in register_both()}
    after = {item.urn: item.inputs for item in register(BOB)}
    assert [before[urn]["principalArn"] for urn in before.keys() - after.keys()] == [ANN, ANN]
    assert after == {urn: before[urn] for urn in after}
    assert {len(urn.split("::")) for urn in before} == {4}


def test_access_policy_depends_on_its_access_entry():
    entries, associations = register_both()[:2], register_both()[2:]
    assert all(x.urn in y.depends_on for x, y in zip(entries, associations, strict=True))


def test_upgrade_aliases_access_entries_named_by_position():
    assert (
        list_aliases(register_both()) == [(ANN, "here-admin-1")] * 2 + [(BOB, "here-admin-2")] * 2
    )


def test_upgrade_with_changed_admins_aliases_access_entries_by_principal(monkeypatch):
    # The mocks' URNs lack all but the nearest parent.
    deployed = {
        item["urn"].replace("::warren:clouds:", "::warren:clouds:AwsCloud$warren:clouds:"): item[
            "inputs"
        ]
        for item in describe_by_position()
    }
    deployed |= {urn.replace("::here-", "::there-"): {"principalArn": EVE} for urn in deployed}
    monkeypatch.setattr(guard, "read_state_once", lambda *_: DeployedState(deployed))
    assert (
        list_aliases(register(BOB, EVE, guarded=True)) == [(BOB, "here-admin-2")] * 2 + [(EVE,)] * 2
    )


@pytest.mark.parametrize(("admins", "removed"), [((ANN, BOB), []), ((BOB,), [ANN, ANN])])
def test_comparison_with_an_earlier_release_shows_only_removed_admins(admins, removed):
    head = [
        {"urn": item.urn, "name": item.name, "inputs": item.inputs}
        for item in register_both()
        if item.inputs["principalArn"] in admins
    ]
    base = rename_resources(describe_by_position(), head)
    assert [item["inputs"]["principalArn"] for item in base if item not in head] == removed
    assert all(item in base for item in head)
