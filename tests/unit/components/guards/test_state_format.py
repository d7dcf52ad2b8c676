"""A state that this release can't take over is refused before any change, and the step works."""

import functools
import json

import pytest

from tests.releases import COMMITS
from tests.releases.keeping import KEPT
from tests.support.baseline import update_by_baseline
from tests.support.outside_links import deploy_by_release
from tests.unit.components.guards.failovers import FIRST, LOST, write_program
from tests.unit.components.guards.updates import Update, deploy
from warren.clients.stack.outputs import parse_outputs
from warren.components.shared import stack_outputs
from warren.components.shared.document_compression import pack_document
from warren.components.shared.state_format import STATE_FORMAT
from warren.components.state.claims import RefusedError
from warren.errors import WarrenError
from warren.values import reveal_secrets

PROGRAM = write_program(FIRST)
STEP = r"Install warren 0\.11\.0 \(commit 14edfc7e\)"
REGIONS = """
from warren.components.estate import build_context
from warren.components.legacy.region import Region, RegionArgs
from warren.components.settings import parse

settings = parse({
    "domain": "mq.example.com",
    "regions": {"east": {"cloud": "existing", "context": "east"}},
    "broker": {"service": {"allowed_sources": SOURCES}},
    "dr": {"primary": "east"},
})
Region("east", RegionArgs(build_context(settings), settings.regions["east"]))
"""
BOTH_AUTHORITIES = 'estate("shop", tls={"nodes_ca": "both"})'


@functools.cache
def deploy_old(release):
    return deploy_by_release(COMMITS[release], PROGRAM)


def assert_refused(before, program, pattern):
    update = Update(before.outputs)
    with pytest.raises(RefusedError, match=pattern):
        update.run(program)
    assert [one.urn for one in update.registered.values() if one.type.startswith("warren:")] == []


def edit_state(update, ending, edit):
    outputs = reveal_secrets(update.outputs)
    (urn,) = (urn for urn in outputs if urn.endswith(ending))
    return Update(outputs=outputs | {urn: edit(outputs[urn])})


@pytest.mark.parametrize("release", ["0.8.0", "0.10.0"])
def test_an_older_stack_is_refused_until_0_11_has_updated_it(release):
    assert_refused(deploy_old(release), PROGRAM, f"(?s)before 0.11.0 has made its last.*{STEP}")
    stepped = update_by_baseline(deploy_old(release), PROGRAM)
    kept = {urn for urn in stepped.outputs if ":StatefulSet::" in urn}
    assert len(kept) == 2
    assert kept <= stepped.prepare_next().run(PROGRAM).outputs.keys()


def test_a_stack_that_0_11_has_only_failed_over_is_accepted():
    failed_over = update_by_baseline(deploy_old("0.10.0"), write_program(LOST))
    assert ":StatefulSet::west" in str(
        [*failed_over.prepare_next().run(write_program(LOST)).outputs]
    )


def test_a_stack_of_0_11_whose_jobs_have_all_failed_fails_over():
    outputs = update_by_baseline(Update(), PROGRAM).outputs
    for urn in outputs:
        if urn.split("::")[2].rpartition("$")[2].startswith("warren:"):
            outputs[urn] = {}  # as Pulumi leaves a component whose Job has failed
        elif ":Job::" in urn:
            outputs[urn]["status"] = {"failed": 1}
    assert "has opened" in Update(outputs).run(write_program(LOST)).read_summary()


def test_the_state_of_a_program_of_regions_is_refused_though_0_11_has_deployed_it():
    before = update_by_baseline(Update(), REGIONS)
    for program in (PROGRAM, 'mq.CertificateAuthority("ca")'):
        assert_refused(before, program, "east: deployed by the class `Region`")


def test_brokers_that_trust_the_stacks_ca_are_refused_until_0_11_has_ended_that():
    both = update_by_baseline(Update(), BOTH_AUTHORITIES)
    assert_refused(both, 'estate("shop")', "shop-east trust the stack's CA")
    ended = update_by_baseline(both, 'estate("shop")').prepare_next().run('estate("shop")')
    assert ":StatefulSet::shop-east" in str([*ended.outputs])


def test_role_queues_in_an_applications_vhost_are_refused():
    document = deploy(PROGRAM).read_document("west-definitions")
    document["queues"].append({"vhost": "shop", "name": "warren.role.from.east"})
    entries = {"definitions.json": pack_document(json.dumps(document))}
    before = edit_state(
        deploy(PROGRAM), "::west-definitions", lambda secret: secret | {"stringData": entries}
    )
    assert_refused(before, PROGRAM, "their roles in the vhost shop")


def test_only_an_access_entry_that_is_named_by_its_position_is_refused():
    def add_entry(name):
        urn = f"urn:pulumi:dev::warren::warren:aws:ControlPlane$aws:eks/accessEntry:AccessEntry::{name}"
        return Update(outputs={urn: {}})

    program = 'mq.CertificateAuthority("ca")'
    assert_refused(add_entry("east-admin-2"), program, "east-admin-2 of EKS is named by its")
    for name in ("east-admin-123456789012-role/ops-admin-2", "east-admin-output-1"):
        assert add_entry(name).prepare_next().run(program).registered


def test_components_and_the_regions_copies_say_the_format():
    update = deploy('estate("shop")\ncluster("asia", on("asia"))')
    outputs = reveal_secrets(update.outputs)
    for ending in (":Estate::shop", ":RabbitMQCluster::asia"):
        assert [one["state_format"] for urn, one in outputs.items() if urn.endswith(ending)] == [
            STATE_FORMAT
        ]
    for name in ("shop-east", "asia"):
        (copy,) = update.find_inputs("Secret", f"{name}-estate")["stringData"].values()
        assert stack_outputs.unpack_outputs_copy(copy)["state_format"] == STATE_FORMAT


def test_a_newer_format_is_refused():
    newer = {"state_format": STATE_FORMAT + 1}
    copy = {"stringData": {stack_outputs.OUTPUTS_KEY: stack_outputs.encode_outputs_copy(newer)}}
    for ending, edit in ((":RabbitMQCluster::west", newer), ("::west-estate", copy)):
        before = edit_state(deploy(PROGRAM), ending, lambda outputs, edit=edit: outputs | edit)
        assert_refused(before, PROGRAM, "a later warren has written format")
    with pytest.raises(WarrenError, match="or a later one"):
        parse_outputs("dev", newer)


@pytest.mark.parametrize("release", list(COMMITS)[: list(COMMITS).index("0.10.0")])
def test_commands_refuse_the_outputs_of_an_older_release_with_the_step(release):
    with pytest.raises(WarrenError, match=STEP):
        parse_outputs("dev", json.loads((KEPT / release / "outputs.json").read_text("utf-8")))
