"""Renews a deployed stack's certificates, one Kubernetes cluster after another."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from warren.clients.stack.records import group_records, merge_records
from warren.deploy.engines.base import Engine
from warren.deploy.engines.select import NOT_UP
from warren.deploy.state_records import list_state_records
from warren.errors import WarrenError
from warren.plan.lost import KUBERNETES_PROVIDER, LostRegions
from warren.plan.renewal import Renewal, plan_renewal
from warren.project.progress import Progress
from warren.project.project import Project
from warren.project.stopping import INTERRUPTED
from warren.values import reveal_secrets


@dataclass(frozen=True)
class StackRenewal:
    """What there is to renew in a stack.

    Attributes:
        clusters: the renewals that can be carried out.
        lost: the renewals in lost regions, which are left for their return.
    """

    clusters: Sequence[Renewal]
    lost: Sequence[Renewal]


def plan_stack_renewal(
    engine: Engine, project: Project, namespace: str | None = None
) -> StackRenewal:
    """Reads the state, and returns the clusters in which there is something to renew.

    Args:
        namespace: leave out the Kubernetes clusters that have no brokers in this one.

    Raises:
        WarrenError: the stack is not up.
    """
    entries = engine.read_resources()
    if not entries:
        raise WarrenError(
            f"Stack '{project.stack}' has no resources in its state.",
            "Check --stack, and that pulumi is logged in to the backend with the stack's state.",
            NOT_UP,
        )
    regions = LostRegions.from_project(project)
    records = list_state_records(entries)
    chosen = {one.provider for one in records if one.outputs.namespace == namespace}
    if namespace and not chosen:
        raise WarrenError(
            f"Stack '{project.stack}' has no cluster in namespace '{namespace}'.",
            "Correct --namespace, or leave it out.",
            2,
        )
    declared_lost = {
        record.provider
        for group in group_records(records)
        for record in group
        if record.outputs.declared_by and record.region in merge_records(group).lost
    }
    clusters, lost = list[Renewal](), list[Renewal]()
    for provider in (item for item in entries if item.type == KUBERNETES_PROVIDER):
        renewal = plan_renewal(entries, provider.urn)
        # A provider that was deployed for a lost region reports updates that it has not made.
        skips = reveal_secrets(provider.inputs).get("skipUpdateUnreachable") in (True, "true")
        is_lost = skips or provider.urn in declared_lost or regions.region_of(provider)
        if renewal.secrets and (not namespace or provider.urn in chosen):
            (lost if is_lost else clusters).append(renewal)
    return StackRenewal(clusters, lost)


def renew_clusters(
    engine: Engine, clusters: Sequence[Renewal], progress: Progress
) -> dict[str, WarrenError]:
    """Carries out each renewal, also after another has failed. Returns the errors, by provider."""
    errors: dict[str, WarrenError] = {}
    for renewal in clusters:
        progress(f"renewing in {renewal.cluster}")
        try:
            engine.renew(renewal.provider, progress)
        except WarrenError as error:
            if error.exit_code == INTERRUPTED:
                raise
            errors[renewal.provider] = error
    return errors
