"""No refactoring of a program deletes or replaces its brokers or its CA unasked."""

import re

import pytest

from tests.support.certificates import CA
from tests.support.refactorings import (
    EAST,
    HARMLESS,
    LINKED,
    NAMES,
    REFUSED,
    RENAMED,
    SHARED_CA,
    WEST,
)
from tests.unit.components.guards.updates import Update, deploy
from warren.components import ArgumentError
from warren.components.guards import RefusedError
from warren.components.shared.engine_protocol import SAFEGUARD


def list_safeguards(update):
    return {item.name: item for item in update.registered.values() if item.type == SAFEGUARD}


@pytest.mark.parametrize("case", REFUSED)
def test_a_refactoring_that_loses_brokers_or_their_ca_is_refused_before_any_change(case):
    before, after, pattern = REFUSED[case]
    update = Update(deploy(before).outputs)
    with pytest.raises(RefusedError, match=pattern):
        update.run(after)
    assert [urn for urn in update.registered if "warren:" in urn.split("::")[2]] == []


@pytest.mark.parametrize("case", HARMLESS)
def test_a_refactoring_with_an_alias_changes_no_resource(case):
    before, after = HARMLESS[case]
    assert deploy(before, after).list_inputs() == deploy(before).list_inputs()


def test_a_renamed_cluster_keeps_its_resources_when_the_alias_is_removed():
    after = deploy(EAST, RENAMED, 'cluster("main", on("east"))')
    assert after.list_inputs() == deploy(EAST).list_inputs()


def test_a_rename_that_failed_before_it_recorded_the_first_name_goes_on():
    state = deploy(EAST, RENAMED).outputs
    failed = {urn: {} if "first_name" in outputs else outputs for urn, outputs in state.items()}
    assert Update(failed).run(RENAMED).list_inputs() == deploy(EAST).list_inputs()


def test_a_new_cluster_cannot_take_the_first_name_of_a_renamed_one():
    with pytest.raises(RefusedError, match="first deployed as 'east'"):
        deploy(EAST, RENAMED, 'cluster("east", on("west"))\n' + RENAMED)


def test_a_vhost_and_links_that_are_renamed_with_aliases_change_no_resource():
    renamed = {
        name: f'"new-{name}", opts=ResourceOptions(aliases=[Alias(name="{name}")])'
        for name in ("shop", "orders", "billing")
    }
    renamed["east"] = '"main", on("east", aliases=[Alias(name="east")])'
    before, after = LINKED.format(**NAMES), LINKED.format(**NAMES | renamed)
    assert deploy(before, after).list_inputs() == deploy(before).list_inputs()


def test_the_error_of_a_link_advises_the_ca_of_the_running_cluster_and_that_changes_nothing_of_it():
    advice = re.escape("pass authority=east.authority to RabbitMQCluster('west')") + "$"
    reverse = LINKED.replace("source=east, target=west", "source=west, target=east")
    with pytest.raises(ArgumentError, match=re.compile(advice, re.MULTILINE)):
        deploy(EAST, reverse.format(**NAMES | {"authority": None}))
    assert deploy(EAST).list_inputs().items() <= deploy(EAST, EAST + WEST).list_inputs().items()


def test_a_given_ca_is_refused_unless_it_is_the_deployed_one():
    state = deploy(SHARED_CA).outputs
    (root,) = (one for urn, one in state.items() if urn.endswith("SelfSignedCert::ca"))
    given = 'certificate=pulumi.Output.from_input({!r}), private_key="key"'
    program = SHARED_CA.replace('"ca"', f'"ca", {given}')
    with pytest.raises(RefusedError, match="would get another CA"):
        Update(state).run(program.format(CA))
    same = {
        urn: {key: CA if value == root["certPem"] else value for key, value in outputs.items()}
        for urn, outputs in state.items()
    }
    assert Update(same).run(program.format(CA)).warnings == deploy(SHARED_CA).warnings


def test_a_safeguard_is_protected_and_depends_on_the_brokers_and_the_ca():
    update = deploy(SHARED_CA)
    safeguards = list_safeguards(update)
    assert {name: item.protect for name, item in safeguards.items()} == {
        "ca-private-key": True,
        "east-brokers-and-messages": True,
    }
    spared = {urn for item in safeguards.values() for urn in item.dependencies}
    assert spared >= {urn for urn in update.list_inputs() if "pulumi:providers" not in urn}


def test_the_safeguards_spare_vhosts_and_links_with_their_passwords():
    update = deploy(LINKED.format(**NAMES))
    protected = (item for item in list_safeguards(update).values() if item.protect)
    spared = {urn for item in protected for urn in item.dependencies}
    assert spared >= {urn for urn in update.list_inputs() if "pulumi:providers" not in urn}


def test_the_safeguard_of_the_last_vhost_is_unprotected_when_the_vhost_is_dropped():
    update = deploy(LINKED.format(**NAMES), EAST + WEST)
    assert not list_safeguards(update)["vhosts-and-links"].protect


def test_protect_false_declines_the_safeguard():
    program = 'mq.VirtualHost("shop", clusters=[cluster("east", on("east", protect=False))])'
    (safeguard,) = list_safeguards(deploy(program)).values()
    assert not safeguard.protect


def test_accepting_the_loss_of_a_dropped_cluster_unprotects_only_its_safeguard():
    update = deploy(EAST + WEST, 'cluster("east", on("east"), accept_loss=["region/west"])')
    assert {name: item.protect for name, item in list_safeguards(update).items()} == {
        "east-brokers-and-messages": True,
        "west-brokers-and-messages": False,
    }
    assert not any("does not need" in text for text in update.warnings)


def test_a_cluster_that_is_created_in_an_apply_is_not_taken_for_a_dropped_one():
    program = EAST + 'east.urn.apply(lambda _: cluster("west", on("west")) and None)'
    assert deploy(program, program).list_inputs() == deploy(program).list_inputs()


def test_the_error_of_a_program_is_not_hidden_by_the_clusters_that_it_has_not_reached():
    with pytest.raises(ZeroDivisionError):
        deploy(EAST + WEST, EAST + "1 / 0")


def test_the_cluster_that_made_the_ca_can_be_removed_and_the_other_keeps_that_ca():
    alone = 'cluster("west", on("west"), accept_loss=["region/east"])'
    for programs in ([alone], [alone, alone]):
        kept = deploy(EAST + WEST, *programs).list_inputs()
        assert kept.items() <= deploy(EAST + WEST).list_inputs().items()
        assert any(urn.endswith("SelfSignedCert::east-ca") for urn in kept)


def test_two_clusters_cannot_both_have_one_ca_as_their_own():
    with pytest.raises(RefusedError, match=r"pass authority=west\.authority to east"):
        deploy(EAST + WEST, 'cluster("west", on("west"))\n' + EAST)
