"""Registers a resource in a failover so that its provider changes nothing."""

from __future__ import annotations

from typing import Any

import pulumi

from warren.components.hold.held_changes import get_held_changes
from warren.components.hold.outage import Outage
from warren.components.hold.purposes import is_change_allowed
from warren.components.hold.registrations import get_registrations
from warren.components.shared.engine_protocol import ALL_PROPERTIES
from warren.components.shared.inputs import drop_dependencies, replace_unknown
from warren.components.state.deployed import DeployedState
from warren.components.state.placeholders import is_postponed, read_placeholder
from warren.components.state.resources import (
    JOB,
    OWNED_DEFINITIONS,
    ResourceKey,
    read_instance,
    read_texts,
)

_Args = pulumi.ResourceTransformationArgs
_Result = pulumi.ResourceTransformationResult

_POD = ["metadata", "spec.template.spec", "spec.template.metadata.labels"]
"""All of an owner's Job but the digest of its document."""


def must_hold(args: _Args, key: ResourceKey, state: DeployedState, outage: Outage) -> bool:
    if not outage.is_failover:
        return False
    if key.type != JOB and state.objects.get(key) in state.unfinished.deleted:
        return False  # pods may need it, and it is gone
    instance = read_instance(args.props)
    if instance is not None and instance not in state.instances:
        return True  # a new region
    whole = ResourceKey(get_registrations().types[args.resource], key.name)
    return not is_change_allowed(whole, outage, is_deployed=_is_deployed(key, state))


def is_unsettled(key: ResourceKey, state: DeployedState) -> bool:
    """Returns whether Pulumi would ask Kubernetes for a change, whatever the program says."""
    if not key.type.startswith("kubernetes:") or not _is_deployed(key, state):
        return False
    urn = state.objects[key]
    return urn in state.unfinished.unsettled or read_placeholder(state.outputs[urn]) is not None


def hold_resource(args: _Args, key: ResourceKey, state: DeployedState) -> _Result:
    """Leaves a deployed resource as it is, and a new one out of this update."""
    registrations = get_registrations()
    may_be_deployed = not registrations.renamed.isdisjoint(registrations.types[args.resource])
    # Without records a removed node pool can't be kept, so its successor has to be created.
    is_needed = not state.records and not key.type.startswith("kubernetes:")
    if _is_deployed(key, state) or may_be_deployed or is_needed:
        get_held_changes().compare_inputs(key, args.props, args.opts.ignore_changes or ())
        return _Result(args.props, args.opts.merge(_ignore_changes([ALL_PROPERTIES])))
    get_held_changes().add_resource(key)
    return _leave_out(args)


def hold_declaration(args: _Args, outage: Outage) -> _Result | None:
    """Keeps the inputs of a vhost or a link, so that the preview that applies a change shows that change."""
    is_held = outage.is_failover and not outage.applies_definitions
    if not (is_held and args.props and args.type_.startswith("warren:index:")):
        return None
    return _Result(args.props, args.opts.merge(_ignore_changes([ALL_PROPERTIES])))


def limit_change(args: _Args, key: ResourceKey, state: DeployedState, outage: Outage) -> _Args:
    """Keeps the held changes out of a Kubernetes object that follows the roles."""
    properties: dict[str, Any] = dict(args.props)
    options = args.opts
    if _is_deployed(key, state):
        if key.types == (OWNED_DEFINITIONS, JOB) and not outage.applies_definitions:
            options = options.merge(_ignore_changes(_POD))
        # What is made from the outputs of a resource that is left out stays unknown.
        texts = "string_data" if "string_data" in properties else "data"
        if properties.get(texts) is not None:
            deployed = read_texts(state.find_outputs(key))
            properties[texts] = replace_unknown(properties[texts], deployed)
    return _Args(args.resource, args.type_, args.name, properties, options)


def _is_deployed(key: ResourceKey, state: DeployedState) -> bool:
    return key in state.objects and not is_postponed(state.find_outputs(key))


def _ignore_changes(paths: list[str]) -> pulumi.ResourceOptions:
    return pulumi.ResourceOptions(ignore_changes=paths)


def _leave_out(args: _Args) -> _Result:
    """With the option `urn`, the SDK looks an existing resource up, and registers none."""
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
