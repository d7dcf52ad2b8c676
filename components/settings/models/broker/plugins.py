"""Checks the names in `broker.plugins` against the plugins that come with RabbitMQ."""

from __future__ import annotations

import difflib
from collections.abc import Iterator, Sequence

from warren.components.settings.rabbitmq.exchange_types import DELAYED, EXCHANGE_PLUGINS
from warren.components.settings.rabbitmq.images import is_official_image
from warren.components.settings.rabbitmq.releases import releases_since
from warren.components.settings.validation.model import Finding, Loc
from warren.components.settings.validation.suggestions import suggest_similar
from warren.components.settings.values import parse_major_minor
from warren.components.shared.argument_names import name_key


def validate_plugins(plugins: Sequence[str], version: str, image: str) -> Iterator[Finding]:
    """Reports plugins that RabbitMQ's official image does not have."""
    if is_official_image(image):
        for place, name, hint in _find_unknown_plugins(plugins, version):
            remedy = "add it to an image of your own, see docs/rabbitmq.md"
            if _needs_removed_mnesia(name, version):
                remedy = suggest_plugin_remedy(name, version)
            advice = f"{hint} Otherwise {remedy}" if hint else f"; {remedy}"
            yield place, f"'{name}' is not in the image {image}{advice}"


def find_plugin_warnings(plugins: Sequence[str], version: str, image: str) -> Iterator[Finding]:
    """Reports names that look misspelt, for an image that may have any plugin."""
    if not is_official_image(image):
        for place, name, hint in _find_unknown_plugins(plugins, version):
            if hint:
                yield (
                    place,
                    f"RabbitMQ has no plugin '{name}', and brokers do not start unless the image has it"
                    f"{hint}",
                )


def suggest_plugin_remedy(plugin: str, version: str) -> str:
    """Returns what to do about a plugin that brokers of this series lack."""
    if _needs_removed_mnesia(plugin, version):
        return (
            "it needs Mnesia, which RabbitMQ 4.3 and later do not have. Delay messages in a queue with "
            "message_ttl and dead_letter_exchange"
        )
    remedy = f"add it to {name_key('broker.plugins')}"
    if plugin == EXCHANGE_PLUGINS[DELAYED]:
        return f"{remedy}, and write an image that has it, since the official one does not"
    return remedy


def _needs_removed_mnesia(plugin: str, version: str) -> bool:
    return plugin == EXCHANGE_PLUGINS[DELAYED] and parse_major_minor(version) >= (4, 3)


def _find_unknown_plugins(plugins: Sequence[str], version: str) -> Iterator[tuple[Loc, str, str]]:
    """Yields place and name of each plugin that does not come with RabbitMQ, with a hint at its spelling."""
    if not plugins:
        return
    releases = releases_since(parse_major_minor(version))
    bundled = sorted({name for release in releases for name in release.plugins})
    for index, name in enumerate(plugins):
        if name not in bundled:
            yield ("plugins", index), name, _suggest_spelling(name, bundled)


def _suggest_spelling(name: str, bundled: list[str]) -> str:
    """Suggests only a very close name, since unrelated plugins share `rabbitmq_` and `_exchange`."""
    full_name = name if name.startswith("rabbit") else f"rabbitmq_{name}"
    return suggest_similar(full_name, difflib.get_close_matches(full_name, bundled, cutoff=0.9))
