"""Converts a chart's Ingress to `regions.<name>.management`."""

from __future__ import annotations

import copy

from pydantic import ValidationError

from warren.components.settings.models.region import ManagementIngress
from warren.components.settings.rules.restrictions import find_open_ingress
from warren.components.settings.validation.open_ranges import is_public
from warren.components.shared.json_types import JsonObject
from warren.setup.importing import kubernetes_fields
from warren.setup.importing.known_keys import (
    mark_as_carried,
    note_disabled_keys,
    note_unconverted_keys,
)
from warren.setup.importing.logins import PRIVATE_RANGES
from warren.setup.importing.notes import Notes

_NGINX = "nginx.ingress.kubernetes.io"
_CONVERTED_KEYS = (
    "enabled",
    "hostname",
    "tls",
    "existingSecret",
    "ingressClassName",
    "annotations",
    "pathType",
)


def convert_ingress(ingress: JsonObject, notes: Notes) -> JsonObject:
    """Converts the values under `ingress`; the result is empty if it is not enabled."""
    if not ingress.get("enabled"):
        note_disabled_keys(ingress, "ingress", notes)
        return {}
    host = ingress.get("hostname") or "rabbitmq.local"  # the chart's default
    annotations = kubernetes_fields.usable_entries(
        ingress.get("annotations"),
        "ingress.annotations",
        "regions.<name>.management.annotations",
        notes,
    )
    if annotations.pop(f"{_NGINX}/backend-protocol", "HTTPS") != "HTTPS":
        notes.add_omission(
            f"ingress.annotations: {_NGINX}/backend-protocol", "brokers answer by HTTPS only"
        )
    older_class = annotations.pop("kubernetes.io/ingress.class", None)
    ranges = [
        cidr if "/" in cidr else f"{cidr}/{128 if ':' in cidr else 32}"
        for key in ("whitelist", "allowlist")
        for cidr in annotations.pop(f"{_NGINX}/{key}-source-range", "").replace(",", " ").split()
    ]
    converted_keys = (
        (*_CONVERTED_KEYS, "path") if ingress.get("path") in ("/", "/*") else _CONVERTED_KEYS
    )
    known = mark_as_carried(*converted_keys)
    if ingress.get("tls") is False:
        known["tls"] = "the Ingress serves HTTPS only"
    if ingress.get("pathType") not in ("Prefix", "ImplementationSpecific"):
        known["pathType"] = "the Ingress leads all paths to the management UI"
    note_unconverted_keys(ingress, known, "ingress.", notes)
    settings = {
        "host": host,
        "ingress_class": ingress.get("ingressClassName") or older_class,
        "tls_secret": kubernetes_fields.unreserved_secret_name(
            ingress.get("existingSecret") or f"{host}-tls"
        ),
        "allowed_sources": ranges,
        "annotations": annotations,
    }
    return {key: value for key, value in settings.items() if value}


def add_ingress_to_regions(management: JsonObject, values: JsonObject, notes: Notes) -> None:
    """Gives each region in the stack's `values` the Ingress; the primary keeps its host name."""
    clients = values["broker"]["service"]["allowed_sources"]
    for name, region in values["regions"].items():
        loc = ("regions", name, "management")
        settings = region["management"] = copy.deepcopy(management)
        notes.add_change(
            loc,
            f"by HTTPS only: it needs the Secret {settings['tls_secret']} in the brokers' namespace. Write "
            "controller_namespace unless that is ingress-nginx",
        )
        if name != values["dr"]["primary"]:
            settings["host"] = f"{name}-{settings['host']}"
            notes.add_change((*loc, "host"), "each region's management UI has a name of its own")
        if "allowed_sources" not in settings:
            settings["allowed_sources"] = list(PRIVATE_RANGES if is_public(clients) else clients)
            notes.add_change(
                (*loc, "allowed_sources"),
                f"open to {', '.join(settings['allowed_sources'])} only; write your operators' ranges",
            )
        if _is_open(settings):
            settings["sources_enforced_by"] = "own"
            notes.add_change(
                (*loc, "sources_enforced_by"),
                "as before, only your controller's own settings restrict the management UI. Give the "
                "controller the ranges of allowed_sources, and configure its HTTPS to the brokers: "
                "docs/security.md",
            )


def _is_open(settings: JsonObject) -> bool:
    """Returns whether nothing enforces `allowed_sources`. The stack's rules report invalid settings."""
    try:
        return any(find_open_ingress(ManagementIngress.model_validate(settings)))
    except ValidationError:
        return False
