"""The offline plan: preview semantics, and no network whatever."""

from __future__ import annotations

import asyncio
import socket
import subprocess
import sys
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.support.api_server import ApiServer
from tests.support.paths import PROJECT, ROOT
from tests.support.patience import PATIENCE
from tests.support.projects import PROGRAM, Make, run_embedded_up
from warren.plan import offline
from warren.plan.differences import PropertyChange, diff
from warren.plan.model import Plan
from warren.plan.replacement import replacement_paths
from warren.plan.state import StackState
from warren.project.project import Project
from warren.values import UNKNOWN, is_unknown, mark_secret, mask_secrets


def plan(project: Project) -> Plan:
    return offline.make_plan(project, StackState(project.directory / ".warren" / project.stack))


def ops(found: Plan) -> dict[str, str]:
    return {step.name: step.op for step in found.steps}


def test_plan_without_state_creates_everything_with_unknown_outputs(make_project: Make) -> None:
    found = plan(make_project(maps=1))
    assert set(ops(found).values()) == {"create"}
    assert is_unknown(found.outputs["address"])


def test_plan_opens_no_connection(make_project: Make, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_arguments: Any, **_more: Any) -> None:
        raise AssertionError("the plan opened a connection")

    project = make_project(maps=1)
    (project.directory / "kubeconfig").unlink()
    monkeypatch.setattr(socket.socket, "connect", refuse)
    assert plan(project).counts["create"] == 6


FROZEN = """
import atexit, gc, sys
from pathlib import Path
if sys.argv[2] == "short":
    gc.disable()
# Called last of all.
atexit.register(lambda: print(gc.get_freeze_count() > 0))
from warren.plan import offline
from warren.project.project import read_project
from warren.plan.state import StackState
directory = Path(sys.argv[1])
offline.make_plan(read_project(directory, "test"), StackState(directory / "state"))
"""


@pytest.mark.parametrize(("life", "frozen"), [("short", True), ("long", False)])
def test_a_process_without_the_collector_ends_without_a_collection(
    make_project: Make, life: str, frozen: bool
) -> None:
    done = subprocess.run(
        [sys.executable, "-c", FROZEN, str(make_project().directory), life],
        capture_output=True,
        text=True,
        check=True,
        timeout=PATIENCE,
    )
    assert done.stdout.split() == [str(frozen)]


LOADED = """
import sys
from pathlib import Path
from warren.plan import offline
from warren.project.project import read_project
from warren.plan.state import StackState
offline.make_plan(read_project(Path(sys.argv[1]), "dev"), StackState(Path("nowhere")))
print({name.partition(".")[0] for name in sys.modules if name.startswith("pulumi_")})
"""


def test_a_plan_without_clouds_loads_no_clouds_sdk() -> None:
    done = subprocess.run(
        [sys.executable, "-c", LOADED, PROJECT],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=True,
        timeout=PATIENCE,
    )
    assert "pulumi_kubernetes" in done.stdout
    assert "pulumi_a" not in done.stdout
    assert "pulumi_gcp" not in done.stdout


def test_plan_after_up_has_no_changes_and_known_outputs(make_project: Make) -> None:
    project = make_project(maps=2, job="one")
    run_embedded_up(project)
    found = plan(project)
    assert found.changes == 0
    assert found.outputs["address"] == "192.0.2.1"


def test_plan_lists_changes_per_property(make_project: Make, server: ApiServer) -> None:
    run_embedded_up(make_project(maps=2, job="one"))
    requests = len(server.requests)
    found = plan(make_project(maps=1, value="b", job="two"))
    assert {name: op for name, op in ops(found).items() if op != "same"} == {
        "map-0": "update",
        "map-1": "delete",
        "job": "replace",
    }
    changed = next(step for step in found.steps if step.name == "map-0")
    assert changed.changes == [PropertyChange("data.value", "change", "a", "b")]
    job = next(step for step in found.steps if step.name == "job")
    assert "metadata.name" in job.reasons
    assert len(server.requests) == requests


def test_ignored_property_is_no_change(make_project: Make) -> None:
    program = PROGRAM.replace(
        "depends_on=[space])", "depends_on=[space], ignore_changes=['data.value'])"
    )
    run_embedded_up(make_project(program, maps=1))
    found = plan(make_project(program, maps=1, value="b"))
    assert ops(found)["map-0"] == "same"
    other = program.replace("data.value", "data.val")
    assert ops(plan(make_project(other, maps=1, value="b")))["map-0"] == "update"


def test_the_json_has_no_secret_in_it(make_project: Make) -> None:
    project = make_project()
    run_embedded_up(project)
    state = StackState(project.directory / ".warren/test")
    password = next(e for e in state.entries.values() if e.name == "password")
    text = str(plan(project).to_json())
    assert password.outputs["result"]["value"] not in text
    assert "[secret]" in text


def test_a_changed_secret_is_a_change_and_stays_a_secret() -> None:
    changes = diff({"a": mark_secret("old")}, {"a": mark_secret("new")})
    assert [(item.path, item.old, item.new) for item in changes] == [("a", "[secret]", "[secret]")]
    assert diff({"a": mark_secret("same")}, {"a": mark_secret("same")}) == []


JSON = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text(max_size=5),
    lambda inner: (
        st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=3), inner, max_size=3)
    ),
    max_leaves=12,
)


@given(JSON, JSON)
def test_diff_is_empty_exactly_for_equal_values(a: Any, b: Any) -> None:
    assert diff({"v": a}, {"v": a}) == []
    assert bool(diff({"v": a}, {"v": b})) is (a != b)


@given(JSON)
def test_a_mask_leaves_nothing_of_a_secret(value: Any) -> None:
    assert mask_secrets({"a": [mark_secret(value)], "b": UNKNOWN})["a"] == ["[secret]"]


@pytest.mark.parametrize(
    ("type_", "path", "replaced"),
    [
        ("kubernetes:batch/v1:Job", "spec.template.spec.containers[0].image", True),
        ("kubernetes:apps/v1:StatefulSet", "spec.volumeClaimTemplates[0].spec.resources", True),
        ("kubernetes:apps/v1:StatefulSet", "spec.replicas", False),
        ("kubernetes:apps/v1:StatefulSet", "spec.template.spec.containers[0].image", False),
        ("kubernetes:storage.k8s.io/v1:StorageClass", "parameters.type", True),
        ("kubernetes:core/v1:ConfigMap", "data.x", False),
        ("kubernetes:core/v1:ConfigMap", "metadata.name", True),
        ("random:index/randomPassword:RandomPassword", "length", True),
    ],
)
def test_immutable_property_forces_a_replacement(type_: str, path: str, replaced: bool) -> None:
    assert bool(replacement_paths(type_, [PropertyChange(path, "change", 1, 2)])) is replaced


def test_a_plan_gives_the_callers_event_loop_back(make_project: Make) -> None:
    """Or whoever uses the SDK after it, in the same process, finds none."""
    loop = asyncio.new_event_loop()
    asyncio.set_event_loop(loop)
    plan(make_project())
    assert asyncio.get_event_loop() is loop
