"""Refuses changes that a cloud would reject, before anything is changed, also in the preview.

This depends on the existing cluster and its version, so resource hooks check it, which see the present state
(Pulumi, "Resource option: hooks").
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from datetime import UTC, date, datetime
from typing import Any

import pulumi

from warren.components.settings.models.clouds.versions import (
    AKS_NEWEST_FOR_NEW,
    VERSIONS_BY_CLUSTER_TYPE,
    parse_major_minor,
)

NETWORK_CHANGE_REMEDY = (
    "undo the change, and add a region in the other network instead (docs/clouds.md)"
)
"""The remedy for a change of a cluster's network."""

Properties = Mapping[str, Any]
Check = Callable[[str, Properties, Properties | None], Iterator[str]]
"""Takes a cluster's type, its new inputs, and the outputs of the existing one (None for a new one). Returns
error messages."""


def build_validation_hook(name: str, *checks: Check) -> pulumi.ResourceHook:
    """Returns a hook that runs the checks and fails with their errors. `name` must be unique in the
    program.
    """

    def run_checks(step: pulumi.ResourceHookArgs) -> None:
        problems = [
            problem
            for one in checks
            for problem in one(step.type, step.new_inputs or {}, step.old_outputs)
        ]
        if problems:
            raise ValueError("\n".join(problems))

    return pulumi.ResourceHook(name, run_checks, pulumi.ResourceHookOptions(on_dry_run=True))


def validate_kubernetes_version(
    type_: str, inputs: Properties, running: Properties | None, today: date | None = None
) -> Iterator[str]:
    """Yields an error for a version that a new cluster can't have, or for a downgrade."""
    service, key, supported = VERSIONS_BY_CLUSTER_TYPE[type_]
    wanted = inputs.get(key)
    if not isinstance(wanted, str):
        return
    if running is None:
        yield from _validate_new_cluster_version(
            service, wanted, supported, today or datetime.now(UTC).date()
        )
        return
    current = running.get("currentKubernetesVersion") or running.get(key)
    if isinstance(current, str) and parse_major_minor(wanted) < parse_major_minor(current):
        current_series = ".".join(map(str, parse_major_minor(current)))
        yield (
            f"kubernetes: the cluster runs {current_series}, perhaps since {service} upgraded an unsupported "
            f'version, and a downgrade to {wanted} is not possible; write "{current_series}"'
        )


def _validate_new_cluster_version(
    service: str, wanted: str, supported: Mapping[str, date], today: date
) -> Iterator[str]:
    newest = AKS_NEWEST_FOR_NEW if service == "AKS" else [*supported][-1]
    end = supported.get(wanted)
    # The cloud decides about versions that are not listed.
    if end is not None and end < today <= supported[newest]:
        yield (
            f"kubernetes: {service}'s standard support for {wanted} ended on {end}; write "
            f'"{newest}", or remove the key'
        )
    if service == "AKS" and parse_major_minor(wanted) > parse_major_minor(newest):
        yield (
            f"kubernetes: this release of warren can't create a cluster with {wanted}, which needs "
            f'another kind of Secret encryption; write "{newest}", and upgrade the cluster '
            "afterwards"
        )
