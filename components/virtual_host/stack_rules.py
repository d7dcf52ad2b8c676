"""Judges a vhost or a link by all rules of a stack file: it gets what those say only once it is there."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from warren.components.guards.unsafe import refuse_unsafe
from warren.components.regions.region import RegionResources
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rules.primary_links import resolve_primary
from warren.components.settings.rules.unsafe import find_unsafe
from warren.components.settings.rules.warnings import list_warnings
from warren.components.shared.argument_names import use_wording


@dataclass(frozen=True)
class SettingsChange:
    """The settings of a stack file without a component's declarations, and with them."""

    before: Settings
    after: Settings


def check_by_stack_rules(changes: Iterable[SettingsChange], parser: StackArguments) -> list[str]:
    """Refuses the unsafe declarations of a component, and returns its warnings.

    Raises:
        ArgumentError: a declaration is unsafe, and the update is no failover.
    """
    warnings: list[str] = []
    for change in changes:
        with use_wording(parser.wording):
            known = [*find_unsafe(change.before), *_list_warnings(change.before)]
            unsafe = [finding for finding in find_unsafe(change.after) if finding not in known]
            warnings += (text for text in _list_warnings(change.after) if text not in known)
        refuse_unsafe(unsafe, parser.refuse_paths)
    return list(dict.fromkeys(warnings))


def _list_warnings(settings: Settings) -> list[str]:
    """A `Failover` compares `synchronous` with all vhosts, once the program has ended."""
    dr = settings.dr.model_copy(update={"synchronous": None})
    return list_warnings(settings.model_copy(update={"dr": dr}))


def list_vhost_changes(
    topology: Topology, vhost: str, clusters: Iterable[str], regions: Mapping[str, RegionResources]
) -> list[SettingsChange]:
    """Returns what a vhost changes in its clusters' settings, with the roles of each `Failover` among them.

    Args:
        topology: also has the other vhosts that its shovels and upstreams name.
        regions: those of the clusters that are in this program.
    """
    specs = {name: ExistingRegion(cloud="existing", context=name) for name in clusters}
    plain = Settings.model_validate(describe_clusters(specs))
    local = {name: region.settings.regions[name] for name, region in regions.items()}
    stacks = {
        frozenset(region.settings.dr.voters): region.settings
        for region in regions.values()
        if region.settings.dr.replicates_queues
    }
    others = {name: one for name, one in topology.vhosts.items() if name != vhost}
    if others:
        plain = plain.model_copy(update={"topology": Topology(vhosts=others, users={})})
    changes: list[SettingsChange] = []
    for stack in list(stacks.values()) or [plain]:
        keys = {
            "regions": {**specs, **stack.regions, **local},
            "dr": stack.dr,
        }
        before = plain.model_copy(update=keys)
        # With a cluster of another stack, no rule has read the topology yet.
        after = resolve_primary(before.model_copy(update={"topology": topology}))
        changes.append(SettingsChange(resolve_primary(before), after))
    return changes
