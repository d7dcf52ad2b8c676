"""Links taken together: usual shapes are taken; loops, steals and double deliveries are refused, each with
what would happen to a message."""

from __future__ import annotations

import itertools
from typing import Any

import pytest

from tests.unit.components.settings.routes import (
    NAMES,
    collect_route_errors,
    federation,
    queues,
    shovel,
)


def mesh(number: int) -> list[tuple[str, str]]:
    return list(itertools.permutations(NAMES[:number], 2))


def ring(number: int) -> list[tuple[str, str]]:
    names = NAMES[:number]
    return [*itertools.pairwise(names), (names[-1], names[0])]


def hub(number: int) -> list[tuple[str, str]]:
    return [pair for name in NAMES[1:number] for pair in (("a", name), (name, "a"))]


SHAPES = {
    "one way": ([("a", "b")], 1),
    "pair": ([("a", "b"), ("b", "a")], 1),
    **{f"mesh of {number}": (mesh(number), 1) for number in range(2, 7)},
    **{f"ring of {number}": (ring(number), number - 1) for number in range(3, 7)},
    **{f"neighbours of {number}": (ring(number), 1) for number in range(3, 7)},
    **{f"hub of {number}": (hub(number), 2) for number in range(3, 7)},
    **{f"star of {number}": (hub(number), 1) for number in range(3, 7)},
    "ring whose hops are more than it has": (ring(3), 5),
}


@pytest.mark.parametrize("shape", SHAPES)
def test_common_federation_shapes_are_accepted(shape: str) -> None:
    pairs, hops = SHAPES[shape]
    assert collect_route_errors(*(federation(*pair, max_hops=hops) for pair in pairs)) == []


@pytest.mark.parametrize("number", range(2, 7))
def test_queue_federation_mesh_is_accepted(number: int) -> None:
    assert collect_route_errors(*(queues(*pair) for pair in mesh(number))) == []


@pytest.mark.parametrize(
    "links",
    [
        [shovel("a", "b", "queue work", "queue work")],
        [shovel("a", "b", "queue work", "exchange orders")],
        [shovel("a", "b", "exchange orders", "queue work")],
        [shovel("a", "b", "queue log", "queue work", delete_after=5)],
        # Both ways, of two queues.
        [
            shovel("a", "b", "queue work", "queue work"),
            shovel("b", "a", "queue bills", "queue bills"),
        ],
        # Two queues with other keys, drained into their exchange.
        [
            shovel("a", "b", "queue work", "exchange orders"),
            shovel("a", "b", "queue bills", "exchange orders", name="bills"),
        ],
        # To two regions by two ways: each gets it once.
        [federation("a", "b"), shovel("a", "c", "exchange orders", "exchange orders")],
        [federation("a", "b"), queues("b", "c"), queues("c", "b")],
    ],
)
def test_links_that_deliver_once_are_accepted(links: list[dict[str, Any]]) -> None:
    assert collect_route_errors(*links) == []


@pytest.mark.parametrize(
    ("links", "words"),
    [
        (
            [federation(*pair, max_hops=2) for pair in mesh(3)],
            ["delivered twice", "(a -> c)", "(a -> b -> c)", "max_hops: 1"],
        ),
        (
            [federation(*pair, max_hops=2) for pair in [*ring(4), *((b, a) for a, b in ring(4))]],
            ["delivered twice", "a -> b -> c", "a -> d -> c"],
        ),
        (
            [federation("a", "b", exchanges="^(orders|audit)$")],
            ["delivered twice", "exchange 'audit' of b", "exclude one from its pattern"],
        ),
        (
            [federation("a", "b"), shovel("a", "b", "exchange orders", "exchange orders")],
            ["delivered twice", "federation", "shovel a-b", "Remove one of them"],
        ),
        (
            [federation("a", "b"), shovel("a", "b", "queue work", "queue work")],
            ["delivered twice", "queue 'work' of b"],
        ),
        (
            [federation("a", "b"), queues("a", "b")],
            ["delivered twice", "queue 'work' of b", "queue federation"],
        ),
    ],
)
def test_links_that_deliver_twice_are_refused(
    links: list[dict[str, Any]], words: list[str]
) -> None:
    (line, *_) = collect_route_errors(*links)
    assert line.startswith("warren:links[")
    for word in words:
        assert word in line, line


@pytest.mark.parametrize(
    "links",
    [
        [
            shovel("a", "b", "queue work", "queue work"),
            shovel("b", "a", "queue work", "queue work"),
        ],
        [
            shovel("a", "b", "exchange orders", "exchange orders"),
            shovel("b", "a", "exchange orders", "exchange orders"),
        ],
        # By a binding: the exchange fills the queue that the other takes from.
        [
            shovel("a", "b", "queue work", "exchange orders"),
            shovel("b", "a", "queue work", "exchange orders"),
        ],
        [shovel("a", "b", "queue work", "queue work"), queues("b", "a")],
        [shovel("a", "b", "exchange orders", "exchange orders"), federation("b", "a")],
        [
            shovel("a", "b", "queue work", "queue work"),
            shovel("b", "c", "queue work", "queue work"),
            shovel("c", "a", "queue work", "queue work"),
        ],
    ],
)
def test_link_cycle_is_refused(links: list[dict[str, Any]]) -> None:
    lines = collect_route_errors(*links)
    assert any("returns to" in line and "again and again" in line for line in lines), lines
    assert any("(a -> b -> " in line for line in lines), lines


@pytest.mark.parametrize(
    "links",
    [
        [
            shovel("a", "b", "queue work", "queue work"),
            shovel("a", "c", "queue work", "queue work"),
        ],
        [shovel("a", "b", "queue work", "queue work"), queues("a", "c")],
        [queues("a", "c"), shovel("a", "b", "queue work", "queue work")],
    ],
)
def test_two_links_consuming_one_queue_are_refused(links: list[dict[str, Any]]) -> None:
    (line,) = collect_route_errors(*links)
    for word in ("both consume queue 'work' of a", "goes to either b or c", "at random"):
        assert word in line, line


def test_shovel_on_a_consumed_queue_requires_shared() -> None:
    drain = shovel("a", "b", "queue work", "queue work")
    users: dict[str, Any] = {
        "worker": {"role": "consumer"},
        "elsewhere": {"role": "consumer", "vhosts": []},
        "special": {"role": "application", "permissions": {"shop": {"read": "^work$"}}},
        "writer": {"role": "producer"},
    }
    (line,) = collect_route_errors(drain, users=users)
    assert "special, worker may also consume" in line
    assert "shared: true" in line
    assert collect_route_errors({**drain, "shared": True}, users=users) == []
    # Work sharing with consumers is what queue federation is for.
    assert collect_route_errors(queues("a", "b"), users=users) == []
