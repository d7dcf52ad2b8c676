"""What the monitoring asks of the deprecated standby copies."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Protocol

from warren.components.prometheus.model import Rule
from warren.components.prometheus.scope import RegionScope
from warren.components.shared.standby_copies import COPIES_COMPONENTS, import_copies_hooks


class CopiesMonitoringHooks(Protocol):
    """The module `monitoring` of the copies."""

    def build_link_alerts(self, scope: RegionScope) -> Iterator[Rule]:
        """Yields the rules about the copies' links to a region."""
        ...

    def build_standby_alerts(self, scope: RegionScope) -> Iterator[Rule]:
        """Yields the rules about a fenced standby's readiness."""
        ...


def import_copies_monitoring() -> CopiesMonitoringHooks:
    return import_copies_hooks(COPIES_COMPONENTS, "monitoring")
