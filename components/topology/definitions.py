"""A region's definitions document: vhosts, users, permissions, exchanges, queues, bindings, policies,
parameters. Converts settings to RabbitMQ's definitions format ("Schema Definition Export and Import")."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.deployed_policies import (
    OWN_PRIORITY,
    build_vhost_policies,
)
from warren.components.settings.models.topology.exchanges import find_exchange
from warren.components.settings.models.topology.limits import VhostLimits
from warren.components.settings.models.topology.queues import Queue
from warren.components.settings.models.topology.topology import Topology, vhost_limits
from warren.components.settings.models.topology.users import ADMIN, User, detect_hash_algorithm
from warren.components.settings.models.topology.vhost import Binding, Exchange, Vhost
from warren.components.settings.rabbitmq.document_policies import DocumentPolicy
from warren.components.settings.rabbitmq.safe_policies import (
    DEFAULT_POLICY,
    NSERVICEBUS_DEFAULT_POLICY,
)
from warren.components.shared.converted_queues import CONVERTED, CONVERTED_MAX_PRIORITY
from warren.components.shared.json_types import Definition
from warren.components.state.fence import FENCE_PARAMETER
from warren.components.topology.passwords import ALGORITHM, NO_CONNECTIONS, hash_password
from warren.components.topology.permissions import (
    define_all_permissions,
    define_topic_permissions,
)

BACKLOG_PRIORITY = OWN_PRIORITY + 1
"""Priority of policies on links' queues. Without one, the policy for queues of removed links applies."""


@dataclass(frozen=True)
class QueuePolicy:
    """Policy keys that a link needs on a declared queue, to which only one policy can apply."""

    vhost: str
    queue: str
    definition: Mapping[str, Any]


@dataclass(frozen=True)
class LinkDefinitions:
    """What links add to a region's document.

    Attributes:
        users: users of links that log in here (this region is upstream). They have no password, and log in
            with their certificate.
        parameters: upstreams, upstream sets and shovels that run here (this region is downstream).
        policies: policies that federate exchanges here, and limit links' queues.
        queue_policies: keys to add to the policies of declared queues.
        global_parameters: what commands read about external clusters, and the replication's configuration.
        fenced_users: those of `users` that a closed region refuses.
        vhosts: names of warren's own vhosts, in which only operators and links have permissions.
    """

    users: Sequence[Definition] = field(default_factory=tuple)
    permissions: Sequence[Definition] = field(default_factory=tuple)
    exchanges: Sequence[Definition] = field(default_factory=tuple)
    queues: Sequence[Definition] = field(default_factory=tuple)
    bindings: Sequence[Definition] = field(default_factory=tuple)
    parameters: Sequence[Definition] = field(default_factory=tuple)
    policies: Sequence[Definition] = field(default_factory=tuple)
    queue_policies: Sequence[QueuePolicy] = field(default_factory=tuple)
    global_parameters: Sequence[Definition] = field(default_factory=tuple)
    fenced_users: Sequence[Definition] = field(default_factory=tuple)
    vhosts: Sequence[str] = field(default_factory=tuple)


@dataclass(frozen=True)
class DeclaredFence:
    """The declared roles, for a fenced region.

    Attributes:
        epoch: number of the present role assignment.
        users: users that the region refuses while it is closed.
        taken: with active-active: the regions whose traffic was taken over, and by which region; None with
            active-passive.
        lost: the regions in `dr.lost`. A new primary does not wait for their messages.
        awaits_owners: whether this new primary stays closed until the update has applied vhosts and links.
    """

    primary: str
    epoch: int
    users: Mapping[str, User]
    taken: Mapping[str, str] | None = None
    lost: Sequence[str] = ()
    awaits_owners: bool = False

    def describe_roles(self) -> Definition:
        """Returns the fence's parameter without its users."""
        role = {"primary": self.primary} if self.taken is None else {"taken": dict(self.taken)}
        lost = {"lost": sorted(self.lost)} if self.lost else {}
        held = {"awaits_owners": True} if self.awaits_owners else {}
        return {**role, **lost, **held, "epoch": self.epoch}


def build_definitions(
    topology: Topology,
    roles: Mapping[str, User],
    passwords: Mapping[str, str],
    links: LinkDefinitions,
    fence: DeclaredFence | None = None,
    hashes: Mapping[str, str] | None = None,
    brokers: Collection[Broker] = (),
) -> dict[str, list[Definition]]:
    """Returns the complete document of a region.

    Args:
        topology: vhosts, exchanges, queues and the like.
        roles: all users with a password.
        passwords: the users' plaintext passwords, except for those in `hashes`. The document contains
            only hashes.
        fence: the declared roles for the region's agents; None without fencing.
        hashes: password hashes of users with `password: hashed`.
        brokers: those of all regions that have these vhosts. Their logins and protocols narrow the roles.

    Raises:
        ValueError: one of `hashes` is not a valid password hash.
    """
    vhosts = topology.vhosts
    own_vhosts = {name: Vhost() for name in links.vhosts}
    policies = {
        name: build_vhost_policies(vhost, _collect_link_policy_keys(name, links))
        for name, vhost in vhosts.items()
    }
    has_policymaker = any(broker.authentication is not None for broker in brokers) or any(
        name != ADMIN and {user.role, *user.tags} & {"administrator", "policymaker"}
        for name, user in roles.items()
    )
    names = {DEFAULT_POLICY: NSERVICEBUS_DEFAULT_POLICY} if has_policymaker else {}
    global_parameters = [
        *([] if fence is None else [_define_fence_parameter(fence, topology, links)]),
        *links.global_parameters,
    ]
    return {
        **({"global_parameters": global_parameters} if global_parameters else {}),
        "vhosts": [
            {"name": name, "metadata": _vhost_metadata(vhost)}
            for name, vhost in (vhosts | own_vhosts).items()
        ],
        "users": [
            *(
                {
                    "name": name,
                    **_password_fields(name, user, passwords, hashes or {}),
                    "tags": _list_tags(user),
                    "limits": _user_limits(user, topology),
                }
                for name, user in roles.items()
            ),
            *links.users,
        ],
        "permissions": [
            *define_all_permissions(roles, topology, brokers, own_vhosts),
            *links.permissions,
        ],
        "topic_permissions": [
            permission
            for name, user in roles.items()
            for permission in define_topic_permissions(name, user, vhosts)
        ],
        "exchanges": [
            *(
                _define_exchange(vhost, name, exchange)
                for vhost, content in vhosts.items()
                for name, exchange in content.exchanges.items()
            ),
            *links.exchanges,
        ],
        "queues": [
            *(
                _define_queue(vhost, name, queue)
                for vhost, content in vhosts.items()
                for name, queue in content.queues.items()
            ),
            *links.queues,
        ],
        "bindings": [
            *(
                binding
                for vhost, content in vhosts.items()
                for binding in _define_bindings(vhost, content)
            ),
            *links.bindings,
        ],
        "policies": [
            *(
                {"vhost": vhost, "name": names.get(name, name), **_define_policy(policy)}
                for vhost, deployed in policies.items()
                for name, policy in (deployed.shared | deployed.own).items()
            ),
            *links.policies,
        ],
        "parameters": [
            *(_define_vhost_limits(name, vhost_limits(topology, name)) for name in vhosts),
            *(_define_vhost_limits(name, VhostLimits()) for name in own_vhosts),
            *(
                _define_operator_policy(vhost, name, policy)
                for vhost, deployed in policies.items()
                for name, policy in (deployed.operator | deployed.own_operator).items()
            ),
            *links.parameters,
        ],
    }


def _define_fence_parameter(
    fence: DeclaredFence, topology: Topology, links: LinkDefinitions
) -> Definition:
    limits = {name: _user_limits(user, topology) for name, user in fence.users.items()}
    limits |= {user["name"]: user["limits"] for user in links.fenced_users}
    return {"name": FENCE_PARAMETER, "value": {**fence.describe_roles(), "users": limits}}


def _list_tags(user: User) -> list[str]:
    """An operator's role is named after its tag."""
    return list(dict.fromkeys([user.role, *user.tags] if user.is_operator else user.tags))


def _password_fields(
    name: str, user: User, passwords: Mapping[str, str], hashes: Mapping[str, str]
) -> Definition:
    if user.password == "none":  # noqa: S105
        hashed, hashing_algorithm = "", ALGORITHM
    elif name in hashes:
        hashed, hashing_algorithm = hashes[name], detect_hash_algorithm(name, hashes[name])
    else:
        hashed, hashing_algorithm = hash_password(name, passwords[name]), ALGORITHM
    return {"password_hash": hashed, "hashing_algorithm": hashing_algorithm}


def _vhost_metadata(vhost: Vhost) -> Definition:
    """Returns a vhost's metadata. The broker resets omitted keys to their defaults (`rabbit_definitions`,
    add_vhost).
    """
    return {
        "default_queue_type": vhost.default_queue_type,
        **({"description": vhost.description} if vhost.description else {}),
        **({"tags": list(vhost.tags)} if vhost.tags else {}),
    }


def _user_limits(user: User, topology: Topology) -> Definition:
    if user.is_operator:
        return dict(NO_CONNECTIONS)
    limits = user.limits or topology.limits.users
    return {"max-connections": limits.max_connections, "max-channels": limits.max_channels}


def _define_vhost_limits(name: str, limits: VhostLimits) -> Definition:
    """Returns a vhost's limits as the parameter in which RabbitMQ stores them (`rabbit_vhost_limit`)."""
    return {
        "vhost": name,
        "component": "vhost-limits",
        "name": "limits",
        "value": {"max-connections": limits.max_connections, "max-queues": limits.max_queues},
    }


def _define_exchange(vhost: str, name: str, exchange: Exchange) -> Definition:
    arguments: Definition = dict(exchange.arguments)
    if exchange.alternate_exchange is not None:
        arguments["alternate-exchange"] = exchange.alternate_exchange
    return {
        "vhost": vhost,
        "name": name,
        "type": exchange.type,
        "durable": exchange.durable,
        "auto_delete": exchange.auto_delete,
        "internal": exchange.internal,
        "arguments": arguments,
    }


def _define_queue(vhost: str, name: str, queue: Queue) -> Definition:
    arguments: Definition = {"x-queue-type": queue.type, **queue.arguments}
    if queue.single_active_consumer:
        arguments["x-single-active-consumer"] = True
    if queue.converted:
        arguments[CONVERTED] = True
    if queue.max_priority is not None:
        arguments[CONVERTED_MAX_PRIORITY if queue.converted else "x-max-priority"] = (
            queue.max_priority
        )
    return {
        "vhost": vhost,
        "name": name,
        "durable": queue.durable,
        "auto_delete": queue.auto_delete,
        "arguments": arguments,
    }


def _define_bindings(vhost: str, content: Vhost) -> list[Definition]:
    return [
        {
            "vhost": vhost,
            "source": binding.exchange,
            "destination": binding.queue or binding.to_exchange,
            "destination_type": "queue" if binding.queue else "exchange",
            "routing_key": binding.routing_key,
            "arguments": _define_binding_arguments(content, binding),
        }
        for binding in content.bindings
    ]


def _define_binding_arguments(vhost: Vhost, binding: Binding) -> Definition:
    """With `all` or `any`, a headers exchange would skip a header such as `x-tenant`, and so hand one tenant
    the messages of another (`rabbit_exchange_type_headers`, match)."""
    arguments: Definition = dict(binding.arguments)
    if any(name.startswith("x-") for name in arguments.keys() - {"x-match"}):
        exchange = find_exchange(vhost, binding.exchange)
        if exchange and exchange.routing_type == "headers":
            match = str(arguments.get("x-match", "all")).removesuffix("-with-x")
            arguments["x-match"] = f"{match}-with-x"
    return arguments


def _collect_link_policy_keys(vhost: str, links: LinkDefinitions) -> dict[str, Definition]:
    """Returns what links need on the queues of a vhost, by queue.

    Raises:
        ValueError: two links need different values. This is a bug, not an error of the stack.
    """
    by_queue: dict[str, Definition] = {}
    for policy in links.queue_policies:
        if policy.vhost != vhost:
            continue
        keys = by_queue.setdefault(policy.queue, {})
        for key, value in policy.definition.items():
            if keys.setdefault(key, value) != value:
                raise ValueError(
                    f"links: two of them need a different {key} on queue {policy.queue}"
                )
    return by_queue


def _define_policy(policy: DocumentPolicy) -> Definition:
    return {
        "pattern": policy.pattern,
        "apply-to": policy.apply_to,
        "priority": policy.priority,
        "definition": dict(policy.definition),
    }


def _define_operator_policy(vhost: str, name: str, policy: DocumentPolicy) -> Definition:
    """Returns the parameter in which RabbitMQ stores an operator policy (`rabbit_policy`, set_op)."""
    value = _define_policy(policy)
    return {"vhost": vhost, "component": "operator_policy", "name": name, "value": value}
