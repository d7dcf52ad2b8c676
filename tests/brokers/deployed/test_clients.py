"""Published clients work at their defaults with the configuration that a lone cluster gets."""

import contextlib
import ssl

import pika
import pytest
from paho.mqtt import client as mqtt

from tests.brokers.cluster import Cluster
from tests.brokers.deployed.configuration import build_uri, deploy_configuration, find_ca_file
from tests.brokers.links.certificates import Authority
from tests.support.tutorials import sessions
from tests.support.tutorials.programs import GREETING, run_tutorial
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.links import link_user_name
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.models.topology.users import User
from warren.components.topology import LinkDefinitions, build_definitions

SETTINGS = {"replicas": 1, "plugins": ["rabbitmq_mqtt"], "client_ca": {"secret_name": "company"}}
LINK_USER = link_user_name("east.west", 1)

_SET_QUEUE_TYPES = """
Keys = [{rabbit, default_queue_type}, {rabbitmq_mqtt, durable_queue_type}],
Before = [application:get_env(Application, Key, classic) || {Application, Key} <- Keys],
[application:set_env(Application, Key, binary_to_atom(Type))
 || {{Application, Key}, Type} <- lists:zip(Keys, Types)],
Before
"""

each_mqtt_version = pytest.mark.parametrize("version", sessions.VERSIONS)


@pytest.fixture(scope="module")
def lone(tmp_path_factory):
    with contextlib.closing(Cluster("lone", tmp_path_factory.mktemp("lone"))) as cluster:
        directory = cluster.broker.directory
        authority = Authority()
        deploy_configuration(cluster, Broker.model_validate(SETTINGS), authority, "localhost")
        authority.write_certificate(directory / LINK_USER, LINK_USER)
        company = Authority("company")
        for user in ("app", "pump"):
            company.write_certificate(directory / user, user)
        (directory / "client-ca").mkdir()
        (directory / "client-ca/ca.crt").write_bytes(company.pem)
        cluster.start()
        cluster.wait_until_started()
        cluster.put("users", "app", password="app", tags="")
        cluster.put("users", LINK_USER, password_hash="", tags="")
        for vhost in ("/", "shop"):
            cluster.put("vhosts", vhost, default_queue_type="quorum")
            for user in ("app", LINK_USER):
                cluster.put("permissions", vhost, user, configure=".*", write=".*", read=".*")
        yield cluster


def build_tls_context(cluster):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cluster.broker.directory / "tls/ca.crt")
    return context


def assert_password_logs_in(cluster, client):
    uri = build_uri(cluster, "amqps", "app", "shop")
    assert run_tutorial(client, uri, find_ca_file(cluster), client) == GREETING


def find_mqtt_access(cluster):
    return build_uri(cluster, "mqtts", "app", "/"), find_ca_file(cluster)


def assert_session_resumes_from_a_quorum_queue(cluster, name, version):
    sessions.assert_session_resumes(*find_mqtt_access(cluster), name, version)
    assert cluster.get("queues", "/", f"mqtt-subscription-{name}qos1")["type"] == "quorum"


@pytest.mark.parametrize(
    "client", ["py-amqp", "py-amqp-by-amqplain", "proton", "rabbitmq-amqp-python-client"]
)
def test_a_client_logs_in_with_its_password(lone, client):
    assert_password_logs_in(lone, client)


def connect_by_certificate(lone, user):
    context = build_tls_context(lone)
    stem = lone.broker.directory / user
    context.load_cert_chain(f"{stem}.crt", f"{stem}.key")
    parameters = lone.broker.describe_client()
    parameters.port = lone.broker.ports["amqps"]
    parameters.credentials = pika.credentials.ExternalCredentials()
    parameters.ssl_options = pika.SSLOptions(context, "localhost")
    return pika.BlockingConnection(parameters)


@pytest.mark.parametrize("user", ["app", LINK_USER])
def test_a_certificate_of_either_ca_logs_in(lone, user):
    with connect_by_certificate(lone, user) as connection:
        assert connection.channel().is_open


def test_a_user_that_has_lost_its_password_logs_in_only_by_its_certificate(lone):
    lone.put("users", "pump", password="before", tags="")
    lone.put("permissions", "/", "pump", configure="^$", write=".*", read=".*")
    users = {"pump": User(role="service", password="none")}
    document = build_definitions(Topology(users=users), users, {}, LinkDefinitions())
    assert lone.request("POST", "definitions", body=document)[0] < 300
    with connect_by_certificate(lone, "pump") as connection:
        assert connection.channel().is_open
    parameters = lone.broker.describe_client()
    parameters.port = lone.broker.ports["amqps"]
    parameters.ssl_options = pika.SSLOptions(build_tls_context(lone), "localhost")
    for password in ("before", ""):
        parameters.credentials = pika.PlainCredentials("pump", password)
        with pytest.raises(pika.exceptions.ProbableAuthenticationError):
            pika.BlockingConnection(parameters)


@each_mqtt_version
def test_a_clean_mqtt_session_subscribes_with_qos_1(lone, version):
    sessions.assert_clean_session_receives(*find_mqtt_access(lone), version)


@each_mqtt_version
def test_a_persistent_mqtt_session_has_a_quorum_queue(lone, version):
    name = f"persistent{version:d}"
    sessions.leave_session_with_a_message(*find_mqtt_access(lone), name, version)
    assert_session_resumes_from_a_quorum_queue(lone, name, version)


def test_an_mqtt_session_of_an_earlier_release_keeps_its_quorum_queue(lone):
    deployed = lone.evaluate(_SET_QUEUE_TYPES, Types=["rabbit_quorum_queue", "classic"])
    try:
        sessions.leave_session_with_a_message(*find_mqtt_access(lone), "earlier", mqtt.MQTTv311)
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


def test_a_new_delay_queue_is_classic_so_that_each_declaration_renews_it(lone):
    """Symfony and Laravel rely on that. A quorum queue would expire with their jobs."""
    delay = {"x-expires": 10**6, "x-message-ttl": 6000, "x-dead-letter-exchange": ""}
    delay["x-dead-letter-routing-key"] = "jobs"
    lone.put("permissions", "shop", "guest", configure=".*", write=".*", read=".*")
    with lone.channel("shop") as channel:
        channel.confirm_delivery()
        channel.queue_declare("jobs", durable=True, arguments={"x-expires": 10**6})
        channel.queue_declare("delay", durable=True, arguments=delay)
        kinds = [lone.get("queues", "shop", name)["type"] for name in ("jobs", "delay")]
        assert kinds == ["quorum", "classic"]

        channel.queue_declare("earlier", durable=True, arguments=delay | {"x-queue-type": "quorum"})
        channel.queue_declare("earlier", durable=True, arguments=delay)
