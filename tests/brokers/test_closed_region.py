"""To an application, a closed region is a broker that is down: its connection ends without a refusal."""

from __future__ import annotations

import socket

import pika
import pytest

from tests.brokers.broker import HOST
from tests.brokers.regions import run_regions
from tests.brokers.waiting import SECONDS, wait_until
from tests.support.stream_client import StreamClient

_MQTT_CONNECT = b"\x10\x17\x00\x04MQTT\x04\xc2\x00\x3c\x00\x01c\x00\x03app\x00\x03app"
_STOMP_CONNECT = b"CONNECT\naccept-version:1.2\nhost:/\nlogin:app\npasscode:app\n\n\0"
_COUNT_CONNECTIONS = 'length(rabbit_connection_tracking:list_of_user(<<"app">>))'
# The watchdog has not looked at the connections yet when the publish comes.
_EXPIRE_LEASE = """
sys:suspend(warren_watchdog), warren_watchdog_access:admit(true, none, [<<"guest">>])
"""


@pytest.fixture(scope="module", params=[False, True], ids=["limits", "watchdog"])
def regions(request, tmp_path_factory):
    def prepare(region) -> None:
        region.broker.has_watchdog = request.param

    with run_regions(tmp_path_factory.mktemp("closed"), prepare=prepare, east=1, west=1) as made:
        made.primary.put("users", "app", password="app", tags="management")
        made.primary.put("permissions", "/", "app", configure=".*", write=".*", read=".*")
        wait_until(lambda: made.standby.get("permissions", "/", "app"))
        yield made


def read_answer(region, protocol: str, request: bytes) -> bytes:
    with socket.create_connection((HOST, region.broker.ports[protocol]), SECONDS) as connection:
        connection.sendall(request)
        return connection.recv(4096)


def connect_by_amqp(region, user: str, password: str) -> None:
    parameters = region.broker.describe_client()
    parameters.credentials = pika.PlainCredentials(user, password)
    pika.BlockingConnection(parameters).close()


@pytest.mark.parametrize(
    ("protocol", "login", "welcome"),
    [("mqtt", _MQTT_CONNECT, b"\x20\x02\x00\x00"), ("stomp", _STOMP_CONNECT, b"CONNECTED")],
    ids=["mqtt", "stomp"],
)
def test_login_gets_no_answer(regions, protocol, login, welcome):
    assert read_answer(regions.primary, protocol, login).startswith(welcome)
    assert read_answer(regions.standby, protocol, login) == b""


def test_amqp_connection_ends_after_its_login(regions):
    connect_by_amqp(regions.primary, "app", "app")
    with pytest.raises(pika.exceptions.ProbableAccessDeniedError, match="StreamLostError"):
        connect_by_amqp(regions.standby, "app", "app")


def test_stream_connection_ends_after_its_login(regions):
    with pytest.raises(AssertionError, match=r"\('Open', b''\)"):
        StreamClient(regions.standby, ("/", "app", "app"))


def test_wrong_password_is_refused_as_such(regions):
    with pytest.raises(pika.exceptions.ProbableAuthenticationError, match="403"):
        connect_by_amqp(regions.standby, "app", "wrong")


def test_administrators_and_the_management_api_get_in(regions):
    connect_by_amqp(regions.standby, "guest", "guest")
    status, answer = regions.standby.request("GET", "whoami", user="app")
    assert (status, answer["name"]) == (200, "app")


def test_limit_that_is_no_fence_is_refused_as_in_plain_rabbitmq(regions):
    regions.primary.put("users", "barred", password="barred", tags="administrator")
    regions.primary.put("user-limits", "barred", "max-connections", value=0)
    with pytest.raises(pika.exceptions.ProbableAccessDeniedError, match="connection limit"):
        connect_by_amqp(regions.primary, "barred", "barred")


def connect_by_stomp(region) -> socket.socket:
    connection = socket.create_connection((HOST, region.broker.ports["stomp"]), SECONDS)
    connection.sendall(_STOMP_CONNECT)
    assert connection.recv(4096).startswith(b"CONNECTED")
    return connection


def test_open_stomp_connections_end_without_an_error_frame(regions):
    old = regions.primary
    wait_until(lambda: not old.evaluate(_COUNT_CONNECTIONS))
    with connect_by_stomp(old) as idle, connect_by_stomp(old) as publisher:
        wait_until(lambda: old.evaluate(_COUNT_CONNECTIONS) == 2)
        if old.broker.has_watchdog:
            old.evaluate(_EXPIRE_LEASE)
            publisher.sendall(b"SEND\ndestination:/topic/late\n\nbody\0")
            assert publisher.recv(4096) == b""
            old.evaluate("sys:resume(warren_watchdog)")
        regions.switch_over()
        old.close_connections("app")
        assert (idle.recv(4096), publisher.recv(4096)) == (b"", b"")
    wait_until(lambda: not old.evaluate(_COUNT_CONNECTIONS))
