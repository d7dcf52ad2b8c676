"""Plain `pulumi up` fails over to a standby that lacks one of its three brokers."""

from __future__ import annotations

import pytest

from tests.lab.missing_broker import keeping_away, read_running_uids
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.small_team import UP, SmallTeam
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]


def test_a_failover_after_a_refresh_needs_only_a_majority_of_the_standby(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    team = SmallTeam(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("pair")))
    with team.running({"east": 1, "west": 3}), keeping_away(team, "west", "rabbitmq-0"):
        team.run("pulumi refresh --yes --skip-preview")
        running = read_running_uids(team, "west")
        team.lab.cut("east")
        team.set_config(
            {"dr.primary": "west", "dr.standby[0]": "east", "dr.epoch": 2, "dr.lost[0]": "east"}
        )
        team.run(UP)
        poll_until(lambda: team.takes("west"))
        assert read_running_uids(team, "west") == running
