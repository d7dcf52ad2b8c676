"""The changes of `cases.yaml`, each as a stack before and after."""

import json
import typing
from dataclasses import dataclass
from pathlib import Path

import yaml
from pydantic import BaseModel

from tests.support.changes import MISSING, copy_with_value
from tests.support.cloud_regions import region, values
from tests.support.paths import ROOT
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.region import RegionBase
from warren.project.project import Project

TABLE = yaml.safe_load(Path(__file__).with_name("cases.yaml").read_text("utf-8"))
ADVERTISED = {
    name: {
        "cloud": "existing",
        "context": name,
        "advertise": {"host": f"192.0.2.{number}"},
        "egress": [f"192.0.2.{number}/32"],
    }
    for number, name in enumerate(("east", "west"), start=1)
}
"""The regions of the stacks whose DNS changes."""


@dataclass(frozen=True)
class Case:
    """A change of one key; the stacks are JSON, so that equal ones are planned once."""

    name: str
    cloud: str
    key: str
    before: str
    after: str
    dangers: tuple[str, ...]


def make_project(stack):
    config = {f"warren:{key}": value for key, value in json.loads(stack).items()}
    return Project(ROOT, "warren", "test", config)


def list_keys(cloud):
    """The keys of a cloud's region, zone and buckets, but for those that every region has."""
    facts = registry.cloud_facts(cloud)
    common = RegionBase.model_fields.keys() - {"protect"}
    return {
        *(key for key in _walk(facts.region, "region") if key.split(".")[1] not in common),
        *_walk(facts.naming, "naming"),
        f"backup.to.managed.{cloud}",
        "backup.to.managed.exists",
    } - {"naming.cloud"}


def _walk(model, path):
    for name, field in model.model_fields.items():
        kinds = (field.annotation, *typing.get_args(field.annotation))
        inner = [kind for kind in kinds if isinstance(kind, type) and issubclass(kind, BaseModel)]
        yield from _walk(inner[0], f"{path}.{name}") if inner else [f"{path}.{name}"]


def _make_base(cloud, key):
    given = TABLE[cloud]
    if key.startswith("naming.") or key == "domain":
        return values(ADVERTISED, naming={"cloud": cloud, **given["naming"]})
    settings = region(cloud)
    if key.startswith("region.network.existing."):
        settings["network"] = {"existing": given["existing"]}
    if key.startswith("backup."):
        backup = {"to": {"managed": {cloud: given["buckets"]}}, "queues": None}
        return values({"here": settings}, backup=backup)
    return values({"here": settings})


def _lay(stack, changes):
    for path, value in changes.items():
        full = f"regions.here{path[6:]}" if path.startswith("region.") else path
        stack = copy_with_value(stack, full, MISSING if value is None else value)
    return stack


def _make_case(cloud, name, entry):
    key = name.partition(" ")[0]
    before = _lay(_make_base(cloud, key), entry.get("from", {}))
    after = _lay(before, {key: entry["to"], **entry.get("with", {})})
    dangers = tuple(entry.get("danger", "").splitlines())
    return Case(f"{cloud}: {name}", cloud, key, json.dumps(before), json.dumps(after), dangers)


CASES = [
    _make_case(cloud, name, entry)
    for cloud, given in TABLE.items()
    for name, entry in given["changes"].items()
]
