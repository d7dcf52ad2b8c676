"""Deployment, preview and failover by plain `pulumi`, with the real engine and providers on real clusters.

The tests build on one another, in their order. `warren` only looks, and changes nothing.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.lab.kube import messages_in, region_cluster
from tests.lab.messaging import QUEUE
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.team import STACK, Team
from warren.clients.objects import ObjectRef
from warren.components.state.deployed import export_state
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

COUNT = 200
UP = "pulumi up --yes"


@pytest.fixture(scope="module")
def team(tmp_path_factory: pytest.TempPathFactory, clusters: Path) -> Iterator[Team]:
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    found = Team(tmp_path_factory.mktemp("team"), Lab(clusters.parent))
    found.run(f"pulumi stack init {STACK}")
    yield found
    for region in found.lab.state().cut:
        found.lab.heal(region)


def has_secret(team: Team, region: str, user: str) -> bool:
    secret = ObjectRef("v1", "Secret", team.outputs.namespace, f"rabbitmq-user-{user}")
    return region_cluster(team, region).get(secret) is not None


def test_the_workflow_previews_a_new_stack_and_finds_it_undeployed(team: Team) -> None:
    assert "to create" in team.run_workflow("preview")
    assert "is not as its settings say" in team.run_workflow("drift", code=1)


def test_the_workflow_deploys_a_healthy_stack_without_drift(team: Team) -> None:
    assert "HEALTHY" in team.run_workflow("up")
    team.read_outputs()
    assert team.takes("east")
    assert not team.takes("west")
    team.run_workflow("drift")


def test_the_workflow_previews_a_change_of_a_deployed_stack(team: Team) -> None:
    changes = {"topology.vhosts.shop.queues.more.type": "quorum", "broker.storage": "2Gi"}
    with team.change_config(changes):
        said = team.run_workflow("preview")
    assert "east-definitions" in said
    assert "east-prepare" in said


def test_an_update_that_would_lose_messages_changes_nothing(team: Team) -> None:
    before = team.list_resources()
    with team.change_config({"namespace": "other"}):
        said = team.run(f"{UP} --skip-preview", code=None)
        assert 'warren:accept_loss: ["region/east", "region/west"]' in said
        assert "Traceback" not in said
        assert team.list_resources() == before
        team.set_config({"accept_loss[0]": "region/east", "accept_loss[1]": "region/west"})
        assert "east: namespace warren-walk would be replaced" in team.run("pulumi preview")
    with team.change_config({"broker.replicas": 1}):
        assert "east: 3 brokers would become 1" in team.run_workflow("preview", code=None)


def test_guards_read_the_state_from_a_stack_export(
    team: Team, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in team.environment.items():
        monkeypatch.setenv(name, value)
    monkeypatch.chdir(team.directory)
    outputs = export_state(f"organization/warren/{STACK}").outputs
    (password,) = [one for urn, one in outputs.items() if urn.endswith("::users-producer")]
    assert password["result"] == team.outputs.users["producer"]


def test_a_failover_by_the_stack_file_delivers_every_confirmed_message(team: Team) -> None:
    team.purge()
    team.publish_to("east", COUNT)
    poll_until(lambda: team.status_now()["failover"]["west"]["replica"]["messages"] == COUNT)
    team.lab.cut("east")
    team.set_config(
        {"dr.primary": "west", "dr.standby[0]": "east", "dr.epoch": 2, "dr.lost[0]": "east"}
    )
    team.run(UP)
    team.consume("west", {f"east-{number}" for number in range(COUNT)})
    poll_until(lambda: team.promotions("--without east")[-1]["ended"])
    (promotion,) = team.promotions("--without east")
    assert [promotion[key] for key in ("kind", "to", "lost", "epoch")] == [
        "failover",
        "west",
        "east",
        2,
    ]


def test_users_can_be_added_and_removed_while_a_region_is_lost(team: Team) -> None:
    team.set_config({"topology.users.late.role": "consumer"})
    team.run("pulumi config rm --path warren:topology.users.leaver")
    assert "DEGRADED" in team.run_workflow("up")
    team.read_outputs()
    team.connect("west", "late").close()
    assert (has_secret(team, "west", "late"), has_secret(team, "west", "leaver")) == (True, False)
    team.run_workflow("drift")


def test_status_and_failback_recognise_the_promotion_when_the_region_returns(team: Team) -> None:
    team.lab.heal("east")
    poll_until(lambda: team.fence("east").get("reachable") is False)
    poll_until(lambda: team.status_now()["failover"]["east"]["ready"], team.status_now)
    poll_until(lambda: messages_in(team, "east", QUEUE) == 0)
    team.run(f".venv/bin/warren failback --to east --dry-run --stack {STACK}")


def test_a_failback_by_the_stack_file_loses_nothing_and_applies_what_was_skipped(
    team: Team,
) -> None:
    team.publish_to("west", COUNT)
    team.set_config({"dr.primary": "east", "dr.standby[0]": "west", "dr.epoch": 3})
    team.run("pulumi config rm --path warren:dr.lost")
    team.run_workflow("up")
    team.consume("east", {f"west-{number}" for number in range(COUNT)})
    assert (team.takes("east"), team.takes("west")) == (True, False)
    team.connect("east", "late").close()
    assert (has_secret(team, "east", "late"), has_secret(team, "east", "leaver")) == (True, False)
    assert [(one["kind"], one["to"]) for one in team.promotions()] == [
        ("failover", "west"),
        ("up", "east"),
    ]
    poll_until(lambda: team.status_now()["verdict"] == "healthy", team.status_now)
    team.run_workflow("drift")


def test_destroy_deletes_nothing_that_a_protected_stack_needs(team: Team) -> None:
    with team.change_config({"regions.east.protect": "true"}):
        team.run(f"{UP} --skip-preview")
        before = team.list_resources()
        assert "protect" in team.run("pulumi destroy --yes", code=None)
        assert team.list_resources() == before
        assert "protect" in team.run("pulumi destroy --yes --skip-preview", code=None)
        # The protection can't depend on the promotion's finished Job, which waits for later vhosts.
        gone = before - team.list_resources()
        assert [urn for urn in gone if ":Promotion" not in urn and ":Declared::" not in urn] == []
        team.run(f"{UP} --skip-preview")
        assert team.list_resources() == before
    assert messages_in(team, "east", QUEUE) > 0


def test_destroy_is_refused_until_every_region_declines_the_safeguard(team: Team) -> None:
    team.run(f"{UP} --skip-preview")
    assert "brokers-and-messages" in team.run("pulumi destroy --yes --skip-preview", code=None)
    assert messages_in(team, "east", QUEUE) > 0
    team.set_config({f"regions.{name}.protect": "false" for name in team.outputs.regions})
    team.run(f"{UP} --skip-preview")
    assert "all-messages-and-passwords" in team.run("pulumi destroy --yes")
    assert team.list_resources() == set()
    assert (
        region_cluster(team, "east").get(ObjectRef("v1", "Namespace", "", team.outputs.namespace))
        is None
    )
