"""Refuses to promote a region that can't deliver the messages of the region that it would replace."""

from __future__ import annotations

from collections.abc import Sequence

from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import LinkOutputs
from warren.errors import WarrenError
from warren.project.suggestions import get_wording, name_setting, suggest_command
from warren.recover.detection.replicas import is_replicated, read_replica


def refuse_unprotected_region(links: Sequence[LinkOutputs], source: str, target: str) -> None:
    """Raises a `WarrenError` if `target` keeps no replica of `source`."""
    if is_replicated(links, source, target):
        return
    refuse_standby_copies(links, source, target, {})
    shape = ", remove dr.shape: none," if get_wording().is_stack_shaped else ""
    raise WarrenError(
        f"{target} keeps no messages of {source}, so it can't replace it.",
        "Choose another region. To make it a standby, list it in "
        f"{name_setting('dr.standby')}{shape} and run {suggest_command('warren up')}.",
        2,
    )


def needs_replay(
    links: Sequence[LinkOutputs], source: str, target: str, state: JsonMapping
) -> bool:
    """Whether `target` has the messages of `source` only in standby copies, which warren 0.11.0 deployed.

    Beside a replica, its agents go by the copies until the replica has been complete.

    Args:
        state: The report of the agents of `target`.
    """
    has_copies = any(
        (link.kind, link.from_, link.to) == ("copy", source, target) for link in links
    ) or any(copy.get("source") == source for copy in state.get("copies") or ())
    return has_copies and read_replica(state, source).complete_until is None


def refuse_standby_copies(
    links: Sequence[LinkOutputs], source: str, target: str, state: JsonMapping
) -> None:
    """Raises a `WarrenError` if a promotion of `target` would have to replay standby copies."""
    if needs_replay(links, source, target, state):
        raise WarrenError(
            f"{target} keeps standby copies of {source} and no complete replica, and this version of "
            "warren can't replay standby copies.",
            "Run this command with warren 0.11.0 (commit 14edfc7e), which deployed them. To move the "
            "stack to the replication, see docs/upgrading.md. Nothing was changed.",
            2,
        )
