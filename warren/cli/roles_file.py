"""Writes the new roles into the stack file, or says what to write, after a promotion or for one."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from warren.cli.common import print_progress
from warren.clients.stack.records import Access
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.outputs import find_stack_file
from warren.errors import WarrenError
from warren.project import stack_file
from warren.recover.decision.program_roles import describe_program_change

RolesPlace = Path | StackOutputs[str] | None
"""A stack file; the outputs of a program of the user's own; or None for a stack file that is not here."""


@dataclass(frozen=True)
class StackFileChange:
    """The result of writing the stack file.

    Attributes:
        change: as a diff, or what to write by hand; "" if the file was up to date.
    """

    change: str
    done: bool
    text: str

    @property
    def step(self) -> str:
        """Short form, for the last step of a promotion."""
        return "written" if self.done else "not written" if self.change else "already up to date"

    def to_json(self) -> dict[str, Any]:
        return {"stack_file": self.change, "stack_file_written": self.done}


NO_CHANGE = StackFileChange("", False, "The stack file is already up to date.")


def locate_roles(
    directory: Path, stack: str, access: Access, outputs: StackOutputs[str]
) -> RolesPlace:
    """Returns where a stack's roles are declared."""
    return find_stack_file(directory, stack, access, outputs) or (
        outputs if outputs.declared_by else None
    )


def write_roles(
    file: RolesPlace,
    to: str,
    lost: str,
    epoch: int,
    *,
    keep: bool,
    there: str = "",
    without: Sequence[str] = (),
    is_open: bool = True,
) -> StackFileChange:
    """Writes the roles. A failure is only reported, since the promotion is done.

    Args:
        to: the new primary.
        lost: the old primary, if it is lost.
        epoch: the new primary's epoch.
        keep: print the change instead of writing it.
        there: the old primary after a planned change; it is removed from `dr.lost`.
        without: further regions that are lost.
        is_open: whether the new primary has opened.
    """
    if isinstance(file, StackOutputs):
        gone = {*file.lost, lost, *without} - {to, there, ""}
        text = describe_program_change(file, to, epoch, gone, is_open=is_open)
        return StackFileChange(text, False, text or "The program is already up to date.")
    if file is None:
        return _manual_change(
            f"In the stack file, under {stack_file.SECTION}, set primary: {to}, epoch: {epoch}, and replace "
            f"{to} under standby by the old primary."
        )
    try:
        text = file.read_bytes().decode()
        after = stack_file.edit_roles(
            text, to, lost, epoch, returned=there, without=without, is_open=is_open
        )
        if after != text and not keep:
            stack_file.replace_file(file, after)
    except WarrenError as error:
        print_progress(str(error))
        return _manual_change(str(error))
    except OSError, ValueError:
        return _manual_change(f"Cannot read {file}. Write the roles into it by hand.")
    if after == text:
        return NO_CHANGE
    if not keep:
        _update_outputs(file)
    change = stack_file.format_diff(file.name, text, after)
    heading = (
        f"{file.name} was not written. Change it as follows:"
        if keep
        else f"{file.name} was written. Commit it:"
    )
    return StackFileChange(change, not keep, f"{heading}\n{change}")


def declare_roles(
    file: RolesPlace, to: str, lost: str, epoch: int, *, dry_run: bool, without: Sequence[str] = ()
) -> str:
    """Writes the roles of a failover that the next update makes, and returns what has changed.

    Raises:
        WarrenError: the file can't be changed.
    """
    if not isinstance(file, Path):
        change = write_roles(file, to, lost, epoch, keep=True, without=without, is_open=False)
        return f"No region was changed; the next update fails over. {change.text}"
    text = file.read_bytes().decode()
    after = stack_file.edit_roles(text, to, lost, epoch, without=without)
    if after == text:
        return NO_CHANGE.text
    if not dry_run:
        stack_file.replace_file(file, after)
    done = "would be changed" if dry_run else "was written"
    change = stack_file.format_diff(file.name, text, after)
    return f"{file.name} {done}. No region was changed; the next update fails over.\n{change}"


def _update_outputs(file: Path) -> None:
    """Updates the stack's outputs. Imports late, since loading the state's modules takes time."""
    from warren.deploy.engines.output_roles import update_output_roles
    from warren.project.project import identify_stack_file, read_project

    try:
        update_output_roles(
            read_project(*identify_stack_file(file)),
            print_progress,
        )
    except WarrenError as error:
        print_progress(
            f"NOTE: the stack's outputs have the old primary until the next `up`: {error.message}"
        )


def _manual_change(text: str) -> StackFileChange:
    return StackFileChange(text, False, text)
