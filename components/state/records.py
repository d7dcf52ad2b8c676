"""How a deployed resource was registered, which its outputs do not tell."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from warren.components.state.resources import Urn


@dataclass(frozen=True)
class ResourceRecord:
    """A provider's resource in the stack's state.

    Attributes:
        inputs: as they were registered. In an export, their secrets are encrypted.
        provider: the name of its provider; "" or a name that begins with "default" for the default provider.
        dependencies: the URNs of the resources that it depends on.
    """

    inputs: Mapping[str, Any]
    provider: str
    dependencies: Sequence[str]
    protect: bool
    retain_on_delete: bool


def parse_records(resources: Mapping[str, Mapping[str, Any]]) -> dict[str, ResourceRecord]:
    """Reads resources in the form of `pulumi stack export`, by URN."""
    return {
        urn: ResourceRecord(
            inputs=resource.get("inputs") or {},
            provider=name_provider(resource.get("provider")),
            dependencies=resource.get("dependencies") or (),
            protect=bool(resource.get("protect")),
            retain_on_delete=bool(resource.get("retainOnDelete")),
        )
        for urn, resource in resources.items()
        if resource.get("custom")
    }


def name_provider(reference: str | None) -> str:
    """Pulumi's references end with the provider's ID, and those of the embedded engine do not."""
    return Urn.parse(reference).name.rsplit("::", 1)[0] if reference else ""
