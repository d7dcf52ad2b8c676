"""Wraps the rules as a Pulumi policy pack. Pulumi does not tell it which values are secret, so rules about
secrets do nothing here."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, cast

import pulumi
from pulumi_policy import (
    EnforcementLevel,
    Policy,
    PolicyPack,
    ResourceValidationArgs,
    ResourceValidationPolicy,
    StackValidationArgs,
    StackValidationPolicy,
)
from pulumi_policy.proxy import UnknownValueError

from warren.policies import secrets_provider
from warren.policies.inputs import UNKNOWN, is_postponed, is_production_estate
from warren.policies.model import Level, RegisteredResource, Rule, StackRule
from warren.policies.rules import RULES, STACK_RULES

PROJECT = Path(__file__).resolve().parents[1]
"""The directory with the stack files."""

_LEVELS: dict[Level, EnforcementLevel] = {
    "mandatory": EnforcementLevel.MANDATORY,
    "advisory": EnforcementLevel.ADVISORY,
}


def serve_policy_pack(project: Path | None = None) -> PolicyPack:
    """Creates the policy pack, which starts the analyzer's server. That stops with the engine.

    Args:
        project: the directory with the stack files; warren's checkout by default.
    """
    return PolicyPack("warren", build_policies(project))


def build_policies(project: Path | None = None) -> list[Policy]:
    """Returns all rules as Pulumi policies.

    The engine passes inputs to policies of resources, and then outputs to those of the stack. A preview has
    no outputs for a cluster that does not exist yet, so the first kind keeps the inputs for the second.
    """
    inputs_by_urn: dict[str, dict[str, Any]] = {}
    return [
        *(_build_resource_policy(rule, inputs_by_urn) for rule in RULES),
        *(_build_stack_policy(rule, inputs_by_urn) for rule in STACK_RULES),
        _build_secrets_policy(project, inputs_by_urn),
        _build_key_location_policy(project, inputs_by_urn),
    ]


def _build_secrets_policy(
    project: Path | None, inputs_by_urn: Mapping[str, dict[str, Any]]
) -> Policy:
    """Returns the policy on the stack's secrets provider. The engine does not pass it to a pack, so this
    reads the stack file of this project, and does nothing if there is none.
    """

    def validate(args: StackValidationArgs, report: Callable[..., None]) -> None:
        del args
        stack = pulumi.get_stack()
        provider = secrets_provider.read_secrets_provider(project or PROJECT, stack)
        if provider is None:
            return
        for violation in secrets_provider.check_secrets_provider(
            provider, stack, production=_is_production(inputs_by_urn)
        ):
            report(f"{violation.urn}: {violation.message} {violation.remedy}")

    return StackValidationPolicy(
        name=secrets_provider.NAME,
        description="In production a cloud KMS encrypts the stack's secrets.",
        enforcement_level=EnforcementLevel.MANDATORY,
        validate=validate,
    )


def _build_key_location_policy(
    project: Path | None, inputs_by_urn: Mapping[str, dict[str, Any]]
) -> Policy:
    def validate(args: StackValidationArgs, report: Callable[..., None]) -> None:
        stack, config = pulumi.get_stack(), pulumi.Config("warren")
        provider = secrets_provider.read_secrets_provider(project or PROJECT, stack) or ""
        regions, dr = config.get_object("regions"), config.get_object("dr")
        violations = secrets_provider.check_key_location(provider, stack, regions, dr)
        if provider and regions is None:
            resources = _convert_stack(args, inputs_by_urn)
            violations = secrets_provider.check_key_beside_clusters(provider, stack, resources, dr)
        for violation in violations:
            report(f"{violation.urn}: {violation.message} {violation.remedy}")

    return StackValidationPolicy(
        name=secrets_provider.LOCATION_NAME,
        description="The key of the stack's secrets is not in the primary's region.",
        enforcement_level=EnforcementLevel.ADVISORY,
        validate=validate,
    )


def _build_resource_policy(rule: Rule, inputs_by_urn: dict[str, dict[str, Any]]) -> Policy:
    def validate(args: ResourceValidationArgs, report: Callable[..., None]) -> None:
        resource = _convert_resource(args.urn, args.resource_type, args.name, args.props, args.opts)
        inputs_by_urn[resource.urn] = resource.inputs
        if rule.applies_to(resource.type) and not is_postponed(resource):
            for message in rule.find(resource, _is_production(inputs_by_urn)):
                report(f"{message}. {rule.remedy}")

    return ResourceValidationPolicy(
        name=rule.name,
        description=rule.description,
        enforcement_level=_LEVELS[rule.level],
        validate=validate,
    )


def _build_stack_policy(rule: StackRule, inputs_by_urn: Mapping[str, dict[str, Any]]) -> Policy:
    def validate(args: StackValidationArgs, report: Callable[..., None]) -> None:
        resources = _convert_stack(args, inputs_by_urn)
        for urn, message in rule.find(resources, _is_production(inputs_by_urn)):
            report(f"{message}. {rule.remedy}", urn)

    return StackValidationPolicy(
        name=rule.name,
        description=rule.description,
        enforcement_level=_LEVELS[rule.level],
        validate=validate,
    )


def _convert_stack(
    args: StackValidationArgs, inputs_by_urn: Mapping[str, dict[str, Any]]
) -> list[RegisteredResource]:
    return [
        _convert_resource(
            item.urn,
            item.resource_type,
            item.name,
            inputs_by_urn.get(item.urn, item.props),
            item.opts,
        )
        for item in args.resources
    ]


def _convert_resource(
    urn: str, type_: str, name: str, props: Any, options: Any
) -> RegisteredResource:
    return RegisteredResource(
        urn=urn,
        type=type_,
        name=name,
        parent=getattr(options, "parent", None) or "",
        inputs=_unwrap_proxies(props),
        protect=bool(getattr(options, "protect", False)),
        secrets_known=False,
    )


def _unwrap_proxies(value: Any) -> Any:
    """Converts the SDK's proxies to plain data. They are not lists or dicts, and raise for unknown values."""
    if isinstance(value, Mapping):
        mapping = cast("Mapping[str, Any]", value)
        return {key: _read_item(mapping, key) for key in mapping}
    if isinstance(value, Sequence) and not isinstance(value, str | bytes):
        sequence = cast("Sequence[Any]", value)
        return [_read_item(sequence, index) for index in range(len(sequence))]
    return value


def _read_item(holder: Any, key: Any) -> Any:
    try:
        return _unwrap_proxies(holder[key])
    except UnknownValueError:
        return UNKNOWN


def _is_production(inputs_by_urn: Mapping[str, dict[str, Any]]) -> bool:
    """The engine passes the stack's config to the pack (PULUMI_CONFIG), and an estate before its parts."""
    return pulumi.Config("warren").get_bool("production") or any(
        is_production_estate(*item) for item in [*inputs_by_urn.items()]
    )
