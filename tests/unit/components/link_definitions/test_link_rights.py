"""No right of a link matches a queue of the application, whatever topology and links there are, but for those
that a warning names."""

import re

from hypothesis import given
from hypothesis import strategies as st

from warren.components.link_definitions import LinkContext, Upstream, build_link_definitions
from warren.components.settings import SettingsError, parse
from warren.components.settings.rules.warnings import list_shared_name_warnings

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


def list_warned_paths(settings):
    """Paths of the queues that are called like a linked exchange."""
    return {
        text.partition(":")[0]
        for text in list_shared_name_warnings(settings.links, settings.topology)
    }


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
                if f"topology.vhosts.{vhost}.queues.{queue}" not in list_warned_paths(settings):
                    rights.append("read")
                for right in rights:
                    assert not re.search(permission[right], queue), (permission, queue)


def test_the_rule_is_met_by_some_stacks_and_others_are_warned() -> None:
    """That the property above is of something."""
    links = [{"from": "a", "to": "b", "vhost": "v", "exchanges": ".*"}]
    for queue, warned in (("y", set()), ("x", {"topology.vhosts.v.queues.x"})):
        settings = parse(stack(links, {"v": {"exchanges": {"x": {}}, "queues": {queue: {}}}}))
        assert list_warned_paths(settings) == warned
