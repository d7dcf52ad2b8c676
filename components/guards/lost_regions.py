"""Keeps Pulumi out of the clusters of lost regions, and lets it change everything else.

Such a region's Kubernetes provider gets a context that does not exist, so it connects to nothing, and
`skip_update_unreachable`, so it reports existing objects as unchanged. It can't create, update or delete one.
So a new or unfinished object gets a placeholder, and one that the program no longer has stays registered.
The same holds for those of the user's objects that have the region's `resource_options()`.
"""

from __future__ import annotations

import re
import shlex
import sys
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field

import pulumi

from warren.components.guards.stand_in_provider import find_replaced_provider
from warren.components.hold.held_resources import leave_out
from warren.components.hold.registrations import get_registrations
from warren.components.shared.engine_protocol import ALL_PROPERTIES, LOST_CONTEXT
from warren.components.shared.inputs import drop_dependencies
from warren.components.shared.kubernetes.workload import INSTANCE
from warren.components.shared.providers import replace_provider
from warren.components.shared.sdk_internals import (
    get_run_values,
    is_registered,
    wait_for_registrations,
)
from warren.components.state.application_objects import CHART, has_own_alias
from warren.components.state.claims import get_claims
from warren.components.state.deployed import DeployedState
from warren.components.state.former_parents import FormerParents
from warren.components.state.ownership import STAND_IN
from warren.components.state.placeholders import (
    ABSENT,
    UNSETTLED,
    Placeholder,
    describe_application_placeholder,
    describe_placeholder,
    is_postponed,
    read_placeholder,
)
from warren.components.state.resources import (
    BROKERS,
    PROVIDER,
    STATEFUL_SET,
    ResourceKey,
    Urn,
    read_instance,
)

_Args = pulumi.ResourceTransformationArgs
_Result = pulumi.ResourceTransformationResult


@dataclass
class SeenObjects:
    """What the program has done so far with lost regions and with the user's objects.

    Attributes:
        regions: the lost regions, by their providers.
        prepared: the user's resources that have a cluster's options.
        unprepared: the type and name of each other one, with its provider.
        claimed: the URNs of the deployed objects that those resources stand for.
        rendered: the regions whose prepared charts may have made a deployed object, by its URN.
        left_out: the user's resources that a lost region has left out, and their descendants.
        kept: what warren has registered in the program's place, by URN.
    """

    regions: dict[pulumi.Resource | None, LostRegion] = field(default_factory=dict)
    prepared: set[pulumi.Resource] = field(default_factory=set[pulumi.Resource])
    unprepared: list[tuple[tuple[str, str], pulumi.Resource | None]] = field(default_factory=list)
    claimed: set[str] = field(default_factory=set[str])
    rendered: dict[str, set[str]] = field(default_factory=dict[str, set[str]])
    left_out: set[pulumi.Resource] = field(default_factory=set[pulumi.Resource])
    kept: dict[str, pulumi.Resource] = field(default_factory=dict)
    is_watching: bool = False

    def is_unseen(self, urn: str) -> bool:
        return not (urn in self.claimed or urn in self.rendered or urn in self.kept)


def get_seen_objects() -> SeenObjects:
    return get_run_values().setdefault("seen_objects", SeenObjects())


@dataclass
class Place:
    """A region's Kubernetes cluster.

    Attributes:
        name: the region's name in the state.
        instance: its `cluster_name`.
        provider: that of warren's objects there; None for the default provider.
    """

    name: str
    instance: str
    provider: pulumi.ProviderResource | None = None

    def has_object(self, urn: str, state: DeployedState) -> bool:
        """Returns whether a deployed object is known to lie here: warren's by label, others by provider."""
        item = state.find_application_object(urn)
        if item is None:
            return read_instance(state.outputs.get(urn)) == self.instance
        brokers = ResourceKey((BROKERS, STATEFUL_SET), self.name)
        given = getattr(find_replaced_provider(self.provider), "pulumi_resource_name", "")
        deployed = _list_given_providers(brokers, state) if brokers in state.objects else []
        names = {given, f"{self.name}{STAND_IN}", self.instance, *deployed}
        return not names.isdisjoint(
            {item.provider, re.sub(r"^default(_\d.*)?$", "", item.provider)}
        )

    def claim_object(self, args: _Args, state: DeployedState) -> str | None:
        """Returns the URN in the state of a resource of the user's; None if it seems new."""
        matches = state.others.list_matches(args)
        if CHART.fullmatch(args.type_):
            # A namesake may lie in another cluster, and only a chart's objects tell where the chart is.
            below = state.others.list_of_type(args.type_)
            here = {urn.types[:-1] for urn in below if self.has_object(str(urn), state)}
            matches = [
                urn for urn in matches if state.unfinished.failure or Urn.parse(urn).types in here
            ]
            matches = matches if len(matches) == 1 else []
        found = min(matches, key=lambda urn: not self.has_object(urn, state), default=None)
        get_seen_objects().claimed.update([found] if found else ())
        return found

    def claim_children(self, chart: _Args, urn: str | None, state: DeployedState) -> None:
        """Records the deployed objects of a chart, for which `claim_object` has returned `urn`."""
        children = state.others.list_children(chart)
        if urn and not state.unfinished.failure:
            # A chart in another cluster may have the same prefix.
            children = [child for child in children if self.has_object(child, state)]
        # The prefix may be empty or an Output, and the objects may have a second provider for this cluster.
        charts = [urn] if urn else state.others.list_matches(chart)
        children += [item.urn for item in state.application_objects if item.parent in charts]
        for child in children:
            get_seen_objects().rendered.setdefault(child, set()).add(self.name)

    def is_surely_new(self, args: _Args, state: DeployedState) -> bool:
        """Returns False if an alias, also a parent's, may lead to an object that `claim_object` misses."""
        urns = map(str, state.others.list_of_type(args.type_))
        is_possible = any(state.unfinished.failure or self.has_object(urn, state) for urn in urns)
        return not (is_possible and (args.opts.parent or has_own_alias(args)))

    def leave_out(self, args: _Args) -> _Result:
        """Registers nothing for a resource, whose outputs are then unknown. Its children stay here."""
        result = leave_out(args)
        return _Result(result.props, replace_provider(args.opts.merge(result.opts), self.provider))


@dataclass
class LostRegion(Place):
    """A region of `dr.lost`.

    Attributes:
        is_given_up: whether its loss is accepted, so that the state forgets its objects.
        keeps_rest: whether the program has an end, at which the user's unregistered objects are kept.
    """

    is_given_up: bool = False
    keeps_rest: bool = False

    def __post_init__(self) -> None:
        self._parents = FormerParents(f"(kept in {self.name})")

    def describe_object(
        self, type_: str, name: str, urn: str | None, state: DeployedState
    ) -> Placeholder | None:
        """Returns an object's placeholder; None if the provider can skip it. A new object has no URN."""
        if urn is None:
            # The label tells a failover that no survivor has missed the object. A region that was never
            # deployed gets none, and so still counts as new.
            labels = {INSTANCE: self.instance} if self.instance in state.instances else {}
            metadata = {"name": name, "labels": labels}
            return describe_placeholder(type_, {"metadata": metadata}, ABSENT)
        is_own = urn in state.outputs
        outputs = state.outputs[urn] if is_own else state.others.read_outputs(urn)
        item = state.find_application_object(urn)
        is_absent = self.is_given_up or (item and urn in state.unfinished.deleted)
        kind = ABSENT if is_absent else read_placeholder(outputs)
        if kind is None and not (urn in state.unfinished.unsettled or (item and item.is_read)):
            return None
        if is_own:
            return describe_placeholder(type_, outputs, kind or UNSETTLED)
        return describe_application_placeholder(type_, outputs, kind, item)

    def skip_resource(self, args: _Args, urn: str | None, state: DeployedState) -> _Result:
        """Returns how an object or a chart of the user's is registered. A new one has unknown outputs."""
        seen = get_seen_objects()
        is_chart = bool(CHART.fullmatch(args.type_))
        is_kept = self.keeps_rest and (
            not state.unfinished.failure or state.others.list_children(args)
        )
        if is_chart and not is_kept and state.others.list_of_type(args.type_):
            # Unless Pulumi renders the chart, it deletes the objects that warren can't tell.
            given = find_replaced_provider(self.provider)
            return _Result(args.props, replace_provider(args.opts, given))
        if urn is None:
            if is_kept or self.is_surely_new(args, state):
                seen.left_out.add(args.resource)
                return self.leave_out(args)
        elif (
            is_chart
            or urn in seen.kept
            or args.resource in seen.left_out  # its URN would lack the type of that parent
            or self.describe_object(args.type_, args.name, urn, state)
        ):
            # With the option `urn`, the SDK looks the kept resource up once the properties are known.
            options = self.leave_out(args).opts.merge(pulumi.ResourceOptions(urn=urn))
            after = {"kept_urn": drop_dependencies(self.keep_resource(urn, state).urn)}
            if is_chart:
                return _Result(after, options)
            # Some CLIs give a placeholder no outputs. The SDK then takes the look-up's properties.
            _, deployed = self.describe_object(args.type_, args.name, urn, state) or (None, {})
            return _Result({**args.props, **deployed, **after}, options)
        skipping = args.opts.merge(build_skipping_options())
        return _Result(args.props, replace_provider(skipping, self.provider))

    def keep_resource(self, text: str, state: DeployedState) -> pulumi.Resource:
        """Registers a deployed object or chart as it is, once."""
        kept = get_seen_objects().kept
        if text in kept:
            return kept[text]
        urn = Urn.parse(text)
        type_ = urn.types[-1]
        options = build_skipping_options()
        options.parent = self._parents.create_parent(urn.types[:-1])
        if CHART.fullmatch(type_):
            return kept.setdefault(text, pulumi.ComponentResource(type_, urn.name, None, options))
        options.provider = self.provider
        options.id, properties = self.describe_object(type_, urn.name, text, state) or (None, {})
        if item := state.find_application_object(text):
            options.protect, options.retain_on_delete = item.protect, item.retain_on_delete
        return kept.setdefault(text, pulumi.CustomResource(type_, urn.name, properties, options))

    def keep_own_objects(self, urns: Collection[str], state: DeployedState) -> None:
        """Keeps those of these objects of warren's that lie here, and that the program no longer has."""
        for urn in urns:
            is_removed = Urn.parse(urn).short_key not in get_registrations().resources
            if is_removed and self.has_object(urn, state) and not is_postponed(state.outputs[urn]):
                self.keep_resource(urn, state)

    async def keep_all_objects(self, state: DeployedState) -> None:
        """Also keeps the user's objects that nobody has registered."""
        await wait_for_registrations()
        self.keep_own_objects(state.outputs, state)
        seen = get_seen_objects()
        for urn in state.others.readers:
            is_here = self.name in seen.rendered.get(urn, ()) or self.has_object(urn, state)
            if is_here and urn not in seen.claimed and not await is_registered(urn):
                self.keep_resource(urn, state)


def find_lost_region(provider: pulumi.ProviderResource | None) -> LostRegion | None:
    return get_seen_objects().regions.get(provider)


def leads_to_lost_cluster(
    provider: pulumi.ProviderResource | None, state: DeployedState, lost: Collection[str]
) -> bool:
    """Returns whether lost brokers were given this provider, such as that of a cloud's `Cluster`."""
    if not lost or provider is None or not hasattr(provider, "pulumi_resource_name"):
        return False
    regions = {
        key.name
        for key in state.objects
        if key.types == (BROKERS, STATEFUL_SET)
        and provider.pulumi_resource_name in _list_given_providers(key, state)
    }
    # A cluster that also has surviving brokers is not lost.
    return bool(regions) and regions <= {*lost}


def _list_given_providers(brokers: ResourceKey, state: DeployedState) -> list[str]:
    record = state.records.get(state.objects[brokers])
    if record is None:
        return [brokers.name]
    if not record.provider.endswith(STAND_IN):
        return [record.provider]
    # A stand-in depends on the provider that it replaces.
    return [
        given.name
        for key, urn in state.objects.items()
        if (key.type, key.name) == (PROVIDER, record.provider)
        for given in map(Urn.parse, state.records[urn].dependencies)
        if given.types[-1] == PROVIDER
    ]


def build_skipping_options() -> pulumi.ResourceOptions:
    """Returns the options of a lost region's object. Without them, the provider finds differences."""
    return pulumi.ResourceOptions(ignore_changes=[ALL_PROPERTIES])


class LostRegions:
    """The lost regions of one guard.

    Attributes:
        providers: their Kubernetes providers so far, by the regions' names in the state.
    """

    def __init__(self, regions: Sequence[LostRegion], state: DeployedState) -> None:
        self._regions = {region.name: region for region in regions}
        self._state = state
        self.providers: dict[str, pulumi.ProviderResource] = {}

    def disconnect_provider(
        self, args: pulumi.ResourceTransformationArgs
    ) -> pulumi.ResourceTransformationResult | None:
        """Returns how a lost region's Kubernetes provider is registered; None for any other resource."""
        region = self._regions.get(args.name.removesuffix(STAND_IN))
        if (
            args.type_ != PROVIDER
            or region is None
            or not isinstance(args.resource, pulumi.ProviderResource)
        ):
            return None
        self.providers[region.name] = args.resource
        region.provider = args.resource
        get_seen_objects().regions[args.resource] = region
        skipping = {"context": LOST_CONTEXT, "skip_update_unreachable": "true"}
        return pulumi.ResourceTransformationResult({**args.props, **skipping}, args.opts)

    def list_warnings(self) -> Iterator[str]:
        """Yields what the update does with each region, and what may fail it nevertheless."""
        unfinished = self._state.unfinished
        for name in self.providers:
            yield (
                f"{name} is lost for good (accept_loss), so the state forgets its Kubernetes objects. "
                f"The next update can remove {name}, or fill an empty cluster"
                if self._regions[name].is_given_up
                else f"{name} is lost, so its Kubernetes objects are skipped. Pulumi's warnings that its "
                "cluster is unreachable, and to set up the provider, need no action"
            )
            if unfinished.failure:
                yield (
                    f"`pulumi stack export` has failed: {unfinished.failure}. If this update fails at an "
                    f"object of {name}, put the backend's variables into the program's own environment"
                )
            old = (urn for urn in self._state.outputs if urn in unfinished.deletions)
            if replaced := [urn for urn in old if self._regions[name].has_object(urn, self._state)]:
                flags = " ".join(f"--exclude {shlex.quote(urn)}" for urn in replaced)
                yield (
                    f"An earlier update has left old objects to be deleted in {name}. Pulumi tries that "
                    f"last, and fails. Until {name} is back, add to `pulumi up`: {flags}"
                )

    def keep_removed(self, own: Collection[str]) -> None:
        """Registers the objects in the lost regions that the program no longer has.

        Args:
            own: the URNs of the guard's component. Only the program's end shows which vhosts and links stay.
        """
        regions = [self._regions[name] for name in self.providers]

        def end_program() -> None:
            if sys.exception() is None and get_claims().refusal is None:
                pulumi.Output.from_input(
                    [region.keep_all_objects(self._state) for region in regions]
                )

        has_end = bool(regions) and get_claims().call_at_end(end_program)
        for region in regions:
            region.keeps_rest = has_end
            if not has_end:
                region.keep_own_objects(own, self._state)
