"""What the settings ask of the designs in `components/shared/legacy_hooks.py`."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Protocol

from warren.components.settings.models.backup import Backup
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.model import Finding
from warren.components.shared.legacy_hooks import import_design_modules

Rule = Callable[[Settings], Iterator[Finding]]


class DesignSettings(Protocol):
    """The module `settings` of a design."""

    RULES: Sequence[Rule]

    def make_links(self, settings: Settings) -> Sequence[LinkBase]:
        """Returns the links that `dr.shape` stands for."""
        ...

    def list_caveats(self, dr: Dr, links: Sequence[LinkBase]) -> Iterator[str]:
        """Yields the warnings for every stack that uses it."""
        ...

    def has_backed_up_messages(self, settings: Settings, backup: Backup) -> bool:
        """Returns whether backups get any messages from it."""
        ...


def list_settings_designs() -> list[DesignSettings]:
    return import_design_modules("warren.components.{}.settings")
