"""The user's own Kubernetes objects in the state: where each one is, and nothing of its content."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any

from warren.components.state.records import name_provider
from warren.components.state.resources import Urn

_PLACE = ("metadata", "name", "namespace", "__fieldManager")
"""The outputs that locate an object or a Helm release."""


@dataclass(frozen=True)
class ApplicationObject:
    """An object that warren has not made.

    Attributes:
        provider: the name of its provider.
        outputs: those that locate it.
        is_read: whether Pulumi only reads it.
    """

    urn: str
    id: str
    provider: str
    outputs: Mapping[str, Any]
    is_read: bool
    protect: bool
    retain_on_delete: bool


def is_kubernetes_object(urn: Urn) -> bool:
    return urn.types[-1].startswith("kubernetes:")


def parse_application_objects(
    resources: Mapping[str, Mapping[str, Any]], own: Collection[str]
) -> list[ApplicationObject]:
    """Reads resources in the form of `pulumi stack export`, by URN. `own` are the URNs of warren's."""
    return [
        ApplicationObject(
            urn=urn,
            id=resource.get("id") or "",
            provider=name_provider(resource.get("provider")),
            outputs={key: outputs[key] for key in _PLACE if key in outputs},
            is_read=bool(resource.get("external")),
            protect=bool(resource.get("protect")),
            retain_on_delete=bool(resource.get("retainOnDelete")),
        )
        for urn, resource in resources.items()
        if urn not in own and resource.get("custom") and is_kubernetes_object(Urn.parse(urn))
        for outputs in [resource.get("outputs") or {}]
    ]
