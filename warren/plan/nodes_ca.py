"""Detects brokers of an earlier release, whose nodes trust the stack's CA instead of one for their region."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, cast

from warren.errors import WarrenError
from warren.project.project import Project
from warren.project.suggestions import suggest_command

_CONFIGURATION = "kubernetes:core/v1:ConfigMap"
_STACKS_CA = '{cacertfile,"/etc/rabbitmq-tls/ca.crt"}'
"""The inter-node TLS options of such a release contain this."""


def cluster_split_error(
    resources: Iterable[tuple[str, Mapping[str, Any]]], project: Project
) -> WarrenError | None:
    """Returns an error if a rolling restart would split a cluster of such brokers; otherwise None.

    Args:
        resources: type and inputs of all resources in the stack's state.
    """
    tls: Any = project.section("tls")
    if isinstance(tls, dict) and cast("dict[str, Any]", tls).get("nodes_ca") == "both":
        return None
    if not any(
        type_ == _CONFIGURATION
        and _STACKS_CA in str((inputs.get("data") or {}).get("inter_node_tls.config"))
        for type_, inputs in resources
    ):
        return None
    return WarrenError(
        "The running brokers trust the stack's CA for connections between nodes, and this release uses "
        "a CA for each region: a restarted broker could not rejoin its cluster.",
        f"First set `warren:tls: {{ nodes_ca: both }}` in Pulumi.{project.stack}.yaml and run "
        f"`{suggest_command('warren up')}`. "
        f"Then remove it and run `{suggest_command('warren up')}` again (docs/upgrading.md). Nothing was "
        "changed.",
        2,
    )


def refuse_cluster_split(
    resources: Iterable[tuple[str, Mapping[str, Any]]], project: Project
) -> None:
    """Refuses an update whose rolling restart would split a cluster.

    Raises:
        WarrenError: it finds something.
    """
    if (error := cluster_split_error(resources, project)) is not None:
        raise error
