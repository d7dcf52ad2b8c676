"""The settings of a new stack on existing clusters."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from warren.components.settings import SettingsError, parse
from warren.components.settings.models.fence import MIN_FENCING_SERIES
from warren.components.settings.rabbitmq.images import parse_image_series
from warren.components.settings.rabbitmq.tested_series import choose_series
from warren.components.settings.validation.model import Loc
from warren.components.settings.values import parse_major_minor
from warren.components.shared.json_types import JsonObject
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.setup.new_project.contexts import KubeContext
from warren.setup.new_project.region import fit_region_to_cluster, local_networks
from warren.setup.new_project.survey import ClusterSurvey, survey_cluster

Remarks = dict[Loc, list[str]]
"""Comments, by the path of the key that they are about."""

_EXAMPLE = {
    "exchanges": {"orders": {"type": "topic"}},
    "queues": {"orders.work": {"type": "quorum"}},
    "bindings": [{"exchange": "orders", "queue": "orders.work", "routing_key": "#"}],
}
"""The example vhost of a new stack."""


@dataclass(frozen=True)
class NewStackOptions:
    """Where a new stack runs.

    Attributes:
        contexts: kubeconfig contexts by region, the primary first.
        domain: the DNS domain of the regions' host names.
        clusters: surveys of the clusters that answered, by region.
        allow: clients' address ranges (CIDR); if empty, the nodes' own networks.
        image: the brokers' image; "" for the default.
        service_type: LoadBalancer or NodePort; "" to choose by each cluster.
    """

    contexts: Mapping[str, KubeContext]
    domain: str
    clusters: Mapping[str, ClusterSurvey] = field(default_factory=dict[str, ClusterSurvey])
    allow: Sequence[str] = ()
    image: str = ""
    service_type: str = ""


def survey_clusters(
    contexts: Mapping[str, KubeContext], directory: Path, progress: Progress
) -> dict[str, ClusterSurvey]:
    """Asks all clusters at once, and reports each. Returns those that answered, by region."""
    with ThreadPoolExecutor() as pool:
        futures = {
            name: pool.submit(survey_cluster, item, directory) for name, item in contexts.items()
        }
    surveys: dict[str, ClusterSurvey] = {}
    for name, answer in futures.items():
        try:
            surveys[name] = answer.result()
            progress(f"{name} ({contexts[name].name}): {surveys[name].summary()}")
        except WarrenError as error:
            progress(f"{name}: {error.message}")
    return surveys


def build_starter_settings(target: NewStackOptions, stack: str) -> tuple[JsonObject, Remarks]:
    """Returns valid settings with an example topology, by their keys without `warren:`, and comments.

    Raises:
        WarrenError: the target's values are invalid, or clients' ranges are unknown; exit code 2.
    """
    values, remarks = build_base_settings(target, {})
    values["topology"] = {"vhosts": {"shop": dict(_EXAMPLE)}}
    remarks["topology",] = ["an example, for the users producer and consumer; write your own"]
    try:
        parse(values, stack)
    except SettingsError as error:
        raise WarrenError(f"{error}\n", "Nothing was written.", 2) from None
    return values, remarks


def build_base_settings(
    target: NewStackOptions,
    broker: Mapping[str, Any],
    storage_class: str = "",
    fallback: Sequence[str] = (),
) -> tuple[JsonObject, Remarks]:
    """Returns the settings of domain, brokers, regions and roles, not yet validated, and comments.

    Args:
        broker: settings under `warren:broker` to keep.
        storage_class: the storage class to use in the clusters that have it.
        fallback: clients' ranges, if neither the target nor `broker` has any.

    Raises:
        WarrenError: clients' ranges are unknown or invalid, or the Service type can't be had; exit code 2.
    """
    remarks: Remarks = {}
    service = dict(broker.get("service", {}))
    allowed = target.allow or service.get("allowed_sources")
    if not allowed:
        allowed = local_networks(target.clusters.values()) or fallback
        remarks["broker", "service"] = [
            f"clients may connect from {', '.join(allowed)}; write your applications' ranges"
        ]
    common = {**broker, "service": service | {"allowed_sources": _validate_allowed_ranges(allowed)}}
    if target.image:
        common["image"] = target.image
        if series := parse_image_series(target.image):
            common["version"] = series
    regions: dict[str, JsonObject] = {}
    for name, context in target.contexts.items():
        regions[name] = {"cloud": "existing", "context": context.name}
        if context.kubeconfig:
            regions[name]["kubeconfig"] = context.kubeconfig
        if storage_class:
            regions[name]["storage_class"] = {"name": storage_class}
        remarks["regions", name] = _fit_region(name, regions[name], target, common)
    primary, *standby = regions
    roles: JsonObject = {"primary": primary}
    series = str(common.get("version") or choose_series(common.get("image")))
    if standby and parse_major_minor(series) < MIN_FENCING_SERIES:
        remarks["dr",] = [
            f"{', '.join(standby)} can't be a standby, which needs RabbitMQ 4.3 or later: upgrade, and then "
            f"write standby: [{', '.join(standby)}]"
        ]
    elif standby:
        roles["standby"] = standby
    values = {"domain": target.domain, **_choose_namespace(target, remarks)}
    return values | {"broker": common, "regions": regions, "dr": roles}, remarks


def _choose_namespace(target: NewStackOptions, remarks: Remarks) -> JsonObject:
    """Returns the key `namespace` with the first existing one, or nothing if no cluster has one."""
    found = {name: item.platform.namespace for name, item in target.clusters.items()}
    chosen = next(filter(None, found.values()), "")
    for name, namespace in found.items():
        if namespace not in ("", chosen):
            remarks["regions", name].append(
                f"all regions use one name, so this cluster needs a namespace {chosen} instead"
            )
    return {"namespace": chosen} if chosen else {}


def _fit_region(
    name: str, region: JsonObject, target: NewStackOptions, common: JsonObject
) -> list[str]:
    if target.service_type not in ("", "LoadBalancer", "NodePort"):
        raise WarrenError(
            f"There is no --service-type {target.service_type}.",
            "Choose LoadBalancer or NodePort.",
            2,
        )
    cluster = target.clusters.get(name)
    if target.service_type == "NodePort" and not (cluster and cluster.nodes):
        raise WarrenError(
            f"NodePort needs the address of a node, and the cluster of '{name}' could not be asked.",
            "Correct its context, or leave out --service-type.",
            2,
        )
    if cluster is not None:
        return fit_region_to_cluster(region, cluster, common, target.service_type)
    return [
        "the cluster could not be asked: it needs a node for each broker, a storage class and load "
        "balancers. For links, write its outgoing addresses under egress"
    ]


def _validate_allowed_ranges(allowed: Sequence[str]) -> list[str]:
    remedy = "Say who may connect, such as the range of your applications: --allow 203.0.113.0/24"
    if not allowed:
        raise WarrenError("The clients' addresses are unknown.", remedy, 2)
    try:
        return [str(ipaddress.ip_network(str(item))) for item in allowed]
    except ValueError as error:
        raise WarrenError(f"Invalid range for allowed_sources: {error}.", remedy, 2) from None
