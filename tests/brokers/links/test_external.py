"""RabbitMQ accepts the parameters for an external cluster, and they log in there by certificate."""

import contextlib
import json
import socket

from tests.brokers.broker import HOST
from tests.brokers.cluster import Cluster, make_bodies
from tests.brokers.links.certificates import Authority
from tests.brokers.links.linked import CONTEXT, configure_brokers
from tests.brokers.waiting import wait_until
from warren.components.link_definitions.external import add_external_definitions
from warren.components.rabbitmq.broker.names import (
    LINKS_DIRECTORY,
    external_ca_file,
    external_client_file,
)
from warren.components.settings import parse
from warren.components.topology import build_definitions
from warren.components.topology.definitions import LinkDefinitions

QUEUES = ("out", "fetched")


def generate_definitions(ports: list[int], ca: str) -> dict:
    """The cluster `far` has all ports, and `bus` the last one, since AMQP 1.0 tries no second URI."""
    uris = [f"amqps://{HOST}:{port}" for port in ports]
    login = {"client_certificate": True, "ca": ca, "server_name": CONTEXT.host("east")}
    vhost = {
        "exchanges": {"prices": {"type": "fanout"}},
        "queues": {name: {"delivery_limit": -1} for name in QUEUES},
        "shovels": {
            "fetch": {
                "source": {"external": "far", "queue": "orders"},
                "destination": {"queue": "fetched"},
            },
            "send": {
                "source": {"queue": "out"},
                "destination": {"external": "bus", "address": "/queues/sent"},
                "properties": {"subject": "problem"},
                "application_properties": {"origin": "cars"},
                "message_annotations": {"x-opt-site": "west"},
            },
        },
        "upstreams": {
            "origin": {
                "external": "far",
                "exchange": "amq.fanout",
                "queue_type": "quorum",
                "message_ttl": "10m",
                "reconnect_delay": "1s",
            }
        },
        "policies": {
            "p": {
                "pattern": "^prices$",
                "apply_to": "exchanges",
                "definition": {"federation-upstream": "origin"},
            }
        },
    }
    settings = parse(
        {
            "domain": CONTEXT.domain,
            "regions": {"west": {"cloud": "existing", "context": "west"}},
            "dr": {"primary": "west"},
            "broker": {"service": {"type": "ClusterIP"}},
            "external": {
                "far": {"uris": uris, "heartbeat": 5, **login},
                "bus": {"uri": uris[-1], "tls_versions": ["tlsv1.2"], **login},
            },
            "topology": {"vhosts": {"/": vhost}},
        }
    )
    links = add_external_definitions(LinkDefinitions(), "west", settings, {})
    document = build_definitions(settings.topology, {}, {}, links)
    return json.loads(json.dumps(document).replace(LINKS_DIRECTORY, "/mnt"))


def test_shovels_and_an_upstream_log_in_by_certificate_through_the_second_uri(tmp_path):
    with (
        contextlib.closing(Cluster("east", tmp_path, plain=True)) as far,
        contextlib.closing(Cluster("west", tmp_path, plain=True)) as own,
        socket.socket() as refusing,
    ):
        authority = Authority()
        for cluster in (far, own):
            configure_brokers(cluster, authority)
            cluster.start()
        authority.write_certificate(tmp_path / "client", "shop")
        pem = b"".join((tmp_path / f"client.{end}").read_bytes() for end in ("crt", "key"))
        for name in ("far", "bus"):
            (own.broker.directory / external_ca_file(name)).write_bytes(authority.pem)
            (own.broker.directory / external_client_file(name)).write_bytes(pem)
        for cluster in (far, own):
            cluster.wait_until_started()
        far.put("users", "shop", password_hash="", tags="")
        far.put("permissions", "/", "shop", configure=".*", write=".*", read=".*")
        far.declare("orders", "sent")
        refusing.bind((HOST, 0))
        ports = [refusing.getsockname()[1], far.broker.ports["amqps"]]
        document = generate_definitions(ports, authority.pem.decode())
        status, answer = own.request("POST", "definitions", body=document)
        assert status < 300, answer

        bodies = make_bodies("order", 10)
        far.publish("orders", bodies)
        own.publish("out", bodies)

        def find_upstream_queue():
            return next(
                (x for x in far.get("queues") if x["name"].startswith("federation: ")), None
            )

        wait_until(
            lambda: own.count("fetched") == far.count("sent") == 10 and find_upstream_queue(),
            lambda: own.broker.read_log()[-3000:],
        )
        assert own.consume("fetched") == far.consume("sent") == bodies
        queue = find_upstream_queue()
        assert (queue["type"], queue["arguments"]["x-message-ttl"]) == ("quorum", 600_000)
