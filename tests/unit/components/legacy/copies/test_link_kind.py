"""Standby copies' settings: what can't be copied, what would fill a disk, whose names are taken."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev
from warren.components.legacy.copies.link_kind import CopyLink
from warren.components.settings import parse
from warren.components.settings.rules.disk_budget import (
    default_backlog_bytes,
    default_stream_bytes,
    usable_disk_bytes,
)

LINK: dict[str, Any] = {
    "kind": "copy",
    "from": "east",
    "to": "west",
    "vhost": "shop",
    "exchanges": "^orders$",
}


def copied(**link: Any) -> dict[str, Any]:
    values = dev()
    values["dr"].pop("shape", None)
    values["links"] = [LINK | link]
    return values


def exchange(kind: str, *bindings: dict[str, Any], name: str = "orders") -> dict[str, Any]:
    values = copied(exchanges=f"^{name}$")
    vhost = values["topology"]["vhosts"]["shop"]
    vhost["exchanges"] = {name: {"type": kind}}
    vhost["bindings"] = list(bindings)
    return values


def test_copy_link_has_a_default_name_and_limits() -> None:
    (link,) = parse(copied()).links
    assert isinstance(link, CopyLink)
    assert link.name == "east.west:shop:copy"
    assert (link.max_age, link.message_ttl, link.max_bytes) == ("24h", "24h", None)


def test_a_queue_may_have_a_copied_exchanges_name() -> None:
    """The link's user has no right to the exchange's name, so none to that queue's."""
    values = copied()
    values["topology"]["vhosts"]["shop"]["queues"]["orders"] = {}
    parse(values)


def test_uncopyable_exchange_is_refused_with_a_remedy() -> None:
    for kind, key in (("x-consistent-hash", "1"), ("x-local-random", "")):
        values = exchange(kind, {"exchange": "orders", "queue": "orders.work", "routing_key": key})
        values["topology"]["vhosts"]["shop"]["queues"]["orders.work"] = {"type": "classic"}
        (told,) = collect_errors(values)
        assert told.startswith(
            f"warren:links[0].exchanges: 'orders' is an exchange of type {kind} and can't be copied"
        )
        assert "Publish to a fanout exchange that is bound to 'orders'" in told
    (told,) = collect_errors(exchange("direct"))
    assert "its copy would be empty" in told
    (told,) = collect_errors(copied(exchanges="^none$"))
    assert "matches no exchange of vhost 'shop' (declared: orders)" in told


@pytest.mark.parametrize(
    ("key", "value", "word"),
    [
        ("max_age", "10s", "1m or more"),
        ("max_age", "3651d", "up to 3650d"),
        ("max_bytes", "1M", "10M or more"),
        ("reconnect_delay", "0s", "without a delay"),
        ("prefetch", 0, "greater than or equal to 1"),
        ("message_ttl", "0s", "not a valid TTL"),
    ],
)
def test_invalid_copy_limits_are_refused(key: str, value: Any, word: str) -> None:
    (told,) = collect_errors(copied(**{key: value}))
    assert told.startswith(f"warren:links[0].{key}")
    assert word in told


def test_copied_exchange_must_exist_in_the_source_region() -> None:
    values = copied()
    vhost = values["topology"]["vhosts"]["shop"]
    vhost["exchanges"]["orders"]["regions"] = ["west"]
    vhost["bindings"][0]["regions"] = ["west"]
    (told,) = collect_errors(values)
    assert "it needs exchange 'orders' in region 'east'" in told
    vhost["exchanges"]["orders"]["regions"] = ["east"]
    vhost["bindings"][0]["regions"] = ["east"]
    parse(values)


def test_copy_limits_beyond_the_volume_are_refused() -> None:
    (told,) = collect_errors(copied(max_bytes="1G"))
    assert told.startswith("warren:regions.west.broker.storage: links may use 1.02 GiB")
    assert "max_bytes" in told
    (told,) = collect_errors(copied(max_backlog="1G"))
    assert told.startswith("warren:regions.east.broker.storage")


def test_default_copy_limits_fit_the_volume() -> None:
    """Whatever the number of exchanges and directions: the sum of the defaults is bounded."""
    for count in (1, 2, 3, 9):
        values = copied(exchanges=".*")
        values["links"].append({**values["links"][0], "from": "west", "to": "east"})
        vhost = values["topology"]["vhosts"]["shop"]
        vhost["exchanges"] |= {f"more{number}": {} for number in range(count)}
        settings = parse(values)
        arguments = settings.regions, settings.links, settings.topology
        place = usable_disk_bytes(settings.regions["west"])
        outbound_queues, streams = (
            default_backlog_bytes(*arguments)["west"],
            default_stream_bytes(*arguments)["west"],
        )
        assert (outbound_queues + streams * 1.1) * (count + 1) <= 0.8 * place


def test_copy_queues_of_both_ends_count_against_the_vhost_limit() -> None:
    """Two queues for each exchange upstream, and a stream downstream."""
    values = copied()
    values["topology"]["vhosts"]["shop"]["limits"] = {"max_queues": 2}
    (told,) = collect_errors(values)
    assert "less than the 3 queues" in told
    values["links"].append({**values["links"][0], "from": "west", "to": "east"})
    values["topology"]["vhosts"]["shop"]["limits"] = {"max_queues": 3}
    (told,) = collect_errors(values)
    assert "less than the 4 queues" in told
