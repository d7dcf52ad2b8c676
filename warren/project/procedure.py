"""A procedure is one list of steps. The dry run prints it, the run follows it, and a journal records it."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace


def do_nothing(*_arguments: object) -> None:
    """Stands in for a callback that is not needed."""


@dataclass(frozen=True)
class Step:
    """A step of a procedure.

    Attributes:
        description: What the step will do, as the dry run prints it.
        action: Does the work, and may return a line of output. It must be safe to repeat.
        name: The name under which a journal stores the step. It never changes between releases.
    """

    description: str
    action: Callable[[], object]
    name: str = ""


@dataclass
class Procedure:
    """The steps of a command, and notes to read before it runs. Planning it changes nothing."""

    steps: list[Step] = field(default_factory=list[Step])
    notes: list[str] = field(default_factory=list[str])

    @property
    def descriptions(self) -> list[str]:
        """What each step will do."""
        return [step.description for step in self.steps]

    def add(self, description: str, action: Callable[[], object]) -> None:
        """Appends a step that no journal records."""
        self.steps.append(Step(description, action))

    def enclose(self, begin: Callable[[], object], end: Callable[[], object]) -> None:
        """Makes `begin` part of the first step, and `end` of the last, if there are steps."""
        if self.steps:
            first = self.steps[0]
            self.steps[0] = replace(first, action=lambda: (begin(), first.action())[1])
            last = self.steps[-1]
            self.steps[-1] = replace(last, action=lambda: (last.action(), end())[0])

    def run_steps(
        self,
        *,
        announce: Callable[[int, Step], object] = do_nothing,
        record: Callable[[Step, object], object] = do_nothing,
    ) -> None:
        """Runs the steps in order, and stops at the first one that raises.

        Args:
            announce: Gets each step with its number, before it runs.
            record: Gets each finished step with its output.
        """
        for number, step in enumerate(self.steps, 1):
            announce(number, step)
            record(step, step.action())
