"""`status` and the repair of drift, while rabbitmq-0 has an empty volume and a cluster of its own."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.unit.warren.observe.status.regions import Estate, estate
from warren.clients.stack.outputs import parse_outputs
from warren.observe.status import reconcile

__all__ = ["estate"]


def empty_the_seed(estate: Estate) -> None:
    seed = estate.east.brokers["rabbitmq-0"]
    seed.answers |= {"/api/nodes": [{"name": "rabbit@rabbitmq-0.nodes"}], "/api/definitions": {}}
    seed.refused["monitoring"] = 401


@pytest.mark.parametrize(("ready", "verdict"), [(3, "degraded"), (1, "down")])
def test_an_empty_seed_is_named_and_is_no_drift(estate: Estate, ready: int, verdict: str) -> None:
    empty_the_seed(estate)
    estate.east.be_ready(ready)
    status = estate.status()
    east = status.regions["east"]
    assert (status.verdict, east.nodes_ready, east.drift) == (verdict, ready - 1, [])
    assert east.problems[-1].startswith("rabbitmq-0 has formed a cluster of its own")
    assert east.problems[-1].endswith("warren forget --region east rabbitmq-0")


def test_the_job_is_not_run_where_it_may_reach_an_empty_seed(
    estate: Estate, monkeypatch: pytest.MonkeyPatch
) -> None:
    regions: list[str] = []
    monkeypatch.setattr(reconcile, "_repair_region", lambda name, *_: regions.append(name))
    estate.east.set("/api/definitions", {})
    empty_the_seed(estate)
    status = estate.status()
    reconcile.repair_drift(status, parse_outputs("dev", estate.outputs()), Path(), print)
    assert status.regions["east"].drift
    assert regions == []


def test_a_broker_that_waits_for_new_ones_is_not_separated(estate: Estate) -> None:
    estate.east.be_ready(1)
    estate.east.set("/api/nodes", [{"name": "rabbit@rabbitmq-0.nodes"}])
    estate.east.set("/api/global-parameters/warren_declared", {"value": {}})
    assert estate.east_found().problems == ["1 of 3 brokers ready"]
