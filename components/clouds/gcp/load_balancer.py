"""Annotations of the AMQPS service on Google Cloud.

GKE's own controller makes a regional passthrough Network Load Balancer: TCP arrives untouched with
the client's address, and `loadBalancerSourceRanges` become a firewall rule. Backend services (not
the older target pools) check each node's health, and carry an established connection on until it
ends.
"""

from __future__ import annotations

import pulumi

BACKEND_ANNOTATION = "cloud.google.com/l4-rbs"
ADDRESS_ANNOTATION = "networking.gke.io/load-balancer-ip-addresses"


def service_annotations(address: pulumi.Input[str] | None) -> dict[str, pulumi.Input[str]]:
    """Returns the annotations of a passthrough load balancer. It has no idle timeout, and tracks a
    connection for 10 minutes.

    Args:
        address: the name of the reserved address; None lets GKE pick one (kubernetes/ingress-gce,
            pkg/address: `IPv4ToUse` reads the annotation first).
    """
    annotations: dict[str, pulumi.Input[str]] = {BACKEND_ANNOTATION: "enabled"}
    if address is not None:
        annotations[ADDRESS_ANNOTATION] = address
    return annotations
