"""What the regions' agents report about links, copies and regions. Pure functions."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, cast

from warren.components.link_monitoring import CopiedExchange
from warren.components.outputs import LinkOutputs

States = Mapping[str, Mapping[str, Any] | None]
"""By region; None if no agent answered."""

Item = Mapping[str, Any]

BETWEEN_BEATS = 1000
"""Milliseconds between two heartbeats, which do not count as lag (`warren_agent_lag.erl`)."""

NO_MARK = "no mark of queue "
"""Begins a reason of an agent that goes away by waiting."""

BEGINS_LATE = "it begins "
"""Begins a reason that every new copy has at first: its first heartbeat is younger than the watermarks in it.
It lasts only while a message from before the copy is unacknowledged."""


@dataclass(frozen=True)
class AgentReport:
    """The report of a region's active agent, without its links' lag.

    Attributes:
        answered: whether an agent answered; if not, the rest is empty.
        marks: acknowledgement watermarks of other regions' queues.
        copies: the region's standby copies, and whether each is complete.
        peers: regions that send heartbeats, and whether these arrive.
        oldest: age of the oldest unacknowledged message of each quorum queue.
        late: by region, seconds since it sent the last heartbeat that arrived.
        ahead: by region, seconds by which its clock was ahead at the last heartbeat; values below 0 mean
            nothing.
        unfenced: why the agent cannot fence the region; "" if it can.
    """

    answered: bool = False
    marks: Sequence[Item] = field(default_factory=list[Item])
    copies: Sequence[Item] = field(default_factory=list[Item])
    peers: Mapping[str, bool] = field(default_factory=dict[str, bool])
    oldest: Sequence[Item] = field(default_factory=list[Item])
    late: Mapping[str, float] = field(default_factory=dict[str, float])
    ahead: Mapping[str, float] = field(default_factory=dict[str, float])
    unfenced: str = ""

    def list_gaps(self, source: str) -> list[str]:
        """Returns the copies of a region that may be incomplete, with the reasons."""
        return [
            f"the copy of {item.get('exchange')} in vhost {item.get('vhost')}: "
            + "; ".join(str(text) for text in item.get("why") or ["not known to be complete"])
            for item in self.copies
            if item.get("source") == source and item.get("complete") is not True
        ]

    def list_starting_links(self) -> set[str]:
        """Returns the links with a copy that looks as a new one does until its second heartbeat."""
        return {
            str(item.get("link"))
            for item in self.copies
            if not isinstance(item.get("complete"), bool)
            or any(str(text).startswith(BEGINS_LATE) for text in item.get("why") or [""])
        }

    def select_watermarks(self, source: str) -> dict[tuple[str, str], tuple[int, float]]:
        """Returns the watermark of each queue of a region, and seconds since it arrived. If several copies
        have one, the earliest is the safe one."""
        found: dict[tuple[str, str], tuple[int, float]] = {}
        for item in self.marks:
            mark, age = item.get("mark"), item.get("age_seconds")
            if item.get("source") == source and isinstance(mark, int):
                key = (str(item.get("vhost")), str(item.get("queue")))
                told = (mark, float(age) if isinstance(age, int | float) else 0.0)
                found[key] = min(found.get(key, told), told)
        return found


@dataclass(frozen=True)
class Lag:
    """The lag of a link.

    Attributes:
        seconds: the larger value of its two ends.
        at_least: nothing has arrived since the measurement started, so the lag may be larger.
    """

    seconds: float
    at_least: bool = False


@dataclass(frozen=True)
class CopyProgress:
    """How complete a region's copies in another one are.

    Attributes:
        until: they have all messages until then; milliseconds since 1970, by the clock of the region that
            published them.
        behind: seconds by which they are behind, or were at that region's last heartbeat; None if unknown.
        silent: seconds since that heartbeat; 0 while they arrive.
    """

    until: int
    behind: float | None
    silent: float


def list_copies(
    links: Iterable[LinkOutputs], source: str, target: str
) -> list[tuple[LinkOutputs, CopiedExchange]]:
    """Returns the standby copies of a region in another one, each with its link."""
    return [
        (link, copy)
        for link in links
        for copy in link.watch.copies
        if (copy.source, copy.target) == (source, target)
    ]


def read_copy_progress(
    links: Iterable[LinkOutputs], source: str, target: str, state: Mapping[str, Any]
) -> CopyProgress | None:
    """Returns how complete the copies of `source` in `target` are, as the agents there report; None if
    unknown.

    Compares the last heartbeat that came through the copies with the last one that was sent directly. So the
    result does not grow with the time since the region was lost.
    """
    names = {link.name for link, _ in list_copies(links, source, target)}
    late = [
        item for name in names if (item := read_link_lag(name, source, target, {target: state}))
    ]
    now = state.get("now")
    if not late or not isinstance(now, int) or any(item.at_least for item in late):
        return None
    seconds = max(item.seconds for item in late)
    until = now - round(seconds * 1000) - BETWEEN_BEATS
    told = cast("Mapping[str, Any]", state.get("told") or {}).get(source)
    if isinstance(told, int):
        last = min(now, max(told, until) + BETWEEN_BEATS)
        return CopyProgress(until, (last - until - BETWEEN_BEATS) / 1000, (now - last) / 1000)
    role = cast("Mapping[str, Any]", state.get("role") or {})
    peer = cast("Mapping[str, Any]", (role.get("peers") or {}).get(source) or {})
    if parse_agent_report(state).peers.get(source) is False and peer.get("heard") is not True:
        return CopyProgress(until, None, seconds)
    return CopyProgress(until, seconds, 0.0)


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
        marks=list(_list_items(state, "marks")),
        copies=list(_list_items(state, "copies")),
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


def describe_incomplete_copies(link: str, target: str, states: States) -> dict[str, bool]:
    """Returns the problems of a link's incomplete copies. A copy without a report does not count.

    Returns:
        Each problem, and whether it may go away by itself, as a watermark that has not arrived yet.
    """
    found: dict[str, bool] = {}
    for item in _list_items(states.get(target) or {}, "copies"):
        if item.get("link") == link and item.get("complete") is False:
            why = [str(text) for text in cast("list[object]", item.get("why") or [])]
            text = f"the copy of {item.get('exchange')} is not complete: {'; '.join(why)}"
            found[text] = bool(why) and all(reason.startswith(NO_MARK) for reason in why)
    return found


def _list_items(state: Mapping[str, Any], key: str) -> Iterator[Item]:
    """Yields the items of a list in a report; skips formats of other versions."""
    value = state.get(key)
    if isinstance(value, list):
        for item in cast("list[object]", value):
            if isinstance(item, dict):
                yield cast("Item", item)
