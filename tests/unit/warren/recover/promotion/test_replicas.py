"""Promotions from a replica: the commands say only what the regions have counted."""

import json
from pathlib import Path

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering, killed, quiet, steps_of
from warren.errors import WarrenError
from warren.observe.status.links import assess_link
from warren.observe.status.unprotected import describe_inventories
from warren.recover.decision.readiness import assess_readiness
from warren.recover.detection.replicas import describe_notices
from warren.recover.promotion import handover
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.text import (
    format_failover_plan,
    format_switchover_plan,
)


@pytest.fixture
def places(monkeypatch):
    for name in ("POLL_SECONDS", "STALLED_SECONDS", "UNCOUNTED_SECONDS"):
        monkeypatch.setattr(handover, name, 0)
    return answering(monkeypatch, "east", "west")


def fail_over(say=quiet, *, order=False):
    operation = Failover(KNOWN, "west", "east", Path())
    return operation.plan(operation.run_preflight(), order=order).run(say)


def switch_over(say=quiet, *, force=False):
    operation = Switchover(KNOWN, "west", Path())
    return operation.plan(operation.run_preflight(), force=force).run(say)


def test_a_failover_raises_the_epoch_and_waits_for_the_restore(places):
    operation = Failover(KNOWN, "west", "east", Path())
    text = format_failover_plan(operation.plan(operation.run_preflight(), order=False))
    assert "7 unacknowledged messages of east" in text
    assert "acknowledged in its last 0.6 s" in text
    result = fail_over()
    assert (result.restored, steps_of(places["west"])) == (
        7,
        ["epoch", "open", "serves", "restored"],
    )
    assert "7 unacknowledged messages restored" in result.summary
    assert places["west"].puts == ["warren_promotion_request", "warren_role"]


def test_with_order_the_agents_are_asked_to_restore_first(places):
    fail_over(order=True)
    assert steps_of(places["west"]) == ["epoch", "restored", "open", "serves"]
    assert json.loads(places["west"].parameters["warren_promotion_request"])["order"] is True


def test_a_killed_failover_is_finished_by_the_next(places, monkeypatch):
    killed(monkeypatch, "epoch", fail_over)
    assert (fail_over().resumed, places["west"].puts.count("warren_role")) == (True, 1)


def test_a_restore_that_is_stuck_names_its_queue(places):
    places["west"].record = {"state": "replaying"}
    places["west"].replica["errors"] = {
        "receiver": "{cannot_connect,timeout}",
        "restore": "queue shop/work is full or has no leader",
    }
    with pytest.raises(
        WarrenError, match="7 messages of east are still to restore; queue shop/work is full"
    ):
        fail_over()


def test_a_switchover_counts_what_is_left(places):
    assert switch_over().summary.startswith("0 messages lost; 7 unacknowledged messages restored")
    steps = ["handed over", "epoch", "closed", "open", "serves", "restored", "released"]
    assert steps_of(places["west"]) == steps


def test_a_resumed_switchover_plans_only_the_steps_that_it_runs(places, monkeypatch):
    def plan():
        switchover = Switchover(KNOWN, "west", Path())
        return switchover.plan(switchover.run_preflight())

    killed(monkeypatch, "open", lambda say: plan().run(say))
    resumed, printed = plan(), []
    assert "handed its own messages over" not in format_switchover_plan(resumed)
    assert resumed.run(printed.append).resumed
    assert [line.split(":")[0] for line in printed if line[0].isdigit()] == [
        f"{number}. {step.name}" for number, step in enumerate(resumed.steps, 1)
    ]


def test_a_switchover_does_not_say_0_lost_if_the_old_primary_cannot_be_counted(places):
    places["east"].unreleased = None
    assert switch_over().summary.startswith("Messages may be missing, since what is left in east")


@pytest.mark.parametrize(
    ("changed", "state", "said"),
    [
        ({}, "running", None),
        ({"complete_until": None, "waiting": 9}, "incomplete", "not complete yet, 9 messages"),
        ({"behind_seconds": 60.0}, "incomplete", "is 60 s behind"),
        ({"errors": {"messages": "2 are unreadable"}}, "incomplete", "2 are unreadable"),
        ({"notices": [{"kind": "rewound", "time": 0}], "dropped": 3}, "running", None),
        ({"paused": True}, "incomplete", "alarm"),
        ({"unreadable": ["shop/work"]}, "incomplete", "shop/work of east has no leader"),
        ({"errors": {"definitions": "exchanges/a/b: unknown"}}, "incomplete", "exchanges/a/b"),
    ],
)
def test_standby_is_ready_only_with_a_complete_replica(changed, state, said):
    west = Place("west")
    west.replica |= changed
    states = {"west": west.state}
    ready, link = (
        assess_readiness("west", "east", KNOWN.links, states),
        assess_link(KNOWN.links[0], {}, {}, states=states),
    )
    assert (ready.ready, link.state) == (said is None, state)
    assert said is None or (said in ready.reasons[0] and said in link.problems[0])


def test_up_does_not_wait_for_messages_that_the_standby_cannot_decode(places):
    places["west"].replica["errors"] = {"messages": "messages of shop/readings: undecodable"}
    status = assess_link(KNOWN.links[0], {}, {}, states={"west": places["west"].state})
    (problem,) = status.problems
    assert "shop/readings: undecodable" in problem
    assert status.lasting == [problem]


@pytest.mark.parametrize(("left", "count"), [(657, "657"), (None, "an unknown number of")])
def test_a_region_that_would_repeat_messages_opens_only_by_force(places, left, count):
    places["west"].unreleased = left
    with pytest.raises(WarrenError, match=f"consumers would get {count} messages again") as refusal:
        switch_over()
    assert "switchover --to west --force" in refusal.value.remedy
    assert places["east"].puts == places["west"].puts == []


def test_a_forced_switchover_says_what_may_come_again(places):
    places["west"].unreleased = 657
    assert "657 messages that west still held may be delivered" in switch_over(force=True).summary


def test_a_switchover_says_what_the_old_primary_has_not_deleted(places):
    places["east"].unreleased = 4
    assert "east has yet to delete 4 restored messages" in switch_over().summary


def test_blocked_messages_are_named_and_do_not_stall_a_switchover(places):
    places["east"].replica |= {"messages": 3, "blocked": 3, "errors": {"restore": "v/q is classic"}}
    printed = []
    switch_over(printed.append)
    assert "3 messages can't be restored for now, and stay in west: v/q is classic" in printed[0]


@pytest.mark.parametrize("is_resumed", [False, True])
def test_a_handover_that_dropped_messages_does_not_say_0_lost(places, monkeypatch, is_resumed):
    places["east"].replica["dropped"] = 10
    if is_resumed:
        killed(monkeypatch, "open", switch_over)
    assert switch_over().summary.startswith(
        "Messages may be missing, since 10 old messages of west were dropped or dead-lettered at their "
        "queues' length limits; 7 unacknowledged"
    )


def test_drops_from_before_a_promotion_are_not_counted_again(places):
    places["west"].replica["dropped"] = 10
    places["west"].record["dropped"] = {"east": 10}
    assert switch_over().summary.startswith("0 messages lost")


@pytest.mark.parametrize(
    ("notice", "said"),
    [
        ({"kind": "rewound"}, "west reported it at 00:00:01 UTC (last queue: v/q)"),
        ({"kind": "rewound", "count": 9}, "and have been handed to the serving region"),
        ({"kind": "rewound", "definitions": 2}, "a switchover to it brings them back"),
        ({"kind": "dropped", "count": 9}, "room only for newer ones (last queue: v/q)"),
        ({"kind": "forwarded", "count": 9, "queue": ""}, "handed them over by 00:00:01 UTC"),
    ],
)
def test_a_notice_says_only_what_was_counted(notice, said):
    west, empty = Place("west"), {"count": 0, "definitions": 0, "queue": "v/q", "time": 1000}
    west.replica["notices"] = [empty | notice, empty | {"kind": "of a later release"}]
    (sentence,) = describe_notices(KNOWN.links, {"west": west.state}, {"west": 500})
    assert sentence.endswith(said)
    assert "switchover" not in "".join(
        describe_notices(KNOWN.links, {"west": west.state}, {"west": 1500})
    )


def test_status_names_unprotected_queues_with_the_remedy(places):
    queues = [
        {"vhost": "shop", "queue": name, "reason": "classic", "messages": count, "unexamined": 0}
        for name, count in (("full", 3), ("empty", 0))
    ]
    states = {name: place.state for name, place in places.items()}
    states["east"]["inventory"] = {"west": {"at": 1, "queues": queues, "more": []}}
    ready = assess_readiness("west", "east", KNOWN.links, states)
    assert ready is not None
    said = " ".join([*ready.reasons, *describe_inventories(["east"], [], KNOWN.links, states)])
    assert "unprotected: shop/full: 3 messages" in said
    assert "Drain and delete the classic queues" in said
