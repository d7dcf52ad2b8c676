"""`status` and a standby that lacks changes of the stack."""

from dataclasses import replace
from pathlib import Path

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place
from warren.observe.status import region_query
from warren.observe.status.status import fetch_status
from warren.recover.detection.roles import parse_role


def fetch(monkeypatch, west_applied: str):
    def query_region(name, outputs, _directory):
        region = region_query.skip_lost_region(name, outputs).region
        applied = west_applied if name == "west" else "new"
        revision = {"digest": "d", "time": 1, "regions": {name: "new"}, "applied": applied}
        state = Place(name).state | {"revision": revision}
        region = replace(region, reachable=True, lost=False, problems=[], fence=parse_role(state))
        return region_query.RegionAnswers(replace(region, nodes_ready=3), measured=state)

    monkeypatch.setattr(region_query, "query_region", query_region)
    return fetch_status("dev", KNOWN, Path())


@pytest.mark.parametrize(("applied", "is_ready"), [("new", True), ("old", False)])
def test_an_outdated_standby_is_not_ready_and_the_stack_not_healthy(monkeypatch, applied, is_ready):
    status = fetch(monkeypatch, applied)
    assert status.failover["west"].ready is is_ready
    assert status.verdict == ("healthy" if is_ready else "degraded"), status.problems
    assert all("west lacks changes of the stack" in text for text in status.problems)
