"""A whole stack's values, and one change of them."""

from __future__ import annotations

import copy
from typing import Any

import pytest
import yaml

from tests.support.paths import DEV_FILE
from warren.components.settings import SettingsError, parse

_CONFIG = yaml.safe_load(DEV_FILE.read_text("utf-8"))["config"]


FEDERATION = {
    "kind": "federation",
    "from": "east",
    "to": "west",
    "vhost": "shop",
    "exchanges": "^orders$",
}


def stack_with_shape() -> dict[str, Any]:
    """The stack `dev`, whose standby has a replica."""
    content = copy.deepcopy(_CONFIG)
    del content["warren:dr"]["replicate"]
    return {key.removeprefix("warren:"): value for key, value in content.items()}


def dev() -> dict[str, Any]:
    """The stack `dev` with one link that is written down, and no replica."""
    values = stack_with_shape()
    values["dr"]["shape"] = "none"
    values["links"] = [dict(FEDERATION)]
    return values


def dev_with_changes(path: str, value: Any) -> dict[str, Any]:
    """`dev` with a value at a path; parts of the path are parted by `/`."""
    values = dev()
    *parents, last = path.split("/")
    place: Any = values
    for key in parents:
        place = place[int(key)] if isinstance(place, list) else place.setdefault(key, {})
    place[int(last) if isinstance(place, list) else last] = value
    return values


def collect_errors(values: dict[str, Any]) -> list[str]:
    """The lines that are told."""
    with pytest.raises(SettingsError) as caught:
        parse(values, "dev")
    return [line.strip() for line in str(caught.value).splitlines()[1:]]


def build_values_with_west_objects() -> dict[str, Any]:
    """`dev` with an exchange, a queue and a binding that only west has."""
    values = dev()
    shop = values["topology"]["vhosts"]["shop"]
    only: dict[str, Any] = {"regions": ["west"]}
    shop["exchanges"]["reports"] = {"type": "fanout", **only}
    shop["queues"]["reports.work"] = dict(only)
    shop["bindings"].append(
        {"exchange": "reports", "queue": "reports.work", "routing_key": "", **only}
    )
    shop["policies"] = {
        "small": {"pattern": "^reports", "definition": {"max-length": 5}, **only},
    }
    shop["operator_policies"] = {
        "bound": {"pattern": "^reports", "definition": {"max-length": 9}, **only},
    }
    return values
