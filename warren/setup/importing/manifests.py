"""Indexes the Kubernetes objects of all imported files, to resolve references to Secrets and ConfigMaps."""

from __future__ import annotations

import base64
from collections.abc import Collection, Iterable
from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.errors import WarrenError
from warren.setup.importing.known_keys import mark_as_carried, note_unconverted_keys
from warren.setup.importing.notes import Notes
from warren.setup.importing.variables import is_variable
from warren.values import mapping_at

_CLUSTER = "RabbitmqCluster"

_DATA_KEYS = mark_as_carried(
    "apiVersion", "kind", "metadata", "data", "stringData", "type", "immutable", "sops"
)
"""The keys of a Secret or ConfigMap."""


def is_manifest(document: JsonObject) -> bool:
    """Returns whether a YAML document is an object of Kubernetes."""
    return "apiVersion" in document and "kind" in document


class Manifests:
    """Finds objects by kind, name and namespace, and remembers which ones were used."""

    def __init__(self, documents: Iterable[JsonObject]) -> None:
        self._objects: dict[tuple[str, str], list[JsonObject]] = {}
        for item in filter(is_manifest, documents):
            namesakes = self._objects.setdefault(_identity(item), [])
            if item not in namesakes:
                namesakes.append(item)
        self._used: set[int] = set()
        self._unread: dict[int, tuple[str, list[str]]] = {}
        self._cluster = next(
            (items[0] for (kind, _), items in self._objects.items() if kind == _CLUSTER), None
        )

    def mark_used(self, item: JsonObject) -> None:
        """Marks an object as imported, or as reported."""
        self._used |= {id(one) for one in self._objects.get(_identity(item), ()) if one == item}

    def find(self, kind: str, name: Any, referrer: JsonObject | None = None) -> JsonObject:
        """Returns an object in the namespace of the one that refers to it; empty if no file has it.

        An object without a namespace is in any. Of several in one namespace, the last counts.

        Raises:
            WarrenError: several namespaces have such an object, and the referrer's is unknown; exit code 2.
        """
        namesakes, wanted = self._objects.get((kind, str(name)), []), _namespace(referrer)
        fitting = [item for item in namesakes if _namespace(item) == wanted] or [
            item for item in namesakes if not (wanted and _namespace(item))
        ]
        if len(namespaces := sorted({*map(_namespace, fitting)})) > 1:
            raise WarrenError(
                f"The namespaces {' and '.join(namespaces)} each have a {kind} '{name}'.",
                "Import only the one that this RabbitMQ uses.",
                2,
            )
        return fitting[-1] if fitting else {}

    def use_data(
        self,
        kind: str,
        name: Any,
        referrer: JsonObject | None = None,
        keys: Collection[str] | None = None,
    ) -> dict[str, Any]:
        """Returns the entries of a Secret or ConfigMap, found as by `find`; none if no file has it.

        Args:
            keys: the entries that the caller imports; all by default.
        """
        manifest = self.find(kind, name, referrer) if name else {}
        self.mark_used(manifest)
        if manifest:
            entries = [*mapping_at(manifest, "data"), *mapping_at(manifest, "stringData")]
            _, unread = self._unread.setdefault(id(manifest), (f"{kind} '{name}'", entries))
            unread[:] = [] if keys is None else [key for key in unread if key not in keys]
        data = mapping_at(manifest, "data")
        if kind == "Secret":
            data = {
                key: value if is_variable(value) else base64.b64decode(value).decode()
                for key, value in data.items()
            }
        return data | mapping_at(manifest, "stringData")

    def find_other_cluster(self, item: JsonObject) -> str:
        """Returns the RabbitmqCluster that an object is or belongs to, if the files have it besides the
        first one; otherwise ""."""
        reference = mapping_at(item, "spec", "rabbitmqClusterReference")
        cluster = item
        if item.get("kind") != _CLUSTER:
            namespace = reference.get("namespace") or _namespace(item)
            namesakes = self._objects.get((_CLUSTER, str(reference.get("name"))), ())
            cluster = next((x for x in namesakes if _is_in_namespace(x, namespace)), None)
        if cluster is None or self._cluster is None:
            return ""
        is_first = _identity(cluster) == _identity(self._cluster)
        if is_first and _is_in_namespace(cluster, _namespace(self._cluster)):
            return ""
        return f"{_namespace(cluster)}/{_identity(cluster)[1]}".lstrip("/")

    def note_unused(self, notes: Notes) -> None:
        """Notes each object and each entry of a Secret or ConfigMap that the import did not use."""
        for description, keys in self._unread.values():
            for key in keys:
                notes.add_omission(f"{key} of {description}", "no imported setting refers to it")
        for (kind, name), items in self._objects.items():
            for item in (item for item in items if id(item) in self._unread):
                note_unconverted_keys(item, _DATA_KEYS, f"{kind} '{name}': ", notes)
            unused = [item for item in items if id(item) not in self._used]
            if len(unused) == len(items):
                notes.add_omission(
                    f"{kind} '{name}'" if name else kind, "it is no object of RabbitMQ"
                )
                continue
            for item in unused:
                place = f" in namespace '{_namespace(item)}'" if _namespace(item) else ""
                notes.add_omission(
                    f"{kind} '{name}'{place}", "another one of this name is imported"
                )


def _identity(item: JsonObject) -> tuple[str, str]:
    return str(item.get("kind")), str(mapping_at(item, "metadata").get("name") or "")


def _namespace(item: JsonObject | None) -> str:
    return str(mapping_at(item, "metadata").get("namespace") or "")


def _is_in_namespace(item: JsonObject, namespace: str) -> bool:
    return not namespace or _namespace(item) in ("", namespace)
