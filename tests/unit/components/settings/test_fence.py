"""The fence: what is wrong with one, in words; whom it lets through; how regions hear of each other."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev, stack_with_shape
from warren.components.settings import parse
from warren.components.settings.models.fence import (
    Fence,
    build_fence,
    fenced_users,
    list_application_only_exchanges,
)


def fenced(**dr: Any) -> dict[str, Any]:
    values = stack_with_shape()
    values["dr"] |= dr
    return values


def fence(values: dict[str, Any]) -> Fence:
    settings = parse(values)
    found = build_fence(settings.dr, settings.links)
    assert found is not None
    return found


def test_on_by_default_where_a_standby_is_to_take_over() -> None:
    settings = parse(stack_with_shape())
    assert settings.dr.without_quorum == "closed"
    assert all(user.fenced for user in settings.topology.users.values())
    settings = parse(fenced(shape="none"))
    assert build_fence(settings.dr, settings.links) is None


def test_unfenced_producer_does_not_turn_the_default_fence_off() -> None:
    """Another default would open every region by a mistake in one user."""
    values = stack_with_shape()
    values["topology"]["users"] = {"till": {"role": "producer", "fenced": False}}
    (line,) = collect_errors(values)
    assert "topology.users.till.fenced: has to be true for a user that may publish" in line


def test_fence_has_a_link_in_each_direction() -> None:
    found = fence(fenced())
    assert found.members == ("east", "west")
    assert {pair: link.name for pair, link in found.heartbeat_links.items()} == {
        ("east", "west"): "east.west:*:replication",
        ("west", "east"): "west.east:*:replication",
    }
    assert list(found.inbound_links("east")) == list(found.outbound_links("east")) == ["west"]


def test_region_outside_dr_is_no_fence_member() -> None:
    values = fenced()
    values["regions"]["north"] = {"cloud": "existing", "context": "north"}
    values["links"] = [
        {"from": "north", "to": "primary", "vhost": "shop", "exchanges": "^orders$"},
    ]
    found = fence(values)
    assert found.members == ("east", "west")
    assert found.inbound_links("north") == found.outbound_links("north") == {}


def test_role_queues_do_not_count_against_the_vhost_limit() -> None:
    values = fenced()
    values["topology"]["vhosts"]["shop"]["limits"] = {"max_queues": 1}
    parse(values)


def test_active_active_needs_every_region_among_its_roles() -> None:
    (told,) = collect_errors(fenced(shape="active-active", standby=[]))
    assert told.startswith("warren:dr.standby: with active-active every region needs to be in")


def test_active_active_regions_are_fenced() -> None:
    found = fence(fenced(shape="active-active"))
    assert found.members == ("east", "west")
    assert set(found.heartbeat_links) == {("east", "west"), ("west", "east")}


def test_fence_requires_rabbitmq_4_3() -> None:
    values = fenced()
    values["regions"]["west"]["broker"] = {"version": "4.2", "image": "lab.local/rabbitmq:4.2"}
    (told,) = collect_errors(values)
    assert told.startswith("warren:dr.standby: 'west' runs RabbitMQ 4.2")


@pytest.mark.parametrize("key", ["max_connections", "connection_max"])
def test_connection_max_is_reserved_with_fencing(key: str) -> None:
    values = fenced()
    values["regions"]["west"]["broker"] = {"configuration": {"additional": {key: 10_000}}}
    (told,) = collect_errors(values)
    assert told.startswith(f"warren:regions.west.broker.configuration.additional.{key}: fencing")
    values["dr"]["shape"] = "none"
    parse(values)


READ = {"shop": {"read": "^orders[.]work$"}}


@pytest.mark.parametrize(
    ("user", "wrong"),
    [
        ({"role": "producer"}, True),
        ({"role": "consumer"}, False),
        ({"role": "application", "permissions": READ}, False),
        (
            {"role": "application", "permissions": {"shop": {**READ["shop"], "write": "^orders$"}}},
            True,
        ),
        ({"role": "monitoring"}, False),
    ],
)
def test_user_that_may_publish_cannot_be_unfenced(user: dict[str, Any], wrong: bool) -> None:
    values = fenced()
    values["topology"]["users"] = {"other": {**user, "fenced": False}}
    if not wrong:
        assert "other" not in fenced_users(parse(values).topology.users)
        return
    (told,) = collect_errors(values)
    assert told.startswith(
        "warren:topology.users.other.fenced: has to be true for a user that may publish"
    )


def test_administrators_are_never_fenced() -> None:
    values = fenced()
    values["topology"]["users"] = {"app": {"role": "producer"}, "ops": {"role": "administrator"}}
    assert list(fenced_users(parse(values).topology.users)) == ["app"]


def test_unknown_standby_causes_no_fence_error() -> None:
    (told,) = collect_errors(fenced(standby=["nowhere"]))
    assert told.startswith("warren:dr.standby[0]: no region 'nowhere'")


def test_exchange_fed_by_a_link_is_not_application_only() -> None:
    settings = parse(dev(), "dev")
    (link,) = settings.links
    assert list_application_only_exchanges(settings.topology, []) == [("shop", "orders")]
    assert list_application_only_exchanges(settings.topology, [link]) == []
