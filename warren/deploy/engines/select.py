"""Chooses the engine of a stack: always the one that deployed it."""

from __future__ import annotations

import shutil
from typing import Literal

from warren.deploy.engines.base import Engine, EngineOptions
from warren.deploy.engines.pulumi import state as pulumi_state
from warren.errors import WarrenError
from warren.plan.state import StackState
from warren.project.project import Project
from warren.project.suggestions import suggest_command
from warren.values import Properties

NOT_UP = 3
"""Exit code where a stack has no outputs."""

# An engine is imported when it is chosen: Pulumi's SDK costs a second, and `status` needs none of it.


def select_engine(
    project: Project,
    choice: str,
    options: EngineOptions = EngineOptions(),  # noqa: B008
) -> Engine:
    """The engine of a stack: the one that deployed it; else the pulumi CLI if it is on PATH; else the
    embedded one.

    The other engine would not know the stack's resources, and create them a second time.

    Raises:
        WarrenError: the chosen engine is not available, or the other engine deployed the stack.
    """
    if _choose_engine_name(project, choice) == "pulumi":
        from warren.deploy.engines.pulumi.engine import PulumiEngine

        return PulumiEngine(project, options)
    from warren.deploy.engines.embedded.engine import EmbeddedEngine

    return EmbeddedEngine(project, options)


def read_stack_outputs(project: Project, choice: str) -> Properties:
    """A stack's outputs, secrets marked.

    Raises:
        WarrenError: the stack is not up; or as `select_engine`.
    """
    if _choose_engine_name(project, choice) == "embedded":
        outputs = _read_embedded_state(project).outputs
    else:
        outputs = select_engine(project, choice).outputs()
    if outputs is None:
        raise WarrenError(
            f"Stack '{project.stack}' is not up.",
            f"Run {suggest_command('warren up')}",
            NOT_UP,
        )
    return outputs


def is_pulumi_on_path() -> bool:
    return shutil.which("pulumi") is not None


def has_embedded_state(project: Project) -> bool:
    state = _read_embedded_state(project)
    return bool(state.entries) or state.outputs is not None


def _read_embedded_state(project: Project) -> StackState:
    return StackState(project.directory / ".warren" / project.stack)


def _choose_engine_name(project: Project, choice: str) -> Literal["pulumi", "embedded"]:
    if choice not in ("auto", "pulumi", "embedded"):
        raise WarrenError(f"There is no engine '{choice}'.", "Choose auto, pulumi or embedded.", 2)
    embedded = has_embedded_state(project)
    backend = pulumi_state.deployed_backend(project)
    if choice == "pulumi" and not is_pulumi_on_path():
        raise WarrenError(
            "The pulumi CLI is not on PATH.", "Install it, or use --engine embedded.", 2
        )
    if choice == "pulumi" and embedded:
        raise WarrenError(
            f"Stack '{project.stack}' was deployed by the embedded engine, and pulumi does not have its "
            "state.",
            "Use --engine embedded, or delete the stack with it first.",
            2,
        )
    if embedded or (not backend and (choice == "embedded" or not is_pulumi_on_path())):
        return "embedded"
    if backend and (choice == "embedded" or not is_pulumi_on_path()):
        raise _wrong_engine_error(project, backend)
    return "pulumi"


def _wrong_engine_error(project: Project, backend: str) -> WarrenError:
    how = "Use --engine pulumi" if is_pulumi_on_path() else "Install the pulumi CLI"
    file = pulumi_state.backend_file(project)
    gone = f" If that is done already, remove {file}." if file.exists() else ""
    return WarrenError(
        f"Stack '{project.stack}' was deployed by pulumi, with its state in {backend}, and the "
        "embedded engine does not have that state.",
        f"{how}, or delete the stack with pulumi first.{gone}",
        2,
    )
