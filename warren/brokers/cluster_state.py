"""The state of a region's RabbitMQ cluster, and what in it stands against maintenance. No I/O.

Brokers go by the names of their pods.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from warren.project.listing import join_first


def broker_names(count: int) -> list[str]:
    return [f"rabbitmq-{number}" for number in range(count)]


def join_first_reasons(items: Sequence[object]) -> str:
    return join_first(items, separator="; ")


@dataclass(frozen=True)
class QueueMembership:
    """A queue or stream that is not exclusive.

    Attributes:
        type: Quorum, stream or classic.
        members: Brokers that hold it.
        synced: Members that run and have caught up; not known of a classic queue.
        size: Number of members that its arguments ask for; 0 if they don't.
    """

    vhost: str
    name: str
    type: str
    members: frozenset[str]
    synced: frozenset[str]
    size: int = 0

    def __str__(self) -> str:
        return f"{self.vhost}/{self.name}"


@dataclass(frozen=True)
class ClusterState:
    """The state of a RabbitMQ cluster.

    Attributes:
        members: The brokers that belong to the cluster.
        running: RabbitMQ's version, by running broker.
        drained: Brokers in maintenance mode.
        alarms: Pairs of broker and resource.
        disabled_flags: Stable feature flags that are not enabled.
    """

    members: frozenset[str]
    running: Mapping[str, str]
    queues: Sequence[QueueMembership] = ()
    drained: frozenset[str] = frozenset()
    alarms: Sequence[tuple[str, str]] = ()
    disabled_flags: Sequence[str] = ()

    @classmethod
    def from_answer(cls, answer: Mapping[str, Any]) -> ClusterState:
        """Parses the answer of `warren_cluster_survey.erl`."""
        return cls(
            frozenset(answer["members"]),
            answer["running"],
            [
                QueueMembership(
                    **item | {key: frozenset(item[key]) for key in ("members", "synced")}
                )
                for item in answer["queues"]
            ],
            frozenset(answer["drained"]),
            [(broker, resource) for broker, resource in answer["alarms"]],
            answer["disabled_flags"],
        )

    @property
    def replicated_queues(self) -> list[QueueMembership]:
        """Quorum queues and streams."""
        return [queue for queue in self.queues if queue.type != "classic"]

    @property
    def recovering_queues(self) -> list[QueueMembership]:
        """Queues with a majority of running members, of which some elect a leader or catch up."""
        return [
            queue
            for queue in self.replicated_queues
            if len(running := queue.members.intersection(self.running)) * 2 > len(queue.members)
            and running - queue.synced
        ]

    def describe_alarms(self) -> list[str]:
        return [f"{broker} has a {resource} alarm" for broker, resource in self.alarms]

    def describe_unreliable_brokers(self, needed: Collection[str]) -> Iterator[str]:
        """Yields why the cluster can't rely on these brokers while others are away."""
        for broker in sorted(needed):
            if broker not in self.members:
                yield f"{broker} is not a member of the cluster"
            elif broker not in self.running:
                yield f"{broker} is not running"
            elif broker in self.drained:
                yield f"{broker} is in maintenance mode"
            else:
                for queue in self.replicated_queues:
                    if broker in queue.members - queue.synced:
                        yield f"{queue} is not in sync on {broker}"

    def describe_missing_quorums(self) -> Iterator[str]:
        """Describes what has no majority, and so can't change its members."""
        if len(self.running) * 2 <= len(self.members):
            yield f"the cluster has no quorum ({len(self.running)} of {len(self.members)} brokers run)"
        for queue in self.replicated_queues:
            if len(queue.synced) * 2 <= len(queue.members):
                yield f"{queue} has no quorum ({len(queue.synced)} of {len(queue.members)} members)"
