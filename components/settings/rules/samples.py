"""Finds the sample values of new stack files that a team has not replaced."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any, cast

from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.model import Finding, Loc

_DIGEST = f"@sha256:{'0' * 64}"
_OPERATORS = "203.0.113.0/26"
_RANGES = (_OPERATORS, "198.51.100.0/24", "192.0.2.0/24", "192.0.2.0/25", "192.0.2.128/25")


def find_fatal_samples(settings: Settings) -> Iterator[Finding]:
    """Reports the sample values with which a first deployment fails, after it has built the clusters."""
    yield from report_sample_digests(_list_texts(settings))
    for name, region in settings.regions.items():
        values = region.model_dump(include={"api", "network"})
        # In an existing network a runner may reach the API's private address.
        is_new_network = not values.get("network", {}).get("existing")
        if is_new_network and list(values.get("api", {}).get("authorized", ())) == [_OPERATORS]:
            yield (
                ("regions", name, "api", "authorized"),
                "has only the sample's range, so nobody could reach the cluster; write the ranges of your "
                "operators and runners",
            )


def find_sample_ranges(settings: Settings) -> Iterator[Finding]:
    """Reports the samples' address ranges, with which a stack deploys and then refuses its users."""
    return report_sample_ranges(_list_texts(settings))


def report_sample_digests(texts: Iterable[tuple[Loc, str]]) -> Iterator[tuple[Loc, str]]:
    for loc, text in texts:
        if text.endswith(_DIGEST):
            yield (
                loc,
                "has the sample's digest, which no image has; write the one that `docker buildx imagetools "
                f"inspect {text.removesuffix(_DIGEST)}` prints",
            )


def report_sample_ranges(texts: Iterable[tuple[Loc, str]]) -> Iterator[tuple[Loc, str]]:
    for loc, text in texts:
        if text in _RANGES:
            yield loc, f"{text} is the sample's range, from which nobody connects; write yours"


def _list_texts(settings: Settings) -> list[tuple[Loc, str]]:
    """Returns the strings that take effect. What a region has from `broker` has the path of that key."""
    common = set(walk_texts(("broker",), settings.broker.model_dump()))
    keys = {"regions", "naming", *(["monitoring"] if settings.monitoring.kind == "own" else [])}
    texts = walk_texts((), settings.model_dump(include=keys, serialize_as_any=True))
    return list(
        dict.fromkeys((loc[2:] if (loc[2:], text) in common else loc, text) for loc, text in texts)
    )


def walk_texts(loc: Loc, value: Any) -> Iterator[tuple[Loc, str]]:
    if isinstance(value, str):
        yield loc, value
    elif isinstance(value, dict):
        for key, item in cast("dict[str, Any]", value).items():
            yield from walk_texts((*loc, key), item)
    elif isinstance(value, list | tuple):
        for item in cast("list[Any]", value):
            yield from walk_texts(loc, item)
