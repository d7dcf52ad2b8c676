"""Keeps the resources that the program no longer has through a failover."""

from __future__ import annotations

import graphlib
import re
from collections.abc import Collection

import pulumi

from warren.components.hold.held_resources import is_unsettled
from warren.components.hold.outage import get_outage
from warren.components.hold.registrations import get_registrations
from warren.components.shared.engine_protocol import ALL_PROPERTIES
from warren.components.state.deployed import DeployedState
from warren.components.state.former_parents import FormerParents
from warren.components.state.ownership import is_public_type
from warren.components.state.placeholders import is_postponed
from warren.components.state.resources import AUTHORITY, PROMOTION, Urn, read_instance

_DEFAULT_PROVIDER = re.compile(r"|default(?:_(\d+_\d+_\d+).*)?")


def list_removed(state: DeployedState, urns: Collection[str]) -> list[str]:
    """Returns those of these resources that the program has not registered so far, and a failover keeps."""
    outage = get_outage()
    lost = {state.find_instance(name) for name in outage.lost} - {None}
    return [
        text
        for text in urns
        if _can_keep(text, state)
        and read_instance(state.outputs[text]) not in lost
        and PROMOTION not in Urn.parse(text).types
    ]


def _can_keep(text: str, state: DeployedState) -> bool:
    urn = Urn.parse(text)
    registrations = get_registrations()
    record = state.records.get(text)
    if record is None or urn.short_key in registrations.resources:
        return False
    is_watched = any(is_public_type(type_) for type_ in urn.types) and AUTHORITY not in urn.types
    package = urn.types[-1].partition(":")[0]
    has_provider = (package, record.provider) in registrations.providers or bool(
        _DEFAULT_PROVIDER.fullmatch(record.provider)
    )
    return (
        is_watched
        and has_provider
        and package != "pulumi"
        and registrations.renamed.isdisjoint(urn.types)
        and not is_unsettled(urn.short_key, state)
        and not is_postponed(state.outputs[text])
    )


def keep_removed(state: DeployedState, urns: Collection[str], name: str) -> None:
    """Registers them with the options by which the next update deletes them. `name` is for their parents."""
    registrations = get_registrations()
    parents = FormerParents(name)
    removed = {text: state.records[text].dependencies for text in list_removed(state, urns)}
    for text in graphlib.TopologicalSorter(removed).static_order():
        if text not in removed:
            continue
        urn = Urn.parse(text)
        record = state.records[text]
        needed = (Urn.parse(other).short_key for other in record.dependencies)
        default = _DEFAULT_PROVIDER.fullmatch(record.provider)
        package = urn.types[-1].partition(":")[0]
        options = pulumi.ResourceOptions(
            parent=parents.create_parent(urn.types[:-1]),
            provider=registrations.providers.get((package, record.provider)),
            version=default[1].replace("_", ".") if default and default[1] else None,
            depends_on=list(filter(None, map(registrations.resources.get, needed))),
            protect=record.protect,
            retain_on_delete=record.retain_on_delete,
            ignore_changes=[ALL_PROPERTIES],
        )
        kept = pulumi.CustomResource(urn.types[-1], urn.name, {}, options)
        registrations.resources[urn.short_key] = kept
