"""Lets a failover renew the certificates that have ended, or are about to."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from typing import Any

import pulumi

from warren.components.hold.outage import get_outage
from warren.components.shared.inputs import replace_unknown
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import CERTIFICATE, ResourceKey, read_texts

_MARGIN = timedelta(days=3)
"""The next update may wait for a working day."""


def is_ending(certificate: str) -> bool:
    """Returns whether this update is a failover that has to renew the `Certificate` with this name."""
    end = _read_certificate(certificate).get("validityEndTime")
    return bool(end) and datetime.fromisoformat(str(end)) < datetime.now(UTC) + _MARGIN


def renew_files(
    secret: ResourceKey,
    wanted: Mapping[str, pulumi.Input[str]],
    certificates: Mapping[str, pulumi.Resource],
) -> dict[str, pulumi.Input[str]] | None:
    """Returns a Secret's deployed files with the renewed certificates; None if the failover renews none.

    Args:
        wanted: the program's files.
        certificates: the `Certificate` of each pair of files `STEM.crt` and `STEM.key`, by stem.
    """
    if not get_outage().is_failover:
        return None
    deployed = read_texts(get_known_state().find_inputs(secret))
    renewed = [
        f"{stem}.{kind}"
        for stem, certificate in certificates.items()
        if _is_outdated(deployed.get(f"{stem}.crt"), certificate.pulumi_resource_name)
        for kind in ("crt", "key")
    ]
    if not renewed:
        return None
    files = read_deployed_files(secret)
    # A key of another generation is left out, and the certificate is for the deployed key.
    return {**files, **{name: replace_unknown(wanted[name], files[name]) for name in renewed}}


def read_deployed_files(secret: ResourceKey) -> dict[str, pulumi.Output[str]]:
    """Returns the files that a Secret, or a patch of one, was deployed with."""
    deployed = read_texts(get_known_state().find_inputs(secret))
    return {name: pulumi.Output.secret(text) for name, text in deployed.items()}


def _is_outdated(file: str | None, certificate: str) -> bool:
    """An earlier try may have ended between the renewal and the Secret."""
    signed = _read_certificate(certificate).get("certPem", file)
    return file is not None and (is_ending(certificate) or file != signed)


def _read_certificate(name: str) -> Mapping[str, Any]:
    if not get_outage().is_failover:
        return {}
    key = ResourceKey((CERTIFICATE, "tls:index/locallySignedCert:LocallySignedCert"), name)
    return get_known_state().find_outputs(key)
