"""Rules that need the whole stack: standbys, disruption budgets, protection, limits, queue types."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.links import registry as links
from warren.policies.inputs import (
    as_integer,
    as_mappings,
    find_definitions,
    has_unknown_definitions,
    is_monitoring,
    is_postponed,
    is_unknown,
    value_at,
)
from warren.policies.model import Findings, RegisteredResource, StackRule

_STATEFUL = "kubernetes:apps/v1:StatefulSet"
_BUDGET = "kubernetes:policy/v1:PodDisruptionBudget"
_OF_A_MEMBER = "warren:index:RabbitMQCluster$warren:links:LinkCertificates"
"""Only a member of a `Failover` has these, also if its standby is in another stack."""


def find_broker_stateful_sets(resources: Sequence[RegisteredResource]) -> list[RegisteredResource]:
    """Returns RabbitMQ's StatefulSets, including postponed ones."""
    return [item for item in resources if item.type == _STATEFUL and _is_broker(item)]


def _is_broker(resource: RegisteredResource) -> bool:
    if is_postponed(resource):
        return value_at(resource.inputs, "metadata.name") == "rabbitmq"
    return _component_label(resource) == "broker"


def _component_label(resource: RegisteredResource) -> Any:
    labels = value_at(resource.inputs, "metadata.labels")
    # The key contains dots, so `at` can't read it.
    return labels.get("app.kubernetes.io/component") if isinstance(labels, dict) else None


def _check_standby(resources: Sequence[RegisteredResource], production: bool) -> Findings:
    if any(_OF_A_MEMBER in item.urn for item in resources):
        return
    stateful_sets = find_broker_stateful_sets(resources)
    if production and len(stateful_sets) == 1:
        yield stateful_sets[0].urn, "there is only one region, and no standby to take over"
    documents = list(find_definitions(resources))
    carrying = links.transports_by_component()
    if (
        production
        and len(stateful_sets) > 1
        and documents
        and not has_unknown_definitions(resources)
    ):
        upstreams = [
            entry
            for _, content in documents
            for entry in as_mappings(content.get("parameters"))
            if entry.get("component") in carrying
        ]
        if not upstreams:
            yield (
                stateful_sets[0].urn,
                "the regions have no links, so no standby gets the primary's messages",
            )


def _check_disruption_budgets(resources: Sequence[RegisteredResource], _: bool) -> Findings:
    budgets = [item for item in resources if item.type == _BUDGET]
    for item in resources:
        if item.type not in {_STATEFUL, "kubernetes:apps/v1:Deployment"}:
            continue
        if (as_integer(value_at(item.inputs, "spec.replicas")) or 1) < 2:
            continue
        labels = value_at(item.inputs, "spec.template.metadata.labels")
        namespace = value_at(item.inputs, "metadata.namespace")
        if is_unknown(labels) or any(
            value_at(other.inputs, "metadata.namespace") == namespace and _is_budget_of(other, item)
            for other in budgets
        ):
            continue
        yield (
            item.urn,
            "no PodDisruptionBudget matches: a node upgrade can evict several pods at once",
        )


def _is_budget_of(budget: RegisteredResource, workload: RegisteredResource) -> bool:
    if is_postponed(budget):
        return value_at(budget.inputs, "metadata.name") == value_at(
            workload.inputs, "metadata.name"
        )
    labels = value_at(workload.inputs, "spec.template.metadata.labels")
    return _is_selected(value_at(budget.inputs, "spec.selector.matchLabels"), labels)


def _is_selected(selector: Any, labels: Any) -> bool:
    return bool(
        isinstance(selector, dict)
        and isinstance(labels, dict)
        and selector.items() <= labels.items()
    )


def _check_protection(resources: Sequence[RegisteredResource], production: bool) -> Findings:
    if not production:
        return
    holding = registry.data_holding_types()
    for item in resources:
        if item.type in holding and not (item.protect or is_monitoring(item) or is_postponed(item)):
            yield item.urn, "it is not protected, so a change can delete it with its messages"


def _check_queue_types(resources: Sequence[RegisteredResource], production: bool) -> Findings:
    if not production:
        return
    for item, content in find_definitions(resources):
        for queue in as_mappings(content.get("queues")):
            kind = value_at(queue, "arguments.x-queue-type")
            if kind not in {"quorum", "stream"}:
                yield (
                    item.urn,
                    f"queue '{queue.get('name')}' is not replicated ({kind or 'classic'})",
                )


def _check_limits(resources: Sequence[RegisteredResource], production: bool) -> Findings:
    if not production:
        return
    for item, content in find_definitions(resources):
        # The definitions that a new cluster imports at boot have no vhosts.
        limited = {
            entry.get("vhost")
            for entry in as_mappings(content.get("parameters"))
            if entry.get("component") == "vhost-limits"
            and {"max-connections", "max-queues"} <= set(entry.get("value") or {})
        }
        for vhost in as_mappings(content.get("vhosts")):
            if vhost.get("name") not in limited:
                yield (
                    item.urn,
                    f"vhost '{vhost.get('name')}' has no limits of connections and queues",
                )
        for user in as_mappings(content.get("users")):
            if not {"max-connections", "max-channels"} <= set(user.get("limits") or {}):
                yield (
                    item.urn,
                    f"user '{user.get('name')}' has no limits of connections and channels",
                )


RULES = (
    StackRule(
        "standby-in-production",
        "mandatory",
        "Production has a standby region with a link from the primary.",
        "Declare a second region, add it to dr.standby, and add a link to it. For components: a Failover.",
        _check_standby,
    ),
    StackRule(
        "disruption-budget",
        "mandatory",
        "Workloads of several pods have a PodDisruptionBudget.",
        "Add a PodDisruptionBudget with maxUnavailable 1.",
        _check_disruption_budgets,
    ),
    StackRule(
        "stateful-protected",
        "mandatory",
        "In production resources that hold messages, or the keys to them, are protected from "
        "deletion.",
        "Register it with protect=True.",
        _check_protection,
    ),
    StackRule(
        "limits",
        "mandatory",
        "In production all users and vhosts state their limits, or -1 for none.",
        "Set limits of connections, channels and queues.",
        _check_limits,
    ),
    StackRule(
        "queues-replicated",
        "mandatory",
        "In production all queues are quorum queues or streams.",
        "Set the queue's type to quorum.",
        _check_queue_types,
    ),
)
