"""Published clients at their defaults go on without a restart, as after an outage of plain RabbitMQ."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

import pytest

from tests.brokers.broker import HOST, find_free_port
from tests.brokers.cluster import Cluster
from tests.brokers.link import Link
from tests.brokers.regions import run_regions
from tests.brokers.waiting import wait_until
from warren.lab.parts import build_cached, cache_root

pytestmark = pytest.mark.soak

SOURCE = Path(__file__).with_name("readers")
PROGRAMS = (
    ("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", "jars/*:.", "Readers"),
    ("node", "readers.js"),
    ("venv/bin/python", "readers.py"),
    ("./readers",),
)
OF_QUEUES = (
    "java", "spring", "java-amqp10", "amqp-connection-manager", "rabbitmq-client", "stompit", "celery",
    "kombu", "aio-pika", "go", "stompjs",
)  # fmt: skip
OF_STREAMS = ("java-stream", "go-stream")
OF_TOPICS = ("mqtt-js", "paho")
OUTAGE_SECONDS = 12
"""Each client tries to connect at least twice in this time."""
RETRYING_MQTT_JS = """
require("mqtt")
  .connect(process.argv[1], { reconnectOnConnackError: true })
  .on("error", (error) => console.log(error.message))
  .on("connect", () => console.log("connected"));
"""


@pytest.fixture(scope="module", name="installed")
def install_clients() -> Path:
    """A directory with the programs and their libraries from the registries, kept for the next run."""
    if missing := [tool for tool in ("npm", "mvn", "javac", "go") if shutil.which(tool) is None]:
        pytest.skip(f"skipped: the clients need {', '.join(missing)} on PATH")
    files = {file.name: file.read_text() for file in SOURCE.iterdir() if file.is_file()}

    def install(target: Path, _log: Path) -> None:
        for name, text in files.items():
            (target / name).write_text(text)
        script = """
            "$0" venv --quiet --relocatable --python "$1" venv
            "$0" pip install --quiet --python venv -r requirements.txt
            npm install --silent --ignore-scripts
            mvn --quiet --batch-mode dependency:copy-dependencies -DoutputDirectory=jars
            javac -cp 'jars/*' Readers.java
            go build -buildvcs=false -o readers readers.go
        """
        uv = Path(sys.executable).with_name("uv")
        subprocess.run(["sh", "-ec", script, uv, sys.executable], cwd=target, check=True)

    key = hashlib.sha256(repr(sorted(files.items())).encode()).hexdigest()[:16]
    return build_cached(cache_root(), f"readers-{key}", install, print, "the clients")


class Address:
    """Stands for the global name, which leads to one cluster at a time."""

    def __init__(self) -> None:
        self.cluster: Cluster
        self.links = {
            protocol: Link(lambda protocol=protocol: self.cluster.broker.ports[protocol])
            for protocol in ("amqp", "mqtt", "stomp", "web_stomp", "stream")
        }

    def configure_listeners(self, cluster: Cluster) -> None:
        broker = cluster.broker
        broker.plugins.append("rabbitmq_web_stomp")
        broker.ports["web_stomp"] = find_free_port()
        broker.settings |= {
            "stream.advertised_port": str(self.links["stream"].port),
            "web_stomp.tcp.ip": HOST,
            "web_stomp.tcp.port": str(broker.ports["web_stomp"]),
        }

    def close(self) -> None:
        for link in self.links.values():
            link.close()


class Readers:
    def __init__(self, address: Address, output: Path) -> None:
        self._address, self._output = address, output

    @contextlib.contextmanager
    def run(self, cluster: Cluster, installed: Path):
        self._address.cluster = cluster
        cluster.put("users", "app", password="app", tags="")
        cluster.put("permissions", "/", "app", configure=".*", write=".*", read=".*")
        cluster.declare(*OF_QUEUES)
        cluster.declare(*OF_STREAMS, queue_type="stream")
        ports = {name.upper(): str(link.port) for name, link in self._address.links.items()}
        with contextlib.ExitStack() as stack:
            output = stack.enter_context(self._output.open("a"))
            for command in PROGRAMS:
                process = subprocess.Popen(
                    command, cwd=installed, env=os.environ | ports, stdout=output, stderr=output
                )
                stack.enter_context(process)
                stack.callback(process.kill)
            self.assert_all_get(cluster, "first")
            yield

    def list_lacking(self, clients, body: str) -> list[str]:
        lines = self._output.read_text(errors="replace").splitlines()
        return [client for client in clients if f"{client} {body}" not in lines]

    def assert_all_get(self, cluster: Cluster, body: str) -> None:
        """Queues and streams get it once. MQTT's clean sessions only get what comes while they are there."""
        wait_until(lambda: None not in map(cluster.count, OF_QUEUES + OF_STREAMS))
        task = json.dumps({"task": "report", "id": body, "args": [body], "kwargs": {}})
        cluster.publish("celery", [task], content_type="application/json", content_encoding="utf-8")
        for name in {*OF_QUEUES, *OF_STREAMS} - {"celery"}:
            cluster.publish(name, [body])

        def list_lacking() -> list[str]:
            for topic in self.list_lacking(OF_TOPICS, body):
                cluster.publish(topic, [body], exchange="amq.topic")
                time.sleep(0.5)
            return self.list_lacking(OF_QUEUES + OF_STREAMS + OF_TOPICS, body)

        wait_until(lambda: not list_lacking(), lambda: f"no {body!r} for {list_lacking()}")


@pytest.fixture
def address():
    with contextlib.closing(Address()) as made:
        yield made


def test_clients_go_on_after_plain_rabbitmq_was_stopped(tmp_path, installed, address):
    readers = Readers(address, tmp_path / "output")
    with contextlib.closing(Cluster("plain", tmp_path, plain=True)) as plain:
        address.configure_listeners(plain)
        plain.start()
        plain.wait_until_started()
        with readers.run(plain, installed):
            plain.evaluate("rabbit:stop()")
            time.sleep(OUTAGE_SECONDS)
            plain.evaluate("rabbit:start()")
            readers.assert_all_get(plain, "after the outage")


@pytest.mark.parametrize("has_watchdog", [False, True], ids=["limits", "watchdog"])
def test_clients_go_on_after_a_switchover_and_a_failover(
    tmp_path, installed, address, has_watchdog
):
    def prepare(region) -> None:
        region.broker.has_watchdog = has_watchdog
        address.configure_listeners(region)

    readers = Readers(address, tmp_path / "output")
    with run_regions(tmp_path, prepare=prepare, east=1, west=1) as regions:
        east, west = regions.all
        with readers.run(east, installed):
            regions.switch_over()
            east.close_connections("app")
            time.sleep(OUTAGE_SECONDS)
            address.cluster = west
            readers.assert_all_get(west, "after the switchover")

            east.catch_up(west)
            regions.cut(west)
            for name in OF_STREAMS:
                west.publish(name, [b"lost"] * 199 + [b"last"])
            wait_until(lambda: not readers.list_lacking(OF_STREAMS, "last"))
            west.kill()
            # Clients reach the standby before it opens.
            address.cluster = east
            time.sleep(OUTAGE_SECONDS)
            regions.fail_over()
            readers.assert_all_get(east, "after the failover")


def test_mqtt_js_outlasts_a_fence_without_the_plugin_by_the_option_that_the_warning_names(
    plain, installed, tmp_path
):
    plain.put("users", "device", password="device", tags="")
    plain.put("permissions", "/", "device", configure=".*", write=".*", read=".*")
    plain.put("user-limits", "device", "max-connections", value=0)
    uri, output = f"mqtt://device:device@{HOST}:{plain.broker.ports['mqtt']}", tmp_path / "output"
    command = ["node", "--eval", RETRYING_MQTT_JS, uri]
    with output.open("w") as file, subprocess.Popen(command, cwd=installed, stdout=file) as client:
        try:
            wait_until(lambda: "Not authorized" in output.read_text(), output.read_text)
            plain.put("user-limits", "device", "max-connections", value=-1)
            wait_until(lambda: "connected" in output.read_text().split(), output.read_text)
        finally:
            client.kill()
