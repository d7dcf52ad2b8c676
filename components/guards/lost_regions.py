"""Keeps Pulumi out of the clusters of lost regions, and lets it change everything else.

Such a region's Kubernetes provider gets a context that does not exist, so it connects to nothing, and
`skip_update_unreachable`, so it reports existing objects as unchanged. It can't create, update or delete one.
So a new or unfinished object gets a placeholder, and one that the program no longer has stays registered.
"""

from __future__ import annotations

import shlex
import sys
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from weakref import WeakKeyDictionary

import pulumi

from warren.components.hold.registrations import get_registrations
from warren.components.shared.engine_protocol import ALL_PROPERTIES, LOST_CONTEXT
from warren.components.shared.sdk_internals import wait_for_registrations
from warren.components.state.claims import get_claims
from warren.components.state.deployed import DeployedState
from warren.components.state.former_parents import FormerParents
from warren.components.state.ownership import STAND_IN
from warren.components.state.placeholders import (
    ABSENT,
    UNSETTLED,
    Placeholder,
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


@dataclass(frozen=True)
class LostRegion:
    """A region of `dr.lost`.

    Attributes:
        name: its name in the state.
        instance: its `cluster_name`.
        is_given_up: whether its loss is accepted, so that the state forgets its objects.
    """

    name: str
    instance: str
    is_given_up: bool

    def describe_object(
        self, type_: str, name: str, urn: str | None, state: DeployedState
    ) -> Placeholder | None:
        """Returns an object's placeholder; None if the provider can skip it. A new object has no URN."""
        if urn is None:
            return describe_placeholder(type_, {"metadata": {"name": name}}, ABSENT)
        outputs = state.outputs[urn]
        kind = ABSENT if self.is_given_up else read_placeholder(outputs)
        if kind is None and urn not in state.unfinished.unsettled:
            return None
        return describe_placeholder(type_, outputs, kind or UNSETTLED)


_regions: WeakKeyDictionary[pulumi.Resource, LostRegion] = WeakKeyDictionary()


def find_lost_region(provider: pulumi.ProviderResource | None) -> LostRegion | None:
    return None if provider is None else _regions.get(provider)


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
        _regions[args.resource] = region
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
            if replaced := [urn for urn in self._list_objects(name) if urn in unfinished.deletions]:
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

        async def keep_additions() -> None:
            await wait_for_registrations()
            self._keep_objects(self._state.outputs)

        def end_program() -> None:
            if sys.exception() is None and get_claims().refusal is None:
                pulumi.Output.from_input(keep_additions())

        if self.providers and not get_claims().call_at_end(end_program):
            self._keep_objects(own)

    def _list_objects(self, name: str) -> list[str]:
        instance = self._regions[name].instance
        return [
            urn
            for urn, outputs in self._state.outputs.items()
            if read_instance(outputs) == instance
        ]

    def _keep_objects(self, urns: Collection[str]) -> None:
        for name, provider in self.providers.items():
            parents = FormerParents(f"(removed from {name})")
            for text in self._list_objects(name):
                urn = Urn.parse(text)
                is_removed = text in urns and urn.short_key not in get_registrations().resources
                if not is_removed or is_postponed(self._state.outputs[text]):
                    continue
                placeholder = self._regions[name].describe_object(
                    urn.types[-1], urn.name, text, self._state
                )
                id_, properties = placeholder or (None, {})
                parent = parents.create_parent(urn.types[:-1])
                options = pulumi.ResourceOptions(parent=parent, provider=provider, id=id_)
                pulumi.CustomResource(
                    urn.types[-1], urn.name, properties, options.merge(build_skipping_options())
                )
