"""What RabbitMQ's releases have: keys of rabbitmq.conf, and plugins.

The data is in `rabbitmq-<series>.json`, made by `python -m scripts.rabbitmq_schema` from an installation.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from importlib.resources import files
from typing import Any

from warren.components.settings.rabbitmq.tested_series import TESTED_SERIES

Version = tuple[int, ...]


@dataclass(frozen=True)
class Release:
    """The keys and plugins of one RabbitMQ release.

    Attributes:
        version: its version, such as (4, 3, 6).
        keys: keys of rabbitmq.conf, by their number of words and then by name, each with the plugin that
            reads it, or None. A word such as `$name` stands for any one.
        plugins: the plugins that come with RabbitMQ, with those that each needs.
    """

    version: Version
    keys: Mapping[int, Mapping[str, str | None]]
    plugins: Mapping[str, frozenset[str]]

    @property
    def series(self) -> str:
        return "{}.{}".format(*self.version)

    def find_key(self, key: str) -> str | None:
        """Returns the key as the release declares it, such as `mqtt.listeners.ssl.$name`; None if it has
        none."""
        words = key.split(".")
        declared = self.keys.get(len(words), {})
        if key in declared:
            return key
        return next(
            (
                declared_name
                for declared_name in declared
                if _matches_declared_key(words, declared_name.split("."))
            ),
            None,
        )

    def find_plugin_of_key(self, key: str) -> str | None:
        """Returns the plugin that reads a key; None if RabbitMQ itself does, or the release does not have the
        key."""
        return self.keys.get(key.count(".") + 1, {}).get(self.find_key(key) or "")

    def with_dependencies(self, plugins: Iterable[str]) -> frozenset[str]:
        """Returns the plugins, and those that they need: RabbitMQ enables these too."""
        resolved: set[str] = set()
        pending = list(plugins)
        while pending:
            name = pending.pop()
            if name not in resolved:
                resolved.add(name)
                pending += self.plugins.get(name, ())
        return frozenset(resolved)


@cache
def load_releases() -> tuple[Release, ...]:
    """Returns the releases whose data warren has, one for each series, from the oldest."""
    here = files("warren.components.settings.rabbitmq").iterdir()
    data = [
        json.loads(file.read_text("utf-8")) for file in here if file.name.startswith("rabbitmq-")
    ]
    return tuple(sorted(map(_parse_release, data), key=lambda release: release.version))


def releases_since(series: Version) -> tuple[Release, ...]:
    """Returns the releases that may have what a series has: from its own or the last one before it, to the
    first of a tested series.

    Later ones count, since patch releases get keys of them. A tested series has its default image's data.
    """
    before = [release for release in load_releases() if release.version[:2] <= series]
    first = before[-1] if before else load_releases()[0]
    later = load_releases()[load_releases().index(first) :]
    last = next((release for release in later if release.series in TESTED_SERIES), later[-1])
    return later[: later.index(last) + 1]


def _parse_release(data: Mapping[str, Any]) -> Release:
    keys: dict[int, dict[str, str | None]] = {}
    for key, plugin in _list_keys_with_plugins(data):
        keys.setdefault(key.count(".") + 1, {})[key] = plugin
    return Release(
        tuple(int(part) for part in data["release"].split(".")),
        keys,
        {name: frozenset(plugin["needs"]) for name, plugin in data["plugins"].items()},
    )


def _list_keys_with_plugins(data: Mapping[str, Any]) -> Iterator[tuple[str, str | None]]:
    yield from ((key, None) for key in data["keys"])
    for name, plugin in data["plugins"].items():
        yield from ((key, name) for key in plugin["keys"])


def _matches_declared_key(words: list[str], declared: list[str]) -> bool:
    return all(
        declared_name.startswith("$") or declared_name == word
        for word, declared_name in zip(words, declared, strict=True)
    )
