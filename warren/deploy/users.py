"""Finds an application's user that the outputs do not have: in its Secret, or in a `VirtualHost`."""

from __future__ import annotations

import base64
import hashlib
import json
import os
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.stack.owners import Owner, read_owners
from warren.clients.stack.region import NotDeclaredError, open_cluster, read_secret
from warren.components.shared.client_settings import CLIENT_KEY, parse_client_document
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.passwords import password_variable

Passwords = Callable[[], Iterable[str]]


def add_user(
    outputs: StackOutputs[str], user: str, directory: Path, list_passwords: Passwords
) -> StackOutputs[str]:
    """Returns the outputs with a user's client settings, and its password if that can be found.

    Without such a user, the client settings list the users that the region has.

    Args:
        list_passwords: returns candidates. A `VirtualHost` stores only hashes in the cluster.

    Raises:
        WarrenError: no region answers.
    """
    failures: list[WarrenError] = []
    for name in sorted(
        outputs.regions, key=lambda one: (one in outputs.lost, one != outputs.primary)
    ):
        try:
            cluster = open_cluster(outputs, name, directory)
            return _read_user_secret(outputs, cluster, user) or _add_owners_users(
                outputs, read_owners(cluster, outputs.namespace), user, list_passwords
            )
        except WarrenError as error:
            failures.append(error)
        except (ApiError, OSError) as error:
            message = (
                f"Cannot read the Secrets of {name} for user '{user}': {str(error).rstrip('.')}."
            )
            failures.append(WarrenError(message, "Use a context that can list them."))
    raise failures[0]


def has_user(outputs: StackOutputs[str], user: str) -> bool:
    """Returns whether the outputs have client settings for a user."""
    return outputs.client is not None and user in outputs.client.vhosts


def _read_user_secret(
    outputs: StackOutputs[str], cluster: Cluster, user: str
) -> StackOutputs[str] | None:
    # Imported late: loading the settings takes half a second.
    from warren.components.settings.models.topology.users import user_secret_name

    with suppress(NotDeclaredError, KeyError, ValueError, TypeError):
        document = json.loads(
            read_secret(cluster, outputs.namespace, user_secret_name(user), CLIENT_KEY)
        )
        password = document["password"]  # None if only the application knows it
        users = {} if password is None else {user: str(password)}
        return replace(outputs, client=parse_client_document(document), users=users)
    return None


def _add_owners_users(
    outputs: StackOutputs[str], owners: Sequence[Owner], user: str, list_passwords: Passwords
) -> StackOutputs[str]:
    from warren.components.settings.keywords.as_stack_file import DEFAULT_DOMAIN

    if (client := outputs.client) is None:
        return outputs
    vhosts, users = dict(client.vhosts), dict(outputs.users)
    for document in (owner.document for owner in owners if owner.document.get("vhosts")):
        permissions = document.get("permissions", ())
        for item in document.get("users", ()):
            name = item["name"]
            vhosts[name] = [one["vhost"] for one in permissions if one["user"] == name]
            if name == user and (password := _find_password(item, list_passwords)):
                users[user] = password
    if len(outputs.regions) == 1 and outputs.domain == DEFAULT_DOMAIN and not client.global_ca:
        # As in `VirtualHost.credentials`: no DNS has this name.
        client = replace(client, global_=client.regions[outputs.primary])
    return replace(outputs, client=replace(client, vhosts=vhosts), users=users)


def _find_password(user: dict[str, str], list_passwords: Passwords) -> str | None:
    """Returns the candidate that has a user's hash: a salt of four bytes, and the digest."""
    stored = base64.b64decode(user.get("password_hash", ""))
    algorithm = "sha512" if user.get("hashing_algorithm", "").endswith("sha512") else "sha256"

    def has_hash(password: str) -> bool:
        return hashlib.new(algorithm, stored[:4] + password.encode()).digest() == stored[4:]

    given = os.environ.get(password_variable(user["name"]), "")
    return given if has_hash(given) else next(filter(has_hash, list_passwords()), None)
