"""Tokens and users of an HTTP backend work in the applications' vhosts, and never in warren's."""

import socket
from urllib.parse import quote

import pika
import pytest
from paho.mqtt import client as mqtt

from tests.brokers.broker import HOST
from tests.brokers.deployed.outside_logins import (
    EVERYTHING,
    SHOP,
    TOKEN_KEYS,
    call_api,
    can_use_amqp,
    connect,
    exchange_bytes,
    run_broker,
    sign_token,
)
from tests.brokers.waiting import SECONDS, wait_until
from tests.support.login_servers import serving_http_logins
from tests.support.stream_client import StreamClient
from warren.components.settings.models.links import link_user_name
from warren.components.settings.models.links.replication import VHOST


@pytest.fixture(scope="module")
def server():
    with serving_http_logins(HOST) as running:
        yield running


@pytest.fixture(scope="module")
def broker(server, tmp_path_factory):
    """A broker without the plugin of the replication, as a witness has it."""
    settings = {
        "plugins": ["rabbitmq_mqtt", "rabbitmq_stomp", "rabbitmq_stream"],
        "authentication": {
            "backends": ["oauth2", "http"],
            "servers": [f"{HOST}/32"],
            "ports": [server.port],
        },
        "configuration": {"additional": TOKEN_KEYS | server.conf_keys},
    }
    with run_broker(tmp_path_factory.mktemp("logins"), settings) as cluster:
        cluster.put("queues", VHOST, "roles", durable=True)
        yield cluster


@pytest.fixture(params=["token", "http"])
def login(request, broker, server):
    by_token = ("outsider", sign_token(broker))
    return by_token if request.param == "token" else (server.user, server.password)


def encode_frame(frame_type, descriptor, *fields):
    """Returns a frame of AMQP 1.0. Each field is the code of a type with four bytes of size, and a text."""
    values = b"".join(
        bytes([code]) + len(text).to_bytes(4) + text.encode() for code, text in fields
    )
    items = len(fields).to_bytes(4) + values
    body = bytes([0, 0x53, descriptor, 0xD0]) + len(items).to_bytes(4) + items
    return (len(body) + 8).to_bytes(4) + bytes([2, frame_type, 0, 0]) + body


def can_use_amqp_1_0(cluster, vhost, user, password):
    address = (HOST, cluster.broker.ports["amqp"])
    with (
        socket.create_connection(address, SECONDS) as connection,
        connection.makefile("rb") as reply,
    ):

        def read_frame():
            return reply.read(max(0, int.from_bytes(reply.read(4)) - 4))

        connection.sendall(b"AMQP\3\1\0\0")
        reply.read(8)
        read_frame()
        connection.sendall(encode_frame(1, 0x41, (0xB3, "PLAIN"), (0xB0, f"\0{user}\0{password}")))
        read_frame()
        connection.sendall(b"AMQP\0\1\0\0")
        assert reply.read(8) == b"AMQP\0\1\0\0"
        connection.sendall(encode_frame(0, 0x10, (0xB1, "client"), (0xB1, f"vhost:{vhost}")))
        try:
            return b"RabbitMQ" in read_frame()
        except ConnectionResetError:
            return False


def can_use_mqtt(cluster, vhost, user, password):
    client, codes = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, "meter"), []
    client.username_pw_set(f"{vhost}:{user}", password)
    client.on_connect = lambda _client, _data, _flags, code, _properties: codes.append(code)
    client.connect(HOST, cluster.broker.ports["mqtt"])
    wait_until(lambda: client.loop(0.1) is not None and codes)
    client.disconnect()
    return codes == ["Success"]


def can_use_stomp(cluster, vhost, user, password):
    frame = f"CONNECT\naccept-version:1.2\nhost:{vhost}\nlogin:{user}\npasscode:{password}\n\n\0"
    return exchange_bytes(cluster, "stomp", frame.encode()).startswith(b"CONNECTED")


def can_use_streams(cluster, vhost, user, password):
    try:
        with StreamClient(cluster, (vhost, user, password)):
            return True
    except AssertionError:
        return False


@pytest.mark.parametrize(
    "can_use", [can_use_amqp, can_use_amqp_1_0, can_use_mqtt, can_use_stomp, can_use_streams]
)
def test_outside_login_is_refused_in_warrens_vhost_alone(broker, login, can_use):
    assert can_use(broker, SHOP, *login)
    assert not can_use(broker, VHOST, *login)
    assert can_use(broker, VHOST, "guest", "guest")


def test_outside_login_is_refused_in_the_vhost_of_a_load_test(broker, login):
    broker.put("vhosts", scratch := "warren-load-1800000000-0123abcd")
    assert not can_use_amqp(broker, scratch, *login)


def test_token_with_the_name_of_a_links_user_is_refused(broker):
    name = link_user_name("east.west", 1)
    broker.put("users", name, password="its own", tags="")
    broker.put("permissions", VHOST, name, **EVERYTHING)
    assert can_use_amqp(broker, VHOST, name, "its own")
    assert not can_use_amqp(broker, VHOST, name, sign_token(broker, name))


def test_wrong_password_is_refused_as_such(broker, server):
    with pytest.raises(pika.exceptions.ProbableAuthenticationError, match="403"):
        connect(broker, SHOP, server.user, "wrong")


def test_scopes_count_before_and_after_a_refresh(broker):
    narrow = sign_token(broker, pattern=f"{SHOP}/a*/a*")
    assert not can_use_amqp(broker, "/", "", narrow)
    with connect(broker, SHOP, "", narrow) as connection:
        with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="configure access to"):
            connection.channel().queue_declare("b", durable=True)
        connection.channel().basic_publish("amq.topic", "a", b"")
        channel = connection.channel()
        channel.confirm_delivery()
        with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="access to topic 'b'"):
            channel.basic_publish("amq.topic", "b", b"")
        connection.update_secret(sign_token(broker), "wider")
        connection.channel().queue_declare("b", durable=True)
        with pytest.raises(pika.exceptions.ConnectionClosedByBroker):
            connection.update_secret(sign_token(broker, "another"), "another name")


def test_refreshed_token_has_its_new_expiry_and_stays_out_of_warrens_vhost(broker):
    before, after = broker.evaluate(
        """
        {ok, User} = rabbit_access_control:check_user_pass_login(<<>>, First),
        {ok, Refreshed} = rabbit_access_control:update_state(User, Second),
        {'EXIT', {amqp_error, not_allowed, _, _}} =
            (catch rabbit_access_control:check_vhost_access(Refreshed, Vhost, undefined, #{})),
        [rabbit_access_control:expiry_timestamp(One) || One <- [User, Refreshed]]
        """,
        First=sign_token(broker, pattern=f"{SHOP}/*"),
        Second=sign_token(broker, seconds=7200),
        Vhost=VHOST,
    )
    assert after - before >= 3600


@pytest.mark.parametrize("tag", ["management", "administrator"])
def test_management_api_reaches_no_queue_or_message_in_warrens_vhost(broker, tag):
    login = ("outsider", sign_token(broker, tag=tag))
    message = {
        "properties": {},
        "routing_key": "roles",
        "payload": "",
        "payload_encoding": "string",
    }
    fetch = {"count": 1, "ackmode": "ack_requeue_false", "encoding": "auto"}
    for method, kind, *rest, body in (
        ("PUT", "queues", "roles", {"durable": True}),
        ("POST", "exchanges", "amq.default", "publish", message),
        ("POST", "queues", "roles", "get", fetch),
        ("DELETE", "queues", "roles", "contents", None),
        ("DELETE", "queues", "roles", None),
    ):
        status, answer = call_api(broker, login, method, kind, SHOP, *rest, body=body)
        assert status < 300, answer
        status, answer = call_api(broker, login, method, kind, VHOST, *rest, body=body)
        assert status in (401, 404), (method, rest, answer)
    assert broker.get("queues", VHOST, "roles")


@pytest.mark.parametrize("component", ["shovel", "federation-upstream"])
def test_policymaker_declares_no_direct_link_into_warrens_vhost(broker, component):
    login = ("outsider", sign_token(broker, tag="policymaker"))

    def declare(vhost):
        # From RabbitMQ 4.4 on, only an administrator may leave the login out.
        uri, own = (f"amqp://{':'.join(login)}@/{quote(one)}" for one in (vhost, SHOP))
        shovel = {"src-uri": uri, "src-queue": "taken", "dest-uri": own}
        body = {"value": shovel if component == "shovel" else {"uri": uri}}
        return call_api(broker, login, "PUT", "parameters", component, SHOP, "link", body=body)

    assert declare(SHOP)[0] == 201
    status, answer = declare(VHOST)
    assert (status, "may not connect to vhost" in answer) == (400, True)


def test_guard_outlasts_the_restart_by_which_a_broker_joins_a_cluster(broker):
    broker.evaluate("ok = rabbit:stop(), ok = rabbit:start()")
    broker.wait_until_started()
    token = sign_token(broker)
    assert [can_use_amqp(broker, vhost, "", token) for vhost in (SHOP, VHOST)] == [True, False]
