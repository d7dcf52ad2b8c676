"""Every command of the runbook, the failback and the drills, as written, each in its situation.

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


def test_lab_example_fails_over_to_west(stack: Roles) -> None:
    stack.publish_to("east", UNSETTLED)
    poll_until(lambda: not stack.in_the_way("switchover", "--to", "west"))
    run_runbook_command(stack, "python -m lab cut east")
    run_runbook_command(stack, "warren failover --to west --lost east --yes")
    run_runbook_command(stack, "python -m lab heal east")
    assert stack.takes("west")


def test_failback_commands_reopen_the_returned_region(stack: Roles) -> None:
    # It hears of the higher epoch as soon as a link between them is there again.
    poll_until(lambda: not stack.fence("east")["open"], lambda: stack.fence("east"))
    # The stack file calls it lost: it is asked as soon as west hears it.
    poll_until(lambda: stack.hears("west", "east"))
    said = run_runbook_command(stack, "warren status")
    assert "closed" in said
    assert "failback --to east" in said
    assert len(drain_deliveries(stack, "west")) >= UNSETTLED
    back = ("failback", "--to", "east")
    poll_until(lambda: not stack.in_the_way(*back), lambda: stack.in_the_way(*back))
    run_runbook_command(stack, "warren failback --to east --dry-run")
    run_runbook_command(stack, "warren failback --to east", "east")
    assert stack.takes("east")


def test_failover_commands_replace_the_lost_region(stack: Roles, tmp_path: Path) -> None:
    over = ("switchover", "--to", "west")
    drain_deliveries(stack, "east")
    poll_until(lambda: not stack.in_the_way(*over), lambda: stack.in_the_way(*over))
    stack.publish_to("east", UNSETTLED)
    stack.lab.cut("east")
    try:
        run_runbook_command(stack, "warren failover --to west --lost east --dry-run")
        assert not stack.fence("west")["open"], "nothing was done"
        said = run_runbook_command(stack, "warren failover --to west --lost east", "west")
        assert "3. serves: a broker of west confirms messages" in said
        assert stack.takes("west")
        run_runbook_command(
            stack,
            "warren failover --to west --lost east --break-glass CONTEXT-OF-WEST",
            where=tmp_path,
        )
        assert "west" in run_runbook_command(
            stack, "warren status --break-glass CONTEXT-OF-WEST", where=tmp_path
        )
        alone = "warren history --break-glass CONTEXT-OF-WEST --without east"
        assert "failover --to west --lost east" in run_runbook_command(stack, alone, where=tmp_path)
        assert "failover --to west" in run_runbook_command(stack, "warren history --without east")
    finally:
        stack.lab.heal("east")
    poll_until(lambda: not stack.fence("east")["reachable"])


def test_switchover_commands_move_the_primary(stack: Roles) -> None:
    run_before = ("switchover", "--to", "east")
    drain_deliveries(stack, "west")
    stack.purge()
    poll_until(lambda: not stack.in_the_way(*run_before), lambda: stack.in_the_way(*run_before))
    run_runbook_command(stack, "warren switchover --to east --dry-run")
    run_runbook_command(stack, "warren switchover --to east", "east")
    assert stack.takes("east")


def test_drill_commands_run_and_are_journaled(stack: Roles) -> None:
    stack.drilled = True
    stack.purge()
    stack.up("east", int(stack.fence("east")["epoch"]))
    drill = ("drill", "--to", "west")
    poll_until(lambda: not stack.in_the_way(*drill), lambda: stack.in_the_way(*drill))
    run_runbook_command(stack, "warren drill --to west --dry-run")
    assert " 0 lost" in run_runbook_command(
        stack, "warren drill --to west --report drill.html", "west"
    )
    assert "<svg" in (stack.directory / "drill.html").read_text("utf-8")
    poll_until(lambda: not stack.in_the_way(*drill), lambda: stack.in_the_way(*drill))
    run_runbook_command(stack, "warren drill --to west --stay --duration 20s", "west")
    assert stack.takes("west")
    assert "drill" in run_runbook_command(stack, "warren history")


def test_every_command_of_the_page_was_run() -> None:
    assert len(RAN) > 15
    assert set(runbook_commands()) <= RAN
