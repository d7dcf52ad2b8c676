"""The fence inside the brokers holds for every protocol and for OAuth 2, and without the agents."""

from __future__ import annotations

import asyncio
import contextlib
import socket
import ssl

import pytest
from rstream import AMQPMessage

from tests.lab.automatic.estate import STREAM, WITNESS, Voters, is_confirmed
from tests.lab.messaging import EXCHANGE, VHOST
from tests.lab.protocols import (
    ENDED,
    assert_ends_stream_login,
    connecting_device,
    make_stream_producer,
)
from tests.lab.replication.estate import USER
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE
from warren.components.settings.models.links.replication import VHOST as OWN_VHOST

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


class StompClient:
    """Speaks STOMP itself, since stomp.py 9.0 overlooks the end of a TLS connection."""

    def __init__(self, estate: Voters, region: str) -> None:
        where = estate.describe_client(region, "stomps")
        self._socket = ssl.create_default_context(cadata=estate.outputs.ca).wrap_socket(
            socket.create_connection((where["host"], where["port"]), PATIENCE),
            server_hostname=where["host"],
        )
        login = f"login:{USER}\npasscode:{estate.outputs.users[USER]}"
        answer = self._exchange_frames(f"CONNECT\naccept-version:1.2\nhost:{VHOST}\n{login}\n\n")
        self.is_admitted = answer.startswith(b"CONNECTED")

    def _exchange_frames(self, frame: str) -> bytes:
        """Returns the broker's answer, which is empty if the connection has ended."""
        answer = b""
        with contextlib.suppress(ConnectionError, ssl.SSLError):
            self._socket.sendall(f"{frame}\0".encode())
            while b"\0" not in answer and (chunk := self._socket.recv(4096)):
                answer += chunk
        return answer.lstrip()

    def is_confirmed(self) -> bool:
        frame = f"SEND\ndestination:/exchange/{EXCHANGE}/a.b\nreceipt:sent\n\nstomp"
        return self._exchange_frames(frame).startswith(b"RECEIPT")


def test_the_witness_has_nothing_of_applications(voters):
    assert [item["name"] for item in voters.get(WITNESS, "vhosts")] == [OWN_VHOST]
    assert USER not in {item["name"] for item in voters.get(WITNESS, "users")}
    assert voters.status_now()["regions"][WITNESS]["role"] == "witness"
    assert (
        voters.attempt("failover", "--to", WITNESS, "--lost", voters.sides()[0], "--yes").returncode
        == 2
    )


def test_a_primary_with_frozen_agents_stops_confirming_to_stomp_and_oauth_clients(voters):
    primary, standby = voters.sides()
    token = voters.issue_token()
    assert not voters.accepts(standby, "anybody", token)
    assert not StompClient(voters, standby).is_admitted
    by_stomp = StompClient(voters, primary)
    with voters.channel(primary, "anybody", token) as by_token:
        assert by_stomp.is_confirmed()
        assert is_confirmed(by_token)

        voters.faults.freeze_agents(primary)
        poll_until(lambda: not is_confirmed(by_token) or voters.accepts(standby))
        assert not is_confirmed(by_token)
    poll_until(lambda: voters.accepts(standby, "anybody", token))
    assert not by_stomp.is_confirmed()
    assert not voters.accepts(primary, "anybody", token)
    assert not StompClient(voters, primary).is_admitted
    assert StompClient(voters, standby).is_confirmed()


def test_a_connection_that_hangs_is_killed_and_no_longer_counted(voters):
    primary, standby = voters.sides()
    own = f'rabbit_connection_tracking:list_of_user(<<"{USER}">>)'
    with voters.channel(primary) as channel:
        assert is_confirmed(channel)
        suspend = f"[sys:suspend(element(6, Connection)) || Connection <- {own}]."
        poll_until(lambda: "[ok" in voters.ctl(primary, "eval", suspend))
        voters.faults.freeze_agents(primary)
        poll_until(lambda: voters.accepts(standby))
        assert not is_confirmed(channel)
    voters.settle()
    poll_until(lambda: voters.role(primary).get("connections") == 0, lambda: voters.role(primary))


def publish_to_stream(voters: Voters, region: str, then=None) -> None:
    """Waits for one confirm; with `then`, calls that, and waits until the region ends the connection."""

    async def publish() -> None:
        ended = asyncio.Event()
        where = voters.describe_client(region, "streams")
        producer = make_stream_producer(
            where, voters.outputs.ca, on_close_handler=lambda _: ended.set()
        )
        await producer.start()
        await producer.send_wait(STREAM, AMQPMessage(body=b"21.5"), timeout=int(PATIENCE))
        if then is None:
            await producer.close()
        else:
            await asyncio.to_thread(then)
            await ended.wait()

    asyncio.run(asyncio.wait_for(publish(), 2 * PATIENCE))


def test_a_primary_with_frozen_agents_ends_and_refuses_mqtt_and_stream_clients(voters):
    primary, standby = voters.sides()

    def connect_device(region: str):
        return connecting_device(voters.describe_client(region, "mqtts"), voters.outputs.ca)

    def freeze_until_replaced() -> None:
        voters.faults.freeze_agents(primary)
        poll_until(lambda: voters.accepts(standby))

    with connect_device(primary) as (device, answer):
        assert answer == "Success"
        publish_to_stream(voters, primary, then=freeze_until_replaced)
        poll_until(lambda: not device.is_connected())
    with connect_device(primary) as (_, answer):
        assert answer == ENDED
    assert_ends_stream_login(voters.describe_client(primary, "streams"), voters.outputs.ca)
    with connect_device(standby) as (_, answer):
        assert answer == "Success"
    publish_to_stream(voters, standby)
