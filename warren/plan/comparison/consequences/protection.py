"""Consequences of a change for what a failover protects."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from warren.components.settings.rules.protection import format_names
from warren.plan.comparison.consequences.model import Consequence


def compare_protection(
    before: Mapping[str, Any] | None, after: Mapping[str, Any] | None
) -> Iterator[Consequence]:
    """Names the queues that both versions declare, and that only one of them protects.

    Args:
        before: `protection` in the older version's description; None if that is not known.
        after: the same in the newer version's.
    """
    if before is None or after is None:
        return
    for gap in after["gaps"]:
        protected = set(before["protected"].get(gap["vhost"], ()))
        if queues := [name for name in gap["queues"] if name in protected]:
            yield Consequence(
                f"A failover now loses the messages of {format_names('queue', queues)} in vhost "
                f"'{gap['vhost']}': {gap['reason']}.",
                is_dangerous=True,
            )
    unprotected = {(gap["vhost"], name) for gap in before["gaps"] for name in gap["queues"]}
    for vhost, protected in after["protected"].items():
        if queues := [name for name in protected if (vhost, name) in unprotected]:
            yield Consequence(
                f"A failover now protects {format_names('queue', queues)} in vhost '{vhost}'."
            )
