"""What the monitoring asks of the designs in `components/shared/legacy_hooks.py`."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Protocol

from warren.components.prometheus.model import Rule
from warren.components.prometheus.scope import RegionScope
from warren.components.shared.legacy_hooks import import_design_modules


class DesignRules(Protocol):
    """The module `monitoring` of a design."""

    def build_link_alerts(self, scope: RegionScope) -> Iterator[Rule]:
        """Yields the rules about its links to a region."""
        ...

    def build_standby_alerts(self, scope: RegionScope) -> Iterator[Rule]:
        """Yields the rules about a fenced standby's readiness."""
        ...


def list_monitoring_designs() -> list[DesignRules]:
    """Returns the module `monitoring` of each design."""
    return import_design_modules("warren.components.{}.monitoring")
