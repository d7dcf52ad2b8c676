"""What a queue federation or a shovel can't do is refused where it is written, with what to do instead."""

from __future__ import annotations

from typing import Any

import pytest

from tests.unit.components.settings.routes import collect_route_errors, federation, queues, shovel


@pytest.mark.parametrize(
    ("link", "key", "words"),
    [
        (queues("a", "b", queues="^none$"), "queues", "matches no queue"),
        (queues("a", "b", queues="^log$"), "queues", "'log' is a stream"),
        (queues("a", "b", queues="^one$"), "queues", "single active consumer"),
        (shovel("a", "b", "queue nope", "queue work"), "source.queue", "no queue 'nope'"),
        (shovel("a", "b", "queue one", "queue work"), "source.queue", "single active consumer"),
        (shovel("a", "b", "exchange nope", "queue work"), "source.exchange", "no exchange 'nope'"),
        (shovel("a", "b", "queue work", "exchange nope"), "destination.exchange", "no exchange"),
        (shovel("a", "b", "queue work", "queue nope"), "destination.queue", "no queue"),
        (
            shovel("a", "b", "queue work", "queue work", mode="copy"),
            "mode",
            "from which consuming removes the messages",
        ),
        (shovel("a", "b", "queue log", "queue work", mode="move"), "mode", "is a stream"),
        (
            shovel("a", "b", "exchange orders", "queue work", mode="move"),
            "mode",
            "from which a shovel can only copy",
        ),
        (
            shovel("a", "b", "queue log", "queue work", source={"queue": "log"}),
            "source.offset",
            "where to start in the stream",
        ),
        (
            shovel("a", "b", "queue x", "queue work", source={"queue": "work", "offset": "first"}),
            "source.offset",
            "is not a stream",
        ),
        (
            shovel("a", "b", "queue log", "queue work", delete_after="queue-length"),
            "delete_after",
            "not supported for a stream",
        ),
        (
            shovel("a", "b", "exchange orders", "queue work", delete_after=5),
            "delete_after",
            "not supported for an exchange",
        ),
        (
            shovel("a", "b", "queue work", "queue work", delete_after=5, ack_mode="no-ack"),
            "ack_mode",
            "does not count messages",
        ),
        (shovel("a", "b", "queue work", "queue work", name="A B"), "name", ""),
        (
            shovel("a", "b", "queue work", "queue work", reconnect_delay="0s"),
            "reconnect_delay",
            "without a delay",
        ),
    ],
)
def test_invalid_moving_link_is_refused_at_its_key(
    link: dict[str, Any], key: str, words: str
) -> None:
    lines = collect_route_errors(link)
    assert any(line.startswith(f"warren:links[0].{key}: ") and words in line for line in lines), (
        lines
    )


def test_duplicate_shovel_names_are_refused() -> None:
    first = shovel("a", "b", "queue work", "queue work")
    second = shovel("a", "b", "queue bills", "queue bills")
    lines = collect_route_errors(first, second)
    assert any("rename one of the two shovels 'a-b'" in line for line in lines), lines
    assert collect_route_errors(first, {**second, "name": "bills"}) == []


def test_a_pair_may_have_links_of_several_kinds() -> None:
    assert (
        collect_route_errors(federation("a", "b"), shovel("b", "a", "queue bills", "queue bills"))
        == []
    )
