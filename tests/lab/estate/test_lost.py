"""A region whose packets vanish: what the stack file calls lost, nobody waits for."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, find_federation_link, read_status, write_changed_project
from tests.lab.messaging import Estate
from warren.lab.api import Lab

pytestmark = pytest.mark.lab

PROBE = "lost.probe"


def lose_standby(config: dict[str, Any]) -> None:
    """West is lost, and something is declared that both regions are to have."""
    config["warren:dr"]["lost"] = ["west"]
    config["warren:topology"]["vhosts"]["shop"]["queues"][PROBE] = {}


def test_up_and_status_skip_a_lost_region_and_catch_up_when_it_returns(
    estate: Estate, lab: Lab, tmp_path: Path
) -> None:
    directory = write_changed_project(tmp_path, lose_standby)
    warren("up", *EMBEDDED)  # takes back what other tests did by hand
    lab.cut("west")
    try:
        done = warren("up", "--json", *EMBEDDED, cwd=directory)
        assert done.returncode == 0, done.stderr[-3000:]
        result = json.loads(done.stdout)
        assert result["lost"] == {"west": result["counts"]["kept"]}
        assert result["counts"]["kept"] >= 1, "its topology"
        assert not [line for line in result["changed"] if "west" in line]
        assert [line for line in result["changed"] if "east" in line], "east got its queue"

        told = warren("status", *EMBEDDED, cwd=directory)
        found = json.loads(warren("status", "--json", *EMBEDDED, cwd=directory).stdout)
        assert told.returncode == 1, told.stdout
        assert "west: skipped, since it is in dr.lost" in told.stdout
        assert (found["verdict"], found["primary"]) == ("degraded", "east")
        assert found["regions"]["west"]["lost"]
        assert found["regions"]["east"]["problems"] == []
        assert find_federation_link(found)["state"] == "unknown"
    finally:
        lab.heal("west")
        back = warren("up", *EMBEDDED)
    assert back.returncode == 0, back.stderr[-3000:]
    code, found = read_status()
    assert code == 0, found
    assert (found["primary"], found["regions"]["west"]["lost"]) == ("east", False)
