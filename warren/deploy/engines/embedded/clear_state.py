"""Clears the state of a stack whose clusters are deleted with its lab."""

from __future__ import annotations

from warren.deploy.engines.base import EngineResult
from warren.plan.state import StackState
from warren.project.lock import lock_stack
from warren.project.project import Project


def clear_stack_state(project: Project) -> EngineResult:
    """Clears the state, without contacting any cluster."""
    directory = project.directory / ".warren" / project.stack
    with lock_stack(directory, f"down --stack {project.stack}"):
        state = StackState(directory)
        count = len(state.entries)
        state.entries.clear()
        if count:
            state.save_outputs_or_delete_files(None)
    return EngineResult({"delete": count}, [], {})
