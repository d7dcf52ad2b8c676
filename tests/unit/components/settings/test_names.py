"""Names that RabbitMQ takes are taken, and those that it can't take are refused with their path."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev, dev_with_changes
from warren.components.settings import parse
from warren.components.settings.models.topology.users import (
    config_name,
    object_name,
    user_secret_name,
)
from warren.components.settings.rabbitmq.names import build_bounded_name_pattern, build_name_pattern
from warren.components.settings.rabbitmq.patterns import matches_pattern


@pytest.mark.parametrize("what", ["exchanges", "queues", "policies"])
@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("", "is not a name of one or more characters"),
        ("a\nb", "none of them a control character"),
        ("..", "can't be a name in the management API"),
        ("é" * 128, "256 bytes are too many; write 255 or fewer"),
    ],
)
def test_invalid_name_is_refused(what: str, name: str, said: str) -> None:
    item = {"pattern": "x", "definition": {"max-length": 1}} if what == "policies" else {}
    assert (
        said
        in collect_errors(dev_with_changes("topology/vhosts/shop", _shop(what, {name: item})))[0]
    )


def _shop(what: str, items: dict[str, Any]) -> dict[str, Any]:
    shop = dev()["topology"]["vhosts"]["shop"]
    return {**shop, what: shop.get(what, {}) | items}


@pytest.mark.parametrize("name", ["amq.mine", "warren.mine", "federation: mine -> there"])
def test_prefixes_of_rabbitmq_and_links_are_reserved(name: str) -> None:
    for what in ("exchanges", "queues"):
        (line,) = collect_errors(dev_with_changes("topology/vhosts/shop", _shop(what, {name: {}})))
        assert "are reserved for" in line


def test_name_too_long_for_a_stream_directory_is_refused() -> None:
    stream = {"s" * 240: {"type": "stream"}}
    (line,) = collect_errors(dev_with_changes("topology/vhosts/shop", _shop("queues", stream)))
    assert line.startswith("warren:topology.vhosts.shop.queues.sss")
    assert "10 characters too long: RabbitMQ names a stream's directory" in line


def test_patterns_compare_bytes_as_rabbitmq_does() -> None:
    assert not matches_pattern("^.$", "é")
    assert matches_pattern("^..$", "é")
    assert not matches_pattern("^[éè]$", "é")
    names = [f"{letter}{end}" for letter in "éèü" for end in ("", "x")]
    pattern = build_name_pattern([*names, *(f"many.{number}" for number in range(90))])
    assert all(matches_pattern(f"^({pattern})$", name) for name in names)
    assert not matches_pattern(f"^({pattern})$", "ä")


def test_overlong_pattern_excludes_shovel_and_reserved_names() -> None:
    pattern = f"^({build_bounded_name_pattern(['a:b' * 30, 'c' * 90, 'warren.heartbeat'], 100)})$"
    taken = {
        name: matches_pattern(pattern, name)
        for name in ("a:b", "c", "warren.heartbeat", "warren.x", "shovel:lab")
    }
    assert taken == {
        "a:b": True,
        "c": True,
        "warren.heartbeat": True,
        "warren.x": False,
        "shovel:lab": False,
    }


def test_colon_in_a_vhost_is_escaped_in_link_names() -> None:
    values = dev()
    vhosts = values["topology"]["vhosts"]
    vhosts["shop:copy"] = vhosts["shop"]
    ends = {"from": "east", "to": "west", "exchanges": "^orders$"}
    values["links"] = [
        {**ends, "vhost": "shop:copy", "kind": "federation"},
    ]
    names = [link.name for link in parse(values, "dev").links]
    assert names == ["east.west:shop%3Acopy"]


@pytest.mark.parametrize("user", ["a_b", "Shop", "a.b-c", "x" * 200])
def test_users_of_earlier_releases_keep_their_names_everywhere(user: str) -> None:
    assert object_name(user) == config_name(user) == user
    assert user_secret_name(user) == f"rabbitmq-user-{user.lower().replace('_', '-')}"


def test_an_operator_s_name_has_no_colon() -> None:
    users = {"a:b": {"role": "monitoring"}, "c:d": {"role": "producer"}}
    (line,) = collect_errors(dev_with_changes("topology/users", users))
    assert line.startswith("warren:topology.users.a:b: a user of role monitoring logs in")
