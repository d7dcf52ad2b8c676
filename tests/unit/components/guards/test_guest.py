"""warren decodes, guards and transforms only what it has made."""

import gc
import re

import pulumi
import pytest

from tests.support.paths import ROOT
from tests.support.refactorings import EAST, FOREIGN_CHILDREN, TRANSFORM_BETWEEN_MEMBERS
from tests.unit.components.guards.updates import Update, deploy
from warren.components import ArgumentError
from warren.components.shared.sdk_internals import SIGNATURE_KEY, TESTED_SDK, UnsupportedSdkError
from warren.components.state.deployed import DeployedState

APP = "urn:pulumi:dev::warren::acme:index:App"
REFERENCE = {
    SIGNATURE_KEY: "5cf8f73096256a8f31e491e813e4eb8e",
    "urn": f"{APP}$kubernetes:core/v1:ConfigMap::later",
    "id": "later",
}
EMPTY_ASSET = {SIGNATURE_KEY: "c44067f5952c0a294b673a41bacd8c17"}


@pytest.mark.parametrize("output", [REFERENCE, EMPTY_ASSET], ids=["resource", "empty asset"])
def test_another_components_output_does_not_fail_the_next_update(output):
    state = {**deploy(EAST).outputs, f"{APP}::app": {"child": output}}
    assert Update(state).run(EAST).list_inputs() == deploy(EAST).list_inputs()


def test_a_callers_children_of_a_cluster_are_neither_guarded_nor_unprotected():
    program = EAST + FOREIGN_CHILDREN
    again = deploy(program, program)
    assert again.warnings == deploy(EAST).warnings
    (secret,) = [one for one in again.registered.values() if one.name == "east-secret"]
    assert secret.protect
    assert deploy(program, EAST).warnings == deploy(EAST).warnings


def test_a_cluster_can_be_the_parent_of_a_vhost_of_its_credentials_and_of_another_cluster():
    program = (
        EAST
        + """
below = ResourceOptions(parent=east)
west = cluster("west", on("west", parent=east), authority=east.authority)
shop = mq.VirtualHost("shop", clusters=[east, west], exchanges={"orders": {}},
                      users={"app": {"role": "producer"}}, opts=below)
kubernetes.core.v1.Secret("mq", string_data=shop.credentials("app", east), opts=below)
mq.FederationLink("orders", source=east, target=west, vhost=shop, exchanges="^orders$",
                  opts=ResourceOptions(parent=shop))
"""
    )
    assert deploy(program, program).list_inputs() == deploy(program).list_inputs()


def test_a_transform_between_two_members_is_refused_and_does_not_hang():
    with pytest.raises(ArgumentError, match="register transforms before the first member"):
        deploy(TRANSFORM_BETWEEN_MEMBERS)


def test_runs_in_one_process_do_not_pile_up_decrypted_states():
    def count_states():
        gc.collect()
        return sum(type(one) is DeployedState for one in gc.get_objects())

    counts = []
    for _ in range(3):
        Update(deploy(EAST).outputs).run(EAST)
        counts.append(count_states())
    assert counts[2] <= counts[0]


def test_an_sdk_that_ends_programs_in_another_way_fails_the_update(monkeypatch):
    monkeypatch.setattr(pulumi.runtime.stack.Stack, "_finish", lambda _: None)
    with pytest.raises(UnsupportedSdkError, match=f"install 'pulumi=={TESTED_SDK}"):
        Update().run(EAST)
    assert f"pulumi=={TESTED_SDK}." in (ROOT / "requirements.txt").read_text()


def test_no_other_module_of_the_components_uses_the_sdks_internals():
    internal = re.compile(r"from pulumi\.\w|pulumi\.runtime\.(?!is_dry_run)|pulumi\._")
    files = (one for one in (ROOT / "components").rglob("*.py") if one.stem != "sdk_internals")
    assert [file.name for file in files if internal.search(file.read_text())] == []
