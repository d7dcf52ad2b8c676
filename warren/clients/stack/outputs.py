"""Parses the outputs that an engine has stored for a stack."""

from __future__ import annotations

from dataclasses import replace

from warren.components.shared.stack_outputs import OutputsError, StackOutputs, parse_stack_outputs
from warren.errors import WarrenError
from warren.project.declared_roles import DeclaredRoles
from warren.project.suggestions import suggest_command
from warren.values import Properties, reveal_secrets


def parse_outputs(stack: str, exported: Properties) -> StackOutputs[str]:
    """Returns a stack's outputs with their secrets in plain text.

    Raises:
        WarrenError: they are from another program, or another version of warren.
    """
    try:
        return parse_stack_outputs(reveal_secrets(exported))
    except OutputsError as error:
        raise WarrenError(
            f"The outputs of stack '{stack}' are from another version of warren ({error}).",
            error.remedy
            or f"Run {suggest_command('warren up')}, or use the version that deployed it.",
        ) from None


def parse_outputs_or_none(exported: Properties | None) -> StackOutputs[str] | None:
    """Like `parse_outputs`, but returns None if there are no outputs or they cannot be parsed."""
    try:
        return parse_stack_outputs(reveal_secrets(exported)) if exported else None
    except OutputsError:
        return None


def apply_declared_roles(
    outputs: StackOutputs[str], declared: DeclaredRoles | None
) -> StackOutputs[str]:
    """Returns the outputs with the roles of the stack file, without regions that do not exist."""
    if declared is None:
        return outputs
    lost = [name for name in declared.lost if name in outputs.regions]
    if declared.primary not in outputs.regions:
        return replace(outputs, lost=lost)
    return replace(outputs, primary=declared.primary, epoch=declared.epoch, lost=lost)
