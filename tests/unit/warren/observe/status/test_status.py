"""What `warren status` finds where regions, brokers or Secrets are not as they should be."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from tests.support.faulty_servers import REPRESENTATION
from tests.unit.warren.observe.status import documents
from tests.unit.warren.observe.status.regions import (
    AUTOSCALER,
    BROKERS,
    PODS,
    SECRETS,
    Estate,
    Region,
    estate,
    status_after_up,
)
from warren.components.shared.link_monitoring import BacklogQueue, LinkMonitoring, RequiredBinding
from warren.components.shared.stack_outputs import LinkOutputs, parse_stack_outputs
from warren.errors import WarrenError
from warren.observe.status.region_query import get_message_count
from warren.observe.status.status import fetch_status

__all__ = ["estate"]


def test_healthy_stack_has_no_problems(estate: Estate) -> None:
    found = estate.status()
    assert (found.verdict, found.problems) == ("healthy", [])
    assert (found.stack, found.primary, found.epoch) == ("dev", "east", 7)
    for name, region in found.regions.items():
        assert (region.reachable, region.nodes_ready, region.nodes_wanted) == (True, 3, 3)
        assert (region.version, region.server_name) == ("4.3.5", f"{name}.x.test")
        assert region.drift == []
    assert {(login.user, login.password, login.server_name) for login in estate.logins} == {
        ("monitoring", f"of-{name}", f"{name}.x.test") for name in estate.regions
    }
    data = found.to_json()
    assert json.loads(json.dumps(data)) == data
    assert (data["schema"], data["verdict"]) == ("warren.status/1", "healthy")
    assert data["regions"]["west"]["role"] == "standby"


def autoscaled(region: Region, replicas: int) -> None:
    """The region's StatefulSet as an autoscaler left it."""
    region.objects[BROKERS] |= {
        "metadata": {"annotations": {"warren/autoscaled": "true"}},
        "spec": {"replicas": replicas},
    }
    active = [{"type": "ScalingActive", "status": "True", "reason": "ValidMetricFound"}]
    region.objects[AUTOSCALER] = {"status": {"conditions": active}}


def test_autoscaled_brokers_count_as_wanted(estate: Estate) -> None:
    autoscaled(estate.east, 3)
    assert estate.east_found().problems == []
    autoscaled(estate.east, 4)
    found = estate.east_found()
    assert (found.nodes_wanted, found.problems) == (4, ["3 of 4 brokers ready"])
    # Without an autoscaler the settings say how many there should be, and not who changed it by hand.
    del estate.east.objects[BROKERS]["metadata"]
    assert estate.east_found().nodes_wanted == 3
    autoscaled(estate.east, 0)
    assert estate.east_found().nodes_wanted == 3


def test_autoscaler_without_metrics_is_reported(estate: Estate) -> None:
    autoscaled(estate.east, 3)
    blind = {
        "type": "ScalingActive",
        "status": "False",
        "reason": "FailedGetContainerResourceMetric",
    }
    estate.east.objects[AUTOSCALER]["status"]["conditions"] = [blind]
    (problem,) = estate.east_found().problems
    assert "FailedGetContainerResourceMetric" in problem
    assert "metrics server" in problem
    del estate.east.objects[AUTOSCALER]
    (problem,) = estate.east_found().problems
    assert "HorizontalPodAutoscaler is missing" in problem
    estate.east.refused[AUTOSCALER] = 403
    (problem,) = estate.east_found().problems
    assert "cannot read its HorizontalPodAutoscaler" in problem


def test_status_queries_one_broker_and_only_reads(estate: Estate) -> None:
    estate.status()
    first, *others = estate.east.brokers.values()
    assert {method for method, *_ in first.asked} == {"GET"}
    assert {user for _, path, user, _ in first.asked if path == "/api/definitions"} == {"admin"}
    assert {user for _, path, user, _ in first.asked if path == "/api/overview"} == {"monitoring"}
    assert [broker.asked for broker in others] == [[], []]


@pytest.mark.parametrize(("lost", "verdict"), [("east", "down"), ("west", "degraded")])
def test_unreachable_region_does_not_hide_the_other(
    estate: Estate, lost: str, verdict: str
) -> None:
    estate.regions[lost].close()
    found = estate.status()
    assert found.verdict == verdict
    region = found.regions[lost]
    assert (region.reachable, region.nodes_ready, region.version) == (False, 0, "")
    (problem,) = region.problems
    assert "refused the connection" in problem
    (other,) = [item for name, item in found.regions.items() if name != lost]
    assert (other.reachable, other.nodes_ready, other.problems) == (True, 3, [])
    assert found.problems == [f"{lost}: {problem}"]


def test_rejected_credentials_make_a_region_unreachable(estate: Estate) -> None:
    estate.east.refused["/version"] = 401
    found = estate.status()
    assert not found.regions["east"].reachable
    assert "rejected the credentials (401)" in found.regions["east"].problems[0]
    assert found.verdict == "unknown"


def test_outputs_of_another_version_suggest_up(estate: Estate) -> None:
    outputs = estate.outputs()
    del outputs["namespace"]
    with pytest.raises(WarrenError, match=r"namespace.*warren up") as found:
        status_after_up(outputs)
    assert not REPRESENTATION.search(str(found.value))


def test_missing_or_unready_brokers_are_not_queried(estate: Estate) -> None:
    estate.east.be_ready(0)
    found = estate.status()
    assert found.regions["east"].problems == ["0 of 3 brokers ready"]
    assert found.verdict == "down"
    del estate.east.objects[BROKERS]
    found = estate.status()
    region = found.regions["east"]
    assert (region.reachable, region.nodes_ready) == (True, 0)
    assert region.problems == ["its StatefulSet is missing"]
    assert found.verdict == "down"
    assert [broker.asked for broker in estate.east.brokers.values()] == [[], [], []]


@pytest.mark.parametrize("path", [BROKERS, PODS])
def test_forbidden_broker_listing_is_reported_with_a_remedy(estate: Estate, path: str) -> None:
    estate.east.refused[path] = 403
    region = estate.east_found()
    (problem,) = region.problems
    assert region.reachable
    assert "denied access (403). Grant the permission" in problem
    assert estate.east.url in problem


def test_status_queries_the_ready_broker_and_counts_the_others(estate: Estate) -> None:
    estate.east.be_ready(1)
    found = estate.status()
    region = found.regions["east"]
    assert (region.nodes_ready, region.version) == (1, "4.3.5")
    assert region.problems == ["1 of 3 brokers ready"]
    assert found.verdict == "degraded"
    assert [bool(broker.asked) for broker in estate.east.brokers.values()] == [True, False, False]


def test_status_falls_back_to_the_next_broker(estate: Estate) -> None:
    estate.east.unreachable = {"rabbitmq-0"}
    region = estate.east_found()
    assert (region.version, region.problems) == ("4.3.5", [])
    estate.east.unreachable = set(estate.east.brokers)
    region = estate.east_found()
    assert (region.version, region.nodes_ready) == ("", 3)
    assert region.problems == [
        "cannot query its management API: rabbitmq-2 did not answer within 10 s. If the brokers have "
        "just started, try again in a minute. Otherwise check their log: kubectl --context test "
        "--namespace rabbitmq logs rabbitmq-2"
    ]


def drifted(region: Region, section: str, name: str) -> None:
    """An object is gone from its brokers."""
    live = documents.held(documents.declared())
    documents.without(section, name=name)(live)
    region.set("/api/definitions", live)


def refusing(region: Region, **users: int) -> None:
    for broker in region.brokers.values():
        broker.refused = users


def test_rejected_login_is_reported_once(estate: Estate) -> None:
    refusing(estate.east, monitoring=401)
    (problem,) = estate.east_found().problems
    assert "cannot query its management API: RabbitMQ rejected the credentials (401)" in problem
    assert "/api/overview" in problem
    drifted(estate.east, "users", "monitoring")
    region = estate.east_found()
    assert [item.name for item in region.drift] == ["user monitoring"]
    (problem,) = region.problems
    assert problem.startswith("user monitoring is missing")
    refusing(estate.east, admin=401)
    region = estate.east_found()
    assert region.version == "4.3.5"
    (problem,) = region.problems
    assert problem.startswith("user admin: it does not exist")


def test_drift_is_listed_among_the_problems(estate: Estate) -> None:
    drifted(estate.east, "queues", "orders")
    found = estate.status()
    region = found.regions["east"]
    assert [(item.kind, item.state) for item in region.drift] == [("queues", "missing")]
    assert region.problems == ["queue orders in vhost shop is missing"]
    assert found.to_json()["regions"]["east"]["drift"][0]["name"] == "queue orders in vhost shop"


def test_silent_broker_times_out_without_duplicate_problems(
    estate: Estate,
) -> None:
    drifted(estate.east, "queues", "orders")
    estate.seconds = 0.5
    first, *others = estate.east.brokers.values()
    first.silent = {"/api/nodes"}
    region = estate.east_found()
    assert region.version == "4.3.5"
    assert region.problems == ["queue orders in vhost shop is missing"]
    for broker in others:
        broker.silent = {"/api/nodes"}
    gone, silent = estate.east_found().problems
    assert gone == "queue orders in vhost shop is missing"
    assert "did not answer within" in silent
    assert "/api/nodes" in silent


def test_memory_and_disk_alarms_are_reported(estate: Estate) -> None:
    nodes = [
        {"name": "rabbit@rabbitmq-0", "mem_alarm": True, "disk_free_alarm": False},
        {"name": "rabbit@rabbitmq-1", "mem_alarm": False, "disk_free_alarm": True},
        {"name": "rabbit@rabbitmq-2"},
    ]
    estate.east.set("/api/nodes", nodes)
    assert estate.east_found().problems == [
        "rabbit@rabbitmq-0: memory alarm",
        "rabbit@rabbitmq-1: disk alarm",
    ]


def missing(region: Region, name: str) -> None:
    del region.objects[f"{SECRETS}/{name}"]


def forbidden(region: Region, name: str) -> None:
    region.refused[f"{SECRETS}/{name}"] = 403


@pytest.mark.parametrize("name", ["rabbitmq-definitions", "rabbitmq-user-admin"])
@pytest.mark.parametrize(
    ("wrong", "told"),
    [
        (
            missing,
            "Secret rabbitmq/{name} with the declared definitions or a password is missing; `warren up` "
            "creates it again",
        ),
        (
            forbidden,
            "cannot read its Secrets, so its definitions were not compared with the declared ones",
        ),
    ],
    ids=["missing", "forbidden"],
)
def test_unreadable_secret_does_not_hide_other_problems(
    estate: Estate, name: str, wrong: Callable[[Region, str], None], told: str
) -> None:
    wrong(estate.east, name)
    estate.east.set("/api/nodes", [{"name": "rabbit@rabbitmq-0", "mem_alarm": True}])
    region = estate.east_found()
    first, second = region.problems
    assert told.format(name=name) in first
    assert (second, region.version) == ("rabbit@rabbitmq-0: memory alarm", "4.3.5")
    assert region.drift == []


@pytest.mark.parametrize(
    ("answer", "found"),
    [
        ({"messages": 3, "state": "running"}, 3),
        ({"name": "made a moment ago"}, 0),
        # Without a leader, as management tells it: no number, which is not an empty queue.
        ({"state": "down"}, None),
        ({"state": "minority"}, None),
        (None, None),
    ],
)
def test_queue_without_a_count_is_unknown_not_empty(
    answer: dict[str, Any] | None, found: int | None
) -> None:
    assert get_message_count(answer) == found


def test_brokers_without_metrics_are_not_queried_for_them(estate: Estate) -> None:
    """Management answers 400 to such questions where `management_metrics_collection` is off."""
    watch = LinkMonitoring(
        "exchanges",
        backlog=(BacklogQueue("east", "shop", "waits"),),
        feeds=(RequiredBinding("east", "shop", "orders", "waits"),),
    )
    link = LinkOutputs("east.west:shop", "federation", "east", "west", "shop", watch)
    known = replace(parse_stack_outputs(estate.outputs()), links=[link])

    def waiting(*, metrics: bool) -> int | None:
        estate.east.set("/api/queues/shop/waits", {"state": "running", "messages": 3})
        estate.east.set(
            "/api/overview", {"rabbitmq_version": "4.3.6", "disable_stats": not metrics}
        )
        (found,) = fetch_status("dev", known, Path()).links
        return found.lag_messages

    def asked() -> set[str]:
        found = {path for _, path, _, _ in estate.east.brokers["rabbitmq-0"].asked}
        return found & {"/api/queues/shop/waits", "/api/consumers/shop"}

    assert (waiting(metrics=False), asked()) == (None, set())
    assert (waiting(metrics=True), len(asked())) == (3, 2)
