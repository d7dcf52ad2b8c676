"""The logins of a `VirtualHost` that a failover finds deployed."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass

import pulumi

from warren.components.settings.models.topology.users import BUILT_IN_USERS, object_name
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import (
    OWNED_DEFINITIONS,
    PASSWORD,
    SECRET,
    USERS,
    ResourceKey,
)


@dataclass(frozen=True)
class DeployedVhost:
    """A vhost as one cluster has it.

    Attributes:
        name: its name in RabbitMQ.
        applications: a list with that name for each user that has permissions there, else an empty list.
    """

    name: str
    applications: Mapping[str, list[str]]


def read_deployed_vhost(owner: str) -> DeployedVhost | None:
    """Returns the vhost in the document of the `OwnedDefinitions` with this name; None without one."""
    document = get_known_state().read_document(ResourceKey((OWNED_DEFINITIONS, SECRET), owner))
    if not document:
        return None
    name = document["vhosts"][0]["name"]
    users: dict[str, list[str]] = {user["name"]: [] for user in document["users"]}
    users |= {item["user"]: [name] for item in document["permissions"]}
    return DeployedVhost(name, {key: users[key] for key in users if key not in BUILT_IN_USERS})


def read_other_users(instance: str, vhosts: Collection[str]) -> dict[str, str]:
    """Returns the password hashes of the users that a region has from other owners than these vhosts."""
    return {
        user["name"]: user.get("password_hash", "")
        for region, document in get_known_state().documents
        if region == instance
        and all(item["name"] not in vhosts for item in document.get("vhosts", ()))
        for user in document.get("users", ())
    }


def list_generated_passwords() -> list[str]:
    """Returns the deployed passwords that any `Users` has generated."""
    state = get_known_state()
    keys = (key for key in state.objects if key.types == (USERS, PASSWORD))
    return [state.find_outputs(key)["result"] for key in keys]


def read_generated_passwords(
    component: str, users: Collection[str]
) -> dict[str, pulumi.Output[str]]:
    """Returns the deployed passwords of those of these users whose password a `Users` has generated."""
    state = get_known_state()
    keys = {
        user: ResourceKey((USERS, PASSWORD), f"{component}-{object_name(user)}") for user in users
    }
    return {
        user: pulumi.Output.secret(state.find_outputs(key)["result"])
        for user, key in keys.items()
        if key in state.objects
    }
