"""Completes the users of RabbitMQ's operators, whose names and passwords are in Secrets."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.configuration import DEFINITIONS_PATH_KEYS
from warren.setup.importing.manifests import Manifests
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource
from warren.setup.importing.users import parse_tags
from warren.setup.importing.variables import is_variable
from warren.values import mapping_at

_DEFAULT_USER = "default-user"
"""Stands for the random name that the cluster operator gives its default user."""


def read_username(secret: JsonObject) -> str:
    """Returns the user name in a Secret's entries; empty if it is missing or encrypted."""
    name = secret.get("username") or ""
    return "" if is_variable(name) else str(name)


def complete_users(
    objects: Sequence[JsonObject], manifests: Manifests, source: ImportSource, notes: Notes
) -> None:
    """Names the users whose Secrets no file has, and adds a cluster's default user.

    Call it with the operators' objects, after all definitions are read.
    """
    objects = [item for item in objects if not manifests.find_other_cluster(item)]
    unread: dict[str, str] = {}
    for item in objects:
        secret = mapping_at(item, "spec", "importCredentialsSecret").get("name")
        if secret and not read_username(manifests.use_data("Secret", secret, item, ())):
            unread[str(mapping_at(item, "metadata").get("name"))] = str(secret)
    references = (mapping_at(item, "spec", "rabbitmqClusterReference") for item in objects)
    names = {str(name) for item in references if (name := item.get("name"))}
    names |= {
        str(mapping_at(item, "metadata").get("name"))
        for item in objects
        if item.get("kind") == "RabbitmqCluster"
    }
    if len(names) > 1:
        notes.add_change(
            ("topology",), f"combines the objects of several clusters: {', '.join(sorted(names))}"
        )
    if unread:
        _name_users_by_permissions(unread, source.definitions, notes)
    for item in objects:
        if item.get("kind") == "RabbitmqCluster":
            _add_default_user(item, manifests, source, notes)


def _name_users_by_permissions(
    secrets: dict[str, str], definitions: JsonObject, notes: Notes
) -> None:
    """Gives the permissions that have no user to the Users in `secrets`, which maps them to their Secrets."""
    users: list[JsonObject] = definitions.get("users", [])
    permitted = {item["user"] for item in definitions.get("permissions", ())}
    orphans = permitted - {user["name"] for user in users}
    unread = {str(user["name"]): user for user in users if user["name"] in secrets}
    names = _match_names([user for key, user in unread.items() if key not in permitted], orphans)
    orphans -= {*names.values()}
    for key, user in unread.items():
        user["name"] = names.get(key, key)
        advice = _describe_unread_secret(secrets[key])
        if user["name"] in permitted or _is_operator(user):
            notes.add_change(
                ("topology", "users", user["name"]), f"stands for the User '{key}'; {advice}"
            )
        else:
            users.remove(user)
            notes.add_omission(f"User '{key}'", f"no Permission is known to be its own; {advice}")
    if any(user["name"] not in permitted for user in unread.values()):
        for name in sorted(orphans):
            users.append({"name": name})
            notes.add_change(
                ("topology", "users", name),
                "made from its Permission, without tags or limits: only the Secrets say which User it is",
            )


def _match_names(users: Sequence[JsonObject], names: set[str]) -> dict[str, str]:
    """Maps objects' names to user names, where one contains the other's words or only one pair is left."""
    pairs = [
        (user["name"], name)
        for user in users
        for name in names
        if _split_words(name) <= _split_words(user["name"])
    ]
    matches = {
        key: name
        for key, name in pairs
        if sum(key == one or name == other for one, other in pairs) == 1
    }
    unmatched = [user for user in users if user["name"] not in matches and not _is_operator(user)]
    unused = names - {*matches.values()}
    if len(unmatched) == len(unused) == 1:
        matches[unmatched[0]["name"]] = unused.pop()
    return matches


def _split_words(name: str) -> set[str]:
    return set(re.split(r"[-_.]", name.lower()))


def _is_operator(user: JsonObject) -> bool:
    """Returns whether a user has a tag that is of use without any permission."""
    return bool({"administrator", "monitoring"} & {*parse_tags(user.get("tags") or [])})


def _add_default_user(
    cluster: JsonObject, manifests: Manifests, source: ImportSource, notes: Notes
) -> None:
    """Adds the operator's default user, if its Secret was imported or applications have no other user."""
    if source.has_export or source.configuration.keys() & {"default_user", *DEFINITIONS_PATH_KEYS}:
        return
    secret_name = str(
        mapping_at(cluster, "spec", "secretBackend", "externalSecret").get("name")
        or f"{mapping_at(cluster, 'metadata').get('name')}-default-user"
    )
    secret = manifests.use_data("Secret", secret_name, cluster, ("username", "password"))
    name = read_username(secret)
    if not name:
        if source.definitions.get("permissions") and source.definitions.get("users"):
            return
        name = _DEFAULT_USER
        notes.add_change(
            ("topology", "users", name),
            f"stands for the operator's default user; {_describe_unread_secret(secret_name)}",
        )
    # The topology operator declares all objects as this user.
    vhosts = {source.configuration.pop("default_vhost", "/")}
    for section, key in (("vhosts", "name"), ("queues", "vhost"), ("exchanges", "vhost")):
        vhosts |= {item.get(key, "/") for item in source.definitions.get(section, ())}
    rights = dict.fromkeys(("configure", "write", "read"), ".*")
    source.add_definitions(
        {
            "users": [{"name": name, "tags": "administrator", "password": secret.get("password")}],
            "permissions": [{"user": name, "vhost": vhost, **rights} for vhost in sorted(vhosts)],
        }
    )


def _describe_unread_secret(name: str) -> str:
    return (
        f"its name and password are in the Secret '{name}', which no file has in readable form. To keep "
        f"them, import the output of `kubectl get secret {shlex.quote(name)} -o yaml` too"
    )
