"""The CA of a cluster that is given none.

A running cluster keeps the CA that has signed it, also if another cluster has created that CA. So the first
cluster of a program can be removed, and clients go on trusting the same certificate.
"""

from __future__ import annotations

import pulumi

from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq.certificates.authority import build_authority_args
from warren.components.settings.models.arguments import AuthorityArguments
from warren.components.state.authorities import find_cluster_authority, read_common_name
from warren.components.state.claims import RefusedError, get_claims
from warren.components.state.resources import OWN_AUTHORITY


def create_own_authority(
    region: str, validity: str, cluster: pulumi.Resource
) -> CertificateAuthority:
    """Creates the CA as the cluster's child.

    Raises:
        RefusedError: another cluster has taken over the CA of this name.
    """
    name = f"{region}-ca"
    keepers = get_claims().authorities
    options = pulumi.ResourceOptions(parent=cluster)
    signer = find_cluster_authority(region)
    if signer is not None and signer.name not in (name, *keepers):
        name = signer.name
        options.aliases = [str(signer)]
    if (keeper := keepers.setdefault(name, region)) != region:
        raise RefusedError(
            f"{region}: {keeper} has taken over the CA {name}; pass "
            f"authority={keeper.replace('-', '_')}.authority to {region}. Nothing was changed."
        )
    arguments = AuthorityArguments(validity=validity)
    args = build_authority_args(region, arguments, read_common_name(OWN_AUTHORITY, name))
    return CertificateAuthority(name, args, options)
