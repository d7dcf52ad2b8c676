"""External clusters, the vhosts' own shovels and upstreams, and what a migration declares."""

import json

import pulumi
import pytest

from tests.support.certificates import CA
from tests.support.dev_values import collect_errors, stack_with_shape
from tests.support.recorder import record, secret_content
from warren.components.program import build
from warren.components.settings import parse
from warren.components.settings.rules.warnings import list_warnings
from warren.plan.comparison.description import _comparable_definitions
from warren.policies import find_violations, resource_from_registration
from warren.policies.inputs import find_definitions
from warren.policies.rules.links import RULES

OLD = {"uri": "amqps://192.0.2.7", "user": "a@b", "ca": CA, "management": "https://192.0.2.7"}
THEIRS = {"external": "old", "vhost": "/", "queue": "theirs"}
OUT = {"queue": "out"}


def stack(top=None, **vhost):
    values = (
        stack_with_shape() | {"external": {"old": OLD}, "migration": {"from": "old"}} | (top or {})
    )
    shop = values["topology"]["vhosts"]["shop"]
    shop["queues"] |= {"out": {"delivery_limit": -1}, "log": {"type": "stream"}}
    for key, value in vhost.items():
        shop[key] = shop[key] + value if key == "bindings" else shop.get(key, {}) | value
    return values


def shovel(source, destination):
    return {"source": source, "destination": destination}


def policy(pattern, key="federation-upstream", value="u"):
    policies = {"p": {"pattern": pattern, "definition": {key: value}}}
    return {"upstreams": {"u": {"external": "old"}}, "policies": policies}


@pytest.fixture(scope="module")
def recording():
    shovels = {"fetch": shovel(THEIRS, {"exchange": "orders"}), "send": shovel(OUT, THEIRS)}
    shovels["copy"] = shovel({"exchange": "orders"}, {**THEIRS, "queue": "copies"})
    settings = parse(stack(shovels=shovels, **policy("^out$")), "dev")

    def program():
        pulumi.runtime.set_all_config({"warren:external-old": "hunter/2"}, ["warren:external-old"])
        build(settings)

    return record(program)


def named(built, region, section, key="value"):
    return {item["name"]: item[key] for item in built.definitions(region)[section]}


def test_only_the_primary_fetches_and_its_user_is_fenced(recording):
    for region in ("east", "west"):
        components = named(recording, region, "parameters", "component")
        assert all(
            components[name].startswith("warren-primary-") for name in ("fetch", "send", "u")
        )
    east = named(recording, "east", "parameters")
    assert east["fetch"]["dest-uri"] == "amqp://link-shovels@/shop"
    assert "link-shovels" in named(recording, "east", "global_parameters")["warren_fence"]["users"]


def test_brokers_reach_and_verify_the_cluster(recording):
    uri = named(recording, "east", "parameters")["fetch"]["src-uri"]
    assert uri.startswith("amqps://a%40b:hunter%2F2@192.0.2.7/%2F?")
    assert "cacertfile=/etc/rabbitmq-links/external.old.pem&verify=verify_peer" in uri
    assert secret_content(recording.find_one("Secret", "east-links"))["external.old.pem"] == CA
    rule = recording.find_one("NetworkPolicy", "east-brokers").inputs["spec"]["egress"][-1]
    assert (rule["to"], rule["ports"][0]["port"]) == ([{"ipBlock": {"cidr": "192.0.2.7/32"}}], 5671)


def test_neither_a_preview_nor_a_comparison_shows_the_password(recording):
    assert not [item.name for item in recording.custom() if "hunter" in str(item.seen)]
    compared = str(_comparable_definitions(json.dumps(recording.definitions("east")), "salt"))
    assert "a%40b@192.0.2.7" in compared
    assert "hunter" not in compared


def test_external_links_violate_no_link_policy(recording):
    resources = [
        resource_from_registration(x.urn, x.type, x.name, x.parent, x.inputs, x.protect)
        for x in recording.steps()
    ]
    assert "send" in str(
        [text["parameters"] for _, text in find_definitions(resources) if "parameters" in text]
    )
    assert not {item.rule for item in find_violations(resources, True)} & {
        rule.name for rule in RULES
    }


def test_a_migration_is_prepared_in_all_regions_and_not_started(recording):
    for region in ("east", "west"):
        policies = named(recording, region, "policies", "definition")
        federated = {name: x for name, x in policies.items() if "federation-upstream-set" in x}
        assert list(federated) == ["warren.queue.orders.work"]
        assert federated["warren.queue.orders.work"]["overflow"] == "reject-publish"
        assert (
            "federation-upstream-set"
            not in named(recording, region, "parameters", "component").values()
        )


@pytest.mark.parametrize(
    ("kind", "more", "federated"),
    [
        ("direct", {}, False),
        ("fanout", {}, True),
        ("direct", {"dead_letter_routing_key": "k"}, True),
    ],
)
def test_no_queue_is_federated_whose_dead_letters_need_their_routing_key(kind, more, federated):
    queues = {"orders.work": {"dead_letter_exchange": "dead", **more}}
    settings = parse(stack(queues=queues, exchanges={"dead": {"type": kind}}), "dev")
    found = list(settings.migration.list_federated_queues(settings.topology, settings.links))
    assert (("shop", "orders.work") in found) is federated


def old(**keys):
    return {"top": {"external": {"old": OLD | keys}}}


@pytest.mark.parametrize(
    ("given", "said"),
    [
        (old(uri="amqps://u:hunter@host/vhost"), "old.uri: plaintext password"),
        (old(uri="amqps://host:99999"), "old.uri: write scheme"),
        (old(management=None), "old.management: missing"),
        ({"top": {"migration": {"from": "olf"}}}, "migration.from: "),
        ({"queues": {f"q{n}": {} for n in range(999)}}, "migration.federated: matches 1001 queues"),
        ({"shovels": {"s": shovel({}, OUT)}}, "s.source: has neither"),
        ({"shovels": {"s": shovel(OUT, {"queue": "nope"})}}, "s.destination.queue: "),
        ({"shovels": {"s": shovel(OUT, {"external": "nope"})}}, "s.destination.external: "),
        ({"shovels": {"s": shovel(OUT, OUT)}}, "s.destination: leads back"),
        ({"shovels": {"warren.s": shovel(OUT, THEIRS)}}, "reserved for warren"),
        ({"upstreams": {"east": {"external": "old"}}}, "links use the names of regions"),
        (policy(".*"), "p.pattern: would also federate"),
        (policy("^out$", value="nope"), "p.definition.federation-upstream: "),
        (policy("^out$", "federation-upstream-pattern", ".*"), "also matches upstreams of links"),
    ],
)
def test_invalid_external_cluster_is_refused_at_its_key(given, said):
    lines = "\n".join(collect_errors(stack(**given)))
    assert said in lines
    assert "hunter" not in lines


def test_a_cluster_without_tls_is_warned_of():
    warnings = list_warnings(parse(stack(**old(uri="amqp://old")), "dev"))
    assert any(text.startswith("external.old.uri: the password") for text in warnings)
