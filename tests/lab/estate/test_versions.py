"""RabbitMQ 4.0 beside 4.3, in a second stack on the same clusters: what a rolling fleet looks like."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from tests.lab.conftest import ROOT, federate_orders, warren
from tests.lab.definitions import Broker, assert_broker_accepts_all
from tests.lab.messaging import Estate
from tests.support.dev import config_without_monitoring
from tests.support.random_settings import random_topologies
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.lab.api import Lab

pytestmark = pytest.mark.lab

ARGUMENTS = ("--stack", "mixed", "--engine", "embedded")
OLD, NEW = "4.0", "4.3"
SEED, TOPOLOGIES = 20261218, 12


def _mixed(config: dict[str, Any]) -> dict[str, Any]:
    """The stack dev with its downstream on the older series, one node each, in a namespace of its
    own."""
    del config["warren:lab"]
    # The older series can neither be fenced nor replicate queues.
    config["warren:dr"]["shape"] = "none"
    del config["warren:dr"]["replicate"]
    federate_orders(config)
    config["warren:namespace"] = "mixed"
    config["warren:domain"] = "mixed.lab"
    config["warren:broker"]["replicas"] = 1
    config["warren:broker"]["drain_timeout"] = "5s"  # three that go at once wait for one another
    config["warren:regions"]["west"]["broker"] = {
        "version": OLD,
        "image": f"lab.local/rabbitmq:{OLD}",
        "replicas": 3,
    }
    back = {"kind": "federation", "from": "west", "to": "east", "vhost": "shop"}
    config["warren:links"].append({**back, "exchanges": "^back$"})
    vhost = config["warren:topology"]["vhosts"]["shop"]
    vhost["exchanges"]["back"] = {"type": "fanout"}
    return config


@pytest.fixture(scope="module")
def mixed_versions(
    estate: Estate, lab: Lab, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Estate]:
    del estate  # the lab is up, and the stack dev stays on it
    lab.up(["east", "west"], [NEW, OLD])
    directory = tmp_path_factory.mktemp("mixed")
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml", ".lab"):
        (directory / name).symlink_to(ROOT / name)
    stack = {"config": _mixed(config_without_monitoring())}
    (directory / "Pulumi.mixed.yaml").write_text(yaml.safe_dump(stack))
    done = warren("up", *ARGUMENTS, "--json", cwd=directory)
    try:
        assert done.returncode == 0, done.stderr[-4000:]
        shown = warren("outputs", "--json", "--show-secrets", *ARGUMENTS, cwd=directory)
        found = Estate(parse_stack_outputs(json.loads(shown.stdout)))
        found.status = json.loads(done.stdout)["status"]
        yield found
    finally:
        gone = warren("down", *ARGUMENTS, "--yes", cwd=directory)
    assert gone.returncode == 0, gone.stderr[-2000:]


def test_both_series_run_and_are_linked_both_ways(mixed_versions: Estate) -> None:
    regions, links = mixed_versions.status["regions"], mixed_versions.status["links"]
    assert regions["east"]["version"].startswith(f"{NEW}.")
    assert regions["west"]["version"].startswith(f"{OLD}.")
    # Three nodes of 4.0 find one another by the Kubernetes API, which the newer series do without.
    assert (regions["west"]["nodes_ready"], regions["west"]["nodes_wanted"]) == (3, 3)
    assert {link["state"] for link in links} == {"running"}
    assert len(links) == 2


def test_messages_federate_from_the_newer_series_to_the_older(mixed_versions: Estate) -> None:
    ledger = mixed_versions.publish("mixed", 300)
    seen = mixed_versions.read("west", set(ledger.confirmed))
    assert set(seen) >= set(ledger.confirmed)


def test_older_series_accepts_every_valid_topology(mixed_versions: Estate) -> None:
    with Broker(mixed_versions, "west").scratch() as broker:
        assert_broker_accepts_all(broker, list(random_topologies(SEED, TOPOLOGIES, OLD)))


def test_the_stacks_beside_each_other_keep_apart(estate: Estate, mixed_versions: Estate) -> None:
    """Two stacks share the clusters, and neither users nor certificates nor messages."""
    assert estate.outputs.ca != mixed_versions.outputs.ca
    mixed_versions.publish("apart", 20)
    with contextlib.closing(estate.connect("east", "consumer")) as connection:
        channel = connection.channel()
        bodies = [channel.basic_get("orders.work", auto_ack=True)[2] for _ in range(50)]
    assert not [body for body in bodies if body and body.startswith(b"apart")]
