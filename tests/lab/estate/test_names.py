"""The stack's own name servers, asked from the lab's bridge as clients do, and the client that follows."""

from __future__ import annotations

import json
import subprocess
import sys
import threading
import time
from pathlib import Path

import dns.exception
import dns.query
import dns.rcode
import pytest

from tests.lab.conftest import ROOT, warren
from tests.lab.dev_stack import EMBEDDED
from tests.lab.kube import region_cluster
from tests.lab.messaging import Estate
from tests.lab.names import Ask, name_server_addresses, query_dns
from warren.clients.objects import ObjectRef
from warren.lab.api import Lab

pytestmark = pytest.mark.lab
WAYS: tuple[Ask, ...] = (dns.query.udp, dns.query.tcp)


def _all_names(estate: Estate, server: str) -> None:
    domain = estate.outputs.domain
    hosts = {f"{name}.{domain}": item.host for name, item in estate.outputs.regions.items()}
    hosts[f"amqp.{domain}"] = estate.outputs.regions[estate.outputs.primary].host
    for way in WAYS:
        for name, host in hosts.items():
            assert query_dns(server, name, way) == (dns.rcode.NOERROR, {host: 5}), (server, name)
        assert query_dns(server, f"nobody.{domain}", way)[0] == dns.rcode.NXDOMAIN
        assert query_dns(server, "example.com", way)[0] == dns.rcode.REFUSED


def test_each_name_server_resolves_all_names_over_udp_and_tcp(estate: Estate) -> None:
    known = name_server_addresses(estate)
    assert estate.outputs.client is not None
    assert sorted(estate.outputs.client.name_servers) == sorted(known.values())
    for server in known.values():
        _all_names(estate, server)


@pytest.mark.parametrize(("region", "other"), [("east", "west"), ("west", "east")])
def test_name_server_answers_while_the_other_region_is_cut_off(
    estate: Estate, lab: Lab, region: str, other: str
) -> None:
    known = name_server_addresses(estate)
    lab.cut(other)
    try:
        _all_names(estate, known[region])
        with pytest.raises(dns.exception.Timeout):
            query_dns(known[other], f"amqp.{estate.outputs.domain}", dns.query.udp)
    finally:
        lab.heal(other)


def _client(what: str, settings: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-m", "examples.client", what, "--settings", str(settings), *arguments],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
        timeout=180,
    )


def _settings(directory: Path, user: str, *arguments: str) -> Path:
    done = warren("client", "--user", user, "--json", "--show-secrets", *EMBEDDED, *arguments)
    assert done.returncode == 0, done.stderr
    file = directory / f"{user}.json"
    file.write_text(done.stdout)
    return file


def test_the_client_publishes_and_consumes_by_the_global_name(
    drained_stack: Estate, tmp_path: Path
) -> None:
    sent = _client("publish", _settings(tmp_path, "producer"), "--count", "300")
    assert sent.returncode == 0, sent.stderr
    assert "300 confirmed" in sent.stdout
    assert f"connected to {drained_stack.outputs.regions['east'].host}" in sent.stderr
    read = _client("consume", _settings(tmp_path, "consumer"), "--count", "300")
    assert read.returncode == 0, read.stderr
    assert len({line.split()[0] for line in read.stdout.splitlines()}) == 300


def test_user_secret_works_as_client_settings(drained_stack: Estate, tmp_path: Path) -> None:
    import base64

    secret = ObjectRef("v1", "Secret", drained_stack.outputs.namespace, "rabbitmq-user-producer")
    live = region_cluster(drained_stack, "west").get(secret)
    assert live is not None
    text = base64.b64decode(live["data"]["client.json"]).decode()
    (tmp_path / "client.json").write_text(text)
    assert json.loads(text)["host"] == f"amqp.{drained_stack.outputs.domain}"
    assert _client("publish", tmp_path, "--count", "3").returncode == 0


def test_the_client_comes_back_after_a_cut_and_nothing_is_lost(
    drained_stack: Estate, lab: Lab, tmp_path: Path
) -> None:
    file = _settings(tmp_path, "producer")
    quick = json.loads(file.read_text())
    quick["publish"]["confirm_timeout"] = 5
    file.write_text(json.dumps(quick))
    done: list[subprocess.CompletedProcess[str]] = []
    thread = threading.Thread(
        target=lambda: done.append(_client("publish", file, "--count", "200", "--interval", "0.05"))
    )
    thread.start()
    time.sleep(4)
    lab.cut("east")
    try:
        time.sleep(12)
    finally:
        lab.heal("east")
    thread.join(120)
    assert done, "the client did not end"
    assert "200 confirmed" in done[0].stdout, done[0].stderr
    assert "a confirm is late" in done[0].stderr
    assert done[0].stderr.count("connected to") >= 2
