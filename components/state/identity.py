"""Finds a component in the stack's state, also after a rename or a move.

A component's first name is in RabbitMQ's `cluster_name`, in selectors, certificates and the names of queues.
So a renamed component goes on using that name for all its children, and records it in its outputs.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import pulumi

from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.shared.engine_protocol import SAFEGUARD
from warren.components.shared.sdk_internals import get_run_values, has_stack_resource
from warren.components.state.aliases import list_former_names, read_parent_type
from warren.components.state.claims import RefusedError, get_claims
from warren.components.state.deployed import DeployedState, read_state_once
from warren.components.state.ownership import is_own_registration, is_public_type
from warren.components.state.resources import Urn

FIRST_NAME = "first_name"
"""The output of a renamed component with the name that it was first deployed under."""

UNCHECKED = "unchecked"
"""The output of a safeguard whose component was created after the program's end, as in an `apply`: the names
of the component's resources. The check at the program's end can't know whether those are still wanted."""

_Types = tuple[str, ...]


@dataclass(eq=False)
class Identity:
    """A component, and what the stack's state has of it.

    Attributes:
        name: the name that its children and its objects in RabbitMQ are named after.
        given_name: its name in the program.
        places: the types, from its outermost parent's to its own, under which its children may be deployed.
        urns: the URNs that it has in the state; none if it is new.
    """

    name: str
    given_name: str
    places: Sequence[_Types] = ()
    urns: Sequence[Urn] = ()
    _state: DeployedState | None = None
    _is_moved: bool = False
    _resources: list[pulumi.Resource] = field(default_factory=list[pulumi.Resource])
    _types: dict[int, _Types] = field(default_factory=dict[int, _Types])

    @property
    def outputs(self) -> dict[str, str]:
        """What the component has to register among its outputs."""
        return {} if self.name == self.given_name else {FIRST_NAME: self.name}

    def extend_options(self, opts: pulumi.ResourceOptions | None) -> pulumi.ResourceOptions:
        """Returns the component's options, with which it and its children keep their deployed resources."""
        own = pulumi.ResourceOptions(transformations=[self._follow_resource])
        return pulumi.ResourceOptions.merge(opts, own)

    def select_state(self, state: DeployedState) -> DeployedState:
        """Returns the resources below the component's places. Some may be those of others of its class."""
        return DeployedState(
            {
                urn: outputs
                for urn, outputs in state.outputs.items()
                if self._may_own(Urn.parse(urn).types)
            }
        )

    def _may_own(self, types: _Types) -> bool:
        """A component that the caller has made a child answers for itself."""
        return any(
            types[: len(place)] == place and not any(map(is_public_type, types[len(place) :]))
            for place in self.places
        )

    def add_safeguard(self, name: str, *, protect: bool) -> None:
        """Adds an empty resource that depends on all the component's resources so far.

        A program without the component runs none of its code, so only a protected resource in the state can
        stop the deletion. Pulumi spares such a resource's dependencies, and still replaces them in updates.
        """
        component, *children = self._resources
        custom = [item for item in children if isinstance(item, pulumi.CustomResource)]
        options = pulumi.ResourceOptions(parent=component, protect=protect, depends_on=custom)
        safeguard = pulumi.ComponentResource(SAFEGUARD, name, None, options)
        names = sorted({item.pulumi_resource_name for item in custom})
        identities = get_identities()
        unchecked = safeguard.urn.apply(lambda _: None if self in identities.checked else names)
        safeguard.register_outputs({UNCHECKED: unchecked})

    def _follow_resource(
        self, args: pulumi.ResourceTransformationArgs
    ) -> pulumi.ResourceTransformationResult | None:
        if id(args.resource) in self._types:
            return None  # a component has passed its own options on
        is_root = not self._resources
        is_child = id(args.opts.parent) in self._types and not is_public_type(args.type_)
        if not is_root and not (is_child and is_own_registration(args)):
            return None
        self._resources.append(args.resource)
        types = () if is_root else (*self._types.get(id(args.opts.parent), ()), args.type_)
        self._types[id(args.resource)] = types
        if self._state is None:
            return None
        more = pulumi.ResourceOptions(depends_on=get_claims().build_gate() if is_root else None)
        if self._is_moved:
            # Pulumi's inherited aliases assume that a child's name follows its parent's.
            (own,) = self.urns
            urn = str(own if is_root else own._replace(types=(*own.types, *types), name=args.name))
            more.aliases = [urn] if urn in self._state.outputs else None
        return pulumi.ResourceTransformationResult(args.props, args.opts.merge(more))


@dataclass
class Identities:
    """The components of one run of a program.

    Attributes:
        latest: the latest component of each type and name.
        checked: the components that were there when the program's end was checked.
    """

    latest: dict[tuple[str, str], Identity] = field(default_factory=dict)
    checked: Sequence[Identity] = ()

    def mark_checked(self) -> None:
        self.checked = list(self.latest.values())


def get_identities() -> Identities:
    return get_run_values().setdefault("identities", Identities())


def wants_safeguard(opts: pulumi.ResourceOptions | None) -> bool:
    """Returns whether the caller has not written `protect=False`.

    For a program in another language, which has no stack resource here, the SDK says False by default.
    """
    return opts is None or opts.protect is not False or not has_stack_resource()


def claim_identity(
    type_: str, name: str, opts: pulumi.ResourceOptions | None, child: tuple[str, str]
) -> Identity:
    """Returns the identity of a component that is about to be created.

    Args:
        child: the type of a child that is named after the component, and what its name ends with.

    Raises:
        ArgumentError: a provider in the options is an Output.
        RefusedError: two components of the program would have the same deployed resources.
    """
    refuse_provider_outputs(type_.rpartition(":")[2], name, opts)
    state = read_state_once()
    claims = get_claims()
    identity = Identity(name, name)
    if state is not None and isinstance(name, str):  # pyright: ignore[reportUnnecessaryIsInstance]
        identity = _find_identity(state, type_, name, opts or pulumi.ResourceOptions(), child)
    for (other_type, _), other in get_identities().latest.items():
        is_shared = other.name == identity.name and set(other.places) & set(identity.places)
        if other_type == type_ and is_shared and other.given_name != name:
            kind = type_.rpartition(":")[2]
            claims.refusal = RefusedError(
                f"{kind}({other.given_name!r}) and {kind}({name!r}) both stand for what was first deployed "
                f"as '{identity.name}', and keeps that name. Give the new one a name of its own, and no "
                "alias. Nothing was changed."
            )
            raise claims.refusal
    get_identities().latest[type_, name] = identity
    return identity


def list_deployed_components(state: DeployedState, type_: str) -> dict[Urn, str]:
    """Returns the first name of each deployed component of a type."""
    return {
        urn: str(outputs.get(FIRST_NAME) or urn.name)
        for text, outputs in state.outputs.items()
        if (urn := Urn.parse(text)).types[-1] == type_
    }


def find_first_name(type_: str, name: str, opts: pulumi.ResourceOptions | None) -> str:
    """Returns the first name of a component whose identity can't be claimed yet, whatever its parent."""
    deployed = list_deployed_components(read_state_once() or DeployedState({}), type_)
    first_names = {urn.name: first for urn, first in deployed.items()}
    names = [name, *list_former_names(name, opts or pulumi.ResourceOptions())]
    return next((first_names[known] for known in names if known in first_names), name)


def _find_identity(
    state: DeployedState,
    type_: str,
    name: str,
    opts: pulumi.ResourceOptions,
    child: tuple[str, str],
) -> Identity:
    deployed = list_deployed_components(state, type_)
    if not deployed:
        return Identity(name, name, _state=state)
    former = list_former_names(name, opts)
    parent = read_parent_type(opts)
    names = [name, *former]
    here = {urn: first for urn, first in deployed.items() if ("", *urn.types)[-2] == parent}
    # The embedded engine knows no aliases, so another parent means other resources there.
    follows_aliases = not state.skips_lost
    groups = (here, deployed) if former and follows_aliases else (here,)

    matches = (_match_component(state, group, names, child) for group in groups)
    first, urns = next((match for match in matches if match), (name, []))
    if not urns:
        return Identity(name, name, [urn.types for urn in here], _state=state)
    may_have_moved = bool(parent) or len(urns[0].types) > 1 or urns[0].name != name
    is_moved = follows_aliases and len(urns) == 1 and may_have_moved
    return Identity(first, name, [urn.types for urn in urns], urns, state, is_moved)


def _match_component(
    state: DeployedState, deployed: Mapping[Urn, str], names: Sequence[str], child: tuple[str, str]
) -> tuple[str, list[Urn]] | None:
    """Returns the first name and the URNs of the component with the earliest of these names.

    There are several URNs only if components of one class and name have different parents.
    """
    for name in names:
        urns = [urn for urn in deployed if urn.name == name] or [
            urn for urn, first in deployed.items() if first == name
        ]
        if urns:
            recorded = deployed[urns[0]]
            below = urns[0]._replace(types=(*urns[0].types, child[0]))
            # An update that has renamed the component may have failed before it recorded the first name.
            existing = (
                first
                for first in (recorded, *names)
                if str(below._replace(name=f"{first}{child[1]}")) in state.outputs
                and (first == recorded or first not in deployed.values())
            )
            return next(existing, recorded), urns
    return None
