"""Lets Pulumi create an object that may exist already: after a killed update, or in place of a placeholder.

The caller's provider would refuse with "already exists". So a copy of that provider applies the object over
whatever is there. That would not run a Job or install a Helm release again, so warren's own get a new
name.
"""

from __future__ import annotations

import copy
import re
from collections.abc import Mapping, Sequence
from typing import Any, cast

import pulumi

from warren.components.guards.stand_in_provider import copy_provider
from warren.components.shared.providers import replace_provider
from warren.components.shared.sdk_internals import has_stack_resource
from warren.components.state.claims import get_claims
from warren.components.state.deployed import DeployedState
from warren.components.state.placeholders import (
    FIELD_MANAGER,
    UNSETTLED,
    describe_placeholder,
    is_postponed,
    read_placeholder,
)
from warren.components.state.resources import (
    JOB,
    PROVIDER,
    RELEASE,
    STATEFUL_SET,
    ResourceKey,
    read_fields,
    read_instance,
    read_property,
)

_ADOPTION = "warren:guards:Adoption"
_MANAGER = "pulumi.com/patchFieldManager"


def adopt_object(
    args: pulumi.ResourceTransformationArgs,
    key: ResourceKey,
    provider: pulumi.ProviderResource | None,
    state: DeployedState,
) -> pulumi.ResourceTransformationResult | None:
    """Returns how an object of a region that is not lost is registered; None if as the program says.

    Whatever an adoption has added stays, so that the next preview is empty.
    """
    urn = state.objects.get(key)
    attempts = state.unfinished.creations.get(key, ())
    deployed = state.outputs[urn] if urn else {}
    is_created = urn is None or urn in state.unfinished.deleted or is_postponed(deployed)
    may_exist = read_placeholder(deployed) == UNSETTLED or (is_created and bool(attempts))
    if key.type == JOB and may_exist:
        _warn_of_left_jobs(key.name, [deployed, *attempts])
    if key.type in (JOB, RELEASE):
        return _rename(args, [deployed, *attempts], may_exist=may_exist)
    instance = next(filter(None, map(read_instance, [deployed, *attempts])), None)
    if key.type.endswith(":StorageClass"):
        instance = instance or key.name  # a class by itself has no labels
    if instance is None or key.type.endswith("Patch"):  # a patch is always applied
        return None
    # For another language, each component is a run of its own, and two would create the same provider.
    name = instance if has_stack_resource() else f"{key.name}-{key.type.rpartition(':')[2]}"
    if not may_exist and ResourceKey((_ADOPTION, PROVIDER), name) not in state.objects:
        return None
    result = _apply_over(args, deployed, _create_adopter(name, provider), may_exist=may_exist)
    # They are immutable, and `ignore_changes` has no effect on a creation.
    claims = read_property(deployed, "spec", "volumeClaimTemplates")
    if may_exist and key.type == STATEFUL_SET and claims:
        spec = _replace_fields(result.props["spec"], volume_claim_templates=claims)
        result.props = {**result.props, "spec": spec}
    return result


def adopt_application_object(
    args: pulumi.ResourceTransformationArgs,
    urn: str,
    instance: str,
    provider: pulumi.ProviderResource | None,
    state: DeployedState,
) -> pulumi.ResourceTransformationResult | None:
    """Does the same for an object of the user's, which keeps its name. `instance` is its region's label."""
    was_adopted = ResourceKey((_ADOPTION, PROVIDER), instance) in state.objects
    deployed = state.others.read_outputs(urn)
    may_exist = read_placeholder(deployed) == UNSETTLED
    if args.type_ == RELEASE:
        importing = pulumi.ResourceOptions(
            import_=describe_placeholder(RELEASE, deployed, UNSETTLED)[0]
        )
        return (
            pulumi.ResourceTransformationResult(args.props, args.opts.merge(importing))
            if may_exist
            else None
        )
    name = read_property(deployed, "metadata", "name")
    if args.type_ == JOB:
        args = _keep_suffix(args, name or "")
    if not (may_exist or was_adopted):
        return pulumi.ResourceTransformationResult(args.props, args.opts)
    result = _apply_over(args, deployed, _create_adopter(instance, provider), may_exist=may_exist)
    metadata = result.props.get("metadata") or {}
    if not may_exist or isinstance(metadata, pulumi.Output):
        return result
    if read_fields(metadata).get("name") is None:
        # With this annotation, the provider keeps the name in later updates.
        metadata = _replace_fields(
            _add_annotation(metadata, "pulumi.com/autonamed", "true"), name=name
        )
    namespace = read_property(deployed, "metadata", "namespace")
    if namespace and read_fields(metadata).get("namespace") is None:
        # The adopter lacks the `namespace` of the caller's provider.
        metadata = _replace_fields(metadata, namespace=namespace)
    result.props = {**result.props, "metadata": metadata}
    return result


def _keep_suffix(
    args: pulumi.ResourceTransformationArgs, deployed: str
) -> pulumi.ResourceTransformationArgs:
    """A Job may be deployed with a suffix that warren has added, and would run again without it."""
    metadata = args.props.get("metadata")
    declared = read_fields(metadata).get("name")
    found = re.fullmatch(r"(.+)-r\d+", deployed)
    if declared is None or found is None:
        return args
    name = pulumi.Output.from_input(declared).apply(
        lambda known: deployed if known == found[1] else known
    )
    properties = {**args.props, "metadata": _replace_fields(metadata, name=name)}
    return pulumi.ResourceTransformationArgs(
        args.resource, args.type_, args.name, properties, args.opts
    )


def _apply_over(
    args: pulumi.ResourceTransformationArgs,
    deployed: Mapping[str, Any],
    adopter: pulumi.ProviderResource,
    *,
    may_exist: bool,
) -> pulumi.ResourceTransformationResult:
    options = replace_provider(args.opts, adopter) if may_exist else args.opts
    return pulumi.ResourceTransformationResult(_keep_manager(args.props, deployed), options)


def _warn_of_left_jobs(resource: str, earlier: Sequence[Mapping[str, Any]]) -> None:
    places = [read_fields(outputs.get("metadata")) for outputs in earlier]
    if named := {
        place["name"]: place["namespace"]
        for place in places
        if place.keys() >= {"name", "namespace"}
    }:
        pulumi.log.warn(
            f"{resource}: an earlier update has left this Job unfinished, so a new Job runs. To delete the "
            f"old one, run in its cluster: kubectl --namespace {min(named.values())} delete job "
            f"--ignore-not-found {' '.join(named)}"
        )


def _create_adopter(name: str, provider: pulumi.ProviderResource | None) -> pulumi.ProviderResource:
    adopters = get_claims().adopters
    if name not in adopters:
        child = pulumi.ResourceOptions(parent=pulumi.ComponentResource(_ADOPTION, name))
        adopters[name] = copy_provider(
            name,
            provider,
            child,
            enable_server_side_apply=True,
            enable_patch_force=True,
            upsert_existing_objects=True,
        )
    return adopters[name]


def _keep_manager(properties: pulumi.Inputs, deployed: Mapping[str, Any]) -> dict[str, Any]:
    """A second manager of the same fields would make the next change a conflict."""
    annotations = read_fields(read_property(deployed, "metadata", "annotations"))
    manager = annotations.get(FIELD_MANAGER) or annotations.get(_MANAGER)
    if manager is None or is_postponed(deployed):
        return dict(properties)
    metadata = _add_annotation(properties.get("metadata") or {}, _MANAGER, manager)
    return {**properties, "metadata": metadata}


def _add_annotation(metadata: object, key: str, value: str) -> Any:
    if isinstance(metadata, pulumi.Output):
        return cast("pulumi.Output[object]", metadata).apply(
            lambda known: _add_annotation(known, key, value)
        )
    declared = pulumi.Output.from_input(read_fields(metadata).get("annotations") or {})
    return _replace_fields(
        metadata, annotations=declared.apply(lambda known: {**known, key: value})
    )


def _rename(
    args: pulumi.ResourceTransformationArgs,
    earlier: Sequence[Mapping[str, Any]],
    *,
    may_exist: bool,
) -> pulumi.ResourceTransformationResult | None:
    """Adds a number to the name. Pulumi itself gives another name to a Job that has none."""
    names = [
        name
        for outputs in earlier
        if (name := read_property(outputs, "metadata", "name") or outputs.get("name"))
    ]
    numbers = [int(found[1]) for name in names if (found := re.search(r"-r(\d+)$", name))]
    number = max(numbers, default=0) + may_exist
    named = args.props if args.type_ == RELEASE else args.props.get("metadata")
    if not number or (name := read_fields(named).get("name")) is None:
        return None
    renamed = _replace_fields(named, name=pulumi.Output.concat(name, f"-r{number}"))
    properties = renamed if args.type_ == RELEASE else {**args.props, "metadata": renamed}
    return pulumi.ResourceTransformationResult(properties, args.opts)


def _replace_fields(value: object, **fields: object) -> Any:
    """Returns a copy of a mapping or of an argument class."""
    if isinstance(value, Mapping):
        return {**value, **fields}
    changed = copy.copy(value)
    vars(changed).update(fields)
    return changed
