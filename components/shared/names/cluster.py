"""Names by which a region fits into a Kubernetes cluster that somebody else runs."""

from __future__ import annotations

from collections.abc import Mapping

REGION_MARKER = "warren-region"
"""The empty ConfigMap that stands for a region in an existing namespace, as the Namespace does otherwise."""

SERIES_ANNOTATION = "warren.dev/rabbitmq-series"
"""The StatefulSet's annotation with RabbitMQ's release series, such as "4.3"."""

DEFAULT_CLUSTER_DOMAIN = "cluster.local"
CLUSTER_DOMAIN_ANNOTATION = "warren.dev/cluster-domain"
"""The StatefulSet's annotation with the domain in the brokers' node names, unless that is the default."""


def read_cluster_domain(annotations: Mapping[str, str] | None) -> str:
    """Returns the domain in the brokers' node names, from the annotations of their StatefulSet."""
    return (annotations or {}).get(CLUSTER_DOMAIN_ANNOTATION, DEFAULT_CLUSTER_DOMAIN)
