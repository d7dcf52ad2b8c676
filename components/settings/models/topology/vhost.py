"""Settings of a vhost with its exchanges and bindings."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Literal

from pydantic import Field

from warren.components.settings.models.topology.limits import VhostLimits
from warren.components.settings.models.topology.parameters import (
    UPSTREAM_KEY,
    VhostShovel,
    VhostUpstream,
)
from warren.components.settings.models.topology.permissions import LINK_OBJECT_EXAMPLES
from warren.components.settings.models.topology.policies import OperatorPolicy, Policy
from warren.components.settings.models.topology.queues import Queue
from warren.components.settings.rabbitmq.exchange_types import (
    DELAYED,
    DELAYED_TYPE,
    ExchangeType,
    validate_exchange_arguments,
)
from warren.components.settings.rabbitmq.patterns import matches_pattern, validate_match_time
from warren.components.settings.rabbitmq.policy_selection import (
    list_winning_policies,
)
from warren.components.settings.validation.model import (
    Finding,
    Loc,
    Model,
    chain_findings,
    prefix_findings,
)
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.settings.values import (
    ExchangeName,
    Label,
    ObjectName,
    RoutingKey,
    Scalar,
    Tag,
)


class Exchange(Model):
    """An exchange. It is declared in every region, unless `regions` lists some."""

    type: ExchangeType = Field(
        default="topic",
        description="Exchange type. Those of plugins need the plugin in `broker.plugins`.",
    )
    durable: bool = Field(default=True, description="Whether it survives a restart of the broker.")
    auto_delete: bool = Field(
        default=False,
        description="RabbitMQ deletes it when its last binding is removed. `up` creates it again when it "
        "changes the topology. Links can't use it.",
    )
    internal: bool = Field(
        default=False,
        description="Accepts messages only from other exchanges. An internal exchange can't be federated.",
    )
    alternate_exchange: ObjectName | None = Field(
        default=None, description="Exchange for unroutable messages."
    )
    arguments: dict[str, Scalar] = Field(default_factory=dict, description="Additional arguments.")
    regions: list[Label] | None = Field(
        default=None, description="Regions that have it; all by default."
    )

    def find_errors(self) -> Iterator[Finding]:
        if "alternate-exchange" in self.arguments:
            yield ("arguments", "alternate-exchange"), "write alternate_exchange instead"
        yield from validate_exchange_arguments(self.type, self.arguments)

    @property
    def routing_type(self) -> str:
        """The type that routes its messages and judges its bindings."""
        return str(self.arguments[DELAYED_TYPE]) if self.type == DELAYED else self.type


class Binding(Model):
    """A binding from an exchange to a queue or another exchange."""

    exchange: ExchangeName = Field(description="Source exchange.")
    queue: ObjectName | None = Field(default=None, description="Destination queue.")
    to_exchange: ExchangeName | None = Field(default=None, description="Destination exchange.")
    routing_key: RoutingKey = Field(
        default="#", description="Binding key. A binding of a direct exchange has to give it."
    )
    arguments: dict[str, Scalar] = Field(
        default_factory=dict,
        description="Arguments, such as headers to match. Headers that begin with `x-` count too.",
    )
    regions: list[Label] | None = Field(
        default=None, description="Regions that have it; all by default."
    )

    def find_errors(self) -> Iterator[Finding]:
        if (self.queue is None) == (self.to_exchange is None):
            yield (), "give exactly one destination: queue or to_exchange"
        for key in ("exchange", "to_exchange"):
            if getattr(self, key) == "":
                yield (
                    key,
                    "RabbitMQ refuses bindings of the default exchange (operation not permitted on the "
                    "default exchange), which routes each message to the queue with the name of its "
                    "routing key; write another exchange, or remove the binding",
                )


VhostObject = Exchange | Queue | Binding | Policy | OperatorPolicy | VhostShovel | VhostUpstream
"""What a vhost declares. Without the key `regions` it is in all regions."""

SECTIONS = ("exchanges", "queues", "policies", "operator_policies", "shovels", "upstreams")
"""Keys of a vhost with objects by name."""


class Vhost(Model):
    """A virtual host."""

    description: str = Field(default="", description="Description, shown in RabbitMQ's tools.")
    tags: list[Tag] = Field(default_factory=list, description="Tags, shown in RabbitMQ's tools.")
    default_queue_type: Literal["quorum", "classic", "stream"] = Field(
        default="quorum", description="Type of queues that clients declare without a type."
    )
    convert_classic_queues: bool | None = Field(
        default=None,
        description="Whether new durable queues that applications declare as classic become quorum queues, "
        "and are replicated. On by default where a standby gets a replica. Existing queues keep their "
        "type. See docs/converted-queues.md.",
    )
    exchanges: dict[ObjectName, Exchange] = Field(default_factory=dict, description="By name.")
    queues: dict[ObjectName, Queue] = Field(default_factory=dict, description="By name.")
    bindings: list[Binding] = Field(default_factory=list, description="Bindings.")
    policies: dict[ObjectName, Policy] = Field(default_factory=dict, description="By name.")
    operator_policies: dict[ObjectName, OperatorPolicy] = Field(
        default_factory=dict, description="Operator policies, by name."
    )
    shovels: dict[ObjectName, VhostShovel] = Field(
        default_factory=dict,
        description="Shovels within a region, or from or to an external cluster, by name.",
    )
    upstreams: dict[ObjectName, VhostUpstream] = Field(
        default_factory=dict,
        description="Federation upstreams in external clusters or other vhosts, by name.",
    )
    limits: VhostLimits | None = Field(
        default=None, description="Limits of this vhost; topology.limits.vhosts by default."
    )

    @property
    def converts_classic_queues(self) -> bool:
        """Whether brokers that replicate queues convert its classic ones."""
        return self.convert_classic_queues is not False

    def find_errors(self) -> Iterator[Finding]:
        """Reports reserved names, references to nothing, bindings that an exchange refuses, and policies that
        collide."""
        yield from chain_findings(
            find_reserved_names(self), self._validate_objects(), _validate_policy_patterns(self)
        )

    def list_objects(self) -> Iterator[tuple[Loc, VhostObject]]:
        """Yields all that it declares, by their path."""
        for section in SECTIONS:
            for name, item in getattr(self, section).items():
                yield (section, name), item
        for number, binding in enumerate(self.bindings):
            yield ("bindings", number), binding

    def _validate_objects(self) -> Iterator[Finding]:
        for loc, item in self.list_objects():
            yield from prefix_findings(loc, chain_findings(_validate_references(self, item)))
            if isinstance(item, Binding):
                yield from prefix_findings(loc, chain_findings(_validate_binding(self, item)))


_REFERENCES: Mapping[type[VhostObject], Mapping[str, str]] = {
    Exchange: {"alternate_exchange": "exchanges"},
    Queue: {"dead_letter_exchange": "exchanges"},
    Binding: {"exchange": "exchanges", "to_exchange": "exchanges", "queue": "queues"},
}
"""Keys that refer to an object, with its section."""


def list_references(item: VhostObject) -> Iterator[tuple[str | Loc, str, object]]:
    """Yields what an object refers to: the key, "exchanges" or "queues", and the name."""
    for key, section in _REFERENCES.get(type(item), {}).items():
        if (name := getattr(item, key)) is not None:
            yield key, section, name
    if isinstance(item, Policy | OperatorPolicy):
        for key in ("alternate-exchange", "dead-letter-exchange"):
            if key in item.definition:
                yield ("definition", key), "exchanges", item.definition[key]


BUILT_IN_EXCHANGE_TYPES = {
    "amq.direct": "direct",
    "amq.fanout": "fanout",
    "amq.topic": "topic",
    "amq.headers": "headers",
    "amq.match": "headers",
    "amq.rabbitmq.trace": "topic",
}
"""Exchanges that every vhost has (`rabbit_vhost:declare_default_exchanges`), with their types."""

_MATCHES = ("all", "any", "all-with-x", "any-with-x")
"""Valid values of x-match (`rabbit_exchange_type_headers:validate_binding`)."""


def exchange_type(vhost: Vhost, exchange: str) -> str | None:
    """Returns the type of an exchange; None if it is not declared."""
    declared = vhost.exchanges.get(exchange)
    return declared.type if declared else BUILT_IN_EXCHANGE_TYPES.get(exchange)


def find_reserved_names(vhost: Vhost) -> Iterator[Finding]:
    """Reports names that are reserved for RabbitMQ or warren."""
    for section in ("exchanges", "queues", "policies", "shovels", "upstreams"):
        for name in getattr(vhost, section):
            for prefix, owner in (
                ("amq.", "RabbitMQ"),
                ("federation: ", "RabbitMQ"),
                ("warren.", "warren"),
            ):
                if name.startswith(prefix) and (
                    section in ("exchanges", "queues") or owner == "warren"
                ):
                    yield (
                        (section, name),
                        f"names that begin with '{prefix}' are reserved for {owner}; write another",
                    )


def _validate_references(vhost: Vhost, item: VhostObject) -> Iterator[Finding]:
    """Reports references to nothing, which would fail, or silently drop messages."""
    named = list(list_references(item))
    if isinstance(item, Queue):
        key = "x-dead-letter-exchange"
        named.append((("arguments", key), "exchanges", item.arguments.get(key)))
    if isinstance(item, Policy) and UPSTREAM_KEY in item.definition:
        named.append((("definition", UPSTREAM_KEY), "upstreams", item.definition[UPSTREAM_KEY]))
    for loc, section, name in named:
        declared = getattr(vhost, section)
        built_in = BUILT_IN_EXCHANGE_TYPES if section == "exchanges" else ()
        # Dead letters may go to the default exchange. As an alternate exchange it would drop all messages.
        if name == "" and built_in and loc != ("definition", "alternate-exchange"):
            continue
        if isinstance(name, str) and name not in declared and name not in built_in:
            yield loc, describe_undeclared(section.removesuffix("s"), name, declared)


def _validate_binding(vhost: Vhost, binding: Binding) -> Iterator[Finding]:
    """Reports what the exchange's type refuses. RabbitMQ then refuses all definitions."""
    kind, key = exchange_type(vhost, binding.exchange), binding.routing_key
    if binding.exchange in vhost.exchanges:
        kind = vhost.exchanges[binding.exchange].routing_type
    # rabbit_exchange_type_consistent_hash:validate_binding; each unit is a point on the ring.
    if kind == "x-consistent-hash" and not re.fullmatch(r"0*([1-9][0-9]{0,3}|10000)", key):
        yield (
            "routing_key",
            f"'{key}' is not a weight, which a consistent-hash exchange expects; write a number from "
            '1 to 10000 in quotes, such as "1"',
        )
    match = binding.arguments.get("x-match", "all")
    if kind == "headers" and match not in _MATCHES:
        yield (
            ("arguments", "x-match"),
            f"'{match}' is not valid; write one of {', '.join(_MATCHES)}",
        )
    if kind != "x-local-random":
        return
    # rabbit_exchange_type_local_random:validate_binding.
    if key:
        yield (
            "routing_key",
            f"'{key}' is not empty, as a local-random exchange requires; write routing_key: \"\"",
        )
    if binding.queue is None:
        yield (
            "to_exchange",
            "a local-random exchange can only be bound to queues; bind a classic queue, or change "
            "the exchange's type",
        )
    elif binding.queue in vhost.queues and vhost.queues[binding.queue].type != "classic":
        yield (
            "queue",
            f"'{binding.queue}' is a {vhost.queues[binding.queue].type} queue, and a local-random "
            "exchange can only be bound to classic queues; write type: classic for the queue, or "
            "change the exchange's type",
        )


def _validate_policy_patterns(vhost: Vhost) -> Iterator[Finding]:
    """Reports patterns that take too long, and policies of equal priority that match the same queue: RabbitMQ
    picks one at random."""
    for section, others in (
        ("policies", vhost.exchanges),
        ("operator_policies", LINK_OBJECT_EXAMPLES),
    ):
        for name, policy in getattr(vhost, section).items():
            loc = (section, name, "pattern")
            yield from validate_match_time(loc, policy.pattern, (*vhost.queues, *others))
    for name, queue in vhost.queues.items():
        winners = sorted(list_winning_policies(vhost.policies, queue.type, name))
        if len(winners) < 2:
            continue
        top = vhost.policies[winners[0]].priority
        # A deployed stack may have a tie below a policy for another queue type: `rules/ignored/` finds it.
        if not any(
            policy.priority > top
            and policy.apply_to != "exchanges"
            and matches_pattern(policy.pattern, name)
            for policy in vhost.policies.values()
        ):
            yield (
                ("policies", winners[0]),
                f"policies {', '.join(winners)} all match queue '{name}' at priority {top}; RabbitMQ "
                "applies only one of them; merge them, or write different priorities",
            )
