"""A stack's outputs are read through their dataclasses."""

import asyncio
from pathlib import Path

import pulumi

from tests.support.dev_values import dev_with_changes
from tests.support.recorder import record
from warren.components import __version__
from warren.components.program import build
from warren.components.settings import parse
from warren.components.shared.internals import get_internals
from warren.components.shared.stack_outputs import (
    StackOutputs,
    parse_stack_outputs,
    serialize_outputs,
)
from warren.observe.status.reconcile import restore_administrators


def test_foreign_outputs_skip_restoring_the_administrator(tmp_path: Path) -> None:
    """The run's own error is then what is told."""
    assert not restore_administrators({"address": "192.0.2.1"}, tmp_path, print)


def test_outputs_without_a_lost_key_have_no_lost_regions() -> None:
    now = serialize_outputs(
        StackOutputs[str](
            "x.test", "rabbitmq", "east", 1, {}, [], None, "ca", {}, {}, None, ["west"]
        )
    )
    assert parse_stack_outputs(now).lost == ["west"]
    del now["lost"]
    assert list(parse_stack_outputs(now).lost) == []


def test_outputs_open_with_a_version_and_without() -> None:
    old = serialize_outputs(
        StackOutputs[str]("x.test", "rabbitmq", "east", 1, {}, [], None, "ca", {}, {})
    )
    assert "version" not in old
    assert parse_stack_outputs(old).version is None
    assert parse_stack_outputs({**old, "version": "1.2.3"}).version == "1.2.3"


def test_outputs_list_lost_regions_and_mark_passwords_secret() -> None:
    found = {}

    def program() -> None:
        estate = build(parse(dev_with_changes("dr/lost", ["west"])))
        found.update(estate.exports(), declared=get_internals(estate).outputs().lost)

    record(program)
    assert found["declared"] == ["west"]
    assert found["version"] == __version__
    for key in ("users", "operators"):
        assert isinstance(found[key], pulumi.Output), key
        assert asyncio.run(found[key].is_secret())
