"""Consequences of a change of the zones in which brokers may run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from warren.components.settings.models.broker.placement import REQUIRED, ZONE
from warren.plan.comparison.consequences.model import Consequence, ResourceChange


def describe_zone_change(change: ResourceChange) -> Iterator[Consequence]:
    """Yields the dangers of a change of the brokers' StatefulSet that concerns zones."""
    old, new = (side["spec"]["template"]["spec"] for side in (change.old, change.new))
    before, after = _find_allowed_zones(old), _find_allowed_zones(new)
    if after is not None and (before is None or before - after):
        few = len(after) < 3 and change.new["spec"].get("replicas", 1) >= 3
        yield Consequence(
            f"Brokers may run only in {', '.join(sorted(after)) or 'no zone'}. A volume can't leave its "
            "zone, so a broker whose volume is in another zone does not start again."
            + (" The loss of one zone can stop the region." if few else ""),
            is_dangerous=True,
        )
    if excluded := _list_excluded_zones(new) - _list_excluded_zones(old):
        yield Consequence(
            f"Brokers may no longer run in {', '.join(sorted(excluded))}. A volume can't leave its zone, "
            "so a broker whose volume is there does not start again.",
            is_dangerous=True,
        )
    if _requires_spread(old) and not _requires_spread(new):
        yield Consequence(
            "New brokers may share a zone, and their volumes keep them there: if that zone fails, the "
            "cluster can lose its majority.",
            is_dangerous=True,
        )


def _list_zone_values(pod: Mapping[str, Any], operator: str) -> list[list[set[str]]]:
    """Returns the values of the conditions on the zone, for each alternative of the node affinity."""
    affinity: Mapping[str, Any] = pod.get("affinity", {}).get("nodeAffinity", {})
    return [
        [
            set(item["values"])
            for item in term.get("matchExpressions", ())
            if (item["key"], item["operator"]) == (ZONE, operator)
        ]
        for term in affinity.get(REQUIRED, {}).get("nodeSelectorTerms", ())
    ]


def _find_allowed_zones(pod: Mapping[str, Any]) -> set[str] | None:
    """Returns the only zones that a pod may run in; None if it names none."""
    limits: list[set[str]] = []
    if (selected := pod.get("nodeSelector", {}).get(ZONE)) is not None:
        limits.append({selected})
    terms = _list_zone_values(pod, "In")
    if terms and all(terms):
        limits.append({zone for first, *others in terms for zone in first.intersection(*others)})
    return limits[0].intersection(*limits[1:]) if limits else None


def _list_excluded_zones(pod: Mapping[str, Any]) -> set[str]:
    terms = [set[str]().union(*term) for term in _list_zone_values(pod, "NotIn")]
    return terms[0].intersection(*terms[1:]) if terms else set()


def _requires_spread(pod: Mapping[str, Any]) -> bool:
    return any(
        (item["topologyKey"], item["whenUnsatisfiable"]) == (ZONE, "DoNotSchedule")
        for item in pod.get("topologySpreadConstraints", ())
    )
