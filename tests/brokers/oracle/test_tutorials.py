"""Published clients take their first steps on stock RabbitMQ and on ours, with the URIs that we hand out."""

import asyncio
import queue
import re
import ssl
from urllib.parse import urlsplit

import pytest
import rstream
import stomp
import yaml

from tests.brokers.deployed.configuration import build_uri, find_ca_file
from tests.brokers.image import ROOT
from tests.brokers.waiting import SECONDS
from tests.support.tutorials import sessions
from tests.support.tutorials.programs import GREETING, run_tutorial
from warren.components.settings.models.topology.topology import Topology
from warren.components.topology.permissions import define_permissions

VHOST = "shop"


@pytest.fixture(scope="module", params=["stock", "deployed"])
def cluster(request, plain, shared_pair):
    """Has the user `app`, who may do everything, and the users that frameworks.md declares."""
    is_stock = request.param == "stock"
    cluster = plain if is_stock else shared_pair.primary
    cluster.put("vhosts", VHOST, default_queue_type="classic" if is_stock else "quorum")
    (block,) = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/frameworks.md").read_text(), re.S)
    topology = Topology.model_validate(yaml.safe_load(block)["warren:topology"])
    rights = [{"user": "app", "configure": ".*", "write": ".*", "read": ".*"}]
    for name, user in topology.users.items():
        rights += define_permissions(name, user, topology)
    for right in rights:
        cluster.put("users", right["user"], password=right["user"], tags="")
        cluster.put("permissions", VHOST, right["user"], **right)
    yield cluster
    cluster.request("DELETE", "vhosts", VHOST)
    for right in rights:
        cluster.request("DELETE", "users", right["user"])
    shared_pair.standby.catch_up(shared_pair.primary)


@pytest.mark.parametrize(
    "client",
    [
        "py-amqp",
        "proton",
        "rabbitmq-amqp-python-client",
        # These need packages of Debian or npm.
        pytest.param("php-amqplib", marks=pytest.mark.soak),
        pytest.param("amqp-tools", marks=pytest.mark.soak),
        pytest.param("node-amqp", marks=pytest.mark.soak),
    ],
)
def test_an_amqp_client_receives_its_message(cluster, client):
    uri = build_uri(cluster, "amqps", "app", VHOST)
    assert run_tutorial(client, uri, find_ca_file(cluster), client) == GREETING


@pytest.mark.parametrize("version", sessions.VERSIONS)
def test_both_kinds_of_mqtt_session_receive_their_messages(cluster, version):
    access = (build_uri(cluster, "mqtts", "device", VHOST), find_ca_file(cluster))
    sessions.assert_clean_session_receives(*access, version)
    sessions.leave_session_with_a_message(*access, f"persistent{version:d}", version)
    sessions.assert_session_resumes(*access, f"persistent{version:d}", version)


@pytest.mark.parametrize("destination", ["/queue/greetings", "/topic/greetings"])
def test_a_stomp_client_receives_its_message(cluster, destination):
    uri = urlsplit(build_uri(cluster, "stomps", "app", VHOST))
    hosts = [(uri.hostname, uri.port)]
    frames = queue.Queue()
    listener = stomp.ConnectionListener()
    listener.on_message = frames.put
    listener.on_error = frames.put
    connection = stomp.Connection(hosts, vhost=VHOST)
    connection.set_ssl(hosts, ca_certs=find_ca_file(cluster))
    connection.set_listener("test", listener)
    connection.connect(uri.username, uri.password, wait=True)
    connection.subscribe(destination, id=1)
    connection.send(destination, GREETING)
    assert frames.get(timeout=SECONDS).body == GREETING
    connection.disconnect()


def test_a_stream_client_receives_its_message(cluster):
    def connect(kind, user):
        uri = urlsplit(build_uri(cluster, "streams", user, VHOST))
        return kind(
            uri.hostname,
            uri.port,
            ssl_context=ssl.create_default_context(cafile=find_ca_file(cluster)),
            vhost=uri.path[1:],
            username=uri.username,
            password=uri.password,
            load_balancer_mode=True,
        )

    async def greet():
        bodies = asyncio.Queue()
        async with connect(rstream.Producer, "app") as owner:
            await owner.create_stream("readings")
        async with connect(rstream.Producer, "meter") as producer:
            await producer.send_wait("readings", GREETING.encode(), timeout=SECONDS)
        async with connect(rstream.Consumer, "reader") as consumer:
            await consumer.subscribe("readings", lambda body, _: bodies.put_nowait(body))
            return await asyncio.wait_for(bodies.get(), SECONDS)

    assert asyncio.run(greet()) == GREETING.encode()
