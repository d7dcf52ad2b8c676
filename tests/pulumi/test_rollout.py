"""In a fresh clone, the workflow's commands deploy three voters, and restart them one after another.

The tests build on one another, in their order.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator
from typing import Any

import pytest

from benchmarks.leases import watching_leases
from tests.lab.automatic.ledger import publishing_everywhere
from tests.lab.kube import region_cluster
from tests.lab.replication.estate import USER
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.team import STACK, Team
from warren.clients.objects import ObjectRef
from warren.clients.stack.region import list_broker_pods
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

UP = "pulumi up --yes --skip-preview"
ORDER = ("west", "north", "east")

IMPATIENT_PROGRAM = """
import pulumi
from warren.components.program import build

def shorten_timeout(args):
    if args.type_.endswith(":Job") and args.name.endswith("-rollout"):
        short = pulumi.ResourceOptions(custom_timeouts=pulumi.CustomTimeouts(create="10s"))
        return pulumi.ResourceTransformationResult(args.props, args.opts.merge(short))

pulumi.runtime.register_stack_transformation(shorten_timeout)
build()
"""
"""The program, without its five minutes of patience for a broker that will never start."""


@pytest.fixture(scope="module")
def team(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Team]:
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    found = Team(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("voters")))
    found.run(f"pulumi stack init {STACK}")
    found.add_witness("north")
    found.set_config({f"topology.users.{USER}.role": "producer"})
    try:
        found.lab.up(ORDER)
        yield found
    finally:
        found.lab.down()


def read_stateful_set(team: Team, region: str) -> dict[str, Any]:
    brokers = ObjectRef("apps/v1", "StatefulSet", team.outputs.namespace, "rabbitmq")
    return region_cluster(team, region).request("GET", brokers.path())


def read_rollout(team: Team, region: str) -> tuple[str, str]:
    """Returns when Pulumi last changed a region's StatefulSet, and when its last broker became ready."""
    writers = read_stateful_set(team, region)["metadata"]["managedFields"]
    return max(one["time"] for one in writers if one["manager"].startswith("pulumi")), max(
        condition["lastTransitionTime"]
        for pod in list_broker_pods(region_cluster(team, region), team.outputs.namespace)
        for condition in pod["status"]["conditions"]
        if condition["type"] == "Ready"
    )


def test_the_workflow_previews_and_deploys_after_make_venv(team: Team) -> None:
    assert "to create" in team.run_workflow("preview")
    assert "HEALTHY" in team.run_workflow("up")
    team.read_outputs()


def test_a_common_setting_restarts_the_regions_in_turn_and_loses_nothing(team: Team) -> None:
    team.set_config({"broker.configuration.heartbeat": 20})
    deployed = max(read_rollout(team, region)[1] for region in ORDER)
    with (
        publishing_everywhere(team) as ledger,
        watching_leases(region_cluster(team, "east"), team.outputs.namespace) as ended,
    ):
        ledger.wait_for_confirms("east")
        assert "HEALTHY" in team.run_workflow("up")
        ledger.wait_for_confirms("east")
    times = [deployed, *(time for region in ORDER for time in read_rollout(team, region))]
    print(times, f"{len(ledger.confirmed)} confirmed")
    assert times == sorted(times)
    assert (ended, team.fence("north")["epoch"], ledger.count("west")) == (set(), 1, 0)
    team.consume("east", {name for _, name in ledger.confirmed})


def test_new_link_keys_for_the_primary_are_refused(team: Team) -> None:
    with team.change_config({"tls.link_generations.east": 2}):
        assert 'warren:accept_loss: ["lease/east"]' in team.run(UP, code=None)


def test_an_update_and_its_retry_stop_at_the_region_that_is_not_ready(team: Team) -> None:
    def read_later_regions() -> list[Any]:
        return [read_stateful_set(team, region)["spec"] for region in ORDER[1:]]

    before = read_later_regions()
    (team.directory / "__main__.py").write_text(IMPATIENT_PROGRAM)
    try:
        with team.change_config({"broker.resources.cpu_request": "200000m"}):
            team.run(UP, code=None)
            said = team.run(f"{UP} --continue-on-error", code=None)
    finally:
        team.run("git checkout __main__.py")
    assert "The brokers of west did not become ready" in said
    assert read_later_regions() == before
    assert team.takes("east")
    assert "HEALTHY" in team.run_workflow("up")


def test_a_refresh_skips_a_lost_region_after_one_update_without_it(team: Team) -> None:
    team.lab.cut("east")
    poll_until(lambda: team.takes("west"))
    epoch = team.fence("west")["epoch"]
    team.set_config(
        {"dr.primary": "west", "dr.standby[0]": "east", "dr.epoch": epoch, "dr.lost[0]": "east"}
    )
    before = team.list_resources()
    assert "PULUMI_K8S_DELETE_UNREACHABLE" in team.run("pulumi up --yes --refresh", code=None)
    team.run(f"{UP} --refresh=false")
    team.run(f"{UP} --refresh")
    assert {urn for urn in team.list_resources() if ":Promotion" not in urn} == before
