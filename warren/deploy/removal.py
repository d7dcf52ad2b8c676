"""Protects messages in regions that were removed from the stack file, before `up` deletes them."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any, cast

from warren.clients.rabbitmq import Management
from warren.clients.stack.queues import QUEUES_WITH_STATISTICS, index_message_counts
from warren.clients.stack.region import RESERVED_PREFIXES, LiveRegion, list_queues
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.listing import join_first
from warren.project.project import Project
from warren.project.suggestions import suggest_command

_UNDELIVERED = ("warren.tee.", "warren.copy.", "warren.leftovers")
"""Prefixes of warren's queues whose messages may be nowhere else: shovels' backlogs, and former copies."""


def list_removed_regions(outputs: StackOutputs[str], project: Project) -> list[str]:
    """Returns the deployed regions that are no longer declared. Empty if the declaration is invalid, which
    is reported elsewhere."""
    regions: Any = project.section("regions")
    if isinstance(regions, str):
        try:  # Pulumi accepts structures as JSON strings
            regions = json.loads(regions)
        except ValueError, RecursionError:
            return []
    if not isinstance(regions, dict):
        return []
    return sorted(set(outputs.regions) - set(cast("Mapping[str, object]", regions)))


def refuse_region_loss(
    outputs: StackOutputs[str], regions: Collection[str], stack: str, directory: Path
) -> None:
    """Refuses to delete regions, unless their queues are known to be empty.

    Args:
        regions: the regions that are to be deleted.
        directory: the project's directory, against which relative kubeconfigs are resolved.

    Raises:
        WarrenError: a queue has messages, or the region does not answer.
    """
    for region in regions:
        held = _query_losses(outputs, region, directory)
        if held:
            raise WarrenError(
                f"{region} was removed from the stack file, and `up` would delete it with the messages "
                f"in its queues: {join_first(held)}. Nothing was changed.",
                "Consume or move the messages first. To delete them, run "
                f"{suggest_command(f'warren up --stack {stack} --delete-messages-of {region}')}.",
            )


def describe_held_messages(outputs: StackOutputs[str], directory: Path) -> Iterator[str]:
    """Yields the messages that would be lost with each region. Regions in `dr.lost` are not contacted."""
    for region in sorted(set(outputs.regions) - set(outputs.lost)):
        held = _query_losses(outputs, region, directory, "messages in its queues are unknown")
        if held:
            yield f"{region}: {join_first(held)}"


def _query_losses(
    outputs: StackOutputs[str],
    region: str,
    directory: Path,
    unknown: str = "unknown",
) -> list[str]:
    """Returns what would be lost in a region; `unknown`, with the reason, if it does not answer."""
    try:
        with LiveRegion(outputs, region, directory).management() as management:
            return list(_list_nonempty_queues(management))
    except WarrenError as error:
        return [f"{unknown} ({error.message.rstrip('.')})"]


def _list_nonempty_queues(management: Management) -> Iterator[str]:
    listed = list_queues(management)
    counts = index_message_counts(listed)
    if streams := {
        (item["vhost"], item["name"]) for item in listed if item.get("type") == "stream"
    }:
        lengths = index_message_counts(management.get(QUEUES_WITH_STATISTICS) or [])
        # The statistics are too old to prove that a stream is empty.
        counts |= {key: length for key, length in lengths.items() if key in streams and length}
    for (vhost, name), number in sorted(counts.items()):
        is_plumbing = name.startswith(RESERVED_PREFIXES) and not name.startswith(_UNDELIVERED)
        if number != 0 and not is_plumbing:
            yield f"{vhost}/{name} ({'unknown' if number is None else number})"
