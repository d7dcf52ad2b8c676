"""Keeps Pulumi away from the user's own objects in a lost cluster, where the user asks for that.

Pulumi checks one resource after another, so a single object whose provider dials a lost cluster holds up the
promotion. With `resource_options()`, an object is treated as warren's own are in `lost_regions.py`.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Sequence
from dataclasses import dataclass, field

import pulumi

from warren.components.guards.adoption import adopt_application_object
from warren.components.guards.lost_regions import (
    LostRegion,
    build_skipping_options,
    find_lost_region,
    leads_to_lost_cluster,
)
from warren.components.guards.stand_in_provider import find_replaced_provider
from warren.components.hold.held_resources import leave_out
from warren.components.hold.outage import get_outage
from warren.components.shared import sdk_internals
from warren.components.shared.providers import find_provider_in_options
from warren.components.state.application_objects import ApplicationObject
from warren.components.state.claims import get_claims
from warren.components.state.deployed import DeployedState, get_known_state, read_state_once
from warren.components.state.former_parents import FormerParents
from warren.components.state.ownership import STAND_IN, is_own_registration
from warren.components.state.placeholders import (
    ABSENT,
    UNSETTLED,
    Placeholder,
    describe_placeholder,
    read_placeholder,
)
from warren.components.state.resources import Urn, read_property

_Args = pulumi.ResourceTransformationArgs
_Result = pulumi.ResourceTransformationResult
_Name = tuple[str, str]
"""An object's type and name."""

_BUILT_BY_PROVIDER = re.compile(r"kubernetes:(helm\.sh/v4|yaml/v2|kustomize/v2):\w+")
"""The components whose children the provider makes, which it can't without its cluster."""
_NAMED = 6


@dataclass
class _Seen:
    """What the program has done so far.

    Attributes:
        prepared: the resources that have a cluster's options.
        others: the user's other Kubernetes resources, each with its provider.
        claimed: the URNs of the deployed objects that `prepared` stand for.
    """

    prepared: set[pulumi.Resource] = field(default_factory=set[pulumi.Resource])
    others: list[tuple[_Name, pulumi.ProviderResource | None]] = field(default_factory=list)
    claimed: set[str] = field(default_factory=set[str])
    is_watching: bool = False


class ApplicationObjects:
    """The user's objects in the Kubernetes cluster of one region.

    Args:
        name: the region's name in the state.
        instance: its `cluster_name`.
        provider: that of warren's objects there; None for the default provider.
        after: what those objects wait for.
    """

    def __init__(
        self,
        name: str,
        instance: str,
        provider: pulumi.ProviderResource | None,
        after: Sequence[pulumi.Resource],
    ) -> None:
        self._name = name
        self._instance = instance
        self._provider = provider
        self._given = find_replaced_provider(provider)
        self._after = list(after)
        self._lost = find_lost_region(provider)
        self._must_warn = False
        get_claims().call_at_end(self._end_program)

    def build_options(self) -> pulumi.ResourceOptions:
        return pulumi.ResourceOptions(
            provider=self._provider,
            depends_on=self._after or None,
            transformations=[self._transform],
        )

    def warn_of_unprepared(self) -> None:
        """Arranges for a warning of the objects there that lack the options."""
        self._must_warn = True
        seen = _get_seen()
        if (
            not seen.is_watching
            and sdk_internals.has_engine()
            and sdk_internals.has_stack_resource()
        ):
            seen.is_watching = True
            sdk_internals.watch_resources(_record_other)

    def _transform(self, args: _Args) -> _Result | None:
        seen = _get_seen()
        is_here = find_provider_in_options(args.opts, "kubernetes") is self._provider
        if not (is_here and _is_users_object(args)) or args.resource in seen.prepared:
            return None
        seen.prepared.add(args.resource)
        state = read_state_once()
        if state is None or state.skips_lost:
            return None
        if isinstance(args.resource, pulumi.ComponentResource):
            if self._lost:
                return leave_out(args)  # its children are kept like removed objects
            seen.claimed.update(_list_children(args, state))
            return None
        return self._transform_object(args, state)

    def _transform_object(self, args: _Args, state: DeployedState) -> _Result | None:
        deployed = _find_deployed(args, state)
        _get_seen().claimed.update([deployed.urn] if deployed else ())
        if self._lost is None:
            return deployed and adopt_application_object(
                args, deployed, self._instance, self._provider, state
            )
        placeholder = _describe_placeholder(args, deployed, self._lost, state)
        if placeholder is None:
            return _Result(args.props, args.opts.merge(build_skipping_options()))
        id_, properties = placeholder
        read = pulumi.ResourceOptions(parent=args.opts.parent, provider=self._provider, id=id_)
        return _Result({**dict.fromkeys(args.props), **properties}, read)

    def _end_program(self) -> None:
        if sys.exception() is None and get_claims().refusal is None:
            pulumi.Output.from_input(self._check_rest())

    async def _check_rest(self) -> None:
        """Warns of the objects without the options, and keeps those that the program no longer has."""
        seen = _get_seen()
        state = get_known_state()
        unprepared = [name for name, provider in seen.others if provider is self._given]
        unclaimed = [
            item
            for item in (() if state.skips_lost else state.application_objects)
            if self._is_here(item)
            and item.urn not in seen.claimed
            and _name_object(item) not in unprepared
        ]
        keeps = bool(seen.prepared) and self._is_cluster_lost(state)
        removed: list[ApplicationObject] = []
        if unclaimed and (keeps or self._must_warn):
            await sdk_internals.wait_for_registrations()
            for item in unclaimed:
                if item.urn in seen.claimed:
                    continue  # an `apply` has made it meanwhile
                if await sdk_internals.is_registered(item.urn):
                    unprepared.append(_name_object(item))
                else:
                    removed.append(item)
        if unprepared and self._must_warn:
            pulumi.log.warn(self._describe_unprepared(unprepared))
        if keeps and self._lost:
            self._keep_objects(removed, self._lost, state)

    def _is_here(self, item: ApplicationObject) -> bool:
        if self._given is None:
            is_given = item.provider.startswith("default")
        else:
            is_given = item.provider == getattr(self._given, "pulumi_resource_name", None)
        return is_given or item.provider in (f"{self._name}{STAND_IN}", self._instance)

    def _is_cluster_lost(self, state: DeployedState) -> bool:
        """A cluster that also has surviving brokers is not lost."""
        is_shared = self._given and not leads_to_lost_cluster(self._given, state, get_outage().lost)
        return self._lost is not None and not is_shared

    def _keep_objects(
        self, removed: Sequence[ApplicationObject], lost: LostRegion, state: DeployedState
    ) -> None:
        parents = FormerParents(f"(your objects in {self._name})")
        for item in removed:
            kind = _choose_placeholder(item, lost, state)
            if item.is_read and kind != UNSETTLED:
                continue
            urn = Urn.parse(item.urn)
            options = pulumi.ResourceOptions(
                parent=parents.create_parent(urn.types[:-1]),
                provider=self._provider,
                protect=item.protect,
                retain_on_delete=item.retain_on_delete,
                id=item.id if kind else None,
            )
            properties = describe_placeholder(urn.types[-1], item.outputs, kind)[1] if kind else {}
            pulumi.CustomResource(
                urn.types[-1], urn.name, properties, options.merge(build_skipping_options())
            )

    def _describe_unprepared(self, objects: Sequence[_Name]) -> str:
        names = [f"{type_.rpartition(':')[2]} {name}" for type_, name in objects]
        rest = f" and {len(names) - _NAMED} more" if len(names) > _NAMED else ""
        return (
            f"While {self._name} is lost, these objects of yours there delay a failover by a minute or more, "
            f"and fail it if they change: {', '.join(names[:_NAMED])}{rest}. Give them "
            f"opts=CLUSTER.resource_options() of the RabbitMQCluster {self._name}, which replaces nothing"
        )


def _get_seen() -> _Seen:
    return sdk_internals.get_run_values().setdefault("application_objects", _Seen())


def _record_other(args: _Args) -> None:
    """A resource's own transformations, and its parents', come before the stack's."""
    seen = _get_seen()
    if _is_users_object(args) and args.resource not in seen.prepared:
        provider = find_provider_in_options(args.opts, "kubernetes")
        seen.others.append(((args.type_, args.name), provider))


def _is_users_object(args: _Args) -> bool:
    if not args.type_.startswith("kubernetes:") or args.opts.urn is not None:
        return False
    if isinstance(args.resource, pulumi.ComponentResource):
        return bool(_BUILT_BY_PROVIDER.fullmatch(args.type_))
    return args.opts.id is None and not is_own_registration(args)


def _name_object(item: ApplicationObject) -> _Name:
    urn = Urn.parse(item.urn)
    return urn.types[-1], urn.name


def _list_children(args: _Args, state: DeployedState) -> list[str]:
    """The provider names a component's children after the component."""
    urns = (Urn.parse(item.urn) for item in state.application_objects)
    return [
        str(urn) for urn in urns if args.type_ in urn.types[:-1] and urn.name.startswith(args.name)
    ]


def _find_deployed(args: _Args, state: DeployedState) -> ApplicationObject | None:
    """Prefers an object whose parent has the same type. With an alias, its parent may have had any."""
    aliases = args.opts.aliases or ()
    names = [args.name, *(getattr(alias, "name", None) for alias in aliases)]
    parent = args.opts.parent
    parents = () if parent is None else (parent.pulumi_resource_type,)
    found = [
        item
        for name in names
        for item in state.application_objects
        if _name_object(item) == (args.type_, name)
    ]
    same = (item for item in found if Urn.parse(item.urn).types[-2:-1] == parents)
    # The SDK gives each object aliases for its kind's former API versions.
    has_moved = any(getattr(alias, "type_", None) in (None, ...) for alias in aliases)
    return next(same, found[0] if found and has_moved else None)


def _choose_placeholder(
    item: ApplicationObject, lost: LostRegion, state: DeployedState
) -> str | None:
    """Returns the kind of an object's placeholder; None if the provider can skip the object."""
    if lost.is_given_up or item.urn in state.unfinished.deleted:
        return ABSENT
    return read_placeholder(item.outputs) or (
        UNSETTLED if item.urn in state.unfinished.unsettled else None
    )


def _describe_placeholder(
    args: _Args, deployed: ApplicationObject | None, lost: LostRegion, state: DeployedState
) -> Placeholder | None:
    if deployed is not None:
        kind = _choose_placeholder(deployed, lost, state)
        return (
            (deployed.id, describe_placeholder(args.type_, deployed.outputs, kind)[1])
            if kind
            else None
        )
    if state.unfinished.failure:
        return None  # without the export, a new object looks like a deployed one
    name = read_property(args.props, "metadata", "name") or args.name
    return describe_placeholder(args.type_, {"metadata": {"name": name}}, ABSENT)
