"""What brokers hold against what is declared, by tables."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

import pytest

from tests.unit.warren.observe.status.documents import (
    Document,
    declared,
    find,
    held,
    parameter_entry,
    policy_entry,
    with_,
    without,
)
from warren.observe.status.drift import MEMORY, find_drift

CASES: dict[str, tuple[Callable[[Document], None], str]] = {
    "policy gone": (
        without("policies", name="warren.federation.orders"),
        "policy warren.federation.orders in vhost shop is missing",
    ),
    "policy changed": (
        with_("policies", "definition", {"max-length": 6, "x": 1}, name="warren.queue.orders"),
        "policy warren.queue.orders in vhost shop: max-length is 6, declared is 1000, x was added",
    ),
    "policy matches other names": (
        with_("policies", "pattern", "^$", name="warren.queue.orders"),
        "policy warren.queue.orders in vhost shop: pattern is '^$', declared is '^(orders)$'",
    ),
    "parameter gone": (
        without("parameters", component="federation-upstream"),
        "parameter federation-upstream a in vhost shop is missing",
    ),
    "parameter changed": (
        with_(
            "parameters",
            "value",
            {"uri": "amqps://me:password@b/", "prefetch-count": 1000},
            component="federation-upstream",
        ),
        "parameter federation-upstream a in vhost shop: uri differs from the declared one",
    ),
    "upstream set changed": (
        with_("parameters", "value", [{"upstream": "b"}], component="federation-upstream-set"),
        "parameter federation-upstream-set a in vhost shop: value differs from the declared one",
    ),
    "permission gone": (
        without("permissions", user="shop_in", vhost="shop"),
        "permission of user shop_in in vhost shop is missing",
    ),
    "permission changed": (
        with_("permissions", "configure", ".*", user="shop_in", vhost="shop"),
        "permission of user shop_in in vhost shop: configure is '.*', declared is '^$'",
    ),
    "user gone, with its permissions": (
        lambda live: (
            without("users", name="shop_in")(live),
            without("permissions", user="shop_in", vhost="shop")(live),
            without("permissions", user="shop_in", vhost="other")(live),
        )[0],
        "user shop_in is missing, with its 2 permissions",
    ),
    "user with another tag": (
        with_("users", "tags", ["administrator"], name="shop_in"),
        'user shop_in: tags is ["administrator"], declared is []',
    ),
    "password changed": (
        with_("users", "password_hash", "c2VjcmV0", name="shop_in"),
        "user shop_in: the password differs from the declared one",
    ),
    "link's user given a password": (
        with_("users", "password_hash", "c2VjcmV0", name="link-a-b"),
        "user link-a-b: the password differs from the declared one",
    ),
    "exchange gone": (
        without("exchanges", name="orders"),
        "exchange orders in vhost shop is missing",
    ),
    "exchange of another type": (
        with_("exchanges", "type", "fanout", name="orders"),
        "exchange orders in vhost shop: type is 'fanout', declared is 'topic'",
    ),
    "internal exchange gone": (
        without("exchanges", name="inner"),
        "exchange inner in vhost shop is missing",
    ),
    "queue gone": (
        without("queues", name="audit"),
        "queue audit in vhost shop is missing",
    ),
    "queue with other arguments": (
        with_("queues", "arguments", {"x-queue-type": "classic"}, name="orders"),
        "queue orders in vhost shop: x-queue-type is 'classic', declared is 'quorum'",
    ),
    "binding gone": (
        without("bindings", destination="orders"),
        "binding of queue orders to exchange orders by 'a.#' in vhost shop is missing",
    ),
    "binding with other arguments": (
        with_("bindings", "arguments", {}, destination="audit"),
        "binding of queue audit to exchange orders by '#' in vhost shop with arguments "
        '{"x-match": "all"} is missing',
    ),
    "vhost with another default": (
        with_("vhosts", "metadata", {"default_queue_type": "classic"}, name="shop"),
        "vhost shop: default_queue_type is 'classic', declared is 'quorum'",
    ),
    "warren's memory gone": (
        without("global_parameters", name=MEMORY),
        "global parameter warren_declared is missing",
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_each_drift_has_a_readable_description(case: str) -> None:
    change, words = CASES[case]
    live = held(declared())
    change(live)
    assert [str(item) for item in find_drift(declared(), live)] == [words]


def test_objects_of_a_missing_vhost_are_counted_not_listed() -> None:
    live = {
        section: [item for item in items if "other" not in (item.get("vhost"), item.get("name"))]
        for section, items in held(declared()).items()
    }
    assert [str(item) for item in find_drift(declared(), live)] == [
        "vhost other is missing, with its 2 declared objects"
    ]


def test_empty_broker_reports_one_drift_per_vhost_and_user() -> None:
    found = find_drift(declared(), {})
    assert {item.state for item in found} == {"missing"}
    assert [item.kind for item in found] == [
        *["vhosts"] * 2,
        *["users"] * len(declared()["users"]),
        "global_parameters",
    ]


def test_drift_text_shows_no_hash_or_parameter_value() -> None:
    live = held(declared())
    for user in live["users"]:
        user["password_hash"] = "another-hash"
    for item in live["parameters"]:
        item["value"] = {"uri": "amqps://me:another-password@b/"}
    said = json.dumps([str(item) for item in find_drift(declared(), live)])
    assert len(find_drift(declared(), live)) == len(live["users"]) + len(live["parameters"])
    assert "another" not in said
    assert "hash-of" not in said


def expiring(**policy: Any) -> dict[str, Any]:
    found = policy_entry("idle", "queues", {"expires": 60_000}, "shop")
    return {**found, "pattern": "^audit$", **policy}


def operating(policy: dict[str, Any]) -> dict[str, Any]:
    return parameter_entry("operator_policy", "idle", "shop", policy)


@pytest.mark.parametrize(
    ("section", "added", "missing"),
    [
        ("policies", expiring(), 0),
        ("policies", expiring(**{"apply-to": "all"}), 0),
        ("policies", expiring(**{"apply-to": "quorum_queues"}), 0),
        ("policies", expiring(definition={"expires": 60_000, "max-age": "1D"}), 2),
        ("policies", expiring(**{"apply-to": "classic_queues"}), 2),
        ("policies", expiring(vhost="other"), 2),
        ("policies", expiring(pattern="^orders$"), 2),
        ("parameters", operating(expiring()), 0),
        ("parameters", operating(expiring(pattern="^jobs$")), 2),
    ],
)
def test_a_queue_that_expires_may_be_gone_with_its_binding(
    section: str, added: dict[str, Any], missing: int
) -> None:
    wanted = declared()
    wanted["queues"][1]["arguments"] = {"x-queue-type": "quorum"}  # a stream never expires
    wanted[section].append(added)
    live = held(wanted)
    without("queues", name="audit")(live)
    without("bindings", destination="audit")(live)
    assert len(find_drift(wanted, live)) == missing


def test_only_the_policy_that_applies_lets_a_queue_expire() -> None:
    wanted = declared()
    stronger = {**expiring(priority=200), "name": "kept", "definition": {"max-length": 1}}
    wanted["policies"] += [expiring(), stronger]
    live = held(wanted)
    without("queues", name="audit")(live)
    assert [item.name for item in find_drift(wanted, live)] == ["queue audit in vhost shop"]


@pytest.mark.parametrize("given", [{"auto_delete": True}, {"arguments": {"x-expires": 1000}}])
def test_a_temporary_queue_is_no_drift_when_it_is_gone_and_is_one_when_it_differs(
    given: dict[str, Any],
) -> None:
    wanted = declared()
    find(wanted, "queues", name="orders").update(given)
    live = held(declared())
    assert [item.state for item in find_drift(wanted, live)] == ["changed"]
    without("queues", name="orders")(live)
    without("bindings", destination="orders")(live)
    assert find_drift(wanted, live) == []


def test_an_auto_delete_exchange_may_be_gone_with_all_its_bindings() -> None:
    wanted = declared()
    find(wanted, "exchanges", name="orders")["auto_delete"] = True
    live = held(wanted)
    without("exchanges", name="orders")(live)
    live["bindings"] = []
    assert find_drift(wanted, live) == []


def test_manually_added_objects_are_no_drift() -> None:
    """Nor how long an upstream of an earlier version keeps messages."""
    live = held(declared())
    keys = {"permissions": "user", "bindings": "source"}
    for section in live.keys() - {"global_parameters"}:
        key = keys.get(section, "name")
        live[section] += [item | {key: f"by-hand-{item[key]}"} for item in live[section]]
    for item in live["parameters"]:
        if item["component"] == "federation-upstream":
            item["value"] = {**item["value"], "message-ttl": 86_400_000}
    assert find_drift(declared(), live) == []


def test_the_declared_message_ttl_of_an_upstream_is_no_drift() -> None:
    value = {"uri": "amqps://partner.example", "message-ttl": 86_400_000}
    upstream = {"component": "federation-upstream", "vhost": "/", "name": "theirs", "value": value}
    wanted = {**declared(), "parameters": [upstream]}
    assert find_drift(wanted, {**held(declared()), "parameters": [upstream]}) == []


@pytest.mark.parametrize(
    ("name", "limit", "count"),
    [
        ("warren.backlog.west", 2000, 0),
        ("warren.tee.west.shovel:audit", 2000, 0),
        ("warren.backlog.west", 500, 1),
        ("warren.queue.orders", 2000, 1),
    ],
)
def test_only_the_higher_limit_of_a_backlog_is_no_drift(name: str, limit: int, count: int) -> None:
    def with_limit(document: Document, size: int) -> Document:
        policy = {"vhost": "shop", "name": name, "definition": {"max-length-bytes": size}}
        return {**document, "policies": [policy]}

    found = find_drift(with_limit(declared(), 1000), with_limit(held(declared()), limit))
    assert len(found) == count


def test_a_missing_record_of_the_revision_is_drift() -> None:
    found = find_drift({**declared(), "revision": {}}, held(declared()))
    assert list(map(str, found)) == ["global parameter warren_revision is missing"]
