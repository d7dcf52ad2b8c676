"""A restriction that is written is enforced, refused, or named by a warning."""

import pytest

from tests.support.changes import copy_with_value
from tests.support.cloud_regions import errors
from tests.support.stack_files import read_sample
from warren.components.settings import parse
from warren.components.settings.errors import format_findings
from warren.components.settings.rules.unsafe import find_unsafe
from warren.components.settings.rules.warnings import list_warnings
from warren.components.topology import LinkDefinitions, build_definitions

NGINX = "nginx.ingress.kubernetes.io"
ON_NGINX = {"ingress_class": "nginx", "controller_namespace": "ingress-nginx"}
SECURITY_GROUPS = {"service.beta.kubernetes.io/aws-load-balancer-security-groups": "sg-1"}


def with_topic(pattern):
    topics = {"amq.topic": {"read": pattern}}
    return copy_with_value(
        read_sample("topic-variables"), "topology.users.device.topics.fleet", topics
    )


def warn_of(path, values):
    return [text for text in list_warnings(parse(values)) if text.startswith(path)]


def test_variables_of_topic_permissions_reach_the_definitions_as_written():
    values = read_sample("topic-variables")
    topology = parse(values).topology
    document = build_definitions(topology, topology.users, {"device": "example"}, LinkDefinitions())
    (permission,) = document["topic_permissions"]
    assert permission["write"] == "^up[.]{username}[.]"
    assert permission["read"] == "^down[.]{client_id}[.]"
    assert warn_of("topology.users", values) == []


@pytest.mark.parametrize(
    "pattern", ["{vhost}", "^{username}-{client_id}$", r"^a\\{vhost}", "^({vhost}[.]){2}", "[{]a"]
)
def test_a_variable_is_accepted_anywhere_in_a_topic_permission(pattern):
    assert warn_of("topology.users", with_topic(pattern)) == []


def test_an_unknown_variable_is_refused_with_the_known_ones():
    assert "one of {username}, {vhost}, {client_id}" in errors(with_topic("^{clientid}"))


def test_a_variable_in_a_permission_of_resources_is_refused_without_advice_to_escape_it():
    path = "topology.users.device.permissions.fleet.read"
    message = errors(copy_with_value(read_sample("topic-variables"), path, "^{username}-"))
    assert "only in topic permissions" in message
    assert "\\{" not in message


@pytest.mark.parametrize("pattern", [r"^down[.]\{client_id\}", r"^down[.]\{client_id}"])
def test_an_escaped_variable_still_plans_and_warns(pattern):
    (warning,) = warn_of("topology.users.device.topics", with_topic(pattern))
    assert "write {client_id} without backslashes" in warning


@pytest.mark.parametrize(
    ("broker", "is_open"),
    [
        ({"service": {"type": "NodePort"}}, False),
        ({"service": {"type": "NodePort", "external_traffic_policy": "Cluster"}}, True),
        ({"service": {"type": "ClusterIP", "external_traffic_policy": "Cluster"}}, True),
        ({"service": {"type": "NodePort"}, "network_policies": False}, True),
        ({"service": {"external_traffic_policy": "Cluster"}, "network_policies": False}, False),
        ({"service": {"annotations": SECURITY_GROUPS}}, False),
        ({"service": {"annotations": SECURITY_GROUPS, "external_traffic_policy": "Cluster"}}, True),
    ],
)
def test_ranges_of_a_service_that_nothing_enforces_warn(broker, is_open):
    values = read_sample("topic-variables")
    values["regions"]["east"] |= {"broker": broker, "advertise": {"host": "east.example.com"}}
    path = "regions.east.broker.service.allowed_sources: nothing enforces"
    assert bool(warn_of(path, values)) == is_open


@pytest.mark.parametrize(
    ("keys", "refusal"),
    [
        ({}, "allowed_sources: nothing enforces"),
        ({"controller_namespace": "ingress-nginx"}, "allowed_sources: nothing enforces"),
        ({"sources_enforced_by": "own"}, None),
        ({"ingress_class": "internal", "controller_namespace": "ingress-nginx"}, None),
        (
            ON_NGINX | {"annotations": {f"{NGINX}/allowlist-source-range": "::/0"}},
            "competes with allowed_sources",
        ),
        (ON_NGINX | {"annotations": {f"{NGINX}/satisfy": "any"}}, "from outside"),
        (ON_NGINX, None),
        (ON_NGINX | {"controller_namespace": "nginx-ingress"}, "such as F5's"),
        (ON_NGINX | {"annotations": {"nginx.org/ssl-services": "rabbitmq"}}, "such as F5's"),
        (ON_NGINX | {"controller_namespace": "a", "sources_enforced_by": "ingress-nginx"}, None),
    ],
)
def test_ranges_of_an_ingress_that_nothing_enforces_are_refused(keys, refusal):
    values = read_sample("traefik-ingress")
    values["regions"]["east"]["management"] |= keys
    found = format_findings(find_unsafe(parse(values)))
    assert [refusal in text for text in found] == ([True] if refusal else [])
