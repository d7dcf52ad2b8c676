"""Pulumi's `ignore_changes` with server-side apply.

Server-side apply removes a field that is omitted, unless another manager owns it. So an ignored field is
omitted if another manager owns it, and otherwise sent with its live value (Kubernetes, "Server-Side Apply",
Transferring ownership). Where the API server adds fields of its own, the last applied value is sent instead.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from typing import Any, cast

from warren.clients.kubernetes import FIELD_MANAGER
from warren.values import value_at


def select_live_paths(kind: str, ignored: Sequence[str]) -> list[str]:
    """Returns the ignored paths whose live values may be sent back.

    The API server refuses its own additions to the metadata, and to a Job's template once the Job is new.
    """
    return [
        path
        for path in ignored
        if path != "metadata" and not (kind == "Job" and path.startswith("spec.template"))
    ]


def keep_ignored_fields(
    body: Mapping[str, Any], live: Mapping[str, Any] | None, ignored: Sequence[str]
) -> dict[str, Any]:
    """Returns the object with the live values of its ignored fields.

    Args:
        body: the object as the program has it.
        live: the object in the cluster; None if it does not exist, and then nothing is ignored.
        ignored: paths of fields, such as `spec.replicas`.
    """
    wanted = copy.deepcopy(dict(body))
    for path in ignored:
        keys = path.split(".")
        live_value = value_at(live, *keys)
        if live_value is not None:
            _parent_mapping(wanted, keys)[keys[-1]] = live_value
    return wanted


def drop_foreign_fields(
    body: Mapping[str, Any], live: Mapping[str, Any] | None, ignored: Sequence[str]
) -> dict[str, Any]:
    """Returns the object without the ignored fields that another field manager owns."""
    wanted = copy.deepcopy(dict(body))
    for path in ignored:
        keys = path.split(".")
        if live is not None and _has_other_manager(live, keys):
            _parent_mapping(wanted, keys).pop(keys[-1], None)
    return wanted


def _has_other_manager(live: Mapping[str, Any], keys: Sequence[str]) -> bool:
    entries = cast("list[dict[str, Any]]", live["metadata"].get("managedFields") or [])
    fields = [f"f:{key}" for key in keys]
    return any(
        item.get("manager") != FIELD_MANAGER and value_at(item, "fieldsV1", *fields) is not None
        for item in entries
    )


def _parent_mapping(value: dict[str, Any], keys: Sequence[str]) -> dict[str, Any]:
    for key in keys[:-1]:
        value = value.setdefault(key, {})
    return value
