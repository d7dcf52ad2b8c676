"""Reads the release series of RabbitMQ that a region was deployed with."""

from __future__ import annotations

import json

from warren.components.regions.offering import FACTS
from warren.components.settings.values import parse_major_minor
from warren.components.shared.names.cluster import SERIES_ANNOTATION
from warren.components.state.deployed import get_known_state, read_state_once
from warren.components.state.identity import FIRST_NAME
from warren.components.state.resources import (
    BROKERS,
    CLUSTER,
    REGION,
    STATEFUL_SET,
    Urn,
    read_property,
)


def read_deployed_series(region: str) -> str | None:
    """Returns the series of a region, by its first name in the state; None if it is new.

    Of namesakes below different parents the oldest counts, since a guard refuses a step back.

    Raises:
        RunError: the state can't be read.
    """
    read_state_once()
    running: list[str] = []
    declared: list[str] = []
    for text, outputs in get_known_state().outputs.items():
        urn = Urn.parse(text)
        if outputs.get(FIRST_NAME, urn.name) != region:
            continue
        if urn.types[-2:] == (BROKERS, STATEFUL_SET):
            series = read_property(outputs, "metadata", "annotations", SERIES_ANNOTATION)
            running += [series] if series else []
        elif urn.types[-1] in (CLUSTER, REGION) and isinstance(outputs.get(FACTS), str):
            declared.append(json.loads(outputs[FACTS])["broker"]["version"])
    # The volumes outlast a StatefulSet that a refresh or an interrupted replacement has taken from the state.
    return min(running or declared, key=parse_major_minor, default=None)
