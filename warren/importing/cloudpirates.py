"""Converts the values of CloudPirates' RabbitMQ chart to the keys of Bitnami's, which `helm` reads."""

from __future__ import annotations

from typing import Any

from warren.values import mapping_at

Item = dict[str, Any]

USERNAME = "admin"
"""The chart's default user."""

_OWN_KEYS = frozenset(
    ("config", "definitions", "additionalPlugins", "peerDiscoveryK8sPlugin", "queueBalancing")
)


def is_cloudpirates(values: Item, chart: str) -> bool:
    """Returns whether the chart's name, or a key that Bitnami's chart lacks, says that the values are of
    this one."""
    return bool(
        "cloudpirates" in chart.lower()
        or values.keys() & _OWN_KEYS
        or mapping_at(values, "auth").keys() & {"enabled", "existingSecret"}
        or mapping_at(values, "ingress").keys() & {"className", "hosts"}
    )


def to_bitnami_values(values: Item) -> Item:
    """Returns the values with Bitnami's keys in place of those that mean the same. Others stay."""
    translated = dict(values)
    config = translated["config"] = dict(mapping_at(values, "config"))
    for key in ("memoryHighWatermark", "extraConfiguration", "advancedConfiguration"):
        if key in config:
            translated[key] = config.pop(key)
    lines: list[str] = []
    if level := mapping_at(config.pop("logging", None)).get("level"):
        lines.append(f"log.console.level = {level}")
    balancing = translated["queueBalancing"] = dict(mapping_at(values, "queueBalancing"))
    if balancing.pop("enabled", False):
        lines.append(f"queue_leader_locator = {balancing.pop('queueLeaderLocator', 'balanced')}")
    else:
        balancing.clear()
    translated.setdefault("configuration", "\n".join(lines))
    if plugins := translated.pop("additionalPlugins", None):
        translated["extraPlugins"] = plugins
    if ports := translated.pop("extraPorts", None):
        translated["extraContainerPorts"] = ports
        translated["service"] = {**mapping_at(values, "service"), "extraPorts": ports}
    auth = translated["auth"] = dict(values.get("auth") or {})
    _rename_key(auth, "existingSecret", "existingPasswordSecret")
    if auth.get("existingPasswordSecret"):
        auth["existingSecretPasswordKey"] = auth.pop("existingPasswordKey", "password")
    translated["ingress"] = _translate_ingress(dict(mapping_at(values, "ingress")))
    return translated


def _translate_ingress(ingress: Item) -> Item:
    _rename_key(ingress, "className", "ingressClassName")
    if hosts := ingress.get("hosts"):
        ingress["hostname"], ingress["hosts"] = hosts[0].get("host"), hosts[1:]
    if isinstance(ingress.get("tls"), list) and ingress["tls"]:
        ingress["existingSecret"] = ingress["tls"][0].get("secretName")
    return ingress


def _rename_key(values: Item, old: str, new: str) -> None:
    if old in values:
        values[new] = values.pop(old)
