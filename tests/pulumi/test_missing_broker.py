"""Plain `pulumi up` stops no broker while another of its region is away, or has an alarm.

The tests build on one another, in their order.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

import pytest

from tests.lab.automatic.ledger import Ledger, publishing_everywhere
from tests.lab.kube import region_cluster
from tests.lab.missing_broker import (
    REPAIRED,
    denying_a_node,
    keeping_away,
    read_running_uids,
    wait_until_unschedulable,
)
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.small_team import UP, SmallTeam
from tests.pulumi.team import Team
from tests.support.patience import PATIENCE
from warren.brokers.brokers import Brokers
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

REMEDY = "Bring the missing broker back (kubectl -n warren-walk describe pod rabbitmq-0)"


@pytest.fixture(scope="module")
def team(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Team]:
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    found = SmallTeam(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("lone")))
    with found.running({"east": 3}):
        yield found


@pytest.fixture
def ledger(team: Team) -> Iterator[Ledger]:
    """Publishes during a test, and then consumes all that east has confirmed."""
    with publishing_everywhere(team, ["east"]) as ledger:
        ledger.wait_for_confirms("east")
        yield ledger
        ledger.wait_for_confirms("east")
    team.consume("east", {name for _, name in ledger.confirmed})


def list_restarted(team: Team, before: dict[str, str]) -> list[str]:
    now = read_running_uids(team, "east")
    return sorted(name for name, uid in now.items() if uid != before.get(name))


def test_an_update_stops_no_second_broker_and_passes_when_the_first_is_back(
    team: Team, ledger: Ledger
) -> None:
    team.set_config({"regions.east.broker.configuration.heartbeat": 31})
    with keeping_away(team, "east", "rabbitmq-0"):
        running = read_running_uids(team, "east")
        assert REMEDY in team.run(UP, code=None)
        assert read_running_uids(team, "east") == running
        ledger.wait_for_confirms("east")
    team.run(UP)
    assert list_restarted(team, running) == ["rabbitmq-0", "rabbitmq-1", "rabbitmq-2"]


def test_a_broker_that_goes_away_stops_the_rollout_until_an_update_repairs_it(
    team: Team, ledger: Ledger
) -> None:
    before = read_running_uids(team, "east")
    team.set_config({"regions.east.broker.configuration.heartbeat": 32})
    with ThreadPoolExecutor() as pool, ExitStack() as first_restart:
        first_restart.enter_context(denying_a_node(team, "east", "rabbitmq-2"))
        update = pool.submit(team.run, UP, code=None)
        wait_until_unschedulable(team, "east", "rabbitmq-2")
        with keeping_away(team, "east", "rabbitmq-0"):
            first_restart.close()
            assert REMEDY in update.result()
            assert read_running_uids(team, "east")["rabbitmq-1"] == before["rabbitmq-1"]
            ledger.wait_for_confirms("east")

            running = read_running_uids(team, "east")
            team.set_config({f"regions.east.broker.pods.labels.{REPAIRED}": "by-this-label"})
            team.run(UP)
            assert list_restarted(team, running) == ["rabbitmq-0", "rabbitmq-1", "rabbitmq-2"]


def test_a_stack_files_mistakes_stop_no_broker(team: Team) -> None:
    east = Brokers("east", region_cluster(team, "east"), team.outputs.namespace, print, PATIENCE)
    with publishing_everywhere(team, ["east"]) as ledger:
        ledger.wait_for_confirms("east")
    with team.change_config({"regions.east.storage_class.name": "Premium_LRS"}):
        assert "lower-case" in team.run(UP, code=None)

    east.run_command("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "1000000GB")
    poll_until(lambda: east.fetch_cluster_state().alarms)
    with team.change_config({"regions.east.broker.replicas": 1, "accept_loss[0]": "brokers/east"}):
        assert "rabbitmq-1 has a disk alarm" in team.run(UP, code=None)
    assert len(east.list_ready()) == 3
    team.run(UP)
    east.run_command("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "100MB")
    poll_until(lambda: team.status_now()["verdict"] == "healthy", team.status_now)
    team.consume("east", {name for _, name in ledger.confirmed})
