"""A stack with a witness, deployed by plain `pulumi`, replaces its primary without a command."""

from __future__ import annotations

import logging
from collections.abc import Iterator

import pytest

from tests.lab.messaging import VHOST
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.team import STACK, Team
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

UP = "pulumi up --yes --skip-preview"


@pytest.fixture
def team(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Team]:
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    lab = Lab(tmp_path_factory.mktemp("voters"))
    try:
        lab.up(["east", "west", "north"])
        yield Team(tmp_path_factory.mktemp("team"), lab)
    finally:
        lab.down()


def test_an_up_from_a_stack_file_that_is_behind_does_not_undo_a_promotion(team: Team) -> None:
    team.run(f"pulumi stack init {STACK}")
    team.add_witness("north")
    team.set_config({"regions.east.broker.replicas": 1})
    team.set_config(
        {"dr.synchronous.queues[0].vhost": VHOST, "dr.synchronous.without_standby": "continue"}
    )
    team.run(UP)
    team.read_outputs()
    poll_until(lambda: team.status_now()["verdict"] == "healthy", team.status_now)
    poll_until(lambda: team.status_now()["failover"]["west"]["synchronous"], team.status_now)

    team.lab.cut("east")
    poll_until(lambda: team.takes("west"))
    team.lab.heal("east")
    poll_until(lambda: team.fence("east").get("primary") == "west")

    # A change that makes the Jobs import the stack file's roles again.
    team.set_config({"topology.users.late.role": "consumer"})
    team.run(UP)
    team.read_outputs()
    team.connect("west", "late").close()
    assert (team.takes("east"), team.takes("west")) == (False, True)

    epoch = team.fence("west")["epoch"]
    team.set_config({"dr.primary": "west", "dr.standby[0]": "east", "dr.epoch": epoch})
    team.run(UP)
    poll_until(lambda: team.status_now()["verdict"] == "healthy", team.status_now)
    assert [(one["to"], one["votes"]) for one in team.promotions()] == [("west", ["north", "west"])]
    assert "synchronous queues lost nothing" in str(team.promotions())
