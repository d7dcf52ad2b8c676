"""Compares a region's live definitions with those of its `VirtualHost`s and link objects."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from warren.clients.stack.owners import Owner
from warren.components.shared.json_types import JsonMapping
from warren.observe.status import drift
from warren.project.suggestions import suggest_repair

_FENCED_TAG = "warren-fenced-"
"""Begins the tag in which a closed region keeps a user's limit (`warren_replication_users.erl`)."""


def describe_owned_drift(
    owners: Sequence[Owner], live: drift.Document, *, is_fenced: bool
) -> Iterator[tuple[str, str]]:
    """Yields the Secret of each owner that differs, with the differences."""
    if is_fenced:
        live = {**live, "users": [_drop_fenced_tag(user) for user in live.get("users", ())]}
    for owner in owners:
        found = drift.find_drift(_select_compared(owner, is_fenced=is_fenced), live)
        # The Job's own records are missing for the cluster, not for each owner.
        lines = drift.describe_drift([one for one in found if one.kind != "global_parameters"])
        if lines:
            yield owner.secret, f"{owner.id}: {'; '.join(lines)}"


def _drop_fenced_tag(user: JsonMapping) -> JsonMapping:
    tags = [tag for tag in user.get("tags", ()) if not tag.startswith(_FENCED_TAG)]
    return {**user, "tags": tags}


def _select_compared(owner: Owner, *, is_fenced: bool) -> drift.Document:
    """Returns an owner's document without what others change: what links share, and fenced limits."""
    sets = owner.shared.get("parameters", ())
    fenced = ("limits",) if is_fenced else ()
    return {
        **owner.document,
        "parameters": [one for one in owner.document.get("parameters", ()) if one not in sets],
        "policies": [
            one
            for one in owner.document.get("policies", ())
            if one not in owner.shared.get("policies", ())
        ],
        "users": [
            {key: value for key, value in user.items() if key not in fenced}
            for user in owner.document.get("users", ())
        ],
    }


def advise_repair() -> str:
    return f"To repair that, run `{suggest_repair()}`."
