"""The configuration of a region's own servers, by the programs that read it."""

import http.client
import json
import re
import socket
import subprocess
import time
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from pathlib import Path

import pytest

from tests.support.loopback import serving_on_loopback
from tests.support.monitored_estate import scope
from tests.support.patience import PATIENCE
from tests.unit.components.prometheus.stacks import RECEIVERS
from warren.components.prometheus import alertmanager
from warren.components.prometheus import configuration as prometheus
from warren.components.prometheus.rules import render_rule_file
from warren.components.settings.models.receivers import Receiver
from warren.lab.pki import CertificateAuthority

ALL = [Receiver.model_validate(item) for item in RECEIVERS]


@pytest.mark.parametrize(
    ("region", "change"),
    [
        *((region, ("", "")) for region in ("east", "west", "lone")),
        ("west", ("job_name: warren-queues", "job_name: warren-broker")),
        ("west", ("scheme: https", "schema: https")),
    ],
)
def test_promtool_accepts_the_prometheus_config_and_rejects_a_broken_one(
    tools, tmp_path, region, change
):
    certificate, key = (
        file.read_text() for file in CertificateAuthority(tmp_path, "x").issue("a", "a")
    )
    texts = {
        f"config/{name}": text
        for name, text in prometheus.render_prometheus_files(scope(region)).items()
    }
    for old, new in (
        (f"{prometheus.TLS_DIRECTORY}/", "../tls/"),
        (f"{prometheus.RULES_DIRECTORY}/", "../rules/"),
        change,
    ):
        texts = {name: text.replace(old, new) for name, text in texts.items()}
    texts |= {"tls/ca.crt": certificate, "tls/tls.crt": certificate, "tls/tls.key": key}
    with tools.workspace({**texts, "rules/rules.yaml": render_rule_file(scope(region))}) as space:
        done = space.run(
            "promtool check config config/prometheus.yaml; promtool check web-config config/web.yaml"
        )
    if change[0]:
        assert done.code != 0
    else:
        assert done.code == 0, done.output
        assert re.search(r"SUCCESS: \d{2,} rules found", done.output)


def amtool(tools, arguments, change=("", "")):
    text = alertmanager.render_alertmanager_files(ALL)["alertmanager.yaml"].replace(*change)
    with tools.workspace({"alertmanager.yaml": text}) as space:
        return space.run(f"amtool {arguments}")


def test_amtool_accepts_the_alertmanager_config_and_rejects_a_broken_one(tools):
    done = amtool(tools, "check-config alertmanager.yaml")
    assert done.code == 0, done.output
    assert "7 receivers" in done.output
    for change in (("receiver: oncall", "receiver: on-call"), ("group_wait:", "group_waits:")):
        assert amtool(tools, "check-config alertmanager.yaml", change).code != 0


@pytest.mark.parametrize(
    ("labels", "told"),
    [
        ("severity=critical alertname=DiskAlarm", "hook,oncall,mail,relay"),
        ("severity=critical alertname=RegionUnreachable peer=east", "hook,oncall,mail,relay"),
        ("severity=warning alertname=QueueOld", "hook,chat,mail,relay"),
        ("severity=none alertname=Watchdog", "secret-hook,oncall"),
        ("severity=unheard alertname=Other", "nobody"),
    ],
)
def test_alert_is_routed_to_its_receivers(tools, labels, told):
    done = amtool(tools, f"config routes test --config.file=alertmanager.yaml {labels}")
    assert done.code == 0, done.output
    # Above it is a warning that no Alertmanager's address is known, which nobody needs here.
    assert done.output.splitlines()[-1] == told


@contextmanager
def running(tools, url, kind="webhook"):
    """An Alertmanager of our configuration, with shorter waits and no TLS; its address."""
    receiver = Receiver.model_validate({"name": "hook", "kind": kind})
    text = alertmanager.render_alertmanager_files([receiver])["alertmanager.yaml"]
    text = re.sub(r"(group_wait|group_interval): \w+", r"\1: 2s", text)
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    with tools.workspace({"hook": url}) as space:
        text = text.replace(alertmanager.SECRETS_DIRECTORY, space.directory)
        Path(str(space.root) + space.directory, "alertmanager.yaml").write_text(text)
        process = subprocess.Popen(
            [
                "chroot",
                str(space.root),
                "/usr/bin/env",
                "-i",
                "PATH=/usr/bin:/bin",
                "prometheus-alertmanager",
                f"--config.file={space.directory}/alertmanager.yaml",
                f"--storage.path={space.directory}/data",
                f"--web.listen-address=127.0.0.1:{port}",
                "--cluster.listen-address=",
            ],
            stdout=subprocess.DEVNULL,
            stderr=(Path(str(space.root) + space.directory) / "log").open("w"),
        )
        try:
            yield port
        finally:
            process.terminate()
            process.wait(20)


def post(port, alerts):
    body = json.dumps([{"labels": item} for item in alerts]).encode()
    until = time.monotonic() + PATIENCE
    while True:
        try:
            connection = http.client.HTTPConnection("127.0.0.1", port, timeout=5)
            connection.request("POST", "/api/v2/alerts", body, {"Content-Type": "application/json"})
            assert connection.getresponse().status == 200
            return
        except OSError:
            assert time.monotonic() < until, "Alertmanager does not answer"
            time.sleep(0.2)


REPLICA = "link=east.west:*:replication"
LOST = [
    "RegionUnreachable critical peer=east",
    f"LinkSilent critical peer=east {REPLICA}",
    "LinkVanished critical peer=east link=east.west:news",
    f"LinkLagging warning peer=east {REPLICA}",
    "EpochsDiffer critical peer=east",
    "ClocksDiffer warning peer=east",
    # Of another region's link, and what must be known all the same.
    "LinkSilent critical peer=north link=north.west:*:replication",
    "ReplicaFailing warning source=east",
]
APART = [
    "BrokersWithoutMajority critical",
    "BrokerDown warning pod=rabbitmq-1",
    "QueueMemberMissing warning queue=work",
    "WardenDown warning",
    # No heartbeat is kept, so that others seem to be gone.
    "RegionUnreachable critical peer=east",
    f"LinkSilent critical peer=east {REPLICA}",
    "LinkLagging warning peer=east link=west.east:*:replication",
    "QueueOld warning queue=work",
]


@pytest.mark.parametrize(
    ("alerts", "told"),
    [
        (LOST, {("RegionUnreachable", "east"), ("LinkSilent", "north"), ("ReplicaFailing", "")}),
        (APART, {("BrokersWithoutMajority", "")}),
    ],
    ids=["a lost region", "a lost majority"],
)
def test_dependent_alerts_are_inhibited(tools, alerts, told):
    heard = []

    class Hook(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            heard.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(200)
            self.end_headers()

    given = []
    for name, severity, *labels in map(str.split, alerts):
        own = {"stack": "test", "region": "west", "namespace": "rabbitmq"}
        more = dict(label.split("=") for label in labels)
        given.append({"alertname": name, "severity": severity, **own, **more})
    with serving_on_loopback(Hook) as url, running(tools, f"{url}/") as port:
        post(port, given)
        until = time.monotonic() + PATIENCE
        while len(heard) < len(told) and time.monotonic() < until:
            time.sleep(0.2)
        time.sleep(3)
    said = [item["labels"] for message in heard for item in message["alerts"]]
    assert sorted((x["alertname"], x.get("peer", "")) for x in said) == sorted(told)
    for page in heard:
        name, peer = (page["commonLabels"].get(key) for key in ("alertname", "peer"))
        if name == "RegionUnreachable":
            assert page["groupLabels"] == {"alertname": name, "peer": peer, "stack": "test"}


def test_alert_reaches_a_teams_workflow_as_an_adaptive_card(tools):
    heard = []

    class Workflow(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            heard.append((self.path, json.loads(body)))
            self.send_response(202)
            self.end_headers()

    labels = {"alertname": "QueueDeep", "severity": "warning", "stack": "prod", "region": "east"}
    path = "/workflows/1/triggers/manual/paths/invoke?api-version=1&sig=a%2Fb"
    with serving_on_loopback(Workflow) as url, running(tools, url + path, "msteams") as port:
        post(port, [labels])
        until = time.monotonic() + PATIENCE
        while not heard:
            assert time.monotonic() < until, "Alertmanager has not called the workflow"
            time.sleep(0.2)
    called, message = heard[0]
    (card,) = message["attachments"]
    title, text = (block["text"] for block in card["content"]["body"])
    assert (called, card["contentType"]) == (path, "application/vnd.microsoft.card.adaptive")
    assert title == "QueueDeep in east (prod)"
    assert text.startswith("firing: ")
