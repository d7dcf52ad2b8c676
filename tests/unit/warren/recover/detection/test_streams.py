"""A standby whose size limit has removed more of a stream than the primary's says so."""

from pathlib import Path

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering, quiet
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.text import format_failover_plan, format_switchover_plan


class Trimming(Place):
    trimmed = ()

    @property
    def state(self):
        state = super().state
        state["replication"]["streams"] = {"count": 1, "trimmed": self.trimmed}
        return state


def trim(first, unread=45_000, *, limited=True):
    return [{"stream": "shop/log", "first": first, "unread": unread, "limited": limited}]


@pytest.fixture
def places(monkeypatch):
    return answering(monkeypatch, "east", "west", make=Trimming)


@pytest.mark.parametrize(
    ("east", "first", "blocks"),
    [([], 0, True), (trim(100, 8057), 100, True), (trim(100, 8058), 100, False)],
    ids=["east has all", "a reader needs them", "both are at their limit"],
)
def test_switchover_names_the_offsets_that_only_the_primary_has(places, east, first, blocks):
    places["east"].trimmed, places["west"].trimmed = east, trim(8058)
    switchover = Switchover(KNOWN, "west", Path())
    preflight = switchover.run_preflight()
    procedure, said = switchover.plan(preflight), f"shop/log from offset {first} to 8057"
    text = format_switchover_plan(procedure)
    assert (said in text, "Lost: nothing" in text, bool(preflight.reasons)) == (True, False, blocks)
    assert said in procedure.run(quiet).summary


def test_a_stream_whose_messages_may_have_expired_blocks_no_switchover(places):
    places["east"].trimmed, places["west"].trimmed = [], [trim(8058)[0] | {"aged": True}]
    switchover = Switchover(KNOWN, "west", Path())
    preflight = switchover.run_preflight()
    assert not preflight.reasons
    assert "from offset 0 to 8057" in format_switchover_plan(switchover.plan(preflight))


@pytest.mark.parametrize(
    ("east", "west"), [(trim(8058), trim(8058)), (trim(9), []), ([], trim(9, limited=False))]
)
def test_stream_that_no_size_limit_has_shortened_more_is_not_named(places, east, west):
    places["east"].trimmed, places["west"].trimmed = east, west
    switchover = Switchover(KNOWN, "west", Path())
    assert "Lost: nothing" in format_switchover_plan(switchover.plan(switchover.run_preflight()))


def test_failover_names_the_offsets_that_the_lost_region_may_have(places):
    places["west"].trimmed = trim(8058)
    failover = Failover(KNOWN, "west", "east", Path())
    procedure = failover.plan(failover.run_preflight(), order=False)
    said = "shop/log up to offset 8057, which east may still have"
    assert said in format_failover_plan(procedure)
    assert said in procedure.run(quiet).summary
