"""Failovers while something else goes wrong: two people at once, a broker that dies in the middle, packets
that are lost.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
import threading
import time
from collections import Counter
from collections.abc import Generator
from pathlib import Path

import pytest

from tests.lab.conftest import ROOT, warren
from tests.lab.consuming import drain_deliveries
from tests.lab.fenced import ARGUMENTS, Roles, attempting_publishes
from tests.lab.kube import (
    delete_pod,
    kill_agent_in_pod,
)
from tests.lab.messaging import Lost
from tests.lab.waiting import poll_until
from warren.clients.kubernetes import ApiError
from warren.clients.reasons import UnansweredError
from warren.clients.stack.region import LiveRegion

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
UNSETTLED = 50
"""Messages that nobody settles before the loss."""


def _started(arguments: tuple[str, ...], directory: Path) -> subprocess.Popen[str]:
    return subprocess.Popen(
        [sys.executable, "-m", "warren", *arguments],
        cwd=directory,
        env={**os.environ, "PYTHONPATH": str(ROOT)},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )


def _arguments(to: str, lost: str) -> tuple[str, ...]:
    return ("failover", "--to", to, "--lost", lost, "--yes", "--json", *ARGUMENTS)


def test_two_simultaneous_failovers_promote_once(stack: Roles) -> None:
    """Whoever is second is told who is first, or finds it done."""
    epoch = stack.ready_to_lose("east", "west", UNSETTLED)
    stack.lab.cut("east")
    try:
        runs = [_started(_arguments("west", "east"), stack.directory) for _ in range(2)]
        ends = [(run.communicate(timeout=120), run.returncode) for run in runs]
        for (_, said), code in ends:
            print(code, said)
        assert 0 in [code for _, code in ends]
        for (_, said), code in ends:
            told = ("is running 'failover", "has just started", "has taken over", "write conflicts")
            assert code == 0 or any(text in said for text in told), said
        assert stack.fence("west")["epoch"] == epoch + 1, "raised once"
        promotions = stack.promotions("--without", "east")
        assert [one["epoch"] for one in promotions if one["epoch"] > epoch] == [epoch + 1]
        found = Counter(
            {name: len(times) for name, times in drain_deliveries(stack, "west").items()}
        )
        assert len(found) >= UNSETTLED
        assert max(found.values()) == 1, "delivered by one of them alone"
    finally:
        stack.lab.heal("east")
    poll_until(lambda: not stack.fence("east")["reachable"])


@pytest.mark.parametrize(
    "step", ["epoch", *(pytest.param(step, marks=pytest.mark.soak) for step in ("open", "serves"))]
)
def test_failover_survives_the_death_of_the_new_primarys_broker(stack: Roles, step: str) -> None:
    """Its only one: nobody answers in the region until it is back."""
    lost, to = stack.sides()
    epoch = stack.ready_to_lose(lost, to, UNSETTLED)
    stack.lab.cut(lost)
    region = LiveRegion(stack.outputs, to, stack.directory)
    died = threading.Thread(target=delete_pod, args=(stack, to, "rabbitmq-0", 0))
    try:
        with attempting_publishes(stack, to) as clients:
            began = time.monotonic()
            with _started(_arguments(to, lost), stack.directory) as run:
                for line in run.stderr or ():
                    print(line, end="")
                    if f". {step}: " in line:
                        # The command must not end before the broker has died.
                        run.send_signal(signal.SIGSTOP)
                        died.start()
                        try:
                            poll_until(lambda: not (died.is_alive() and region.fetch_agent_state()))
                        finally:
                            run.send_signal(signal.SIGCONT)
                run.wait(180)
            assert run.returncode == 0, "the same run goes on"
            died.join()
            # A confirm from before the death does not show that the region is open.
            back = time.monotonic()
            poll_until(lambda: any(confirmed > back for confirmed in clients.confirmed))
        print(f"open {clients.confirmed[0] - began:.1f} s after it began")
        assert stack.fence(to)["epoch"] == epoch + 1, "raised once"
    finally:
        stack.lab.heal(lost)
    assert len(drain_deliveries(stack, to)) >= UNSETTLED
    poll_until(lambda: not stack.fence(lost)["reachable"])


STEPS = ("epoch", "open", "serves", "restored")


@contextlib.contextmanager
def kill_agents_repeatedly(stack: Roles, region: str) -> Generator[list[float]]:
    """Kills the region's agent again and again; when it was done."""
    over, deaths = threading.Event(), list[float]()

    def kill() -> None:
        while not over.is_set():
            # Whether there is one at the moment or not.
            with contextlib.suppress(*Lost, ApiError, UnansweredError):
                kill_agent_in_pod(stack, region, "rabbitmq-0")
                deaths.append(time.monotonic())
            over.wait(4)

    thread = threading.Thread(target=kill)
    thread.start()
    try:
        yield deaths
    finally:
        over.set()
        thread.join(60)


@pytest.mark.soak
def test_failover_survives_being_killed_after_each_step_while_agents_die(stack: Roles) -> None:
    lost, to = stack.sides()
    epoch = stack.ready_to_lose(lost, to, UNSETTLED)
    stack.lab.cut(lost)
    try:
        with kill_agents_repeatedly(stack, to) as deaths:
            for step in STEPS:
                with _started(_arguments(to, lost), stack.directory) as run:
                    for line in run.stderr or ():
                        print(line, end="")
                        if f". {step}: " in line:
                            run.kill()
                            break
                print(f"killed after '{step}'")
        print(f"{len(deaths)} times the agent was killed")
        assert deaths
        done = warren(*_arguments(to, lost), cwd=stack.directory)
        assert done.returncode == 0, done.stderr
        assert stack.fence(to)["epoch"] == epoch + 1, "raised once"
        (entry,) = (
            item for item in stack.promotions("--without", lost) if item["epoch"] == epoch + 1
        )
        assert entry["ended"]
    finally:
        stack.lab.heal(lost)
    found = drain_deliveries(stack, to)
    print(f"{sum(len(times) for times in found.values()) - len(found)} came twice")
    assert len(found) >= UNSETTLED
    poll_until(lambda: not stack.fence(lost)["reachable"])


@pytest.mark.soak
def test_failover_succeeds_with_a_third_of_packets_lost(stack: Roles) -> None:
    """On the way to the survivor too: each question takes long, and some get no answer."""
    lost, to = stack.sides()
    epoch = stack.ready_to_lose(lost, to, UNSETTLED)
    stack.lab.cut(lost)
    stack.lab.lose(to, 0.3)
    try:
        done = warren(*_arguments(to, lost), cwd=stack.directory)
        print(done.stderr)
        assert done.returncode == 0, done.stderr
    finally:
        stack.lab.lose(to, 0)
        stack.lab.heal(lost)
    assert stack.fence(to)["epoch"] == epoch + 1, "raised once"
    assert len(drain_deliveries(stack, to)) >= UNSETTLED
    poll_until(lambda: not stack.fence(lost)["reachable"])


SLOW = 5.0
"""Seconds that the Kubernetes API of the survivor takes for whatever it is asked, at most."""


@contextlib.contextmanager
def slow_api(stack: Roles, region: str) -> Generator[None]:
    """Freezes the region's API server again and again: connections are taken, by its kernel, and then
    nothing happens for a while."""
    pid = stack.lab.region(region).processes.pid("kube-apiserver")
    assert pid is not None
    over = threading.Event()

    def freeze() -> None:
        while not over.is_set():
            os.kill(pid, signal.SIGSTOP)
            over.wait(SLOW)
            os.kill(pid, signal.SIGCONT)
            over.wait(0.5)

    thread = threading.Thread(target=freeze)
    thread.start()
    try:
        yield
    finally:
        over.set()
        thread.join(2 * SLOW)


@pytest.mark.soak
def test_failover_succeeds_with_a_slow_kubernetes_api(stack: Roles) -> None:
    """As on the day when everybody in the world moves out of the region that is lost."""
    lost, to = stack.sides()
    epoch = stack.ready_to_lose(lost, to, UNSETTLED)
    stack.lab.cut(lost)
    try:
        began = time.monotonic()
        with slow_api(stack, to):
            done = warren(*_arguments(to, lost), cwd=stack.directory)
        print(f"{time.monotonic() - began:.1f} s\n{done.stderr}")
        assert done.returncode == 0, done.stderr
    finally:
        stack.lab.heal(lost)
    assert stack.fence(to)["epoch"] == epoch + 1, "raised once"
    assert len(drain_deliveries(stack, to)) >= UNSETTLED
    poll_until(lambda: not stack.fence(lost)["reachable"])
