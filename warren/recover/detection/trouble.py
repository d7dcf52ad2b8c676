"""Finds out what is wrong with a region, from who can still reach it. Pure functions.

There are three signals: whether its Kubernetes API answers this command, how many of its brokers are ready,
and whether other regions receive its heartbeats. Together they tell a lost region from a problem of its API,
its brokers or the network between regions.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Literal

from warren.recover.detection.agent_reports import AgentReport
from warren.recover.detection.roles import Role

Kind = Literal["lost", "api", "brokers", "links", "access", "unknown"]
"""lost: neither this machine nor another region reaches it. api: other regions receive heartbeats, but its
Kubernetes API does not answer. brokers: its API answers, but not all brokers are ready. links: it answers,
but another region receives no heartbeats. unknown: it does not answer, and no other region can tell.
access: this machine has no context, credentials or permission for it, which says nothing of the region."""

FRESH_SECONDS, SILENCE_SECONDS = 3.0, 10.0
"""A region sends a heartbeat each second, and counts as reachable for ten seconds after the last. In
between it is undecided. A longer delay with new heartbeats is a slow link to a reachable region."""

US = "here"
"""This machine, in `seen_from`."""


@dataclass(frozen=True)
class RegionSignals:
    """The signals of a region.

    Attributes:
        answers: whether its Kubernetes API answered.
        ready: number of ready brokers.
        wanted: desired number of brokers.
        hears: other regions, and whether it receives heartbeats from them; empty if its agents do not answer.
        doubts: regions whose last heartbeat is some seconds old: they may be lost.
    """

    answers: bool
    ready: int
    wanted: int
    hears: Mapping[str, bool] = field(default_factory=dict[str, bool])
    doubts: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Trouble:
    """A problem of a region.

    Attributes:
        kind: one word.
        seen_from: who cannot reach it: `here`, and regions.
        text: the explanation; no full stop.
    """

    kind: Kind
    seen_from: Sequence[str]
    text: str


def collect_signals(
    reachable: bool, ready: int, wanted: int, measured: AgentReport, fence: Role | None
) -> RegionSignals:
    """Returns the signals of a region. A heartbeat counts whether it came through a link or with the
    peer's role."""
    by_role = fence.heard if fence is not None else {}
    hears = {
        peer: measured.peers.get(peer, False) or by_role.get(peer, False)
        for peer in {*measured.peers, *by_role}
    }
    doubts = {
        peer
        for peer, heard in hears.items()
        if heard
        and (
            by_role.get(peer) is False
            or FRESH_SECONDS <= measured.late.get(peer, 0.0) < SILENCE_SECONDS
        )
    }
    return RegionSignals(reachable, ready, wanted, hears, frozenset(doubts))


def diagnose_regions(
    regions: Mapping[str, RegionSignals], denied: Collection[str] = ()
) -> dict[str, Trouble]:
    """Returns the problems by region.

    Args:
        regions: all except those in `dr.lost`.
        denied: those to which this machine has no access.
    """
    found = {
        name: _diagnose_denial(name, regions) if name in denied else _diagnose_region(name, regions)
        for name in sorted(regions)
    }
    return {name: trouble for name, trouble in found.items() if trouble is not None}


def _diagnose_denial(name: str, regions: Mapping[str, RegionSignals]) -> Trouble:
    deaf = [other for other, seen in sorted(regions.items()) if seen.hears.get(name) is False]
    text = "this machine has no access to it, which says nothing of its brokers"
    if deaf:
        text += f"; but {_phrase_receivers(deaf)} no heartbeats from it"
    return Trouble("access", [US, *deaf], text)


def _diagnose_region(name: str, regions: Mapping[str, RegionSignals]) -> Trouble | None:
    region = regions[name]
    told = {
        other: seen.hears[name]
        for other, seen in sorted(regions.items())
        if other != name and name in seen.hears
    }
    hearing = [other for other, heard in told.items() if heard]
    deaf = [other for other, heard in told.items() if not heard]
    if not region.answers:
        sure = [other for other in hearing if name not in regions[other].doubts]
        if hearing and not sure:
            return Trouble(
                "unknown",
                [US],
                f"it does not answer here, and {', '.join(hearing)} received the last heartbeat some seconds "
                "ago: it may be lost; check again in 10 s",
            )
        return _diagnose_silent_region(sure, deaf)
    if region.ready < region.wanted:
        return Trouble(
            "brokers",
            [US, *deaf],
            f"its Kubernetes API answers, but only {region.ready} of {region.wanted} brokers are ready",
        )
    if deaf:
        return Trouble(
            "links",
            deaf,
            f"it answers here, but {_phrase_receivers(deaf)} no heartbeats from it: check the network "
            "between the regions",
        )
    return None


def _diagnose_silent_region(hearing: Sequence[str], deaf: Sequence[str]) -> Trouble:
    if hearing:
        # The others were asked some seconds before this region's silence was certain.
        return Trouble(
            "api",
            [US],
            f"its Kubernetes API does not answer here, but {_phrase_receivers(hearing)} heartbeats "
            "from its brokers. If it has only just stopped answering, check again in 10 s",
        )
    if deaf:
        return Trouble(
            "lost",
            [US, *deaf],
            f"it does not answer here, and {_phrase_receivers(deaf)} no heartbeats from it: it is lost, or "
            "disconnected from all of these",
        )
    return Trouble(
        "unknown",
        [US],
        "it does not answer here, and no other region can tell: it is lost, or this machine's network fails",
    )


def _phrase_receivers(names: Sequence[str]) -> str:
    return f"{', '.join(names)} {'receives' if len(names) == 1 else 'receive'}"
