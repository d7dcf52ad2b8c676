"""Two bare brokers with the definitions that the program generates for `stack.yaml`.

The links log in as in a deployment: by mutual TLS, as a user with the generated permissions.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Generator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from tests.brokers.broker import HOST, Broker, find_free_port
from tests.brokers.cluster import Cluster
from tests.brokers.link import Link
from tests.brokers.links.certificates import Authority
from warren.components.link_definitions import Upstream, build_link_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.rabbitmq.broker.names import LINKS_DIRECTORY
from warren.components.settings import parse
from warren.components.settings.models.broker.broker import enabled_plugins
from warren.components.settings.models.links import certificate_file_stem, link_user_name
from warren.components.shared.context import Context
from warren.components.topology import build_definitions

SETTINGS = parse(yaml.safe_load(Path(__file__).with_name("stack.yaml").read_text("utf-8")))
CONTEXT = Context("warren", "links", SETTINGS.domain, "rabbitmq")
_NOT_ON_LOOPBACK = ("k8s", "prometheus")
"""Parts of the names of plugins that need Kubernetes, or listen on a fixed port."""


@dataclass(frozen=True)
class LinkedRegions:
    """West runs the links, and reaches east through `network`."""

    east: Cluster
    west: Cluster
    network: Link


def configure_brokers(cluster: Cluster, authority: Authority, settings=SETTINGS) -> None:
    """Gives the brokers their name, the links' plugins, a TLS listener and the links' certificate."""
    for broker in cluster.brokers:
        _configure_broker(cluster, broker, authority, settings)


def _configure_broker(cluster: Cluster, broker: Broker, authority: Authority, settings) -> None:
    broker.directory.mkdir()
    (broker.directory / "ca.crt").write_bytes(authority.pem)
    authority.write_certificate(broker.directory / "server", CONTEXT.host(cluster.name))
    for pair in {link.pair for link in settings.links if link.to == cluster.name}:
        stem = broker.directory / certificate_file_stem(pair, 1)
        authority.write_certificate(stem, link_user_name(pair, 1))
    plugins = enabled_plugins(settings.regions[cluster.name].broker)
    broker.plugins = [name for name in plugins if not any(x in name for x in _NOT_ON_LOOPBACK)]
    broker.ports["amqps"] = find_free_port()
    broker.settings = {
        key: value
        for key, value in broker.settings.items()
        if not key.startswith(("mqtt.", "stomp.", "stream."))
    } | {
        "cluster_name": CONTEXT.cluster_name(cluster.name),
        "listeners.ssl.1": f"{HOST}:{broker.ports['amqps']}",
        "ssl_options.cacertfile": "/mnt/ca.crt",
        "ssl_options.certfile": "/mnt/server.crt",
        "ssl_options.keyfile": "/mnt/server.key",
        "ssl_options.verify": "verify_peer",
        "ssl_cert_login_from": "common_name",
        "auth_mechanisms.1": "PLAIN",
        "auth_mechanisms.2": "EXTERNAL",
    }


def generate_definitions(region: str, network: Link) -> dict[str, Any]:
    """Returns a region's definitions; only the directory of the certificates differs from a pod's."""
    upstreams = {"east": Upstream((HOST,), network.port, CONTEXT.host("east"))}
    context = build_link_context(CONTEXT, SETTINGS, upstreams)
    links = build_link_definitions(region, SETTINGS.links, context)
    document = build_definitions(SETTINGS.topology, {}, {}, links)
    return json.loads(json.dumps(document).replace(LINKS_DIRECTORY, "/mnt"))


@contextlib.contextmanager
def run_linked_regions(directory: Path) -> Generator[LinkedRegions]:
    with (
        contextlib.closing(Cluster("east", directory, plain=True)) as east,
        contextlib.closing(Cluster("west", directory, plain=True)) as west,
        contextlib.closing(Link(lambda: east.broker.ports["amqps"])) as network,
    ):
        authority = Authority()
        for cluster in (east, west):
            configure_brokers(cluster, authority)
            cluster.start()
        for cluster in (east, west):
            cluster.wait_until_started()
            document = generate_definitions(cluster.name, network)
            status, answer = cluster.request("POST", "definitions", body=document)
            assert status < 300, answer
        yield LinkedRegions(east, west, network)
