"""Alerts that fire for real: what goes wrong is told to a webhook, with its severity, and so is its end.

A stack of its own on a lab of its own: two fenced regions of one broker that replicate queues. A federation
and a shovel run beside that, since the rules and dashboards read their series too. The tests
build on one another, in their order. Faults overlap, so that all waits are one; the region is cut off last,
since that makes what follows from it quiet.
"""

from __future__ import annotations

import base64
import contextlib
import datetime
import re
import time
from collections.abc import Iterator
from typing import Any

import pika
import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from tests.lab.conftest import ROOT, warren
from tests.lab.fenced import ARGUMENTS, Roles
from tests.lab.kube import region_cluster
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST, Lost
from tests.lab.waiting import poll_until
from tests.lab.watching import (
    Hook,
    has_recent_series,
    monitoring_settings,
    query_prometheus,
    query_series,
)
from tests.support.prometheus_rules import list_scraped_metrics
from warren.clients.objects import ObjectRef
from warren.clients.stack.region import LiveRegion
from warren.clients.streams import exec_in_pod
from warren.components.prometheus.cardinality import _CLIENT_QUEUE, MAX_CLIENT_QUEUES
from warren.components.prometheus.dashboards import list_dashboards
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.monitoring import MONITORING

pytestmark = [pytest.mark.lab, pytest.mark.own_lab, pytest.mark.soak]

LINKED = "tidings"
INTRUDER = "reader"
MESSAGES = 150

FIRED = {
    ("MemoryAlarm", "west"): "critical",
    # West's upstream is gone: nothing comes by it, and messages wait for it.
    ("LinkSilent", "west"): "critical",
    ("LinkLagging", "east"): "warning",
    ("LinkDown", "west"): "warning",
    ("QueueDeep", "east"): "warning",
    ("QueueOld", "east"): "warning",
    ("CertificateExpiring", "east"): "warning",
    ("ClosedRegionReached", "west"): "critical",
}
"""What is told of the faults, by its name and the region that tells it: its severity."""

ABSENT_SERIES = re.compile(
    "warren[_:](synchronous|automatic|election|primary_stalled|voter|backup|replica_notice|client_queue_"
    "|link_backlog_abandoned|queue_dead_letters_waiting|mqtt_)"
)
"""Series of features and events that this stack lacks: synchronous queues, voters, backups, clients'
queues, a region that goes back in time, a removed link, dead letters without a route, and MQTT."""


class Watched(Roles):
    """The two regions, watched."""

    hook: Hook

    def adapt(self, config: dict[str, Any]) -> None:
        """Thresholds are low and waits short, as settings that everybody has."""
        config["warren:lab"]["monitoring"] = True
        config["warren:monitoring"] = monitoring_settings(
            self.hook,
            thresholds={
                "queue_ready": MESSAGES // 2,
                "queue_age": "20s",
                "link_lag": "20s",
            },
            alerts={
                name: {"for": "0s"}
                for name, _ in FIRED
                if name not in ("MemoryAlarm", "LinkSilent", "ClosedRegionReached")
            },
        )
        vhosts = config["warren:topology"]["vhosts"]
        vhosts[VHOST]["exchanges"]["dead"] = {"type": "fanout"}
        vhosts[VHOST]["queues"] |= {"dead": {}, "log": {"type": "stream"}}
        vhosts[VHOST]["queues"]["orders.work"]["dead_letter_exchange"] = "dead"
        vhosts[VHOST]["bindings"].append({"exchange": "dead", "queue": "dead", "routing_key": ""})
        vhosts[LINKED] = {
            "exchanges": {"posts": {}},
            "queues": {"readers": {}},
            "bindings": [{"exchange": "posts", "queue": "readers", "routing_key": "#"}],
        }
        for user in config["warren:topology"]["users"].values():
            user["vhosts"] = list(vhosts)
        config["warren:dr"] |= {
            "exclude": [{"vhost": LINKED}],
        }
        ends = {"from": "east", "to": "west", "vhost": LINKED}
        config["warren:links"] = [
            {"kind": "federation", **ends, "exchanges": "^posts$"},
            {
                "kind": "shovel",
                **ends,
                "from": "west",
                "to": "east",
                "name": "notes",
                "mode": "copy",
            }
            | {"source": {"exchange": "amq.topic"}, "destination": {"exchange": "amq.topic"}},
        ]

    def writes(self, region: str, path: str, body: object) -> None:
        """By the management API, which answers at once where a machine is busy with all of this."""
        with LiveRegion(self.outputs, region, self.directory).management() as management:
            management.put(f"/api/{path}", body)

    def deletes(self, region: str, path: str) -> None:
        """Likewise."""
        with LiveRegion(self.outputs, region, self.directory).management() as management:
            assert management.delete(f"/api/{path}"), path

    def uses_at_most(self, region: str, memory: str) -> None:
        """Share of its memory at which the broker blocks publishers."""
        command = ("rabbitmqctl", "--quiet", "set_vm_memory_high_watermark", memory)
        pod = (region_cluster(self, region), self.outputs.namespace, "rabbitmq-0")
        # Where a machine is busy the command may not find its node in time.
        ends = (exec_in_pod(*pod, command, container="rabbitmq", seconds=120) for _ in range(3))
        assert any(done.code == 0 for done in ends), "the broker does not take it"


@pytest.fixture(scope="module")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Watched]:
    directory = tmp_path_factory.mktemp("alerts")
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml"):
        (directory / name).symlink_to(ROOT / name)
    estate = Watched(directory)
    try:
        estate.lab.up(["east", "west"], [DEFAULT_RABBITMQ, MONITORING])
        estate.hook = Hook(estate.lab)
        estate.up("east", 1)
        yield estate
        estate.hook.server.shutdown()
    finally:
        warren("down", *ARGUMENTS, "--yes", "--lab", cwd=directory)


def _ending(days: int) -> str:
    """A certificate that ends so soon."""
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.datetime.now(datetime.UTC)
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "ends soon")])
    made = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(1)
        .not_valid_before(now - datetime.timedelta(days=1))
        .not_valid_after(now + datetime.timedelta(days=days))
        .sign(key, hashes.SHA256())
    )
    return made.public_bytes(serialization.Encoding.PEM).decode()


def _certificate_ends(stack: Watched, region: str) -> None:
    """That of a link, which is read when it connects."""
    api = region_cluster(stack, region)
    secret = ObjectRef("v1", "Secret", stack.outputs.namespace, "rabbitmq-links")
    found = api.get(secret)
    assert found is not None
    (name,) = [key for key in found["data"] if key.startswith("west.") and key.endswith(".crt")]
    data = {name: base64.b64encode(_ending(10).encode()).decode()}
    api.request("PATCH", secret.path(), {"data": data}, "application/merge-patch+json")


def _gets_past_the_fence(stack: Watched, region: str) -> None:
    """Somebody lets a user publish whom the stack file exempts from the fence, as a reader."""
    rights = {"configure": "^$", "write": ".*", "read": "^$"}
    stack.writes(region, f"permissions/{VHOST}/{INTRUDER}", rights)
    with contextlib.closing(stack.connect(region, INTRUDER)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for _ in range(5):
            channel.basic_publish(EXCHANGE, "a.b", b"past the fence")
            time.sleep(1)


def _is_not_federated(stack: Watched) -> None:
    """The federation's upstream is taken away by hand."""
    with LiveRegion(stack.outputs, "west", stack.directory).management() as management:
        (upstream,) = management.get(f"/api/parameters/federation-upstream/{LINKED}")
    stack.deletes("west", f"parameters/federation-upstream/{LINKED}/{upstream['name']}")
    parameters = stack.parameters("east", "producer")
    parameters.virtual_host = LINKED
    with pika.BlockingConnection(parameters) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish(
            "posts", "a", b"news", pika.BasicProperties(timestamp=int(time.time()))
        )


def test_each_fault_fires_its_alert_with_the_right_severity(stack: Watched) -> None:
    for region in ("east", "west"):
        poll_until(lambda at=region: len(query_series(stack, at, "up == 1")) == 3)
        with pytest.raises(Lost):
            stack.connect(region, "nobody", "wrong")
    # Links that run for the first time were told to be down, since no alert waits here.
    firing = 'ALERTS{alertname!="Watchdog",alertstate="firing"}'
    poll_until(lambda: not any(query_series(stack, region, firing) for region in ("east", "west")))
    time.sleep(10)
    stack.hook.heard.clear()

    began: dict[str, float] = {}

    def begins(*alerts: str) -> None:
        began.update(dict.fromkeys(alerts, time.monotonic()))

    begins("CertificateExpiring")
    _certificate_ends(stack, "east")
    begins("ClosedRegionReached")
    _gets_past_the_fence(stack, "west")
    begins("LinkDown", "LinkSilent", "LinkLagging", "QueueDeep", "QueueOld")
    _is_not_federated(stack)
    stack.publish_to("east", MESSAGES)
    begins("MemoryAlarm")
    stack.uses_at_most("west", "0.001")
    try:
        poll_until(
            lambda: all(stack.hook.find_first_notice(name, "firing", at) for name, at in FIRED)
        )
    finally:
        print(
            "told:",
            sorted(
                {(i["labels"]["alertname"], i["labels"]["region"]) for _, i in stack.hook.heard}
            ),
        )
        stack.uses_at_most("west", "0.6")
    stack.up("east", 1)
    for (name, region), severity in FIRED.items():
        moment, item = stack.hook.about(name, "firing", region)[0]
        assert item["labels"]["severity"] == severity, name
        print(f"{name} in {region}: told after {moment - began[name]:.0f} s")
    # Whoever sees links stand still is not told that a region is gone.
    assert not stack.hook.find_first_notice("RegionUnreachable", "firing", "west")
    assert not stack.hook.find_first_notice("RegionUnreachable", "firing", "east")


def test_each_alert_resolves_after_the_repair(stack: Watched) -> None:
    mended = time.monotonic()
    for region, queue in (("east", QUEUE), ("west", QUEUE)):
        stack.deletes(region, f"queues/{VHOST}/{queue}/contents")
    # That a closed region is written to is told for five minutes after: that one's end is awaited last.
    waiting = {key for key in FIRED if key[0] != "ClosedRegionReached"}

    def lasting() -> list[tuple[str, str]]:
        return [
            key for key in waiting if not stack.hook.find_first_notice(key[0], "resolved", key[1])
        ]

    try:
        poll_until(lambda: not lasting())
    finally:
        print("lasting:", lasting())
    print(f"all ended {time.monotonic() - mended:.0f} s after they were mended")


def test_a_lost_region_pages_once_with_its_name(stack: Watched) -> None:
    began = time.monotonic()
    stack.lab.cut("east")
    try:
        moment = poll_until(
            lambda: stack.hook.find_first_notice("RegionUnreachable", "firing", "west", began)
        )
        print(f"RegionUnreachable in west: told after {moment - began:.0f} s")
        # It works alone, and goes on telling.
        assert len(query_series(stack, "west", "up == 1")) == 3
        time.sleep(45)
        pages = [
            item
            for at, item in stack.hook.heard
            if at >= began
            and item["status"] == "firing"
            and item["labels"]["severity"] == "critical"
        ]
        assert [item["labels"]["alertname"] for item in pages] == ["RegionUnreachable"]
        assert pages[0]["labels"]["peer"] == "east"
        assert pages[0]["annotations"]["summary"] == "Region east is unreachable from west"
    finally:
        stack.lab.heal("east")
    healed = time.monotonic()
    moment = poll_until(
        lambda: stack.hook.find_first_notice("RegionUnreachable", "resolved", "west", began)
    )
    print(f"its end: told {moment - healed:.0f} s after it was back")
    poll_until(lambda: stack.hook.find_first_notice("ClosedRegionReached", "resolved", "west"))


def _selectors(expr: str) -> set[str]:
    """What an expression reads: names of series with their matchers."""
    return set(re.findall(r"\b(?:up(?=\{)|(?:rabbitmq|warren)[_:][a-z0-9_:]+)(?:\{[^}]*\})?", expr))


def test_every_series_of_rules_and_dashboards_was_scraped(stack: Watched) -> None:
    """Some of it only while something was wrong."""
    names: set[str] = set()
    silent: set[str] = set()
    for region in stack.outputs.regions:
        names |= set(query_prometheus(stack, region, "/api/v1/label/__name__/values"))
        rules = [
            rule
            for group in query_prometheus(stack, region, "/api/v1/rules")["groups"]
            for rule in group["rules"]
        ]
        assert [rule["name"] for rule in rules if rule["health"] != "ok"] == []
        read = set().union(*(_selectors(rule["query"]) for rule in rules))
        assert len(read) > 30
        silent |= {
            f"{region}: {item}" for item in read if not has_recent_series(stack, region, item)
        }
    silent |= list_scraped_metrics() - names
    silent = {item for item in silent if not ABSENT_SERIES.search(item)}
    assert not silent, "\n".join(sorted(silent))
    drawn = {
        query.expr
        for item in list_dashboards()
        for panel in item.panels()
        for query in panel.queries
        if not ABSENT_SERIES.search(query.expr)
    }
    assert len(drawn) > 30
    regions = list(stack.outputs.regions)
    assert {
        e for e in drawn if not any(has_recent_series(stack, region, e) for region in regions)
    } == set()


def test_series_count_stays_within_the_plans_estimate(stack: Watched) -> None:
    plan = warren("plan", "--stack", "roles", cwd=stack.directory).stdout
    for region in stack.outputs.regions:
        found = re.search(rf"maximum time series: .*{region} ([0-9,]+)", plan)
        assert found, plan[-500:]
        most = int(found[1].replace(",", ""))
        (counted,) = query_series(stack, region, 'count({__name__=~".+"})')
        print(f"{region}: {counted['value'][1]} series, at most {most}")
        # The estimate has room for clients' queues, which this stack lacks.
        declared = most - _CLIENT_QUEUE * MAX_CLIENT_QUEUES
        assert declared / 3 < int(counted["value"][1]) <= declared
