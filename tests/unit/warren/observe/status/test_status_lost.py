"""What `warren status` says of an estate of which a region is lost, or does not answer from here."""

from __future__ import annotations

from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

import pytest

from tests.unit.warren.observe.status.regions import Estate, estate, status_after_up
from warren.components.shared.link_monitoring import BacklogQueue, LinkMonitoring, LinkStateProbe
from warren.components.shared.stack_outputs import (
    LinkOutputs,
    parse_stack_outputs,
    serialize_outputs,
)
from warren.observe.status import reconcile, region_query
from warren.observe.status.placement import BrokerPlacement
from warren.observe.status.status import fetch_status
from warren.observe.status.text import format_status
from warren.project.declared_roles import DeclaredRoles

__all__ = ["estate"]


def lost(estate: Estate, *names: str) -> dict[str, Any]:
    """The outputs that name them; who dials one of them from now on is in `estate.dialled`."""
    for name in names:

        def dialled(*_: object, name: str = name) -> bool:
            estate.dialled.append(name)
            return True

        estate.regions[name].server.verify_request = dialled  # type: ignore[method-assign]
    return {**estate.outputs(), "lost": list(names)}


def test_lost_region_is_skipped_and_degrades_the_stack(estate: Estate) -> None:
    found = status_after_up(lost(estate, "west"))
    assert estate.dialled == []
    assert found.verdict == "degraded"
    region = found.regions["west"]
    assert (region.lost, region.reachable, region.nodes_ready) == (True, False, 0)
    assert found.problems == ["west: skipped, since it is in dr.lost"]
    assert found.transient_problems == [], "no waiting brings it back"
    assert not found.regions["east"].lost
    data = found.to_json()["regions"]
    assert (data["west"]["lost"], data["east"]["lost"]) == (True, False)
    (line,) = [line for line in format_status(found).splitlines() if line.startswith("west ")]
    assert line.split()[:3] == ["west", "standby", "lost"]
    assert "  west: skipped, since it is in dr.lost" in format_status(found).splitlines()


def test_other_problems_are_still_awaited_beside_a_lost_region(estate: Estate) -> None:
    estate.east.be_ready(2)
    found = status_after_up(lost(estate, "west"))
    assert found.transient_problems == ["east: 2 of 3 brokers ready"]
    estate.east.be_ready(0)
    assert status_after_up(lost(estate, "west")).verdict == "down"


def test_silent_broker_is_named_and_not_asked_though_its_pod_is_ready(estate, monkeypatch):
    # The fourth one is left over from a larger cluster.
    nodes = [f"rabbit@rabbitmq-{number}.rabbitmq-nodes" for number in range(4)]
    state = {"active": True, "brokers": {"running": nodes[1:3], "absent": nodes[::3]}}
    monkeypatch.setattr(region_query.agent, "fetch_state", lambda *_: state)
    connect, asked = region_query.RegionBrokers.connect, []
    monkeypatch.setattr(
        region_query.RegionBrokers,
        "connect",
        lambda brokers, pod, login: asked.append(pod) or connect(brokers, pod, login),
    )
    east = status_after_up(lost(estate, "west")).regions["east"]
    assert (east.silent, east.nodes_ready, asked) == (["rabbitmq-0"], 2, ["rabbitmq-1"])
    (problem,) = east.problems
    assert problem.startswith("rabbitmq-0 does not answer the other brokers")
    assert problem.endswith("describe pod rabbitmq-0")


def test_administrator_is_not_restored_in_a_lost_region(estate: Estate) -> None:
    """Not by the outputs of before it was named either."""
    told = lost(estate, "west")
    assert not reconcile.restore_administrators(told, Path(), lambda _text: None)
    before = {key: value for key, value in told.items() if key != "lost"}
    assert not reconcile.restore_administrators(before, Path(), lambda _text: None, {"west"})
    assert estate.dialled == []
    reconcile.restore_administrators(before, Path(), lambda _text: None)
    assert estate.dialled


@pytest.mark.parametrize("source", ["east", "west"])
def test_links_with_an_end_in_a_lost_region_are_unknown_and_not_waited_for(
    estate: Estate, source: str
) -> None:
    """What its other end holds is reported all the same."""
    target = "west" if source == "east" else "east"
    state = LinkStateProbe(target, "/api/shovels", {"name": "audit"}, "state", "running", "audit")
    watched = LinkMonitoring("shovels", (BacklogQueue(source, "shop", "waits"),), (state,))
    spec = LinkOutputs("audit", "shovel", source, target, "shop", watched)
    estate.east.set("/api/shovels", [{"vhost": "shop", "name": "audit", "state": "starting"}])
    estate.east.set("/api/queues/shop/waits", {"messages": 5})
    outputs = {**lost(estate, "west"), "links": [serialize_outputs(spec)]}
    (found,) = status_after_up(outputs).links
    assert found.state == "unknown"
    assert (found.lag_messages, found.problems) == (5 if source == "east" else None, [])
    assert status_after_up(outputs).transient_problems == []


def test_outdated_stack_file_is_reported_and_not_awaited(
    estate: Estate, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The regions are at a higher epoch, and no waiting brings the file there."""
    role = {
        **{"epoch": 8, "primary": "west", "open": True, "reachable": True, "why": ""},
        **{"connections": 0, "peers": {}},
    }
    monkeypatch.setattr(
        region_query.agent, "fetch_state", lambda *_: {"active": True, "role": role}
    )
    old = DeclaredRoles("Pulumi.dev.yaml", "east", 7, [], own_traffic=False)
    found = status_after_up(estate.outputs(), old)
    (text,) = found.general
    assert "Pulumi.dev.yaml says dr.primary east, dr.epoch 7, which is outdated" in text
    assert "it should say dr.primary west, dr.epoch 8. Correct it" in text
    assert text in found.problems
    assert text not in found.transient_problems


def test_lost_region_is_queried_when_no_other_answers(estate: Estate) -> None:
    """It is back, and the stack file is behind: it alone can say what has become of the other one."""
    known = parse_stack_outputs(lost(estate, "west"))
    estate.east.close()
    found = fetch_status("dev", known, Path())
    assert estate.dialled
    assert (found.regions["west"].reachable, found.regions["west"].lost) == (True, False)


@pytest.mark.parametrize(("heard", "kind"), [(True, "api"), (False, "lost"), (None, "unknown")])
def test_unreachable_api_is_classified_by_peer_heartbeats(
    estate: Estate, monkeypatch: pytest.MonkeyPatch, heard: bool | None, kind: str
) -> None:
    peers = {} if heard is None else {"east": heard}
    monkeypatch.setattr(
        region_query.agent, "fetch_state", lambda *_: {"active": True, "peers": peers}
    )
    estate.east.close()
    found = estate.status()
    trouble = found.regions["east"].trouble
    assert trouble is not None
    assert trouble.kind == kind
    assert found.to_json()["regions"]["east"]["trouble"] == asdict(trouble)
    assert found.regions["west"].trouble is None
    assert found.verdict == ("degraded" if kind == "api" else "down"), "what applications see"
    (line,) = (text for text in format_status(found).splitlines() if f" {kind} " in text)
    assert line.startswith("east")
    assert trouble.text in line
    assert ", ".join(trouble.seen_from) in line


@pytest.mark.parametrize("open_", [True, False])
def test_primary_without_api_is_not_down_while_peers_see_it_open(
    estate: Estate, monkeypatch: pytest.MonkeyPatch, *, open_: bool
) -> None:
    peer = {"epoch": 7, "primary": "east", "open": open_, "heard": True}
    role = {
        **{"epoch": 7, "primary": "east", "open": False, "reachable": False, "why": ""},
        **{"connections": 0, "peers": {"east": peer}},
    }
    told = {"active": True, "peers": {"east": True}, "role": role}
    monkeypatch.setattr(region_query.agent, "fetch_state", lambda *_: told)
    estate.east.close()
    assert estate.status().verdict == ("degraded" if open_ else "down")


def test_healthy_stack_has_no_trouble_table(
    estate: Estate, monkeypatch: pytest.MonkeyPatch
) -> None:
    told = {"active": True, "peers": {"east": True, "west": True}}
    monkeypatch.setattr(region_query.agent, "fetch_state", lambda *_: told)
    found = estate.status()
    assert all(item.trouble is None for item in found.regions.values())
    assert "explanation" not in format_status(found)


def test_a_region_whose_brokers_are_down_is_not_called_lost(
    estate: Estate, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(
        region_query.agent, "fetch_state", lambda *_: {"active": True, "peers": {"east": False}}
    )
    estate.east.be_ready(0)
    trouble = estate.status().regions["east"].trouble
    assert trouble is not None
    assert (trouble.kind, trouble.seen_from) == ("brokers", ["here", "west"])


def test_a_broker_whose_node_is_away_is_named_and_not_awaited(estate, monkeypatch):
    away = BrokerPlacement("rabbitmq-2", "node-2", "c", "not ready")
    monkeypatch.setattr(region_query.placement, "fetch_placements", lambda *_: [away])
    nodes = [f"rabbit@rabbitmq-{number}.rabbitmq-nodes" for number in range(3)]
    state = {"active": True, "brokers": {"running": nodes[:2], "absent": nodes[2:]}}
    monkeypatch.setattr(region_query.agent, "fetch_state", lambda *_: state)
    estate.east.be_ready(2)
    found = status_after_up(lost(estate, "west"))
    assert found.regions["east"].problems == [
        "2 of 3 brokers ready",
        "rabbitmq-2 is on node node-2 in zone c, and that node is not ready",
    ]
    assert (found.verdict, found.transient_problems) == ("degraded", [])


@pytest.mark.parametrize(
    "primary", ["east", "west"], ids=["before the update", "after a passed epoch"]
)
@pytest.mark.parametrize(
    ("declared_by", "advice"),
    [
        ("Failover", 'Failover(primary="west", standby=["east"], epoch=6, lost=["east"])'),
        ("Estate", '{"primary": "west", "standby": ["east"], "epoch": 6, "lost": ["east"]}'),
        ("", "it needs dr.primary west, dr.epoch 6, and east in dr.standby and dr.lost"),
    ],
)
def test_a_lost_primary_is_never_advised(estate, monkeypatch, primary, declared_by, advice):
    role = {
        "epoch": 5,
        "primary": "east",
        "open": False,
        "reachable": False,
        "why": "",
        "connections": 0,
    }
    told = {"active": True, "peers": {"east": False}, "role": role | {"peers": {}}}
    monkeypatch.setattr(region_query.agent, "fetch_state", lambda *_: told)
    gone = ["east"] if primary == "west" else []
    known = replace(
        parse_stack_outputs(estate.outputs()),
        primary=primary,
        epoch=4,
        lost=gone,
        declared_by=declared_by,
    )
    declared = (
        None
        if declared_by
        else DeclaredRoles("Pulumi.dev.yaml", primary, 4, gone, own_traffic=False)
    )
    estate.east.close()
    found = fetch_status("dev", known, Path(), declared)
    (text,) = [text for text in (*found.general, *found.notes) if "epoch" in text]
    assert advice in text
