"""The promotions that a region's agents have journaled, and the request by which a command announces one.

The agents carry out every promotion of their region, whoever raised the epoch
(`warren_agent_journal.erl`). Version 1. Pure functions.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.recover.detection.synchronous import describe_synchronous_loss
from warren.recover.journal.entry import TIME_FORMAT, Entry, StepRecord

REQUEST_PARAMETER = "warren_promotion_request"
"""The global parameter with the request."""
REPLAY_MARGIN_MS = 2000
"""Agents of warren 0.11.0 ignore a request without `margin_ms`. It has no effect on a replica."""

_Record = Mapping[str, Any]


def format_request(entry: Entry, *, order: bool = False, lost: Sequence[str] = ()) -> str:
    """Returns the text that tells the agents a promotion's identity and kind.

    With `order`, the region restores its replicas before it opens. `lost` has the regions that a failover
    declares lost; the old primary is one in any case.
    """
    kind = "failover" if entry.kind == "failover" else "planned"
    request = {"id": entry.identity, "epoch": entry.epoch, "from": entry.lost, "kind": kind}
    optional = {"order": order, "lost": sorted({*lost} - {entry.lost})}
    given = {key: value for key, value in optional.items() if value}
    return json.dumps({"v": 1, **request, "margin_ms": REPLAY_MARGIN_MS, **given})


def read_records(region: str, state: Mapping[str, Any] | None) -> list[Entry]:
    """Returns the promotions in an agent's report, oldest first."""
    records: list[_Record] = (state or {}).get("promotions") or []
    return [_convert_record(region, record) for record in records]


def has_unfinished_replay(state: Mapping[str, Any]) -> bool:
    """Whether an agent's report has a promotion that is still replaying standby copies."""
    records: list[_Record] = state.get("promotions") or []
    return any(record["state"] == "replaying" and _is_replay(record) for record in records)


def _is_replay(record: _Record) -> bool:
    """Whether it is a stored promotion that replayed standby copies, from their watermarks."""
    return record.get("method") != "replica" and bool(record.get("marks"))


def _convert_record(region: str, record: _Record) -> Entry:
    running = record["state"] in ("waiting", "replaying")
    has_replayed = record["state"] == "done" and _is_replay(record)
    return Entry(
        identity=record["id"],
        kind="failover" if record["kind"] == "failover" or "votes" in record else "up",
        to=record["to"],
        lost=record["from"],
        epoch=record["epoch"],
        by=f"the agents of {region}",
        process=0,
        holder=region,
        beat=0,
        began=_format_time(record["began"]),
        ended="" if running else _format_time(record.get("ended", record["began"])),
        outcome="" if running else _describe_outcome(record),
        steps=tuple(_list_steps(record)),
        clock=record.get("clock", 0),
        given=record.get("marks", {}),
        agent=region,
        replayed=record["delivered"] if has_replayed else 0,
        lacking=tuple(record.get("lacking", ())),
        votes=tuple(record.get("votes", ())),
    )


def _list_steps(record: _Record) -> Iterator[StepRecord]:
    def count_seconds(key: str) -> float:
        return round((record[key] - record["began"]) / 1000, 1)

    if "votes" in record:
        yield StepRecord(
            "elected",
            0.0,
            f"by the votes of {', '.join(record['votes'])}; the replica was {record['lag_ms'] / 1000:.1f} s "
            f"behind the last renewal of the lease of {record['from']}",
        )
    yield StepRecord(
        "epoch", 0.0, f"{record['to']} replaces {record['from']} at epoch {record['epoch']}"
    )
    if record.get("method") == "replica":
        if record["state"] == "replaying":
            started = count_seconds("ordered") if "ordered" in record else 0.0
            yield StepRecord("restore started", started, f"from the replica of {record['from']}")
        if record["state"] == "done":
            yield StepRecord(
                "restored", count_seconds("ended"), f"{record['delivered']} messages restored"
            )
    if not _is_replay(record):
        return
    if "ordered" in record:
        yield StepRecord(
            "replay ordered", count_seconds("ordered"), "from the queues' watermarks on"
        )
    if record["state"] == "done":
        yield StepRecord(
            "replayed", count_seconds("ended"), f"{record['delivered']} messages replayed"
        )


def _describe_outcome(record: _Record) -> str:
    to, source = record["to"], record["from"]
    if record["state"] == "observed":
        return f"{to} replaced {source}; its own journal has the result"
    if record["state"] == "cancelled":
        return f"cancelled by a later epoch, before {to} had delivered the messages of {source}"
    missing = list(record["lacking"])
    if record.get("method") != "replica" and not _is_replay(record):
        return f"{to} replaced {source}: {'; '.join(missing) or 'it restored no messages'}."
    origin = "copies" if _is_replay(record) else "replica"
    if record["kind"] == "failover":
        missing.insert(0, f"until {source} is back, what its {origin} had not received")
    done = f"{to} replaced {source}, and delivered {record['delivered']} messages from its {origin}"
    others = ""
    if record["kind"] == "failover" and "synchronous" in record:
        done += f"; {describe_synchronous_loss(is_proven=record['synchronous'])}"
        others = " of other queues" if record["synchronous"] else ""
        if record["synchronous"] and "votes" not in record:
            # Only the stack file of that time could tell.
            done += f", unless dr.synchronous was changed while {to} was cut off from {source}"
    return f"{done}. May be missing{others}: {'; '.join(missing)}." if missing else f"{done}."


def _format_time(milliseconds: int) -> str:
    return time.strftime(TIME_FORMAT, time.gmtime(milliseconds / 1000))
