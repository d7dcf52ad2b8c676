"""Validates the arguments of a cluster that is a component by itself, and names it in its cloud."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from functools import partial
from typing import Any

import pulumi

from warren.components.clouds.clusters.lookups import Ask, Lookup
from warren.components.guards.sample_values import check_sample_values
from warren.components.settings.keywords.validation import (
    find_unknown_arguments,
    parse_arguments,
    refuse_arguments,
    validate_by_model,
)
from warren.components.settings.validation.model import Model
from warren.components.shared.context import Context, shorten_name
from warren.components.state.identity import wants_safeguard
from warren.components.state.origin import find_cloud_origin

_NAME = r"[a-z]([-a-z0-9]{0,38}[a-z0-9])?"
_MAX_LABEL_LENGTH = 63


def parse_cluster_arguments[SomeModel: Model](
    component: str,
    name: str,
    model: type[SomeModel],
    arguments: Mapping[str, Any],
    lookups: Mapping[str, Lookup | None],
    ask: Ask,
    lists: Collection[str] = (),
) -> SomeModel:
    """Validates a cluster's name and arguments. None stands for an argument that is left out.

    Args:
        component: the class as programs name it, such as `aws.Cluster`.
        lookups: where arguments come from if they are left out; None if the provider can't be asked.
        lists: those of them that are lists, whose lookup gives the only item.

    Raises:
        ArgumentError: the name or the arguments are wrong.
    """
    values = {key: value for key, value in arguments.items() if value is not None}
    missing = {key: lookup for key, lookup in lookups.items() if key not in values}
    findings = [*find_unknown_arguments(arguments, model.model_fields)]
    findings += [(key, _describe_missing(key)) for key, lookup in missing.items() if not lookup]
    if not re.fullmatch(_NAME, name):
        text = "it names resources in the cloud; write up to 40 lower-case letters, digits and '-'"
        findings.append(("name", f"{text}, a letter first"))
    refuse_arguments(component, name, findings)
    check_sample_values(component, name, arguments)
    for key, lookup in missing.items():
        if lookup:
            value = look_up_argument(component, name, key, partial(ask, key, lookup))
            values[key] = [value] if key in lists else value
    return parse_arguments(component, name, values, validate_by_model(model))


def inherit_protection[SomeModel: Model](
    settings: SomeModel, opts: pulumi.ResourceOptions | None
) -> SomeModel:
    """Returns the settings, in which `protect=False` of the options is the default of the argument."""
    if wants_safeguard(opts) or "protect" in settings.model_fields_set:
        return settings
    return settings.model_copy(update={"protect": False})


def look_up_argument(component: str, name: str, key: str, lookup: Lookup) -> pulumi.Output[Any]:
    """Returns the provider's value of an argument that is left out. The Output fails if there is none."""

    def check(value: object) -> object:
        # An offline plan asks no provider.
        if not value and not pulumi.runtime.is_dry_run():
            refuse_arguments(component, name, [(key, _describe_missing(key))])
        return value or pulumi.UNKNOWN

    return lookup().apply(check)


def _describe_missing(key: str) -> str:
    return f"missing, and no provider in opts has one; write {key}=..."


def build_cluster_context(type_: str, name: str) -> Context:
    """Returns the context of a cloud's `Cluster` or `Dns`, by its type token and name.

    Pulumi allows names of projects and stacks that no cloud takes, so they are reduced to DNS labels.
    """
    project, stack = (
        re.sub(r"[^a-z0-9]+", "-", part.lower()).strip("-")
        for part in find_cloud_origin(type_, name)
    )
    if not project[:1].isalpha():
        project = f"p{project}"
    return Context(
        project=shorten_name(project, _MAX_LABEL_LENGTH),
        stack=shorten_name(stack, _MAX_LABEL_LENGTH),
        domain="",
        namespace="",
    )
