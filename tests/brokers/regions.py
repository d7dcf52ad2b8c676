"""Clusters that replicate one another, as the agent's own code directs them."""

from __future__ import annotations

import contextlib
import itertools
import json
import shutil
import time
import uuid
from collections.abc import Generator
from pathlib import Path
from typing import Any

from tests.brokers.broker import HOST, RELEASE, Broker
from tests.brokers.cluster import Cluster
from tests.brokers.link import Link
from tests.brokers.waiting import wait_for_value, wait_until
from warren.components.link_definitions.replication import (
    HEARTBEAT,
    request_exchange,
    request_queue,
)
from warren.components.link_definitions.roles import define_latest_only_queue
from warren.components.settings.models.links.replication import VHOST

CONVERTING = "converting"
"""A vhost of this name has `convert_classic_queues`."""

_ORDER_WATCHDOG = """
warren_watchdog:order({direct, #{open => Open, needs_lease => false, exempt => [<<"guest">>]}})
"""

_CLOSE_CONNECTIONS = """
[warren_replication_stomp:close_connection(One, "closed")
 || One <- rabbit_connection_tracking:list_of_user(User)]
"""

_FORGET_SYNCHRONIZER = """
whereis(warren_replication_synchronizer) =:= undefined
    andalso warren_replication_status:update(synchronous, #{state => refusing})
"""

_READ_GATE = """
case warren_replication_refusal:read_gate() of
    Names when is_list(Names) -> [Name || {resource, _, queue, Name} <- Names];
    Gate -> Gate
end
"""

_COUNT_VOTERS = """
case ra:members_info(warren_replication_store:member()) of
    {ok, Members, _} -> length([voter || _ := #{voter_status := #{membership := voter}} <- Members]);
    _ -> 0
end
"""


def now_ms() -> int:
    return int(time.time() * 1000)


class Region(Cluster):
    role: dict[str, Any] | None = None
    is_open = False
    changes: dict[str, Any]
    _orders: str

    def take_turn(self, facts: dict[str, Any]) -> dict[str, Any]:
        """Runs the agent's code once. The brokers repeat its directive until the next turn."""
        turn = self.evaluate(
            "warren_bed_agent:take_turn(Facts, Changes)", Facts=facts, Changes=self.changes
        )
        self._orders, self.is_open = turn["orders"], turn["open"]
        self._order_watchdogs()
        return turn

    def direct(self, **changes: Any) -> dict[str, Any]:
        """Returns the plugin's report. `changes` overrule the agent until the region is told its role."""
        self.changes |= changes

        def tell(broker: Broker) -> dict[str, Any]:
            return broker.evaluate(
                "warren_bed:direct(Orders, Changes)", Orders=self._orders, Changes=self.changes
            )

        if changes:
            for broker in self.brokers:
                if broker.is_running:
                    tell(broker)
            self._order_watchdogs()
        return wait_until(lambda: tell(self.broker))

    def _order_watchdogs(self) -> None:
        for broker in self.brokers:
            if broker.is_running and broker.has_watchdog:
                broker.evaluate(_ORDER_WATCHDOG, Open=self.changes.get("open", self.is_open))

    def close_connections(self, user: str) -> None:
        """Does as `warren_agent_connection_closer`."""
        self.evaluate(_CLOSE_CONNECTIONS, User=user)

    def wait_for_voters(self) -> None:
        """Waits until all brokers vote in the store."""
        wait_for_value(lambda: self.evaluate(_COUNT_VOTERS), len(self.brokers))

    def replica(self, source: Cluster) -> dict[str, Any]:
        return {"messages": 0} | self.direct()["replicas"][source.name]

    def wait_for_replica(self, source: Cluster, condition) -> None:
        wait_until(lambda: condition(self.replica(source)), lambda: self.replica(source))

    def catch_up(self, source: Cluster) -> None:
        """Waits until it has all that the other region has confirmed, acknowledged and declared."""
        since = now_ms()
        self.wait_for_replica(
            source,
            lambda replica: (
                replica.get("acknowledged_until", 0) > since and not replica["unreadable"]
            ),
        )

    def wait_for_streams(self, source: Cluster) -> None:
        """Waits until its streams have all that the other region has, whose queues have to be empty."""
        self.catch_up(source)
        self.wait_for_replica(source, lambda replica: replica["messages"] == 0)

    def wait_for_confirms(self, state: str, **record: str) -> dict[str, Any]:
        """Waits for a state of the synchronous queues, and for fields of their sync record."""

        def read() -> dict[str, Any] | None:
            report = self.direct()["synchronous"]
            if report == "off" or report["state"] != state:
                return None
            proposal = {} if report["proposal"] == "none" else report["proposal"]
            is_current = proposal.get("epoch") in (None, self.role["epoch"])
            return report if is_current and record.items() <= proposal.items() else None

        return wait_until(read, lambda: self.direct()["synchronous"])

    def wait_for_gate(self, gate: str | list[str]) -> None:
        """Waits until each broker knows which synchronous queues refuse: `open`, `all`, or their names."""
        for broker in self.brokers:
            wait_for_value(lambda broker=broker: broker.evaluate(_READ_GATE), gate)

    def read_notice(self, source: Cluster, kind: str) -> dict[str, Any]:
        found = [
            notice for notice in self.replica(source).get("notices", []) if notice["kind"] == kind
        ]
        return found[0] if found else {"count": 0, "definitions": 0}

    def set_parameter(self, name: str, value: Any) -> None:
        self.put("global-parameters", name, value=value)


class Regions:
    """The test carries the roles between the regions' agents. `links` are by source and target."""

    def __init__(self, regions: list[Region], links: dict[tuple[Region, Region], Link]) -> None:
        self.all, self.links, self.primary, self.epoch = regions, links, regions[0], 1

    @property
    def standby(self) -> Region:
        return self.list_others(self.primary)[0]

    def list_others(self, region: Region) -> list[Region]:
        return [other for other in self.all if other is not region]

    def configure(self, region: Region, **more: Any) -> None:
        """Does what the topology job does. Queues named `local.*` are left out, `ordered.*` keep order."""
        region.put("vhosts", VHOST)
        peers = {}
        with region.channel(VHOST) as channel:
            for other in self.list_others(region):
                exchange, queue = request_exchange(other.name), request_queue(other.name)
                arguments = define_latest_only_queue(VHOST, queue)["arguments"]
                channel.exchange_declare(exchange, "fanout", durable=True)
                channel.queue_declare(queue, durable=True, arguments=arguments)
                channel.queue_bind(queue, exchange)
                port = self.links[other, region].port
                peers[other.name] = [f"amqp://{HOST}:{port}/{VHOST}?heartbeat={HEARTBEAT}"]
        declared = {
            "vhosts": ["/api/vhosts/%2F"],
            "users": ["/api/users/guest"],
            "permissions": ["/api/permissions/%2F/guest"],
        }
        region.set_parameter("warren_declared", declared)
        configuration = {"v": 1, "region": region.name, "vhost": VHOST, "peers": peers}
        configuration |= {"excluded": {"/": ["^local[.]"]}, "ordered": {"/": ["^ordered[.]"]}}
        configuration["converting"] = [CONVERTING]
        region.set_parameter("warren_replication", json.dumps(configuration | more))

    def synchronize(self, without_standby="refuse", seconds=120.0, queues=None) -> None:
        """Makes the queues `sync.*` synchronous, and waits until a standby is named."""
        setting = {"without_standby": without_standby, "timeout_ms": int(seconds * 1000)}
        # The report of an earlier synchronizer would pass for the new one's.
        wait_until(lambda: self.primary.evaluate(_FORGET_SYNCHRONIZER))
        for region in self.all:
            self.configure(region, synchronous=setting | {"queues": queues or {"/": ["^sync[.]"]}})
        self.primary.wait_for_confirms("synchronous", without_standby=without_standby)

    def list_heard(self, region: Region) -> list[Region]:
        return [
            source
            for (source, target), link in self.links.items()
            if target is region and not link.is_cut and source.role and source.broker.is_running
        ]

    def tell_role(self, region: Region) -> None:
        """Returns when the region's agent has done all that the present role asks of it."""
        self._store_role(region)
        self._run_agent(region)

    def _store_role(self, region: Region, **changes: Any) -> None:
        region.role, region.changes = {"epoch": self.epoch, "primary": self.primary.name}, changes
        region.set_parameter("warren_role", region.role)

    def take_turn(self, region: Region) -> dict[str, Any]:
        heard = {
            one.name: {"role": one.role, "open": one.is_open} for one in self.list_heard(region)
        }
        sources = [other.name for other in self.list_others(region)]
        return region.take_turn(
            {"region": region.name, "role": region.role, "sources": sources, "heard": heard}
        )

    def _run_agent(self, region: Region, *, awaits_restore: bool = True) -> None:
        def is_done() -> bool:
            turn = self.take_turn(region)
            directive, report = turn["directive"], turn["report"] or {}
            # The agent's wait for streams has a limit, which a busy machine must not decide on. A plugin of
            # 0.9.0 or earlier reports no streams.
            is_preparing = "opening" in directive and "streams" in report
            return (
                bool(report)
                and (directive["epoch"], turn["open"]) == (self.epoch, region is self.primary)
                and turn["fenced"][0] == "ok"
                and not is_preparing
                and not (awaits_restore and turn["running"])
            )

        wait_until(is_done, lambda: self.take_turn(region))

    def cut(self, region: Region) -> None:
        for ends, link in self.links.items():
            if region in ends:
                link.cut()

    def heal(self) -> None:
        """Connects all regions, and tells those their role that have missed a promotion."""
        behind = [region for region in self.all if region.role["epoch"] != self.epoch]
        for region in behind:
            self.tell_role(region)
        for link in self.links.values():
            link.heal()
        if behind:
            self._run_agent(self.primary)

    def restart(self, region: Region) -> None:
        """Starts those of its brokers that do not run."""
        region.start()
        region.wait_until_started()
        self.tell_role(region)

    def begin_promotion(self, to: Region, *, planned: bool) -> None:
        """Opens a standby, and holds its restore back until the region is told its role again."""
        self._announce_promotion(to, planned=planned)
        self._store_role(to, restore=[], adopt={})
        self._run_agent(to, awaits_restore=False)

    def _announce_promotion(self, to: Region, *, planned: bool, by_command: bool = True) -> Region:
        """A region that `to` does not hear misses the promotion. An update alone leaves no request."""
        old, self.primary, self.epoch = self.primary, to, self.epoch + 1
        if not planned:
            self.cut(old)
        if by_command:
            request = {"v": 1, "id": f"test-{self.epoch}", "epoch": self.epoch, "from": old.name}
            request |= {"kind": "planned" if planned else "failover", "margin_ms": 0}
            to.set_parameter("warren_promotion_request", json.dumps(request))
        for region in self.list_heard(to):
            self.tell_role(region)
        return old

    def fail_over(self, to: Region | None = None, *, by_command: bool = True) -> None:
        """Cuts the primary off, and promotes a standby with what it has."""
        self._announce_promotion(to or self.standby, planned=False, by_command=by_command)
        self.tell_role(self.primary)

    def switch_over(self, to: Region | None = None, *, by_command: bool = True) -> None:
        self.finish_switchover(self.begin_switchover(to, by_command=by_command))

    def begin_switchover(self, to: Region | None = None, *, by_command: bool = True) -> Region:
        """Closes the primary and returns it. The new primary's agent takes one turn."""
        old = self._announce_promotion(to or self.standby, planned=True, by_command=by_command)
        self._store_role(self.primary)
        self.take_turn(self.primary)
        return old

    def finish_switchover(self, old: Region) -> None:
        since = now_ms()

        def has_followed(replica: dict[str, Any]) -> bool:
            until = replica.get("followed_until", "none")
            return until == "none" or until >= since

        # The agent's wait for definitions has a limit, which a busy machine must not decide on.
        if not self.primary.is_open:
            self.primary.wait_for_replica(old, has_followed)
        self._run_agent(self.primary)
        self.wait_until_handed_over(old)

    def wait_for_definitions(self) -> None:
        """Waits until the standby has caught up, and has begun to apply the last definitions.

        No promotion interrupts that work.
        """
        self.standby.catch_up(self.primary)
        path, pattern = ("policies", "/", "last-change"), f"^{uuid.uuid4()}$"
        self.primary.put(*path, pattern=pattern, definition={"max-length": 1})
        wait_until(lambda: pattern in [one["pattern"] for one in self.standby.get(*path[:2])])

    def wait_until_handed_over(self, closed: Region) -> None:
        """Waits until the primary has restored what a closed region holds, and that has deleted it."""
        self.primary.catch_up(closed)
        self.primary.wait_for_replica(
            closed, lambda replica: replica["messages"] <= replica.get("blocked", 0)
        )
        closed.catch_up(self.primary)
        since = now_ms()

        def is_released() -> bool:
            unreleased = closed.direct()["unreleased"]
            return unreleased.get("counted", 0) > since and unreleased["messages"] == 0

        wait_until(is_released, closed.direct)


def _admit_administrator(region: Region) -> None:
    for broker in region.brokers:
        if broker.has_watchdog:
            broker.evaluate(_ORDER_WATCHDOG, Open=False)


@contextlib.contextmanager
def run_regions(
    directory: Path, release: str | None = RELEASE, prepare=lambda _: None, **sizes: int
) -> Generator[Regions]:
    """Runs regions with so many brokers each. The first is primary. `prepare` gets each before its start."""
    with contextlib.ExitStack() as stack:
        stack.callback(lambda: [shutil.rmtree(data) for data in directory.glob("*/*/data*")])

        def close_later(thing):
            return stack.enter_context(contextlib.closing(thing))

        clusters = [
            close_later(Region(name, directory, size, release=release))
            for name, size in sizes.items()
        ]
        links = {
            (source, target): close_later(Link(lambda source=source: source.broker.ports["amqp"]))
            for source, target in itertools.permutations(clusters, 2)
        }
        regions = Regions(clusters, links)
        for step in (
            prepare,
            Region.start,
            Region.wait_until_started,
            _admit_administrator,
            regions.configure,
            regions.tell_role,
        ):
            for region in clusters:
                step(region)
        for source, target in links:
            target.catch_up(source)
        yield regions
