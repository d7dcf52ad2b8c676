"""Reads a component's former names and its parent's type from its options, before it is registered."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

import pulumi

from warren.components.shared.sdk_internals import is_remote, list_aliases, wait_for
from warren.components.state.claims import get_claims
from warren.components.state.resources import Urn

_STACK = "pulumi:pulumi:Stack"


def list_former_names(name: str, opts: pulumi.ResourceOptions) -> list[str]:
    """Returns the component's name in each of its aliases, and in each that it inherits from its parent."""
    names = list(_read_names(opts.aliases or (), name))
    if opts.parent is not None and (inherited := list_aliases(opts.parent)):
        parent = opts.parent.pulumi_resource_name
        # As the engine does it: a name that begins with the parent's has begun with the parent's former one.
        names += [
            former + name.removeprefix(parent) if name.startswith(parent) else name
            for former in _read_names(inherited, parent)
        ]
    return names


def read_parent_type(opts: pulumi.ResourceOptions) -> str:
    """Returns the type of the component's parent; "" if that is the stack."""
    if opts.parent is None:
        return ""
    if is_remote(opts.parent):
        type_ = Urn.parse(_wait_for_value(opts.parent.urn)).types[-1]
    else:
        type_ = opts.parent.pulumi_resource_type
    return "" if type_ == _STACK else type_


def _read_names(aliases: Sequence[object], default: str) -> Iterator[str]:
    for given in aliases:
        # An Output may wait for a resource that a guard holds back until this component is complete.
        is_read = isinstance(given, str | pulumi.Alias) or get_claims().is_holding
        alias = given if is_read else _wait_for_value(given)
        if isinstance(alias, str) and alias.startswith("urn:pulumi:"):
            yield Urn.parse(alias).name
        elif isinstance(alias, pulumi.Alias) and isinstance(alias.name, str):
            yield alias.name
        else:
            yield default


def _wait_for_value(value: object) -> Any:
    """Waits as a provider's function does, since the names of the children depend on the value."""
    return wait_for(pulumi.Output.from_input(value).future())
