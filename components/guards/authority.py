"""Finds running brokers whose certificate would be signed by another CA than the one their clients trust."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from warren.components.guards.losses import Loss
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.state.deployed import DeployedState
from warren.components.state.resources import (
    OWN_AUTHORITY,
    ROOT_CERTIFICATE,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    Urn,
    read_property,
)

_SERVER_CERTIFICATE = (
    "warren:broker:Broker",
    "warren:certificates:Certificate",
    "tls:index/locallySignedCert:LocallySignedCert",
)


def find_authority_change(
    deployed: DeployedResources,
    planned: Mapping[ResourceKey, PlannedResource],
    authority: CertificateAuthority | None,
    state: DeployedState,
) -> Iterator[Loss]:
    """Yields a loss if brokers would change to a CA that warren generates.

    Args:
        authority: the caller's CA; None if the component has its own.
    """
    if authority is None:
        own = (key for key in planned if key.types[1:] == (OWN_AUTHORITY, ROOT_CERTIFICATE))
        if all(key in deployed for key in own):
            return
        kept = []
    elif authority.root is None:
        return
    else:
        kept = list(_list_kept_certificates(authority, state))
    if loss := _describe_change(deployed, kept):
        yield loss


async def find_given_authority_change(
    deployed: DeployedResources, authority: CertificateAuthority | None
) -> Loss | None:
    """Returns a loss if brokers would change to a CA whose certificate the caller has passed.

    A certificate that a preview does not know is about to be made, and so is another one.
    """
    if authority is None or authority.root is not None or not _list_signers(deployed):
        return None
    certificate = await authority.certificate.future()
    return _describe_change(deployed, [certificate] if certificate else [])


def _list_kept_certificates(authority: CertificateAuthority, state: DeployedState) -> Iterator[str]:
    """Yields the deployed certificate of a generated CA, unless its arguments replace it."""
    assert authority.root is not None  # noqa: S101 - by the caller
    name, args = authority.root
    for text, outputs in state.outputs.items():
        urn = Urn.parse(text)
        if (
            (urn.types[-2:], urn.name) == ((authority.pulumi_resource_type, ROOT_CERTIFICATE), name)
            and outputs.get("validityPeriodHours") == args.validity_hours
            and read_property(outputs, "subject", "commonName") == args.common_name
        ):
            yield outputs.get("certPem", "")


def _list_signers(deployed: DeployedResources) -> dict[str, str]:
    """Returns the certificate of the CA that has signed each region's server certificate."""
    return {
        key.name.removesuffix("-server"): outputs["caCertPem"].strip()
        for key, outputs in sorted(deployed.items())
        if key.types[-3:] == _SERVER_CERTIFICATE
        and key.name.endswith("-server")
        and outputs.get("caCertPem")
    }


def _describe_change(deployed: DeployedResources, certificates: Collection[str]) -> Loss | None:
    same = {certificate.strip() for certificate in certificates}
    regions = [region for region, signer in _list_signers(deployed).items() if signer not in same]
    if not regions:
        return None
    return Loss(
        "ca",
        f"{', '.join(regions)}: the brokers would get another CA (authority), and clients that trust the "
        "present one could not connect. A renamed CertificateAuthority needs an alias. To share the CA of "
        "a running cluster, pass that cluster's to the new one, as in "
        f"authority={regions[0].replace('-', '_')}.authority",
    )
