"""Servers on the loopback interface that fail in a chosen way."""

from __future__ import annotations

import datetime
import ipaddress
import re
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path

import pytest

from tests.support.addresses import HERE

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
