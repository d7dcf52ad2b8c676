"""Warnings about a standby that offers applications less than the primary does."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.broker.broker import enabled_plugins
from warren.components.settings.models.stack import Settings
from warren.components.shared.argument_names import name_key

_LIMITS = {
    "max_message_size": "it refuses the larger messages",
    "consumer_timeout": "it cancels the slower consumers",
}


def list_standby_warnings(settings: Settings) -> Iterator[str]:
    """Yields what applications have in the primary, and would miss after a failover."""
    dr = settings.dr
    primary = settings.regions[dr.primary].broker
    for name in dr.candidates:
        broker = settings.regions[name].broker
        for key, consequence in _LIMITS.items():
            own, theirs = getattr(broker.configuration, key), getattr(primary.configuration, key)
            if own < theirs:
                yield (
                    f"{name_key('regions', name, 'broker.configuration', key)}: {own} is less than the "
                    f"{theirs} of the primary '{dr.primary}', so after a failover {consequence}; write the "
                    "same value"
                )
        if missing := sorted({*primary.plugins} - enabled_plugins(broker)):
            yield (
                f"{name_key('regions', name, 'broker.plugins')}: lacks {', '.join(missing)} of the primary "
                f"'{dr.primary}', which applications would miss after a failover; write the same plugins"
            )
