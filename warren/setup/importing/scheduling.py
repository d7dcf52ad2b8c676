"""Converts affinity and topology spread constraints to `broker.placement`."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from warren.components.settings.models.broker.placement import HOST, PREFERRED, REQUIRED
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.known_keys import is_empty
from warren.setup.importing.notes import Notes
from warren.values import mapping_at

_NAME_LABELS = (
    "app",
    *(f"app.kubernetes.io/{key}" for key in ("name", "instance", "component", "part-of")),
)
"""Labels by which charts and the operator name their pods."""


def convert_scheduling(
    pod: JsonObject, names: Collection[Any], broker: JsonObject, notes: Notes
) -> None:
    """Adds a pod's affinity and spread constraints to `broker`.

    Rules that selected the old brokers by their labels are made to select the new ones.

    Args:
        names: the old cluster's names in its pods' labels, besides `rabbitmq`.
    """
    for key in ("affinity", "topologySpreadConstraints"):
        if pod.get(key) and isinstance(pod[key], str):
            notes.add_omission(
                key, "it is a template of Helm; write what it makes under broker.placement"
            )
    affinity, spread = mapping_at(pod, "affinity"), pod.get("topologySpreadConstraints")
    placement: JsonObject = {"spread": spread} if spread and isinstance(spread, list) else {}
    terms = [
        item.get("podAffinityTerm", item)
        for kind in ("podAffinity", "podAntiAffinity")
        for items in mapping_at(affinity, kind).values()
        for item in items or ()
    ]
    for term in (*terms, *placement.get("spread", ())):
        if _is_broker_selector(mapping_at(term, "labelSelector"), names):
            del term["labelSelector"]
            term.pop("namespaces", None)
            text = "rules that selected the old brokers by their labels select the new ones"
        else:
            text = "if a labelSelector means the brokers themselves, remove it: they have other labels now"
        notes.add_change(("broker", "placement"), text)
    anti_affinity, by_node = mapping_at(affinity, "podAntiAffinity"), {"topologyKey": HOST}
    for key, host in ((PREFERRED, "preferred"), (REQUIRED, "required")):
        for item in anti_affinity.pop(key, None) or ():
            if item.get("podAffinityTerm", item) == by_node:
                placement["host"] = host
                if key == PREFERRED:
                    notes.add_change(
                        ("broker", "placement"),
                        "host: preferred in place of a rule of podAntiAffinity and its weight",
                    )
            else:
                anti_affinity.setdefault(key, []).append(item)
    if remaining := {key: rules for key, rules in affinity.items() if rules}:
        placement["affinity"] = mapping_at(broker, "placement", "affinity") | remaining
    if placement:
        broker.setdefault("placement", {}).update(placement)


def choose_chart_affinity(values: JsonObject, notes: Notes) -> Any:
    """Returns a chart's affinity, or else the one that the chart makes of its presets."""
    affinity = values.get("affinity") or _affinity_from_presets(values)
    for kind in ("podAffinity", "podAntiAffinity", "nodeAffinity"):
        if is_empty(values.get(f"{kind}Preset")):
            continue
        if values.get("affinity"):
            notes.add_omission(f"{kind}Preset", "the chart ignores its presets beside affinity")
        elif not affinity[kind]:
            notes.add_omission(f"{kind}Preset", "it is neither soft nor hard")
    return affinity


def _affinity_from_presets(values: JsonObject) -> JsonObject:
    affinity: JsonObject = {}
    for kind in ("podAffinity", "podAntiAffinity"):
        term = {"topologyKey": HOST, "labelSelector": {"matchLabels": {"app": "rabbitmq"}}}
        rules = {
            "hard": {REQUIRED: [term]},
            "soft": {PREFERRED: [{"weight": 1, "podAffinityTerm": term}]},
        }
        affinity[kind] = rules.get(values.get(f"{kind}Preset", ""))
    preset = mapping_at(values, "nodeAffinityPreset")
    nodes = {
        "matchExpressions": [
            {"key": preset.get("key"), "operator": "In", "values": preset.get("values")}
        ]
    }
    affinity["nodeAffinity"] = {
        "hard": {REQUIRED: {"nodeSelectorTerms": [nodes]}},
        "soft": {PREFERRED: [{"weight": 1, "preference": nodes}]},
    }.get(preset.get("type", ""))
    return affinity


def _is_broker_selector(selector: JsonObject, names: Collection[Any]) -> bool:
    labels = list(mapping_at(selector, "matchLabels").items())
    labels += [
        (item.get("key"), item["values"][0])
        for item in selector.get("matchExpressions") or ()
        if item.get("operator") == "In" and len(item.get("values") or ()) == 1
    ]
    # A template there gives the chart's or the release's name.
    return any(
        key in _NAME_LABELS and (value in ("rabbitmq", *names) or "{{" in str(value))
        for key, value in labels
    )
