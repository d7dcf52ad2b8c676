"""`warren status` agrees with what clients see, by its exit code too, whatever was done before."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from tests.support.sequences import DOWN, SEQUENCES, fill_epochs
from tests.unit.warren.recover.fake_stack import Estate, fake_stack
from warren.cli import failover as cli_failover
from warren.cli import promotion as cli_planned
from warren.cli import status as cli_status

__all__ = ["fake_stack"]


class Ended(KeyboardInterrupt):
    """Ctrl-C."""


def do(estate: Estate, monkeypatch: pytest.MonkeyPatch, what: str) -> None:
    """What a row of `tests.support.sequences` says."""
    word, _, rest = what.partition(" ")
    if word in ("lose", "heal"):
        estate.regions[rest].lost = word == "lose"
    elif word == "up":
        estate.up()
    elif word == "write":
        primary, epoch, *lost = rest.split()
        standby = ["east" if primary == "west" else "west"]
        estate.write(primary=primary, epoch=int(epoch), standby=standby, lost=lost)
    else:
        command, _, broken = what.partition(" ! ")
        with monkeypatch.context() as patched:

            def say(text: str) -> None:
                if broken and f". {broken}: " in text:
                    raise Ended

            for module in (cli_failover, cli_planned):
                patched.setattr(module, "print_progress", say)
            done = estate.type(command)
        assert (done.exit_code == 0) is not bool(broken), done.output


@pytest.mark.parametrize("name", SEQUENCES)
def test_status_agrees_with_what_clients_see(
    fake_stack: Estate, monkeypatch: pytest.MonkeyPatch, name: str
) -> None:
    for row, code, said in SEQUENCES[name]:
        what, says = fill_epochs(row, 1), fill_epochs(said, 1)
        do(fake_stack, monkeypatch, what)
        shown = fake_stack.type("status")
        seen: Any = (what, shown.exit_code)
        assert seen == (what, code), shown.output
        assert says in shown.output, what
        served = any(
            not region.lost and region.state["role"]["open"]
            for region in fake_stack.regions.values()
        )
        assert served is (shown.exit_code != DOWN)
        rows = [line.split()[:2] for line in shown.output.splitlines() if "amqps://" in line]
        assert [role for _, role in rows].count("primary") == 1, shown.output


def test_watch_rereads_the_stack_file(fake_stack: Estate, monkeypatch: pytest.MonkeyPatch) -> None:
    """A failover writes it meanwhile."""
    shown: list[str] = []

    def watch(ask: Callable[[], str], *_: object, **__: object) -> None:
        shown.append(ask())
        fake_stack.regions["east"].lost = True
        assert fake_stack.type("failover --to west --lost east --yes").exit_code == 0
        shown.append(ask())
        fake_stack.file.write_text("config: {", "utf-8")
        shown.append(ask())
        raise KeyboardInterrupt

    monkeypatch.setattr(cli_status, "watch_text", watch)
    fake_stack.type("status --watch")
    before, after, unreadable = shown
    assert "primary east, epoch 1" in before
    assert "primary west, epoch 2" in after
    assert "is behind" not in after
    assert "east: skipped, since it is in dr.lost" in after
    assert "primary west, epoch 2" in unreadable
