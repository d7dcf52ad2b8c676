"""What the regions' agents report about links and regions. Pure functions."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, cast

from warren.components.shared.json_types import JsonMapping

States = Mapping[str, Mapping[str, Any] | None]
"""By region; None if no agent answered."""


@dataclass(frozen=True)
class AgentReport:
    """The report of a region's active agent, without its links' lag.

    Attributes:
        answered: whether an agent answered; if not, the rest is empty.
        peers: regions that send heartbeats, and whether these arrive.
        oldest: age of the oldest unacknowledged message of each quorum queue.
        late: by region, seconds since it sent the last heartbeat that arrived.
        ahead: by region, seconds by which its clock was ahead at the last heartbeat; values below 0 mean
            nothing.
        unfenced: why the agent cannot fence the region; "" if it can.
    """

    answered: bool = False
    peers: Mapping[str, bool] = field(default_factory=dict[str, bool])
    oldest: Sequence[JsonMapping] = field(default_factory=list[JsonMapping])
    late: Mapping[str, float] = field(default_factory=dict[str, float])
    ahead: Mapping[str, float] = field(default_factory=dict[str, float])
    unfenced: str = ""


@dataclass(frozen=True)
class Lag:
    """The lag of a link.

    Attributes:
        seconds: the larger value of its two ends.
        at_least: nothing has arrived since the measurement started, so the lag may be larger.
    """

    seconds: float
    at_least: bool = False


def format_clock_time(milliseconds: int) -> str:
    """Returns a time as text. Unlike an age, it does not change while somebody decides."""
    return time.strftime("%H:%M:%S UTC", time.gmtime(milliseconds / 1000))


def parse_agent_report(state: Mapping[str, Any] | None) -> AgentReport:
    """Returns the report of one region's agent."""
    if state is None:
        return AgentReport()
    peers, clocks = state.get("peers"), state.get("clocks")
    return AgentReport(
        answered=True,
        peers=dict(cast("dict[str, bool]", peers)) if isinstance(peers, dict) else {},
        oldest=[
            {key: item.get(key) for key in ("vhost", "queue", "age_seconds")}
            for item in _list_items(state, "queues")
        ],
        late=_read_heartbeat_delays(state),
        ahead=dict(cast("dict[str, float]", clocks)) if isinstance(clocks, dict) else {},
        unfenced=str(state.get("fence_failure") or ""),
    )


def _read_heartbeat_delays(state: Mapping[str, Any]) -> dict[str, float]:
    """Returns the shortest lag, if several links have one."""
    found: dict[str, float] = {}
    for item in _list_items(state, "links"):
        seconds = item.get("lag_seconds")
        if item.get("by") == "heartbeat" and isinstance(seconds, int | float):
            source = str(item.get("from"))
            found[source] = min(found.get(source, seconds), seconds)
    return found


def read_link_lag(link: str, source: str, target: str, states: States) -> Lag | None:
    """Returns the lag of a link; None if its two regions do not report it.

    Args:
        link: its name.
        source: its source region, which reports the age of waiting messages.
        target: its target region, which reports the delay of heartbeats.
        states: reports of the agents.
    """
    found = [
        Lag(float(item["lag_seconds"]), item.get("at_least") is True)
        for region in (source, target)
        for item in _list_items(states.get(region) or {}, "links")
        if item.get("link") == link and isinstance(item.get("lag_seconds"), int | float)
    ]
    return max(found, key=lambda item: item.seconds, default=None)


def _list_items(state: Mapping[str, Any], key: str) -> Iterator[JsonMapping]:
    """Yields the items of a list in a report; skips formats of other versions."""
    value = state.get(key)
    if isinstance(value, list):
        for item in cast("list[object]", value):
            if isinstance(item, dict):
                yield cast("JsonMapping", item)
