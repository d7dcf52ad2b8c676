"""`warren failover --file-only` prepares the stack file for an update, and changes no region."""

from __future__ import annotations

import pytest

from tests.unit.warren.recover.fake_stack import Estate, fake_stack
from warren.errors import WarrenError

__all__ = ["fake_stack"]

COMMAND = "failover --to west --lost east --file-only"


@pytest.mark.parametrize(("elected", "written"), [(1, 2), (3, 4)])
def test_written_epoch_is_above_the_survivors(
    fake_stack: Estate, elected: int, written: int
) -> None:
    fake_stack.regions["east"].lost = True
    fake_stack.regions["west"].role = (elected, "east")
    done = fake_stack.type(COMMAND)
    assert done.exit_code == 0, done.output
    assert fake_stack.declared == ("west", written, ["east"])
    assert fake_stack.regions["west"].puts == []


def test_a_second_run_after_the_update_raises_no_epoch(fake_stack: Estate) -> None:
    fake_stack.regions["east"].lost = True
    fake_stack.type(COMMAND)
    fake_stack.up()
    fake_stack.write(primary="east", standby=["west"], epoch=1)  # the pull request is not merged
    fake_stack.type(COMMAND)
    assert fake_stack.declared == ("west", 2, ["east"])


@pytest.mark.parametrize("more", ["--to wets", "--lost west", "--keep-file", "--break-glass west"])
def test_wrong_arguments_leave_the_file(fake_stack: Estate, more: str) -> None:
    refused = fake_stack.type(f"{COMMAND} {more}").exception
    assert isinstance(refused, WarrenError)
    assert (refused.exit_code, fake_stack.declared) == (2, ("east", 1, []))


def test_a_dry_run_shows_the_change_and_leaves_the_file(fake_stack: Estate) -> None:
    assert "+    primary: west" in fake_stack.type(f"{COMMAND} --dry-run").output
    assert fake_stack.declared == ("east", 1, [])
