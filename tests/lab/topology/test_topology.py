"""The whole of a topology on real brokers: what is declared is there, holds, and is taken away again."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from pika import exceptions

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, write_changed_project
from tests.lab.kube import run_in_broker
from tests.lab.messaging import VHOST, Estate
from tests.lab.operations import Identity, connect

pytestmark = pytest.mark.lab

PASSWORD = "one-of-old-2026"
QUEUE = "ledger.work"


@pytest.fixture(scope="module")
def full_topology(
    estate: Estate, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[tuple[Estate, Path]]:
    """`dev` with one of everything."""
    directory = tmp_path_factory.mktemp("whole")

    def declared(config: dict[str, Any]) -> None:
        topology = config["warren:topology"]
        vhost = topology["vhosts"][VHOST]
        only: dict[str, Any] = {"regions": ["east"]}
        vhost["exchanges"]["ledger"] = {"type": "topic", **only}
        vhost["queues"][QUEUE] = dict(only)
        vhost["bindings"].append({"exchange": "ledger", "queue": QUEUE, **only})
        vhost["operator_policies"] = {
            "bound": {
                "pattern": "^ledger[.]",
                "definition": {"max-length": 2, "overflow": "reject-publish"},
                **only,
            }
        }
        topology["users"] = {
            "producer": {"role": "producer"},
            "consumer": {"role": "consumer"},
            "legacy": {
                "role": "application",
                "password": "given",
                "permissions": {VHOST: {"write": "^ledger$", "read": "^ledger[.]work$"}},
                "topics": {VHOST: {"ledger": {"write": "^eu[.]"}}},
            },
        }

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("WARREN_PASSWORD_LEGACY", PASSWORD)
        done = warren("up", *EMBEDDED, cwd=write_changed_project(directory, declared))
    assert done.returncode == 0, done.stderr[-2000:]
    try:
        yield estate, directory
    finally:
        run_in_broker(estate, "east", "rabbitmqctl", "purge_queue", QUEUE, "--vhost", VHOST)
        done = warren("up", *EMBEDDED)
        assert done.returncode == 0, done.stderr[-2000:]


def publish(estate: Estate, key: str) -> str:
    """What the broker says of one message."""
    with contextlib.closing(connect(estate, Identity("legacy", PASSWORD))) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        try:
            channel.basic_publish("ledger", key, b"x", mandatory=True)
        except exceptions.ChannelClosedByBroker as error:
            return f"closed {error.reply_code}"
        except exceptions.NackError:
            return "nacked"
        return "confirmed"


def listed(estate: Estate, region: str, *command: str) -> list[dict[str, Any]]:
    return json.loads(
        run_in_broker(estate, region, "rabbitmqctl", "--quiet", "--formatter", "json", *command)
    )


def test_declared_topology_exists_in_both_regions_without_drift(
    full_topology: tuple[Estate, Path], monkeypatch: pytest.MonkeyPatch
) -> None:
    estate, directory = full_topology
    names = {
        region: {
            item["name"] for item in listed(estate, region, "list_queues", "-p", VHOST, "name")
        }
        for region in ("east", "west")
    }
    assert QUEUE in names["east"], "declared for east"
    assert QUEUE not in names["west"], "and for no other region"
    # Topic permission: only keys that begin with eu.
    assert publish(estate, "us.1") == "closed 403"
    assert publish(estate, "eu.1") == "confirmed"
    assert publish(estate, "eu.2") == "confirmed"
    # The operator policy bounds the queue, which has no policy of its own.
    found = [publish(estate, f"eu.{number}") for number in range(3, 8)]
    assert "nacked" in found, found
    # Nothing has drifted, so that what was imported is what the brokers tell.
    monkeypatch.setenv("WARREN_PASSWORD_LEGACY", PASSWORD)
    done = warren("status", "--json", *EMBEDDED, cwd=directory)
    regions = json.loads(done.stdout)["regions"]
    assert {name: region["drift"] for name, region in regions.items()} == {"east": [], "west": []}


def test_undeclared_topic_permission_and_operator_policy_are_deleted(
    full_topology: tuple[Estate, Path],
) -> None:
    estate, _ = full_topology
    assert listed(estate, "east", "list_topic_permissions", "-p", VHOST)
    done = warren("up", *EMBEDDED)
    assert done.returncode == 0, done.stderr[-2000:]
    assert listed(estate, "east", "list_topic_permissions", "-p", VHOST) == []
    policies = {
        item["name"] for item in listed(estate, "east", "list_operator_policies", "-p", VHOST)
    }
    # The queue stays while it holds messages, and with it the limit that it had.
    assert policies <= {f"warren.queue.{QUEUE}"}
    users = {item["user"] for item in listed(estate, "east", "list_users")}
    assert "legacy" not in users
