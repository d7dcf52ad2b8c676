"""In production a KMS encrypts the stack's secrets, not a passphrase; and its key outlives the primary."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from warren.components.settings.models.clouds import registry
from warren.policies.inputs import value_at
from warren.policies.model import RegisteredResource, Violation
from warren.policies.rules.stack import find_broker_stateful_sets

NAME = "secrets-provider"
LOCATION_NAME = "secrets-provider-location"

_VAULT_SCHEME = "hashivault://"
"""The one secrets provider with a KMS that is no cloud's (Pulumi, "Configuring secrets encryption")."""


def check_secrets_provider(provider: str, stack: str, *, production: bool) -> list[Violation]:
    """Checks the stack's secrets provider.

    The state contains the CA's key and all passwords. A passphrase protects them only as well as it is kept,
    and Pulumi accepts an empty one.

    Args:
        provider: `secretsprovider` of the stack file; empty if not set.
        production: the stack's `warren:production`.
    """
    schemes = [cloud.kms_scheme for cloud in registry.list_clouds() if cloud.kms_scheme]
    if not production or provider.startswith((*schemes, _VAULT_SCHEME)):
        return []
    named = f"'{provider}'" if provider else "not set, so a passphrase encrypts the secrets"
    return [
        Violation(
            NAME,
            "mandatory",
            f"Pulumi.{stack}.yaml",
            f"secretsprovider is {named}.",
            "Use a KMS key: `pulumi stack init --secrets-provider awskms://alias/...`, or for an "
            "existing stack `pulumi stack change-secrets-provider awskms://...`.",
        )
    ]


def check_key_location(provider: str, stack: str, regions: Any, dr: Any) -> list[Violation]:
    """Checks that the key of the stack's secrets is not in the cloud region of a primary with standbys.

    Args:
        provider: `secretsprovider` of the stack file; empty if not set.
        regions: `warren:regions` as the stack file has it.
        dr: `warren:dr` as the stack file has it.
    """
    try:
        primary, standbys = dr["primary"], dr["standby"]
        location = regions[primary]["region"]
    except KeyError, TypeError:
        return []  # there is no standby, or the file names no cloud region
    if not standbys or not location or _find_key_location(provider) != location:
        return []
    return [_build_location_violation(stack, f"{location}, like the primary {primary}")]


def check_key_beside_clusters(
    provider: str, stack: str, resources: Sequence[RegisteredResource], dr: Any
) -> list[Violation]:
    """Checks the same for a program of components, by the Kubernetes clusters that it creates.

    Args:
        dr: `warren:dr` of the stack's config. With roles in the code, each cluster may have the primary.
    """
    location = _find_key_location(provider)
    if location is None or len(find_broker_stateful_sets(resources)) < 2:
        return []
    return [
        _build_location_violation(stack, f"{location}, like the cluster {item.name}")
        for item in resources
        if registry.data_holding_types().get(item.type) == "cluster"
        and location in (item.inputs.get("region"), item.inputs.get("location"))
        and item.name not in (value_at(dr, "standby") or ())
    ]


def _build_location_violation(stack: str, place: str) -> Violation:
    return Violation(
        LOCATION_NAME,
        "advisory",
        f"Pulumi.{stack}.yaml",
        f"secretsprovider is a key in {place}. If that region is lost, "
        "Pulumi can't read the state, and so can't fail over.",
        "Use a key in another region: `pulumi stack change-secrets-provider awskms://...`. Keep the "
        "state's bucket and the pipeline's sign-in elsewhere too.",
    )


def _find_key_location(provider: str) -> str | None:
    for cloud in registry.list_clouds():
        if cloud.kms_location and provider.startswith(cloud.kms_scheme):
            match = re.search(cloud.kms_location, provider)
            return match[1] if match else None
    return None


def read_secrets_provider(project: Path, stack: str) -> str | None:
    """Returns `secretsprovider` of the stack file; "" if it is not set, None if there is no such file."""
    if re.fullmatch(r"[A-Za-z0-9_][A-Za-z0-9_.-]*", stack) is None:
        return None
    folder = _read_top_level_key(project / "Pulumi.yaml", "stackConfigDir") or ""
    return _read_top_level_key(
        project / folder.lstrip("/") / f"Pulumi.{stack}.yaml", "secretsprovider"
    )


def _read_top_level_key(file: Path, key: str) -> str | None:
    """Returns "" without the key, and None without the file. A policy pack's process has no YAML parser."""
    if not file.is_file():
        return None
    match = re.search(rf"^{key}:[ \t]*(\S.*?)?[ \t]*(?:[ \t]#.*)?$", file.read_text("utf-8"), re.M)
    return (match[1] or "").strip("\"'") if match else ""
