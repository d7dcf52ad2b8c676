"""`warren:broker:Distribution`: the CA and the certificate for inter-node TLS in one region.

Anything with the Erlang cookie and a certificate that the nodes trust can join the cluster, and run code on
all nodes (RabbitMQ, "Securing Cluster Communication"; Erlang, "Using TLS for Erlang Distribution"). So each
region has a separate CA, which signs only this certificate. Certificates of links, servers and other regions
are from other CAs, and can't be used to join.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi

from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.rabbitmq.certificates import (
    Certificate,
    CertificateArgs,
    CertificateAuthority,
    CertificateAuthorityArgs,
)
from warren.components.settings.models.stack import Tls
from warren.components.settings.values import duration_seconds
from warren.components.shared.context import MAX_COMMON_NAME_LENGTH, Context, shorten_name


@dataclass(frozen=True)
class DistributionArgs:
    """Arguments of a region's inter-node TLS.

    Attributes:
        names: the brokers' names; the certificate contains their DNS names.
    """

    context: Context
    region: str
    names: BrokerNames
    tls: Tls


class Distribution(pulumi.ComponentResource):
    """A region's CA for inter-node TLS, and its only certificate.

    Attributes:
        authority: the CA. Replacing it restarts all nodes at once.
        certificate: the certificate of all nodes and their command line tools.
    """

    authority: CertificateAuthority
    certificate: Certificate

    def __init__(
        self, name: str, args: DistributionArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:broker:Distribution", name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        self.authority = CertificateAuthority(
            f"{name}-distribution-ca",
            CertificateAuthorityArgs(
                common_name=shorten_name(
                    f"{args.context.cluster_name(args.region)} distribution CA",
                    MAX_COMMON_NAME_LENGTH,
                ),
                validity_hours=duration_seconds(args.tls.ca_validity) // 3600,
            ),
            child,
        )
        self.certificate = Certificate(
            f"{name}-distribution",
            CertificateArgs(
                authority=self.authority,
                common_name=f"nodes of {args.region}",
                # Nodes are both server and client of one another.
                uses=["server_auth", "client_auth"],
                validity_hours=duration_seconds(args.tls.certificate_validity) // 3600,
                renewal_hours=duration_seconds(args.tls.renew_before) // 3600,
                generation=args.tls.server_generations.get(args.region, 1),
                dns_names=args.names.certificate_names(),
            ),
            child,
        )
        self.register_outputs({"certificate": self.certificate.certificate})

    def files(self) -> Mapping[str, pulumi.Input[str]]:
        return {
            "ca.crt": self.authority.certificate,
            "tls.crt": self.certificate.certificate,
            "tls.key": self.certificate.private_key,
        }
