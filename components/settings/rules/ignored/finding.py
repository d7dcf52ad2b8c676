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
        is_unsafe: whether that would lose or misroute messages, so that the declaration is refused.
    """

    loc: Loc
    text: str
    cause: str
    is_unsafe: bool = False
