"""How a cloud tells the comparison of two versions what a change of its resources means."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple, Protocol

Inputs = Mapping[str, Any]


class Effect(NamedTuple):
    """What a change means, and whether it may lose data, stop brokers or clients, or open access."""

    text: str
    is_dangerous: bool = False


NODES_REPLACED = Effect(
    "Its nodes are replaced one by one. Each broker restarts on a new node with its volume."
)


class ChangedProperty(Protocol):
    """One property in both versions."""

    @property
    def path(self) -> str: ...
    @property
    def old(self) -> Any: ...
    @property
    def new(self) -> Any: ...


class Change(Protocol):
    """A resource in both versions."""

    @property
    def kind(self) -> str: ...
    @property
    def old(self) -> Inputs: ...
    def changes_matching(self, pattern: str) -> Sequence[ChangedProperty]: ...


@dataclass(frozen=True)
class TypeFacts:
    """What plans and comparisons know of one Pulumi type. A pattern matches the beginning of a dotted path.

    Attributes:
        role: whether the resource is a group of nodes, holds logs, or is a network or subnet.
        deletion: what its deletion means, in place of the general text for what it holds.
        subnets: the pattern of its subnets, and what the cloud does about a change of them.
        owners: a provider's settings that say where its resources are, with their keys in the stack file.
        zones: the property with the zones of a region's nodes.
        version: the pattern of its version of Kubernetes.
        ranges: the pattern of a network's address ranges, if the cloud refuses to remove one that is in use.
        machines: the pattern of the properties whose change replaces nodes one by one.
        read_dns_name: returns the public name that it defines.
        read_api_ranges: returns who may reach a cluster's API; None for everybody.
        describe_change: yields the effects that only this cloud has.
        reshaped: inputs whose outputs of the same name have another shape, so that a plan can't know them.
    """

    role: Literal["nodes", "logs", "network"] | None = None
    deletion: str | None = None
    subnets: tuple[str, str] | None = None
    owners: Mapping[str, str] = field(default_factory=dict[str, str])
    zones: str | None = None
    version: str | None = None
    ranges: str | None = None
    machines: str | None = None
    read_dns_name: Callable[[Inputs], Any] = lambda _: None
    read_api_ranges: Callable[[Inputs], Iterable[Any] | None] | None = None
    describe_change: Callable[[Change], Iterable[Effect]] = lambda _: ()
    reshaped: Sequence[str] = ()


StackRule = Callable[[Sequence[Inputs], Sequence[Inputs]], Iterable[Effect]]
"""Takes all resources of both versions, and yields effects that no single resource's inputs show."""


def list_version_steps(change: Change, pattern: str) -> Iterator[tuple[ChangedProperty, int]]:
    """Yields each changed version of Kubernetes, and by how many minor versions it rises."""
    for item in change.changes_matching(pattern):
        was, now = (re.findall(r"\d+", str(side))[:2] for side in (item.old, item.new))
        if len(was) == len(now) == 2:
            yield item, 1000 * (int(now[0]) - int(was[0])) + int(now[1]) - int(was[1])
