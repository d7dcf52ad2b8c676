"""Definitions: least privilege, hashes, links, as RabbitMQ will read them."""

import base64
import dataclasses
import hashlib
import json
import re
from urllib.parse import urlsplit

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.components.link_definitions.estate import REGIONS, estate, link
from warren.components.link_definitions import build_link_definitions
from warren.components.prometheus.scope import total_connection_limit
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.topology.policies import Policy
from warren.components.settings.models.topology.routing import find_alternate_exchange
from warren.components.settings.models.topology.users import User
from warren.components.settings.rabbitmq.names import MAX_PATTERN_BYTES, build_names_pattern
from warren.components.settings.rules.disk_budget import default_backlog_bytes
from warren.components.topology.definitions import (
    LinkDefinitions,
    build_definitions,
)
from warren.components.topology.passwords import hash_password, render_boot_definitions


def shop(**vhost):
    content = {
        "exchanges": {"orders": {}, "audit": {"internal": True}},
        "queues": {"orders": {}},
        "bindings": [{"exchange": "orders", "queue": "orders"}],
    }
    return estate(content | vhost)


def document(users=None, **vhost):
    """Of users by their roles, without links."""
    known = {name: User.model_validate(user) for name, user in (users or {}).items()}
    passwords = dict.fromkeys(known, "plain-text")
    return build_definitions(shop(**vhost).topology, known, passwords, LinkDefinitions())


def test_password_hash_matches_rabbitmqs_documented_example() -> None:
    # RabbitMQ, "Credentials and Passwords": salt 908DC60A, password test12.
    salt = bytes.fromhex("908DC60A")
    documented = "kI3GCqW5JLMJa4iX1lo7X4D6XbYqlLgxIs30+P6tENUV2POR"
    assert base64.b64encode(salt + hashlib.sha256(salt + b"test12").digest()).decode() == documented
    made = base64.b64decode(hash_password("u", "test12"))
    assert made[4:] == hashlib.sha256(made[:4] + b"test12").digest()
    assert hash_password("u", "test12") == hash_password("u", "test12")
    assert "plain-text" not in str(document({"u": {"role": "producer"}}))


@pytest.mark.parametrize(
    ("role", "right", "matched", "others"),
    [
        ("producer", "write", ["orders"], ["amq.default", "amq.topic", "warren.heartbeat"]),
        ("consumer", "read", ["orders"], ["federation: orders -> west"]),
        ("monitoring", "read", [], ["orders", "audit"]),
    ],
)
def test_producer_and_consumer_have_one_right_on_declared_objects(role, right, matched, others):
    (rights,) = document({"u": {"role": role}})["permissions"]
    assert {rights[key] for key in {"configure", "write", "read"} - {right}} == {"^$"}
    assert [name for name in (*matched, *others) if re.search(rights[right], name)] == matched


SAFE_LIMIT = {"overflow": "reject-publish", "delivery-limit": -1}


def test_queue_policy_merges_the_users_winning_policy() -> None:
    high = {"max-length": 9, "message-ttl": 1}
    policies = {
        "low": {"pattern": ".*", "definition": {"delivery-limit": 3}},
        "high": {"pattern": "^o", "priority": 7, "definition": high},
    }
    found = document(queues={"orders": {"max_length": 5}}, policies=policies)
    own = next(item for item in found["policies"] if item["name"] == "warren.queue.orders")
    assert own["definition"] == {"max-length": 5, "message-ttl": 1, **SAFE_LIMIT}
    assert own["priority"] > 99
    assert found["queues"][0]["arguments"] == {"x-queue-type": "quorum"}


def test_a_policy_for_all_objects_reaches_queues_and_exchanges() -> None:
    both = {"alternate-exchange": "audit", "message-ttl": 1}
    policies = {
        "all": {"pattern": ".*", "apply_to": "all", "priority": 1, "definition": both},
        "low": {"pattern": ".*", "definition": {"message-ttl": 2}},
    }
    topology = shop(queues={"orders": {"max_length": 5}}, policies=policies).topology
    found = {
        x["name"]: x for x in build_definitions(topology, {}, {}, LinkDefinitions())["policies"]
    }
    assert found["all [exchange]"]["apply-to"] == "exchanges"
    assert found["all [classic]"]["definition"] == both
    assert found["warren.queue.orders"]["definition"] == {**both, "max-length": 5, **SAFE_LIMIT}
    assert find_alternate_exchange(topology.vhosts["shop"], "orders") == "audit"


def test_transient_and_auto_delete_flags_reach_the_definitions() -> None:
    passing = {"type": "classic", "durable": False, "auto_delete": True}
    found = document(
        exchanges={"orders": {"auto_delete": True}}, queues={"orders": {}, "passing": passing}
    )
    assert [item["auto_delete"] for item in found["exchanges"]] == [True]
    lasting = [(item["durable"], item["auto_delete"]) for item in found["queues"]]
    assert lasting == [(True, False), (False, True)]


MANY = [f"{chr(97 + number % 26)}{number}-of-many" for number in range(200)]


def test_a_pattern_of_numbered_names_fits_into_a_permission():
    numbered = build_names_pattern([f"many.{number}" for number in range(300)])
    assert len(numbered) < MAX_PATTERN_BYTES
    assert not re.search(numbered, "many.300")


@given(st.lists(st.from_regex(r"[A-Za-z0-9][A-Za-z0-9._-]{0,20}", fullmatch=True), unique=True))
def test_a_pattern_of_names_matches_them_and_nothing_else(names: list[str]) -> None:
    for name in names:
        assert re.search(build_names_pattern(names), name)
        assert name + "x" in names or not re.search(build_names_pattern(names), name + "x")
    assert not re.search(build_names_pattern(names), "an other")


ESTATE = shop()


def test_the_default_vhost_is_one_escaped_path_segment() -> None:
    assert urlsplit(ESTATE.upstream_uris(link(vhost="/"), 10)[0]).path == "/%2F"


@given(
    st.sets(
        st.tuples(st.sampled_from(REGIONS), st.sampled_from(REGIONS)).filter(
            lambda pair: pair[0] != pair[1]
        )
    )
)
def test_any_graph_of_links_gives_each_region_what_it_needs(pairs: set[tuple[str, str]]) -> None:
    links = [link(*pair) for pair in sorted(pairs)]
    for region in REGIONS:
        found = build_link_definitions(region, links, ESTATE)
        parameters = {(item["component"], item["name"]): item["value"] for item in found.parameters}
        dialled = {name for kind, name in parameters if kind == "federation-upstream"}
        assert dialled == {a for a, b in pairs if b == region}
        users = {f"link:{a}.{b}:1" for a, b in pairs if a == region}
        assert {item["name"] for item in found.users} == users
        # One exchange takes one policy, however many upstreams it has.
        federating = [item for item in found.policies if item["apply-to"] == "exchanges"]
        patterns = ["^(orders)$", "^(warren\\.heartbeat)$"] if dialled else []
        assert sorted(item["pattern"] for item in federating) == patterns
        for policy in federating:
            name = policy["definition"]["federation-upstream-set"]
            members = parameters["federation-upstream-set", name]
            assert {item["upstream"] for item in members} == dialled


@pytest.mark.parametrize("bad", ["ha-mode", "federation-upstream-set"])
def test_mirroring_and_federation_policy_keys_are_refused(bad: str) -> None:
    with pytest.raises(ValueError, match=bad):
        Policy(pattern=".*", definition={bad: "all"})


def test_operators_get_zero_connections_and_applications_only_written_limits() -> None:
    roles = {name: {"role": name} for name in ("administrator", "monitoring", "producer")}
    roles["few"] = {"role": "consumer", "limits": {"max_connections": 7}}
    found = document(roles, limits={"max_queues": 9})
    limits = {user["name"]: user["limits"] for user in found["users"]}
    none = {"max-connections": 0, "max-channels": 0}
    assert limits["administrator"] == limits["monitoring"] == none
    assert limits["producer"] == {"max-connections": -1, "max-channels": -1}
    assert limits["few"]["max-connections"] == 7
    boot = json.loads(render_boot_definitions("admin", "x"))["users"]
    assert [user["limits"]["max-connections"] for user in boot] == [0], "from the first moment"
    (vhost,) = found["parameters"]
    assert (vhost["vhost"], vhost["component"], vhost["name"]) == ("shop", "vhost-limits", "limits")
    assert vhost["value"] == {"max-connections": -1, "max-queues": 9}


def test_unlimited_connections_stay_minus_one() -> None:
    few = {"role": "consumer", "limits": {"max_connections": -1, "max_channels": -1}}
    free = {"limits": {"max_connections": -1, "max_queues": -1}}
    found = document({"few": few}, **free)
    assert found["users"][0]["limits"] == {"max-connections": -1, "max-channels": -1}
    assert found["parameters"][0]["value"] == {"max-connections": -1, "max-queues": -1}
    assert total_connection_limit(shop(**free).topology) == 0
    assert total_connection_limit(shop(limits={"max_connections": 5000}).topology) == 5000


def test_vhost_metadata_and_user_tags_are_rendered() -> None:
    found = document(
        {"u": {"role": "producer", "tags": ["management", "team a"]}, "m": {"role": "monitoring"}},
        description="Orders of the shop",
        tags=["eu"],
    )
    assert [user["tags"] for user in found["users"]] == [["management", "team a"], ["monitoring"]]
    words = {"description": "Orders of the shop", "tags": ["eu"]}
    assert found["vhosts"][0]["metadata"] == {"default_queue_type": "quorum", **words}
    assert document()["vhosts"][0]["metadata"] == {"default_queue_type": "quorum"}


def test_link_user_limits_follow_the_exchange_count() -> None:
    settings = shop(exchanges={"orders": {}, "audit2": {}})
    (user,) = build_link_definitions("east", [link(exchanges="^orders$|^audit2$")], settings).users
    # A connection for heartbeats too.
    assert user["limits"] == {"max-connections": 12, "max-channels": 48}


def test_overlong_backlog_pattern_does_not_match_heartbeat_queues() -> None:
    """Two policies of one priority for one queue: which of them holds would be by chance."""
    settings = shop(exchanges={name: {"type": "topic"} for name in ("orders", *MANY[:60])})
    found = build_link_definitions("east", [link(exchanges="of-many$")], settings)
    backlog, beats, _ = found.policies
    assert re.search(backlog["pattern"], f"federation: {MANY[59]} -> warren-dev-west")
    queue = "federation: warren.heartbeat -> warren-dev-west"
    assert not re.search(backlog["pattern"], queue)
    assert re.search(beats["pattern"], queue)
    assert re.search(found.permissions[0]["configure"], queue)


@pytest.mark.parametrize(("exchanges", "east"), [(2, 10**9), (5, 4 * 10**8)])
def test_link_backlogs_use_at_most_half_of_the_free_volume(exchanges: int, east: int) -> None:
    broker = {"storage": "10G", "configuration": {"disk_free_limit": "2G"}}
    existing = {"cloud": "existing", "context": "x", "broker": broker}
    regions = {name: ExistingRegion.model_validate(existing) for name in ("east", "west")}
    settings = shop(exchanges={f"e{number}": {} for number in range(exchanges)}, bindings=[])
    links = [link(to=to, exchanges=".*") for to in ("west", "north")]
    assert default_backlog_bytes(regions, links, settings.topology) == {"east": east, "west": 10**9}


def test_another_generation_has_another_user_and_another_file() -> None:
    second = dataclasses.replace(ESTATE, generations={"west": 2})
    (user,) = build_link_definitions("east", [link()], second).users
    assert user["name"] == "link:east.west:2"
    assert "certfile=/etc/rabbitmq-links/east.west.2.crt" in second.upstream_uris(link(), 10)[0]
    other = dataclasses.replace(ESTATE, generations={"north": 2})
    assert build_link_definitions("east", [link()], other) == build_link_definitions(
        "east", [link()], ESTATE
    )


def test_nservicebus_may_replace_the_default_policy():
    def name_default_policy(*tags):
        roles = {"app": User(role="producer", tags=list(tags))}
        document = build_definitions(ESTATE.topology, roles, {"app": "x"}, LinkDefinitions())
        return next(one["name"] for one in document["policies"] if one["priority"] < 0)

    assert name_default_policy() == "warren-default"
    assert re.fullmatch(r"nsb\..*\.delivery-limit", name_default_policy("policymaker"))
