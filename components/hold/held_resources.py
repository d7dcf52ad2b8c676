"""Registers a resource in a failover so that its provider changes nothing."""

from __future__ import annotations

from typing import Any

import pulumi

from warren.components.hold.held_changes import get_held_changes
from warren.components.hold.outage import Outage
from warren.components.hold.purposes import Purpose, list_purpose_options
from warren.components.hold.registrations import get_registrations
from warren.components.shared.engine_protocol import ALL_PROPERTIES
from warren.components.shared.inputs import drop_dependencies, replace_unknown
from warren.components.state.deployed import DeployedState
from warren.components.state.placeholders import is_postponed, read_placeholder
from warren.components.state.resources import (
    JOB,
    ResourceKey,
    read_texts,
)

_Args = pulumi.ResourceTransformationArgs
_Result = pulumi.ResourceTransformationResult


def must_hold(args: _Args, key: ResourceKey, state: DeployedState, outage: Outage) -> bool:
    """Returns whether this update is a failover that has no use for a resource's change."""
    if not outage.is_failover:
        return False
    if key.type != JOB and state.objects.get(key) in state.unfinished.deleted:
        return False  # pods may need it, and it is gone
    purposes = get_registrations().purposes[args.resource]
    if Purpose.NEW_CLUSTER in purposes:
        return True
    if is_deployed(key, state):
        wanted = Purpose.NEEDED | Purpose.FOLLOWS_ROLES
    elif key.type.startswith("random:"):
        return False  # it exists only in the state
    else:
        wanted = Purpose.NEEDED
    return not (purposes & wanted or _serves_definitions(args, outage))


def is_needed(resource: pulumi.Resource) -> bool:
    """Returns whether a resource was registered with `Purpose.NEEDED`."""
    return Purpose.NEEDED in get_registrations().purposes.get(resource, Purpose.NONE)


def _serves_definitions(args: _Args, outage: Outage) -> bool:
    purposes = get_registrations().purposes[args.resource]
    return outage.applies_definitions and Purpose.DEFINITIONS in purposes


def is_unsettled(key: ResourceKey, state: DeployedState) -> bool:
    """Returns whether Pulumi would ask Kubernetes for a change, whatever the program says."""
    if not key.type.startswith("kubernetes:") or not is_deployed(key, state):
        return False
    urn = state.objects[key]
    return urn in state.unfinished.unsettled or read_placeholder(state.outputs[urn]) is not None


def hold_resource(args: _Args, key: ResourceKey, state: DeployedState) -> _Result:
    """Leaves a deployed resource as it is, and a new one out of this update."""
    registrations = get_registrations()
    # The program has renamed the component, and only the engine knows this child's former name. To leave the
    # child out as new would delete the deployed one.
    may_be_deployed = not registrations.renamed.isdisjoint(registrations.types[args.resource])
    # The program has replaced west's node pool `a` with `b`. Usually a failover keeps `a`, by registering it
    # again from the state's records, and leaves `b` out. If the state's export has failed, there are no
    # records, and Pulumi deletes `a`. Without `b`, west's brokers would then have no nodes.
    is_successor = not state.records and not key.type.startswith("kubernetes:")
    if is_deployed(key, state) or may_be_deployed or is_successor:
        get_held_changes().compare_inputs(key, args.props, args.opts.ignore_changes or ())
        return _Result(args.props, args.opts.merge(_ignore_changes([ALL_PROPERTIES])))
    if key.type != JOB:  # a Job may be missing only because it has finished
        get_held_changes().add_resource(key)
    return leave_out(args)


def hold_declaration(args: _Args, outage: Outage) -> _Result | None:
    """Keeps the inputs of a vhost or a link, so that the preview that applies a change shows that change."""
    if not (outage.holds_definitions and args.props and args.type_.startswith("warren:index:")):
        return None
    return _Result(args.props, args.opts.merge(_ignore_changes([ALL_PROPERTIES])))


def limit_change(args: _Args, key: ResourceKey, state: DeployedState, outage: Outage) -> _Args:
    """Keeps the held changes out of a resource that follows the roles."""
    properties: dict[str, Any] = dict(args.props)
    options = args.opts
    if is_deployed(key, state):
        held = [path for option in list_purpose_options(options) for path in option.held]
        if held and not _serves_definitions(args, outage):
            options = options.merge(_ignore_changes(held))
        # What is made from the outputs of a resource that is left out stays unknown.
        texts = "string_data" if "string_data" in properties else "data"
        if properties.get(texts) is not None:
            deployed = read_texts(state.find_inputs(key))
            properties[texts] = replace_unknown(properties[texts], deployed)
    return _Args(args.resource, args.type_, args.name, properties, options)


def is_deployed(key: ResourceKey, state: DeployedState) -> bool:
    """Returns whether the state has a resource, and not only its placeholder."""
    return key in state.objects and not is_postponed(state.find_outputs(key))


def _ignore_changes(paths: list[str]) -> pulumi.ResourceOptions:
    return pulumi.ResourceOptions(ignore_changes=paths)


def leave_out(args: _Args) -> _Result:
    """Keeps a new resource out of this update, although the program has called its constructor.

    With the option `urn`, the SDK looks an existing resource up, and registers none. So the resource looks up
    the stack, which always exists, and its own outputs stay unknown.
    """
    unknown = pulumi.Output.from_input(pulumi.UNKNOWN)
    vars(args.resource).update(dict.fromkeys(args.props, unknown))
    project = pulumi.get_project()
    stack = pulumi.get_stack()
    root = f"urn:pulumi:{stack}::{project}::pulumi:pulumi:Stack::{project}-{stack}"
    parent = args.opts.parent
    # The look-up waits only for its properties, and the stack has to be registered first.
    return _Result(
        {"parent_urn": parent and drop_dependencies(parent.urn)},
        pulumi.ResourceOptions(parent=parent, urn=root),
    )
