"""Affinity and topology spread constraints of the brokers' pods, from `broker.placement`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from pulumi_kubernetes import core

from warren.components.settings.models.broker.placement import (
    HOST,
    PREFERRED,
    REQUIRED,
    ZONE,
    Placement,
)


def build_affinity(placement: Placement, labels: Mapping[str, str]) -> core.v1.AffinityArgs:
    """Returns the declared affinity, plus an anti-affinity by node among the pods with these labels."""
    affinity = placement.affinity.model_dump(by_alias=True, exclude_none=True)
    anti_affinity, by_node = affinity.setdefault("podAntiAffinity", {}), {"topologyKey": HOST}
    if placement.host == "required":
        anti_affinity.setdefault(REQUIRED, []).append(by_node)
    else:
        anti_affinity.setdefault(PREFERRED, []).append({"weight": 100, "podAffinityTerm": by_node})
    for rules in (anti_affinity, affinity.get("podAffinity", {})):
        for item in (*rules.get(REQUIRED, ()), *rules.get(PREFERRED, ())):
            _set_default_selector(item.get("podAffinityTerm", item), labels)
    # Pulumi takes a mapping with Kubernetes' keys in place of its classes.
    return cast("core.v1.AffinityArgs", affinity)


def build_spread_constraints(
    placement: Placement, labels: Mapping[str, str]
) -> list[core.v1.TopologySpreadConstraintArgs]:
    """Returns the declared spread constraints, plus one by zone for the pods with these labels."""
    constraints = [item.model_dump(by_alias=True, exclude_none=True) for item in placement.spread]
    if all(item.topology_key != ZONE for item in placement.spread):
        when_unsatisfiable = "DoNotSchedule" if placement.zone == "required" else "ScheduleAnyway"
        constraints.append(
            {"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": when_unsatisfiable}
        )
    for item in constraints:
        _set_default_selector(item, labels)
    return cast("list[core.v1.TopologySpreadConstraintArgs]", constraints)


def _set_default_selector(term: dict[str, Any], labels: Mapping[str, str]) -> None:
    term.setdefault("labelSelector", {"matchLabels": dict(labels)})
