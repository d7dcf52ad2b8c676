"""The clusters and users that a `VirtualHost` is given, and what may be wrong with them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, cast

import pulumi

from warren.components.rabbitmq.cluster_reference import (
    ClusterFacts,
    ClusterHandle,
    ClusterReference,
)
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.keywords.validation import (
    validate_secret_names,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.users import User
from warren.components.settings.validation.model import Finding, Loc
from warren.components.shared.internals import get_internals

Cluster = RabbitMQCluster | ClusterReference


def refer_to(cluster: Cluster) -> ClusterHandle:
    if isinstance(cluster, RabbitMQCluster):
        return get_internals(cluster).as_reference
    return get_internals(cluster)


def list_brokers(clusters: Sequence[Cluster]) -> list[pulumi.Input[Broker]]:
    return [
        get_internals(cluster).facts.broker
        if isinstance(cluster, RabbitMQCluster)
        else get_internals(cluster).facts.apply(lambda facts: facts.broker)
        for cluster in clusters
    ]


def validate_clusters(clusters: object) -> Iterator[Finding]:
    remedy = 'write a list of RabbitMQCluster, or ClusterReference("east", reference) for another stack\'s'
    if not isinstance(clusters, list | tuple) or not clusters:
        yield "clusters", f"has no cluster; {remedy}"
        return
    names: list[str] = []
    for number, cluster in enumerate(cast("Sequence[object]", clusters)):
        if not isinstance(cluster, Cluster):
            yield ("clusters", number), f"is no cluster; {remedy}"
        elif (name := refer_to(cluster).name) in names:
            yield ("clusters", number), f"'{name}' is listed twice; remove one"
        else:
            names.append(name)


def mark_given_passwords(
    arguments: Mapping[str, Any], passwords: Mapping[str, object]
) -> dict[str, Any]:
    """Returns the arguments, in which a user that has a password says so."""
    users = arguments.get("users")
    if not isinstance(users, Mapping):
        return dict(arguments)
    marked = {
        name: {"password": "given", **user}
        if name in passwords and isinstance(user, Mapping)
        else user
        for name, user in cast("Mapping[str, Any]", users).items()
    }
    return {**arguments, "users": marked}


def key_rights_by_vhost(
    arguments: Mapping[str, Any], vhost: str
) -> tuple[dict[str, Any], set[Loc]]:
    """Returns the arguments with the users' rights under the vhost's name, as a stack file has them, and the
    paths of the keys that were added."""
    given = arguments.get("users")
    if not isinstance(given, Mapping):
        return dict(arguments), set()
    users = dict(cast("Mapping[str, Any]", given))
    added: set[Loc] = set()
    for name, user in [*users.items()]:
        for key, depth in (("permissions", 1), ("topics", 2)):
            rights: Any = user.get(key, {}) if _has_depth(user, 0) else {}
            is_keyed = _has_depth(rights, depth) and (vhost in rights or any(rights.values()))
            if rights and not is_keyed:
                users[name] = {**users[name], key: {vhost: rights}}
                added.add(("topology", "users", name, key, vhost))
    return {**arguments, "users": users}, added


def _has_depth(value: object, depth: int) -> bool:
    """Returns whether a value is a mapping, and so are all values on this many levels below it."""
    if not isinstance(value, Mapping):
        return False
    items = cast("Mapping[str, object]", value).values()
    return depth == 0 or all(_has_depth(item, depth - 1) for item in items)


def find_unreplicated(
    facts: Mapping[str, ClusterFacts], *, is_converting: bool
) -> Iterator[Finding]:
    if is_converting and all(known.failover != "replicated" for known in facts.values()):
        yield (
            "convert_classic_queues",
            "needs the plugin that replicates queues; give the cluster a standby by `failover`, or remove it",
        )


def validate_users(
    users: Mapping[str, User], passwords: Mapping[str, object], elsewhere: Sequence[str]
) -> Iterator[Finding]:
    """`elsewhere` names the members of the vhost's `Failover` that other stacks deploy."""
    needed = {
        key: f"users.{key}.password is '{user.password}'"
        for key, user in users.items()
        if user.needs_secret
    }
    yield from validate_secret_names("passwords", passwords, needed)
    for key, user in users.items():
        if elsewhere and user.password == "generated":  # noqa: S105
            yield (
                ("passwords", key),
                f"missing; the stack of {elsewhere[0]} would generate another password, and the "
                "primary's overwrites the standby's. Pass the same secret in all stacks; for a running "
                "vhost, the one that `credentials` returns",
            )
        if user.is_operator:
            yield (
                ("users", key, "role"),
                (
                    f"a user of role {user.role} is for the whole cluster; write another role, "
                    "or use the cluster's own admin and monitoring"
                ),
            )
