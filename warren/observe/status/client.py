"""An application's connection settings, from the stack's outputs."""

from __future__ import annotations

from typing import Any

from warren.components.shared.client_settings import build_client_document
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.values import MASK


def client_document(
    outputs: StackOutputs[str], user: str, region: str | None, vhost: str | None, *, secrets: bool
) -> dict[str, Any]:
    """Returns a client's settings (`warren.components.shared.client_settings.build_client_document`).

    Args:
        user: the application's user.
        region: always connect to this region; None to follow the primary.
        vhost: one of the user's; its first by default.
        secrets: include the password.

    Raises:
        WarrenError: there is no such user, region or vhost, or its password is not known; or the outputs are
            a region's copy, without client settings.
    """
    if (client := outputs.client) is None:
        raise WarrenError(
            "The regions' copy of the stack's outputs has no client settings.",
            "Run the command where the stack's state is at hand.",
        )
    _refuse_unknown("application user", user, client.vhosts)
    if region is not None:
        _refuse_unknown("region", region, client.regions)
    if vhost is not None:
        _refuse_unknown(f"vhost of user '{user}'", vhost, client.vhosts[user])
    has_password = user in outputs.users
    if secrets and not has_password:
        raise WarrenError(
            f"Only the application knows the password of user '{user}', if it has one.",
            "Leave out --show-secrets, and add the password yourself. A password that a VirtualHost has "
            "generated is shown where its program's state is at hand.",
            2,
        )
    password = outputs.users[user] if secrets else None
    found = build_client_document(client, user, password, outputs.ca, region=region, vhost=vhost)
    return {**found, "password": MASK} if has_password and not secrets else found


def warn_of_missing_zone(outputs: StackOutputs[str]) -> str | None:
    """Returns a hint if the stack has no DNS zone for the name that follows the primary; else None."""
    client = outputs.client
    if outputs.names is not None or client is None or client.global_ in client.regions.values():
        return None
    host, remedy = client.global_.host, f"For the primary's address, add --region {outputs.primary}"
    if outputs.declared_by:  # a cluster's record does not say whether the program has a Dns
        return f"{host} resolves only if your DNS has it, or delegates it to a Dns. {remedy}"
    return f"without warren:naming, {host} resolves only if your own DNS has it. {remedy}"


def _refuse_unknown(what: str, name: str, choices: Any) -> None:
    if name not in choices:
        there = ", ".join(sorted(choices)) or "none"
        raise WarrenError(f"There is no {what} '{name}'.", f"Choose one of: {there}.", 2)
