"""`warren status` agrees with what clients see, by its exit code too, whatever was done before."""

from __future__ import annotations

import os
import signal
import subprocess
import sys

import pytest
import yaml

from tests.lab.conftest import ROOT, warren
from tests.lab.fenced import ARGUMENTS, Roles
from tests.lab.kube import run_in_broker
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.waiting import poll_until
from tests.support.sequences import DOWN, SEQUENCES, fill_epochs

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


def _write(stack: Roles, primary: str, epoch: int, lost: list[str]) -> None:
    file = stack.directory / "Pulumi.roles.yaml"
    content = yaml.safe_load(file.read_text("utf-8"))
    standby = ["east" if primary == "west" else "west"]
    content["config"]["warren:dr"] |= {
        **{"primary": primary, "standby": standby},
        **{"epoch": epoch, "lost": lost},
    }
    file.write_text(yaml.safe_dump(content), "utf-8")


def _type(stack: Roles, command: str, broken: str) -> None:
    """Runs a command to its end, or ends it by Ctrl-C after a step."""
    words = command.split()
    if words[0] in ("switchover", "failback"):
        planned = [word for word in words if word != "--yes"]
        poll_until(lambda: not stack.in_the_way(*planned), lambda: stack.in_the_way(*planned))
    with subprocess.Popen(
        [sys.executable, "-m", "warren", *words, *ARGUMENTS],
        cwd=stack.directory,
        env={**os.environ, "PYTHONPATH": str(ROOT)},
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
    ) as running:
        for line in running.stderr or ():
            print(line, end="")
            if broken and f". {broken}: " in line:
                running.send_signal(signal.SIGINT)
    assert (running.returncode == 0) is not bool(broken)


def _do(stack: Roles, what: str) -> None:
    """What a row of `tests.support.sequences` says."""
    word, _, rest = what.partition(" ")
    if word == "lose":
        stack.lab.cut(rest)
    elif word == "heal":
        stack.lab.heal(rest)
    elif word == "write":
        primary, epoch, *lost = rest.split()
        _write(stack, primary, int(epoch), lost)
    elif word == "up":
        done = warren("up", *ARGUMENTS, cwd=stack.directory)
        assert done.returncode == 0, done.stderr[-3000:]
    else:
        command, _, broken = what.partition(" ! ")
        # The rows name the steps of standby copies; a replica has one step before the epoch.
        _type(stack, command, broken.replace("recovered", "handed over"))


@pytest.mark.parametrize("name", SEQUENCES)
def test_status_agrees_with_what_clients_see(stack: Roles, name: str) -> None:
    stack.begin()
    first = int(stack.fence("east")["epoch"])
    lost = set[str]()
    try:
        for row, code, said in SEQUENCES[name]:
            what, says = fill_epochs(row, first), fill_epochs(said, first)
            print(f"== {what}")
            _do(stack, what)
            word, _, region = what.partition(" ")
            lost = lost | {region} if word == "lose" else lost - {region}

            def found() -> tuple[int, str]:
                shown = warren("status", *ARGUMENTS, cwd=stack.directory)
                return shown.returncode, shown.stdout

            def agrees(code: int = code, says: str = says) -> bool:
                status, text = found()
                return status == code and says in text

            # Regions that were cut off, or are heard again, are sure of it some seconds later.
            poll_until(agrees, found)
            serving = [place for place in {"east", "west"} - lost if stack.takes(place)]
            assert bool(serving) is (code != DOWN)
            for place in serving:
                # As consumers do: unacknowledged messages are in a failback's way.
                run_in_broker(stack, place, "rabbitmqctl", "-q", "purge_queue", "-p", VHOST, QUEUE)
    finally:
        for region in lost:
            stack.lab.heal(region)
