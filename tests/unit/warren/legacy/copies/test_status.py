"""A copy with a hole is never told as whole, nor is one whose source can't be asked."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest

from warren.components.legacy.copies.link_kind import CopyLink
from warren.components.link_definitions import LinkContext, describe_link_monitoring
from warren.components.settings.models.topology.topology import Topology
from warren.components.shared.link_monitoring import LinkMonitoring
from warren.components.shared.stack_outputs import LinkOutputs
from warren.legacy.copies.status import list_counted_queues
from warren.observe.status.links import LinkStatus, assess_link
from warren.observe.status.status_model import RegionStatus, StackStatus
from warren.observe.status.text import format_status
from warren.observe.status.unprotected import describe_uncopied_queues, list_uncopied_queues

LINK = CopyLink.model_validate(
    {"from": "east", "to": "west", "vhost": "shop", "exchanges": ".*", "max_age": "12h"}
)
ESTATE = LinkContext(
    Topology.model_validate({"vhosts": {"shop": {"exchanges": {"orders": {}, "audit": {}}}}}),
    {},
    {"east": "e", "west": "w"},
)
SPEC = LinkOutputs(
    name="east.west:shop:copy",
    kind="copy",
    from_="east",
    to="west",
    vhost="shop",
    watch=LinkMonitoring.from_data(
        json.loads(json.dumps(describe_link_monitoring(LINK, ESTATE).to_data()))
    ),
)


def judged(state: str = "running", **depths: int | None) -> LinkStatus:
    said = [
        {"vhost": "shop", "name": f"warren.copy.east.{exchange}", "state": state}
        for exchange in ("orders", "audit")
    ]
    found: dict[tuple[str, str, str], int | None] = {
        ("east", "shop", f"warren.{sort}.west.{exchange}"): 0
        for sort in ("tee", "holes")
        for exchange in ("orders", "audit")
    }
    for key, depth in depths.items():
        sort, _, exchange = key.partition("_")
        found["east", "shop", f"warren.{sort}.west.{exchange}"] = depth
    return assess_link(SPEC, {("west", "/api/shovels"): said}, found)


def estate(link: LinkStatus) -> StackStatus:
    def region(role: str) -> RegionStatus:
        return RegionStatus(True, role, 3, 3, "4.3.6", "amqps://x", "x", "https://x")

    return StackStatus(
        "dev", "east", 1, {"east": region("primary"), "west": region("standby")}, [link]
    )


def test_complete_copy_is_healthy() -> None:
    found = judged(tee_orders=5, tee_audit=2)
    assert (found.state, found.lag_messages, found.problems) == ("running", 7, [])
    assert [(item.exchange, item.complete, item.waiting) for item in found.copies] == [
        ("audit", True, 2),
        ("orders", True, 5),
    ]
    assert estate(found).verdict == "healthy"


def test_gap_makes_a_running_copy_incomplete() -> None:
    found = judged(holes_orders=1)
    assert found.state == "incomplete"
    (problem,) = found.problems
    assert problem.startswith(
        "copy of orders has a gap: east dropped messages that west had not received in time"
    )
    assert "for 12 h" in problem
    whole = estate(found)
    assert whole.verdict == "degraded"
    assert "incomplete" in format_status(whole)
    (link,) = json.loads(json.dumps(whole.to_json()))["links"]
    assert link["copies"] == [
        {"exchange": name, "stream": f"warren.copy.east.{name}", "complete": whole, "waiting": 0}
        for name, whole in (("audit", True), ("orders", False))
    ]
    assert (link["from"], link["state"]) == ("east", "incomplete")
    unknown = judged(holes_orders=None)
    assert [item.complete for item in unknown.copies] == [True, None], "it could not be asked"


@pytest.mark.parametrize("state", ["terminated", "blocked", "starting"])
def test_stopped_shovel_sets_the_link_state(state: str) -> None:
    found = judged(state, holes_audit=1)
    assert found.state == state
    assert len(found.problems) == 3


def test_outbound_and_gap_queues_are_queried_only_upstream() -> None:
    asked = set(list_counted_queues(SPEC.watch, "east"))
    assert asked == {
        ("shop", f"warren.{sort}.west.{exchange}")
        for sort in ("tee", "holes")
        for exchange in ("orders", "audit")
    }
    assert set(list_counted_queues(SPEC.watch, "west")) == set()


def test_queues_without_a_copy_are_named() -> None:
    def queue(name: str, kind: str = "quorum", **more: str) -> dict[str, Any]:
        return {"vhost": "shop", "name": name, "arguments": {"x-queue-type": kind, **more}}

    def binding(source: str, queue: str) -> dict[str, Any]:
        ends = {"source": source, "destination": queue, "destination_type": "queue"}
        return {"vhost": "shop", **ends}

    document = {
        "queues": [
            queue("work", **{"x-dead-letter-exchange": "dead"}),
            queue("jobs"),
            queue("log", "stream"),
            queue("rejected"),
            queue("warren.tee.x"),
        ],
        "bindings": [binding("orders", "work"), binding("dead", "rejected")],
    }
    copy = replace(SPEC.watch.copies[0], queues=("work",))
    copied = replace(SPEC, watch=replace(SPEC.watch, copies=(copy,)))
    assert list_uncopied_queues(document, "east", [copied]) == ["shop/jobs"]
    assert list_uncopied_queues(document, "east", []) == ["shop/jobs", "shop/work"]
    other = replace(SPEC, kind="federation", watch=replace(SPEC.watch, copies=()))
    assert list_uncopied_queues(document, "east", [other]) == [], "it may carry them"
    (told,) = describe_uncopied_queues([f"shop/{number}" for number in range(7)], "east")
    assert "shop/4 and 2 more: messages there are lost with east" in told
    assert list(describe_uncopied_queues([], "east")) == []
