"""The brokers' server certificate from the stack's CA."""

from __future__ import annotations

from collections.abc import Sequence

import pulumi

from warren.components.rabbitmq.certificates import CertificateArgs, CertificateAuthority
from warren.components.settings.models.stack import Tls
from warren.components.settings.values import duration_seconds, is_ip_address


def build_server_certificate_args(
    region: str,
    authority: CertificateAuthority,
    tls: Tls,
    stable_names: Sequence[str],
    external_hosts: pulumi.Output[list[str]],
) -> CertificateArgs:
    """Returns the arguments of the server certificate.

    Args:
        stable_names: DNS names that follow from the settings.
        external_hosts: DNS names and IP addresses of the region's load balancer.
    """
    return CertificateArgs(
        authority=authority,
        # A certificate of our CA logs in as the user of its common name. warren creates no user of this
        # name, and only the brokers' pods have the key. Clients verify the names below.
        common_name=f"server of {region}",
        # Deployed certificates have both uses, and a change would issue them again.
        uses=["server_auth", "client_auth"],
        validity_hours=duration_seconds(tls.certificate_validity) // 3600,
        renewal_hours=duration_seconds(tls.renew_before) // 3600,
        generation=tls.server_generations.get(region, 1),
        dns_names=external_hosts.apply(
            lambda hosts: [
                *stable_names,
                *(host for host in hosts if not is_ip_address(host) and host not in stable_names),
            ]
        ),
        ip_addresses=external_hosts.apply(
            lambda hosts: [host for host in hosts if is_ip_address(host)]
        ),
    )
