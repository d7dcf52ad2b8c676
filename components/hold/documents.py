"""The definitions that a failover applies: the deployed ones, with the new roles and what west needs."""

from __future__ import annotations

import copy
import json
from collections.abc import Callable, Collection, Mapping
from typing import Any, cast

import pulumi

from warren.components.hold.held_changes import get_held_changes
from warren.components.hold.outage import get_outage
from warren.components.settings.models.links.replication import PARAMETER
from warren.components.settings.models.topology.users import ADMIN
from warren.components.settings.rabbitmq.document_policies import OWN_POLICY
from warren.components.shared.inputs import replace_unknown
from warren.components.state.deployed import get_known_state
from warren.components.state.fence import read_fence
from warren.components.state.resources import (
    OWNED_DEFINITIONS,
    SECRET,
    TOPOLOGY,
    ResourceKey,
    read_property,
)

_Document = dict[str, Any]
_PASSWORD_KEYS = ("password_hash", "hashing_algorithm")


def hold_region_document(
    name: str, wanted: pulumi.Output[str], roles: Mapping[str, Any] | None
) -> pulumi.Output[str]:
    """Returns a region's document (JSON, secret) for this update. `roles` are None without fencing."""

    def follow_roles(held: _Document, new: _Document) -> None:
        if roles and (fence := cast("_Document", read_fence(held))):
            users = fence["users"]
            fence.clear()
            fence.update(roles, users=users)
        _continue_without_standby(held, new)

    key = ResourceKey((TOPOLOGY, SECRET), f"{name}-definitions")
    return _hold_document(key, wanted, pulumi.Output.from_input(follow_roles))


def hold_owner_document(
    name: str, wanted: pulumi.Output[str], needed_users: pulumi.Input[Collection[str]]
) -> pulumi.Output[str]:
    """Returns the document (JSON) of a vhost or a link for this update.

    Args:
        needed_users: the users that are not deployed, and whose credentials the program hands out.
    """

    def build_step(users: Collection[str]) -> Callable[[_Document, _Document], None]:
        def follow_roles(held: _Document, new: _Document) -> None:
            if new["owner"].get("awaited") == []:  # a link from a lost region
                held["owner"]["awaited"] = []
            if "salt" in new["owner"]:  # for a given password
                held["owner"]["salt"] = new["owner"]["salt"]
            _add_users(held, new, users)

        return follow_roles

    key = ResourceKey((OWNED_DEFINITIONS, SECRET), name)
    return _hold_document(key, wanted, pulumi.Output.from_input(needed_users).apply(build_step))


def hold_secret_name(name: str, wanted: str) -> str:
    """Returns the name of an owner's Secret, which changes with a link's ends and with a vhost's name."""
    if not get_outage().holds_definitions:
        return wanted
    deployed = get_known_state().find_inputs(ResourceKey((OWNED_DEFINITIONS, SECRET), name))
    return read_property(deployed, "metadata", "name") or wanted


def _hold_document(
    key: ResourceKey,
    wanted: pulumi.Output[str],
    follow: pulumi.Output[Callable[[_Document, _Document], None]],
) -> pulumi.Output[str]:
    outage = get_outage()
    deployed = dict(get_known_state().read_document(key)) if outage.is_failover else {}
    if not deployed:
        return wanted

    def choose_document(text: str, follow_roles: Callable[[_Document, _Document], None]) -> str:
        new = json.loads(text)
        held = copy.deepcopy(new if outage.applies_definitions else deployed)
        _set_passwords(held, new, deployed)
        if outage.applies_definitions:
            _hold_policies(held, deployed, outage.held_limits)
        follow_roles(held, new)
        # The order of the links between three regions follows the roles.
        return (
            text if _sort_objects(held) == _sort_objects(new) else json.dumps(held, sort_keys=True)
        )

    # The address of a region that the failover does not create stays unknown.
    known = replace_unknown(wanted, json.dumps(deployed, sort_keys=True))
    both = pulumi.Output.all(known, follow)
    chosen = pulumi.Output.secret(both.apply(lambda values: choose_document(*values)))
    get_held_changes().compare_documents(key, chosen, wanted)
    return chosen


def _sort_objects(value: object) -> object:
    if isinstance(value, dict):
        return {key: _sort_objects(item) for key, item in cast("_Document", value).items()}
    if isinstance(value, list):
        return sorted(json.dumps(item, sort_keys=True) for item in cast("list[object]", value))
    return value


def _hold_policies(held: _Document, deployed: _Document, vhosts: Collection[str]) -> None:
    """Gives the deployed queues of these vhosts their deployed policies. Links and new queues get theirs."""
    own = {(item["vhost"], OWN_POLICY + item["name"]) for item in deployed.get("queues", ())}

    def is_held(item: _Document) -> bool:
        is_policy = item.get("component") in (None, "operator_policy") and item["vhost"] in vhosts
        is_for_others = (
            item["name"].startswith("warren.") and (item["vhost"], item["name"]) not in own
        )
        return is_policy and not is_for_others

    for section in ("policies", "parameters") if vhosts else ():
        others = (item for item in held.get(section, ()) if not is_held(item))
        held[section] = [*others, *filter(is_held, deployed.get(section, ()))]


def _set_passwords(held: _Document, new: _Document, deployed: _Document) -> None:
    """The caller hands a password of its own to applications at once. The Job itself logs in as admin."""
    users = {user["name"]: user for user in new.get("users", ())}
    users |= {user["name"]: user for user in deployed.get("users", ()) if user["name"] == ADMIN}
    for user in held.get("users", ()):
        source = users.get(user["name"], {})
        user.update({key: source[key] for key in _PASSWORD_KEYS if key in source})


def _add_users(held: _Document, new: _Document, users: Collection[str]) -> None:
    """Adds users with their permissions, in the deployed vhost if the program names another."""
    for section, key in (("users", "name"), ("permissions", "user"), ("topic_permissions", "user")):
        for item in new.get(section, ()):
            if item[key] in users:
                vhost = {"vhost": held["vhosts"][0]["name"]} if "vhost" in item else {}
                held.setdefault(section, []).append(item | vhost)


def _continue_without_standby(held: _Document, new: _Document) -> None:
    """Lets synchronous queues confirm without the lost region, if the program does."""
    parameter, wanted = (
        next((one for one in item.get("global_parameters", ()) if one["name"] == PARAMETER), None)
        for item in (held, new)
    )
    if parameter is None or wanted is None:
        return
    configuration = json.loads(parameter["value"])
    choice = read_property(json.loads(wanted["value"]), "synchronous", "without_standby")
    if "synchronous" in configuration and choice != "refuse":
        configuration["synchronous"]["without_standby"] = "continue"
        parameter["value"] = json.dumps(configuration, sort_keys=True)
