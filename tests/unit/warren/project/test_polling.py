"""Polling makes one last attempt at the time limit, and stops at Ctrl-C."""

from types import SimpleNamespace

import pytest

from warren.errors import WarrenError
from warren.project import polling
from warren.project.stopping import Stop


@pytest.mark.parametrize(
    ("seconds", "pause_first", "attempts"),
    [(5, False, [0, 2, 4, 6]), (5, True, [2, 4, 6]), (0, False, [0]), (0, True, [])],
)
def test_attempts_continue_until_the_time_limit(monkeypatch, seconds, pause_first, attempts):
    pauses = []
    clock = SimpleNamespace(monotonic=lambda: sum(pauses), sleep=pauses.append)
    monkeypatch.setattr(polling, "time", clock)
    loop = polling.poll(seconds, every=2, pause_first=pause_first)
    assert [sum(pauses) for _ in loop] == attempts


def test_a_stopped_run_ends_the_pause():
    stop = Stop()
    stop.set()
    with pytest.raises(WarrenError, match="Interrupted"):
        list(polling.poll(every=3600, stop=stop))


def test_only_consecutive_repeats_are_skipped():
    printed = []
    report = polling.skip_repeats(printed.append)
    for line in "aaba":
        report(line)
    assert printed == ["a", "b", "a"]
