"""Producers and consumers have the declared names, by patterns that an added name leaves as they are."""

import hashlib

import pytest
from hypothesis import given
from hypothesis import strategies as st

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rabbitmq.patterns import find_pattern_error, matches_pattern
from warren.components.topology import LinkDefinitions, build_definitions

RESERVED = ["warren.parked", "federation: a -> b", "amq.default", "amq.gen-1", "amq.topic"]
MANY = [hashlib.sha256(bytes([number])).hexdigest()[:16] for number in range(200)]
OUTSIDE = {"backends": ["oauth2"], "servers": ["192.0.2.0/24"], "ports": [443]}


def define_patterns(names, configure=(), brokers=(), used=(), **more):
    """Returns what a consumer reads and a producer writes in a vhost with these queues and exchanges.

    `configure` has the patterns of applications that declare, `used` of those that only read and write.
    """
    objects = {name: {} for name in names}
    rights = [{"configure": one} for one in configure] + [
        {"read": one, "write": one} for one in used
    ]
    users = {role: {"role": role} for role in ("consumer", "producer")} | {
        f"app{number}": {"role": "application", "permissions": {"v": right}}
        for number, right in enumerate(rights)
    }
    vhost = {"queues": objects | more, "exchanges": objects}
    topology = Topology.model_validate({"vhosts": {"v": vhost}, "users": users})
    passwords = dict.fromkeys(users, "example")
    document = build_definitions(
        topology, topology.users, passwords, LinkDefinitions(), brokers=brokers
    )
    consumer, producer, *_ = document["permissions"]
    return consumer["read"], producer["write"]


@pytest.mark.parametrize(
    "configure", [[], ["^mqtt-subscription-", "[.]reply$"], ["(?i)^billing[.]"]]
)
def test_added_queues_and_exchanges_change_no_pattern(configure):
    assert define_patterns([], configure) == define_patterns(MANY, configure)


def test_many_queues_do_not_open_those_of_an_application():
    for pattern in define_patterns(MANY, ["^billing[.]"]):
        assert all(matches_pattern(pattern, name) for name in MANY)
        assert not matches_pattern(pattern, "billing.invoices")


def test_taking_configure_from_an_application_does_not_open_its_names():
    for pattern in define_patterns(["work", "billing.shared"], used=["^billing[.]"]):
        assert matches_pattern(pattern, "work")
        assert matches_pattern(pattern, "billing.shared")
        assert not matches_pattern(pattern, "billing.cards")


@pytest.mark.parametrize("used", [".*", "^work$", r"^(work|orders\.mail)$", "^orders[.]mail$"])
def test_an_application_of_all_names_or_of_declared_ones_changes_no_pattern(used):
    assert define_patterns(["work", "orders.mail"], used=[used]) == define_patterns([])


def test_a_failover_with_an_overlong_list_still_gets_a_pattern_that_rabbitmq_accepts():
    for pattern in define_patterns(MANY, [".*"]):
        assert find_pattern_error(pattern) is None
        assert all(matches_pattern(pattern, name) for name in MANY)


NAMES = st.text("abA.é", min_size=1, max_size=4).filter(lambda name: name.strip("."))
PATTERNS = st.sampled_from(
    ["^a", "b$", "^a|b", "^(a|b)[.]", "(?i)^a", r"^(.)\1", r"(b)\1", ".*", "^(?!a)", "é", "^$"]
)


@given(st.sets(NAMES), st.lists(PATTERNS, max_size=3), st.sets(NAMES))
def test_a_role_has_each_declared_name_and_none_of_an_application(declared, configure, others):
    foreign = [
        name
        for name in others - declared
        if any(matches_pattern(pattern, name) for pattern in configure)
    ]
    for pattern in define_patterns(declared, configure):
        assert find_pattern_error(pattern) is None
        assert all(matches_pattern(pattern, name) for name in declared)
        assert not any(matches_pattern(pattern, name) for name in (*foreign, *RESERVED))


def test_logins_from_outside_may_declare_any_name_so_roles_list_theirs():
    brokers = [Broker(), Broker.model_validate({"authentication": OUTSIDE})]
    assert define_patterns(["work"], brokers=brokers) == ("^(work)$", "^(work)$")


def test_a_producer_cannot_publish_straight_to_a_stream():
    brokers = [Broker(plugins=["rabbitmq_stream"])]
    reads, writes = define_patterns(["in"], brokers=brokers, log={"type": "stream"})
    assert matches_pattern(reads, "log")
    assert matches_pattern(writes, "in")
    assert not matches_pattern(writes, "log")


def define_rights(vhost, *roles):
    users = {role: {"role": role} for role in roles}
    topology = Topology.model_validate({"vhosts": {"v": vhost}, "users": users})
    passwords = dict.fromkeys(users, "example")
    return build_definitions(topology, topology.users, passwords, LinkDefinitions())["permissions"]


def test_added_queues_change_no_pattern_of_a_service():
    exchanges = {"exchanges": {"orders": {}}}
    queues = {"queues": {name: {} for name in MANY}}
    assert define_rights(exchanges, "service") == define_rights(exchanges | queues, "service")


def test_service_reads_a_queue_with_the_name_of_an_exchange():
    (rights,) = define_rights({"exchanges": {"orders": {}}, "queues": {"orders": {}}}, "service")
    assert matches_pattern(rights["read"], "orders")


def test_service_gets_no_name_that_a_framework_declares():
    vhost = {"exchanges": {"orders": {}}, "queues": {"work": {}}}
    rights, _ = define_rights(vhost, "service", "framework")
    assert (rights["write"], rights["read"]) == ("^(orders)$", "^(work)$")
