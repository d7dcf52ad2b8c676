"""What the program has registered so far, by which a failover tells new and removed resources."""

from __future__ import annotations

from dataclasses import dataclass, field

import pulumi

from warren.components.hold.purposes import Purpose, list_purpose_options
from warren.components.shared.providers import find_provider_in_options
from warren.components.shared.sdk_internals import get_run_values, list_aliases
from warren.components.state.deployed import DeployedState
from warren.components.state.identity import get_identities
from warren.components.state.ownership import is_public_type
from warren.components.state.resources import ResourceKey


@dataclass
class Registrations:
    """warren's resources in this run.

    Attributes:
        types: those of each resource and of its parents among warren's resources, the outermost first.
        purposes: those of each resource, with those of its parents.
        resources: the providers' resources by their short keys, and by those of their aliases.
        providers: the providers that they have, by package and name.
        renamed: the types of components that this update renames together with their children. Only the
            engine knows which deployed resource such a child is.
    """

    types: dict[pulumi.Resource, tuple[str, ...]] = field(default_factory=dict)
    purposes: dict[pulumi.Resource, Purpose] = field(default_factory=dict)
    resources: dict[ResourceKey, pulumi.Resource] = field(default_factory=dict)
    providers: dict[tuple[str, str], pulumi.ProviderResource] = field(default_factory=dict)
    renamed: set[str] = field(default_factory=set[str])

    def add_resource(
        self, args: pulumi.ResourceTransformationArgs, state: DeployedState
    ) -> ResourceKey | None:
        """Records a resource. Returns its short key in the state; None for a component or a provider."""
        parent = args.opts.parent
        above = self.types.get(parent, ()) if parent else ()
        self.types[args.resource] = (*above, args.type_)
        purposes = self.purposes.get(parent, Purpose.NONE) if parent else Purpose.NONE
        for option in list_purpose_options(args.opts):
            purposes |= option.purpose
        self.purposes[args.resource] = purposes
        if isinstance(args.resource, pulumi.ProviderResource):
            self.providers[args.type_.rpartition(":")[2], args.name] = args.resource
            return None
        if parent is None or isinstance(args.resource, pulumi.ComponentResource):
            if _is_renamed(args, state):
                self.renamed.add(args.type_)
            return None
        package = args.type_.partition(":")[0]
        if provider := find_provider_in_options(args.opts, package):
            self.providers[package, getattr(provider, "pulumi_resource_name", "")] = provider
        former = [getattr(alias, "name", None) for alias in args.opts.aliases or ()]
        keys = [
            ResourceKey((parent.pulumi_resource_type, args.type_), name)
            for name in (args.name, *former)
            if isinstance(name, str)
        ]
        self.resources.update(dict.fromkeys(keys, args.resource))
        return next((key for key in keys if key in state.objects), keys[0])


def get_registrations() -> Registrations:
    return get_run_values().setdefault("registrations", Registrations())


def _is_renamed(args: pulumi.ResourceTransformationArgs, state: DeployedState) -> bool:
    """A component with an `Identity` keeps its children's names."""
    if not is_public_type(args.type_) or (args.type_, args.name) in get_identities().latest:
        return False
    parent = args.opts.parent
    has_alias = bool(args.opts.aliases or (parent and list_aliases(parent)))
    return has_alias and not any(
        (key.type, key.name) == (args.type_, args.name) for key in state.objects
    )
