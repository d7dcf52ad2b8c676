"""What each cloud is asked for, by value, in previews and in updates: `registered/<cloud>.yaml`.

A file has programs, their behaviours, and for each the resources by the last part of their type: all of it,
one (`Key here-cluster`), or a list of each in the order of their names. Dots lead into objects, lists and
texts of JSON. `!later` is known only after `up`; null is not there.
"""

import json
from functools import cache
from pathlib import Path
from typing import NamedTuple

import pytest
import yaml

from tests.support.cloud_regions import CLOUDS
from tests.support.global_names import FENCED, HOSTS, names, stack
from tests.unit.components.clouds.plans import MODES, plan
from warren.testing import UNKNOWN


class Later(NamedTuple):
    value: object


class Loader(yaml.SafeLoader):
    def later(self, node):
        if isinstance(node, yaml.ScalarNode):
            return Later(self.construct_scalar(node))
        return Later(getattr(self, f"construct_{node.id}")(node, deep=True))


Loader.add_constructor("!later", Loader.later)
FOLDER = Path(__file__).parent / "registered"
WANTED = {
    (cloud, program, behaviour): resources
    for cloud in CLOUDS
    for program, behaviours in yaml.load(
        (FOLDER / f"{cloud}.yaml").read_text("utf-8"),
        Loader,  # noqa: S506 - a safe one
    ).items()
    for behaviour, resources in behaviours.items()
}
THERE = {"aws": {"zone_id": "Z123"}, "azure": {"resource_group": "dns"}, "gcp": {"zone": "mq"}}


@cache
def registered(program, cloud, preview):
    if program == "a zone":
        # Cloud DNS takes no name in the place of an address.
        hosts = HOSTS if cloud == "gcp" else {**HOSTS, "east": "nlb.example.com"}
        return names(stack(cloud), hosts, preview=preview)
    if program == "a zone that is there, of regions that know their role":
        return names(stack(cloud, FENCED, **THERE[cloud]), HOSTS, preview=preview)
    public = {"a region": True, "a region whose API has no public address": False}
    return plan(cloud, preview, public=public[program])


def resolve_later_values(value, preview):
    if isinstance(value, Later):
        return UNKNOWN if preview else value.value
    if isinstance(value, dict):
        return {key: resolve_later_values(item, preview) for key, item in value.items()}
    return (
        [resolve_later_values(item, preview) for item in value]
        if isinstance(value, list)
        else value
    )


def at(value, path):
    """What is at a path; below what is not known yet nothing is."""
    if isinstance(value, str) and value != UNKNOWN:
        value = json.loads(value)
    if isinstance(value, list):
        value = {str(number): item for number, item in enumerate(value)}
    if not isinstance(value, dict):
        return value
    head, _, rest = path.partition(".")
    return value[path] if path in value else at(value.get(head), rest) if rest else None


@pytest.mark.parametrize("preview", MODES)
@pytest.mark.parametrize(("cloud", "program", "behaviour"), WANTED, ids=lambda item: item)
def test_cloud_resources_have_the_expected_inputs(cloud, program, behaviour, preview):
    for key, wanted in WANTED[cloud, program, behaviour].items():
        found = registered(program, cloud, preview).find(*key.split(" "))
        each = wanted if isinstance(wanted, list) else [wanted] * max(len(found), 1)
        assert len(found) == len(each), [item.name for item in found]
        for item, properties in zip(found, each, strict=True):
            has = {path: at(item.inputs, path) for path in properties}
            absent = {path for path, value in properties.items() if value is None}
            has |= {path: None for path in absent if has[path] == UNKNOWN}
            assert has == resolve_later_values(properties, preview), f"{item.type} {item.name}"
