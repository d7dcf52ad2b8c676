"""What a run leaves: pulumi's export tells it to the next one, and the embedded engine's outputs follow a
change of roles by a command."""

import json
from types import SimpleNamespace

import pytest
import yaml

from tests.support.projects import ignore_progress
from tests.unit.warren.recover.estate import KNOWN
from warren.components.shared.stack_outputs import parse_stack_outputs, serialize_outputs
from warren.deploy.engines.output_roles import update_output_roles
from warren.deploy.engines.pulumi.recovery import read_state_summary
from warren.plan.state import StackState
from warren.project.lock import lock_stack
from warren.project.project import read_project


def _project(directory):
    dr = {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]}
    (directory / "Pulumi.yaml").write_text("name: warren\nruntime: python\n", "utf-8")
    file = directory / "Pulumi.prod.yaml"
    file.write_text(yaml.safe_dump({"config": {"warren:dr": dr}}), "utf-8")
    return read_project(directory, "prod")


def test_stored_outputs_follow_the_stack_files_roles(tmp_path):
    project, kept = _project(tmp_path), tmp_path / ".warren" / "prod"
    StackState(kept).save_outputs_or_delete_files({**serialize_outputs(KNOWN), "ca": "as it was"})
    assert update_output_roles(project, ignore_progress)
    outputs = StackState(kept).outputs
    assert outputs is not None
    found = parse_stack_outputs(outputs)
    assert (found.primary, found.epoch, found.lost, found.ca) == ("west", 2, ["east"], "as it was")
    roles = {name: region.role for name, region in found.regions.items()}
    assert roles == {"west": "primary", "east": "standby"}


def test_missing_or_locked_state_is_not_changed(tmp_path):
    project, kept = _project(tmp_path), tmp_path / ".warren" / "prod"
    assert not update_output_roles(project, ignore_progress), "another engine's, or nobody's"
    assert not kept.exists()
    StackState(kept).save_outputs_or_delete_files(serialize_outputs(KNOWN))
    said: list[str] = []
    with lock_stack(kept, "up"):
        assert not update_output_roles(project, said.append)
    assert "until the next `up`: Another command is running on this stack: 'up'" in said[0]
    assert StackState(kept).outputs == serialize_outputs(KNOWN)


STACK = {"urn": "stack", "type": "pulumi:pulumi:Stack"}
KEPT = {"urn": "brokers", "type": "kubernetes:apps/v1:StatefulSet", "protect": True}


@pytest.mark.parametrize(
    ("deployment", "primary"),
    [
        (None, ""),
        ({"resources": [STACK, KEPT]}, ""),
        ({"resources": [{**STACK, "outputs": {"primary": "east"}}, KEPT]}, "east"),
    ],
)
def test_previous_primary_is_read_from_the_pulumi_state(deployment, primary):
    text = json.dumps({"deployment": deployment})
    command = SimpleNamespace(run=lambda *_: SimpleNamespace(stdout=text))
    workspace = SimpleNamespace(pulumi_command=command, work_dir=".", env_vars={})
    stack = SimpleNamespace(workspace=workspace, name="dev")
    found = read_state_summary(stack)
    assert found.primary == primary
    assert found.protected == (["brokers"] if deployment else [])
