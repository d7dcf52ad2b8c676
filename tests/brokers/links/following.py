"""Bare brokers with the definitions that the program generates for `following.yaml`.

A vhost of asia's broker stands for the external cluster.
"""

from __future__ import annotations

import contextlib
import itertools
import json
from collections.abc import Generator
from pathlib import Path
from typing import Any
from urllib.parse import quote

import yaml

from tests.brokers.broker import HOST
from tests.brokers.cluster import Cluster
from tests.brokers.link import Link
from tests.brokers.links.certificates import Authority
from tests.brokers.links.linked import CONTEXT, configure_brokers
from tests.brokers.regions import Region, Regions
from warren.components.link_definitions import Upstream, build_link_definitions
from warren.components.link_definitions.external import add_external_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.rabbitmq.broker.names import LINKS_DIRECTORY
from warren.components.settings import parse
from warren.components.topology import build_definitions

SETTINGS = parse(yaml.safe_load(Path(__file__).with_name("following.yaml").read_text("utf-8")))
PARTNER = "partner"


class ThreeRegions(Regions):
    """`to_asia` has the networks between asia and the other two regions, by source and target."""

    def __init__(self, regions, asia: Cluster, networks: dict[tuple[Cluster, Cluster], Link]):
        self.asia = asia
        self.to_asia = {ends: link for ends, link in networks.items() if asia in ends}
        super().__init__(regions, {x: link for x, link in networks.items() if asia not in x})

    def cut_asia(self) -> None:
        for link in self.to_asia.values():
            link.cut()

    def heal_asia(self) -> None:
        for link in self.to_asia.values():
            link.heal()

    def generate_definitions(self, cluster: Cluster) -> dict[str, Any]:
        """Only the ports and the directory of the certificates differ from a pod's."""
        upstreams = {
            source.name: Upstream((HOST,), link.port, CONTEXT.host(source.name))
            for (source, target), link in (self.links | self.to_asia).items()
            if target is cluster
        }
        context = build_link_context(CONTEXT, SETTINGS, upstreams)
        links = build_link_definitions(cluster.name, SETTINGS.links, context)
        links = add_external_definitions(links, cluster.name, SETTINGS, {PARTNER: "guest"})
        text = json.dumps(build_definitions(SETTINGS.topology, {}, {}, links))
        partner = f"{HOST}:{self.asia.broker.ports['amqp']}"
        return json.loads(text.replace(LINKS_DIRECTORY, "/mnt").replace(f"{HOST}:5672", partner))

    def configure(self, region: Cluster, **_: Any) -> None:
        """Does what the topology job does."""
        document = self.generate_definitions(region)
        names = ["guest", *(user["name"] for user in document["users"])]
        users = [f"/api/users/{quote(name)}" for name in names]
        region.put("global-parameters", "warren_declared", value={"users": users})
        status, answer = region.request("POST", "definitions", body=document)
        assert status < 300, answer


def _add_partner(asia: Cluster) -> None:
    asia.put("vhosts", PARTNER)
    with asia.channel(PARTNER) as channel:
        channel.queue_declare("parcels", durable=True, arguments={"x-queue-type": "quorum"})
        channel.exchange_declare("prices", "topic", durable=True)


@contextlib.contextmanager
def run_three_regions(directory: Path, west: int = 1) -> Generator[ThreeRegions]:
    """Runs east as the primary. `west` is the number of the standby's brokers."""
    with contextlib.ExitStack() as stack:

        def close_later(thing):
            return stack.enter_context(contextlib.closing(thing))

        candidates = [
            close_later(Region(name, directory, size))
            for name, size in (("east", 1), ("west", west))
        ]
        asia = close_later(Cluster("asia", directory, plain=True))
        clusters, authority = [*candidates, asia], Authority()
        networks = {
            (source, target): close_later(Link(lambda source=source: source.broker.ports["amqps"]))
            for source, target in itertools.permutations(clusters, 2)
        }
        for cluster in clusters:
            configure_brokers(cluster, authority, SETTINGS)
            for broker in cluster.brokers:
                broker.plugins += ["warren_replication"] * (cluster is not asia)
            cluster.start()
        regions = ThreeRegions(candidates, asia, networks)
        for cluster in clusters:
            cluster.wait_until_started()
        _add_partner(asia)
        for cluster in clusters:
            regions.configure(cluster)
        for region in candidates:
            regions.tell_role(region)
        for source, target in regions.links:
            target.catch_up(source)
        yield regions
