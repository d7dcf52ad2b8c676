"""What a region's agents report about its replicas of other regions' queues. Pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import Any, cast

from warren.components.shared.json_types import JsonMapping
from warren.components.shared.link_monitoring import REPLICATION
from warren.components.shared.stack_outputs import LinkOutputs
from warren.recover.detection.agent_reports import format_clock_time

BEHIND_SECONDS = 10.0
"""Lag above which a replica is a problem."""


@dataclass(frozen=True)
class Replica:
    """One region's replica of another one's queues (`warren_agent_handover:describe_replica/3`).

    Attributes:
        failure: why nothing is known of it; "" if all else is.
        messages: those that it holds, and that a promotion would restore.
        complete_until: it has all that the other region confirmed until then, in milliseconds since 1970;
            None if it has never been complete.
        behind_seconds: its lag now, or at the other region's last sign of life; None if unknown.
        repeat_seconds: the same for acknowledgements. Messages acknowledged since then would come again.
        silent_seconds: since that sign of life; 0 while they arrive, and None if there was none.
        waiting: messages that the other region has yet to send; None if unknown.
        unreadable: queues that have no leader there, or can't be read.
        errors: the last errors of the plugin's workers `receiver`, `restore` and `definitions`;
            under `messages`, a sentence about messages that this region can't decode; under `retained`,
            one about MQTT's retained messages.
        paused: whether an alarm of this region keeps it from fetching messages.
        orphaned: messages that only this replica has, which its region hands over by itself.
        restored: all messages that this region has ever restored from it.
        blocked: those of its messages that can't be restored for now; `errors["restore"]` says why.
        dropped: all messages that were ever dropped from it at their queues' length limits.
        notices: the last event of each kind within a day: `rewound`, `dropped` or `forwarded`.
        outdated: whether this region lacks something that the stack has declared in the other one.
        obstacles: why this region is not ready for a switchover (`warren_agent_readiness.erl`); None from
            agents of 0.11.0.
    """

    failure: str = ""
    messages: int = 0
    complete_until: int | None = None
    behind_seconds: float | None = None
    repeat_seconds: float | None = None
    silent_seconds: float | None = None
    waiting: int | None = None
    unreadable: Sequence[str] = ()
    errors: Mapping[str, str] = field(default_factory=dict[str, str])
    paused: bool = False
    orphaned: int = 0
    restored: int = 0
    blocked: int = 0
    dropped: int = 0
    notices: Sequence[JsonMapping] = ()
    outdated: bool = False
    obstacles: Sequence[JsonMapping] | None = None

    def list_gaps(self, source: str) -> Iterator[str]:
        """Yields why it lacks more than the last moment of a region's messages."""
        if self.failure:
            yield f"the state of the replica of {source} is unknown: {self.failure}"
            return
        waiting = f", {self.waiting} messages are still to come" if self.waiting else ""
        if self.complete_until is None:
            yield f"the replica of {source} is not complete yet{waiting}"
        elif self.behind_seconds is not None and self.behind_seconds > BEHIND_SECONDS:
            yield f"the replica of {source} is {self.behind_seconds:.0f} s behind{waiting}"
        if self.paused:
            yield f"a memory or disk alarm keeps the replica of {source} from growing"
        yield from self.list_lasting_gaps()
        for queue in self.unreadable:
            yield f"queue {queue} of {source} has no leader, or can't be read"

    def list_lasting_gaps(self) -> Iterator[str]:
        """Yields those of its gaps that waiting does not close."""
        if "messages" in self.errors:
            yield self.errors["messages"]

    def list_failures(self, source: str) -> Iterator[str]:
        """Yields what goes wrong with it that waiting does not solve."""
        if "restore" in self.errors:
            count = self.blocked or self.messages
            yield f"{count} messages of {source} are not restored yet: {self.errors['restore']}"
        if "definitions" in self.errors:
            yield f"a definition of {source} does not follow: {self.errors['definitions']}"
        if "retained" in self.errors:
            yield self.errors["retained"]
        if self.orphaned:
            yield (
                f"{self.orphaned} messages of {source} are only in this replica; they are handed to the "
                "serving region without a command"
            )


def describe_notices(
    links: Iterable[LinkOutputs],
    states: Mapping[str, JsonMapping | None],
    served: Mapping[str, float],
) -> Iterator[str]:
    """Yields sentences about what has happened to the stack's replicas within a day.

    Args:
        served: until when each region was the primary, whose definitions the others copy, in milliseconds.
    """
    for link in links:
        if link.kind == REPLICATION:
            for notice in read_replica(states.get(link.to), link.from_).notices:
                yield from _describe_notice(notice, link.from_, link.to, served.get(link.to, 0))


def _describe_notice(notice: JsonMapping, source: str, region: str, served: float) -> Iterator[str]:
    """Yields nothing for a kind that a later release has added."""
    count, when = notice.get("count", 0), format_clock_time(notice["time"])
    queue = f" (last queue: {notice['queue']})" if notice.get("queue") else ""
    if notice["kind"] == "rewound":
        parts = [
            f"{source} went back in time, as after a start from a snapshot, lost disks or a power loss; "
            f"{region} reported it at {when}{queue}"
        ]
        if count:
            parts.append(
                f"{count} messages of queues were only in the replica in {region}, and have been handed to "
                "the serving region"
            )
        if served < notice["time"] and (definitions := notice.get("definitions")):
            parts.append(
                f"{definitions} definitions are now only in {region}; a switchover to it brings them back"
            )
        yield ". ".join(parts)
    elif notice["kind"] == "dropped":
        yield (
            f"{region} dropped or dead-lettered {count} old messages of {source} by {when}, since their "
            f"queue's length limit had room only for newer ones{queue}"
        )
    elif notice["kind"] == "forwarded":
        yield (
            f"{region} had {count} messages of {source} that the promoted region lacked, and handed them "
            f"over by {when}{queue}"
        )


def is_replicated(links: Iterable[LinkOutputs], source: str, target: str) -> bool:
    """Returns whether the stack keeps a replica of one region's queues in another."""
    return any((link.kind, link.from_, link.to) == (REPLICATION, source, target) for link in links)


def read_replica(state: JsonMapping | None, source: str) -> Replica:
    """Returns a region's replica from the report of its agents."""
    if state is None:
        return Replica("the agents do not answer")
    report = cast("JsonMapping", state.get("replication") or {})
    found = cast("Mapping[str, Mapping[str, Any]]", report.get("replicas") or {}).get(source)
    if found is None:
        return Replica(str(report.get("failure") or "the agents have no report on it yet"))
    return Replica(
        **{item.name: found[item.name] for item in fields(Replica) if item.name in found}
    )


def read_unreleased(state: JsonMapping | None, since: int = 0) -> int | None:
    """Returns how many messages a closed region still holds that another one has restored.

    Args:
        state: the report of that region's agents.
        since: an older count is taken for none; in milliseconds since 1970, by that region's clock.
    """
    report = cast("JsonMapping", (state or {}).get("replication") or {})
    found = cast("JsonMapping", report.get("unreleased") or {})
    messages = found.get("messages")
    return messages if isinstance(messages, int) and found.get("counted", 0) >= since else None
