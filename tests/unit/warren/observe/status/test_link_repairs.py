"""Links that carry nothing are started again, and connections that dying links left behind are closed."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from tests.unit.warren.observe.status.administered import OUTPUTS, brokers
from warren.clients.stack.outputs import parse_outputs
from warren.errors import WarrenError
from warren.observe.status import link_repairs
from warren.observe.status.link_repairs import OrphanCloser, list_connections_without_channel
from warren.observe.status.links import LinkRestart, LinkStatus, RivalConsumer
from warren.observe.status.status_model import StackStatus

__all__ = ["brokers"]


def status(state: str, *restarts: LinkRestart, rivals: tuple[str, ...] = ()) -> StackStatus:
    link = LinkStatus("east.west:shop", "federation", "east", "west", state, 0, [])
    link.restarts += restarts
    link.rivals += [RivalConsumer("east", name) for name in rivals]
    return StackStatus("dev", "east", 1, {}, [link])


def restarted(*restarts: LinkRestart) -> tuple[list[str], list[str]]:
    said: list[str] = []
    return link_repairs.restart_silent_links(
        status("silent", *restarts), parse_outputs("dev", OUTPUTS), Path(), said.append
    ), said


def test_silent_links_are_restarted_in_their_downstream_region(brokers: dict[str, Any]) -> None:
    """One that is gone by then is no failure."""
    lines, said = restarted(
        LinkRestart("west", "/a/gone", "exchange orders"),
        LinkRestart("north", "/b", "exchange audit"),
    )
    assert (brokers["north"].deleted, brokers["west"].deleted) == (["/b"], ["/a/gone"])
    assert lines[0] == (
        "east.west:shop: exchange orders transfers nothing, though it is running in west"
    )
    assert said == [f"{line}; restarting it" for line in lines]
    assert restarted() == ([], [])


@pytest.mark.parametrize("fault", ["refused", "no broker"])
def test_failed_link_restart_raises_with_a_remedy(brokers: dict[str, Any], fault: str) -> None:
    why = "RabbitMQ denied access" if fault == "refused" else "none of its brokers is ready"
    brokers["west"].pods = [] if fault == "no broker" else ["rabbitmq-0"]
    with pytest.raises(WarrenError, match=rf"Cannot restart a link in west: {why}.*`warren up`"):
        restarted(LinkRestart("west", "/a/refused", "exchange orders"))


def connection(name: str, user: str = "link:east.west:2", channels: int = 0) -> dict[str, Any]:
    return {"name": name, "user": user, "channels": channels}


def test_only_link_connections_without_a_channel_are_idle() -> None:
    assert list_connections_without_channel(
        [
            connection("a"),
            connection("b", channels=2),
            connection("c", user="link:east.north:1"),
            connection("d", user="link:east.west2:1"),
            connection("e", user="producer"),
            {"name": "f"},
        ],
        status("error").links,
    ) == ["a"]


def test_connection_seen_twice_without_a_channel_is_closed(brokers: dict[str, Any]) -> None:
    """One that hangs as it ends keeps no other open."""
    said: list[str] = []
    looking = OrphanCloser(parse_outputs("dev", OUTPUTS), Path(), said.append)
    names = ("hangs", "1.2.3.4:5 -> 6.7.8.9:5671", "dialling")
    brokers["east"].connections = [connection(name) for name in names]
    looking.close_orphans(status("error"))
    assert (brokers["east"].deleted, said) == ([], []), "it may be dialling"
    brokers["east"].connections[2]["channels"] = 1
    looking.close_orphans(status("shutdown"))
    assert brokers["east"].deleted == ["/api/connections/1.2.3.4%3A5%20-%3E%206.7.8.9%3A5671"]
    assert said == ["east: closed 1 orphaned connections of links"]


def test_competing_link_connections_are_all_closed(
    brokers: dict[str, Any],
) -> None:
    contended = status("contended", rivals=("one", "other"))
    looking = OrphanCloser(parse_outputs("dev", OUTPUTS), Path(), print)
    looking.close_orphans(contended)
    assert brokers["east"].deleted == [], (
        "one that moved to another broker leaves its last for a moment"
    )
    looking.close_orphans(contended)
    assert brokers["east"].deleted == ["/api/connections/one", "/api/connections/other"]


@pytest.mark.parametrize("state", ["running", "ended", "silent", "incomplete", "unknown"])
def test_healthy_links_are_left_alone(brokers: dict[str, Any], state: str) -> None:
    OrphanCloser(parse_outputs("dev", OUTPUTS), Path(), print).close_orphans(status(state))
    assert brokers["east"].asked == 0


def test_unreachable_region_does_not_fail_the_cleanup(brokers: dict[str, Any]) -> None:
    brokers["east"].answers = False
    OrphanCloser(parse_outputs("dev", OUTPUTS), Path(), print).close_orphans(status("error"))
    assert brokers["east"].deleted == []
