"""Every rule about one resource: inputs that keep it, and inputs that break it (`cases.yaml`)."""

import copy
import json
from dataclasses import dataclass
from pathlib import Path

import yaml
from google.protobuf import json_format, struct_pb2

from tests.support.changes import MISSING, copy_with_value

FILE = yaml.safe_load(Path(__file__).with_name("cases.yaml").read_text("utf-8"))
SET = "kubernetes:apps/v1:StatefulSet"
SHORT = {"$pod": "spec.template.spec", "$box": "spec.template.spec.containers.0"}


@dataclass
class Case:
    """A rule, a type, inputs that keep it, and others that break it."""

    rule: str
    type: str
    good: dict
    bad: list
    production: bool = True
    secrets: frozenset = frozenset()


def workload():
    """One that keeps every rule."""
    return copy.deepcopy(FILE["workload"])


def _at(inputs, path, value):
    for short, long in SHORT.items():
        path = path.replace(short, long)
    return copy_with_value(inputs, path, MISSING if value is None else value)


def _text(inputs):
    """With the policy of AWS as it is registered."""
    return {key: json.dumps(x) if key == "policy" else x for key, x in inputs.items()}


def _cases(rule, type_, given):
    if "kept" not in given:
        good = {}
        for path, (value, *_) in given.items():
            good = good if value is None else _at(good, path, value)
        given = {"kept": good, "broken": {path: values[1:] for path, values in given.items()}}
    for key, production in ("broken", True), ("elsewhere", False):
        ways = [(path, value) for path, values in given.get(key, {}).items() for value in values]
        bad = [_text(_at(given["kept"], path, value)) for path, value in ways]
        secrets = frozenset(given.get("secrets", ()))
        if bad:
            yield Case(rule, type_, _text(given["kept"]), bad, production, secrets)


CASES = [
    case
    for rule, types in FILE.items()
    if rule != "workload"
    for type_, given in types.items()
    for case in _cases(rule, type_, given)
]


def struct(inputs):
    return json_format.ParseDict(inputs, struct_pb2.Struct())
