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
def active_active_stack(regions: Roles, refusals_are_expected: None) -> Roles:
    regions.begin(shape="active-active")
    return regions


def test_active_active_failover_and_failback_move_a_regions_traffic(
    active_active_stack: Roles,
) -> None:
    assert active_active_stack.status_now()["verdict"] == "healthy"
    assert active_active_stack.takes("east")
    assert active_active_stack.takes("west")
    epoch = active_active_stack.fence("east")["epoch"]
    serves = f"serves its own traffic at epoch {epoch}\n"
    for region in ("east", "west"):
        assert active_active_stack.page(region, "/primary") == (200, serves)
    active_active_stack.purge()
    active_active_stack.publish_to("west", RATE)
    unsettled, settled = publish_and_settle_part(active_active_stack, "east", 8)
    active_active_stack.wait_until_replicated("west", "east")
    with attempting_publishes(active_active_stack, "west") as west:
        active_active_stack.lab.cut("east")
        try:
            said = run_runbook_command(
                active_active_stack, "warren failover --to west --lost east", "west"
            )
            taken = f"1. epoch: west has taken over the traffic of east at epoch {epoch + 1}"
            assert taken in said
            assert active_active_stack.declared()[2:] == (epoch + 1, ["east"])
        finally:
            active_active_stack.lab.heal("east")
        poll_until(lambda: not active_active_stack.fence("east")["reachable"])
        assert "west has taken over its traffic" in active_active_stack.page("east", "/primary")[1]
    assert (west.refused, bool(west.confirmed)) == ([], True), "west goes on all the time"
    assert not active_active_stack.takes("east")
    found = drain_deliveries(active_active_stack, "west")
    assert not unsettled - set(found), f"{len(unsettled - set(found))} lost"
    assert {f"west-{number}" for number in range(RATE)} <= set(found), "its own is there still"
    assert not [name for name, times in found.items() if len(times) > 1 and name != "roles"]
    assert not set(found) & settled, "acknowledged messages came again"

    back = ("failback", "--to", "east")
    poll_until(
        lambda: not active_active_stack.in_the_way(*back),
        lambda: active_active_stack.in_the_way(*back),
    )
    with attempting_publishes(active_active_stack, "west") as west:
        said = run_runbook_command(active_active_stack, "warren failback --to east", "east")
        poll_until(lambda: active_active_stack.fence("west")["epoch"] == epoch + 2)
    assert "1. handed over: " in said
    assert west.refused == []
    assert active_active_stack.declared()[2:] == (epoch + 2, [])
    assert drain_deliveries(active_active_stack, "east") == {}, (
        "what west has delivered comes no second time"
    )
    assert active_active_stack.takes("east")
    assert active_active_stack.takes("west")
