"""What each stack of this repository would register, from its offline plan.

Values that are known only at `up` (addresses, what lies in Secrets, checksums) are replaced by
stand-ins of the right type, and nothing else is: everything that the plan knows is judged as it is.
"""

import re
import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any
from unittest.mock import patch

from tests.support import stack_files
from tests.support.paths import ROOT
from warren.lab.kubernetes_release import VERSION as LAB_KUBERNETES
from warren.plan import offline
from warren.plan.sdk import monitor
from warren.plan.state import StackState
from warren.project.project import Project
from warren.values import is_unknown, reveal_secrets

STACKS = [name for name in stack_files.VARIANTS if name != "everything"]
VARIANTS = [*STACKS, "everything"]
"""The last is judged for being right, not for being wise: the policies and linters are for the stacks."""

UNCHOSEN = ("1.34", "1.37")
"""Oldest and newest Kubernetes for clusters whose version is not warren's choice: existing ones, and
GKE's, which follow a release channel."""

_STAND_INS: tuple[tuple[str, object], ...] = (
    (r"(stringData|data)", {"stand-in": "known after up"}),
    (r".*(cidr|loadBalancerSourceRanges\[\d+\])", "192.0.2.0/24"),
    (r".*", "known-after-up"),
)


@dataclass(frozen=True)
class Manifest:
    """A Kubernetes object as a region's API server would get it.

    Attributes:
        region: whose cluster it is for.
        urn: the resource that it comes from.
        document: with `apiVersion` and `kind`.
    """

    region: str
    urn: str
    document: dict[str, Any]

    @property
    def name(self) -> str:
        """For a test's failure: kind and logical name."""
        return f"{self.document['kind']} {self.urn.rpartition('::')[2]}"


@cache
def _plan_once(stack):
    with (
        tempfile.TemporaryDirectory(prefix="warren-") as empty,
        patch.object(monitor, "_parse_registration", wraps=monitor._parse_registration) as spy,
    ):
        project = Project(ROOT, "warren", stack, stack_files.config(stack))
        plan = offline.make_plan(project, StackState(Path(empty)))
    return plan.steps, dict(call.args for call in spy.call_args_list)


def steps(stack):
    """Returns the stack's offline plan from nothing."""
    return _plan_once(stack)[0]


def requests_by_urn(stack: str) -> dict[str, Any]:
    """Returns the stack's registrations as Pulumi's engine gets them, in their order."""
    return _plan_once(stack)[1]


@cache
def manifests(stack):
    return [
        Manifest(
            region=step.provider.rpartition("::")[2],
            urn=step.urn,
            document=fill_unknowns(reveal_secrets(step.inputs)),
        )
        for step in steps(stack)
        if step.type.startswith("kubernetes:")
    ]


def versions(stack, region):
    """Kubernetes versions that the region's objects must be right for."""
    spec = stack_files.settings(stack)
    place = spec.regions[region]
    if spec.lab is not None and region in spec.lab.regions:
        return (_minor(LAB_KUBERNETES),)
    chosen = place.kubernetes if place.cloud in ("aws", "azure") else None
    return UNCHOSEN if chosen is None else (chosen,)


def fill_unknowns(value: Any, path: str = "") -> Any:
    """The value with stand-ins for what is unknown in it, at any depth."""
    if is_unknown(value):
        return next(stand_in for pattern, stand_in in _STAND_INS if re.fullmatch(pattern, path))
    if isinstance(value, dict):
        return {
            key: fill_unknowns(item, f"{path}.{key}" if path else key)
            for key, item in value.items()
        }
    if isinstance(value, list):
        return [fill_unknowns(item, f"{path}[{index}]") for index, item in enumerate(value)]
    return value


def _minor(version: str) -> str:
    return ".".join(version.removeprefix("v").split(".")[:2])
