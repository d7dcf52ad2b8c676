"""Monitoring of a region's own on real brokers: every target is read, and who is to be told of a broker that
is gone is told, once it is and once it is back. `test_alerts.py` has the other alerts, and all queries."""

from __future__ import annotations

import time
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pytest

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, write_changed_project
from tests.lab.kube import region_cluster, stateful_set_ref
from tests.lab.messaging import Estate
from tests.lab.waiting import poll_until
from tests.lab.watching import Hook, monitoring_settings, query_prometheus, query_series
from warren.clients.objects import ObjectRef
from warren.lab.api import Lab
from warren.lab.monitoring import MONITORING

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def monitored_stack(
    lab: Lab, estate: Estate, tmp_path_factory: pytest.TempPathFactory
) -> Generator[tuple[Estate, Hook]]:
    """The estate with monitoring of its own."""
    lab.up(list(estate.outputs.regions), [*lab.state().versions, MONITORING])
    hook = Hook(lab)

    def declared(config: dict[str, Any]) -> None:
        config["warren:lab"]["monitoring"] = True
        config["warren:monitoring"] = monitoring_settings(hook)

    directory: Path = write_changed_project(tmp_path_factory.mktemp("watched"), declared)
    done = warren("up", *EMBEDDED, cwd=directory)
    assert done.returncode == 0, done.stderr[-3000:]
    try:
        yield estate, hook
    finally:
        hook.server.shutdown()
        done = warren("up", *EMBEDDED)
        assert done.returncode == 0, done.stderr[-2000:]


def test_prometheus_scrapes_every_target(monitored_stack: tuple[Estate, Hook]) -> None:
    estate, _ = monitored_stack
    for region in estate.outputs.regions:
        found = poll_until(lambda at=region: len(query_series(estate, at, "up == 1")) == 9)
        assert found
        assert query_series(estate, region, "up == 0") == []


def test_dashboard_report_shows_live_series_of_both_regions(
    monitored_stack: tuple[Estate, Hook], tmp_path: Path
) -> None:
    estate, _ = monitored_stack
    # Rules have been evaluated, from what each region has heard of the other by then.
    poll_until(lambda: query_series(estate, "west", 'warren:peer_reachable{peer="east"} == 1'))
    file = tmp_path / "estate.html"
    done = warren("dashboard", "--report", str(file), "--since", "5m", *EMBEDDED)
    assert done.returncode == 0, done.stderr
    text = file.read_text("utf-8")
    assert "No figures" not in text
    assert [text.count(f"<h3>{region}</h3>") for region in estate.outputs.regions] == [1, 1]
    assert text.count("<svg") > 20
    assert "orders.work of shop" in text
    assert "reachable</b><span>east</span>" in text


def test_only_declared_queues_have_series(monitored_stack: tuple[Estate, Hook]) -> None:
    estate, _ = monitored_stack
    names = {
        item["metric"]["queue"]
        for item in query_series(estate, "east", "rabbitmq_detailed_queue_messages_ready")
    }
    assert "orders.work" in names
    assert not {name for name in names if name.startswith("amq.gen")}


def test_rules_are_evaluated(monitored_stack: tuple[Estate, Hook]) -> None:
    estate, _ = monitored_stack

    def unwell() -> list[str]:
        groups = query_prometheus(estate, "west", "/api/v1/rules")["groups"]
        assert len(groups) == 4
        return [
            f"{rule['name']}: {rule.get('lastError')}"
            for group in groups
            for rule in group["rules"]
            if rule["health"] != "ok"
        ]

    poll_until(lambda: not unwell())
    # The first evaluation may come before the first scrape.
    poll_until(lambda: query_series(estate, "west", "warren:link_lag_seconds"))


def test_adding_a_queue_does_not_restart_monitoring_pods(
    monitored_stack: tuple[Estate, Hook], tmp_path: Path
) -> None:
    estate, hook = monitored_stack

    def pods() -> list[tuple[str, int]]:
        names = (f"warren-{name}-0" for name in ("prometheus", "alertmanager"))
        refs = (ObjectRef("v1", "Pod", estate.outputs.namespace, name) for name in names)
        found = [region_cluster(estate, "east").get(ref) or {} for ref in refs]
        return [
            (pod["metadata"]["uid"], pod["status"]["containerStatuses"][0]["restartCount"])
            for pod in found
        ]

    def declared(config: dict[str, Any]) -> None:
        config["warren:lab"]["monitoring"] = True
        config["warren:monitoring"] = monitoring_settings(hook)
        config["warren:topology"]["vhosts"]["shop"]["queues"]["orders.more"] = {"type": "quorum"}

    before = pods()
    done = warren("up", *EMBEDDED, cwd=write_changed_project(tmp_path, declared))
    assert done.returncode == 0, done.stderr[-3000:]
    poll_until(lambda: "more" in query_prometheus(estate, "east", "/api/v1/status/config")["yaml"])
    assert pods() == before


def test_broker_down_alert_reaches_the_webhook_and_resolves(
    monitored_stack: tuple[Estate, Hook],
) -> None:
    estate, hook = monitored_stack
    api, set_ = region_cluster(estate, "west"), stateful_set_ref(estate)

    def scaled(replicas: int) -> None:
        api.request(
            "PATCH",
            set_.path(),
            {"spec": {"replicas": replicas}},
            "application/strategic-merge-patch+json",
        )

    poll_until(lambda: len(query_series(estate, "west", "up == 1")) == 9)
    scaled(2)
    begun = time.monotonic()
    try:
        moment = poll_until(lambda: hook.find_first_notice("BrokerDown", "firing", "west"))
        (alert,) = [
            item
            for _, item in hook.heard
            if item["labels"]["alertname"] == "BrokerDown" and item["status"] == "firing"
        ][:1]
        assert alert["labels"]["pod"] == "rabbitmq-2"
        assert alert["labels"]["severity"] == "warning"
        assert (
            alert["annotations"]["summary"]
            == "Broker rabbitmq-2 is down on node west in zone west-a"
        )
        print(f"told {moment - begun:.0f} s after the broker was taken away")
    finally:
        scaled(3)
    poll_until(lambda: hook.find_first_notice("BrokerDown", "resolved", "west"))
    assert hook.find_first_notice("BrokerDown", "firing", "east") is None
    assert hook.find_first_notice("BrokersWithoutMajority", "firing", "west") is None
