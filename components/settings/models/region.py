"""Settings of a region on any cloud, and the questions that each cloud's model answers. The rest of the
program uses these and never checks the cloud."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.settings.validation.open_ranges import EVERYWHERE, is_public
from warren.components.settings.values import (
    CidrInputs,
    DnsName,
    Label,
    LabelKey,
    ObjectRefInput,
    TextInput,
    make_dummy_name,
)
from warren.components.shared.pending import AcceptsOutput

_OTHER_CONTROLLERS = re.compile(
    r"traefik|haproxy|contour|kong|istio|cilium|openshift|apisix|gateway|tailscale|\b(alb|gce|f5)\b"
)
"""Matches the usual class names of ingress controllers that ignore ingress-nginx's annotations."""


class ManagementIngress(Model):
    """An Ingress for RabbitMQ's management UI, with TLS and from the given address ranges only."""

    host: Annotated[DnsName, AcceptsOutput(make_dummy_name)] = Field(
        description="Host name of the management UI."
    )
    ingress_class: Label = Field(default="nginx", description="Ingress class.")
    controller_namespace: Label = Field(
        default="ingress-nginx",
        description="Namespace of the ingress controller, which network policies let connect to the UI.",
    )
    tls_secret: ObjectRefInput = Field(
        description="TLS Secret in the brokers' namespace, from a CA that browsers trust. cert-manager "
        "writes it if `annotations` name an issuer; the controller may then reach its HTTP-01 solver."
    )
    allowed_sources: CidrInputs = Field(
        min_length=1, description="Address ranges (CIDR) of the operators. 0.0.0.0/0 is refused."
    )
    annotations: dict[LabelKey, TextInput] = Field(
        default_factory=dict, description="Additional annotations; they override warren's."
    )
    sources_enforced_by: Literal["ingress-nginx", "own"] | None = Field(
        default=None,
        description="What enforces allowed_sources. ingress-nginx: warren's annotations, which only that "
        "controller reads; the default if `ingress-nginx` is in the name of the class or of the controller's "
        "namespace. own: you have given the ranges to another controller, or to a firewall in front of it. "
        "An Ingress with neither is refused.",
    )

    @property
    def uses_cert_manager(self) -> bool:
        """Whether an annotation asks cert-manager for the certificate."""
        keys = (
            "cert-manager.io/issuer",
            "cert-manager.io/cluster-issuer",
            "kubernetes.io/tls-acme",
        )
        return any(key in self.annotations for key in keys)

    @property
    def enforcer(self) -> str | None:
        """What enforces `allowed_sources`; None if nothing is known to.

        The class `nginx` says nothing, since F5's NGINX Ingress Controller has it too. That controller runs
        in the namespace `nginx-ingress`, and needs the annotation `nginx.org/ssl-services` for brokers.
        """
        is_nginx = (
            any("ingress-nginx" in name for name in (self.ingress_class, self.controller_namespace))
            and not _OTHER_CONTROLLERS.search(self.ingress_class)
            and not any(key.startswith(("nginx.org/", "nginx.com/")) for key in self.annotations)
        )
        return self.sources_enforced_by or ("ingress-nginx" if is_nginx else None)

    def find_errors(self) -> Iterator[Finding]:
        """Reports ranges that are open to everybody."""
        wide = [item for item in enumerate(self.allowed_sources) if item[1] in EVERYWHERE]
        for number, cidr in wide:
            yield (
                ("allowed_sources", number),
                f"{cidr} opens the management UI to the public internet; write your operators' ranges",
            )
        if not wide and is_public(self.allowed_sources):
            yield (
                "allowed_sources",
                "together these ranges open the management UI to the public internet; write your "
                "operators' ranges",
            )


AddressType = Literal["A", "AAAA", "CNAME"]
"""Type of the DNS record for an address."""

_DNS_NAME = re.compile(
    r"^(?=.{1,253}$)([A-Za-z0-9]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?\.)*[A-Za-z0-9]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?$"
)

_LOCAL_NAMES = re.compile(r"(^|\.)(localhost|localdomain|svc|cluster\.local)$", re.IGNORECASE)
"""Names that resolve on one machine (RFC 6761) or inside one cluster only."""


def validate_advertised_host(value: str) -> str:
    try:
        address = ipaddress.ip_address(value)
    except ValueError:
        if not _DNS_NAME.match(value) or value.rpartition(".")[2].isdigit():
            raise ValueError(
                f"'{value}' is neither an IP address nor a DNS name; write the name alone, without "
                "scheme, brackets or port (the port is advertise.port)"
            ) from None
        if _LOCAL_NAMES.search(value):
            raise ValueError(
                f"'{value}' resolves on one machine or in one cluster only; write the address or "
                "name that other regions reach"
            ) from None
        return value
    if (
        address.is_loopback
        or address.is_unspecified
        or address.is_link_local
        or address.is_multicast
        or "%" in value
    ):
        raise ValueError(
            f"'{value}' can't be reached from another machine; write the address that other "
            "regions reach"
        )
    return str(address)


ANYWHERE = "0.0.0.0/0"
AMQPS_PORT = 5671
PRIMARY_PORT = 15682
"""Port of the page /primary, which the load balancer of a fenced region also serves."""


class Advertise(Model):
    """Address at which other regions and clients reach the brokers, if there is no load balancer."""

    host: Annotated[
        str, AfterValidator(validate_advertised_host), AcceptsOutput(make_dummy_name)
    ] = Field(description="IP address or DNS name, without scheme and port.")
    port: Annotated[int, Field(ge=1, le=65535)] = Field(
        default=AMQPS_PORT, description="AMQPS port."
    )
    primary_port: Annotated[int, Field(ge=1, le=65535)] = Field(
        default=PRIMARY_PORT,
        description="Port of the page /primary, which health checks request in a stack with a standby.",
    )


class RegionBase(Model):
    """Settings of a region on any cloud."""

    cloud: str = Field(description="Says which kind this is; the other keys depend on it.")
    broker: Broker = Field(
        default_factory=Broker.model_construct,
        description="Settings of this region's brokers, merged over warren:broker.",
    )
    protect: bool = Field(
        default=False,
        description="true protects clusters, volumes and encryption keys from deletion, also by `warren "
        "down`; to delete a region, first run an `up` with protect: false. Except on the lab, `pulumi "
        "destroy` is refused unless you have written false in every region.",
    )
    advertise: Advertise | None = Field(
        default=None,
        description="Overrides the load balancer's address, for NodePort or your own proxy.",
    )
    management: ManagementIngress | None = Field(
        default=None,
        description="Ingress for RabbitMQ's management UI. Without it, use kubectl port-forward.",
    )

    def exclusive_ranges(self) -> Mapping[str | Loc, str]:
        """Returns the address ranges that no other region may use, by their key."""
        return {}

    def existing_ranges(self) -> Mapping[str | Loc, str]:
        """Returns the address ranges of a network that the region uses but does not create, by their key."""
        return {}

    def has_existing_namespace(self) -> bool:
        """Returns whether the brokers' namespace belongs to somebody else."""
        return False

    def has_new_network(self) -> bool:
        """Returns whether the stack creates the region's network, which it joins with no other."""
        return False

    def find_misread_load_balancer(self) -> Iterator[Finding]:
        """Reports a load balancer that the cloud makes internal although its annotations do not say so."""
        yield from ()

    def find_internal_obstacle(self, peer: RegionBase) -> str | None:
        """Returns why the cloud keeps a peer in a joined network from an internal load balancer here, with
        the remedy; None if it does not."""
        del peer
        return None

    def find_name_server_obstacle(self, annotations: Mapping[str, str]) -> str | None:
        """Returns why the cloud's default load balancer with these annotations can't serve DNS, with what
        else would work; None if it can."""
        del annotations
        return None

    def can_refuse_mixed_protocols(self) -> bool:
        """Returns whether the cloud's default load balancer may refuse UDP and TCP in one Service."""
        return False

    def count_own_sources(self) -> int:
        """Counts the egress ranges from which the cluster's own pods arrive at its load balancer."""
        return 0

    def cluster_internal_ranges(self) -> Mapping[str | Loc, str]:
        """Returns the address ranges that are used inside this region's cluster only, by their key."""
        return {}

    def find_errors(self) -> Iterator[Finding]:
        """Reports what the cloud would refuse, judged by this region's settings."""
        given = self.broker.service.allowed_sources
        if is_public(given) and not any(item in EVERYWHERE for item in given):
            yield (
                ("broker", "service", "allowed_sources"),
                "together these ranges are open to the public internet; write [0.0.0.0/0] if that "
                "is intended",
            )

    def find_warnings(self) -> Iterator[Finding]:
        """Reports valid settings of the cloud that are a risk."""
        yield from ()

    def load_balancer_record_type(self) -> AddressType | None:
        """Returns the record type of the cloud's load balancers; None if unknown."""
        return None

    def count_reserved_addresses(self) -> int:
        """Returns how many public addresses the program reserves for the load balancer; 0 if the load
        balancer gets its own, or with `advertise`."""
        return 0

    def cloud_location(self) -> str | None:
        """Returns the cloud's name of the region or location."""
        return None

    def owner_and_realm(self) -> tuple[str, str]:
        """Returns the account, subscription or project, and the realm within which rights can be granted.

        Raises:
            TypeError: the cloud has none.
        """
        raise TypeError(f"cloud '{self.cloud}' has no accounts")

    def list_new_network_ranges(self) -> Sequence[str]:
        """Returns the address ranges of the nodes and pods, if the stack creates the region's network."""
        return ()

    def list_given_egress(self) -> Sequence[str]:
        """Returns the address ranges that the settings give for the region's outgoing connections."""
        return ()

    def count_egress_ranges(self) -> int:
        """Counts address ranges of the region's outgoing connections; 0 if unknown."""
        return 0

    def validate_firewall_rules(self, ranges: int, ports: Sequence[int]) -> Iterator[Finding]:
        """Reports what is wrong with so many source ranges at these ports, those of linked regions
        included."""
        del ranges, ports
        yield from ()

    @property
    def ingress_range_and_port(self) -> tuple[str, int]:
        """Address range and port at which other regions reach this one. The range is 0.0.0.0/0 if the address
        is unknown or a name."""
        if self.advertise is None:
            return ANYWHERE, AMQPS_PORT
        try:
            return str(ipaddress.ip_network(self.advertise.host)), self.advertise.port
        except ValueError:
            return ANYWHERE, self.advertise.port
