"""Protects messages in regions and brokers that were removed from the stack file, before `up` deletes
them."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Callable, Collection, Iterator, Mapping
from functools import partial
from pathlib import Path
from typing import Any, cast

from warren.clients.kubernetes import ApiError
from warren.clients.objects import ObjectRef
from warren.clients.rabbitmq import Management
from warren.clients.stack.queues import index_message_counts
from warren.clients.stack.region import RESERVED_PREFIXES, LiveRegion, list_queues, open_cluster
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.listing import join_first
from warren.project.project import Project
from warren.project.suggestions import suggest_command

MEMBERS = "/api/queues?disable_stats=true"
"""Has the nodes with a member of each queue."""


def list_removed_regions(outputs: StackOutputs[str], project: Project) -> list[str]:
    """Returns the deployed regions that are no longer declared. Empty if the declaration is invalid, which
    is reported elsewhere."""
    regions: Any = project.section("regions")
    if isinstance(regions, str):
        try:  # Pulumi accepts structures as JSON strings
            regions = json.loads(regions)
        except (ValueError, RecursionError):
            return []
    if not isinstance(regions, dict):
        return []
    return sorted(set(outputs.regions) - set(cast("Mapping[str, object]", regions)))


def refuse_region_loss(
    outputs: StackOutputs[str], regions: Collection[str], stack: str, directory: Path
) -> None:
    """Refuses to delete regions, unless their queues are known to be empty.

    Internal queues between regions do not count: another region has their messages too.

    Args:
        regions: the regions that are to be deleted.
        directory: the project's directory, against which relative kubeconfigs are resolved.

    Raises:
        WarrenError: a queue has messages, or the region does not answer.
    """
    for region in regions:
        held = _query_losses(outputs, region, directory, _list_nonempty_queues)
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
        held = _query_losses(
            outputs, region, directory, _list_nonempty_queues, "messages in its queues are unknown"
        )
        if held:
            yield f"{region}: {join_first(held)}"


def find_scale_downs(
    outputs: StackOutputs[str], declared: Mapping[str, int], directory: Path
) -> dict[str, int]:
    """Returns the regions that would be scaled down, with the declared number of brokers.

    Args:
        declared: the most brokers that each region may have.
        directory: the project's directory, against which relative kubeconfigs are resolved.
    """
    found: dict[str, int] = {}
    brokers = ObjectRef("apps/v1", "StatefulSet", outputs.namespace, "rabbitmq")
    for region, stays in declared.items():
        if region not in outputs.regions:
            continue
        try:
            live = open_cluster(outputs, region, directory).get(brokers)
        except (ApiError, OSError, WarrenError):
            continue  # `up` reports this before it changes anything
        if live is not None and live["spec"]["replicas"] > stays:
            found[region] = stays
    return found


def refuse_scale_down(
    outputs: StackOutputs[str], scale_downs: Mapping[str, int], stack: str, directory: Path
) -> None:
    """Refuses to scale brokers down, unless every queue keeps its messages and a majority of its members.

    Args:
        scale_downs: regions that are scaled down, with the new number of brokers.
        directory: the project's directory, against which relative kubeconfigs are resolved.

    Raises:
        WarrenError: a queue would not, or the region does not answer.
    """
    for region, stays in scale_downs.items():
        lost = _query_losses(
            outputs, region, directory, partial(_list_stranded_queues, stays=stays)
        )
        if lost:
            move = (
                f"Run {suggest_command(f'warren scale --region {region} {stays} --stack {stack}')}, "
                "which moves their members."
                if stays > 1
                else "First remove the queues' members from these brokers, the last broker first: "
                "`rabbitmq-queues shrink NODE` (streams: `rabbitmq-streams delete_replica`)."
            )
            raise WarrenError(
                f"`up` would scale {region} down to {stays} brokers, but queues need the removed ones: "
                f"{join_first(lost)}. Nothing was changed.",
                f"{move} Consume the messages of classic queues there. To lose these messages, run "
                f"{suggest_command(f'warren up --stack {stack} --delete-messages-of {region}')}.",
            )


def _query_losses(
    outputs: StackOutputs[str],
    region: str,
    directory: Path,
    what: Callable[[Management], Iterator[str]],
    unknown: str = "unknown",
) -> list[str]:
    """Returns what would be lost in a region; `unknown`, with the reason, if it does not answer."""
    try:
        with LiveRegion(outputs, region, directory).management() as management:
            return list(what(management))
    except WarrenError as error:
        return [f"{unknown} ({error.message.rstrip('.')})"]


def _list_stranded_queues(management: Management, stays: int) -> Iterator[str]:
    """Yields the queues that would lose their majority, and classic queues with messages on a removed
    broker."""
    held = index_message_counts(list_queues(management))
    queues: Collection[Mapping[str, Any]] = management.get(MEMBERS) or []
    for queue in sorted(queues, key=lambda item: (str(item["vhost"]), str(item["name"]))):
        key = str(queue["vhost"]), str(queue["name"])
        members = [str(node) for node in queue.get("members") or [queue.get("node")]]
        left = [node for node in members if _parse_ordinal(node) < stays]
        if len(left) * 2 > len(members):
            continue
        if queue.get("members"):
            yield f"{'/'.join(key)} (keeps {len(left)} of {len(members)} members)"
        elif held.get(key) != 0:
            number = held.get(key)
            yield f"{'/'.join(key)} ({'unknown' if number is None else number} messages)"


def _parse_ordinal(node: str) -> int:
    """Returns the StatefulSet ordinal of a node: rabbit@rabbitmq-2.rabbitmq-nodes.... is 2. Unknown nodes
    are last."""
    found = re.match(r"[^@]+@[^.]*-(\d+)\.", node)
    return int(found[1]) if found else sys.maxsize


def _list_nonempty_queues(management: Management) -> Iterator[str]:
    for (vhost, name), number in sorted(index_message_counts(list_queues(management)).items()):
        if number != 0 and not name.startswith(RESERVED_PREFIXES):
            yield f"{vhost}/{name} ({'unknown' if number is None else number})"
