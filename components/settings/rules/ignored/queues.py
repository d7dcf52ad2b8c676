"""Keys that reach a queue, and are overridden or downgraded there, or lack another key.

Sources: `merge_policy_value/3` of `rabbit_policies`; `gather_policy_config/2`, `dlh/5` and
`get_delayed_retry_config/1` of `rabbit_quorum_queue`; `process_args_policy/1` of `rabbit_amqqueue_process`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Literal

from warren.components.settings.models.broker.autoscaling import RECONCILIATION
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.deployed_policies import (
    compute_queue_settings,
    select_safe_policies,
)
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.policy_selection import (
    UNUSED_KEYS,
    Keys,
    convert_arguments,
)
from warren.components.settings.rules.ignored.finding import Ignored
from warren.components.settings.validation.model import Loc
from warren.components.shared.argument_names import name_key

_NEEDS = {
    "dead-letter-routing-key": "dead-letter-exchange",
    "dead-letter-strategy": "dead-letter-exchange",
    "delayed-retry-type": "delayed-retry-min",
    "delayed-retry-min": "delayed-retry-type",
    "delayed-retry-max": "delayed-retry-type",
}
"""Keys that RabbitMQ reads only together with another one."""

_DEFAULTS = {"dead-letter-strategy": "at-most-once", "delayed-retry-type": "disabled"}
"""Values that mean the same as no key."""

_MEMBER_ARGUMENTS = ("x-quorum-initial-group-size", "x-initial-cluster-size")


@dataclass(frozen=True)
class _Source:
    """One of the places from which a queue gets keys. `name` is that of the queue, or of the policy."""

    kind: Literal["setting", "argument", "policy", "operator policy"]
    name: str
    keys: Keys

    def locate(self, key: str) -> Loc:
        if self.kind == "setting":
            return ("queues", self.name, key.replace("-", "_"))
        if self.kind == "argument":
            return ("queues", self.name, "arguments", f"x-{key}")
        section = "policies" if self.kind == "policy" else "operator_policies"
        return (section, self.name, "definition", key)

    @property
    def is_shared(self) -> bool:
        return self.kind in ("policy", "operator policy")


@dataclass(frozen=True)
class _Queue:
    """A declared queue, with the sources of its keys and the values in effect."""

    name: str
    type: str
    sources: Sequence[_Source]
    in_effect: Keys

    def find_origin(self, key: str) -> _Source:
        """Returns where the value in effect is declared."""
        return next(one for one in self.sources if one.keys.get(key) == self.in_effect[key])

    def is_declared(self, key: str) -> bool:
        """Returns whether a key is in effect, and not by one of warren's defaults."""
        return self.has_key(key) and any(key in source.keys for source in self.sources)

    def has_key(self, key: str) -> bool:
        return self.in_effect.get(key) not in (None, _DEFAULTS.get(key))


def find_ignored_queue_keys(vhost: Vhost, broker: Broker | None) -> Iterator[Ignored]:
    """Yields the findings about the queues of a vhost in one region."""
    queues = [_gather_sources(vhost, name) for name in vhost.queues]
    yield from _find_incomplete(queues)
    for queue in queues:
        arguments = vhost.queues[queue.name].arguments
        yield from _find_overridden(queue)
        yield from _find_downgraded(queue)
        for key in sorted(convert_arguments(arguments).keys() & UNUSED_KEYS):
            text = "has no effect in RabbitMQ 4; leave it out of new queues"
            loc = ("queues", queue.name, "arguments", f"x-{key}")
            yield Ignored(loc, text, "unused")
        if broker is not None:
            for loc, text in _find_beyond_broker(queue, arguments, broker):
                yield Ignored(loc, text, "broker")


def _gather_sources(vhost: Vhost, name: str) -> _Queue:
    queue = vhost.queues[name]
    sources = [
        _Source("setting", name, queue.policy_keys),
        _Source("argument", name, convert_arguments(queue.arguments)),
    ]
    policy, operator = select_safe_policies(vhost, queue.type, name)
    # The queue's own policy repeats the policy, but for the queue's settings.
    keys = {key: value for key, value in policy.declared.items() if key not in queue.policy_keys}
    sources.append(_Source("policy", str(policy.origin), keys))
    sources.append(_Source("operator policy", str(operator.origin), operator.declared))
    return _Queue(name, queue.type, sources, compute_queue_settings(vhost, name))


def _find_overridden(queue: _Queue) -> Iterator[Ignored]:
    """A queue's own value is meant to win over a policy's, and to stay below an operator policy's."""
    for source in queue.sources:
        for key, value in source.keys.items():
            if queue.in_effect.get(key, value) == value:
                continue
            winner = queue.find_origin(key)
            is_meant = source.is_shared and winner.kind != "operator policy"
            if is_meant and (source.kind, key) != ("operator policy", "overflow"):
                continue
            rival = f"the {winner.kind} '{winner.name}'" if winner.is_shared else "its own argument"
            yield Ignored(
                source.locate(key),
                f"'{queue.name}' gets {key} {queue.in_effect[key]} from {rival}, and not {value}; write "
                "the same value in both places, or a pattern that leaves the queue out",
                "overridden",
                is_unsafe=(key, queue.in_effect[key]) == ("overflow", "drop-head")
                and not source.is_shared,
            )


def _find_downgraded(queue: _Queue) -> Iterator[Ignored]:
    strategy = "dead-letter-strategy"
    has_exchange = queue.has_key(_NEEDS[strategy])
    if queue.is_declared(strategy) and has_exchange and queue.in_effect["overflow"] == "drop-head":
        origin = queue.find_origin(strategy)
        yield Ignored(
            origin.locate(strategy),
            f"RabbitMQ falls back to at-most-once for '{queue.name}', which may lose dead letters, since "
            "its overflow is drop-head; write overflow: reject-publish, or remove this key",
            "at-most-once",
            # One queue may opt out of a policy for many.
            is_unsafe=not origin.is_shared or queue.find_origin("overflow").is_shared,
        )


def _find_incomplete(queues: Sequence[_Queue]) -> Iterator[Ignored]:
    """A policy's key may be a default for those of its queues that have the other key."""
    for key, needed in _NEEDS.items():
        having = [(queue, queue.find_origin(key)) for queue in queues if queue.is_declared(key)]
        used = {origin.locate(key) for queue, origin in having if queue.has_key(needed)}
        for queue, origin in having:
            if origin.locate(key) not in used:
                yield Ignored(
                    origin.locate(key),
                    f"has no effect on '{queue.name}', which has no {needed}; add that, or remove this key",
                    "incomplete",
                    is_unsafe=needed == "dead-letter-exchange" and not origin.is_shared,
                )


def _find_beyond_broker(
    queue: _Queue, arguments: Keys, broker: Broker
) -> Iterator[tuple[Loc, str]]:
    """These depend on the brokers, which another stack or a later update may change."""
    if queue.type == "classic" and queue.has_key("consumer-timeout") and broker.is_at_least(4, 3):
        yield (
            queue.find_origin("consumer-timeout").locate("consumer-timeout"),
            f"since RabbitMQ 4.3 the classic queue '{queue.name}' has no consumer timeout; write apply_to: "
            "quorum_queues",
        )
    if broker.autoscaling is not None:  # it adds brokers, and members
        return
    for name in _MEMBER_ARGUMENTS:
        if arguments.get(name, 0) > broker.replicas:
            yield (
                ("queues", queue.name, "arguments", name),
                f"RabbitMQ gives the queue only {broker.replicas}, a member on each broker; raise "
                f"{name_key('broker.replicas')}, or leave the argument out of new queues",
            )
    enabled = f"{RECONCILIATION}.enabled"
    if str(broker.configuration.additional.get(enabled)).lower() == "true":
        return
    text = f"has no effect unless {name_key('broker.configuration.additional')} has {enabled}: true"
    if queue.has_key("target-group-size"):
        yield queue.find_origin("target-group-size").locate("target-group-size"), text
    if "x-quorum-target-group-size" in arguments:
        yield ("queues", queue.name, "arguments", "x-quorum-target-group-size"), text
