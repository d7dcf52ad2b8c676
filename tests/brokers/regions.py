"""Clusters that replicate one another, with the test in the place of their agents."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import shutil
import time
from collections.abc import Generator
from pathlib import Path
from typing import Any

from tests.brokers.broker import HOST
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

RELEASE = os.environ.get("WARREN_PLUGIN_OF")
"""A commit whose plugin the brokers run, to see that a test finds a fault that it had."""

CONVERTING = "converting"
"""A vhost of this name has `convert_classic_queues`."""

_DIRECT = """
Convert = fun(_, null) -> none;
             (<<"opening">>, Fields) -> #{binary_to_atom(Key) => Value || Key := Value <- Fields};
             (_, Value) -> Value
          end,
warren_bed:direct(#{binary_to_atom(Key) => Convert(Key, Value) || Key := Value <- Directive})
"""

_DECIDE_OPENING = (
    "warren_bed:decide_opening(list_to_tuple(Known), list_to_tuple(Role), From, IsClosed)"
)

# As in warren_agent_broker_store:write_memory/3.
_REMEMBER = """
#{<<"epoch">> := Epoch, <<"open">> := Open} = Directive,
Memory = #{role => {Epoch, none}, opened => case Open of true -> Epoch; false -> none end},
application:set_env(rabbit, warren_memory, {whereis(rabbit_sup), Memory}),
"""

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
    directive: dict[str, Any]
    role: tuple[int, str]

    def direct(self, **changes: Any) -> dict[str, Any]:
        """Changes what the agent says, and returns the plugin's report."""
        self.directive |= changes
        for broker in self.brokers:
            if broker.is_running and changes:
                broker.evaluate(_REMEMBER + _DIRECT, Directive=self.directive)
                if broker.has_watchdog:
                    broker.evaluate(_ORDER_WATCHDOG, Open=self.directive["open"])
        return wait_until(lambda: self.evaluate(_DIRECT, Directive=self.directive))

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

    def prepare_streams(self, source: Cluster, known: tuple[int, str], *, is_closed: bool) -> None:
        """Passes on what the agent's code asks for. `known` is the region's role before its promotion."""
        opening = self.evaluate(
            _DECIDE_OPENING, Known=known, Role=self.role, From=source.name, IsClosed=is_closed
        )
        if opening is None:
            return
        self.direct(opening=opening)
        # A plugin of 0.9.0 or earlier reports no streams.
        done = {"prepared": self.directive["epoch"]}
        wait_until(lambda: done.items() <= self.direct().get("streams", done).items(), self.direct)
        del self.directive["opening"]

    def wait_for_confirms(self, state: str, **record: str) -> dict[str, Any]:
        """Waits for a state of the synchronous queues, and for fields of their sync record."""

        def read() -> dict[str, Any] | None:
            report = self.direct()["synchronous"]
            if report == "off" or report["state"] != state:
                return None
            proposal = {} if report["proposal"] == "none" else report["proposal"]
            is_current = proposal.get("epoch") in (None, self.directive["epoch"])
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
    """Directives are as in `warren_agent_handover:build_directive/3`. `links` are by source and target."""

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

    def tell_role(self, region: Region, **directive: Any) -> None:
        serves = region is self.primary
        region.role = (self.epoch, self.primary.name)
        region.set_parameter("warren_role", {"epoch": self.epoch, "primary": self.primary.name})
        region.directive = {
            "restore": [other.name for other in self.list_others(region) if serves],
            "adopt": {},
            "promoting": [],
            "follow": None if serves else self.primary.name,
            "release": not serves,
            "open": serves,
            "recording": True,
        }
        region.direct(epoch=self.epoch, **directive)
        region.evaluate(f"warren_replication:fence_users({'open' if serves else 'closed'})")

    def cut(self, region: Region) -> None:
        for ends, link in self.links.items():
            if region in ends:
                link.cut()

    def heal(self) -> None:
        """Connects all regions, and tells those their role that have missed a promotion."""
        for region in self.all:
            if region.directive["epoch"] != self.epoch:
                self.tell_role(region)
        for link in self.links.values():
            link.heal()

    def restart(self, region: Region) -> None:
        """Starts those of its brokers that do not run."""
        region.start()
        region.wait_until_started()
        self.tell_role(region)

    def begin_promotion(self, to: Region, *, planned: bool) -> Region:
        """Opens a standby, whose restore has yet to begin. Returns the old primary."""
        old, self.primary, self.epoch = self.primary, to, self.epoch + 1
        known = to.role
        if not planned:
            self.cut(old)
        for region in self.list_others(to):
            if planned or region is not old:
                self.tell_role(region)
        self.tell_role(to, restore=[], promoting=[old.name], open=False)
        # A lost region has been silent for seconds by now.
        closed = now_ms() if planned else to.replica(old).get("acknowledged_until", 0)

        def has_followed(replica: dict[str, Any]) -> bool:
            until = replica.get("followed_until")
            return not isinstance(until, int) or until >= closed

        to.wait_for_replica(old, has_followed)
        to.prepare_streams(old, known, is_closed=planned)
        to.direct(open=True)
        if planned:
            to.catch_up(old)
        return old

    def finish_promotion(self, old: Region) -> None:
        token = f"epoch-{self.epoch}"
        self.primary.direct(restore=[old.name], adopt={old.name: token})
        self.primary.wait_for_replica(
            old,
            lambda replica: (
                replica.get("adopted") == token and replica["messages"] <= replica.get("blocked", 0)
            ),
        )
        self.tell_role(self.primary)

    def fail_over(self, to: Region | None = None) -> None:
        """Cuts the primary off, and promotes a standby with what it has."""
        self.finish_promotion(self.begin_promotion(to or self.standby, planned=False))

    def switch_over(self, to: Region | None = None) -> None:
        old = self.begin_promotion(to or self.standby, planned=True)
        self.finish_promotion(old)
        self.wait_until_handed_over(old)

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
