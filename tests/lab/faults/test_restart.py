"""A restart of the primary's only broker while other regions are silent.

A lab of its own. The tests build on one another, in their order.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.lab.conftest import warren
from tests.lab.fenced import Roles, running_stack
from tests.lab.kube import delete_pod
from tests.lab.messaging import EXCHANGE, VHOST
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


class WithAsia(Roles):
    """With a third region that is no standby, and only fetches from the primary."""

    def adapt(self, config: dict[str, Any]) -> None:
        regions = config["warren:regions"]
        regions["asia"] = {**regions["west"], "context": "lab-asia"}
        config["warren:lab"]["regions"] = list(regions)
        del config["warren:naming"]
        link = {"kind": "federation", "from": "primary", "to": "asia", "vhost": VHOST}
        config["warren:links"] = [{**link, "exchanges": f"^{EXCHANGE}$"}]

    def restart(self, region: str) -> dict[str, Any]:
        """Returns the region's role in the next run of its broker."""
        boot = self.fence(region)["boot"]
        delete_pod(self, region, "rabbitmq-0", 0)
        poll_until(lambda: self.fence(region).get("boot", boot) != boot)
        return self.fence(region)

    def wait_until_open(self, region: str) -> None:
        poll_until(lambda: self.takes(region), lambda: self.fence(region))


@pytest.fixture(scope="module")
def own_estate(
    tmp_path_factory: pytest.TempPathFactory, refusals_are_expected: None
) -> Iterator[WithAsia]:
    with running_stack(tmp_path_factory.mktemp("restart"), WithAsia) as estate:
        yield estate


def test_a_linked_third_region_lets_a_restarted_primary_open(own_estate: WithAsia) -> None:
    own_estate.lab.cut("west")
    try:
        own_estate.restart("east")
        own_estate.wait_until_open("east")
    finally:
        own_estate.lab.heal("west")


def test_a_region_that_a_failover_named_lost_is_not_waited_for(own_estate: WithAsia) -> None:
    own_estate.lab.cut("east")
    assert own_estate.failover("west", "east")["epoch"] == 2
    own_estate.lab.cut("asia")
    own_estate.restart("west")
    own_estate.wait_until_open("west")


def test_a_region_that_was_heard_again_is_waited_for_until_one_command_reopens(
    own_estate: WithAsia, tmp_path: Path
) -> None:
    own_estate.lab.heal("east")
    poll_until(lambda: own_estate.hears("west", "east"))
    own_estate.lab.cut("east")
    poll_until(lambda: not own_estate.hears("west", "east"))
    role = own_estate.restart("west")
    assert not role["open"]
    assert "can't know whether another region is by now: 0 of 2" in role["why"]

    kubeconfig = own_estate.directory / ".lab" / "kubeconfig"
    command = ("failover", "--to", "west", "--lost", "east", "--without", "asia", "--yes", "--json")
    glass = ("--break-glass", "lab-west", "--kubeconfig", str(kubeconfig))
    done = warren(*command, *glass, cwd=tmp_path)
    assert done.returncode == 0, done.stderr[-3000:]
    assert json.loads(done.stdout)["reopens"]
    assert own_estate.takes("west")
    assert own_estate.fence("west")["epoch"] == 2
