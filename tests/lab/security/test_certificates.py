"""New certificates reach running brokers: nobody wants a rolling restart on the day they expire."""

from __future__ import annotations

import hashlib
import socket
import ssl
import time
from pathlib import Path
from typing import Any

import pytest

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, write_changed_project
from tests.lab.kube import region_cluster, run_in_broker
from tests.lab.messaging import Estate, publishing_at_rate
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE

pytestmark = pytest.mark.lab

"""The kubelet renews mounted secrets within its sync period, and Erlang keeps a file for two minutes."""


def _presented(estate: Estate, region: str) -> str:
    """Fingerprint of the certificate that the region's load balancer presents, verified against the CA."""
    spec = estate.outputs.regions[region]
    context = ssl.create_default_context(cadata=estate.outputs.ca)
    with (
        socket.create_connection((spec.host, spec.port), timeout=5) as plain,
        context.wrap_socket(plain, server_hostname=spec.server_name) as secure,
    ):
        found = secure.getpeercert(binary_form=True)
    assert found is not None
    return hashlib.sha256(found).hexdigest()


def _pods(estate: Estate, region: str) -> dict[str, tuple[str, int]]:
    """The brokers' identities and restarts."""
    path = f"/api/v1/namespaces/{estate.outputs.namespace}/pods"
    return {
        item["metadata"]["name"]: (
            item["metadata"]["uid"],
            item["status"]["containerStatuses"][0]["restartCount"],
        )
        for item in region_cluster(estate, region).request("GET", path)["items"]
        if item["metadata"]["labels"].get("app.kubernetes.io/component") == "broker"
    }


def test_renewed_certificates_are_served_without_a_restart(
    drained_stack: Estate, tmp_path: Path
) -> None:
    regions = ("east", "west")
    pods = {region: _pods(drained_stack, region) for region in regions}
    old = {region: _presented(drained_stack, region) for region in regions}
    assert all(len(found) == 3 for found in pods.values())

    def renewed(config: dict[str, Any]) -> None:
        config["warren:tls"] = {"certificate_validity": "400d"}

    try:
        done = warren("up", *EMBEDDED, cwd=write_changed_project(tmp_path, renewed))
        assert done.returncode == 0, done.stderr[-2000:]
        # Each connection may meet another broker: several in a row must present something new.
        end, new = time.monotonic() + PATIENCE, 0
        while new < 6 and time.monotonic() < end:
            fresh = all(_presented(drained_stack, region) != old[region] for region in regions)
            new = new + 1 if fresh else 0
            time.sleep(0.2 if fresh else 2)
        assert new == 6, f"the old certificate was still presented after {PATIENCE} s"
        assert {region: _pods(drained_stack, region) for region in regions} == pods
        ledger = drained_stack.publish("renewed", 50)
        assert set(drained_stack.read("west", set(ledger.confirmed))) >= set(ledger.confirmed)
    finally:
        done = warren("up", *EMBEDDED)
        assert done.returncode == 0, done.stderr[-2000:]


LINK = "/etc/rabbitmq-links/east.west.1.crt"
"""West's certificate for its link, as its brokers have it."""


RATE = 1000
"""Messages a second during the renewal, if the brokers take so many."""


def _of_link(estate: Estate) -> set[str]:
    """What the link's connections in east were let in by: the spans of their certificates."""
    told = run_in_broker(
        estate,
        "east",
        *["rabbitmqctl", "--quiet", "list_connections", "user", "peer_cert_validity"],
    )
    rows = (line.split("\t") for line in told.splitlines())
    return {row[1] for row in rows if row[0] == "link:east.west:1"}


@pytest.mark.soak
def test_link_certificate_renewal_under_load_loses_no_message(
    drained_stack: Estate, tmp_path: Path
) -> None:
    """A connection lives on by the certificate it began with; whenever it begins anew, by the new one."""
    regions = ("east", "west")
    pods = {region: _pods(drained_stack, region) for region in regions}
    old, file = _of_link(drained_stack), run_in_broker(drained_stack, "west", "cat", LINK)
    assert old

    def renewed(config: dict[str, Any]) -> None:
        config["warren:tls"] = {"link_validity": "200d"}

    def dialled_anew() -> bool:
        """By the new one, once Erlang has forgotten the old: it keeps a file for two minutes."""
        user = "link:east.west:1"
        if (now := _of_link(drained_stack)) and not now & old:
            return True
        run_in_broker(
            drained_stack, "east", "rabbitmqctl", "close_all_user_connections", user, "renewed"
        )
        time.sleep(10)
        return False

    try:
        with publishing_at_rate(drained_stack, f"leaf{int(time.time())}", RATE) as sent:
            done = warren("up", *EMBEDDED, cwd=write_changed_project(tmp_path, renewed))
            assert done.returncode == 0, done.stderr[-2000:]
            poll_until(lambda: run_in_broker(drained_stack, "west", "cat", LINK) != file)
            poll_until(dialled_anew)
            before = len(sent.confirmed)
            poll_until(lambda: len(sent.confirmed) > before + RATE)
        assert sent.failures == [], "the publisher was cut off"
        seen = drained_stack.read("west", sent.confirmed)
        assert not sent.confirmed - set(seen)
        assert {region: _pods(drained_stack, region) for region in regions} == pods
        rate = len(sent.confirmed) / sent.seconds
        print(f"{len(sent.confirmed)} confirmed, {rate:.0f}/s, none lost")
    finally:
        done = warren("up", *EMBEDDED)
        assert done.returncode == 0, done.stderr[-2000:]
