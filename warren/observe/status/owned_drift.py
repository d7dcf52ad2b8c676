"""Compares a region's live definitions with those of its `VirtualHost`s and link objects."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from warren.clients.stack.owners import Owner
from warren.observe.status import drift
from warren.project.suggestions import suggest_repair


def describe_owned_drift(
    owners: Sequence[Owner], live: drift.Document, *, is_fenced: bool
) -> Iterator[tuple[str, str]]:
    """Yields the Secret of each owner that differs, with the differences."""
    for owner in owners:
        found = drift.find_drift(_select_compared(owner, is_fenced=is_fenced), live)
        # The Job's own records are missing for the cluster, not for each owner.
        lines = drift.describe_drift([one for one in found if one.kind != "global_parameters"])
        if lines:
            yield owner.secret, f"{owner.id}: {'; '.join(lines)}"


def _select_compared(owner: Owner, *, is_fenced: bool) -> drift.Document:
    """Returns an owner's document without what others change: what links share, and fenced users."""
    sets = owner.shared.get("parameters", ())
    fenced = ("limits", "tags") if is_fenced else ()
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
