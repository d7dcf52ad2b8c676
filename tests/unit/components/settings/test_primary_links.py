"""`primary` as an end of a link: what it stands for, what it is refused for, and what each region gets."""

import json
from urllib.parse import urlsplit

import pytest

from tests.support.cloud_regions import region
from tests.support.dev_values import collect_errors
from warren.components.link_definitions import Upstream, build_link_definitions
from warren.components.link_definitions.external import add_external_definitions
from warren.components.link_definitions.stack import build_link_context, list_watched_links
from warren.components.prometheus.scope import build_region_scope
from warren.components.roles.fence import build_declared_fence
from warren.components.settings import parse
from warren.components.settings.rules.primary_links import find_fixed_sources
from warren.components.settings.rules.warnings import list_warnings
from warren.components.shared.context import Context
from warren.components.topology import build_definitions
from warren.policies import RegisteredResource
from warren.policies.rules.links import RULES

CONTEXT = Context("warren", "dev", "mq.example.com", "rabbitmq")
OUTBOUND = {"kind": "federation", "from": "primary", "to": "asia", "exchanges": "^orders$"}
INBOUND = {**OUTBOUND, "from": "asia", "to": "primary"}
SHOVEL = {"kind": "shovel", "name": "billing", "from": "asia", "to": "primary"}
COPY = {**SHOVEL, "mode": "copy", "source": {"exchange": "billing"}, "destination": {"queue": "in"}}
MOVE = {**COPY, "mode": "move", "shared": True, "source": {"queue": "out"}}
FETCH = {"source": {"external": "partner", "queue": "theirs"}, "destination": {"queue": "in"}}
SEND = {"source": {"queue": "out"}, "destination": {"external": "partner", "queue": "theirs"}}
WITHIN = {"source": {"queue": "out"}, "destination": {"queue": "in"}}


def make_values(*links, names=("east", "west", "asia"), shovels=None, **dr):
    vhost = {
        "exchanges": {"orders": {"type": "topic"}, "billing": {"type": "fanout"}},
        "queues": {"in": {"type": "quorum"}, "out": {"type": "quorum", "delivery_limit": -1}},
        "shovels": shovels or {},
    }
    partner = {"uri": "amqps://partner.example", "user": "shop", "addresses": ["192.0.2.0/28"]}
    roles = {"primary": names[0], "standby": [names[1]], "shape": "active-passive"}
    return {
        "domain": CONTEXT.domain,
        "regions": {name: region("existing", context=name) for name in names},
        "dr": {
            key: value for key, value in (roles | {"replicate": "queues"} | dr).items() if value
        },
        "broker": {"service": {"allowed_sources": ["10.0.0.0/8"]}},
        "links": list(links),
        "external": {"partner": partner},
        "topology": {"vhosts": {"/": vhost}},
    }


def join_errors(values):
    return "\n".join(collect_errors(values))


def define(values, name):
    settings = parse(values, "dev")
    upstreams = {one: Upstream((one,), 5671, one) for one in settings.regions}
    links = build_link_definitions(
        name, settings.links, build_link_context(CONTEXT, settings, upstreams)
    )
    return add_external_definitions(links, name, settings, {"partner": "secret"})


def list_components(values, name):
    parameters = define(values, name).parameters
    return {
        x["name"]: x["component"] for x in parameters if not x["name"].startswith("warren.role")
    }


def list_ends(values):
    links = parse(values, "dev").links
    return [(x.from_, x.to, x.primary_end) for x in links if x.kind in ("federation", "shovel")]


def test_a_shovel_into_the_primary_does_not_cost_its_vhost_the_replication():
    assert list_ends(make_values(COPY)) == [("asia", "east", "to"), ("asia", "west", "to")]
    assert "write to: primary" in join_errors(make_values({**COPY, "to": "east"}))


def list_role_shovels(values, name):
    """Returns the hosts of the source and of the destination, by each shovel to or from asia."""
    return {
        x["name"]: tuple(urlsplit(x["value"][key]).hostname for key in ("src-uri", "dest-uri"))
        for x in define(values, name).parameters
        if x["name"].startswith("warren.role.") and "asia" in (name, x["name"].rpartition(".")[2])
    }


def test_the_end_that_runs_a_link_carries_the_third_regions_roles_both_ways():
    assert list_role_shovels(make_values(OUTBOUND), "east") == {}
    assert list_role_shovels(make_values(OUTBOUND), "asia") == {
        "warren.role.from.east": ("east", None),
        "warren.role.from.west": ("west", None),
        "warren.role.to.east": (None, "east"),
        "warren.role.to.west": (None, "west"),
    }
    assert list_role_shovels(make_values(INBOUND), "asia") == {}
    assert list_role_shovels(make_values(INBOUND), "west") == {
        "warren.role.from.asia": ("asia", None),
        "warren.role.to.asia": (None, "asia"),
    }
    [rights] = (
        x
        for x in define(make_values(OUTBOUND), "east").permissions
        if (x["user"], x["vhost"]) == ("link:east.asia:1", "warren.replication")
    )
    assert (rights["configure"], rights["write"], rights["read"]) == (
        "^$",
        r"^(warren\.role\.inbox\.asia)$",
        r"^(warren\.role\.to\.asia)$",
    )


@pytest.mark.parametrize("link", [OUTBOUND, INBOUND], ids=["outbound", "inbound"])
def test_a_third_regions_roles_violate_no_policy_on_links(link):
    settings = parse(make_values(link), "dev")
    resources = []
    for name in settings.regions:
        document = build_definitions(settings.topology, {}, {}, define(make_values(link), name))
        inputs = {"stringData": {"definitions.json": json.dumps(document)}}
        kind = "kubernetes:core/v1:Secret"
        resources.append(RegisteredResource(name, kind, name, inputs=inputs))
    assert [text for rule in RULES for _, text in rule.find(resources, True)] == []


def test_a_third_region_that_could_not_hear_of_every_promotion_does_not_count():
    fixed = {**OUTBOUND, "from": "east", "follow_primary": False}
    assert list_role_shovels(make_values(fixed), "asia") == {}


def test_a_failover_changes_no_definition_of_a_link():
    before = make_values(OUTBOUND, INBOUND, COPY, shovels={"fetch": FETCH})
    after = {**before, "dr": {**before["dr"], "primary": "west", "standby": ["east"], "epoch": 2}}
    for name in before["regions"]:
        one, other = define(before, name), define(after, name)
        for section in ("parameters", "queues", "policies", "global_parameters"):
            assert sorted(map(repr, getattr(one, section))) == sorted(
                map(repr, getattr(other, section))
            )


def test_a_lost_primary_is_noticed_sooner_unless_the_link_has_a_heartbeat():
    links = parse(make_values(COPY, {**INBOUND, "heartbeat": 10}, OUTBOUND), "dev").links
    assert [link.heartbeat for link in links if link.primary_end] == [5, 5, 10, 10, 10, 10]


def test_a_region_named_primary_keeps_its_links():
    values = make_values(OUTBOUND, names=("primary", "west", "asia"))
    assert list_ends(values) == [("primary", "asia", "")]


def test_a_stack_without_a_standby_takes_the_same_links():
    values = make_values(OUTBOUND, COPY, standby=None, shape="none", replicate=None)
    assert list_ends(values) == [("east", "asia", ""), ("asia", "east", "")]


def test_the_default_replication_does_not_hide_an_error_of_such_a_link():
    assert list_ends(make_values(COPY, replicate=None))[0] == ("asia", "east", "to")
    errors = join_errors(make_values({**OUTBOUND, "exchanges": "^typo$"}, replicate=None))
    assert errors.count("links[0]") == errors.count("matches no exchange") == 1


@pytest.mark.parametrize(
    ("link", "dr", "said"),
    [
        ({**OUTBOUND, "to": "west"}, {}, "links[1].to: 'west' can be the primary itself"),
        (INBOUND, {"shape": "active-active"}, "links[1].to: with dr.shape: active-active several"),
        (
            {**MOVE, "name": "once", "delete_after": 5},
            {},
            "links[1].delete_after: each new primary",
        ),
        ({**OUTBOUND, "to": "asai"}, {}, "links[1].to: "),
        (COPY, {}, "links[1]: links[0] already links asia to east"),
    ],
)
def test_what_cannot_follow_is_refused_at_its_own_key(link, dr, said):
    errors = join_errors(make_values(COPY, link, **dr))
    assert said in errors
    assert "links[2]" not in errors
    assert "puts messages into" not in errors
    assert "no region 'primary'" not in errors


def test_the_shovels_of_two_possible_primaries_do_not_count_as_competitors():
    assert len(list_ends(make_values(MOVE))) == 2


def test_a_loop_through_the_primary_is_reported_once():
    there = {**COPY, "destination": {"exchange": "billing"}}
    back = {**there, "name": "back", "from": "primary", "to": "asia"}
    errors = join_errors(make_values(there, back))
    assert (errors.count("links[0]: what"), errors.count("links[1]: what")) == (1, 1)


def test_plan_says_what_a_failover_does_to_a_link_that_names_a_region():
    def list_link_warnings(values):
        return [text for text in list_warnings(parse(values, "dev")) if text.startswith("links[")]

    [warning] = list_link_warnings(make_values({**COPY, "to": "east"}, exclude=[{"vhost": "/"}]))
    assert warning.endswith("write to: primary")
    assert list_link_warnings(make_values(COPY, OUTBOUND)) == []


@pytest.mark.parametrize("source", ["east", "west"])
def test_a_source_with_a_standby_means_the_primary(source):
    for name in ("east", "west", "asia"):
        named = define(make_values({**OUTBOUND, "from": source}), name)
        assert named == define(make_values(OUTBOUND), name)


@pytest.mark.parametrize(
    "link",
    [
        {**OUTBOUND, "from": "east", "follow_primary": False},
        {**MOVE, "from": "east", "to": "asia", "delete_after": 5},
    ],
)
def test_a_link_that_is_meant_for_one_region_stays_there(link):
    settings = parse(make_values(link), "dev")
    assert [one.from_ for one in settings.links if one.to == "asia"] == ["east"]
    assert list(find_fixed_sources(settings)) == []


def test_links_that_would_be_duplicates_as_the_primarys_parse_and_are_unsafe():
    settings = parse(make_values({**OUTBOUND, "from": "east"}, {**OUTBOUND, "from": "west"}), "dev")
    assert [path for path, _ in find_fixed_sources(settings)] == [
        ("links", n, "from") for n in (0, 1)
    ]


def test_all_possible_primaries_fetch_from_one_outbound_queue():
    queues = [
        queue["name"] for queue in define(make_values(COPY), "asia").queues if queue["vhost"] == "/"
    ]
    assert queues == ["warren.tee.primary.shovel:billing"]


def test_only_the_queues_of_links_from_the_primary_are_parked():
    fixed = {**MOVE, "from": "east", "to": "asia", "follow_primary": False}
    [parameter, *_] = define(make_values(OUTBOUND, fixed), "east").global_parameters
    [pattern] = json.loads(parameter["value"])["linked"]["/"]
    assert pattern.replace("\\", "") == "^(federation: orders -> warren-dev-asia)$"


@pytest.mark.parametrize(
    ("shovel", "in_standby", "in_asia"),
    [
        (FETCH, "warren-primary-shovel", None),
        (SEND, "warren-primary-shovel", "shovel"),
        (WITHIN, "shovel", "shovel"),
        ({**WITHIN, "regions": ["primary"]}, "warren-primary-shovel", None),
        ({**FETCH, "regions": ["west"]}, "shovel", None),
    ],
)
def test_a_vhosts_shovel_follows_the_primary_where_two_would_do_harm(shovel, in_standby, in_asia):
    values = make_values(shovels={"one": shovel})
    assert [list_components(values, name).get("one") for name in ("west", "asia")] == [
        in_standby,
        in_asia,
    ]


def test_the_backlog_of_a_copy_within_the_cluster_is_replicated():
    values = make_values(shovels={"one": {**WITHIN, "source": {"exchange": "billing"}}})
    assert list_components(values, "west")["one"] == "warren-primary-shovel"
    [parameter, *_] = define(values, "east").global_parameters
    [pattern] = json.loads(parameter["value"])["linked"]["/"]
    assert pattern.replace("\\", "") == "^(warren.tee.vhost_/.shovel:one)$"


def test_without_the_plugin_an_external_shovel_stays_in_the_declared_primary():
    values = make_values(
        shovels={"one": {**FETCH, "regions": ["primary"]}}, shape="none", replicate=None
    )
    assert [list_components(values, name).get("one") for name in ("east", "west")] == [
        "shovel",
        None,
    ]


def test_a_closed_region_is_not_expected_to_run_the_primarys_links():
    settings = parse(make_values(COPY, INBOUND, shovels={"one": FETCH}), "dev")
    scope = build_region_scope("west", CONTEXT, settings, list_watched_links(CONTEXT, settings))
    roles = {("shovel", "east"): 1, ("shovel", "asia"): 2}
    assert scope.count_expected_links(is_open=False) == roles
    links = {("shovel", "asia"): 3, ("federation", "asia"): 1, ("shovel", "external:partner"): 1}
    assert scope.count_expected_links() == roles | links


def test_a_linked_witness_keeps_its_brokers_and_is_closed_to_nobody():
    linked = parse(make_values(OUTBOUND, automatic={"witness": "asia"}), "dev")
    bare = parse(make_values(automatic={"witness": "asia"}), "dev")
    assert [one.regions["asia"].broker.replicas for one in (linked, bare)] == [3, 1]
    assert [list(one.narrow_to_region("asia").topology.vhosts) for one in (linked, bare)] == [
        ["/"],
        [],
    ]
    assert build_declared_fence("asia", linked).users == {}
    assert build_declared_fence("west", linked).users != {}


@pytest.mark.parametrize("link", [OUTBOUND, {**COPY, "from": "primary", "to": "asia"}])
def test_the_default_backlog_of_a_link_from_the_primary_fits_the_smallest_candidate(link):
    def read_limits(east, west):
        values = make_values(link)
        for name, size in (("east", east), ("west", west)):
            values["regions"][name]["broker"] = {"storage": size}
        return [
            policy["definition"]["max-length-bytes"]
            for name in ("east", "west")
            for policy in define(values, name).policies
            if policy["name"] in ("warren.backlog.asia", "warren.tee.asia.shovel:billing")
        ]

    east, west = read_limits("200Gi", "50Gi")
    assert [east, west] == read_limits("50Gi", "50Gi") != read_limits("200Gi", "200Gi")
