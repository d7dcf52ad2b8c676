"""Consequences of changes to Kubernetes objects."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import permutations
from typing import Any, cast

from warren.components.settings.models.broker.service import OWN_PORTS
from warren.components.shared.broker_count import count_most_brokers
from warren.components.shared.names.cluster import read_cluster_domain
from warren.components.shared.quantities import parse_quantity_or_zero
from warren.components.shared.update_strategy import read_update_strategy
from warren.plan.comparison.consequences.access import (
    is_open_to_internet,
)
from warren.plan.comparison.consequences.configuration import describe_configuration_change
from warren.plan.comparison.consequences.definitions import describe_definitions_change
from warren.plan.comparison.consequences.images import RESTART, describe_image_change
from warren.plan.comparison.consequences.model import Consequence, ConsequenceRule, ResourceChange
from warren.plan.comparison.consequences.monitoring import (
    describe_monitoring_change,
    is_monitoring_server,
)
from warren.plan.comparison.consequences.services import describe_service_change
from warren.plan.comparison.consequences.zones import describe_zone_change
from warren.plan.differences import PropertyChange
from warren.project.suggestions import suggest_command
from warren.values import value_at

_PARTNERS = ("kubernetes:apps/v1:StatefulSet", "kubernetes:autoscaling/v2:HorizontalPodAutoscaler")


def find_partner_inputs(urn: str, resources: Mapping[str, Any]) -> Mapping[str, Any]:
    """Returns the inputs of a StatefulSet's autoscaler, or the reverse. The two share parent and name."""
    for own, other in permutations(_PARTNERS):
        if own in urn:
            return value_at(resources, urn.replace(own, other), "inputs") or {}
    return {}


def _describe_stateful_set_change(change: ResourceChange) -> Iterator[Consequence]:
    if change.kind == "added":
        return
    if is_monitoring_server(change):
        yield from describe_monitoring_change(change)
        return
    replicas = change.old["spec"].get("replicas")
    retention = change.old["spec"].get("persistentVolumeClaimRetentionPolicy", {})
    if change.kind == "removed":
        yield Consequence(
            f"Its {replicas} brokers are removed. {_describe_claim_retention(retention, 'whenDeleted')}",
            is_dangerous=True,
        )
        return
    if change.kind == "replaced":
        yield Consequence(
            "A StatefulSet can't be changed this way: it is deleted and created again, and all its "
            f"brokers are down meanwhile. {_describe_claim_retention(retention, 'whenDeleted')}",
            is_dangerous=True,
        )
    old, new = (
        read_cluster_domain(side.get("metadata", {}).get("annotations"))
        for side in (change.old, change.new)
    )
    if old != new:
        yield Consequence(
            f"The cluster domain in the brokers' node names changes, {old} -> {new}: the brokers start "
            "without their queues and messages.",
            is_dangerous=True,
        )
    for item in change.changes_matching(r"spec\.volumeClaimTemplates"):
        yield Consequence(
            _describe_claim_change(item),
            is_dangerous=parse_quantity_or_zero(item.new) < parse_quantity_or_zero(item.old),
        )
    if not change.partner[1]:
        yield from _describe_scaling((change.old, change.new), change.partner)
    if _has_retained_claims(change.old) and not _has_retained_claims(change.new):
        yield Consequence(
            "PersistentVolumeClaims, with all their messages, are now deleted with their "
            "StatefulSet or broker.",
            is_dangerous=True,
        )
    yield from _describe_pod_template_change(change)


def _describe_scaling(
    stateful_sets: Sequence[Mapping[str, Any]], autoscalers: Sequence[Mapping[str, Any]]
) -> Iterator[Consequence]:
    """Both arguments have the inputs in the older version, and then those in the newer one."""
    current = count_most_brokers(stateful_sets[0], autoscalers[0], value_at)
    wanted = count_most_brokers(stateful_sets[1], autoscalers[1], value_at)
    if wanted < current:
        removed = (
            f"Brokers beyond {wanted} that the autoscaler added"
            if autoscalers[0]
            else f"{current - wanted} of {current} brokers"
        )
        retention = stateful_sets[0]["spec"].get("persistentVolumeClaimRetentionPolicy", {})
        yield Consequence(
            f"{removed} are removed, after their queue members have moved. Classic queues can't move. "
            f"{_describe_claim_retention(retention, 'whenScaled')}",
            is_dangerous=True,
        )
    elif wanted > current and not any(autoscalers):
        yield Consequence(
            f"{wanted - current} brokers are added. Quorum queues and streams get members there."
        )


def _has_retained_claims(inputs: Mapping[str, Any]) -> bool:
    policy = inputs["spec"].get("persistentVolumeClaimRetentionPolicy") or {}
    return all(policy.get(key, "Retain") == "Retain" for key in ("whenDeleted", "whenScaled"))


def _describe_pod_template_change(change: ResourceChange) -> Iterator[Consequence]:
    if not change.changes_matching(r"spec\.template"):
        return
    images = [
        item
        for item in change.changes_matching(r"spec\.template\.spec\.containers\[.*\]\.image$")
        if isinstance(item.old, str) and isinstance(item.new, str)
    ]
    for item in images:
        yield describe_image_change(item.old, item.new)
    for item in change.changes_matching(
        r"spec\.template\..*\.resources\.(limits|requests)\.memory$"
    ):
        if (
            item.new
            and item.old
            and parse_quantity_or_zero(item.new) < parse_quantity_or_zero(item.old)
        ):
            yield Consequence(
                f"Brokers get less memory, {item.old} -> {item.new}: the memory alarm, which "
                "blocks publishers, triggers earlier, and a broker that needs more is killed.",
                is_dangerous=True,
            )
    if _has_host_anti_affinity(change.old) and not _has_host_anti_affinity(change.new):
        yield Consequence(
            "Brokers may share a node: if it fails, the cluster can lose its majority.",
            is_dangerous=True,
        )
    yield from describe_zone_change(change)
    if change.kind == "changed" and not images:
        is_on_delete = read_update_strategy(change.new) == "OnDelete"
        yield Consequence(
            f"The brokers get this change by `{suggest_command('warren restart')}`."
            if is_on_delete
            else RESTART
        )


def _has_host_anti_affinity(inputs: Mapping[str, Any]) -> bool:
    """Returns whether each broker needs its own node."""
    affinity = inputs["spec"]["template"]["spec"].get("affinity") or {}
    required = (affinity.get("podAntiAffinity") or {}).get(
        "requiredDuringSchedulingIgnoredDuringExecution"
    )
    return any(
        cast("dict[str, Any]", item).get("topologyKey") == "kubernetes.io/hostname"
        for item in required or []
    )


def _describe_claim_retention(policy: Mapping[str, str], key: str) -> str:
    if policy.get(key, "Retain") == "Retain":
        return (
            "Their PersistentVolumeClaims, with all messages, stay until the namespace is deleted."
        )
    return "Their PersistentVolumeClaims are deleted with all messages."


def _describe_claim_change(item: PropertyChange) -> str:
    if item.path.endswith(".storage") and parse_quantity_or_zero(item.new) < parse_quantity_or_zero(
        item.old
    ):
        return (
            f"A PersistentVolumeClaim can't shrink: existing ones keep {item.old}, and only new "
            f"brokers get {item.new}."
        )
    if item.path.endswith(".storage"):
        return (
            f"The update grows the volumes from {item.old} to {item.new} one by one, if their storage "
            "class allows it."
        )
    return (
        "Existing PersistentVolumeClaims do not change: only those of new brokers get "
        f"{item.path.rpartition('.')[2]} {item.new or '(the default)'}."
    )


def _describe_namespace_change(change: ResourceChange) -> Iterator[Consequence]:
    if change.is_deleted:
        yield Consequence(
            "Everything in it is deleted, including PersistentVolumeClaims. Messages are lost, "
            "except on volumes with reclaim policy Retain, whose disks can be attached again.",
            is_dangerous=True,
        )
        return
    for item in change.changes_matching(r"metadata\.labels\.pod-security\.kubernetes\.io/enforce$"):
        if item.old == "restricted":
            yield Consequence(
                f"Pod Security is weaker, {item.old} -> {item.new or 'none'}: pods can get more "
                "privileges than brokers need.",
                is_dangerous=True,
            )


def _describe_storage_class_change(change: ResourceChange) -> Iterator[Consequence]:
    if change.kind == "removed":
        yield Consequence(
            "Existing volumes stay, but it can't provision new ones.", is_dangerous=True
        )
    elif change.kind == "replaced":
        yield Consequence(
            "A StorageClass can't be changed, so it is deleted and created again. The change "
            "applies to new volumes only."
        )
        if change.changes_matching(r"reclaimPolicy"):
            now = change.new.get("reclaimPolicy")
            fate = "is retained" if now == "Retain" else "is deleted with all messages"
            yield Consequence(
                f"When the PersistentVolumeClaim of a new volume is deleted, the volume {fate}.",
                is_dangerous=now != "Retain",
            )


def _describe_network_policy_change(change: ResourceChange) -> Iterator[Consequence]:
    if change.is_region_removed:
        return
    if change.kind == "removed":
        yield Consequence(
            "The brokers' ports that this policy closed are open to all pods, and to everything "
            "that can reach the cluster's network.",
            is_dangerous=True,
        )
        return
    if change.kind == "added":
        return
    for port, sources in _public_ports(change.new).items():
        before = _public_ports(change.old).get(port)
        if sources and not before:
            yield Consequence(
                f"Port {port} is opened to the public internet ({sources}).", is_dangerous=True
            )
    if _is_management_open(change.new) and not _is_management_open(change.old):
        yield Consequence("New access to the management API: pods in clients' namespaces.")
    for direction in ("Ingress", "Egress"):
        old, new = (
            (side.get("spec") or {}).get("policyTypes") or [] for side in (change.old, change.new)
        )
        if direction in old and direction not in new:
            yield Consequence(f"{direction} traffic is no longer restricted.", is_dangerous=True)


def _is_management_open(inputs: Mapping[str, Any]) -> bool:
    """Returns whether a policy lets namespaces with the clients' label connect to the management API."""
    return any(
        "warren/client" in ((peer.get("namespaceSelector") or {}).get("matchLabels") or {})
        for rule in (inputs.get("spec") or {}).get("ingress") or []
        if any(port.get("port") == OWN_PORTS["management"] for port in rule.get("ports") or [])
        for peer in rule.get("from") or []
    )


def _public_ports(inputs: Mapping[str, Any]) -> dict[str, str]:
    """Returns the ports that are open to the public internet, each with its source ranges."""
    ports: dict[str, str] = {}
    for rule in (inputs.get("spec") or {}).get("ingress") or []:
        peers = cast("list[dict[str, Any]]", rule.get("from") or [])
        ranges = [peer["ipBlock"]["cidr"] for peer in peers if "ipBlock" in peer]
        if peers and not is_open_to_internet(ranges):
            continue
        for port in rule.get("ports") or [{"port": "all"}]:
            ports[str(port.get("port", "all"))] = ", ".join(ranges) or "no source is set"
    return ports


def _describe_disruption_budget_change(change: ResourceChange) -> Iterator[Consequence]:
    if change.kind == "removed" and not change.is_region_removed:
        yield Consequence(
            "A drain can evict several brokers at once, so quorum queues can become unavailable.",
            is_dangerous=True,
        )
    for item in change.changes_matching(r"spec\.maxUnavailable$"):
        if isinstance(item.old, int) and isinstance(item.new, int) and item.new > item.old:
            yield Consequence(
                f"A drain can evict {item.new} brokers at once, so quorum queues can become "
                "unavailable.",
                is_dangerous=True,
            )


def _describe_job_change(change: ResourceChange) -> Iterator[Consequence]:
    # The Job that checks the image touches no running broker, and the StatefulSet's change tells of restarts.
    if change.kind == "replaced" and not change.name.endswith(
        ("-image-check", "-image-pull", "-rollout")
    ):
        yield Consequence("The definitions are applied to the running brokers again.")


def _describe_autoscaler_change(change: ResourceChange) -> Iterator[Consequence]:
    if change.new and all(change.partner):
        yield from _describe_scaling(change.partner, (change.old, change.new))


KUBERNETES_RULES: Mapping[str, ConsequenceRule] = {
    "StatefulSet": _describe_stateful_set_change,
    "HorizontalPodAutoscaler": _describe_autoscaler_change,
    "Namespace": _describe_namespace_change,
    "StorageClass": _describe_storage_class_change,
    "ConfigMap": describe_configuration_change,
    "Secret": describe_definitions_change,
    "Service": describe_service_change,
    "Job": _describe_job_change,
    "NetworkPolicy": _describe_network_policy_change,
    "PodDisruptionBudget": _describe_disruption_budget_change,
}
"""Rules by kind."""
