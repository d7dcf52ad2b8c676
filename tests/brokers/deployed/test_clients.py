"""Published clients work at their defaults with the configuration that a lone cluster gets."""

import contextlib
import queue
import ssl
import subprocess
from pathlib import Path

import pika
import pytest
from paho.mqtt import client as mqtt
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

from tests.brokers.cluster import Cluster
from tests.brokers.deployed.configuration import deploy_configuration
from tests.brokers.links.certificates import Authority
from tests.brokers.waiting import SECONDS
from tests.support.environments import tool_environment
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.links import link_user_name

SETTINGS = {"replicas": 1, "plugins": ["rabbitmq_mqtt"], "client_ca": {"secret_name": "company"}}
LINK_USER = link_user_name("east.west", 1)

_SET_QUEUE_TYPES = """
Keys = [{rabbit, default_queue_type}, {rabbitmq_mqtt, durable_queue_type}],
Before = [application:get_env(Application, Key, classic) || {Application, Key} <- Keys],
[application:set_env(Application, Key, binary_to_atom(Type))
 || {{Application, Key}, Type} <- lists:zip(Keys, Types)],
Before
"""

each_mqtt_version = pytest.mark.parametrize("version", [mqtt.MQTTv311, mqtt.MQTTv5])


@pytest.fixture(scope="module")
def lone(tmp_path_factory):
    with contextlib.closing(Cluster("lone", tmp_path_factory.mktemp("lone"))) as cluster:
        directory = cluster.broker.directory
        authority = Authority()
        deploy_configuration(cluster, Broker.model_validate(SETTINGS), authority, "localhost")
        authority.write_certificate(directory / LINK_USER, LINK_USER)
        company = Authority("company")
        company.write_certificate(directory / "app", "app")
        (directory / "client-ca").mkdir()
        (directory / "client-ca/ca.crt").write_bytes(company.pem)
        cluster.start()
        cluster.wait_until_started()
        cluster.put("vhosts", "/", default_queue_type="quorum")
        cluster.put("users", "app", password="secret", tags="")
        cluster.put("users", LINK_USER, password_hash="", tags="")
        for user in ("app", LINK_USER):
            cluster.put("permissions", "/", user, configure=".*", write=".*", read=".*")
        yield cluster


def build_tls_context(cluster):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cluster.broker.directory / "tls/ca.crt")
    return context


def assert_password_logs_in(cluster, client):
    python = tool_environment("clients") / "bin/python"
    port = str(cluster.broker.ports["amqps"])
    ca = cluster.broker.directory / "tls/ca.crt"
    command = [python, Path(__file__).with_name("log_in.py"), client, port, ca]
    done = subprocess.run(command, capture_output=True, text=True, timeout=SECONDS, check=False)
    assert done.returncode == 0, done.stderr


@contextlib.contextmanager
def open_session(cluster, name, version, *, is_clean):
    """Yields a client, and a queue of its subscriptions' answers and its messages."""
    events = queue.Queue()
    is_v5 = version == mqtt.MQTTv5
    client = mqtt.Client(
        mqtt.CallbackAPIVersion.VERSION2, name, None if is_v5 else is_clean, protocol=version
    )
    client.connect_timeout = SECONDS
    client.username_pw_set("app", "secret")
    client.tls_set_context(build_tls_context(cluster))
    client.on_connect = lambda _client, _data, _flags, code, _properties: events.put(code)
    client.on_subscribe = lambda _client, _data, _id, codes, _properties: events.put(codes[0])
    client.on_message = lambda _client, _data, message: events.put(message.payload)
    options = {}
    if is_v5 and not is_clean:
        properties = Properties(PacketTypes.CONNECT)
        properties.SessionExpiryInterval = 3600
        options = {"clean_start": False, "properties": properties}
    client.connect("localhost", cluster.broker.ports["mqtts"], **options)
    client.loop_start()
    try:
        assert events.get(timeout=SECONDS) == "Success"
        yield client, events
    finally:
        client.disconnect()
        client.loop_stop()


def subscribe_and_leave(cluster, name, version):
    with open_session(cluster, name, version, is_clean=False) as (client, events):
        client.subscribe(name, qos=1)
        assert events.get(timeout=SECONDS) == "Granted QoS 1"


def assert_session_resumes_from_a_quorum_queue(cluster, name, version):
    cluster.publish(name, [b"while away"], "amq.topic", delivery_mode=2)
    with open_session(cluster, name, version, is_clean=False) as (client, events):
        assert events.get(timeout=SECONDS) == b"while away"
        client.subscribe(name, qos=1)
        assert events.get(timeout=SECONDS) == "Granted QoS 1"
    assert cluster.get("queues", "/", f"mqtt-subscription-{name}qos1")["type"] == "quorum"


@pytest.mark.parametrize("client", ["py-amqp", "amqplain", "proton", "rabbitmq-amqp-python-client"])
def test_a_client_logs_in_with_its_password(lone, client):
    assert_password_logs_in(lone, client)


@pytest.mark.parametrize("user", ["app", LINK_USER])
def test_a_certificate_of_either_ca_logs_in(lone, user):
    context = build_tls_context(lone)
    stem = lone.broker.directory / user
    context.load_cert_chain(f"{stem}.crt", f"{stem}.key")
    parameters = lone.broker.describe_client()
    parameters.port = lone.broker.ports["amqps"]
    parameters.credentials = pika.credentials.ExternalCredentials()
    parameters.ssl_options = pika.SSLOptions(context, "localhost")
    with pika.BlockingConnection(parameters) as connection:
        assert connection.channel().is_open


@each_mqtt_version
def test_a_clean_mqtt_session_subscribes_with_qos_1(lone, version):
    with open_session(lone, f"clean{version:d}", version, is_clean=True) as (client, events):
        client.subscribe("meters", qos=1)
        assert events.get(timeout=SECONDS) == "Granted QoS 1"
        client.publish("meters", b"21.5", qos=1)
        assert events.get(timeout=SECONDS) == b"21.5"


@each_mqtt_version
def test_a_persistent_mqtt_session_has_a_quorum_queue(lone, version):
    name = f"persistent{version:d}"
    subscribe_and_leave(lone, name, version)
    assert_session_resumes_from_a_quorum_queue(lone, name, version)


def test_an_mqtt_session_of_an_earlier_release_keeps_its_quorum_queue(lone):
    deployed = lone.evaluate(_SET_QUEUE_TYPES, Types=["rabbit_quorum_queue", "classic"])
    try:
        subscribe_and_leave(lone, "earlier", mqtt.MQTTv311)
    finally:
        lone.evaluate(_SET_QUEUE_TYPES, Types=deployed)
    assert_session_resumes_from_a_quorum_queue(lone, "earlier", mqtt.MQTTv311)


def test_an_untyped_queue_beside_mqtt_has_the_type_of_its_vhost(lone):
    with lone.channel() as channel:
        channel.queue_declare("untyped", durable=True)
    assert lone.get("queues", "/", "untyped")["type"] == "quorum"


def test_a_password_logs_in_after_the_restart_by_which_a_broker_joins_a_cluster(lone):
    lone.evaluate("ok = rabbit:stop(), ok = rabbit:start()")
    lone.wait_until_started()
    assert_password_logs_in(lone, "py-amqp")
