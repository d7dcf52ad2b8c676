"""A drill that has failed, with its options and its estate."""

from __future__ import annotations

from dataclasses import replace

from tests.unit.warren.recover import estate
from warren.components.shared.client_settings import ClientOutputs, Endpoint
from warren.recover.drill import drill
from warren.recover.drill.drill import (
    DrillOptions,
    DrillOutcome,
)
from warren.recover.drill.measurements import ProbeLog
from warren.recover.drill.probe import ProbeRoute

PLACE = ProbeRoute("shop", "orders", "work", "drill", "drill")
WANTED = DrillOptions("west", PLACE, 100, 0, stay=False, max_pause=3)
_END = Endpoint("192.0.2.1", 5671, "rabbit.lab", 10)
KNOWN = replace(
    estate.KNOWN,
    users={"drill": "secret"},
    client=ClientOutputs(_END, {"east": _END, "west": _END}, {"drill": ["shop"]}),
)


def _ledger() -> ProbeLog:
    confirmed = [(0.1, "d.0-0"), (0.2, "d.0-1"), (1.8, "d.0-2"), (1.9, "d.0-3")]
    consumed = [(0.2, "d.0-0"), (1.9, "d.0-2"), (2.0, "d.0-1"), (2.1, "d.0-0")]
    return ProbeLog([0.1, 0.2, 0.3, 1.8, 1.9], confirmed, [0.4], consumed, {"d.0-2"})


def build_failed_drill() -> DrillOutcome:
    """One that has failed."""
    found = DrillOutcome("east", WANTED, "2026-01-01T00:00:00Z", "west", _ledger(), seconds=2.5)
    found.finished_steps = [drill.TimelineStep(0.6, "west", "1. epoch: <b>")]
    found.switchovers = [("west", 0.5, 1.5)]
    return found
