"""Where the guards get the state from, if the engine's answer has none."""

import json
import subprocess
from unittest.mock import Mock

import pulumi
import pytest
from pulumi.runtime.proto.resource_pb2_grpc import ResourceMonitorStub

from warren.components.shared import sdk_internals
from warren.components.state import deployed as state
from warren.components.state.placeholders import POSTPONED, UNSETTLED, describe_placeholder
from warren.components.state.records import parse_records
from warren.components.state.resources import Urn, read_texts

URN = "urn:pulumi:dev::shop::warren:index:RabbitMQCluster::east"


@pytest.fixture
def export(monkeypatch):
    """Stands for `pulumi stack export`, under a real engine whose answer has no outputs."""
    run = Mock()
    monkeypatch.setattr(sdk_internals, "invoke_engine", lambda *_: {})
    monkeypatch.setattr(sdk_internals, "wait_for", lambda answer: answer)
    monkeypatch.setattr(pulumi.log, "info", run.info)
    monkeypatch.setattr(sdk_internals, "_get_monitor", lambda: ResourceMonitorStub(Mock()))
    monkeypatch.setattr(subprocess, "run", run)
    return run


def test_a_real_engine_without_outputs_does_not_turn_the_guards_off(export):
    resources = [{"urn": URN, "outputs": {"replicas": 3}}]
    export.return_value.stdout = json.dumps({"deployment": {"resources": resources}})
    assert state.read_state() == state.DeployedState({URN: {"replicas": 3}})


@pytest.mark.parametrize("reason", ["unrecognized function name", "failed to load checkpoint: EOF"])
def test_an_engine_that_cannot_read_the_state_does_not_fail_the_update(export, monkeypatch, reason):
    error = sdk_internals.InvokeError(f"{state.READ_STATE} failed: {reason}")
    monkeypatch.setattr(sdk_internals, "invoke_engine", Mock(side_effect=error))
    export.return_value.stdout = json.dumps({"deployment": {"resources": [{"urn": URN}]}})
    assert state.read_state() == state.DeployedState({URN: {}})


def test_mocks_have_no_state_and_start_no_export(export, monkeypatch):
    monkeypatch.setattr(sdk_internals, "_get_monitor", Mock)
    assert state.read_state() is None
    export.assert_not_called()


def test_an_export_that_hangs_is_announced_and_refuses_the_update(export):
    def hang(command, timeout, **_):
        if "--show-secrets" in command:
            assert "pulumi stack export" in export.info.call_args.args[0]
        raise subprocess.TimeoutExpired(command, timeout)

    export.side_effect = hang
    with pytest.raises(pulumi.RunError, match=r"has not ended within .* Nothing was changed"):
        state.read_state()


def test_a_cli_that_is_too_old_gets_a_warning_with_the_least_version(export, monkeypatch):
    export.return_value.stdout = "{}"
    monkeypatch.setattr(pulumi, "require_pulumi_version", Mock(side_effect=Exception))
    monkeypatch.setattr(pulumi.log, "warn", export.warn)
    state.read_state_once()
    assert f"CLI {state.MIN_CLI} or later" in export.warn.call_args.args[0]


def test_a_placeholders_encrypted_data_are_not_decoded_as_a_secrets_files():
    urn = "urn:pulumi:dev::shop::warren:broker:Broker$kubernetes:core/v1:Secret::east-links"
    metadata = {"name": "links", "annotations": {POSTPONED: UNSETTLED}}
    encrypted = {
        "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
        "ciphertext": "v1:9/uHD0OKrsvFuXDf:rGJbUWZljJW0/J+T+hRd+hZEz81f0ZT79YgFPZKLrQkl",
    }
    exported = {"custom": True, "inputs": {"metadata": metadata, "data": encrypted}}
    deployed = state.DeployedState(
        {urn: {"metadata": metadata, "data": {"west.crt": "YWJj"}}},
        records=parse_records({urn: exported}),
    )
    inputs = deployed.find_inputs(Urn.parse(urn).short_key)
    assert read_texts(inputs) == {"west.crt": "abc"}
    assert inputs["metadata"]["name"] == "links"


@pytest.mark.parametrize("kind", ["ConfigMapPatch", "SecretPatch"])
def test_a_patchs_placeholder_of_0_10_0_does_not_claim_the_entries_of_the_whole_object(kind):
    urn = f"urn:pulumi:dev::shop::warren:index:FederationLink$kubernetes:core/v1:{kind}::orders"
    outputs = {"metadata": {"annotations": {POSTPONED: UNSETTLED}}, "data": {"other": '{"v": 1}'}}
    inputs = state.DeployedState({urn: outputs}).find_inputs(Urn.parse(urn).short_key)
    assert read_texts(inputs) == {}


@pytest.mark.parametrize(
    ("kind", "text"), [("Secret", "YWJj"), ("SecretPatch", "YWJj"), ("ConfigMapPatch", "abc")]
)
def test_a_placeholder_has_its_own_entries_and_no_others(monkeypatch, kind, text):
    monkeypatch.setattr(pulumi.Output, "secret", lambda value: value)
    type_ = f"kubernetes:core/v1:{kind}"
    urn = f"urn:pulumi:dev::shop::warren:index:FederationLink${type_}::orders"
    outputs = {"data": {"own": text, "other": text}, "__inputs": {"data": {"own": text}}}
    for _ in range(2):  # each update reads the placeholder again
        outputs = describe_placeholder(type_, outputs, UNSETTLED)[1]
        inputs = state.DeployedState({urn: outputs}).find_inputs(Urn.parse(urn).short_key)
        assert read_texts(inputs) == {"own": "abc"}
