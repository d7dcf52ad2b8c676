"""Input and output of the rules on consequences."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, cast

from warren.plan.differences import PropertyChange

ChangeKind = Literal["added", "removed", "changed", "replaced"]


@dataclass(frozen=True)
class ResourceChange:
    """A resource in both versions; `before` or `after` is empty if a version does not have it.

    Attributes:
        is_region_removed: whether its whole region is removed, which is reported separately.
        partner: the older and the newer inputs of a StatefulSet's autoscaler, or of an autoscaler's
            StatefulSet; empty in a version that has none.
    """

    kind: ChangeKind
    type: str
    name: str
    before: Mapping[str, Any]
    after: Mapping[str, Any]
    properties: Sequence[PropertyChange]
    is_region_removed: bool = False
    partner: Sequence[Mapping[str, Any]] = ({}, {})

    @property
    def is_deleted(self) -> bool:
        """Whether the existing resource is deleted, perhaps to be replaced."""
        return self.kind in ("removed", "replaced")

    @property
    def old(self) -> dict[str, Any]:
        """The older version's inputs."""
        return cast("dict[str, Any]", self.before.get("inputs") or {})

    @property
    def new(self) -> dict[str, Any]:
        """The newer version's inputs."""
        return cast("dict[str, Any]", self.after.get("inputs") or {})

    def changes_matching(self, pattern: str) -> list[PropertyChange]:
        """Returns the changed properties whose path matches from its beginning."""
        return [item for item in self.properties if re.match(pattern, item.path)]


@dataclass(frozen=True)
class Consequence:
    """What a change means, as a message.

    Attributes:
        is_dangerous: whether it is dangerous: it may lose data, keys or names, stop brokers or clients, or
            open access.
    """

    text: str
    is_dangerous: bool = False


ConsequenceRule = Callable[[ResourceChange], Iterator[Consequence]]
