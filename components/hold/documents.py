"""The definitions that a failover applies, which are the deployed ones with new roles, and their Jobs."""

from __future__ import annotations

import copy
import json
from collections.abc import Callable, Mapping, Sequence
from typing import Any, cast

import pulumi
from pulumi_kubernetes import batch, core

from warren.components.hold.held_changes import get_held_changes
from warren.components.hold.outage import get_outage
from warren.components.settings.models.topology.users import ADMIN
from warren.components.shared.inputs import replace_unknown
from warren.components.state.deployed import get_known_state
from warren.components.state.fence import read_fence
from warren.components.state.resources import (
    JOB,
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

    def set_roles(held: _Document, _: _Document) -> None:
        if roles and (fence := cast("_Document", read_fence(held))):
            users = fence["users"]
            fence.clear()
            fence.update(roles, users=users)

    key = ResourceKey((TOPOLOGY, SECRET), f"{name}-definitions")
    return _hold_document(key, wanted, set_roles)


def hold_owner_document(name: str, wanted: pulumi.Output[str]) -> pulumi.Output[str]:
    """Returns the document (JSON) of a vhost or a link for this update."""

    def await_no_lost_region(held: _Document, new: _Document) -> None:
        if new["owner"].get("awaited") == []:
            held["owner"]["awaited"] = []

    key = ResourceKey((OWNED_DEFINITIONS, SECRET), name)
    return _hold_document(key, wanted, await_no_lost_region)


def hold_secret_name(name: str, wanted: str) -> str:
    """Returns the name of an owner's Secret, which changes with a link's ends and with a vhost's name."""
    outage = get_outage()
    if not outage.is_failover or outage.applies_definitions:
        return wanted
    deployed = get_known_state().find_inputs(ResourceKey((OWNED_DEFINITIONS, SECRET), name))
    return read_property(deployed, "metadata", "name") or wanted


def _hold_document(
    key: ResourceKey, wanted: pulumi.Output[str], follow: Callable[[_Document, _Document], None]
) -> pulumi.Output[str]:
    outage = get_outage()
    deployed = dict(get_known_state().read_document(key)) if outage.is_failover else {}
    if not deployed:
        return wanted

    def choose_document(text: str) -> str:
        new = json.loads(text)
        held = copy.deepcopy(new if outage.applies_definitions else deployed)
        _set_passwords(held, new, deployed)
        follow(held, new)
        # The order of the links between three regions follows the roles.
        return (
            text if _sort_objects(held) == _sort_objects(new) else json.dumps(held, sort_keys=True)
        )

    # The address of a region that the failover does not create stays unknown.
    known = replace_unknown(wanted, json.dumps(deployed, sort_keys=True))
    chosen = pulumi.Output.secret(known.apply(choose_document))
    get_held_changes().compare_documents(key, chosen, wanted)
    return chosen


def _sort_objects(value: object) -> object:
    if isinstance(value, dict):
        return {key: _sort_objects(item) for key, item in cast("_Document", value).items()}
    if isinstance(value, list):
        return sorted(json.dumps(item, sort_keys=True) for item in cast("list[object]", value))
    return value


def _set_passwords(held: _Document, new: _Document, deployed: _Document) -> None:
    """The caller hands a password of its own to applications at once. The Job itself logs in as admin."""
    users = {user["name"]: user for user in new.get("users", ())}
    users |= {user["name"]: user for user in deployed.get("users", ()) if user["name"] == ADMIN}
    for user in held.get("users", ()):
        source = users.get(user["name"], {})
        user.update({key: source[key] for key in _PASSWORD_KEYS if key in source})


def hold_job_pod(region: str, spec: batch.v1.JobSpecArgs) -> batch.v1.JobSpecArgs:
    """Gives a failover's Job what a pod needs to start, from the region's last Job, and returns the spec.

    Args:
        region: the region's name in the state.
    """
    if not get_outage().is_failover:
        return spec
    inputs = get_known_state().find_inputs(ResourceKey((TOPOLOGY, JOB), f"{region}-topology"))
    deployed = read_property(inputs, "spec", "template", "spec")
    if deployed is None:
        return spec
    pod = cast("core.v1.PodSpecArgs", cast("core.v1.PodTemplateSpecArgs", spec.template).spec)
    pod.image_pull_secrets = deployed.get("imagePullSecrets")
    pod.tolerations = deployed.get("tolerations")
    pod.security_context = deployed.get("securityContext")
    container = cast("Sequence[core.v1.ContainerArgs]", pod.containers)[0]
    before = deployed["containers"][0]
    container.image_pull_policy = before.get("imagePullPolicy")
    container.env = before.get("env")
    # A caller's transform that has put a mirror before the same image would do so a second time.
    if not (isinstance(container.image, str) and before["image"].endswith(f"/{container.image}")):
        container.image = before["image"]
    return spec
