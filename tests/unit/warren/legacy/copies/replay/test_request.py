"""What is replayed and how far it is, as data."""

from __future__ import annotations

import json
from typing import Any

import pytest

from tests.unit.warren.recover.estate import KNOWN
from warren.components.shared.stack_outputs import StackOutputs
from warren.legacy.copies.replay.request import (
    encode_request,
    list_replay_queues,
    parse_identity,
    parse_progress,
)
from warren.legacy.copies.replay.text import (
    format_progress,
    format_replay_plan,
    format_replay_result,
)
from warren.recover.detection.agent_reports import AgentReport

NOW = 1_000_000


def _make_watermark(queue: str, watermark: int, source: str = "east") -> dict[str, Any]:
    return {
        "source": source,
        "vhost": "shop",
        "queue": queue,
        "mark": watermark,
        "age_seconds": 1.0,
    }


def _list_replayed(*watermarks: dict[str, Any], known: StackOutputs[str] = KNOWN) -> dict[str, Any]:
    found = list_replay_queues(
        known, "east", "west", AgentReport(answered=True, marks=watermarks), NOW
    )
    return {item.name: (list(item.exchanges), item.mark, item.since) for item in found}


def test_request_has_each_copied_queue_with_its_earliest_watermark() -> None:
    watermarks = [
        *(_make_watermark("work", watermark) for watermark in (990_000, 980_000)),
        _make_watermark("audit", 5, source="north"),
    ]
    assert _list_replayed(*watermarks) == {
        "shop/work": (["orders", "returns"], 980_000, 20.0),
        "shop/audit": (["orders"], None, None),
    }


def test_reverse_direction_has_no_queues_to_replay() -> None:
    assert list_replay_queues(KNOWN, "west", "east", AgentReport(), NOW) == []


def test_replay_request_serialises_to_the_agents_format() -> None:
    (audit, work) = list_replay_queues(
        KNOWN, "east", "west", AgentReport(answered=True, marks=[_make_watermark("work", 7)]), NOW
    )
    text = encode_request("one", [audit, work], 2000, again=False)
    assert json.loads(text) == {
        "v": 1,
        "id": "one",
        "margin_ms": 2000,
        "again": False,
        "queues": [
            {"vhost": "shop", "queue": "audit", "mark": None},
            {"vhost": "shop", "queue": "work", "mark": 7},
        ],
    }
    assert parse_identity(text) == "one"


JOB = {
    "vhost": "shop",
    "exchange": "orders",
    "queues": ["work"],
    "state": "carrying",
    "read": 9,
    "delivered": 8,
    "refused": 2,
    "next": 17,
    "short_ms": 1500,
    "why": "{channel,gone}",
}


def _encode_progress(*jobs: dict[str, Any]) -> str:
    return json.dumps({"v": 1, "id": "one", "jobs": jobs})


def test_progress_is_parsed_and_rendered() -> None:
    found = parse_progress(_encode_progress(JOB, {**JOB, "state": "done"}))
    assert (found.identity, found.is_done, found.delivered) == ("one", False, 16)
    assert parse_progress(_encode_progress({**JOB, "state": "done"})).is_done
    assert "16 delivered, 1 of 2 copies done; full, retrying: shop/work" in format_progress(found)
    assert format_progress(found).endswith(
        "restarted after an error, see the agent's log: shop/work"
    )
    table = format_replay_result(found)
    assert "shop/work lacks 1.5 s of messages, since the copy of orders starts too late" in table
    assert "the replay was restarted, with duplicates; the agent's log" in table
    assert "{channel" not in table, "no other program's terms for people"


@pytest.mark.parametrize(
    "text", [None, "", "{", "[]", 7, '{"v": 2, "id": "x", "jobs": []}', '{"v": 1, "jobs": 3}']
)
def test_malformed_progress_is_read_as_empty(text: object) -> None:
    assert parse_progress(text).jobs == ()
    assert parse_identity(text) == ""


def test_dry_run_table_shows_start_times_and_gaps() -> None:
    found = list_replay_queues(
        KNOWN,
        "east",
        "west",
        AgentReport(answered=True, marks=[_make_watermark("work", 990_000)]),
        NOW,
    )
    table = format_replay_plan("east", "west", found, 2000, ["the copy of orders: a hole"])
    assert "12.0 s ago" in table
    assert "the start: watermark unknown" in table
    assert "May be incomplete:\n  the copy of orders: a hole" in table
