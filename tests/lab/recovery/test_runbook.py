"""Every command of docs/disaster-recovery.md, as it stands there, on an estate that is in that situation.

The tests build on one another, in their order. Where a person types the region's name, a terminal does.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.lab.consuming import drain_deliveries
from tests.lab.fenced import Roles
from tests.lab.recovery.runbook import RAN, run_runbook_command, runbook_commands
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
UNSETTLED = 50


def test_lab_example_fails_over_to_west(two: Roles) -> None:
    two.publish_to("east", UNSETTLED)
    poll_until(lambda: not two.in_the_way("switchover", "--to", "west"))
    run_runbook_command(two, "python -m lab cut east")
    run_runbook_command(two, "warren failover --to west --lost east --yes")
    run_runbook_command(two, "python -m lab heal east")
    assert two.takes("west")


def test_failback_commands_reopen_the_returned_region(two: Roles) -> None:
    # It hears of the higher epoch as soon as a link between them is there again.
    poll_until(lambda: not two.fence("east")["open"], lambda: two.fence("east"))
    # The stack file calls it lost: it is asked as soon as west hears it.
    poll_until(lambda: two.hears("west", "east"))
    said = run_runbook_command(two, "warren status")
    assert "closed" in said
    assert "failback --to east" in said
    assert len(drain_deliveries(two, "west")) >= UNSETTLED
    back = ("failback", "--to", "east")
    poll_until(lambda: not two.in_the_way(*back), lambda: two.in_the_way(*back))
    run_runbook_command(two, "warren failback --to east --dry-run")
    run_runbook_command(two, "warren failback --to east", "east")
    assert two.takes("east")


def test_failover_commands_replace_the_lost_region(two: Roles, tmp_path: Path) -> None:
    over = ("switchover", "--to", "west")
    drain_deliveries(two, "east")
    poll_until(lambda: not two.in_the_way(*over), lambda: two.in_the_way(*over))
    two.publish_to("east", UNSETTLED)
    two.lab.cut("east")
    try:
        run_runbook_command(two, "warren failover --to west --lost east --dry-run")
        assert not two.fence("west")["open"], "nothing was done"
        said = run_runbook_command(two, "warren failover --to west --lost east", "west")
        assert "3. serves: a broker of west confirms messages" in said
        assert two.takes("west")
        run_runbook_command(
            two,
            "warren failover --to west --lost east --break-glass CONTEXT-OF-WEST",
            where=tmp_path,
        )
        assert "west" in run_runbook_command(
            two, "warren status --break-glass CONTEXT-OF-WEST", where=tmp_path
        )
        alone = "warren history --break-glass CONTEXT-OF-WEST --without east"
        assert "failover --to west --lost east" in run_runbook_command(two, alone, where=tmp_path)
        assert "failover --to west" in run_runbook_command(two, "warren history --without east")
    finally:
        two.lab.heal("east")
    poll_until(lambda: not two.fence("east")["reachable"])


def test_switchover_commands_move_the_primary(two: Roles) -> None:
    run_before = ("switchover", "--to", "east")
    drain_deliveries(two, "west")
    two.purge()
    poll_until(lambda: not two.in_the_way(*run_before), lambda: two.in_the_way(*run_before))
    run_runbook_command(two, "warren switchover --to east --dry-run")
    run_runbook_command(two, "warren switchover --to east", "east")
    assert two.takes("east")


def test_drill_commands_run_and_are_journaled(two: Roles) -> None:
    two.drilled = True
    two.purge()
    two.up("east", int(two.fence("east")["epoch"]))
    drill = ("drill", "--to", "west")
    poll_until(lambda: not two.in_the_way(*drill), lambda: two.in_the_way(*drill))
    run_runbook_command(two, "warren drill --to west --dry-run")
    assert " 0 lost" in run_runbook_command(
        two, "warren drill --to west --report drill.html", "west"
    )
    assert "<svg" in (two.directory / "drill.html").read_text("utf-8")
    poll_until(lambda: not two.in_the_way(*drill), lambda: two.in_the_way(*drill))
    run_runbook_command(two, "warren drill --to west --stay --duration 20s", "west")
    assert two.takes("west")
    assert "drill" in run_runbook_command(two, "warren history")


def test_every_command_of_the_page_was_run() -> None:
    assert len(RAN) > 15
    assert set(runbook_commands()) <= RAN
