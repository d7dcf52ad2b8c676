"""The request for a replay, and its progress. Pure functions.

Both are JSON texts in global parameters of the target's brokers. Its agents read the request and write the
progress (`warren_copies_replay_order.erl`). Version 1.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, cast

from warren.components.shared.stack_outputs import StackOutputs
from warren.legacy.copies.reports import list_copies, select_watermarks
from warren.recover.detection.agent_reports import AgentReport

VERSION = 1


def request_parameter_name(source: str) -> str:
    """Returns the global parameter with the request to replay the copies of a region."""
    return f"warren_replay_{source}"


def progress_parameter_name(source: str) -> str:
    return f"warren_replayed_{source}"


@dataclass(frozen=True)
class ReplayQueue:
    """A queue to be filled.

    Attributes:
        exchanges: the exchanges whose copies may have messages for it.
        mark: its acknowledgement watermark: all older messages are acknowledged. In milliseconds since 1970,
            by the lost region's clock. None if unknown: then everything in the copies is delivered again.
        since: seconds since the watermark, by the target's clock.
    """

    vhost: str
    queue: str
    exchanges: Sequence[str]
    mark: int | None
    since: float | None

    @property
    def name(self) -> str:
        """The name that is shown, and by which the command line selects the queue."""
        return f"{self.vhost}/{self.queue}"


def list_replay_queues(
    outputs: StackOutputs[str], source: str, target: str, agent_report: AgentReport, now: int
) -> list[ReplayQueue]:
    """Returns all queues for which the target has copies.

    Args:
        source: region where the messages were published.
        target: region with the copies.
        agent_report: reported by the target's agents.
        now: milliseconds since the epoch, by the target's clock.
    """
    exchanges: dict[tuple[str, str], list[str]] = {}
    for _, copy in list_copies(outputs.links, source, target):
        for queue in copy.queues:
            exchanges.setdefault((copy.vhost, queue), []).append(copy.exchange)
    watermarks = select_watermarks(agent_report, source)
    found: list[ReplayQueue] = []
    for queue, names in sorted(exchanges.items()):
        watermark = watermarks[queue][0] if queue in watermarks else None
        since = None if watermark is None else (now - watermark) / 1000
        found.append(ReplayQueue(*queue, sorted(names), watermark, since))
    return found


def index_watermarks(queues: Iterable[ReplayQueue]) -> dict[str, int]:
    """Returns the known watermarks, by queue name."""
    return {item.name: item.mark for item in queues if item.mark is not None}


def encode_request(
    identity: str, queues: Iterable[ReplayQueue], margin_ms: int, *, again: bool
) -> str:
    """Returns the text of a request.

    Args:
        margin_ms: milliseconds before each watermark from which it starts.
        again: also deliver what an earlier replay delivered.
    """
    return json.dumps(
        {
            "v": VERSION,
            "id": identity,
            "margin_ms": margin_ms,
            "again": again,
            "queues": [
                {"vhost": item.vhost, "queue": item.queue, "mark": item.mark} for item in queues
            ],
        }
    )


@dataclass(frozen=True)
class ReplayJob:
    """The replay of one exchange's copy into a queue.

    Attributes:
        queues: the queues that are filled; several if the exchange distributes its messages among them.
        state: waiting, locating, carrying or done.
        read: messages that were read from the copy.
        delivered: those that were routed to the queue, and confirmed.
        refused: messages that the full queue rejected; each was published again.
        short_ms: the milliseconds by which the copy starts too late, or None.
        why: why it was restarted; "" if it was not.
    """

    vhost: str
    exchange: str
    queues: Sequence[str]
    state: str
    read: int = 0
    delivered: int = 0
    refused: int = 0
    short_ms: int | None = None
    why: str = ""

    @property
    def name(self) -> str:
        """The queues, as they are shown."""
        return ", ".join(f"{self.vhost}/{queue}" for queue in self.queues)


@dataclass(frozen=True)
class ReplayProgress:
    """The progress of a replay.

    Attributes:
        jobs: one for each copy that is read.
        restored: always 0; `warren replay --json` has the field.
    """

    identity: str = ""
    jobs: Sequence[ReplayJob] = field(default_factory=tuple)
    restored: int = 0

    @property
    def is_done(self) -> bool:
        return all(job.state == "done" for job in self.jobs)

    @property
    def delivered(self) -> int:
        return sum(job.delivered for job in self.jobs)


def parse_identity(text: object) -> str:
    """Returns the identity in a request; "" if there is none, or it is of another version."""
    return str(_parse_document(text).get("id", ""))


def parse_progress(text: object) -> ReplayProgress:
    """Returns the progress from its text; empty if there is none, or it is of another version."""
    found = _parse_document(text)
    jobs = found.get("jobs")
    if not isinstance(jobs, list):
        return ReplayProgress()
    return ReplayProgress(
        str(found.get("id", "")), tuple(_parse_job(item) for item in cast("list[object]", jobs))
    )


def _parse_document(text: object) -> Mapping[str, Any]:
    try:
        found: object = json.loads(text) if isinstance(text, str) else None
    except ValueError:
        return {}
    if not isinstance(found, dict):
        return {}
    document = cast("Mapping[str, Any]", found)
    return document if document.get("v") == VERSION else {}


def _parse_job(item: object) -> ReplayJob:
    told = cast("Mapping[str, Any]", item) if isinstance(item, dict) else {}
    short = told.get("short_ms")
    return ReplayJob(
        str(told.get("vhost", "")),
        str(told.get("exchange", "")),
        [str(queue) for queue in cast("list[object]", told.get("queues") or [])],
        str(told.get("state", "")),
        _read_count(told, "read"),
        _read_count(told, "delivered"),
        _read_count(told, "refused"),
        short if isinstance(short, int) else None,
        str(told.get("why") or ""),
    )


def _read_count(entry: Mapping[str, Any], key: str) -> int:
    value = entry.get(key)
    return value if isinstance(value, int) else 0
