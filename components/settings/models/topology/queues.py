"""Settings of a queue."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.rabbitmq.arguments import QUEUE_ARGUMENTS, validate_queue_arguments
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import (
    Duration,
    ExchangeName,
    Label,
    RoutingKey,
    Scalar,
    duration_ms,
)


class Queue(Model):
    """A queue. Most of these keys are set by a policy, so that you can change them later."""

    type: Literal["quorum", "classic", "stream"] = Field(
        default="quorum", description="Queue type: replicated, not replicated, or a log."
    )
    converted: bool = Field(
        default=False,
        description="Applications may declare and use this quorum queue as a classic one. "
        "Needs a standby, and can't be "
        "turned on once the queue exists. See docs/converted-queues.md.",
    )
    durable: bool = Field(
        default=True,
        description="Whether it survives a restart of the broker. Only classic queues can be transient, and "
        "only before RabbitMQ 4.3.",
    )
    auto_delete: bool = Field(
        default=False,
        description="RabbitMQ deletes it when its last consumer leaves; classic queues only. `up` creates it "
        "again when it changes the topology. Links can't use it.",
    )
    # RabbitMQ also takes 0 for both limits, which keeps no message and is mostly a mistake;
    # `arguments` takes it.
    max_length: Annotated[int, Field(gt=0)] | None = Field(
        default=None, description="Maximum number of messages."
    )
    max_length_bytes: Annotated[int, Field(gt=0)] | None = Field(
        default=None, description="Maximum size in bytes."
    )
    overflow: Literal["drop-head", "reject-publish"] | None = Field(
        default=None,
        description="What a full queue does: reject new messages, which is the default, or drop its oldest.",
    )
    message_ttl: Duration | None = Field(default=None, description="Age at which messages expire.")
    dead_letter_exchange: ExchangeName | None = Field(
        default=None,
        description="Exchange for rejected and expired messages. An empty text is the default exchange, "
        "which routes them to the queue with the name of their routing key.",
    )
    dead_letter_routing_key: RoutingKey | None = Field(
        default=None, description="Routing key of dead-lettered messages."
    )
    dead_letter_strategy: Literal["at-least-once", "at-most-once"] | None = Field(
        default=None,
        description="By default a quorum queue keeps a dead letter until another queue has it. With "
        "`at-most-once`, or with `overflow: drop-head`, a dead letter without a route is dropped.",
    )
    delivery_limit: Annotated[int, Field(ge=-1)] | None = Field(
        default=None,
        description="Redeliveries after which a quorum queue drops or dead-letters a message; -1 for no "
        "limit. The default is 20 with a dead-letter exchange, and no limit without one. RabbitMQ 4.3 "
        "and later do not count messages that a consumer requeues itself.",
    )
    # The maximum is RabbitMQ's. Its 0 means the same as no key.
    max_priority: Annotated[int, Field(ge=1, le=255)] | None = Field(
        default=None,
        description="Number of priorities of a classic or converted queue. Other quorum queues have "
        "a fixed number.",
    )
    single_active_consumer: bool = Field(
        default=False, description="Only one consumer at a time gets messages; others wait."
    )
    exposed_to_links: bool = Field(
        default=False,
        description="Accepts that the user of a link can read and purge this queue, because the link "
        "federates an exchange with the same name. Without it, such a queue is refused.",
    )
    arguments: dict[str, Scalar] = Field(
        default_factory=dict,
        description="Additional arguments. They can't be changed once the queue exists.",
    )
    regions: list[Label] | None = Field(
        default=None, description="Regions that have it; all by default."
    )

    @property
    def policy_keys(self) -> dict[str, Scalar]:
        """Those of its settings that its own policy has, by RabbitMQ's keys."""
        keys = {
            "max-length": self.max_length,
            "max-length-bytes": self.max_length_bytes,
            "overflow": self.overflow,
            "message-ttl": duration_ms(self.message_ttl) if self.message_ttl else None,
            "dead-letter-exchange": self.dead_letter_exchange,
            "dead-letter-routing-key": self.dead_letter_routing_key,
            "dead-letter-strategy": self.dead_letter_strategy,
            "delivery-limit": self.delivery_limit,
        }
        return {key: value for key, value in keys.items() if value is not None}

    def find_errors(self) -> Iterator[Finding]:
        """Reports keys and arguments that its type does not support."""
        if self.converted and self.type != "quorum":
            yield (
                "converted",
                "a converted queue is a quorum queue; write type: quorum, or remove it",
            )
        for key in Queue.model_fields:
            argument, given = f"x-{key.replace('_', '-')}", getattr(self, key)
            if argument not in QUEUE_ARGUMENTS or given is None or given is False:
                continue
            takers = QUEUE_ARGUMENTS[argument].types
            if self.type not in takers and not (key == "max_priority" and self.converted):
                which = " and ".join(f"{item} queues" for item in takers)
                yield key, f"not supported by {self.type} queues, only by {which}"
            if argument in self.arguments:
                yield ("arguments", argument), f"already set by {key}; remove one of them"
        for key, given in (("durable", not self.durable), ("auto_delete", self.auto_delete)):
            if given and self.type != "classic":
                yield (
                    key,
                    f"{str(getattr(self, key)).lower()} is not supported by {self.type} queues, only by "
                    "classic queues; remove it, or write type: classic",
                )
        if self.dead_letter_routing_key is not None and self.dead_letter_exchange is None:
            yield (
                "dead_letter_routing_key",
                "has no effect without dead_letter_exchange; write both",
            )
        if "x-dead-letter-routing-key" in self.arguments and (
            "x-dead-letter-exchange" not in self.arguments
        ):
            yield (
                ("arguments", "x-dead-letter-routing-key"),
                "RabbitMQ refuses it without x-dead-letter-exchange; use dead_letter_exchange and "
                "dead_letter_routing_key",
            )
        yield from validate_queue_arguments(self.type, self.arguments)
