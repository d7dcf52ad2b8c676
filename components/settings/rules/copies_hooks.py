"""What the settings ask of the deprecated standby copies."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Protocol

from warren.components.settings.models.backup import Backup
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.rules.replication import add_default_replication
from warren.components.settings.validation.model import Finding
from warren.components.shared.standby_copies import COPIES_COMPONENTS, import_copies_hooks

Rule = Callable[[Settings], Iterator[Finding]]


class CopiesSettingsHooks(Protocol):
    """The module `settings` of the copies."""

    RULES: Sequence[Rule]

    def make_links(self, settings: Settings) -> Sequence[LinkBase]:
        """Returns the links that `dr.shape` stands for."""
        ...

    def list_caveats(self, dr: Dr, links: Sequence[LinkBase], *, is_default: bool) -> Iterator[str]:
        """Yields the warning for a stack with copies; `is_default` says that it lacks `dr.replicate`."""
        ...

    def has_backed_up_messages(self, settings: Settings, backup: Backup) -> bool:
        """Returns whether backups get any messages from the copies."""
        ...


def import_copies_settings() -> CopiesSettingsHooks:
    return import_copies_hooks(COPIES_COMPONENTS, "settings")


def list_copies_warnings(settings: Settings, values: Mapping[str, Any]) -> list[str]:
    """Returns the warning for a stack with standby copies; `values` are its settings as they were given."""
    copies, dr = import_copies_settings(), settings.dr
    is_default = dr.replicate is None or add_default_replication(values) is not None
    return list(copies.list_caveats(dr, settings.links, is_default=is_default))
