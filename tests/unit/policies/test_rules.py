"""Every rule about one resource is kept by one case and broken by another."""

import pytest

from tests.support.changes import copy_with_value
from tests.unit.policies.cases import CASES, SET, SHORT, workload
from warren import policies
from warren.policies import RegisteredResource
from warren.policies.inputs import UNKNOWN
from warren.policies.rules import RULES

URN = "urn:pulumi:{}::warren::warren:topology:Topology$x::x"


def broken(type_, inputs, production=True, secrets=(), stack="prod"):
    """Names of the rules that a resource with these inputs breaks."""
    resource = RegisteredResource(
        URN.format(stack), type_, "x", inputs=inputs, secret_paths=set(secrets)
    )
    return {item.rule for item in policies.find_violations([resource], production)}


@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case.rule}-{case.type}")
def test_rule_passes_good_inputs_and_flags_bad_ones(case) -> None:
    assert case.rule not in broken(case.type, case.good, case.production, case.secrets)
    for inputs in case.bad:
        assert case.rule in broken(case.type, inputs, case.production, case.secrets), inputs
        if case.rule in ("storage-class-retain", "claims-retained", "cluster-deletion-protection"):
            assert case.rule not in broken(case.type, inputs, False), "a rule of production"
    # A preview has unknown values anywhere; no rule may fall over them.
    for key in case.good:
        broken(case.type, {**case.good, key: UNKNOWN}, case.production, case.secrets)


def test_every_rule_has_a_case() -> None:
    assert {rule.name for rule in RULES} == {case.rule for case in CASES}


def test_secrets_are_found_in_marked_inputs() -> None:
    marked = {
        "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
        "value": {"password": "x"},
    }
    kind = "kubernetes:core/v1:Secret"
    for inputs, expected in (({"stringData": marked}, False), ({"stringData": {"p": "x"}}, True)):
        resource = policies.resource_from_registration(URN, kind, "x", "", inputs, False)
        rules = {item.rule for item in policies.find_violations([resource], False)}
        assert ("secret-marked" in rules) is expected


def test_violations_have_a_remedy_and_mandatory_ones_come_first() -> None:
    kinds = ("tls:index/locallySignedCert:LocallySignedCert", "kubernetes:core/v1:Namespace")
    found = policies.find_violations(
        [RegisteredResource(f"{URN}{kind}", kind, "x") for kind in kinds], False
    )
    assert [item.level for item in found] == ["mandatory", "advisory"]
    assert all(item.message and item.remedy and item.urn for item in found)


def test_production_rules_follow_the_flag_not_the_stack_name() -> None:
    """An image without a patch release, in a stack of any name."""
    inputs = copy_with_value(workload(), f"{SHORT['$box']}.image", "rabbitmq:4.3-management")
    for stack in ("prod", "blue"):
        for production in (True, False):
            found = broken(SET, inputs, production, stack=stack)
            assert ("image-pinned" in found) is production, stack


def test_monitoring_server_is_exempt_from_the_odd_replicas_rule() -> None:
    one = copy_with_value(workload(), "spec.replicas", 1)
    assert "odd-replicas" in broken(SET, one)
    one["metadata"]["labels"] = {"app.kubernetes.io/component": "monitoring"}
    assert "odd-replicas" not in broken(SET, one)
