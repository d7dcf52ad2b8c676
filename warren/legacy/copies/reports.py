"""What the regions' agents report about standby copies. Pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, cast

from warren.components.shared.link_monitoring import CopiedExchange
from warren.components.shared.stack_outputs import LinkOutputs
from warren.recover.detection.agent_reports import (
    AgentReport,
    States,
    parse_agent_report,
    read_link_lag,
)

BETWEEN_BEATS = 1000
"""Milliseconds between two heartbeats, which do not count as lag (`warren_agent_lag.erl`)."""

_LEGACY_CODES = {"no mark of queue ": "no_watermark", "it begins ": "begins_late"}
"""Agents before 0.6.0 send no codes. These are the beginnings of their reasons, for use during an upgrade."""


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


def describe_incomplete_copies(link: str, target: str, states: States) -> dict[str, bool]:
    """Returns the problems of a link's incomplete copies. A copy without a report does not count.

    Returns:
        Each problem, and whether it may go away by itself, as a watermark that has not arrived yet.
    """
    found: dict[str, bool] = {}
    for item in parse_agent_report(states.get(target)).copies:
        if item.get("link") == link and item.get("complete") is False:
            why = [str(text) for text in cast("list[object]", item.get("why") or [])]
            text = f"the copy of {item.get('exchange')} is not complete: {'; '.join(why)}"
            found[text] = read_gap_codes(item) == {"no_watermark"}
    return found


def read_gap_codes(copy: Mapping[str, Any]) -> set[str]:
    """Returns why a reported copy is incomplete, as the codes of `warren_copies_completeness.erl`."""
    if "codes" in copy:
        return set(copy["codes"])
    return {_guess_legacy_code(str(reason)) for reason in copy.get("why") or ()}


def _guess_legacy_code(reason: str) -> str:
    return next((code for text, code in _LEGACY_CODES.items() if reason.startswith(text)), "other")


def list_copy_gaps(report: AgentReport, source: str) -> list[str]:
    """Returns the copies of a region that may be incomplete, with the reasons."""
    return [
        f"the copy of {item.get('exchange')} in vhost {item.get('vhost')}: "
        + "; ".join(str(text) for text in item.get("why") or ["not known to be complete"])
        for item in report.copies
        if item.get("source") == source and item.get("complete") is not True
    ]


def select_watermarks(report: AgentReport, source: str) -> dict[tuple[str, str], tuple[int, float]]:
    """Returns the watermark of each queue of a region, and seconds since it arrived. If several copies
    have one, the earliest is the safe one."""
    found: dict[tuple[str, str], tuple[int, float]] = {}
    for item in report.marks:
        watermark, age = item.get("mark"), item.get("age_seconds")
        if item.get("source") == source and isinstance(watermark, int):
            key = (str(item.get("vhost")), str(item.get("queue")))
            told = (watermark, float(age) if isinstance(age, int | float) else 0.0)
            found[key] = min(found.get(key, told), told)
    return found
