"""Converts the values of CloudPirates' RabbitMQ chart to the keys of Bitnami's, which `helm` reads."""

from __future__ import annotations

from warren.components.shared.json_types import JsonObject
from warren.values import mapping_at

USERNAME = "admin"
"""The chart's default user."""

_OWN_KEYS = frozenset(
    ("config", "definitions", "additionalPlugins", "peerDiscoveryK8sPlugin", "queueBalancing")
)


def is_cloudpirates(values: JsonObject, chart: str) -> bool:
    """Returns whether the chart's name, or a key that Bitnami's chart lacks, says that the values are of
    this one."""
    return bool(
        "cloudpirates" in chart.lower()
        or values.keys() & _OWN_KEYS
        or mapping_at(values, "auth").keys() & {"enabled", "existingSecret"}
        or mapping_at(values, "ingress").keys() & {"className", "hosts"}
    )


def to_bitnami_values(values: JsonObject) -> JsonObject:
    """Returns the values with Bitnami's keys in place of those that mean the same. Others stay."""
    translated = dict(values)
    config = translated["config"] = dict(mapping_at(values, "config"))
    for key in ("memoryHighWatermark", "extraConfiguration", "advancedConfiguration"):
        if key in config:
            translated[key] = config.pop(key)
    lines: list[str] = []
    logging = config["logging"] = dict(mapping_at(config, "logging"))
    if level := logging.pop("level", None):
        lines.append(f"log.console.level = {level}")
    balancing = translated["queueBalancing"] = dict(mapping_at(values, "queueBalancing"))
    if balancing.pop("enabled", False):
        lines.append(f"queue_leader_locator = {balancing.pop('queueLeaderLocator', 'balanced')}")
    translated["configuration"] = "\n".join(
        [*lines, str(values.get("configuration") or "")]
    ).lstrip()
    _rename_key(translated, "additionalPlugins", "extraPlugins")
    if ports := translated.pop("extraPorts", None):
        translated["extraContainerPorts"] = ports
        translated["service"] = {**mapping_at(values, "service"), "extraPorts": ports}
    auth = translated["auth"] = dict(values.get("auth") or {})
    _rename_key(auth, "existingSecret", "existingPasswordSecret")
    if auth.get("existingPasswordSecret"):
        auth["existingSecretPasswordKey"] = auth.pop("existingPasswordKey", "password")
    translated["ingress"] = _translate_ingress(dict(mapping_at(values, "ingress")))
    return translated


def _translate_ingress(ingress: JsonObject) -> JsonObject:
    _rename_key(ingress, "className", "ingressClassName")
    if hosts := ingress.get("hosts"):
        first = dict(hosts[0])
        ingress["hostname"] = first.pop("host", None)
        if [item.get("path") for item in first.get("paths") or ()] == ["/"]:
            del first["paths"]
        ingress["hosts"] = [first, *hosts[1:]] if first else hosts[1:]
    if isinstance(ingress.get("tls"), list) and ingress["tls"]:
        ingress["existingSecret"] = ingress["tls"][0].get("secretName")
        ingress["extraTls"] = ingress["tls"][1:]
    return ingress


def _rename_key(values: JsonObject, old: str, new: str) -> None:
    if old in values and not values.get(new):
        values[new] = values.pop(old)
