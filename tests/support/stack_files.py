"""The tests' stack files and the examples, read as the program reads them."""

from functools import cache

import pulumi
import yaml

from tests.support.paths import PROJECT, ROOT
from tests.support.recorder import record
from warren.components.program import build
from warren.components.settings import parse


def _files():
    """By their stacks' names; one that is the name of another's stack already, by its example."""
    found = {}
    examples = sorted(ROOT.glob("examples/*/Pulumi.*.yaml"))
    for file in (*sorted(PROJECT.glob("Pulumi.*.yaml")), *examples):
        name = file.name.removeprefix("Pulumi.").removesuffix(".yaml")
        found[file.parent.name if name in found else name] = file
    return found


FILES = [name for name in _files() if name != "dev"]
"""The production stack and the examples."""
VARIANTS = {**_files(), "everything": ROOT / "tests/unit/rendered/everything.yaml"}
"""All stacks, and one that has what they leave alone."""


@cache
def config(name):
    return yaml.safe_load(VARIANTS[name].read_text("utf-8"))["config"]


def values(name):
    """What stands under the `warren:` keys."""
    every = config(name).items()
    return {key.removeprefix("warren:"): x for key, x in every if key.startswith("warren:")}


def read_sample(name):
    """Returns what stands under the `warren:` keys of a stack in tests/unit/components/settings/stacks."""
    text = (ROOT / "tests/unit/components/settings/stacks" / f"{name}.yaml").read_text("utf-8")
    return {key.removeprefix("warren:"): x for key, x in yaml.safe_load(text)["config"].items()}


@cache
def settings(name):
    return parse(values(name), name)


@cache
def registered(name, *, preview):
    """What the stack registers, once in a test run."""

    def program():
        secrets = {"warren:backup-password": "made up"} if settings(name).backup else {}
        pulumi.runtime.set_all_config(secrets, list(secrets))
        try:
            build(settings(name))
        finally:
            pulumi.runtime.set_all_config({}, [])

    return record(program, preview=preview)
