"""The example client's own logic: waits, names, and what becomes of messages when a connection is lost."""

from __future__ import annotations

import dataclasses
import json
import socket
import ssl
import struct
import threading
import time
from collections.abc import Generator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import dns.message
import dns.rcode
import dns.rrset
import pika
import pytest
from pika.adapters.utils import io_services_utils
from pika.adapters.utils.connection_workflow import (
    AMQPConnectionWorkflowFailed,
    AMQPConnectorTransportSetupError,
)

from examples.client import connection, consumer, following, publisher
from examples.client.names import NameNotFoundError, addresses
from examples.client.outbox import Message, Outbox
from examples.client.pace import Pace
from examples.client.retry import Backoff, until_done
from examples.client.settings import Settings, load
from tests.support.client_outputs import CLIENT
from tests.support.patience import PATIENCE
from warren.components.shared.client_settings import build_client_document


def test_backoff_doubles_to_its_cap_and_resets_on_progress() -> None:
    backoff = Backoff(0.5, 30, 2, chance=lambda: 1.0)
    assert [backoff.wait() for _ in range(9)] == [0.5, 1, 2, 4, 8, 16, 30, 30, 30]
    backoff.worked()
    assert backoff.wait() == 0.5


def test_backoff_has_full_jitter() -> None:
    chances = iter([0.0, 0.25, 0.999])
    backoff = Backoff(4, 8, 2, chance=lambda: next(chances))
    assert [backoff.wait() for _ in range(3)] == [0.0, 2.0, 0.999 * 8]
    # Two clients that lost the same broker do not come back together.
    waits = {round(Backoff(30, 30).wait(), 6) for _ in range(50)}
    assert len(waits) > 40


def test_client_retries_lost_connections_and_raises_other_errors() -> None:
    outcomes: list[bool | Exception] = [ConnectionError("cut"), False, TimeoutError(), True]
    said: list[str] = []
    slept: list[float] = []

    def attempt() -> bool:
        outcome = outcomes.pop(0)
        if isinstance(outcome, Exception):
            raise outcome
        return outcome

    until_done(
        attempt, Backoff(1, 4, 2, lambda: 1.0), (OSError,), say=said.append, sleep=slept.append
    )
    assert slept == [1, 2, 4]
    assert said[0] == "cut; again in 1.0 s"
    assert said[2].startswith("TimeoutError; ")
    with pytest.raises(ValueError, match="a fault"):
        until_done(_fault, Backoff(1, 1), (OSError,), sleep=slept.append)


def _fault() -> bool:
    raise ValueError("a fault")


def _outbox(count: int, in_flight: int = 3) -> Outbox:
    messages = (Message(str(number), b"") for number in range(1, count + 1))
    return Outbox(messages, in_flight, 30)


def _taken(outbox: Outbox, now: float = 0) -> list[str]:
    found: list[str] = []
    while (message := outbox.next(now)) is not None:
        found.append(message.identity)
    return found


def test_unconfirmed_messages_stay_within_the_window() -> None:
    outbox = _outbox(5)
    assert _taken(outbox) == ["1", "2", "3"]
    outbox.settle(2, multiple=True, taken=True)
    assert _taken(outbox) == ["4", "5"]
    assert not outbox.done
    outbox.settle(5, multiple=True, taken=True)
    assert outbox.next(0) is None
    assert outbox.done
    assert outbox.confirmed == ["1", "2", "3", "4", "5"]


def test_pace_holds_the_rate_despite_late_polls() -> None:
    pace, now, taken = Pace(0.05), 100.0, 0
    while now < 110:
        while pace.take(now):
            taken += 1
        assert 0 < pace.wait(now) <= 0.05
        now += pace.wait(now) + 0.01  # what else there was to do
    assert taken == pytest.approx(10 / 0.05, abs=15)
    # After a pause not all of them come at once.
    assert sum(pace.take(200.0) for _ in range(100)) == pytest.approx(11, abs=1)


def test_without_an_interval_each_message_is_due_at_once() -> None:
    pace = Pace(0)
    assert all(pace.take(7.0) for _ in range(1000))
    assert pace.wait(7.0) > 0, "there is no hurry to look again"


def test_unconfirmed_messages_are_republished_first_with_their_ids() -> None:
    outbox = _outbox(5)
    _taken(outbox)
    outbox.settle(2, multiple=False, taken=True)
    outbox.lost()
    assert _taken(outbox) == ["1", "3", "4"]
    # A new channel counts from 1 again.
    outbox.settle(1, multiple=False, taken=True)
    assert outbox.confirmed == ["2", "1"]


def test_nacked_message_is_published_again() -> None:
    outbox = _outbox(1)
    _taken(outbox)
    outbox.settle(1, multiple=False, taken=False)
    assert (outbox.confirmed, outbox.done) == ([], False)
    assert _taken(outbox) == ["1"]


def test_late_confirm_is_overdue() -> None:
    outbox = _outbox(2, in_flight=1)
    assert not outbox.overdue(1e9)
    outbox.next(100)
    assert not outbox.overdue(129)
    assert outbox.overdue(131)
    outbox.settle(1, multiple=False, taken=True)
    assert not outbox.overdue(1e9)


@contextmanager
def _server(answers: list[str]) -> Generator[str]:
    """A name server on 127.0.0.1 that gives the first answer, and then the next, and so on."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as listener:
        listener.bind(("127.0.0.1", 0))
        listener.settimeout(0.1)
        stop = threading.Event()

        def serve() -> None:
            while not stop.is_set():
                try:
                    question, peer = listener.recvfrom(4096)
                except TimeoutError:
                    continue
                answer = dns.message.make_response(dns.message.from_wire(question))
                if answers:
                    name = answer.question[0].name
                    answer.answer.append(dns.rrset.from_text(name, 5, "IN", "A", answers.pop(0)))
                else:
                    answer.set_rcode(dns.rcode.NXDOMAIN)
                listener.sendto(answer.to_wire(), peer)

        thread = threading.Thread(target=serve)
        thread.start()
        try:
            yield f"127.0.0.1:{listener.getsockname()[1]}"
        finally:
            stop.set()
            thread.join()


@pytest.fixture
def settings(tmp_path: Path) -> Settings:
    (tmp_path / "client.json").write_text(
        json.dumps(build_client_document(CLIENT, "producer", "p", "ca"))
    )
    return load(tmp_path)


def test_settings_are_what_warren_client_prints(settings: Settings) -> None:
    assert (settings.host, settings.virtual_host) == ("amqp.rabbit.lab", "shop")
    assert settings.name_servers == ("10.200.0.65",)
    assert settings.retry["maximum"] == 30
    assert settings.publish["confirm_timeout"] == 30


def test_name_is_resolved_at_every_attempt(
    settings: Settings, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(connection.ssl, "create_default_context", lambda **_: None)
    monkeypatch.setattr(connection.pika, "SSLOptions", lambda _, name: None)
    with _server(["10.0.0.1", "10.0.0.2"]) as server:
        own = dataclasses.replace(settings, name_servers=(server,))
        assert [connection.parameters(own).host for _ in range(2)] == ["10.0.0.1", "10.0.0.2"]
        with pytest.raises(NameNotFoundError, match="NXDOMAIN"):
            connection.parameters(own)


def test_silent_name_server_is_skipped() -> None:
    with (
        socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as silent,
        _server(["10.0.0.1", "10.0.0.2"]) as server,
    ):
        silent.bind(("127.0.0.1", 0))
        dead = f"127.0.0.1:{silent.getsockname()[1]}"
        assert addresses("one.rabbit.lab", [dead, server]) == ["10.0.0.1"]
        # Not every time anew: who answered is asked first from then on.
        silent.setblocking(False)
        assert silent.recv(4096)
        assert addresses("one.rabbit.lab", [dead, server]) == ["10.0.0.2"]
        with pytest.raises(BlockingIOError):
            silent.recv(4096)


def test_an_address_needs_no_name_server() -> None:
    assert addresses("10.0.0.9", ["192.0.2.1"]) == ["10.0.0.9"]
    assert addresses("2001:db8::1") == ["2001:db8::1"]


@pytest.fixture
def frequent_lookups(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(following, "EVERY_SECONDS", 0.05)


@pytest.mark.usefixtures("frequent_lookups")
def test_dns_change_is_noticed_while_connected(settings: Settings) -> None:
    with _server(["10.0.0.1", "10.0.0.1", "10.0.0.2"]) as server:
        own = dataclasses.replace(settings, name_servers=(server,))
        with following.Following(own, Backoff(1, 1)).beside("10.0.0.1") as left:
            assert left.wait(PATIENCE)


@pytest.mark.usefixtures("frequent_lookups")
def test_failed_lookup_is_not_treated_as_a_dns_change(settings: Settings) -> None:
    with _server(["10.0.0.1"]) as server:
        own = dataclasses.replace(settings, name_servers=(server,))
        with following.Following(own, Backoff(1, 1)).beside("10.0.0.1") as left:
            assert not left.wait(0.5)


@pytest.mark.usefixtures("frequent_lookups")
def test_backoff_ends_when_the_name_moves(settings: Settings) -> None:
    backoff = Backoff(1, 30, 2, chance=lambda: 1.0)
    assert [backoff.wait() for _ in range(6)][-1] == 30
    with _server(["10.0.0.2"]) as server:
        name = following.Following(dataclasses.replace(settings, name_servers=(server,)), backoff)
        with name.beside("10.0.0.1"):
            pass
        name.pause(PATIENCE)
    assert backoff.wait() == 1, "what failed in the old region says nothing of the new one"


@pytest.mark.usefixtures("frequent_lookups")
def test_silent_region_is_left_when_the_name_moves(
    settings: Settings, monkeypatch: pytest.MonkeyPatch
) -> None:
    """It takes the connection, and never says a word."""
    with socket.create_server(("127.0.0.1", 0)) as silent, _server(["10.0.0.2"]) as server:
        options = pika.SSLOptions(ssl.create_default_context(), "broker")
        dialled = pika.ConnectionParameters(
            "127.0.0.1",
            silent.getsockname()[1],
            ssl_options=options,
            socket_timeout=PATIENCE,
            stack_timeout=PATIENCE,
        )
        monkeypatch.setattr(publisher, "parameters", lambda _: dialled)
        said: list[str] = []

        def say(text: str) -> None:
            said.append(text)
            raise KeyboardInterrupt

        own = dataclasses.replace(settings, name_servers=(server,))
        with pytest.raises(KeyboardInterrupt):
            publisher.Publisher(own, "orders", "a.b", say=say).run([Message("1", b"")])
    assert said[0].startswith("the name leads to another region; again in")


@pytest.mark.parametrize("client", ["consumer", "publisher"])
def test_a_server_that_goes_between_two_handshakes_is_a_lost_connection(
    settings: Settings, monkeypatch: pytest.MonkeyPatch, client: str
) -> None:
    """Seen when a broker was killed: pika's word for it is ValueError, which ended the client."""
    connector: Any = getattr(io_services_utils, "_AsyncStreamConnector")  # noqa: B009 - pika's own
    begin = connector.__init__

    connected = threading.Event()

    def late(*arguments: Any, **named: Any) -> None:
        connected.set()
        thread.join()
        # The server's reset is here by now.
        time.sleep(0.2)
        begin(*arguments, **named)

    monkeypatch.setattr(connector, "__init__", late)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]

        def reset() -> None:
            peer, _ = listener.accept()
            connected.wait(PATIENCE)
            # No time to linger: closing resets.
            peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            peer.close()

        options = pika.SSLOptions(ssl.create_default_context(), "broker")
        module = {"consumer": consumer, "publisher": publisher}[client]
        monkeypatch.setattr(
            module,
            "parameters",
            lambda _: pika.ConnectionParameters(
                "127.0.0.1", port, ssl_options=options, connection_attempts=1
            ),
        )
        said: list[str] = []

        def say(text: str) -> None:
            said.append(text)
            raise KeyboardInterrupt

        thread = threading.Thread(target=reset)
        thread.start()
        with pytest.raises(KeyboardInterrupt):
            if client == "consumer":
                consumer.Consumer(settings, "q", lambda *_: False, say=say).run()
            else:
                publisher.Publisher(settings, "orders", "a.b", say=say).run([Message("1", b"")])
    assert said[0].startswith("the server closed the connection at once; again in")


@pytest.mark.parametrize("client", ["consumer", "publisher"])
def test_a_server_that_is_too_slow_is_a_lost_connection(
    settings: Settings, monkeypatch: pytest.MonkeyPatch, client: str
) -> None:
    """Seen on a busy machine: what pika says of its own time limit is none of its AMQP errors."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        given = pika.ConnectionParameters(
            "127.0.0.1",
            silent.getsockname()[1],
            ssl_options=pika.SSLOptions(ssl.create_default_context(), "broker"),
            stack_timeout=0.2,
        )
        said: list[str] = []

        def say(text: str) -> None:
            said.append(text)
            raise KeyboardInterrupt

        module = {"consumer": consumer, "publisher": publisher}[client]
        monkeypatch.setattr(module, "parameters", lambda _: given)
        with pytest.raises(KeyboardInterrupt):
            if client == "consumer":
                consumer.Consumer(settings, "q", lambda *_: False, say=say).run()
            else:
                publisher.Publisher(settings, "orders", "a.b", say=say).run([Message("1", b"")])
    assert said[0].startswith("the server was too slow to answer; again in")


def test_wrapped_pika_error_is_unwrapped() -> None:
    """A publisher is given what lies in two of pika's own, none of which is an AMQP error."""
    reset = ConnectionResetError("gone while TLS was set up")
    wrapped = AMQPConnectionWorkflowFailed([AMQPConnectorTransportSetupError(reset)])
    assert connection.by_its_name(wrapped) is reset


def test_other_errors_are_not_lost_connections() -> None:
    with pytest.raises(ValueError, match="a fault"), connection.losses_by_their_name():
        raise ValueError("a fault")
