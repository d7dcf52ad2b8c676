"""Declarations that would lose, misroute or leak messages, and whose meaning is not clear; and those
that can't work.

They are no errors of the settings: a deployed stack may have them, and commands and failovers have to read
that stack. `guards/unsafe.py` refuses them in every other update.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator

from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rules.backup import find_unsaved_messages
from warren.components.settings.rules.ignored import find_unsafe_declarations
from warren.components.settings.rules.link_losses import find_lossy_links, find_lossy_shovels
from warren.components.settings.rules.load_balancers import find_unsafe_load_balancers
from warren.components.settings.rules.patch_releases import find_refused_by_patch_releases
from warren.components.settings.rules.primary_links import find_fixed_sources
from warren.components.settings.rules.replication import find_unsafe_exclusions
from warren.components.settings.rules.restrictions import find_unsafe_ingresses, find_unsafe_logins
from warren.components.settings.rules.rights import (
    find_excess_rights,
    find_restricted_administrators,
    find_unnamed_vhosts,
)
from warren.components.settings.rules.unusable import find_unusable_settings
from warren.components.settings.validation.model import Finding

_RULES: tuple[Callable[[Settings], Iterable[Finding]], ...] = (
    find_lossy_links,
    find_fixed_sources,
    find_unsafe_logins,
    find_unsafe_ingresses,
    find_unsafe_load_balancers,
    find_excess_rights,
    find_unsaved_messages,
    find_unsafe_exclusions,
    find_refused_by_patch_releases,
    find_unusable_settings,
)

_TOPOLOGY_RULES: tuple[Callable[[Topology], Iterable[Finding]], ...] = (
    find_unnamed_vhosts,
    find_restricted_administrators,
    find_lossy_shovels,
)


def find_unsafe(settings: Settings) -> Iterator[Finding]:
    """Yields the unsafe declarations of a stack, by their paths in a stack file."""
    for rule in _RULES:
        yield from rule(settings)
    yield from find_unsafe_declarations(settings.topology, settings.regions)
    for topology_rule in _TOPOLOGY_RULES:
        yield from topology_rule(settings.topology)
