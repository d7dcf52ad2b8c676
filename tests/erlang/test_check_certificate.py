"""The check of `broker.certificate` (`check_certificate.escript`)."""

from __future__ import annotations

import datetime
from pathlib import Path

import pytest

from tests.erlang.toolchain import Erlang
from warren.components.rabbitmq.broker.own_certificate import SCRIPT
from warren.components.shared.kubernetes import LOW_CPU_FLAGS
from warren.lab.pki import CertificateAuthority


@pytest.mark.parametrize(
    ("case", "said"),
    [
        ("private CA", ""),
        ("public CA", ""),
        ("missing", "is missing"),
        ("other name", "has no certificate for mq.example.com"),
        ("other CA", "from another CA"),
        ("other key", "does not work for TLS"),
        ("expired", "has expired"),
    ],
)
def test_certificate_check_names_what_clients_would_refuse(
    erlang: Erlang, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, case: str, said: str
) -> None:
    own, other = (CertificateAuthority(tmp_path / name, name) for name in ("own", "other"))
    if case == "expired":
        monkeypatch.setattr("warren.lab.pki.LIFETIME", datetime.timedelta(minutes=-1))
    certificate, key = own.issue(
        "a", "a", names=["example.org" if case == "other name" else "*.example.com"]
    )
    if case == "other key":
        _, key = own.issue("b", "b")
    files = (
        {}
        if case == "missing"
        else {"tls.crt": certificate.read_text(), "tls.key": key.read_text()}
    )
    ca = (
        ""
        if case == "public CA"
        else (other if case == "other CA" else own).certificate_file.read_text()
    )
    with erlang.workspace({"check": SCRIPT.read_text("utf-8"), **files}) as space:
        done = space.run(
            f'ERL_FLAGS="{LOW_CPU_FLAGS}" escript check mine . "$1" mq.example.com', ca
        )
    assert said in done.output
    assert done.code == len(done.output.splitlines()) == bool(said), done.output
