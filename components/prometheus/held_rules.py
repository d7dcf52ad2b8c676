"""Lets the alerts' rules follow a failover, unless they would take an undeployed change along."""

from __future__ import annotations

import json
from dataclasses import replace

import pulumi
from pydantic_core import to_jsonable_python

from warren.components.hold.outputs import read_held_outputs
from warren.components.hold.purposes import DECLARED_METADATA, Purpose, add_purpose
from warren.components.prometheus.scope import RegionScope
from warren.components.shared.erlang_archive import compute_digest

_DIGEST = "rules_digest"


class HeldRules:
    """The rules of one monitoring component.

    Attributes:
        options: those of the resource with the rules.
        outputs: what the component has to register.
    """

    def __init__(self, component: pulumi.Resource, scope: RegionScope) -> None:
        wanted = _digest_without_roles(scope)
        deployed = read_held_outputs(component).get(_DIGEST, wanted)
        purpose = Purpose.FOLLOWS_ROLES if deployed == wanted else Purpose.NONE
        child = pulumi.ResourceOptions(parent=component)
        self.options = add_purpose(child, purpose, held=DECLARED_METADATA)
        self.outputs = {_DIGEST: deployed}


def _digest_without_roles(scope: RegionScope) -> str:
    neutral = replace(
        scope,
        links=sorted(scope.links, key=lambda link: link.name),
        role_sources=(),
        observer_shovels=(),
        primary="",
        lost=(),
        shovels=0,
        shovels_while_open=0,
    )
    return compute_digest(json.dumps(to_jsonable_python(neutral), sort_keys=True))
