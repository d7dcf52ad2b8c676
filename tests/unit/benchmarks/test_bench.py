"""What `make bench` makes of its readings, and that it leaves nothing behind."""

from __future__ import annotations

import os
import signal
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from benchmarks import agent, testbed
from benchmarks.__main__ import evaluate_aims
from benchmarks.cpu_usage import CpuLoad, RegionCpu, busy_share, usage_between
from benchmarks.testbed import Testbed
from warren.components.settings import parse
from warren.lab.api import Lab
from warren.lab.cgroups import CpuUsage
from warren.lab.errors import LabError


@pytest.mark.parametrize("queues", [0, agent.QUEUES])
def test_benchmark_stack_is_valid(queues: int) -> None:
    config = testbed.build_stack_file(queues)["config"]
    values = {key.removeprefix("warren:"): value for key, value in config.items()}
    settings = parse(values, "dev")
    kinds = {link.kind: link for link in settings.links}
    assert sorted(kinds) == ["federation"]
    vhost = settings.topology.vhosts["shop"]
    assert sum(queue.type == "quorum" for queue in vhost.queues.values()) == 2 + queues


def test_cpu_throttled_region_is_named_as_the_bottleneck() -> None:
    before, after = CpuUsage(10, 100, 10), CpuUsage(17.8, 1100, 900)
    used = usage_between(before, after, 10, 0.8)
    assert (used.cores, used.throttled_share) == (pytest.approx(0.78), pytest.approx(0.89))
    free = RegionCpu(0.3, 0.8, 0.0)
    assert (
        CpuLoad({"east": used, "west": free}, 0.7).describe_bottleneck()
        == "bounded by east's share"
    )
    both = CpuLoad({"east": used, "west": used}, 0.99)
    assert both.describe_bottleneck() == "bounded by east's share and west's share and the machine"
    assert CpuLoad({"east": free}, 0.5).describe_bottleneck() == "no processor is used up"
    assert "east 0.78 of 0.80 cores, held back in 89% of the periods" in str(both)


def test_unlimited_region_reports_no_throttling() -> None:
    assert usage_between(CpuUsage(0, 0, 0), CpuUsage(1, 0, 0), 1, 0.8).throttled_share == 0


def test_iowait_does_not_count_as_busy() -> None:
    before = "cpu  100 0 100 1000 100 0 0 0 0 0"
    assert busy_share(before, "cpu  140 0 110 1040 110 0 0 0 0 0") == pytest.approx(0.5)
    assert busy_share(before, before) == 0


def test_agent_process_is_distinguished_from_broker_and_shell() -> None:
    erlang = [b"/usr/lib/erlang/erts/bin/beam.smp", b"+S", b"1:1", b"--", b"-s"]
    assert agent.is_agent_process("beam.smp", [*erlang, b"warden", b"-extra", b"rabbit@x"])
    assert not agent.is_agent_process("beam.smp", [*erlang, b"rabbit", b"boot"])
    assert not agent.is_agent_process("beam.smp", erlang)
    assert not agent.is_agent_process("sh", [b"sh", b"-c", b"erl -s warden"])


def test_process_usage_is_parsed_despite_parentheses_in_its_name() -> None:
    ticks = os.sysconf("SC_CLK_TCK")
    stat = f"7 (a b) c) S 1 7 7 0 -1 0 0 0 0 0 {2 * ticks} {ticks} 0 0 20 0 9 0 1 2 3"
    assert agent.parse_process_usage(stat, "Name:\tx\nVmRSS:\t   2048 kB\n") == (3.0, 2 * 2**20)


class _Groups:
    groups: dict[str, str] = dict.fromkeys(testbed.REGIONS, "group")


def test_paused_agents_are_resumed_after_an_exception(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    sent: list[tuple[int, int]] = []
    monkeypatch.setattr(agent.os, "kill", lambda pid, number: sent.append((pid, number)))
    monkeypatch.setattr(agent, "agent_pids", lambda _bed, region: [len(region)])
    with pytest.raises(SystemExit), agent.agents_paused(_Groups()):  # pyright: ignore[reportArgumentType]
        assert {number for _, number in sent} == {signal.SIGSTOP}
        raise SystemExit
    assert [number for _, number in sent[2:]] == [signal.SIGCONT, signal.SIGCONT]


@pytest.mark.parametrize(
    ("lag", "cores", "memory", "missed"),
    [(299, 0.029, 99, 0), (300, 0.029, 99, 1), (299, 0.03, 100, 2)],
)
def test_missed_benchmark_targets_are_reported(
    lag: float, cores: float, memory: int, missed: int
) -> None:
    found = evaluate_aims(lag, agent.AgentCost(cores, 0.001, memory * 2**20))
    assert len(found) == 3
    assert [str(aim).strip().split(":")[0] for aim in found].count("MISSED") == missed


def _interrupted(_bed: Testbed) -> None:
    while True:  # what is raised in a callback of the garbage collector is lost
        os.kill(os.getpid(), signal.SIGINT)
        time.sleep(1)


def _terminated(_bed: Testbed) -> None:
    while True:  # what is raised in a callback of the garbage collector is lost
        os.kill(os.getpid(), signal.SIGTERM)
        time.sleep(1)


def _failed(_bed: Testbed) -> None:
    raise SystemExit("warren up failed")


@pytest.mark.parametrize(
    ("end", "error"),
    [(_interrupted, LabError), (_terminated, LabError), (_failed, SystemExit)],
)
@pytest.mark.parametrize("early", [True, False])
def test_lab_is_deleted_after_interrupt_or_failure(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    end: Callable[[Testbed], None],
    error: type[BaseException],
    early: bool,
) -> None:
    down: list[Path] = []

    def taken(lab: Lab) -> bool:
        os.kill(os.getpid(), signal.SIGINT)  # a second Ctrl-C
        assert lab.directory.parent.is_dir()
        down.append(lab.directory)
        return True

    monkeypatch.setattr(testbed.tempfile, "mkdtemp", lambda **_options: str(tmp_path / "bed"))
    (tmp_path / "bed").mkdir()
    monkeypatch.setattr(Lab, "down", taken)
    monkeypatch.setattr(Testbed, "bring_up", end if early else lambda _bed: None)
    with pytest.raises(error), testbed.running_testbed(lambda _text: None) as bed:
        end(bed)
    assert down == [tmp_path / "bed" / ".lab"]
    assert not (tmp_path / "bed").exists()
