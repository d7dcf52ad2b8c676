"""The CAs in the stack's state, and the brokers that they have signed."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from warren.components.state.deployed import read_state_once
from warren.components.state.resources import (
    CLUSTER,
    OWN_AUTHORITY,
    ROOT_CERTIFICATE,
    DeployedResources,
    Urn,
    read_property,
)

_SERVER_CERTIFICATE = (
    "warren:broker:Broker",
    "warren:certificates:Certificate",
    "tls:index/locallySignedCert:LocallySignedCert",
)


def list_signers(deployed: DeployedResources) -> dict[str, str]:
    """Returns the certificate of the CA that has signed each region's server certificate."""
    return {
        key.name.removesuffix("-server"): outputs["caCertPem"].strip()
        for key, outputs in sorted(deployed.items())
        if key.types[-3:] == _SERVER_CERTIFICATE
        and key.name.endswith("-server")
        and outputs.get("caCertPem")
    }


def read_common_name(type_: str, name: str) -> str | None:
    """Returns the common name of a deployed CA, by its component's type and first name."""
    roots = (outputs for urn, outputs in _list_roots(type_).items() if urn.name == name)
    return read_property(next(roots, None), "subject", "commonName")


def find_cluster_authority(region: str) -> Urn | None:
    """Returns the component of the CA that has signed a cluster, if some cluster has that CA as its own."""
    state = read_state_once()
    signer = list_signers(state.select_below({CLUSTER}) if state else {}).get(region)
    for urn, outputs in _list_roots(OWN_AUTHORITY).items():
        if urn.types[-3:-2] == (CLUSTER,) and outputs.get("certPem", "").strip() == signer:
            return urn._replace(types=urn.types[:-1])
    return None


def _list_roots(type_: str) -> dict[Urn, Mapping[str, Any]]:
    state = read_state_once()
    return {
        urn: outputs
        for text, outputs in (state.outputs if state else {}).items()
        if (urn := Urn.parse(text)).types[-2:] == (type_, ROOT_CERTIFICATE)
    }
