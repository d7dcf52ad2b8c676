"""Who did not answer, for how long, and what to do: said in words, for every way not to answer.

Real sockets on the loopback interface, and the real clients.
"""

from __future__ import annotations

import datetime
import ipaddress
import json
import re
import socket
import ssl
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path

import pytest

from tests.unit.clients.addresses import (
    HERE,
    ApiCluster,
    Failure,
    Unanswered,
    make_cluster,
    module,
)
from warren.clients import handshakes

REPRESENTATION = re.compile(
    r"0x[0-9a-f]{6}|<\w+[ .(]|Errno|\w+(Error|Exception)\b|urllib3|_ssl\.c|object at|HTTPSConnection"
    r"|\('|\(b'|\bNone\b"
)
"""What a person should never have to read."""


def answering(answer: Callable[[socket.socket], None]) -> int:
    """A port of the loopback interface where each connection is given to `answer`."""
    listener = socket.create_server((HERE, 0))

    def serve() -> None:
        while True:
            connection, _ = listener.accept()
            threading.Thread(target=answer, args=(connection,), daemon=True).start()

    threading.Thread(target=serve, daemon=True).start()
    return listener.getsockname()[1]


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
    monkeypatch.setattr(handshakes, "HANDSHAKE_SECONDS", 2.0)


def test_refused_connection_is_reported() -> None:
    with closing(socket.create_server((HERE, 0))) as free:
        port = free.getsockname()[1]
    assert "refused the connection" in failure(port)


@pytest.fixture
def black_hole() -> Iterator[int]:
    """A port whose packets vanish: its queue of connections is full, and Linux drops what comes."""
    with closing(socket.socket()) as listener:
        listener.bind((HERE, 0))
        listener.listen(0)
        port = listener.getsockname()[1]
        waiting = [socket.socket() for _ in range(4)]
        for item in waiting:
            item.setblocking(False)
            item.connect_ex((HERE, port))
        time.sleep(0.2)
        yield port
        for item in waiting:
            item.close()


@pytest.mark.usefixtures("short_timeouts")
def test_dropped_packets_are_reported_as_a_timeout(black_hole: int) -> None:
    start = time.monotonic()
    assert "did not answer within 1 s. Check that the cluster is running" in failure(black_hole)
    assert time.monotonic() - start < 4


@pytest.mark.usefixtures("short_timeouts")
def test_unanswered_request_is_reported() -> None:
    port = answering(lambda connection: time.sleep(30))
    assert "accepted the request, but did not answer within 1 s" in failure(port)


@pytest.mark.usefixtures("short_timeouts")
def test_stalled_tls_handshake_is_reported() -> None:
    port = answering(lambda connection: time.sleep(30))
    told = failure(port, scheme="https")
    assert (
        "accepted the connection, but did not finish the TLS handshake within 2 s. It may be overloaded"
        in told
    )


@pytest.mark.usefixtures("short_timeouts")
def test_slow_tls_handshake_is_awaited(tmp_path: Path) -> None:
    """Longer than packets that vanish are: the kernel took the connection, so somebody is there."""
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


def certificates(directory: Path, fault: str) -> tuple[str, Path]:
    """A CA to trust (PEM), and a file with a server's certificate and key that has the fault."""
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec
    from cryptography.x509.oid import NameOID

    now = datetime.datetime.now(datetime.UTC)

    def name(text: str) -> x509.Name:
        return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, text)])

    def authority(text: str) -> tuple[x509.Certificate, ec.EllipticCurvePrivateKey]:
        key = ec.generate_private_key(ec.SECP256R1())
        identity = x509.SubjectKeyIdentifier.from_public_key(key.public_key())
        builder = x509.CertificateBuilder().subject_name(name(text)).issuer_name(name(text))
        builder = builder.public_key(key.public_key()).serial_number(x509.random_serial_number())
        builder = builder.not_valid_before(now - datetime.timedelta(days=2))
        builder = builder.not_valid_after(now + datetime.timedelta(days=2))
        builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=None), True)
        builder = builder.add_extension(identity, False)
        return builder.sign(key, hashes.SHA256()), key

    trusted, trusted_key = authority("trusted")
    other, other_key = authority("other")
    issuer, issuer_key = (
        (other, other_key) if fault == "another authority" else (trusted, trusted_key)
    )
    key = ec.generate_private_key(ec.SECP256R1())
    host = "192.0.2.9" if fault == "another name" else HERE
    end = now - datetime.timedelta(days=1) if fault == "expired" else now + datetime.timedelta(1)
    builder = x509.CertificateBuilder().subject_name(name("server")).issuer_name(issuer.subject)
    builder = builder.public_key(key.public_key()).serial_number(x509.random_serial_number())
    builder = builder.not_valid_before(now - datetime.timedelta(days=2)).not_valid_after(end)
    names = x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address(host))])
    issued_by = x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer_key.public_key())
    builder = builder.add_extension(names, False).add_extension(issued_by, False)
    certificate = builder.sign(issuer_key, hashes.SHA256())
    served = directory / "served.pem"
    pem = serialization.Encoding.PEM
    served.write_bytes(
        certificate.public_bytes(pem)
        + key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    )
    return trusted.public_bytes(pem).decode(), served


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
def test_retries_are_bounded_and_announced(black_hole: int) -> None:
    said: list[str] = []
    # Made before the clock runs: it loads the Kubernetes client.
    asked = make_cluster(f"http://{HERE}:{black_hole}")
    start = time.monotonic()
    with pytest.raises(Failure, match=r"did not answer within 1 s, three times"):
        asked.check_reachable(attempts=3, progress=said.append)
    assert time.monotonic() - start < 3 * 1 + 2 + 2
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
    port = answering(lambda connection: time.sleep(30))
    asked = make_cluster(f"http://{HERE}:{port}")
    start = time.monotonic()
    with pytest.raises(Failure, match="did not answer within 1 s"):
        asked.check_reachable(attempts=1)
    assert time.monotonic() - start < 4
