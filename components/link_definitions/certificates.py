"""`warren:links:LinkCertificates`: a certificate for each pair of linked regions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi

from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.certificates import (
    Certificate,
    CertificateArgs,
    CertificateAuthority,
)
from warren.components.settings.models.links import LinkBase, certificate_file_stem, link_user_name
from warren.components.settings.models.stack import Tls
from warren.components.settings.values import duration_seconds


@dataclass(frozen=True)
class LinkCertificatesArgs:
    """Arguments of the links' certificates.

    The generation is part of the names of certificate, key and upstream user. Raising it replaces all three,
    and the topology Jobs delete the old user, so that its certificate is useless. This is the only way to
    revoke a certificate, since RabbitMQ does not check revocation lists unless it has one
    (`ssl_options.crl_check`).

    Attributes:
        links: all links of the stack.
        authority: the stack's CA.
    """

    links: Sequence[LinkBase]
    authority: CertificateAuthority
    tls: Tls


class LinkCertificates(pulumi.ComponentResource):
    """Client certificates with which a downstream region logs in to its upstream.

    Attributes:
        by_pair: certificates by "<upstream>.<downstream>".
    """

    by_pair: Mapping[str, Certificate]

    def __init__(
        self, name: str, args: LinkCertificatesArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(
            "warren:links:LinkCertificates", name, None, add_purpose(opts, Purpose.DEFINITIONS)
        )
        self._generations = generations = args.tls.link_generations
        users = {
            link.pair: (
                generation := generations.get(link.to, 1),
                link_user_name(link.pair, generation),
            )
            for link in args.links
        }
        self.by_pair = {
            pair: Certificate(
                f"{name}-{pair}-{generation}",
                CertificateArgs(
                    authority=args.authority,
                    common_name=user,
                    uses=["client_auth"],
                    validity_hours=duration_seconds(args.tls.effective_link_validity) // 3600,
                    keeps_validity=args.tls.link_validity is None,
                    renewal_hours=duration_seconds(args.tls.renew_before) // 3600,
                ),
                pulumi.ResourceOptions(parent=self),
            )
            for pair, (generation, user) in sorted(users.items())
        }
        self.register_outputs({"pairs": sorted(self.by_pair)})

    def for_downstream(self, region: str, links: Sequence[LinkBase]) -> dict[str, Certificate]:
        """Returns the certificates that a region needs to connect to its upstreams, by file name."""
        return {
            certificate_file_stem(link.pair, self._generations.get(link.to, 1)): self.by_pair[
                link.pair
            ]
            for link in links
            if link.to == region
        }
