"""The interface of both engines."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from warren.plan.model import Plan
from warren.plan.state import StateEntry
from warren.project.progress import Progress
from warren.values import Properties, mask_secrets


@dataclass(frozen=True)
class EngineOptions:
    """Options for clusters that differ from the state.

    Attributes:
        rebuilt: a context may point to another cluster than in the last run; create the resources again.
        skip_unreachable: `down` removes resources of clusters that do not answer from the state.
    """

    rebuilt: bool = False
    skip_unreachable: bool = False


@dataclass(frozen=True)
class EngineResult:
    """The result of `up` or `down`.

    Attributes:
        counts: resources by operation.
        changed: the changes, one line each.
        outputs: the stack's outputs, with marked secrets.
        lost: lost regions, each with the number of resources that were not changed.
        previous_primary: the primary after the last `up`; "" if there was none.
        manual_instructions: instructions for using the engine without this command.
    """

    counts: dict[str, int]
    changed: Sequence[str]
    outputs: Properties
    lost: Mapping[str, int] = field(default_factory=dict[str, int])
    previous_primary: str = ""
    manual_instructions: Sequence[str] = ()

    @property
    def changes(self) -> int:
        """How many resources changed."""
        return sum(
            count for operation, count in self.counts.items() if operation not in ("same", "kept")
        )

    def to_json(self) -> dict[str, Any]:
        """Returns the result as JSON in a stable order, with secrets masked."""
        return {
            "counts": self.counts,
            "changed": sorted(self.changed),
            "outputs": mask_secrets(self.outputs),
            "lost": dict(self.lost),
        }


class Engine(Protocol):
    """Runs a stack's program and deploys its resources."""

    name: str

    def preview(self, progress: Progress) -> Plan:
        """What `up` would do. Changes nothing."""
        ...

    def up(self, progress: Progress) -> EngineResult:
        """Creates, updates and deletes resources until they match the program."""
        ...

    def down(self, progress: Progress) -> EngineResult:
        """Deletes all resources of the stack."""
        ...

    def read_resources(self) -> list[StateEntry]:
        """The resources in the state, secrets marked; none when the stack is not up."""
        ...

    def renew(self, provider: str, progress: Progress) -> None:
        """Carries out `plan_renewal` for one Kubernetes provider. Does not run the program."""
        ...

    def outputs(self) -> Properties | None:
        """The stack's outputs, secrets marked; None when it was never brought up."""
        ...
