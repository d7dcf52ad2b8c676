"""The primary is lost that took a lost one's place."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

from tests.unit.warren.recover.estate import KNOWN, link_regions, with_north
from tests.unit.warren.recover.places import answering, journal, quiet
from warren.recover.journal.journal import create_entry
from warren.recover.promotion.failover import Failover

THREE = replace(with_north(KNOWN), links=link_regions("east", "west", "north"))


def test_a_second_failover_cancels_the_unfinished_first_and_names_both_lost_regions(monkeypatch):
    north = answering(monkeypatch, "north")["north"]
    north.parameters["warren_role"] = {"epoch": 2, "primary": "west"}
    first = replace(create_entry("west", "east", 2), process=2**22 + 1)
    journal(north).update_entries(lambda _: [first])
    failover = Failover(THREE, "north", "west", Path(), ["east"])
    result = failover.plan(failover.run_preflight(), order=False).run(quiet)
    assert (result.restored, result.resumed) == (7, False)
    assert north.parameters["warren_role"] == {"epoch": 3, "primary": "north"}
    request = json.loads(north.parameters["warren_promotion_request"])
    assert (request["from"], request["lost"]) == ("west", ["east"])
    outcomes = {entry.to: entry.outcome for entry in journal(north).read_entries()}
    assert outcomes["west"] == "cancelled, replaced by failover --to north --lost west"
