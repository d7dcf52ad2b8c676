"""What the recovery commands suggest acts on the same estate when it is pasted."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path

import pytest
from typer.testing import CliRunner

from tests.unit.warren.recover.fake_stack import Estate, fake_stack
from warren.cli.app import app
from warren.errors import WarrenError
from warren.project.suggestions import UNKNOWN_STACK
from warren.recover.promotion import actions, failover

__all__ = ["fake_stack"]

OVER = "failover --to west --lost east --yes"


@pytest.fixture
def lost_primary(fake_stack: Estate, monkeypatch: pytest.MonkeyPatch) -> Estate:
    """The primary is lost."""
    monkeypatch.setattr(failover, "HEARTBEAT_SILENCE_SECONDS", 0.1)
    fake_stack.regions["east"].lost = fake_stack.regions["west"].echo = True
    return fake_stack


def test_a_failover_of_prod_suggests_no_failback_of_dev(lost_primary: Estate) -> None:
    done = lost_primary.type(f"{OVER} --engine embedded")
    options = f"--stack prod --cwd {lost_primary.directory} --engine embedded"
    assert f"warren failback --to east {options}. " in done.output
    assert f"warren status {options} reports" in done.output
    status = re.search(r"warren (status .*?) reports", done.output)
    assert status
    assert "primary west, epoch 2" in CliRunner().invoke(app, shlex.split(status[1])).output


def test_a_failover_without_the_state_suggests_commands_that_need_none(
    lost_primary: Estate, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(
        "warren.deploy.outputs.read_outputs_from_region", lambda *_: lost_primary.outputs
    )
    options = "--break-glass 'west one' --kubeconfig 'my file'"
    done = CliRunner().invoke(app, shlex.split(f"{OVER} {options}"))
    assert f"warren failback --to east {options}. " in done.output
    assert "--stack" not in done.output


def test_the_unfinished_command_in_json_has_the_stack(
    lost_primary: Estate, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail_to_open(*_: object, **__: object) -> None:
        raise WarrenError("It does not open.", "")

    monkeypatch.setattr(actions, "wait_until_open", fail_to_open)
    assert "It does not open." in str(lost_primary.type(OVER).exception)
    command = json.loads(lost_primary.type("status --json").stdout)["unfinished"]["command"]
    assert command.endswith(
        f"warren failover --to west --lost east --stack prod --cwd {lost_primary.directory}"
    )


def test_the_placeholder_of_an_unknown_stack_deploys_nothing(fake_stack: Estate) -> None:
    (fake_stack.directory / "Pulumi.dev.yaml").write_text(
        fake_stack.file.read_text("utf-8"), "utf-8"
    )
    arguments = ["up", "--stack", UNKNOWN_STACK, "--cwd", str(fake_stack.directory)]
    refused = CliRunner().invoke(app, arguments).exception
    assert isinstance(refused, WarrenError)
    assert f"Pulumi.{UNKNOWN_STACK}.yaml" in str(refused)
    assert not Path(fake_stack.directory, ".warren").exists()


def test_a_region_that_stays_closed_suggests_the_agents_log_command(
    lost_primary: Estate, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(actions, "OPEN_SECONDS", 0)
    lost_primary.regions["west"].opens = False
    logs = "kubectl --context west --namespace rabbitmq logs rabbitmq-0 --container warden"
    assert logs in str(lost_primary.type(OVER).exception)
