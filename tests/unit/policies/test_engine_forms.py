"""The pack judges resources in the forms that Pulumi's engine and the Kubernetes provider give them."""

import base64
import gzip
import json
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pulumi
import pytest
from pulumi.runtime.proto import analyzer_pb2
from pulumi_policy.policy import EnforcementLevel, _PolicyAnalyzerServicer

from tests.unit.policies.cases import SET, struct
from tests.unit.policies.estate import ESTATE, ORDERS, OTHERS, RIGHTS, broker, budget
from warren import policies
from warren.policies import RegisteredResource, pack
from warren.policies.inputs import POSTPONED, UNKNOWN
from warren.policies.rules import RULES

SECRET = "kubernetes:core/v1:Secret"
BUDGET = "kubernetes:policy/v1:PodDisruptionBudget"
CLASSIC = {**ESTATE, "queues": [{"name": "orders"}]}
WITHOUT_LINKS = {**ESTATE, "parameters": []}

Form = Callable[[str], dict[str, Any]]


@pytest.fixture(autouse=True)
def production_without_stack_file(monkeypatch: pytest.MonkeyPatch) -> None:
    pulumi.runtime.set_all_config({"warren:production": "true"})
    monkeypatch.setattr(pack, "PROJECT", Path("/nowhere"))


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


def mark_secret(value: object) -> dict[str, object]:
    rpc = pulumi.runtime.rpc
    return {rpc._special_sig_key: rpc._special_secret_sig, "value": value}


def as_registered(text: str) -> dict[str, Any]:
    return {"stringData": mark_secret({"definitions.json": text})}


def as_checked(text: str) -> dict[str, Any]:
    """What the provider's Check returns (`normalizeSecretStringData`)."""
    return {"data": mark_secret({"definitions.json": encode(text.encode())})}


def definitions_secret(content: dict[str, Any], name: str = "east") -> RegisteredResource:
    inputs = {"metadata": {"name": "rabbitmq-definitions"}, **content}
    return RegisteredResource(f"urn:{name}-definitions", SECRET, name, inputs=inputs)


def stub(type_: str, name: str) -> RegisteredResource:
    metadata = {"name": name, "namespace": "rabbitmq", "annotations": {POSTPONED: "true"}}
    return RegisteredResource(f"urn:stub-{type_}", type_, name, inputs={"metadata": metadata})


def violated_rules(
    registered: Sequence[RegisteredResource],
    read: Sequence[RegisteredResource] = (),
    *,
    has_outputs: bool = True,
) -> set[str]:
    """Asks as the engine does: for each registered resource's inputs, then for the outputs of all."""
    analyzer = _PolicyAnalyzerServicer(
        "warren", "1.0.0", pack.build_policies(), EnforcementLevel.MANDATORY, None
    )

    def fields(item: RegisteredResource, properties: dict[str, Any]) -> dict[str, Any]:
        options = analyzer_pb2.AnalyzerResourceOptions(protect=item.protect)
        identity = {"type": item.type, "urn": item.urn, "name": item.name}
        return {**identity, "properties": struct(properties), "options": options}

    answers = [
        analyzer.Analyze(analyzer_pb2.AnalyzeRequest(**fields(item, item.inputs)), None)
        for item in registered
    ]
    outputs = [
        analyzer_pb2.AnalyzerResource(**fields(item, item.inputs if has_outputs else {}))
        for item in (*registered, *read)
    ]
    answers.append(analyzer.AnalyzeStack(analyzer_pb2.AnalyzeStackRequest(resources=outputs), None))
    return {item.policyName for answer in answers for item in answer.diagnostics}


@pytest.mark.parametrize("form", [as_registered, as_checked])
@pytest.mark.parametrize("is_packed", [False, True])
@pytest.mark.parametrize("has_outputs", [False, True])
def test_definitions_are_checked_in_every_encoding(
    form: Form, is_packed: bool, has_outputs: bool
) -> None:
    for document, expected in (ESTATE, set()), (CLASSIC, {"queues-replicated"}):
        text = json.dumps(document)
        secret = definitions_secret(
            form(encode(gzip.compress(text.encode())) if is_packed else text)
        )
        assert violated_rules([*OTHERS, secret], has_outputs=has_outputs) == expected


def test_monitoring_needs_no_protection_in_a_preview_without_outputs() -> None:
    prometheus = broker("prometheus", protect=False)
    prometheus.inputs["metadata"]["labels"] = {"app.kubernetes.io/component": "monitoring"}
    assert violated_rules([*OTHERS, prometheus], has_outputs=False) == set()


@pytest.mark.parametrize(
    "content",
    [
        {"stringData": UNKNOWN},
        {"stringData": mark_secret(UNKNOWN)},
        {"stringData": {"definitions.json": UNKNOWN}},
        {"data": {"definitions.json": UNKNOWN}},
    ],
)
def test_links_in_unknown_definitions_are_not_reported_missing(content: dict[str, Any]) -> None:
    consumed = {**ORDERS, "permissions": [{**RIGHTS, "read": "^orders$"}]}
    east = definitions_secret(as_checked(json.dumps(consumed)))
    about_links = {"standby-in-production", "links-only-carry"}
    assert about_links <= violated_rules([*OTHERS, east])
    assert not about_links & violated_rules([*OTHERS, east, definitions_secret(content, "west")])


def test_a_postponed_standby_counts_as_a_standby() -> None:
    east = [broker("east"), budget(), definitions_secret(as_checked(json.dumps(WITHOUT_LINKS)))]
    west = [stub(SET, "rabbitmq"), stub(SECRET, "rabbitmq-definitions")]
    assert violated_rules(east, west) == set()
    assert violated_rules(east, [stub(SET, "warren-prometheus")]) == {"standby-in-production"}


def test_a_postponed_disruption_budget_counts_for_its_workload() -> None:
    brokers = [broker("east"), broker("west")]
    for item in brokers:
        item.inputs["metadata"]["name"] = "rabbitmq"
    assert violated_rules(brokers, [stub(BUDGET, "rabbitmq")]) == set()
    assert violated_rules(brokers, [stub(BUDGET, "coredns")]) == {"disruption-budget"}


def test_no_rule_refuses_a_postponed_object() -> None:
    types = {item for rule in RULES for item in rule.types if item.startswith("kubernetes:")}
    stubs = [stub(item, "any") for item in sorted(types)]
    assert violated_rules([*OTHERS, *stubs]) == set()
    assert policies.find_violations([*OTHERS, *stubs], production=True) == []


def test_a_private_key_in_base64_must_be_marked_secret() -> None:
    files = {"link.pem": encode(b"-----BEGIN PRIVATE KEY-----")}
    secret = RegisteredResource("urn:key", SECRET, "key", inputs={"data": files})
    assert [item.rule for item in policies.find_violations([secret], production=False)] == [
        "secret-marked"
    ]
    assert (
        policies.find_violations([replace(secret, secret_paths={"data"})], production=False) == []
    )
