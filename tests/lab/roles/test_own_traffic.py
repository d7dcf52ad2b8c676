"""Two regions that each serve traffic of their own: one is lost, taken over by the other, and gets it back.

The commands are those of docs/disaster-recovery.md, as they stand there.
"""

from __future__ import annotations

import pytest

from tests.lab.consuming import RATE, drain_deliveries, publish_and_settle_part
from tests.lab.fenced import Roles, attempting_publishes
from tests.lab.recovery.runbook import run_runbook_command
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


@pytest.fixture(scope="module")
def both(regions: Roles, refusals_are_expected: None) -> Roles:
    regions.begin(shape="active-active")
    return regions


def test_active_active_failover_and_failback_move_a_regions_traffic(both: Roles) -> None:
    assert both.status_now()["verdict"] == "healthy"
    assert both.takes("east")
    assert both.takes("west")
    epoch = both.fence("east")["epoch"]
    serves = f"serves its own traffic at epoch {epoch}\n"
    for region in ("east", "west"):
        assert both.page(region, "/primary") == (200, serves)
    both.purge()
    both.publish_to("west", RATE)
    unsettled, settled = publish_and_settle_part(both, "east", 8)
    both.wait_until_replicated("west", "east")
    with attempting_publishes(both, "west") as west:
        both.lab.cut("east")
        try:
            said = run_runbook_command(both, "warren failover --to west --lost east", "west")
            taken = f"1. epoch: west has taken over the traffic of east at epoch {epoch + 1}"
            assert taken in said
            assert both.declared()[2:] == (epoch + 1, ["east"])
        finally:
            both.lab.heal("east")
        poll_until(lambda: not both.fence("east")["reachable"])
        assert "west has taken over its traffic" in both.page("east", "/primary")[1]
    assert (west.refused, bool(west.confirmed)) == ([], True), "west goes on all the time"
    assert not both.takes("east")
    found = drain_deliveries(both, "west")
    assert not unsettled - set(found), f"{len(unsettled - set(found))} lost"
    assert {f"west-{number}" for number in range(RATE)} <= set(found), "its own is there still"
    assert not [name for name, times in found.items() if len(times) > 1 and name != "roles"]
    assert not set(found) & settled, "acknowledged messages came again"

    back = ("failback", "--to", "east")
    poll_until(lambda: not both.in_the_way(*back), lambda: both.in_the_way(*back))
    with attempting_publishes(both, "west") as west:
        said = run_runbook_command(both, "warren failback --to east", "east")
        poll_until(lambda: both.fence("west")["epoch"] == epoch + 2)
    assert "1. handed over: " in said
    assert west.refused == []
    assert both.declared()[2:] == (epoch + 2, [])
    assert drain_deliveries(both, "east") == {}, "what west has delivered comes no second time"
    assert both.takes("east")
    assert both.takes("west")
