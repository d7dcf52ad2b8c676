"""Updates the roles in a stack's outputs after a promotion, so that they are right before the next `up`."""

from __future__ import annotations

from warren.components.shared.stack_outputs import replace_roles
from warren.deploy.engines.select import has_embedded_state
from warren.errors import WarrenError
from warren.plan.state import StackState
from warren.project.declared_roles import read_declared_roles
from warren.project.lock import lock_stack
from warren.project.progress import Progress
from warren.project.project import Project


def update_output_roles(project: Project, progress: Progress) -> bool:
    """Writes the stack file's roles into the outputs. Returns whether that was done.

    Only for the embedded engine: pulumi updates outputs with the next `up`.

    Args:
        project: with the current stack file.
        progress: prints a note if another run holds the state.
    """
    declared = read_declared_roles(project)
    if declared is None or not has_embedded_state(project):
        return False
    directory = project.directory / ".warren" / project.stack
    try:
        with lock_stack(directory, f"roles of stack {project.stack}"):
            state = StackState(directory)
            if state.outputs is None:
                return False
            state.save_outputs_or_delete_files(
                replace_roles(state.outputs, declared.primary, declared.epoch, declared.lost)
            )
    except WarrenError as error:
        progress(
            f"NOTE: the stack's outputs have the old primary until the next `up`: {error.message}"
        )
        return False
    return True
