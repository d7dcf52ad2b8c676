"""An estate of two fenced regions that replicate queues, on a lab of its own."""

from __future__ import annotations

import contextlib
import http.client
import json
import socket
import ssl
import threading
import time
from collections.abc import Callable, Generator, Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

from benchmarks.drills import add_drill_topology
from tests.lab.conftest import ROOT, warren
from tests.lab.kube import messages_in, region_cluster, run_in_broker
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST, Estate, Lost
from tests.lab.waiting import poll_until
from tests.support.dev import config_without_monitoring, skip_deregistration
from tests.support.series import fit_to_series
from warren.clients import agent
from warren.clients.stack.region import LiveRegion
from warren.clients.streams import forward_port
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.errors import WarrenError
from warren.lab.api import Lab

PRIMARY_PORT = 15682
ARGUMENTS = ("--stack", "roles", "--engine", "embedded")


class Roles(Estate):
    """The two regions, and what changes their roles."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.drilled = False
        self.lab = Lab(directory / ".lab")

    def write_stack_file(self, primary: str, epoch: int, **dr: Any) -> None:
        config = fit_to_series(config_without_monitoring())
        config["warren:broker"]["replicas"] = 1
        skip_deregistration(config)
        standby = [name for name in ("east", "west") if name != primary]
        roles = {"primary": primary, "standby": standby, "epoch": epoch, "fence": True}
        config["warren:dr"] |= roles | dr
        reader = {"role": "consumer", "fenced": False}
        config["warren:topology"]["users"] = {
            "producer": {"role": "producer"},
            "consumer": {"role": "consumer"},
            "reader": reader,
        }
        if self.drilled:
            add_drill_topology(config["warren:topology"])
        self.adapt(config)
        (self.directory / "Pulumi.roles.yaml").write_text(yaml.safe_dump({"config": config}))

    def up(self, primary: str, epoch: int, **dr: Any) -> dict[str, Any]:
        self.write_stack_file(primary, epoch, **dr)
        done = warren("up", *ARGUMENTS, "--json", cwd=self.directory)
        assert done.returncode == 0, done.stderr[-4000:]
        self.read_outputs()
        return dict(json.loads(done.stdout))

    def read_outputs(self) -> None:
        shown = warren("outputs", "--json", "--show-secrets", *ARGUMENTS, cwd=self.directory)
        self.outputs = parse_stack_outputs(json.loads(shown.stdout))

    def adapt(self, config: dict[str, Any]) -> None:
        """What another estate of the kind has besides."""

    def begin(self, **dr: Any) -> None:
        """East is primary again and all is well, no message waits, and the stack file says nothing else than
        at the start.

        Args:
            dr: what it says otherwise.
        """
        poll_until(lambda: self.hears("east", "west") and self.hears("west", "east"))
        self.drilled = False
        self.up("east", int(self.fence("east")["epoch"]) + 1, **dr)
        self.purge()
        poll_until(lambda: self.status_now()["verdict"] == "healthy", self.status_now)

    def sides(self) -> tuple[str, str]:
        """The region that is open to applications, and the other one."""
        return ("west", "east") if self.fence("west")["open"] else ("east", "west")

    def declared(self) -> tuple[str, list[str], int, list[str]]:
        """What the stack file says: the primary, its standbys, the epoch, and regions that are lost."""
        content = yaml.safe_load((self.directory / "Pulumi.roles.yaml").read_text("utf-8"))
        dr = content["config"]["warren:dr"]
        return dr["primary"], dr["standby"], dr["epoch"], dr.get("lost", [])

    def failover(self, to: str, lost: str, *more: str) -> dict[str, Any]:
        """Promotes a region by the command; what it says of that."""
        command = ("failover", "--to", to, "--lost", lost, "--yes", "--json")
        done = warren(*command, *more, *ARGUMENTS, cwd=self.directory)
        assert done.returncode == 0, done.stderr[-3000:]
        print(done.stderr)
        return dict(json.loads(done.stdout))

    def promotions(self, *more: str) -> list[dict[str, Any]]:
        """Those that `history` tells of."""
        told = warren("history", "--json", *more, *ARGUMENTS, cwd=self.directory)
        return list(json.loads(told.stdout)["promotions"])

    def status_now(self) -> dict[str, Any]:
        return dict(json.loads(warren("status", "--json", *ARGUMENTS, cwd=self.directory).stdout))

    def fence(self, region: str) -> dict[str, Any]:
        """What the region knows of its role."""
        found = self.page(region, "/role")[1]
        return dict(json.loads(found) or {})

    def hears(self, region: str, other: str) -> bool:
        """Whether the region hears of another one's role. An agent that just began knows of nobody yet."""
        peers = self.fence(region).get("peers", {})
        return bool(peers.get(other, {}).get("heard"))

    def page(self, region: str, path: str) -> tuple[int, str]:
        """A page of the region's active agent, also while the region is cut off from others."""
        status, state = self._fetch_page(region, "rabbitmq-0", "/state")
        active = json.loads(state)["measuring"] if status == 200 else "none"
        pod = "rabbitmq-0" if active == "none" else agent.parse_pod_name(active)
        return self._fetch_page(region, pod, path)

    def _fetch_page(self, region: str, pod: str, path: str) -> tuple[int, str]:
        context = ssl.create_default_context(cadata=self.outputs.ca)
        name, port = self.outputs.regions[region].server_name, agent.PORT
        with forward_port(region_cluster(self, region), self.outputs.namespace, pod, port) as raw:
            connection = http.client.HTTPConnection(name, port, timeout=10)
            connection.sock = context.wrap_socket(raw, server_hostname=name)
            with contextlib.closing(connection):
                connection.request("GET", path)
                answer = connection.getresponse()
                return answer.status, answer.read().decode()

    def open_ports(self, region: str, ports: Iterable[int]) -> set[int]:
        """Those that answer at the region's load balancer."""
        found: set[int] = set()
        for port in ports:
            with contextlib.suppress(OSError):
                socket.create_connection(
                    (self.outputs.regions[region].host, port), timeout=1
                ).close()
                found.add(port)
        return found

    def asked(self, region: str, path: str = "/primary") -> tuple[int, str]:
        """What the region's load balancer answers to who asks whether it is primary, as health checks do."""
        context = ssl.create_default_context(cadata=self.outputs.ca)
        host = self.outputs.regions[region].host
        connection = http.client.HTTPSConnection(host, PRIMARY_PORT, timeout=10, context=context)
        with contextlib.closing(connection):
            connection.request("GET", path)
            answer = connection.getresponse()
            return answer.status, answer.read().decode()

    def in_the_way(self, *command: str) -> list[str]:
        """What a planned change of roles finds in its way: a link that was cut off needs up to half a
        minute until it runs again, since each side waits for heartbeats that were lost."""
        arguments = (*command, "--dry-run", "--json", *ARGUMENTS)
        done = warren(*arguments, cwd=self.directory)
        return json.loads(done.stdout)["reasons"] if done.returncode == 0 else [done.stderr]

    def takes(self, region: str) -> bool:
        """Whether the region confirms an application's message."""
        try:
            with contextlib.closing(self.connect(region, "producer")) as connection:
                channel = connection.channel()
                channel.confirm_delivery()
                channel.basic_publish(EXCHANGE, "a.b", b"roles", mandatory=True)
        except Lost:
            return False
        return True

    def purge(self) -> None:
        """Empties the queue in open regions, once the closed ones have handed their messages over."""
        serving = [region for region in self.outputs.regions if self.fence(region)["open"]]
        for region in self.outputs.regions.keys() - serving:
            poll_until(lambda closed=region: messages_in(self, closed, QUEUE) == 0)
        for region in serving:
            run_in_broker(self, region, "rabbitmqctl", "-q", "purge_queue", "-p", VHOST, QUEUE)

    def publish_to(self, region: str, count: int, prefix: str = "") -> None:
        """Publishes messages that are all confirmed, named after the region or a prefix, and their number."""
        with contextlib.closing(self.connect(region, "producer")) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for number in range(count):
                channel.basic_publish(EXCHANGE, "a.b", f"{prefix or region}-{number}".encode())

    def report(self, region: str) -> dict[str, Any]:
        """The report of the region's active agent."""
        with contextlib.suppress(WarrenError):
            return dict(LiveRegion(self.outputs, region, self.directory).fetch_agent_state() or {})
        return {}

    def replica(self, region: str, source: str) -> dict[str, Any]:
        return self.report(region).get("replication", {}).get("replicas", {}).get(source, {})

    def wait_until_replicated(self, region: str, source: str) -> dict[str, Any]:
        """Until the replica has the messages and the acknowledgements of this moment."""
        since = poll_until(lambda: self.report(region).get("now"))

        def is_current() -> bool:
            report = self.report(region)
            found = report.get("replication", {}).get("replicas", {}).get(source, {})
            repeat = found.get("repeat_seconds")
            return (
                repeat is not None
                and found["silent_seconds"] == 0
                and not found["unreadable"]
                and report["now"] - repeat * 1000 >= since
            )

        poll_until(is_current, lambda: self.replica(region, source))
        return self.replica(region, source)

    def ready_to_lose(self, lost: str, to: str, count: int) -> int:
        """Leaves messages in the primary's queue and in the other's replica, and returns the epoch."""
        poll_until(lambda: self.hears(to, lost) and self.fence(lost)["open"])
        self.purge()
        self.publish_to(lost, count)
        assert self.wait_until_replicated(to, lost)["messages"] == count
        return int(self.fence(to)["epoch"])


@contextlib.contextmanager
def running_stack[Kind: Roles](
    directory: Path, kind: Callable[[Path], Kind], **dr: Any
) -> Generator[Kind]:
    """The regions, with east as primary, until they are taken down with their lab.

    Args:
        directory: an empty one, which becomes the project's.
        kind: of estate.
        dr: what the stack file says of it otherwise.
    """
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml"):
        (directory / name).symlink_to(ROOT / name)
    estate = kind(directory)
    try:
        estate.up("east", 1, **dr)
        yield estate
    finally:
        # `warren down` needs a stack that loads and regions that answer, which a failure may not leave.
        estate.lab.down()


@dataclass
class Attempts:
    """An application that tries without a pause to publish to a region: when it did, and with what end."""

    confirmed: list[float] = field(default_factory=list[float])
    refused: list[float] = field(default_factory=list[float])


@contextlib.contextmanager
def attempting_publishes(estate: Roles, region: str) -> Generator[Attempts]:
    found, over = Attempts(), threading.Event()

    def go() -> None:
        while not over.is_set():
            end = found.confirmed if estate.takes(region) else found.refused
            end.append(time.monotonic())
            time.sleep(0.2)

    thread = threading.Thread(target=go, daemon=True)
    thread.start()
    try:
        yield found
    finally:
        over.set()
        thread.join(60)


class Three(Roles):
    """With a third region, a standby as well."""

    def adapt(self, config: dict[str, Any]) -> None:
        regions = config["warren:regions"]
        regions["north"] = {**regions["west"], "context": "lab-north"}
        config["warren:lab"]["regions"] = list(regions)
        roles = config["warren:dr"]
        roles["standby"] = [name for name in regions if name != roles["primary"]]
