"""Finds running brokers whose certificate would be signed by another CA than the one their clients trust."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from warren.components.guards.losses import Loss
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq.certificates.authority import get_root
from warren.components.state.authorities import list_signers
from warren.components.state.deployed import DeployedState
from warren.components.state.resources import (
    CLUSTER,
    OWN_AUTHORITY,
    ROOT_CERTIFICATE,
    STATEFUL_SET,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    Urn,
    read_property,
)


def select_inherited_authority(
    planned: Mapping[ResourceKey, PlannedResource], state: DeployedState
) -> DeployedResources:
    """Returns the deployed resources of a CA that a cluster has taken over, under another cluster's name."""
    names = {key.name for key in planned if key.types == (CLUSTER, OWN_AUTHORITY)}
    names -= {f"{key.name}-ca" for key in planned if key.type == STATEFUL_SET}
    return {
        key: outputs
        for key, outputs in (state.select_below({CLUSTER}) if names else {}).items()
        if key.types[1:2] == (OWN_AUTHORITY,) and key.name in names
    }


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
    elif get_root(authority) is None:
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
    if authority is None or get_root(authority) is not None or not list_signers(deployed):
        return None
    certificate = await authority.certificate.future()
    return _describe_change(deployed, [certificate] if certificate else [])


def _list_kept_certificates(authority: CertificateAuthority, state: DeployedState) -> Iterator[str]:
    """Yields the deployed certificate of a generated CA, unless its arguments replace it."""
    root = get_root(authority)
    assert root is not None  # noqa: S101 - by the caller
    name, args = root
    for text, outputs in state.outputs.items():
        urn = Urn.parse(text)
        if (
            (urn.types[-2:], urn.name) == ((authority.pulumi_resource_type, ROOT_CERTIFICATE), name)
            and outputs.get("validityPeriodHours") == args.validity_hours
            and read_property(outputs, "subject", "commonName") == args.common_name
        ):
            yield outputs.get("certPem", "")


def _describe_change(deployed: DeployedResources, certificates: Collection[str]) -> Loss | None:
    same = {certificate.strip() for certificate in certificates}
    regions = [region for region, signer in list_signers(deployed).items() if signer not in same]
    if not regions:
        return None
    return Loss(
        "ca",
        f"{', '.join(regions)}: the brokers would get another CA (authority), and clients that trust the "
        "present one could not connect. A renamed CertificateAuthority needs an alias. To share the CA of "
        "a running cluster, pass that cluster's to the new one, as in "
        f"authority={regions[0].replace('-', '_')}.authority. To keep the CA of a cluster that you "
        f"remove, give {regions[0]} no authority",
    )
