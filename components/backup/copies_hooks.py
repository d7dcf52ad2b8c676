"""What the backups ask of the deprecated standby copies."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Protocol

from warren.components.settings.models.backup import Backup
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.link_monitoring import WatchedLink
from warren.components.shared.standby_copies import COPIES_COMPONENTS, import_copies_hooks


class CopiesBackupHooks(Protocol):
    """The module `backup` of the copies."""

    def list_region_pairs(
        self, backup: Backup, links: Sequence[WatchedLink]
    ) -> set[tuple[str, str]]:
        """Returns the target and the source of each copy that is backed up."""
        ...

    def select_copies(self, region: str, backup: Backup, agent: JsonMapping) -> list[JsonMapping]:
        """Returns the copies that a region backs up, from its agents' configuration."""
        ...


def import_copies_backup() -> CopiesBackupHooks:
    return import_copies_hooks(COPIES_COMPONENTS, "backup")
