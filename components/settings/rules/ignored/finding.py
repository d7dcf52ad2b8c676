"""A declaration that is not in effect."""

from __future__ import annotations

from dataclasses import dataclass

from warren.components.settings.validation.model import Loc


@dataclass(frozen=True)
class Ignored:
    """A declaration that RabbitMQ accepts, and does not follow.

    Attributes:
        loc: the key's path within its vhost.
        text: what RabbitMQ does, and the remedy.
        cause: names the rule. Of findings with the same path and cause, one is shown.
        is_violation: whether the policy pack reports it too. It does not if the declaration may serve
            applications, which declare the same arguments and further queues, or if it does no harm.
    """

    loc: Loc
    text: str
    cause: str
    is_violation: bool = True
