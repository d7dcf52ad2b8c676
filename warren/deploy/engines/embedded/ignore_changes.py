"""What the Kubernetes provider sends for `ignore_changes` when it updates an object in place.

Server-side apply removes a field that is omitted, unless another manager owns it. So the provider omits an
ignored field that only other managers own, and otherwise sends the live value, with all that the API server
has added to it (pulumi-kubernetes, `handleSSAIgnoreFields` in `provider/pkg/await/await.go`).
"""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from typing import Any, cast

from warren.clients.kubernetes import FIELD_MANAGER
from warren.values import value_at


def fill_ignored_fields(
    body: Mapping[str, Any], live: Mapping[str, Any], ignored: Sequence[str]
) -> dict[str, Any]:
    """Returns the object to apply.

    Args:
        body: the object as the program has it.
        live: the object in the cluster.
        ignored: paths of fields, such as `spec.replicas`.
    """
    wanted = copy.deepcopy(dict(body))
    for path in ignored:
        keys = path.split(".")
        managers = _list_managers(live, keys)
        if managers and FIELD_MANAGER not in managers:
            _parent_mapping(wanted, keys).pop(keys[-1], None)
        elif (value := value_at(live, *keys)) is not None:
            _parent_mapping(wanted, keys)[keys[-1]] = value
    return wanted


def _list_managers(live: Mapping[str, Any], keys: Sequence[str]) -> list[str]:
    entries = cast("list[dict[str, Any]]", live["metadata"].get("managedFields") or [])
    fields = [f"f:{key}" for key in keys]
    return [item["manager"] for item in entries if value_at(item, "fieldsV1", *fields) is not None]


def _parent_mapping(value: dict[str, Any], keys: Sequence[str]) -> dict[str, Any]:
    for key in keys[:-1]:
        value = value.setdefault(key, {})
    return value
