"""Shows a procedure, asks for confirmation, and runs it."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from warren.cli.common import confirm_by_name
from warren.project.procedure import do_nothing


@dataclass(frozen=True)
class Proposal[Result]:
    """A planned procedure, as it is put to the user.

    Attributes:
        text: The plan, which is all that a dry run prints.
        name: What the user types to confirm.
        effect: What the command does, for the refusal when there is no terminal.
        aim: The words that follow "Type NAME to".
        guard: Raises if the procedure must not run. A dry run does not call it.
    """

    text: str
    name: str
    effect: str
    aim: str
    run: Callable[[], Result]
    guard: Callable[[], object] = do_nothing


def confirm_and_run[Result](
    proposal: Proposal[Result], show: Callable[[str], None] | None, *, dry_run: bool, yes: bool
) -> Result | None:
    """Shows the plan, unless `show` is None; then confirms and runs it. A dry run returns None."""
    if show is not None:
        show(proposal.text)
    if dry_run:
        return None
    proposal.guard()
    confirm_by_name(proposal.name, proposal.effect, proposal.aim, yes=yes)
    return proposal.run()
