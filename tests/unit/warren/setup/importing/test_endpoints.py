"""Imported shovels and upstreams connect to where they did, with the login that they had."""

import json
from urllib.parse import unquote, urlsplit

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from tests.unit.warren.setup.importing.brought_files import Import
from tests.unit.warren.setup.importing.conversion import ONE_REGION, parameter
from tests.unit.warren.setup.importing.generated import URI
from warren.components.link_definitions.external import add_external_definitions
from warren.components.settings import parse
from warren.components.settings.rules.link_losses import find_lossy_shovels
from warren.components.topology import LinkDefinitions
from warren.errors import WarrenError


def import_parameters(write, *parameters, others=(), **sections):
    document = {"parameters": parameters, **sections}
    return Import(*others, write(json.dumps(document), name="a.json"), target=ONE_REGION)


def read_uri(text, default_vhost):
    """Returns a URI's vhost, and its address and login unless it leads to the broker itself."""
    uri = urlsplit(text)
    vhost = unquote(uri.path[1:]) or default_vhost
    if uri.hostname is None or (uri.hostname, uri.port) == ("localhost", None):
        return vhost, None
    return vhost, (uri.scheme, uri.hostname, uri.port, uri.username, unquote(uri.password))


@settings(max_examples=40, suppress_health_check=list(HealthCheck))
@given(st.lists(st.tuples(st.sampled_from(["shovel", "federation-upstream"]), URI), max_size=6))
def test_no_generated_uri_gets_another_host_vhost_or_password(write, declared):
    ends = {"src-uri": "amqp:///shop", "src-exchange": "amq.topic", "dest-exchange": "amq.direct"}
    parameters = [
        parameter(
            kind, f"p{number}", {**ends, "dest-uri": uri} if kind == "shovel" else {"uri": uri}
        )
        | {"vhost": "shop"}
        for number, (kind, uri) in enumerate(declared)
    ]
    found = import_parameters(write, *parameters, vhosts=[{"name": "/"}, {"name": "shop"}])
    deployed = add_external_definitions(
        LinkDefinitions(), "east", parse(found.values), found.external_passwords
    )
    values = {item["name"]: item["value"] for item in deployed.parameters}
    assert [*found.vhosts] == ["/", "shop"]
    for number, (kind, uri) in enumerate(declared):
        key, vhost = ("dest-uri", "/") if kind == "shovel" else ("uri", "shop")
        if f"p{number}" in values:
            assert uri.startswith("amqp")
            assert read_uri(values[f"p{number}"][key], vhost) == read_uri(uri, vhost)
        else:
            assert any(f"p{number}" in what for what in found.left_out)


def test_shovels_that_would_be_refused_as_lossy_are_imported_so_that_they_pass(write):
    local = {"src-uri": "amqp://", "dest-uri": "amqp://", "dest-exchange": "amq.direct"}
    queues = {
        "log": {"x-queue-type": "stream"},
        "out": {"x-queue-type": "quorum", "x-delivery-limit": 3},
    }
    found = import_parameters(
        write,
        parameter(
            "shovel",
            "log",
            local | {"src-queue": "log", "src-consumer-args": {"x-stream-offset": "first"}},
        ),
        parameter("shovel", "out", local | {"src-queue": "out"}),
        parameter(
            "shovel", "far", local | {"src-uri": "amqp://u:p@far.example", "src-exchange": "news"}
        ),
        queues=[
            {"vhost": "/", "name": name, "durable": True, "arguments": given}
            for name, given in queues.items()
        ],
    )
    shovels = found.vhosts["/"]["shovels"]
    assert {name: one.get("on_restart") for name, one in shovels.items()} == {
        "log": "repeat",
        "out": None,
        "far": "skip",
    }
    assert list(find_lossy_shovels(parse(found.values).topology)) == []


def test_two_passwords_of_one_user_stay_two(write):
    found = import_parameters(
        write,
        *(parameter("federation-upstream", x, {"uri": f"amqp://u:{x}@far.example"}) for x in "ab"),
    )
    upstreams = found.vhosts["/"]["upstreams"]
    assert [found.external_passwords[upstreams[x]["external"]] for x in "ab"] == ["a", "b"]


def test_two_client_certificates_stay_two(write):
    uri = "amqps://far.example?auth_mechanism=external&certfile=/{}.crt"
    found = import_parameters(
        write, *(parameter("federation-upstream", x, {"uri": uri.format(x)}) for x in "ab")
    )
    assert "/b.crt in the stack's secret warren:external-far-example-2.pem" in found.report
    assert found.external["far-example"] == {
        "uri": "amqps://far.example",
        "client_certificate": True,
    }


def test_a_uri_with_another_login_does_not_join_the_first(write):
    uris = ["amqp://u:first@one.example", "amqp://u:second@two.example"]
    found = import_parameters(write, parameter("federation-upstream", "up", {"uri": uris}))
    assert found.external == {"one-example": {"uri": "amqp://one.example", "user": "u"}}
    assert "without its URI to amqp://two.example" in found.report
    assert "second" not in found.report


def test_members_of_an_upstream_set_keep_their_exchanges():
    vhost = Import("links/upstream-set.json").vhosts["/"]
    assert vhost["policies"]["sites"]["definition"] == {
        "federation-upstream-pattern": r"^(plant\-plant\.events|plant\-plant\.alarms)$"
    }
    for exchange in ("plant.events", "plant.alarms"):
        assert vhost["upstreams"][f"plant-{exchange}"] == {
            "external": "plant-example-com",
            "exchange": exchange,
        }


def test_all_upstreams_are_not_those_of_a_sets_members(write):
    policies = [
        {"name": group, "pattern": f"^{group}$", "definition": {"federation-upstream-set": group}}
        for group in ("all", "set")
    ]
    found = import_parameters(
        write,
        parameter("federation-upstream", "up", {"uri": "amqp://u:p@far.example"}),
        parameter("federation-upstream-set", "set", [{"upstream": "up", "exchange": "x"}]),
        policies=policies,
    )
    named = {key: x["definition"] for key, x in found.vhosts["/"]["policies"].items()}
    assert named == {"all": {"federation-upstream": "up"}, "set": {"federation-upstream": "up-x"}}


def test_members_inherit_the_uris_and_keys_of_their_upstream():
    found = Import("links/several-uris.json")
    upstreams = found.vhosts["/"]["upstreams"]
    assert found.external["depot-1-example-com"] == {
        "uris": ["amqps://depot-1.example.com", "amqps://depot-2.example.com"],
        "user": "fed",
        "heartbeat": 5,
    }
    assert upstreams["depot-depot.events"] == {
        "external": "depot-1-example-com",
        "exchange": "depot.events",
        "max_hops": 2,
        "queue_type": "quorum",
    }
    alarms = upstreams["plant-plant.alarms"]
    assert (alarms["expires"], alarms["message_ttl"]) == ("3600000ms", "600000ms")
    assert not found.left_out


def test_an_upstream_keeps_its_queue_type_and_message_ttl():
    found = Import("links/upstream-with-ttl.json")
    upstream = found.vhosts["/"]["upstreams"]["origin"]
    assert (upstream["queue_type"], upstream["message_ttl"]) == ("quorum", "600000ms")


def test_a_shovel_to_amqp_1_0_keeps_its_properties():
    found = Import("links/shovel-to-service-bus.json")
    assert found.vhosts["/"]["shovels"]["to-bus"] == {
        "source": {"exchange": "cars", "routing_key": "car.problem.*"},
        "destination": {"external": "example-servicebus-windows-net", "address": "problems"},
        "forward_headers": True,
        "properties": {"subject": "problem"},
        "application_properties": {"origin": "cars"},
        "reconnect_delay": "30s",
    }
    assert found.external["example-servicebus-windows-net"]["tls_versions"] == ["tlsv1.2"]
    assert "RabbitMQ 4.2 and later ignore" in found.report


def test_a_shovel_keeps_its_login_by_certificate():
    found = Import("links/login-by-certificate.json")
    source = found.vhosts["/"]["shovels"]["rules-in"]["source"]
    assert source == {"external": "feed-example-org", "address": "queue://rules"}
    assert found.external["feed-example-org"] == {
        "uri": "amqps://feed.example.org:5671",
        "client_certificate": True,
        "sasl": "anonymous",
    }
    assert "/certs/tls.crt and /certs/tls.key" in found.report
    assert not found.external_passwords


def test_a_shovel_whose_queue_lacks_a_delivery_limit_is_kept():
    found = Import("links/shovel-of-4.1.json")
    shop = found.vhosts["shop"]
    assert shop["shovels"]["out"]["destination"] == {
        "external": "mq-partner-example",
        "vhost": "billing",
        "queue": "invoices",
    }
    assert shop["queues"]["invoices"] == {"type": "quorum"}
    assert not found.left_out


def test_no_shovel_drains_a_queue_into_an_exchange_whose_reader_is_left_out():
    found = Import("links/chain-of-shovels.json")
    assert not found.vhosts["/"].get("shovels")
    assert "URI is not of the form" in found.left_out["shovel 'send' in vhost '/'"]
    assert "shovel 'send' is left out" in found.left_out["shovel 'collect' in vhost '/'"]
    assert "ARTNER" not in found.text + found.report


def test_a_shovel_into_an_exchange_without_bindings_is_reported(write):
    ends = {
        "src-uri": "amqp://",
        "src-queue": "a",
        "dest-uri": "amqp://",
        "dest-exchange": "amq.topic",
    }
    found = import_parameters(write, parameter("shovel", "out", ends), queues=[{"name": "a"}])
    assert "shovels.out: no declared queue is bound to its destination" in found.report


def test_a_left_out_shovel_leaves_no_cluster_or_password_behind(write):
    ends = {
        "src-uri": "amqp://u:p@far.example",
        "src-queue": "a",
        "dest-uri": "amqp://",
        "dest-queue": "b",
    }
    found = import_parameters(write, parameter("shovel", "in", ends))
    assert (found.external, found.external_passwords) == ({}, {})
    assert "fetches messages" not in found.report


def test_an_upstream_to_the_clusters_own_service_stays_within_the_cluster():
    found = Import("links/own-cluster.yaml", "links/upstream-to-own-service.json")
    assert found.vhosts["b"]["upstreams"]["from-a"] == {"vhost": "a", "regions": ["primary"]}
    assert not found.external
    assert "instead of to amqp://mq.default.svc.cluster.local as user 'app'" in found.report


@pytest.mark.parametrize(
    ("host", "is_own"),
    [
        ("mq", True),
        ("mq-server-0.mq-nodes.default", True),
        ("mq.other.svc", False),
        ("mq.default.example.com", False),
    ],
)
def test_a_service_of_another_namespace_is_not_the_clusters_own(write, host, is_own):
    upstream = parameter("federation-upstream", "up", {"uri": f"amqp://u:p@{host}"})
    found = import_parameters(write, upstream, others=["links/own-cluster.yaml"])
    assert ("external" not in found.vhosts["/"]["upstreams"]["up"]) == is_own


def test_a_service_that_may_be_the_clusters_own_is_reported():
    found = Import("links/upstream-to-own-service.json")
    assert "If it is that of the imported cluster, remove external" in found.report


def test_static_shovels_are_not_sent_to_rabbitmq_conf():
    with pytest.raises(WarrenError) as raised:
        Import("links/advanced.config")
    assert "rabbitmq.conf has no keys for its shovels" in raised.value.remedy
    assert "topology.vhosts.<name>.shovels" in raised.value.remedy
