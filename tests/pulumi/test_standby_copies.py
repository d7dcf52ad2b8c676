"""A stack of the last release with standby copies is refused, and then follows docs/upgrading.md.

The tests build on one another, in their order.
"""

from __future__ import annotations

import subprocess
from collections.abc import Iterator

import pika
import pytest

from tests.lab.automatic.ledger import publishing_everywhere
from tests.lab.kube import messages_in, run_in_broker
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST
from tests.lab.replication.estate import USER
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.released_team import STATUS, UP, WARREN, ReleasedTeam, consume_names
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

BACKLOG = {f"order-{number}" for number in range(100)}
COPY, LEFTOVERS = f"warren.copy.east.{EXCHANGE}", f"warren.leftovers.{QUEUE}"
ROOM = 10


@pytest.fixture(scope="module")
def team(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ReleasedTeam]:
    team = ReleasedTeam(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("regions")))
    with team.edit_config() as config:
        config["warren:dr"]["replicate"] = "exchanges"
    try:
        team.deploy_release(("east", "west"))
        yield team
    finally:
        team.lab.down()


def control_west(team: ReleasedTeam, *arguments: str) -> str:
    return run_in_broker(team, "west", "rabbitmqctl", "--vhost", VHOST, *arguments)


def begin_replay(team: ReleasedTeam) -> None:
    """Fails over to a west whose queue is full after a few messages."""
    limit = f'{{"max-length": {ROOM}}}'
    control_west(team, "set_operator_policy", "full", f"^{QUEUE}$", limit)
    team.lab.cut("east")
    command = WARREN.format("failover --to west --lost east --yes").split()
    with subprocess.Popen(command, cwd=team.directory, env=team.environment) as failover:
        try:
            poll_until(lambda: messages_in(team, "west", QUEUE) >= ROOM)
        finally:
            failover.kill()


def test_stack_with_an_unfinished_replay_is_refused_and_unchanged(team):
    with team.open_channel("east", USER) as channel:
        for name in BACKLOG:
            channel.basic_publish(
                EXCHANGE, "a", name.encode(), pika.BasicProperties(delivery_mode=2)
            )
    poll_until(lambda: messages_in(team, "east", f"warren.tee.west.{EXCHANGE}") == 0)
    begin_replay(team)
    broker = team.read_broker_uid("west")
    resources = team.read_json("pulumi stack export")["deployment"]["resources"]

    team.switch_code()
    with team.edit_config() as config:
        config["warren:dr"] |= {
            "primary": "west",
            "standby": ["east"],
            "epoch": 2,
            "lost": ["east"],
        }
    assert "standby copies are gone" in team.run(UP, code=None)
    with team.edit_config() as config:
        del config["warren:dr"]["replicate"]
    said = team.run(UP, code=None)

    assert "has no replica" in said
    assert "With warren 0.11.0 (14edfc7e)" in said
    after = team.read_json("pulumi stack export")["deployment"]["resources"]
    assert [(item["urn"], item.get("modified")) for item in after[1:]] == [
        (item["urn"], item.get("modified")) for item in resources[1:]
    ]
    assert team.read_broker_uid("west") == broker
    assert messages_in(team, "west", QUEUE) < len(BACKLOG)


def test_stack_with_both_moves_over_by_one_update_and_loses_nothing(team):
    team.switch_code()
    control_west(team, "clear_operator_policy", "full")
    poll_until(lambda: messages_in(team, "west", QUEUE) >= len(BACKLOG))
    team.lab.heal("east")
    with team.edit_config() as config:
        config["warren:dr"] |= {"replicate": "exchanges", "lost": []}
    team.run(UP)
    team.run(WARREN.format("replay --of east --region west --yes"))
    team.run(WARREN.format("leftovers --region east --set-aside --yes"))
    with team.edit_config() as config:
        config["warren:dr"]["replicate"] = "both"
    team.run(UP)
    team.read_outputs()
    moment = team.back_up("west", "east")

    team.switch_code()
    with team.edit_config() as config:
        del config["warren:dr"]["replicate"], config["warren:dr"]["shape"]
    assert team.list_deletions() == []
    with publishing_everywhere(team) as ledger:
        ledger.wait_for_confirms("west")
        team.run(UP)
        ledger.wait_for_confirms("west")

    assert ledger.count("east") == 0
    team.read_outputs()
    confirmed = BACKLOG | {name for _, name in ledger.confirmed}
    team.consume("west", confirmed)
    print(f"{len(confirmed)} confirmed, and all delivered")
    assert messages_in(team, "west", COPY) >= len(BACKLOG)
    assert messages_in(team, "east", LEFTOVERS) == len(BACKLOG)
    status = team.run(f"{STATUS} --wait")
    assert COPY in status
    assert LEFTOVERS in status

    team.run(WARREN.format(f"restore --at {moment} --queue {QUEUE} --yes"))
    with team.open_channel("west", "consumer") as channel:
        assert consume_names(channel, QUEUE) == BACKLOG
