"""MQTT and streams by their own clients: the primary takes their messages, and a closed region does not.

The regions also have a certificate from another CA, and user IDs that no image knows: east's cluster assigns
them, west has them in the stack file.

The tests build on one another, in their order.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import socket
import ssl
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pika
import pytest
from pika.credentials import ExternalCredentials
from rstream import AMQPMessage

from benchmarks.drills import add_drill_topology
from examples.client.connection import parameters
from examples.client.settings import read
from tests.lab.conftest import warren
from tests.lab.definitions import Broker
from tests.lab.fenced import ARGUMENTS, Roles, running_stack
from tests.lab.kube import delete_pod, messages_in, region_cluster, run_in_broker
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.platform import clusters
from tests.lab.protocols import (
    ENDED,
    assert_ends_stream_login,
    connecting_device,
    make_stream_producer,
)
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE
from warren.clients.kubernetes import Cluster
from warren.components.settings.models.links import link_user_name
from warren.components.shared.client_settings import build_client_document
from warren.lab.pki import CertificateAuthority

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

USER = "device"
STREAM = "readings"
NAMES = ["amqp.rabbit.lab", "mq.example.com"]
WEST_ID = 4321


class Devices(Roles):
    """Two fenced regions whose brokers also speak MQTT and the stream protocol."""

    def __init__(self, directory: Path) -> None:
        super().__init__(directory)
        self.company = CertificateAuthority(directory / "company", "company")
        self.company_ca = self.company.certificate_file.read_text()
        self.client_ca = CertificateAuthority(directory / "client-ca", "clients")

    def up(self, primary: str, epoch: int, **dr: Any) -> dict[str, Any]:
        if self.lab.up(["east", "west"]):
            east, west = (
                Cluster(".lab/kubeconfig", name, self.directory)
                for name in ("lab-east", "lab-west")
            )
            for api in (east, west):
                clusters.put_certificate(api, self.company, "first", NAMES)
                clusters.put_client_ca(api, self.client_ca)
            clusters.assign_ids(east)
            clusters.accept_certificates(west)
        return super().up(primary, epoch, **dr)

    def adapt(self, config: dict[str, Any]) -> None:
        config["warren:broker"] |= {
            "plugins": ["rabbitmq_mqtt", "rabbitmq_web_mqtt", "rabbitmq_stream"],
            "certificate": {"secret_name": clusters.SECRET, "names": NAMES, "ca": self.company_ca},
            "client_ca": {"secret_name": clusters.CLIENT_CA},
            "pods": {
                "annotations": {"example.com/owner": "Team A"},
                "labels": {"team": "a"},
                "env": {"ABOUT": "in $(PLACE)", "PLACE": {"field": "metadata.namespace"}},
                "security_context": "platform",
            },
        }
        config["warren:regions"]["west"]["broker"] = {
            "pods": {"security_context": {"run_as_user": WEST_ID}},
            "certificate": {"issuer": {"name": "company"}},
        }
        topology = config["warren:topology"]
        add_drill_topology(topology)
        shop = topology["vhosts"][VHOST]
        shop["queues"][STREAM] = {"type": "stream"}
        shop["bindings"].append(
            {"exchange": "amq.topic", "queue": QUEUE, "routing_key": "readings.#"}
        )
        write = f"^(amq[.]topic|{STREAM})$"
        topology["users"][USER] = {"role": "application", "permissions": {VHOST: {"write": write}}}

    def read_client_settings(self, region: str, protocol: str) -> dict[str, Any]:
        """What the stack's outputs tell a client of a protocol."""
        assert self.outputs.client is not None
        password = self.outputs.users[USER]
        found = build_client_document(
            self.outputs.client, USER, password, self.outputs.ca, region=region
        )
        return {"host": found["host"], "password": password, **found["protocols"][protocol]}

    def shown(self, region: str, name: str, ca: str, port: int = 5671) -> str:
        """The common name of the verified certificate that a client gets for a host name."""
        context = ssl.create_default_context(cadata=ca)
        with (
            socket.create_connection((self.outputs.regions[region].host, port), PATIENCE) as raw,
            context.wrap_socket(raw, server_hostname=name) as secured,
        ):
            found: Any = secured.getpeercert()
        return dict(part[0] for part in found["subject"])["commonName"]

    def device(self, region: str):
        return connecting_device(self.read_client_settings(region, "mqtts"), self.outputs.ca)

    def stream(self, region: str) -> None:
        """Publishes to the stream, and waits for the confirm."""
        where = self.read_client_settings(region, "streams")

        async def publish() -> None:
            async with make_stream_producer(where, self.outputs.ca) as producer:
                await producer.send_wait(STREAM, AMQPMessage(body=b"21.5"), timeout=int(PATIENCE))

        asyncio.run(asyncio.wait_for(publish(), 2 * PATIENCE))


@pytest.fixture(scope="module")
def stack(
    tmp_path_factory: pytest.TempPathFactory, refusals_are_expected: None
) -> Iterator[Devices]:
    with running_stack(tmp_path_factory.mktemp("devices"), Devices) as estate:
        yield estate


def assert_refused(stack: Devices, region: str) -> None:
    """Asserts that the region takes nothing by MQTT or the stream protocol."""
    with stack.device(region) as (_, answer):
        assert answer == ENDED
    assert_ends_stream_login(stack.read_client_settings(region, "streams"), stack.outputs.ca)


def test_own_certificate_is_served_for_own_names_on_every_protocol(stack: Devices) -> None:
    for port in (5671, 8883, 15676, 5551):
        assert {stack.shown("east", name, stack.company_ca, port) for name in NAMES} == {"first"}
        assert stack.shown("east", "east.rabbit.lab", stack.outputs.ca, port) == "server of east"
    # For the last test: Erlang looks for new files every two minutes, which the other tests fill.
    clusters.put_certificate(region_cluster(stack, "east"), stack.company, "renewed", NAMES)


@pytest.mark.parametrize(("region", "user"), [("east", clusters.ASSIGNED_ID), ("west", WEST_ID)])
def test_pod_settings_reach_every_running_pod(stack: Devices, region: str, user: int) -> None:
    pods = region_cluster(stack, region).request("GET", clusters.PODS)["items"]
    working = [pod for pod in pods if pod["status"]["phase"] in ("Running", "Succeeded")]
    assert {pod["metadata"]["labels"]["app.kubernetes.io/component"] for pod in working} == {
        "broker",
        "rollout",
        "topology",
        "image-check",
        "certificate-check",
        "names",
    }
    for pod in pods:
        assert pod["spec"]["securityContext"]["runAsUser"] == user
        assert pod["metadata"]["labels"]["team"] == "a"
        assert pod["metadata"]["annotations"]["example.com/owner"] == "Team A"
    assert (
        run_in_broker(stack, region, "sh", "-c", "echo $(id -u) $ABOUT").strip()
        == f"{user} in rabbitmq"
    )


def test_client_connects_with_the_printed_settings_and_own_ca(stack: Devices) -> None:
    done = warren(
        "client", "-u", "producer", "--json", "--show-secrets", *ARGUMENTS, cwd=stack.directory
    )
    told = read(json.loads(done.stdout))
    assert told.ca == stack.company_ca
    poll_until(lambda: pika.BlockingConnection(parameters(told))).close()
    poll_until(lambda: 'certificate="applications"' in stack.page("east", "/metrics")[1])


@pytest.mark.parametrize("name", [NAMES[0], "east.rabbit.lab"])
def test_client_certificates_of_the_other_ca_are_refused(stack: Devices, name: str) -> None:
    context = ssl.create_default_context(cadata=stack.company_ca + stack.outputs.ca)
    context.load_cert_chain(*stack.company.issue("client", "producer"))
    # With TLS 1.3, the client would finish its handshake before the server refuses.
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    with (
        socket.create_connection((stack.outputs.regions["east"].host, 5671), PATIENCE) as raw,
        pytest.raises(ssl.SSLError, match="ALERT_UNKNOWN_CA"),
    ):
        context.wrap_socket(raw, server_hostname=name)


@pytest.mark.parametrize("name", [NAMES[0], "east.rabbit.lab"])
def test_the_client_ca_logs_in_applications_only(stack: Devices, name: str) -> None:
    host = stack.outputs.regions["east"].host

    def context(user: str) -> ssl.SSLContext:
        made = ssl.create_default_context(cadata=stack.company_ca + stack.outputs.ca)
        made.load_cert_chain(*stack.client_ca.issue(user, user))
        made.maximum_version = ssl.TLSVersion.TLSv1_2
        return made

    tls = pika.SSLOptions(context(USER), name)
    login = pika.ConnectionParameters(host, 5671, VHOST, ExternalCredentials(), ssl_options=tls)
    poll_until(lambda: pika.BlockingConnection(login)).close()
    for user in ("admin", "monitoring", link_user_name("east.west", 1), f"{VHOST}:link-shovels"):
        with (
            socket.create_connection((host, 5671), PATIENCE) as raw,
            pytest.raises(ssl.SSLError, match="ALERT_HANDSHAKE_FAILURE"),
        ):
            context(user).wrap_socket(raw, server_hostname=name)


def test_the_primary_takes_messages_and_the_standby_refuses_clients(stack: Devices) -> None:
    before = messages_in(stack, "east", QUEUE)
    with stack.device("east") as (client, answer):
        assert answer == "Success"
        client.publish("readings/attic", b"21.5", qos=1).wait_for_publish(PATIENCE)
    poll_until(lambda: messages_in(stack, "east", QUEUE) == before + 1)
    stack.stream("east")
    assert_refused(stack, "west")


def test_mqtt_and_stream_clients_count_in_connection_metrics(stack: Devices) -> None:
    metric, many = Broker(stack, "east").metric, 20  # more than links and agents open
    before = metric("rabbitmq_connections_opened_total")
    with contextlib.ExitStack() as devices:
        for _ in range(many):
            devices.enter_context(stack.device("east"))
            stack.stream("east")
        poll_until(lambda: metric("rabbitmq_connections") >= many)
    assert metric("rabbitmq_connections_opened_total") >= before + 2 * many


def test_only_tls_is_offered(stack: Devices) -> None:
    assert stack.open_ports("east", (1883, 5552, 5551, 5671, 8883, 15675)) == {5551, 5671, 8883}


def test_demoted_region_closes_mqtt_connections(stack: Devices) -> None:
    with stack.device("east") as (client, answer):
        assert answer == "Success"
        stack.up("west", int(stack.fence("east")["epoch"]) + 1)
        poll_until(lambda: not client.is_connected())
    assert_refused(stack, "east")
    with stack.device("west") as (_, answer):
        assert answer == "Success"
    stack.stream("west")


def test_restarted_broker_accepts_mqtt_and_stream_clients_again(stack: Devices) -> None:
    """It begins with a limit of no connections for each protocol, which its agent lifts."""
    delete_pod(stack, "west", "rabbitmq-0", 0)
    poll_until(lambda: stack.takes("west"))
    with stack.device("west") as (_, answer):
        assert answer == "Success"
    stack.stream("west")
    assert_refused(stack, "east")


def test_links_status_and_a_drill_work(stack: Devices) -> None:
    drill = ("drill", "--to", "east", "--duration", "1", "--stay", "--max-pause", f"{PATIENCE}s")
    stack.purge()
    poll_until(lambda: not stack.in_the_way(*drill), lambda: stack.in_the_way(*drill))
    done = warren(*drill, "--yes", *ARGUMENTS, cwd=stack.directory)
    assert done.returncode == 0, done.stdout + done.stderr
    poll_until(lambda: stack.status_now()["verdict"] == "healthy", stack.status_now)


def test_a_renewed_certificate_needs_no_restart(stack: Devices) -> None:
    poll_until(lambda: stack.shown("east", NAMES[0], stack.company_ca) == "renewed")
    pod = region_cluster(stack, "east").request("GET", f"{clusters.PODS}/rabbitmq-0")
    assert {item["restartCount"] for item in pod["status"]["containerStatuses"]} == {0}
