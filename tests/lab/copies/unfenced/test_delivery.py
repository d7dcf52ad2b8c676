"""What a standby delivers of a region that is lost: all that nobody had settled, and little else."""

from __future__ import annotations

import contextlib
import json
import subprocess
import threading
import time
from collections import Counter

import pytest

from tests.lab.agents import read_agent_state
from tests.lab.consuming import Consumer, drain_deliveries
from tests.lab.copies.estate import Unfenced
from tests.lab.kube import kill_agent_in_pod, messages_in
from tests.lab.messaging import EXCHANGE, QUEUE, Estate, Lost, Stream
from tests.lab.waiting import poll_until
from warren.clients.stack.region import LiveRegion, read_parameter
from warren.legacy.copies.replay.request import progress_parameter_name

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

RATE = 200
"""Messages a second."""


def _replay(copied: Unfenced, *more: str) -> subprocess.CompletedProcess[str]:
    return copied.run("replay", "--of", "east", "--in", "west", *more)


def test_replay_delivers_the_lost_regions_unacknowledged_messages(unfenced_stack: Unfenced) -> None:
    unfenced_stack.drain()
    load = Stream(unfenced_stack, f"replay{int(time.time())}", RATE)
    thread = threading.Thread(target=load.run)
    with Consumer(unfenced_stack) as consumer:
        thread.start()
        time.sleep(15)
        poll_until(lambda: len(consumer.settled) >= 10 * RATE)  # a busy machine takes longer
    # Nobody settles what is published now.
    time.sleep(2)
    load.stop()
    thread.join(60)
    assert not load.failures
    unsettled = load.confirmed - consumer.settled
    assert len(unsettled) >= RATE
    poll_until(lambda: messages_in(unfenced_stack, "east", f"warren.tee.west.{EXCHANGE}") == 0)
    unfenced_stack.lab.cut("east")
    try:
        looked = _replay(unfenced_stack, "--dry-run")
        assert looked.returncode == 0, looked.stderr[-2000:]
        assert f"shop/{QUEUE} " in looked.stdout
        assert (
            json.loads(_replay(unfenced_stack, "--dry-run", "--json").stdout)["queues"][0]["mark"]
            > 0
        )
        assert _replay(unfenced_stack).returncode == 2, "it asks, and nobody answers"
        began = time.monotonic()
        done = _replay(unfenced_stack, "--yes", "--json")
        took = time.monotonic() - began
        assert done.returncode == 0, done.stderr[-3000:]
        result = json.loads(done.stdout)
        again = json.loads(_replay(unfenced_stack, "--yes", "--json").stdout)
    finally:
        unfenced_stack.lab.heal("east")
    found = drain_deliveries(unfenced_stack, "west")
    assert not unsettled - set(found), f"{len(unsettled - set(found))} lost"
    repeated = {name: len(seen) for name, seen in found.items() if len(seen) > 1}
    assert not repeated, (repeated, result, done.stderr[-1000:])
    assert result["delivered"] == len(found)
    twice = set(found) & consumer.settled
    print(f"{len(found)} delivered in {took:.1f} s, {len(twice)} of them were settled before")
    assert len(twice) < len(consumer.settled), "it is not replayed from its beginning"
    method, properties = found[min(found)][0]
    assert method.routing_key == "a.b"
    assert "x-stream-offset" not in (properties.headers or {})
    assert again["delivered"] == 0, "what was delivered is not delivered again"


def test_replay_loses_nothing_when_its_agent_is_killed(unfenced_stack: Unfenced) -> None:
    unfenced_stack.drain()
    load = Stream(unfenced_stack, f"killed{int(time.time())}", 2000)
    thread = threading.Thread(target=load.run)
    thread.start()
    # Three seconds of a replay: an agent tells how far it is once a second, and what came since comes twice.
    poll_until(lambda: len(load.confirmed) > 15_000)
    load.stop()
    thread.join(60)
    assert not load.failures
    time.sleep(3)
    results: list[subprocess.CompletedProcess[str]] = []
    command = threading.Thread(
        target=lambda: results.append(_replay(unfenced_stack, "--yes", "--json"))
    )
    active = str(
        poll_until(lambda: (read_agent_state(unfenced_stack, "west") or {}).get("measuring"))
    )
    command.start()
    # In the middle: something has come, and not all of it.
    poll_until(lambda: 0 < _depth(unfenced_stack) < len(load.confirmed) * 0.8)
    kill_agent_in_pod(unfenced_stack, "west", active.partition("@")[2].partition(".")[0])
    poll_until(lambda: results, lambda: _progress(unfenced_stack))
    assert results[0].returncode == 0, results[0].stderr[-3000:]
    found = Counter(
        {name: len(seen) for name, seen in drain_deliveries(unfenced_stack, "west").items()}
    )
    assert not load.confirmed - set(found), f"{len(load.confirmed - set(found))} lost"
    repeats = sum(count - 1 for count in found.values())
    print(f"{len(load.confirmed)} replayed with one agent killed: {repeats} came twice")
    assert repeats < len(load.confirmed) / 2
    unfenced_stack.drain()


def _progress(estate: Estate) -> object:
    with LiveRegion(estate.outputs, "west", estate.directory).management() as management:
        return read_parameter(management, progress_parameter_name("east"))


def _depth(estate: Estate) -> int:
    with contextlib.suppress(*Lost), contextlib.closing(estate.connect("west", "consumer")) as it:
        return it.channel().queue_declare(QUEUE, passive=True).method.message_count
    return 0
