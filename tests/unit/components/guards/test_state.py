"""Where the guards get the state from, if the engine's answer has none."""

import json
import subprocess
from unittest.mock import Mock

import pulumi
import pytest
from pulumi.runtime.proto.resource_pb2_grpc import ResourceMonitorStub

from warren.components.state import deployed as state


@pytest.fixture
def export(monkeypatch):
    """Stands for `pulumi stack export`, under a real engine whose answer has no outputs."""
    run = Mock()
    monkeypatch.setattr(pulumi.runtime, "invoke", lambda *_: Mock(value={}))
    monkeypatch.setattr(pulumi.log, "info", run.info)
    monkeypatch.setattr(state, "get_monitor", lambda: ResourceMonitorStub(Mock()))
    monkeypatch.setattr(subprocess, "run", run)
    return run


def test_a_real_engine_without_outputs_does_not_turn_the_guards_off(export):
    resources = [{"urn": "urn", "outputs": {"replicas": 3}}]
    export.return_value.stdout = json.dumps({"deployment": {"resources": resources}})
    assert state.read_state() == state.DeployedState({"urn": {"replicas": 3}})


@pytest.mark.parametrize("reason", ["unrecognized function name", "failed to load checkpoint: EOF"])
def test_an_engine_that_cannot_read_the_state_does_not_fail_the_update(export, monkeypatch, reason):
    error = Exception(f"invoke of {state.READ_STATE} failed: {reason}")
    monkeypatch.setattr(pulumi.runtime, "invoke", Mock(side_effect=error))
    export.return_value.stdout = json.dumps({"deployment": {"resources": [{"urn": "urn"}]}})
    assert state.read_state() == state.DeployedState({"urn": {}})


def test_mocks_have_no_state_and_start_no_export(export, monkeypatch):
    monkeypatch.setattr(state, "get_monitor", Mock)
    assert state.read_state() is None
    export.assert_not_called()


def test_an_export_that_hangs_is_announced_and_refuses_the_update(export):
    def hang(command, timeout, **_):
        assert "pulumi stack export" in export.info.call_args.args[0]
        raise subprocess.TimeoutExpired(command, timeout)

    export.side_effect = hang
    with pytest.raises(pulumi.RunError, match=r"has not ended within .* Nothing was changed"):
        state.read_state()
