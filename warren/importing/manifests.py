"""Indexes the Kubernetes objects of all imported files, to resolve references to Secrets and ConfigMaps."""

from __future__ import annotations

import base64
from collections.abc import Iterable
from typing import Any

from warren.importing.notes import Notes
from warren.importing.placeholders import is_placeholder
from warren.values import mapping_at

Item = dict[str, Any]


def is_manifest(document: Item) -> bool:
    """Returns whether a YAML document is an object of Kubernetes."""
    return "apiVersion" in document and "kind" in document


class Manifests:
    """Finds objects by kind and name, and remembers which ones were used."""

    def __init__(self, documents: Iterable[Item]) -> None:
        self._objects = {_identity(item): item for item in documents if is_manifest(item)}
        self._unused = dict.fromkeys(self._objects)

    def mark_used(self, item: Item) -> None:
        """Marks an object as imported, or as reported."""
        self._unused.pop(_identity(item), None)

    def find(self, kind: str, name: Any) -> Item:
        """Returns an object; empty if no file has it."""
        return self._objects.get((kind, str(name)), {})

    def use_data(self, kind: str, name: Any) -> dict[str, Any]:
        """Returns the entries of a Secret or ConfigMap; none if no file has it."""
        manifest = self.find(kind, name) if name else {}
        self.mark_used(manifest)
        data = mapping_at(manifest, "data")
        if kind == "Secret":
            data = {
                key: value if is_placeholder(value) else base64.b64decode(value).decode()
                for key, value in data.items()
            }
        return data | mapping_at(manifest, "stringData")

    def note_unused(self, notes: Notes) -> None:
        """Notes each object that the import did not use."""
        for kind, name in self._unused:
            notes.add_omission(f"{kind} '{name}'" if name else kind, "it is no object of RabbitMQ")


def _identity(item: Item) -> tuple[str, str]:
    return str(item.get("kind")), str(mapping_at(item, "metadata").get("name") or "")
