"""Annotations of the AMQPS service on Google Cloud.

GKE's own controller makes a regional passthrough Network Load Balancer: TCP arrives untouched with
the client's address, and `loadBalancerSourceRanges` become a firewall rule. Backend services (not
the older target pools) check each node's health, and carry an established connection on until it
ends.
"""

from __future__ import annotations

import pulumi

from warren.components.clouds.clusters.addresses import plan_regional_subnets
from warren.components.clouds.clusters.private_address import check_address_in_subnet
from warren.components.rabbitmq.broker.services import is_correction_postponed
from warren.components.settings.models.clouds.gcp import GcpRegion
from warren.components.settings.models.clouds.gcp.facts import GCP_ADDRESSES, GCP_SUBNETS
from warren.components.settings.models.clouds.load_balancer import (
    has_private_address,
    has_private_load_balancer,
)
from warren.components.shared.inputs import apply_inputs
from warren.components.state.deployed import get_known_state, read_broker_part
from warren.components.state.resources import BROKERS, read_fields, read_property

BACKEND_ANNOTATION = "cloud.google.com/l4-rbs"
ADDRESS_ANNOTATION = GCP_ADDRESSES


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


def choose_private_address(region: str, settings: GcpRegion) -> pulumi.Input[str | None]:
    """Returns the advertised address for an internal load balancer in a network that warren creates.

    Without GKE's subsetting, only `spec.loadBalancerIP` is read (cloud-provider-gcp, `ilbIPToUse`). With
    subsetting that field is read too (ingress-gce, `IPv4ToUse`), and neither needs a reserved Address.
    """
    service = settings.broker.service
    if (
        settings.advertise is None
        or not has_private_load_balancer(settings)
        or not settings.has_new_network()
        or any(key in service.annotations for key in GCP_SUBNETS)
    ):
        return None
    if is_correction_postponed(region, service, settings.cloud):
        # A public load balancer can't take a private address.
        return _read_requested_address(region)
    forwarded = None if GCP_ADDRESSES in service.annotations else _find_forwarded_address(region)

    def choose(host: str, cidr: str) -> str | None:
        if host == forwarded:
            return None
        subnet = plan_regional_subnets(cidr).nodes
        return host if check_address_in_subnet(region, "advertise.host", host, subnet) else None

    return apply_inputs(choose, settings.advertise.host, settings.network.cidr)


def _read_requested_address(region: str) -> str | None:
    service = read_broker_part("kubernetes:core/v1:Service", f"{region}-amqps")
    return read_property(service, "spec", "loadBalancerIP")


def _find_forwarded_address(region: str) -> str | None:
    """Returns the address that a running region advertises, if its internal load balancer neither has that
    address nor has asked for it.

    A gateway may have that address and forward to the load balancer, whose own address then has to stay.
    """
    service = read_broker_part("kubernetes:core/v1:Service", f"{region}-amqps")
    annotations = read_fields(read_property(service, "metadata", "annotations"))
    has_asked = GCP_ADDRESSES in annotations or read_property(service, "spec", "loadBalancerIP")
    if has_asked or not has_private_address(annotations):
        return None
    advertised = get_known_state().find_component(BROKERS, region).get("host")
    own = read_property(service, "status", "loadBalancer", "ingress", 0, "ip")
    return advertised if own and own != advertised else None
