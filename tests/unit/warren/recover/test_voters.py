"""What `warren status` says of the automatic failover, from the agents' reports."""

from __future__ import annotations

from warren.recover.detection.voters import (
    list_stall_problems,
    list_voter_problems,
    parse_voters,
    summarize_voters,
)


def make_voters(**changed):
    automatic = {
        "armed": True,
        "pause": {"serial": 0, "paused": False, "by": ""},
        "obstacle": None,
        "suspicion": "none",
        "stalled_seconds": 0,
        "elected": None,
        "settings": {"lease_ms": 10_000, "max_lag_ms": 30_000, "hold_down_ms": 600_000},
        "voters": {"east": True, "north": True, "west": True},
        "lag_seconds": {"west": 1.0},
    }
    return parse_voters({"west": {"now": 500_000, "automatic": automatic | changed}, "east": None})


def list_problems(**changed):
    return list(list_voter_problems(make_voters(**changed)["west"], "east"))


def test_an_agent_without_automatic_failover_is_no_voter():
    assert parse_voters({"east": {"now": 1}, "west": None}) == {}


def test_voters_that_hear_each_other_have_no_problem():
    assert list_problems() == []
    assert summarize_voters(make_voters()) == "on; lease 10 s; voters east, north, west"


def test_a_failover_that_is_not_in_force_names_the_silent_voter():
    (problem,) = list_problems(armed=False, voters={"east": True, "north": False, "west": True})
    assert "not in force yet: it does not hear north vote" in problem


def test_a_blocked_election_names_its_setting_and_the_command():
    (problem,) = list_problems(obstacle="lag")
    assert "within 30 s of it (dr.automatic.max_lag)" in problem
    assert "warren failover --to REGION --lost east --dry-run" in problem


def test_a_pause_is_shown():
    paused = make_voters(pause={"serial": 1, "paused": True, "by": "ada@desk"})
    assert summarize_voters(paused).startswith("PAUSED by ada@desk")


def test_an_election_without_a_synchronous_standby_says_so():
    (problem,) = list_problems(obstacle="unsynchronized")
    assert "recorded as synchronous" in problem


def test_a_hold_down_that_spares_only_a_stalled_primary_leaves_the_failover_on():
    voters = make_voters(elected={"at": 0})
    assert summarize_voters(voters).startswith("on, for stalls held down for another 100 s")


def test_a_primary_with_an_alarm_is_not_called_lost():
    (problem,) = list_problems(obstacle="alarm", suspicion="alarm", stalled_seconds=310.2)
    assert problem.startswith("east has confirmed nothing for 310 s, and it is not replaced")
    assert "warren switchover" in problem
    assert "lost" not in problem


def test_a_stall_is_a_problem_once_it_outlasts_a_lease():
    short, long = (make_voters(stalled_seconds=seconds)["west"] for seconds in (9, 20))
    assert list(list_stall_problems(short)) == []
    assert "confirmed nothing for 20 s" in next(list_stall_problems(long))


def test_an_election_without_an_up_to_date_standby_says_so():
    (problem,) = list_problems(obstacle="outdated")
    assert "lacks changes of the stack" in problem
