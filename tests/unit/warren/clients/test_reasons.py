"""Who did not answer, for how long, and what to do: said in words, for every way not to answer.

Real sockets on the loopback interface, and the real clients.
"""

from __future__ import annotations

import json
import re
import socket
import ssl
import time
from contextlib import closing
from pathlib import Path

import pytest
import urllib3.util.connection

from tests.support.addresses import (
    HERE,
    ApiCluster,
    Failure,
    Unanswered,
    make_cluster,
    module,
)
from tests.support.faulty_servers import REPRESENTATION, answering, certificates
from tests.support.patience import PATIENCE
from warren.clients import pools


def failure(port: int, host: str = HERE, scheme: str = "http", ca: str = "") -> str:
    """What a region's status would say of the API at the port."""
    asked = make_cluster(f"{scheme}://{host}:{port}", ca=ca)
    with pytest.raises(Unanswered) as refused:
        ask(asked)
    told = str(refused.value)
    assert not REPRESENTATION.search(told), told
    assert f"{scheme}://{host}:{port}" in told, "which server"
    assert told.endswith((".", "?")), "a remedy, in a sentence"
    assert "\n" not in told
    return told


def ask(cluster: ApiCluster) -> None:
    cluster.request("GET", "/version")


@pytest.fixture
def short_timeouts(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "CONNECT_SECONDS", 1.0)
    monkeypatch.setattr(module, "READ_SECONDS", 1.0)
    monkeypatch.setattr(pools, "HANDSHAKE_SECONDS", 2.0)


@pytest.fixture
def connect_timeouts(monkeypatch):
    """The time limit of each attempt to connect."""
    limits, connect = [], urllib3.util.connection.create_connection

    def record_attempt(address, timeout, **options):
        limits.append(timeout)
        return connect(address, timeout, **options)

    monkeypatch.setattr(urllib3.util.connection, "create_connection", record_attempt)
    return limits


def test_refused_connection_is_reported() -> None:
    with closing(socket.create_server((HERE, 0))) as free:
        port = free.getsockname()[1]
    assert "refused the connection" in failure(port)


@pytest.mark.usefixtures("short_timeouts")
def test_dropped_packets_are_reported_as_a_timeout(black_hole, connect_timeouts):
    assert "did not answer within 1 s. Check that the cluster is running" in failure(black_hole)
    assert connect_timeouts == [1]


@pytest.mark.usefixtures("short_timeouts")
def test_unanswered_request_is_reported() -> None:
    port = answering(lambda connection: time.sleep(PATIENCE))
    assert "accepted the request, but did not answer within 1 s" in failure(port)


@pytest.mark.usefixtures("short_timeouts")
def test_stalled_tls_handshake_is_reported() -> None:
    port = answering(lambda connection: time.sleep(PATIENCE))
    told = failure(port, scheme="https")
    assert (
        "accepted the connection, but did not finish the TLS handshake within 2 s. It may be overloaded"
        in told
    )


def test_slow_tls_handshake_is_awaited(tmp_path, monkeypatch):
    """Longer than packets that vanish are: the kernel took the connection, so somebody is there."""
    monkeypatch.setattr(module, "CONNECT_SECONDS", 1.0)
    trusted, served = certificates(tmp_path, "")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(served)

    def answer(connection: socket.socket) -> None:
        time.sleep(1.4)
        with context.wrap_socket(connection, server_side=True) as wrapped:
            wrapped.recv(4096)
            wrapped.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")

    ask(make_cluster(f"https://{HERE}:{answering(answer)}", ca=trusted))


def test_unresolvable_host_is_reported() -> None:
    # RFC 6761: names under .invalid never have one.
    assert "its host name has no address" in failure(6443, "api.nowhere.invalid")


def test_closed_connection_is_reported() -> None:
    assert "closed the connection without an answer" in failure(answering(lambda c: c.close()))


def test_non_http_server_is_reported() -> None:
    def answer(connection: socket.socket) -> None:
        connection.recv(1024)
        connection.sendall(b"AMQP\x00\x00\x09\x01\r\n\r\n")
        connection.close()

    told = failure(answering(answer))
    assert "does not speak HTTP" in told or "closed the connection" in told


def test_non_tls_server_is_reported() -> None:
    def answer(connection: socket.socket) -> None:
        connection.recv(1024)
        connection.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")

    assert "does not speak TLS" in failure(answering(answer), scheme="https")


@pytest.mark.parametrize(
    ("fault", "told"),
    [
        ("another authority", "its certificate is not signed by the configured CA"),
        ("another name", "its certificate is for another"),
        ("expired", "its certificate has expired"),
    ],
)
def test_untrusted_certificate_is_reported_with_its_cause(
    tmp_path: Path, fault: str, told: str
) -> None:
    trusted, served = certificates(tmp_path, fault)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(served)

    def answer(connection: socket.socket) -> None:
        try:
            context.wrap_socket(connection, server_side=True)
        except OSError:
            return

    port = answering(answer)
    assert told in failure(port, scheme="https", ca=trusted)


@pytest.mark.parametrize(
    ("status", "told"),
    [
        (401, "rejected the credentials (401). Log in again"),
        (403, "denied access (403)"),
        (429, "is rate limiting requests (429)"),
        (500, "has an internal error (500)"),
        (503, "has an internal error (503)"),
    ],
)
def test_error_status_is_reported_with_a_remedy(status: int, told: str) -> None:
    body = json.dumps({"kind": "Status", "reason": "X", "message": "why it is so"})

    def answer(connection: socket.socket) -> None:
        connection.recv(4096)
        head = f"HTTP/1.1 {status} X\r\nContent-Length: {len(body)}\r\nConnection: close\r\n\r\n"
        connection.sendall((head + body).encode())
        connection.close()

    cluster = make_cluster(f"http://{HERE}:{answering(answer)}")
    with pytest.raises(Failure) as refused:
        cluster.check_reachable(attempts=1)
    assert told in str(refused.value)
    assert not REPRESENTATION.search(str(refused.value))


@pytest.mark.usefixtures("short_timeouts")
def test_retries_are_bounded_and_announced(black_hole, connect_timeouts):
    said: list[str] = []
    asked = make_cluster(f"http://{HERE}:{black_hole}")
    with pytest.raises(Failure, match=r"did not answer within 1 s, three times"):
        asked.check_reachable(attempts=3, progress=said.append)
    assert connect_timeouts == [1, 1, 1]
    assert len(said) == 1
    assert re.search(r"did not answer within 1 s; retrying twice, for at most 6 s", said[0])


def test_missing_credential_plugin_is_reported() -> None:
    user = {
        "exec": {
            "apiVersion": "client.authentication.k8s.io/v1beta1",
            "command": "no-such-login",
            "args": ["get-token"],
        }
    }
    with pytest.raises(Failure, match=r"'no-such-login'.*not on PATH"):
        make_cluster(f"http://{HERE}:1", user=user)


def test_reachability_check_has_a_shorter_timeout_than_reads(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """An API that takes connections and says nothing kept `status` waiting for 30 s."""
    assert module.CHECK_SECONDS <= 10 < module.READ_SECONDS
    monkeypatch.setattr(module, "CHECK_SECONDS", 1.0)
    monkeypatch.setattr(module, "READ_SECONDS", PATIENCE)
    port = answering(lambda connection: time.sleep(PATIENCE))
    asked = make_cluster(f"http://{HERE}:{port}")
    with pytest.raises(Failure, match="did not answer within 1 s"):
        asked.check_reachable(attempts=1)
