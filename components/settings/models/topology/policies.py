"""Settings of policies and operator policies.

RabbitMQ merges an operator policy with a queue's policy and arguments, and the lower value wins ("Operator
Policies"; `rabbit_policies`, merge_policy_value). At most one of each applies to a queue.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.rabbitmq.arguments import POLICY_KEYS, validate_policy_definition
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.validation.suggestions import suggest_similar
from warren.components.settings.values import Label, Regex, Scalar


class Policy(Model):
    """A policy. At most one applies to each object: the one with the highest priority."""

    pattern: Regex = Field(description="Regular expression on names.")
    apply_to: Literal[
        "queues", "quorum_queues", "classic_queues", "streams", "exchanges", "all"
    ] = Field(
        default="queues",
        description="Which objects it applies to; `all` are queues, streams and exchanges.",
    )
    # RabbitMQ takes any integer, but warren's own policies have to win.
    priority: Annotated[int, Field(ge=0, le=99)] = Field(
        default=0,
        description="Priority; the matching policy with the highest one applies. warren's own have 100 and "
        "above.",
    )
    definition: dict[str, Scalar] = Field(
        min_length=1, description="Policy keys, by RabbitMQ's names."
    )
    regions: list[Label] | None = Field(
        default=None, description="Regions that have it; all by default."
    )

    def find_errors(self) -> Iterator[Finding]:
        yield from validate_policy_definition(self.apply_to, self.definition)


OPERATOR_POLICY_KEYS = (
    "delivery-limit",
    "delayed-retry-max",
    "delayed-retry-min",
    "delayed-retry-type",
    "expires",
    "max-in-memory-bytes",
    "max-in-memory-length",
    "max-length",
    "max-length-bytes",
    "member-placement-tag",
    "message-ttl",
    "overflow",
    "queue-version",
    "target-group-size",
)
"""Keys with an `operator_policy_validator` (`rabbit_policies`, `rabbit_quorum_queue`, RabbitMQ 4.4.2)."""


class OperatorPolicy(Model):
    """An operator policy: limits that override those of a queue's own policy and arguments if they are
    lower."""

    pattern: Regex = Field(description="Regular expression on names.")
    apply_to: Literal["queues", "quorum_queues", "classic_queues", "streams", "all"] = Field(
        default="queues", description="Which objects it applies to."
    )
    # RabbitMQ takes any integer. The range is that of policies, and only their order matters.
    priority: Annotated[int, Field(ge=0, le=99)] = Field(
        default=0, description="Priority; the matching policy with the highest one applies."
    )
    definition: dict[str, Scalar] = Field(
        min_length=1,
        description="Limits, by RabbitMQ's keys.",
    )
    regions: list[Label] | None = Field(
        default=None, description="Regions that have it; all by default."
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports keys that RabbitMQ refuses."""
        yield from validate_policy_definition(self.apply_to, self.definition)
        for key in self.definition:
            if key in POLICY_KEYS and key not in OPERATOR_POLICY_KEYS:
                yield (
                    ("definition", key),
                    "valid in policies only, not in operator "
                    f"policies{suggest_similar(key, OPERATOR_POLICY_KEYS)}; move it to a policy",
                )
