"""Selects the standby copies that are backed up (`CopiesBackupHooks`)."""

from __future__ import annotations

from collections.abc import Sequence

from warren.components.settings.models.backup import Backup
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.link_monitoring import WatchedLink


def list_region_pairs(backup: Backup, links: Sequence[WatchedLink]) -> set[tuple[str, str]]:
    return {
        (copy.target, copy.source)
        for link in links
        for copy in link.watch.copies
        if backup.includes_exchange(copy.exchange)
    }


def select_copies(region: str, backup: Backup, agent: JsonMapping) -> list[JsonMapping]:
    return [
        copy
        for copy in agent["copies"]
        if copy["target"] == region and backup.includes_exchange(copy["exchange"])
    ]
