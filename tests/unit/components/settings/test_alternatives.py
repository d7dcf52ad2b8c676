"""Patterns of many names: they match these and no others, and fit into what RabbitMQ takes."""

from __future__ import annotations

import re
from typing import Any

from hypothesis import given
from hypothesis import strategies as st

from tests.support.dev_values import collect_errors, stack_with_shape
from warren.components.settings import parse
from warren.components.settings.rabbitmq.names import (
    MAX_PATTERN_BYTES,
    build_bounded_name_pattern,
    build_name_pattern,
)

NAMES = st.text("ab-.1]^&", min_size=1, max_size=6)


@given(st.sets(NAMES, min_size=1, max_size=80), st.lists(NAMES, max_size=20))
def test_a_pattern_matches_its_names_and_no_others(names: set[str], others: list[str]) -> None:
    pattern = re.compile(f"^({build_name_pattern(names)})$")
    assert all(pattern.fullmatch(name) for name in names)
    assert [name for name in others if pattern.fullmatch(name)] == [
        name for name in others if name in names
    ]


def test_few_names_are_joined_as_plain_alternatives() -> None:
    assert build_name_pattern(["b.c", "a"]) == r"a|b\.c"


def test_similar_names_are_compressed() -> None:
    assert len(build_name_pattern(f"many.{number}" for number in range(200))) < 300


def test_overlong_pattern_matches_any_name_except_reserved_ones() -> None:
    pattern = re.compile(
        f"^tee[.]({build_bounded_name_pattern(['a' * 60, 'b' * 60, 'warren.heartbeat'], 100)})$"
    )
    for name, taken in (
        ("a" * 60, True),
        ("any-other", True),
        ("warren.heartbeat", True),
        ("warren.heartbeats", False),
        ("shovel:lab", False),
        ("", False),
    ):
        assert bool(pattern.fullmatch(f"tee.{name}")) is taken, name


def many(what: str, names: list[str]) -> dict[str, Any]:
    values = stack_with_shape()
    vhost = values["topology"]["vhosts"]["shop"]
    vhost[what] |= {name: {"type": "topic"} if what == "exchanges" else {} for name in names}
    if what == "exchanges":
        vhost["bindings"] += [{"exchange": name, "queue": "orders.work"} for name in names]
    return values


def unlike(count: int) -> list[str]:
    """Names that have nothing in common."""
    letters = "abcdefghijklmnopqrstuvwxyz"
    return [
        f"{letters[number % 26]}{letters[number // 26]}{number}-of-many" for number in range(count)
    ]


def test_stack_with_hundreds_of_queues_is_accepted() -> None:
    assert parse(many("queues", [f"many.{number}" for number in range(400)]), "dev")
    assert parse(many("queues", unlike(300)), "dev")


def test_links_that_read_more_names_than_a_permission_takes_are_refused() -> None:
    values = many("exchanges", unlike(100))
    values["dr"]["shape"] = "none"
    ends = {"kind": "federation", "from": "east", "to": "west", "vhost": "shop"}
    values["links"] = [{**ends, "exchanges": "of-many$"}]
    (line,) = collect_errors(values)
    assert line.startswith(
        "warren:links[0]: links from east to west read 100 names of vhost 'shop'"
    )
    values["links"] = [{**ends, "exchanges": "^a.*of-many$"}]
    assert parse(values, "dev")


def test_a_pattern_that_rabbitmq_would_not_take_is_refused() -> None:
    values = stack_with_shape()
    values["dr"]["shape"] = "none"
    ends = {"kind": "federation", "from": "east", "to": "west", "vhost": "shop"}
    values["links"] = [{**ends, "exchanges": f"^(orders|{'x' * MAX_PATTERN_BYTES})$"}]
    lines = collect_errors(values)
    assert any("links[0].exchanges" in line and "RabbitMQ allows 1024" in line for line in lines)
