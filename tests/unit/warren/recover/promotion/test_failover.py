"""A failover, step by step: who is asked, what is refused, and what a run that is begun again finds done."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

import pytest

from tests.unit.warren.recover.estate import KNOWN, with_north
from tests.unit.warren.recover.places import Place, answering, journal, killed, steps_of
from warren.clients.stack import region
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.recover.journal.entry import step_title
from warren.recover.promotion import actions
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.failover_steps import FailoverResult
from warren.recover.promotion.preflight import FailoverPreflight
from warren.recover.promotion.text import format_failover_plan, format_failover_result

THREE = with_north(KNOWN)
STEPS = ["epoch", "open", "serves", "restored"]


@pytest.fixture
def places(monkeypatch: pytest.MonkeyPatch) -> dict[str, Place]:
    """Not the lost one, which is never dialled."""
    return answering(monkeypatch, "west", "north")


def _failover(known: StackOutputs[str] = KNOWN) -> Failover:
    return Failover(known, "west", "east", Path())


def _run(
    failover: Failover, before: FailoverPreflight, *, order: bool = False
) -> tuple[FailoverResult, list[str]]:
    said: list[str] = []
    return failover.plan(before, order=order).run(said.append), said


def _format_plan(before: FailoverPreflight, *, order: bool = False) -> str:
    return format_failover_plan(_failover().plan(before, order=order))


def test_the_preflight_reports_the_plan_and_changes_nothing(places: dict[str, Place]) -> None:
    places["west"].heard = True
    before = _failover().run_preflight()
    assert (before.epoch, before.done, before.heard) == (2, False, True)
    text = _format_plan(before)
    assert "west becomes primary at epoch 2 instead of east, which is not contacted" in text
    assert "messages that east confirmed after 00:01:40 UTC: its replica is 0.4 s behind" in text
    assert "acknowledged in its last 0.6 s" in text
    assert "CAUTION: west still receives heartbeats from east" in text
    assert places["west"].puts == [], "looking changes nothing"


def test_the_estimated_loss_is_that_of_the_last_heartbeat(places: dict[str, Place]) -> None:
    places["west"].replica |= {"behind_seconds": 1.0, "silent_seconds": 63.0}
    before = _failover().run_preflight()
    document = before.to_json()
    assert (document["behind_seconds"], document["silent_seconds"]) == (1.0, 63.0)
    text = _format_plan(before)
    assert "after 00:01:40 UTC: its replica was 1.0 s behind at its last heartbeat" in text


def test_the_epoch_is_raised_the_replica_restored_and_the_region_opens(
    places: dict[str, Place],
) -> None:
    failover, west = _failover(), places["west"]
    west.record["lacking"] = ["queue shop/work had no leader"]
    result, said = _run(failover, failover.run_preflight())
    assert west.parameters["warren_role"] == {"epoch": 2, "primary": "west"}
    assert west.puts == ["warren_promotion_request", "warren_role"], (
        "it needs nobody to vouch for it"
    )
    request = json.loads(west.parameters["warren_promotion_request"])
    assert request["margin_ms"] > 0, "the agents of 0.11.0 ignore a request without it"
    assert steps_of(west) == STEPS
    assert said[0] == "1. epoch: west is primary at epoch 2"
    told = result.to_json()
    assert json.loads(json.dumps(told)) == told
    assert (told["replayed"], told["resumed"]) == (7, False)
    assert told["roles"]["west"]["open"] is True
    assert told["open_seconds"] == round(result.seconds, 2)
    text = format_failover_result(result, "west", "east")
    assert "failback --to east" in text
    assert result.summary.startswith("Messages may be missing, since queue shop/work had no leader")


def test_with_order_the_plan_says_that_nobody_can_publish(places: dict[str, Place]) -> None:
    del places
    price, before = "With --order nobody can publish", _failover().run_preflight()
    assert price in _format_plan(before, order=True)
    assert price not in _format_plan(before)


@pytest.mark.parametrize("broken", STEPS[:-1])
def test_a_failover_killed_after_any_step_is_resumed(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch, broken: str
) -> None:
    failover = _failover()
    before = failover.run_preflight()
    killed(monkeypatch, broken, lambda say: failover.plan(before, order=False).run(say))
    again = _failover()
    assert again.has_unfinished_run()
    before = again.run_preflight()
    assert (before.done, before.epoch) == (True, 2)
    result, _ = _run(again, before)
    assert result.resumed
    assert "primary since" not in result.summary, "this run has not seen when west opened"
    assert places["west"].puts == [
        "warren_promotion_request",
        "warren_role",
    ], "nothing is done twice"
    assert not _failover().has_unfinished_run()
    assert len(journal(places["west"]).read_entries()) == 1


def test_a_concurrently_raised_epoch_stops_the_failover(places: dict[str, Place]) -> None:
    failover = _failover()
    before = failover.run_preflight()
    places["west"].parameters["warren_role"] = {"epoch": 2, "primary": "north"}
    with pytest.raises(
        WarrenError, match=r"Somebody else has raised the epoch: north is primary at epoch 2"
    ):
        _run(failover, before)
    assert places["west"].puts == ["warren_promotion_request"]


def test_a_region_that_stays_closed_is_reported_with_its_reason(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(actions, "OPEN_SECONDS", 0)
    places["west"].opens = False
    failover = _failover()
    with pytest.raises(WarrenError, match=r"west is still closed 0 s after .*: because"):
        _run(failover, failover.run_preflight())


def test_a_region_whose_brokers_all_restarted_is_allowed_to_open(places: dict[str, Place]) -> None:
    """It could not know that no other region is primary by now; who names the lost one does."""
    west = places["west"]
    west.settled = False
    failover = _failover()
    _, said = _run(failover, failover.run_preflight())
    assert west.parameters["warren_promoted"] == {"epoch": 2, "boot": "first"}
    assert "though its brokers restarted since the last heartbeat of the others" in said[1]


@pytest.mark.parametrize("step", STEPS)
def test_failover_ends_with_an_open_region_that_restarted_after_any_step(places, step):
    west, failover = places["west"], _failover()

    def restart_after_step(line: str) -> None:
        if f". {step_title(step)}: " in line:
            west.boot, west.settled = "second", False

    failover.plan(failover.run_preflight(), order=False).run(restart_after_step)
    assert west.parameters["warren_promoted"] == {"epoch": 2, "boot": "second"}
    assert west.state["role"]["open"]
    assert steps_of(west) == STEPS


def test_a_failover_whose_region_does_not_reopen_fails_and_can_be_resumed(places, monkeypatch):
    monkeypatch.setattr(actions, "OPEN_SECONDS", 0)
    west, failover = places["west"], _failover()

    def close_after_serving(line: str) -> None:
        west.opens &= ". serves: " not in line

    with pytest.raises(WarrenError, match="west is still closed"):
        failover.plan(failover.run_preflight(), order=False).run(close_after_serving)
    assert failover.has_unfinished_run()
    west.opens = True
    result, _ = _run(failover, failover.run_preflight())
    assert (result.resumed, west.puts.count("warren_role")) == (True, 1)


def test_a_failover_tells_the_agents_all_regions_that_it_declares_lost(places):
    failover = Failover(THREE, "west", "east", Path(), ["north"])
    _run(failover, failover.run_preflight())
    request = json.loads(places["west"].parameters["warren_promotion_request"])
    assert (request["from"], request["lost"]) == ("east", ["north"])


def test_briefly_silent_region_is_retried(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch
) -> None:
    """At first, as its agent may just be starting; and in the middle, as packets may be lost."""
    retries = "Cannot access west: no answer; retrying for 60 s"
    silence = [None] * region.AGENT_ATTEMPTS
    monkeypatch.setattr(
        region.agent, "fetch_state", lambda *_: silence.pop() if silence else places["west"].state
    )
    said: list[str] = []
    failover = region.retry_while_silent(_failover, said.append)
    before = region.retry_while_silent(failover.run_preflight, said.append)
    assert (before.epoch, said) == (2, ["The agents of west do not answer; retrying for 60 s"])
    places["west"].silent = 6
    result, said = _run(failover, before)
    assert said[0] == retries
    assert said.count(retries) == 1
    assert result.restored == 7
    assert steps_of(places["west"]) == STEPS
    monkeypatch.setattr(region, "SILENT_SECONDS", 0)
    places["west"].silent = 10_000
    with pytest.raises(WarrenError, match="Cannot access west: no answer"):
        _run(failover, before)


def test_a_third_region_is_asked_and_keeps_a_journal_too(places: dict[str, Place]) -> None:
    places["north"].parameters["warren_role"] = {"epoch": 5, "primary": "east"}
    failover = _failover(THREE)
    before = failover.run_preflight()
    assert before.epoch == 6, "the highest that any survivor knows, and one more"
    result, _ = _run(failover, before)
    assert set(result.roles) == {"west", "north"}
    assert steps_of(places["north"]) == steps_of(places["west"])


def test_a_silent_third_region_does_not_block(places: dict[str, Place]) -> None:
    places["north"].answers = False
    failover = _failover(THREE)
    before = failover.run_preflight()
    told = json.loads(json.dumps(before.to_json()))
    assert told["silent"] == ["north: north is silent."]
    assert (told["epoch"], told["behind_seconds"]) == (2, 0.4)
    assert "Does not answer, and is not needed: north" in _format_plan(before, order=True)
    _run(failover, before)
    assert places["west"].parameters["warren_role"]["primary"] == "west"


def test_neither_of_two_lost_regions_is_contacted(places: dict[str, Place]) -> None:
    del places["north"]  # whoever dialled it would get a KeyError
    for known, without in ((THREE, ["north"]), (replace(THREE, lost=["north"]), [])):
        before = Failover(known, "west", "east", Path(), without).run_preflight()
        assert before.silent == []


def test_failover_without_fencing_is_refused(places: dict[str, Place]) -> None:
    places["west"].fenced = False
    with pytest.raises(WarrenError, match="Fencing is inactive in west") as told:
        _failover().run_preflight()
    assert "its agent has just started" in told.value.remedy


def test_failover_from_a_lost_standby_is_refused(places: dict[str, Place]) -> None:
    places["west"].parameters["warren_role"] = {"epoch": 3, "primary": "north"}
    with pytest.raises(WarrenError, match="north is primary at epoch 3, not east") as told:
        _failover(THREE).run_preflight()
    assert told.value.exit_code == 2


def test_a_region_without_the_lost_ones_messages_is_not_promoted(monkeypatch) -> None:
    east = answering(monkeypatch, "east")["east"]
    east.parameters["warren_role"] = {"epoch": 2, "primary": "west"}
    with pytest.raises(WarrenError, match="east keeps no messages of west"):
        Failover(replace(KNOWN, links=KNOWN.links[:1]), "east", "west", Path()).run_preflight()


@pytest.mark.parametrize(
    ("to", "lost", "without"),
    [
        ("east", "east", []),
        ("west", "east", ["west"]),
        ("nowhere", "east", []),
        ("west", "nowhere", []),
        ("west", "east", ["nowhere"]),
    ],
)
def test_invalid_regions_are_refused(
    places: dict[str, Place], to: str, lost: str, without: list[str]
) -> None:
    with pytest.raises(WarrenError) as told:
        Failover(KNOWN, to, lost, Path(), without)
    assert told.value.exit_code == 2
    assert places["west"].puts == []


@pytest.mark.parametrize(
    ("kind", "opens", "expected"),
    [("planned", False, True), ("planned", True, False), ("failover", False, False)],
)
def test_a_failover_takes_over_a_switchover_that_leaves_the_new_primary_closed(
    places: dict[str, Place], kind: str, *, opens: bool, expected: bool
) -> None:
    west = places["west"]
    west.parameters["warren_role"], west.opens = {"epoch": 2, "primary": "west"}, opens
    west.promotions = [{"epoch": 2, "from": "east", "kind": kind, "state": "waiting"}]
    failover = _failover()
    assert failover.is_switchover_waiting(failover.run_preflight()) is expected
