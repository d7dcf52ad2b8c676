"""Keeps the release series of deployed brokers whose settings name none: RabbitMQ has no way back."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, cast

from warren.components.settings.load import merge_common_broker
from warren.components.settings.rabbitmq.images import parse_image_series
from warren.components.settings.rabbitmq.tested_series import TESTED_SERIES, choose_series

SeriesReader = Callable[[str], str | None]
"""Returns the series that a region is deployed with; None for a new region."""


def names_series(broker: Mapping[str, Any]) -> bool:
    """Returns whether a broker's values have `version`, or an image whose tag says it."""
    image = broker.get("image")
    return "version" in broker or (isinstance(image, str) and parse_image_series(image) is not None)


def keep_broker_series(
    broker: Mapping[str, Any], region: str, primary: object, read_series: SeriesReader
) -> dict[str, str]:
    """Returns the key `version` to add to a region's broker values; nothing if they need none.

    A new region gets the series of its deployed primary.
    """
    if names_series(broker):
        return {}
    image = broker.get("image")
    series = read_series(region)
    if series is None and isinstance(primary, str):
        joined = read_series(primary)
        series = joined if joined in TESTED_SERIES else None
    if series is None and not isinstance(image, str | None):
        # An Output's tag comes too late to choose the series, so the rules have to compare the two then.
        series = choose_series(image)
    return {} if series is None else {"version": series}


def keep_stack_series(values: Mapping[str, Any], read_series: SeriesReader) -> Mapping[str, Any]:
    """Returns a stack's values, which are not validated yet, with `keep_broker_series` in each region."""
    regions = dict(_as_mapping(values.get("regions")))
    merged = _as_mapping(merge_common_broker(values).get("regions"))
    primary = _as_mapping(values.get("dr")).get("primary")
    for name, region in regions.items():
        broker: object = _as_mapping(merged[name]).get("broker")
        if isinstance(broker, dict) and (
            kept := keep_broker_series(cast("dict[str, Any]", broker), name, primary, read_series)
        ):
            regions[name] = {**region, "broker": {**region.get("broker", {}), **kept}}
    return {**values, "regions": regions} if regions else values


def _as_mapping(value: object) -> Mapping[str, Any]:
    return cast("Mapping[str, Any]", value) if isinstance(value, Mapping) else {}
