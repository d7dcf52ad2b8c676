"""What pulumi tells of an operation, in warren's words. Events as pulumi sends them; none is run."""

from __future__ import annotations

from typing import Any

import pytest
from pulumi.automation import CommandResult, InvalidVersionError, events
from pulumi.automation.errors import create_command_error

from tests.pulumi.conftest import MakeProject
from warren.deploy.engines.pulumi.errors import explain_pulumi_errors
from warren.deploy.engines.pulumi.events import EventCollector, parse_step
from warren.errors import WarrenError
from warren.values import MASK, SECRET_SIGNATURE, SIGNATURE

URN = "urn:pulumi:dev::warren::warren:test:Pair$kubernetes:core/v1:Secret::pair"
HIDDEN = {SIGNATURE: SECRET_SIGNATURE, "ciphertext": "[secret]"}


def state(inputs: dict[str, Any], **more: Any) -> dict[str, Any]:
    return {"type": "t", "urn": URN, "custom": True, "parent": "p", "inputs": inputs, **more}


def metadata(op: str, **more: Any) -> dict[str, Any]:
    type_ = more.pop("type", "kubernetes:core/v1:Secret")
    return {"op": op, "urn": URN, "type": type_, "provider": "urn::east::id", **more}


def event(kind: str, op: str, **more: Any) -> events.EngineEvent:
    content = {"metadata": metadata(op, **more), "planning": kind == "resourcePreEvent"}
    return events.EngineEvent.from_json({"sequence": 1, "timestamp": 1, kind: content})


def diagnostic(message: str, severity: str, urn: str = "") -> events.EngineEvent:
    content = {"message": message, "severity": severity, "color": "never", "urn": urn}
    return events.EngineEvent.from_json({"sequence": 1, "timestamp": 1, "diagnosticEvent": content})


def of(raw: dict[str, Any]) -> Any:
    return events.StepEventMetadata.from_json(raw)


def test_replacement_is_reported_as_one_step() -> None:
    lines: list[str] = []
    told = EventCollector(lines.append)
    for op in ("create-replacement", "replace", "delete-replaced"):
        told(event("resOutputsEvent", op, new=state({"a": 1}), old=state({"a": 0})))
    assert told.counts == {"replace": 1}
    assert lines == ["replace kubernetes:core/v1:Secret pair"]


def test_delete_before_replace_step_has_the_new_inputs() -> None:
    told = EventCollector(lambda _line: None, planning=True)
    told(event("resourcePreEvent", "delete-replaced", old=state({"a": 0})))
    told(event("resourcePreEvent", "replace", new=state({"a": 1}), old=state({"a": 0})))
    (found,) = told.steps
    assert (found.op, found.inputs) == ("replace", {"a": 1})


@pytest.mark.parametrize(
    ("op", "type_", "urn"),
    [
        ("same", "pulumi:pulumi:Stack", "urn:pulumi:dev::warren::pulumi:pulumi:Stack::warren-dev"),
        ("create", "pulumi:providers:tls", "urn:pulumi:dev::w::pulumi:providers:tls::default"),
        ("same", "pulumi:providers:tls", "urn:pulumi:dev::w::pulumi:providers:tls::default_5_6_2"),
        ("refresh", "kubernetes:core/v1:Secret", URN),
    ],
)
def test_engine_internal_resources_are_left_out_of_steps(op: str, type_: str, urn: str) -> None:
    raw = {"op": op, "urn": urn, "type": type_, "provider": "", "new": state({})}
    assert parse_step(of(raw)) is None


def test_changed_secret_is_reported_with_masked_values() -> None:
    raw = metadata(
        "update",
        old=state({"data": HIDDEN, "__defaults": []}),
        new=state({"data": HIDDEN, "__defaults": ["x"]}),
        detailedDiff={'data["definitions.json"]': {"diffKind": "update", "inputDiff": False}},
    )
    found = parse_step(of(raw))
    assert found is not None
    assert [(item.path, item.old, item.new) for item in found.changes] == [
        ("data.definitions.json", MASK, MASK)
    ]
    assert found.to_json()["inputs"] == {"data": MASK}


def test_step_separates_input_changes_from_drift() -> None:
    raw = metadata(
        "update",
        old=state({"data": {"a.conf": "1"}, "labels": {}}),
        new=state({"data": {"a.conf": "2"}, "labels": {}}),
        detailedDiff={
            'data["a.conf"]': {"diffKind": "update", "inputDiff": True},
            "labels.team": {"diffKind": "delete", "inputDiff": False},
        },
    )
    found = parse_step(of(raw))
    assert found is not None
    assert [(item.path, item.old, item.new) for item in found.changes] == [
        ("data.a.conf", "1", "2"),
        ("labels.team", "[drifted]", "[drifted]"),
    ]


def test_waits_and_warnings_are_printed_and_noise_is_dropped() -> None:
    lines: list[str] = []
    told = EventCollector(lines.append)
    told(diagnostic("<{%reset%}>Waiting for 3 Pods<{%reset%}>\n", "info", URN))
    told(diagnostic("<{%reset%}>Waiting for 3 Pods<{%reset%}>\n", "info", URN))
    told(diagnostic("resource registration prepared", "debug", URN))
    told(diagnostic("using pulumi-resource-tls from $PATH at /bin", "warning"))
    told(diagnostic("this one matters", "warning"))
    told(diagnostic("no such image", "error", URN))
    assert lines == ["pair: Waiting for 3 Pods", "this one matters"]
    told(diagnostic("2 Pods failed:\n  - a: no image\n\n  - b: no node\n", "warning"))
    assert lines[-1] == "2 Pods failed: - a: no image - b: no node"
    assert told.errors == ["pair: no such image"]


@pytest.mark.parametrize(
    ("message", "remedy"),
    [
        (
            "no resource plugin 'pulumi-resource-aws-native' found in the workspace at version v1.2.3 "
            "or on your $PATH",
            "pulumi plugin install resource aws-native 1.2.3",
        ),
        (
            "Could not automatically download and install resource plugin 'pulumi-resource-tls' at "
            "version v5.6.2, install the plugin using `pulumi plugin install`",
            "pulumi plugin install resource tls 5.6.2",
        ),
        ("configured Kubernetes cluster is unreachable: dial tcp", "python -m lab up"),
        ('resource "x" cannot be deleted because it is protected.', "protect: false"),
        (
            'no matches for kind "PodMonitor" in version "monitoring.coreos.com/v1"',
            "lacks the CRDs",
        ),
        ("something new", "Fix the cause"),
    ],
)
def test_pulumi_failures_have_a_remedy(
    make_project: MakeProject, message: str, remedy: str
) -> None:
    told = EventCollector(lambda _line: None)
    with pytest.raises(WarrenError) as caught, explain_pulumi_errors(make_project("")) as operation:
        operation.set_collector(told)
        told(diagnostic(message, "error"))
        told(diagnostic("update failed", "error"))
        raise create_command_error(CommandResult("", "error: update failed", 1))
    assert remedy in caught.value.remedy
    assert "update failed" not in str(caught.value)


def test_old_pulumi_version_is_reported_with_a_remedy(make_project: MakeProject) -> None:
    with pytest.raises(WarrenError) as caught, explain_pulumi_errors(make_project("")):
        raise InvalidVersionError("Minimum version requirement failed")
    text = "not compatible: Minimum version requirement failed. Install a newer pulumi"
    assert text in str(caught.value)


def test_failure_without_events_shows_pulumis_stderr(make_project: MakeProject) -> None:
    with (
        pytest.raises(WarrenError, match="error: no such thing"),
        explain_pulumi_errors(make_project("")),
    ):
        raise create_command_error(CommandResult("", "a line\nerror: no such thing", 1))
