"""What an operator is told of a link: the truth of now, also where a broker still tells of before."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest

from warren.components.link_definitions import LinkContext, describe_link_monitoring
from warren.components.settings.models.links import FederationLink
from warren.components.settings.models.links.registry import list_link_kinds
from warren.components.settings.models.topology.topology import Topology
from warren.components.shared.link_monitoring import LinkMonitoring
from warren.components.shared.stack_outputs import LinkOutputs
from warren.observe.status.links import (
    LinkStatus,
    assess_link,
    assess_link_of_lost_region,
    assess_standby_link,
)
from warren.observe.status.status_model import StackStatus
from warren.observe.status.text import format_status

LINK = FederationLink.model_validate(
    {"from": "east", "to": "west", "vhost": "shop", "exchanges": ".*"}
)
ESTATE = LinkContext(
    Topology.model_validate(
        {
            "vhosts": {
                "shop": {
                    "exchanges": {"orders": {}, "audit": {}},
                    "queues": {"orders.work": {}},
                    "bindings": [{"exchange": "orders", "queue": "orders.work"}],
                }
            }
        }
    ),
    {},
    {"east": "warren-dev-east", "west": "warren-dev-west"},
)
SPEC = LinkOutputs(
    name="east.west:shop",
    kind="federation",
    from_="east",
    to="west",
    vhost="shop",
    # As it comes back from a state file.
    watch=LinkMonitoring.from_data(
        json.loads(json.dumps(describe_link_monitoring(LINK, ESTATE).to_data()))
    ),
)
PLACE = ("west", "/api/federation-links")


def report(exchange: str, status: str, second: int = 0, **other: Any) -> dict[str, Any]:
    return {
        "exchange": exchange,
        "upstream": "east",
        "vhost": "shop",
        "status": status,
        "timestamp": f"2026-01-01 00:00:{second:02}",
        **other,
    }


BEATS = "warren.heartbeat"


def judged(*reports: dict[str, Any], bindings: list[dict[str, str]] | None = None) -> LinkStatus:
    """With heartbeats that are well."""
    asked = {} if bindings is None else {("east", "shop"): bindings}
    return assess_link(SPEC, {PLACE: (*reports, report(BEATS, "running"))}, {}, asked)


@pytest.mark.parametrize("order", [1, -1])
@pytest.mark.parametrize(
    ("orders", "state"),
    [
        ([("running", 0)], "running"),
        ([("error", 0)], "error"),
        # What a node tells of before does not count, and in the same second only a live process says running.
        ([("upstream_channel_down", 5), ("running", 24)], "running"),
        ([("running", 5), ("error", 24)], "error"),
        ([("running", 0), ("starting", 0)], "running"),
    ],
)
def test_the_newest_report_of_each_exchange_counts(
    orders: list[tuple[str, int]], state: str, order: int
) -> None:
    nodes = [report("orders", *told, node=f"rabbit@{n}") for n, told in enumerate(orders)]
    found = judged(*nodes[::order], report("audit", "running"))
    assert found.state == state
    assert found.problems == ([] if state == "running" else [f"exchange orders: it is {state}"])


@pytest.mark.parametrize(
    "strange",
    [
        report("payments", "running"),
        report("audit", "running", upstream="asia"),
        report("audit", "running", vhost="other"),
    ],
    ids=["exchange", "upstream", "vhost"],
)
def test_another_links_report_does_not_stand_in_for_one_that_is_missing(
    strange: dict[str, Any],
) -> None:
    found = judged(report("orders", "running"), strange)
    assert found.state == "missing"
    assert found.problems == ["2 of 3 exchanges have a link; missing: exchange audit"]


def test_first_of_several_missing_links_is_named() -> None:
    found = assess_link(SPEC, {PLACE: []}, {})
    assert found.problems == ["0 of 3 exchanges have a link; missing: exchange audit and 2 more"]


def test_a_downstream_that_cannot_be_asked_is_unknown_and_no_problem_of_the_link() -> None:
    found = assess_link(SPEC, {PLACE: None}, {})
    assert (found.state, found.lag_messages, found.problems) == ("unknown", None, [])


def test_lag_sums_upstream_queues_and_is_unknown_if_one_is() -> None:
    orders, audit = (
        ("east", "shop", f"federation: {name} -> warren-dev-west") for name in ("orders", "audit")
    )
    assert assess_link(SPEC, {}, {orders: 3, audit: 4}).lag_messages == 7
    assert assess_link(SPEC, {}, {orders: 0, audit: 0}).lag_messages == 0
    assert assess_link(SPEC, {}, {orders: 3, audit: None}).lag_messages is None
    assert assess_link(SPEC, {}, {orders: 3}).lag_messages is None


def bound(source: str, destination: str, kind: str = "exchange") -> dict[str, str]:
    return {"source": source, "destination": destination, "destination_type": kind}


def laid(exchange: str, suffix: str = " A") -> list[dict[str, str]]:
    """What the link from east to west lays in east."""
    queue = f"federation: {exchange} -> warren-dev-west"
    own = f"{queue}{suffix}"
    return [bound(exchange, own), bound(own, queue, "queue")]


RUNNING = (
    report("orders", "running", id="7c", node="rabbit@rabbitmq-1.x", type="exchange"),
    report("audit", "running"),
)


@pytest.mark.parametrize("suffix", [" A", " B"])
def test_link_runs_with_either_internal_exchange_suffix(suffix: str) -> None:
    found = judged(*RUNNING, bindings=[*laid("orders", suffix), *laid(BEATS, suffix)])
    assert (found.state, found.problems, found.restarts) == ("running", [], [])


def test_running_link_without_a_binding_is_silent_and_restartable() -> None:
    bindings = [*laid("orders")[1:], *laid(BEATS), bound("audit", "federation: orders x")]
    found = judged(*RUNNING, bindings=bindings)
    assert found.state == "silent"
    assert found.problems == [
        "exchange orders transfers nothing: the binding from exchange orders to "
        "'federation: orders -> warren-dev-west' in east is missing"
    ]
    (restart,) = found.restarts
    assert (restart.region, restart.thing) == ("west", "exchange orders")
    assert restart.path == ("/api/federation-links/vhost/shop/7c/rabbit%40rabbitmq-1.x/restart")


def test_unbound_heartbeat_exchange_is_restarted() -> None:
    found = judged(*RUNNING, bindings=laid("orders"))
    assert found.state == "silent"
    assert [item.thing for item in found.restarts] == [f"exchange {BEATS}"]


def test_down_link_reports_only_its_error() -> None:
    found = judged(report("orders", "error"), report("audit", "running"), bindings=laid(BEATS))
    assert (found.state, found.problems) == ("error", ["exchange orders: it is error"])
    assert not found.restarts


def test_unbound_exchange_is_not_monitored_as_a_feed() -> None:
    """RabbitMQ lays in the upstream what is bound in the downstream: of audit that is nothing."""
    assert {feed.exchange for feed in SPEC.watch.feeds} == {"orders", BEATS}


def test_unreadable_bindings_do_not_mark_the_link_silent() -> None:
    assert judged(*RUNNING).state == "running"


def test_exchange_cycle_terminates() -> None:
    circle = [bound("orders", "a"), bound("a", "orders"), *laid(BEATS)]
    assert judged(*RUNNING, bindings=circle).state == "silent"
    assert judged(*RUNNING, bindings=[*circle, *laid("orders")]).state == "running"


def test_json_omits_the_restart_details_of_a_silent_link() -> None:
    found = judged(*RUNNING, bindings=laid(BEATS))
    whole = StackStatus("dev", "east", 1, {}, [found]).to_json()
    (link,) = json.loads(json.dumps(whole))["links"]
    assert link["state"] == "silent"
    assert "restarts" not in link


def test_orphaned_consumer_beside_the_live_link_is_reported() -> None:
    def found(*connections: str) -> LinkStatus:
        queue = ("east", "shop", "federation: orders -> warren-dev-west")
        reports = (*RUNNING, report(BEATS, "running"))
        return assess_link(SPEC, {PLACE: reports}, {}, {}, {queue: connections})

    assert found("a").state == found().state == "running"
    both = found("a", "b")
    assert both.state == "contended"
    assert both.problems == [
        "2 connections consume 'federation: orders -> warren-dev-west' in east: all but one are "
        "orphaned, and hold messages without delivering them"
    ]
    assert [(item.region, item.connection) for item in both.rivals] == [
        ("east", "a"),
        ("east", "b"),
    ]


def test_problems_of_a_link_to_a_lost_region_are_not_awaited() -> None:
    """That nothing arrives is left out, and what waiting does not solve is kept."""
    spec = LinkOutputs("queues", "replication", "east", "west", "*", LinkMonitoring("queues"))
    replica = {
        "complete_until": 1,
        "silent_seconds": 60,
        "errors": {"messages": "2 are unreadable"},
    }
    states = {"west": {"replication": {"replicas": {"east": replica}}}}
    asked = assess_link(spec, {}, {}, states=states)
    assert (len(asked.problems), asked.lasting) == (2, ["2 are unreadable"])
    found = assess_link_of_lost_region(spec, {}, states)
    assert (found.state, found.problems, found.lasting) == ("unknown", asked.lasting, asked.lasting)


def shown(*links: LinkStatus) -> list[list[str]]:
    """The cells of the links' lines, which two spaces keep apart."""
    text = format_status(StackStatus("dev", "east", 1, {}, list(links)))
    lines = text.splitlines()
    return [re.split(r" {2,}", line) for line in lines[lines.index("", 3) + 1 :]][
        1 : len(links) + 1
    ]


@pytest.mark.parametrize(
    ("kind", "own"),
    [
        ("queue-federation", {"queues": "orders.work"}),
        (
            "shovel",
            {
                "name": "events",
                "mode": "copy",
                "source": {"queue": "events", "offset": "first"},
                "destination": {"exchange": "orders"},
            },
        ),
    ],
)
def test_link_without_a_backlog_shows_no_lag(kind: str, own: dict[str, Any]) -> None:
    (model,) = (item.model for item in list_link_kinds() if item.key == kind)
    link = model.model_validate({"from": "east", "to": "west", "vhost": "shop", **own})
    spec = LinkOutputs(
        link.name, kind, "east", "west", "shop", describe_link_monitoring(link, ESTATE)
    )
    told = [
        {**item.match, item.field: item.good, "timestamp": "2026-01-01 00:00:00"}
        for item in spec.watch.states
    ]
    found = assess_link(spec, {(item.region, item.path): told for item in spec.watch.states}, {})
    assert shown(found) == [[link.name, kind, "running", "-", "-"]]


def test_unreadable_lag_is_shown_as_unknown() -> None:
    assert shown(assess_link(SPEC, {}, {})) == [
        ["east.west:shop", "federation", "unknown", "?", "lag unknown"]
    ]


@pytest.mark.parametrize(("reported", "state"), [([], "standby"), (["running"], "running")])
def test_a_link_to_the_primary_that_runs_in_a_standby_is_a_problem(reported, state) -> None:
    reports = [report("orders", status, node="rabbit@rabbitmq-2") for status in reported]
    found = assess_standby_link(SPEC, {PLACE: reports})
    assert found.state == state
    assert len(found.problems) == len(reported)
    assert all("restart the broker rabbit@rabbitmq-2" in text for text in found.problems)
