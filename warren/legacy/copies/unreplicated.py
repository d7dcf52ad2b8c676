"""Messages that a region had confirmed, and not replicated before it was lost.

They arrive when the region is back, but only a command delivers them. The journals say whether that was done.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path

from warren.components.shared.stack_outputs import LinkOutputs, StackOutputs
from warren.errors import WarrenError
from warren.legacy.copies.reports import list_copies
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command
from warren.recover.decision.unfinished import describe_running
from warren.recover.detection.replicas import is_replicated
from warren.recover.journal.entry import Entry
from warren.recover.journal.history import read_history


def find_undelivered_regions(entries: Iterable[Entry]) -> set[str]:
    """Returns the replaced regions whose unreplicated messages were not delivered."""
    regions: set[str] = set()
    for entry in entries:
        # `up` writes its entry, without steps, once another region is primary.
        has_raised_epoch = entry.kind == "up" or any(step.name == "epoch" for step in entry.steps)
        if entry.kind == "drill" or not has_raised_epoch:
            continue
        regions.discard(entry.to)
        if entry.kind == "failover" and not entry.tail:
            regions.add(entry.lost)
    return regions


def describe_returned_region(region: str, primary: str, links: Sequence[LinkOutputs]) -> str:
    """Says that a region is back with undelivered messages, and which commands deliver them."""
    ages = [copy.max_age for _, copy in list_copies(links, region, primary)]
    retention = f", which keeps them for {min(ages) / 3600:g} h" if ages else ""
    return (
        "it is back, and its unreplicated messages are not delivered yet. They now arrive in "
        f"{primary}{retention}. "
        f"To deliver them and make {region} primary again: "
        f"{suggest_command(f'warren failback --to {region}')}; to "
        f"deliver them only: {suggest_command(f'warren replay --of {region} --region {primary}')}"
    )


def refuse_undelivered(
    outputs: StackOutputs[str], region: str, directory: Path, progress: Progress
) -> None:
    """Refuses to empty a region's queues before its unreplicated messages were delivered.

    Empty queues report later watermarks, so that no replay would deliver these messages.

    Raises:
        WarrenError: They were not delivered.
    """
    if any(is_replicated(outputs.links, region, other) for other in outputs.regions):
        raise WarrenError(
            f"The queues of {region} are replicated: the primary restores their messages, and {region} then "
            "deletes them. What is quarantined before that is never delivered.",
            f"Check {suggest_command('warren status')}. To quarantine anyway, add --force.",
        )
    without = [name for name in outputs.regions if name in (region, *outputs.lost)]
    if len(without) == len(outputs.regions):
        return
    try:
        promotions = read_history(outputs, without, directory)
    except WarrenError as error:
        progress(f"NOTE: cannot check whether all messages of {region} were delivered: {error}")
        return
    entries = promotions.entries
    for text in promotions.silent:
        progress(f"NOTE: {text}")
    if running := describe_running([entry for entry in entries if entry.lost == region]):
        raise WarrenError(
            f"{running[0]}.",
            f"Wait until {suggest_command('warren history')} shows the end of the promotion. To quarantine "
            "anyway, add --force.",
        )
    if region in find_undelivered_regions(entries):
        primary = next(entry.to for entry in reversed(entries) if entry.kind != "drill")
        raise WarrenError(
            f"{region} was lost, and its unreplicated messages were not delivered yet. No replay "
            "delivers them once its queues are empty.",
            f"First run {suggest_command(f'warren replay --of {region} --region {primary}')}. Or run "
            f"{suggest_command(f'warren failback --to {region}')}, which does both. To quarantine anyway, "
            "add --force.",
        )
