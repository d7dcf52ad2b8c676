"""Commands of recovery find the estate where the stack's state is not: they say how, or ask a region."""

import sys
from pathlib import Path

import pytest
import yaml
from typer.main import get_command

from tests.unit.warren.observe.status.regions import estate
from tests.unit.warren.recover.estate import KNOWN
from warren.cli.app import app
from warren.clients.stack.outputs import parse_outputs
from warren.clients.stack.records import Access
from warren.components.shared.stack_outputs import serialize_outputs
from warren.deploy.outputs import load_outputs
from warren.errors import WarrenError
from warren.observe.status.status import fetch_status

GROUP = get_command(app)

__all__ = ["estate"]
LOST = ["failover", "--to", "west", "--lost", "east"]


@pytest.fixture
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A project whose stack runs, and was brought up from another machine."""
    (tmp_path / "Pulumi.yaml").write_text("name: warren\nruntime: python\n", "utf-8")
    regions = {"east": {"cloud": "aws"}, "west": {"cloud": "existing", "context": "kind-west"}}
    file = tmp_path / "Pulumi.prod.yaml"
    file.write_text(yaml.safe_dump({"config": {"warren:regions": regions}}), "utf-8")
    monkeypatch.setattr(sys, "argv", ["warren", *LOST])
    return tmp_path


def test_clone_without_state_suggests_break_glass_before_up(clone: Path) -> None:
    with pytest.raises(WarrenError) as told:
        load_outputs(clone, "prod", "embedded")
    assert told.value.exit_code == 3
    text = str(told.value)
    assert "failover --to west --lost east --break-glass kind-west" in text
    assert text.index("--break-glass") < text.index("Only if it was never deployed")
    assert "Run:" not in text


def test_break_glass_works_without_a_project(clone, monkeypatch, tmp_path_factory):
    del clone
    with pytest.raises(WarrenError, match="--break-glass CONTEXT"):
        load_outputs(tmp_path_factory.mktemp("empty"), "prod", "embedded")
    monkeypatch.setattr(
        "warren.deploy.outputs.read_outputs_from_region",
        lambda context, *_: {"kind-west": KNOWN}[context],
    )
    assert load_outputs(Path("/nowhere"), "prod", "auto", Access("kind-west")) == KNOWN


@pytest.mark.parametrize(
    "command",
    [
        "status",
        "health",
        "client",
        "failover",
        "switchover",
        "failback",
        "history",
        "drill",
        "disconnect",
        "queues",
        "ui",
    ],
)
def test_recovery_commands_accept_break_glass(command: str) -> None:
    options = {name for item in GROUP.commands[command].params for name in item.opts}
    assert {"--break-glass", "--kubeconfig", "--context", "--namespace"} <= options


def test_status_reads_the_monitoring_password_from_the_region(estate):
    """What a region keeps of the estate has none."""
    for region in estate.regions.values():
        region.secret("rabbitmq-user-monitoring", "password", "of-its-own")
    kept = {**serialize_outputs(estate.outputs()), "operators": {}, "users": {}}
    found = fetch_status("", parse_outputs("", kept), Path())
    assert found.problems == []
    passwords = {login.password for login in estate.logins if login.user == "monitoring"}
    assert passwords == {"of-its-own"}
    assert found.domain == "x.test"
