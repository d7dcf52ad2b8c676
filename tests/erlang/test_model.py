"""Spin checks the models of failovers and restarts, and finds the rules that are broken on purpose."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

from tests.erlang.code import AGENT
from warren.lab import prerequisites
from warren.lab.locks import hold_lock
from warren.lab.parts import cache_root

MODEL = AGENT.folder / "model" / "automatic_failover.pml"
SYNCHRONOUS = MODEL.with_name("synchronous.pml")
SUSPICION = MODEL.with_name("suspicion.pml")
RESTART = MODEL.with_name("restart.pml")
TWO_OPEN, TWO_WINNERS = "assertion violated 0", "assertion violated ((primary["


@pytest.fixture(scope="module", autouse=True)
def _spin(erlang, tmp_path_factory):
    """Installs Spin and its C compiler. The fixture `erlang` skips where that is not possible."""
    with hold_lock(cache_root() / "apt.lock", print, "another process that installs packages"):
        if shutil.which("spin") is None or shutil.which("gcc") is None:
            packages = ["spin", "gcc", "libc6-dev"]
            prerequisites.install_packages(packages, tmp_path_factory.mktemp("spin"), print)


def check_model(directory: Path, *definitions: str, model=MODEL) -> str:
    flags = [f"-D{item}" for item in definitions]
    shutil.copy(model, directory)
    for command in (
        ["spin", *flags, "-a", model.name],
        ["gcc", "-O1", "-DSAFETY", "-o", "pan", "pan.c"],
    ):
        subprocess.run(command, cwd=directory, check=True)
    return subprocess.run(
        ["./pan", "-m1000000", "-n", "-E"],
        cwd=directory,
        capture_output=True,
        text=True,
        check=False,
    ).stdout


@pytest.mark.parametrize(
    "half", ["ELECTION", "RENEWALS=2", pytest.param("RENEWALS=3", marks=pytest.mark.soak)]
)
def test_no_state_has_two_open_regions_or_two_winners_of_an_epoch(tmp_path, half):
    assert_proven(check_model(tmp_path, half))


@pytest.mark.parametrize("elections", [1, pytest.param(2, marks=pytest.mark.soak)])
def test_no_elected_standby_lacks_a_confirmed_message(tmp_path, elections):
    assert_proven(check_model(tmp_path, f"ELECTIONS={elections}", model=SYNCHRONOUS))


@pytest.mark.parametrize(
    "fault",
    [
        "RECORD_AFTER_VOTE",
        pytest.param("ALONE_BEFORE_RECORDED", marks=pytest.mark.soak),
        pytest.param("NAMED_BEFORE_CAUGHT_UP", marks=pytest.mark.soak),
    ],
)
def test_the_checker_finds_a_broken_rule_of_synchronous_queues(tmp_path, fault):
    assert "assertion violated  !(lacks[" in check_model(tmp_path, fault, model=SYNCHRONOUS)


def test_load_replaces_no_primary_and_a_hold_down_keeps_no_lost_one(tmp_path):
    assert_proven(check_model(tmp_path, model=SUSPICION))


@pytest.mark.soak
@pytest.mark.parametrize(
    ("fault", "rule"),
    [
        ("STALL_IS_LOSS", "only_after_a_long_stall"),
        ("ALARM_FORGOTTEN", "only_after_a_long_stall"),
        ("LOSS_HELD_DOWN", "always_when_lost"),
    ],
)
def test_the_checker_finds_a_broken_rule_of_suspicion(tmp_path, fault, rule):
    assert f"assertion violated {rule}" in check_model(tmp_path, fault, model=SUSPICION)


def test_a_restarted_primary_opens_alone_only_if_the_lost_region_has_been_silent(tmp_path):
    assert_proven(check_model(tmp_path, model=RESTART))


@pytest.mark.soak
@pytest.mark.parametrize(
    ("fault", "rule"),
    [
        ("RETURN_NOT_STORED", "only_if_silent_since"),
        ("NO_LISTENING", "never_beside_a_known_successor"),
        ("LOST_IS_WAITED_FOR", "always_when_lost"),
    ],
)
def test_the_checker_finds_a_broken_rule_of_restarts(tmp_path, fault, rule):
    assert f"assertion violated {rule}" in check_model(tmp_path, fault, model=RESTART)


def assert_proven(output: str) -> None:
    assert "errors: 0" in output, output
    assert "Search not completed" not in output, output
    assert "depth too small" not in output, output


@pytest.mark.parametrize(
    ("fault", "found"),
    [
        ("NO_MARGIN", TWO_OPEN),
        ("ELECTION VOTE_NOT_STORED", TWO_WINNERS),
        pytest.param("NO_WAIT_AT_RESTART", TWO_OPEN, marks=pytest.mark.soak),
        pytest.param("LEASE_FROM_ANSWER", TWO_OPEN, marks=pytest.mark.soak),
    ],
)
def test_the_checker_finds_a_broken_rule(tmp_path, fault, found):
    assert found in check_model(tmp_path, *fault.split())
