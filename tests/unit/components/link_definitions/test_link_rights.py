"""No right of a link matches a queue of the application, whatever topology and links there are, but for those
that are refused."""

import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from warren.components.link_definitions import LinkContext, Upstream, build_link_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.settings import SettingsError, parse
from warren.components.settings.rules.rights import find_exposed_queues
from warren.components.shared.context import Context

NAMES = st.one_of(
    st.sampled_from(["orders", "orders.work", "order", "audit", "federation", "warren-test-b"]),
    st.from_regex(r"[A-Za-z0-9][A-Za-z0-9._-]{0,8}", fullmatch=True),
)
PATTERNS = st.sampled_from([".*", "^orders$", "orders", "^o", "work", "^(audit|orders)$", "[.]"])
REGIONS = ("a", "b", "c")


def stack(links, vhosts):
    return {
        "domain": "rabbit.test",
        "broker": {"service": {"allowed_sources": ["10.0.0.0/8"]}},
        "regions": {name: {"cloud": "existing", "context": name} for name in REGIONS},
        "links": links,
        "topology": {"vhosts": vhosts},
        "dr": {"primary": "a"},
    }


@st.composite
def stacks(draw):
    vhosts = {
        name: {
            "exchanges": {key: {} for key in draw(st.sets(NAMES, min_size=1, max_size=4))},
            "queues": {key: {} for key in draw(st.sets(NAMES, max_size=4))},
        }
        for name in draw(st.sets(st.sampled_from(["v", "w"]), min_size=1))
    }
    ends = st.tuples(*(st.sampled_from(each) for each in (REGIONS, REGIONS, ["v", "w"])))
    links = [
        {"from": from_, "to": to, "vhost": vhost, "exchanges": draw(PATTERNS)}
        for from_, to, vhost in sorted(draw(st.sets(ends, min_size=1, max_size=4)))
        if from_ != to
    ]
    return stack(links, vhosts)


def list_refused_paths(settings):
    """Paths of the queues that are called like a linked exchange."""
    return {".".join(loc) for loc, _ in find_exposed_queues(settings.links, settings.topology)}


@given(stacks())
def test_no_right_of_a_link_matches_a_declared_queue(values):
    try:
        settings = parse(values)
    except SettingsError:
        return
    upstreams = {name: Upstream(("10.0.0.1",), 5671, f"{name}.rabbit.test") for name in REGIONS}
    clusters = {name: f"warren-test-{name}" for name in REGIONS}
    estate = LinkContext(settings.topology, upstreams, clusters, dict.fromkeys(REGIONS, 1))
    for region in REGIONS:
        for permission in build_link_definitions(region, settings.links, estate).permissions:
            vhost = permission["vhost"]
            for queue in settings.topology.vhosts[vhost].queues:
                rights = ["configure", "write"]
                if f"topology.vhosts.{vhost}.queues.{queue}" not in list_refused_paths(settings):
                    rights.append("read")
                for right in rights:
                    assert not re.search(permission[right], queue), (permission, queue)


def test_the_rule_is_met_by_some_stacks_and_others_are_refused() -> None:
    """That the property above is of something."""
    links = [{"from": "a", "to": "b", "vhost": "v", "exchanges": ".*"}]
    for queue, refused in (("y", set()), ("x", {"topology.vhosts.v.queues.x"})):
        settings = parse(stack(links, {"v": {"exchanges": {"x": {}}, "queues": {queue: {}}}}))
        assert list_refused_paths(settings) == refused


def define_rights(kind, pattern, exchanges=("events.a",), queues=("work.a",), users=None, more=()):
    """Returns the permission of the user of one link from a to b, and of `more` links."""
    key = "exchanges" if kind == "federation" else "queues"
    links = [{"kind": kind, "from": "a", "to": "b", "vhost": "v", key: pattern}, *more]
    vhost = {
        "exchanges": {name: {} for name in exchanges},
        "queues": {name: {"delivery_limit": -1} for name in queues},
    }
    values = stack(links, {"v": vhost})
    values["topology"]["users"] = users or {}
    settings = parse(values)
    estate = build_link_context(Context("warren", "test", "rabbit.test", "rabbitmq"), settings)
    (permission,) = build_link_definitions("a", settings.links, estate).permissions
    return permission


@pytest.mark.parametrize(
    ("kind", "pattern"),
    [("federation", "^events[.]"), ("federation", "(?i)^EVENTS[.]"), ("queue-federation", ".*")],
)
def test_an_added_queue_or_exchange_leaves_the_permission_as_it_is(kind, pattern):
    grown = define_rights(kind, pattern, ["events.a", "events.b", "other"], ["work.a", "work.b"])
    assert grown == define_rights(kind, pattern)
    assert re.search(grown["read"], "events.b" if kind == "federation" else "work.b")


def test_a_link_of_all_exchanges_reads_no_queue_and_ignores_an_added_one():
    grown = define_rights("federation", ".*", queues=["work.a", "work.b"])
    assert grown == define_rights("federation", ".*")
    assert not re.search(grown["read"], "work.b")


def test_an_unlinked_exchange_does_not_make_a_queue_federation_list_its_queues():
    more = [{"from": "a", "to": "b", "vhost": "v", "exchanges": "^events$"}]
    first, grown = (
        define_rights("queue-federation", "^orders", ["events", "orders"], queues, more=more)
        for queues in (["orders.a"], ["orders.a", "orders.b"])
    )
    assert grown == first
    assert re.search(grown["read"], "orders.b")
    assert not re.search(grown["read"], "orders")


def test_a_link_reads_no_queue_that_an_application_may_declare():
    users = {"app": {"role": "application", "permissions": {"v": {"configure": "[.]mine$"}}}}
    pattern = define_rights("federation", "^events[.]", users=users)["read"]
    assert re.search(pattern, "events.a")
    assert not re.search(pattern, "events.mine")
