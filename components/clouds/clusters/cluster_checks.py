"""Refuses changes that a cloud would reject, before anything is changed, also in the preview.

This depends on the existing cluster and its version, so resource hooks check it, which see the present state
(Pulumi, "Resource option: hooks").
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from datetime import UTC, date, datetime
from typing import Any

import pulumi

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.versions import KubernetesVersions
from warren.components.settings.values import parse_major_minor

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
    versions = registry.kubernetes_versions()[type_]
    service, key = versions.service, versions.key
    wanted = inputs.get(key)
    if not isinstance(wanted, str):
        return
    if running is None:
        yield from _validate_new_cluster_version(
            versions, wanted, today or datetime.now(UTC).date()
        )
        return
    current = running.get(versions.running_key) or running.get(key)
    if isinstance(current, str) and parse_major_minor(wanted) < parse_major_minor(current):
        current_series = ".".join(map(str, parse_major_minor(current)))
        yield (
            f"kubernetes: the cluster runs {current_series}, perhaps since {service} upgraded an unsupported "
            f'version, and a downgrade to {wanted} is not possible; write "{current_series}"'
        )


def _validate_new_cluster_version(
    versions: KubernetesVersions, wanted: str, today: date
) -> Iterator[str]:
    service, supported = versions.service, versions.supported
    newest, obstacle = versions.newest_for_new or ([*supported][-1], None)
    end = supported.get(wanted)
    # The cloud decides about versions that are not listed.
    if end is not None and end < today <= supported[newest]:
        yield (
            f"kubernetes: {service}'s standard support for {wanted} ended on {end}; write "
            f'"{newest}", or remove the key'
        )
    if obstacle and parse_major_minor(wanted) > parse_major_minor(newest):
        yield (
            f"kubernetes: this release of warren can't create a cluster with {wanted}, which {obstacle}; "
            f'write "{newest}", and upgrade the cluster afterwards'
        )
