"""Rules on regions: their roles, and that each has a cluster and a namespace of its own.

The brokers' namespace denies all other traffic and enforces Pod Security `restricted`, which would break
other workloads in it.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator

from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.model import Finding
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.shared.argument_names import name_key
from warren.components.shared.names.cluster import DEFAULT_CLUSTER_DOMAIN


def validate_roles(settings: Settings) -> Iterator[Finding]:
    """Reports roles of undeclared regions, and regions with two roles."""
    dr, regions = settings.dr, settings.regions
    if dr.primary not in regions:
        yield ("dr", "primary"), describe_undeclared("region", dr.primary, regions)
    primary_key = name_key("dr.primary")
    errors_for_primary = {
        "standby": f"is already {primary_key}; remove it",
        "lost": f"is the primary, which can't be left out; write another region as {primary_key} and "
        f"raise {name_key('dr.epoch')} by one, or remove it",
    }
    for key, reason in errors_for_primary.items():
        names = getattr(dr, key)
        for number, name in enumerate(names):
            if name not in regions:
                yield ("dr", key, number), describe_undeclared("region", name, regions)
            elif name == dr.primary:
                yield ("dr", key, number), f"'{name}' {reason}"
            elif name in names[:number]:
                yield ("dr", key, number), f"'{name}' is listed twice; remove one"


def find_shared_clusters(settings: Settings) -> Iterator[Finding]:
    """Reports regions with the same Kubernetes context, which would overwrite each other's brokers.

    This compares the settings only. Two files or contexts of the same cluster are found by asking the cluster
    (`warren/deploy/engines/embedded/clusters.py`).
    """
    seen: dict[tuple[str, str], str] = {}
    for name, region in settings.regions.items():
        context = getattr(region, "context", None)
        if context is None:
            continue
        cluster = (str(context), _normalize_kubeconfig_path(getattr(region, "kubeconfig", None)))
        if cluster in seen:
            yield (
                ("regions", name, "context"),
                f"'{context}' is already the context of region '{seen[cluster]}', and each region "
                "needs its own cluster; write another context",
            )
        seen.setdefault(cluster, name)


def _normalize_kubeconfig_path(given: str | None) -> str:
    """Returns the normalised path of a kubeconfig. `~` and $KUBECONFIG are not expanded, so that a plan is
    the same on every machine."""
    # POSIX allows a special meaning for two leading slashes; treat them as one.
    return posixpath.normpath(given).replace("//", "/") if given else ""


WELL_KNOWN_NAMESPACES = frozenset(
    {
        "argocd", "calico-apiserver", "cert-manager", "default", "external-dns", "ingress-nginx",
        "istio-ingress", "karpenter", "linkerd", "linkerd-viz", "local-path-storage", "logging",
        "monitoring", "observability", "prometheus", "rook-ceph", "tigera-operator", "traefik",
        "vault", "velero",
    }
)  # fmt: skip
"""Default namespaces of common tools."""


def validate_namespace(settings: Settings) -> Iterator[Finding]:
    """Reports a namespace of the brokers that other workloads use."""
    # In an existing namespace the policies select only warren's pods.
    regions = settings.regions.values()
    if settings.shared_namespace or all(item.has_existing_namespace() for item in regions):
        return
    name, istio = settings.namespace, settings.mesh.istio
    # By the namespace, the key that refers to it.
    others = {
        region.management.controller_namespace: name_key(
            "regions", key, "management.controller_namespace"
        )
        for key, region in settings.regions.items()
        if region.management is not None
    }
    if istio is not None and istio.gateway is not None:
        others[istio.gateway.partition("/")[0]] = "mesh.istio.gateway"
    remedy = (
        "write another for the brokers, such as rabbitmq, or shared_namespace: true if they "
        "already run there"
    )
    if name in others:
        yield (
            "namespace",
            f"'{name}' is also the value of {others[name]}, and network policies would block that "
            f"workload; {remedy}",
        )
    # By custom `-system` ends the names of what serves a whole cluster: istio-system, flux-system.
    elif name in WELL_KNOWN_NAMESPACES or name.startswith("kube-") or name.endswith("-system"):
        yield (
            "namespace",
            f"'{name}' is used by other workloads, which network policies would block; {remedy}",
        )


def validate_cluster_domains(settings: Settings) -> Iterator[Finding]:
    """Reports another cluster domain than the default in a cluster that warren creates."""
    for name, region in settings.regions.items():
        domain = region.broker.cluster_domain
        if region.cloud != "existing" and domain != DEFAULT_CLUSTER_DOMAIN:
            yield (
                ("regions", name, "broker", "cluster_domain"),
                f"is {domain}, but the cluster that warren creates has {DEFAULT_CLUSTER_DOMAIN}; write "
                "the key only in regions with cloud: existing",
            )


def validate_shape(settings: Settings) -> Iterator[Finding]:
    """Reports a shape that lacks regions."""
    dr = settings.dr
    if dr.shape == "active-passive" and not dr.standby:
        yield ("dr", "shape"), "active-passive needs a standby; add a region to dr.standby"
    if dr.shape == "active-active" and len(settings.regions) < 2:
        yield (
            ("dr", "shape"),
            "active-active needs two or more regions; declare another, or write none",
        )
