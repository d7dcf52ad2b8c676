"""The policies that a vhost is deployed with, and the values that are then in effect on its queues."""

from __future__ import annotations

from collections.abc import Mapping
from functools import lru_cache

from warren.components.settings.models.topology.queues import Queue
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.document_policies import (
    OWN_POLICY,
    DocumentPolicy,
    VhostPolicies,
)
from warren.components.settings.rabbitmq.names import build_name_pattern
from warren.components.settings.rabbitmq.policy_selection import (
    DEFAULT_DELIVERY_LIMIT,
    Keys,
    merge_arguments,
    merge_operator_policy,
    select_policy,
)
from warren.components.settings.rabbitmq.safe_policies import (
    SafePolicy,
    build_safe_operator_policies,
    build_safe_policies,
    choose_safe_keys,
)
from warren.components.shared.identity_key import IdentityKey

OWN_PRIORITY = 100
"""Priority of warren's own policies; those of users have up to 99."""

type SafePolicies = Mapping[str, SafePolicy]

_NO_POLICY = SafePolicy("", "", 0, {}, None, {})


def list_safe_policies(vhost: Vhost) -> tuple[SafePolicies, SafePolicies]:
    """Returns what a vhost's policies and its operator policies are deployed as."""
    return _build_safe_policies(IdentityKey(vhost))


@lru_cache(maxsize=8)
def _build_safe_policies(key: IdentityKey[Vhost]) -> tuple[SafePolicies, SafePolicies]:
    vhost = key.value
    return build_safe_policies(vhost.policies), build_safe_operator_policies(
        vhost.operator_policies
    )


def select_safe_policies(vhost: Vhost, kind: str, name: str) -> tuple[SafePolicy, SafePolicy]:
    """Returns the policy and the operator policy that apply to an object; one without keys for none."""
    policy, operator = (
        _NO_POLICY if (key := select_policy(policies, kind, name)) is None else policies[key]
        for policies in list_safe_policies(vhost)
    )
    return policy, operator


def effective_policy(vhost: Vhost, queue: str) -> Keys:
    """Returns the keys of the declared policy that applies to a declared queue; none without one."""
    return select_safe_policies(vhost, vhost.queues[queue].type, queue)[0].declared


def compute_queue_settings(vhost: Vhost, name: str) -> Keys:
    """Returns the values in effect on a declared queue, by the keys of policies."""
    queue = vhost.queues[name]
    policy, operator = select_safe_policies(vhost, queue.type, name)
    return _merge_sources(queue, _build_own_keys(queue, policy, operator), operator.declared)


def _build_own_keys(queue: Queue, policy: SafePolicy, operator: SafePolicy) -> Keys:
    """Returns the keys of a queue's own policy. Its settings override the policy that would apply."""
    keys = {**policy.declared, **queue.policy_keys}
    if queue.type == "quorum" and "overflow" in keys and "x-overflow" in queue.arguments:
        keys["overflow"] = queue.arguments["x-overflow"]  # RabbitMQ would prefer the policy's
    declared = _merge_sources(queue, keys, operator.declared)
    unlimited = {"delivery-limit": -1} if queue.converted else {}
    return {**choose_safe_keys(queue.type, declared), **unlimited, **keys}


def _merge_sources(queue: Queue, policy: Keys, operator: Keys) -> Keys:
    return merge_arguments(queue.type, merge_operator_policy(policy, operator), queue.arguments)


def build_vhost_policies(vhost: Vhost, link_keys: Mapping[str, Keys]) -> VhostPolicies:
    """Returns all policies of a vhost. A queue gets one of its own if the shared ones won't do.

    Args:
        link_keys: the keys that links need on a queue, by its name. They override all others.
    """
    shared, operators = list_safe_policies(vhost)
    deployed = VhostPolicies(shared=dict(shared), operator=dict(operators))
    for name, queue in vhost.queues.items():
        policy, operator = select_safe_policies(vhost, queue.type, name)
        keys = _build_own_keys(queue, policy, operator)
        wanted = _merge_sources(queue, keys, operator.declared)
        bounds = operator.definition
        if _merge_sources(queue, keys, bounds) != wanted:  # the queue has its own overflow
            bounds = operator.declared
            deployed.own_operator[OWN_POLICY + name] = _define_own_policy(name, bounds)
        if (
            queue.policy_keys
            or link_keys.get(name)
            or _merge_sources(queue, policy.definition, bounds) != wanted
        ):
            # RabbitMQ refuses a policy without keys, which only has to keep the default policy away.
            keys = {**keys, **link_keys.get(name, {})} or {"delivery-limit": DEFAULT_DELIVERY_LIMIT}
            deployed.own[OWN_POLICY + name] = _define_own_policy(name, keys)
    return deployed


def _define_own_policy(queue: str, keys: Keys) -> DocumentPolicy:
    return DocumentPolicy(f"^({build_name_pattern([queue])})$", "queues", OWN_PRIORITY, keys)
