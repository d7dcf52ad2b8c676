"""The keys of external clusters, their shovels and their upstreams reach RabbitMQ's parameters."""

import base64
import re
from urllib.parse import parse_qs, urlsplit

import pulumi
import pytest

from tests.support.certificates import CA
from tests.support.dev_values import collect_errors
from tests.support.recorder import parse_json_document, record, secret_content
from tests.support.stack_files import read_sample
from warren.components.link_definitions.external_parameters import ExternalParameters
from warren.components.program import build
from warren.components.settings import SettingsError, parse
from warren.components.settings.rules.warnings import list_warnings
from warren.project.passwords import UNKNOWN_CERTIFICATE, read_secrets
from warren.project.project import Project

PEM = f"{UNKNOWN_CERTIFICATE}\nhunter"
FILE = "/etc/rabbitmq-links/external.far.client.pem"
DEPOT = ["amqps://depot-1.example.com", "amqps://depot-2.example.com"]
BY_PASSWORD = {"uri": "amqps://far.example.com", "user": "fed"}
BY_CERTIFICATE = {"uri": "amqps://feed.example.org:5671", "client_certificate": True}
FETCH = {"source": {"external": "far", "address": "queue://rules"}, "destination": {"queue": "in"}}
TO_BUS = {
    "source": {"exchange": "amq.topic", "routing_key": "car.problem.*"},
    "destination": {"external": "far", "address": "problems"},
    "application_properties": {"origin": "cars"},
    "properties": {"subject": "problem"},
    "reconnect_delay": "30s",
}
OLDER = {"image": "rabbitmq:4.1-management", "version": "4.1"}


def stack(cluster, broker=None, **vhost):
    return {
        "domain": "mq.test",
        "regions": {"east": {"cloud": "existing", "context": "east"}},
        "dr": {"primary": "east"},
        "broker": {"service": {"allowed_sources": ["198.51.100.0/24"]}, **(broker or {})},
        "external": {"far": cluster},
        "topology": {"vhosts": {"shop": {"queues": {"in": {}}, **vhost}}},
    }


def define(values):
    """Returns the values of the vhost's parameters, by name."""
    settings = parse(values)
    broker, vhost = settings.regions["east"].broker, settings.topology.vhosts["shop"]
    parameters = ExternalParameters(settings.external, {"far": "key"}, broker)
    items = {**vhost.shovels, **vhost.upstreams}.items()
    return {name: parameters.define("shop", name, item)["value"] for name, item in items}


def read_query(uri):
    return {key: value for key, (value,) in parse_qs(urlsplit(uri).query).items()}


def warn(values):
    return [
        text for text in list_warnings(parse(values)) if "external" in text or "shovels" in text
    ]


def run(values, secrets):
    def program():
        pulumi.runtime.set_all_config(secrets, list(secrets))
        try:
            build(parse(values))
        finally:
            pulumi.runtime.set_all_config({}, [])

    return record(program)


def test_an_upstream_has_its_queue_type_and_message_ttl():
    upstream = {"external": "far", "queue_type": "quorum", "message_ttl": "10m"}
    value = define(stack(BY_PASSWORD, upstreams={"origin": upstream}))["origin"]
    assert (value["queue-type"], value["message-ttl"]) == ("quorum", 600_000)


def test_upstreams_of_one_cluster_have_all_its_uris_and_their_own_exchanges():
    upstreams = {name: {"external": "far", "exchange": name} for name in ("events", "alarms")}
    cluster = {"uris": DEPOT, "user": "fed", "heartbeat": 5}
    for name, value in define(stack(cluster, upstreams=upstreams)).items():
        assert value["exchange"] == name
        assert [uri.partition("&")[0] for uri in value["uri"]] == [
            f"amqps://fed:key@depot-{number}.example.com/shop?heartbeat=5" for number in (1, 2)
        ]


def test_an_amqp_1_0_destination_has_its_properties_and_tls_versions():
    values = stack(BY_PASSWORD | {"tls_versions": ["tlsv1.2"]}, OLDER, shovels={"s": TO_BUS})
    value = define(values)["s"]
    assert value["dest-properties"] == {"subject": "problem"}
    assert value["dest-application-properties"] == {"origin": "cars"}
    assert (value["reconnect-delay"], read_query(value["dest-uri"])["versions"]) == (30, "tlsv1.2")
    assert "dest-predeclared" not in value, "RabbitMQ 4.1 refuses it with AMQP 1.0"


@pytest.mark.parametrize(
    ("more", "sasl", "login"),
    [({}, "external", None), ({"sasl": "anonymous"}, "anon", None), ({"user": "u"}, "plain", "u")],
)
def test_an_amqp_1_0_source_presents_the_client_certificate(more, sasl, login):
    uri = define(stack(BY_CERTIFICATE | more, shovels={"s": FETCH}))["s"]["src-uri"]
    query = read_query(uri)
    assert (query["sasl"], query["certfile"], query["keyfile"]) == (sasl, FILE, FILE)
    assert urlsplit(uri).username == login


def test_the_client_key_is_in_one_secret_alone_and_brokers_reach_every_uri():
    cluster = {"uris": ["amqps://192.0.2.1", "amqps://192.0.2.2:5771"], "client_certificate": True}
    values = stack(cluster, upstreams={"u": {"external": "far"}})
    recording = run(values, {"warren:external-far.pem": PEM})
    assert (
        secret_content(recording.find_one("Secret", "east-links"))["external.far.client.pem"] == PEM
    )
    encoded = base64.b64encode(PEM.encode()).decode()
    holders = [
        x for x in recording.custom() if re.search(f"hunter|{re.escape(encoded)}", str(x.inputs))
    ]
    assert [item.name for item in holders] == ["east-links"]
    assert encoded not in str(holders[0].seen), "a preview shows it"
    rule = recording.find_one("NetworkPolicy", "east-brokers").inputs["spec"]["egress"][-1]
    assert [peer["ipBlock"]["cidr"] for peer in rule["to"]] == ["192.0.2.1/32", "192.0.2.2/32"]
    assert [port["port"] for port in rule["ports"]] == [5671, 5771]


@pytest.mark.parametrize(
    ("secrets", "text"),
    [
        ({}, "client_certificate: needs a certificate and its private key in PEM, and the stack"),
        ({"warren:external-far.pem": CA}, "cat tls.crt tls.key | pulumi config set --secret"),
        ({"warren:external-far.pem": PEM.replace("N PRIV", "N ENCRYPTED PRIV")}, "a passphrase"),
        ({"warren:external-far.pem": PEM, "warren:external-far": "x"}, "'far' has no user"),
    ],
)
def test_a_missing_or_unusable_client_certificate_is_refused(secrets, text):
    with pytest.raises(SettingsError) as caught:
        run(stack(BY_CERTIFICATE), secrets)
    assert text in str(caught.value)
    assert "hunter" not in str(caught.value)


def test_the_embedded_engine_reads_the_certificate_and_needs_no_password(tmp_path):
    project = Project(tmp_path, "warren", "dev", {"warren:external": {"far": BY_CERTIFICATE}})
    secrets = read_secrets(project, {"WARREN_CERTIFICATE_FAR": PEM}, needed=True)
    assert secrets == {"warren:external-far.pem": PEM}


@pytest.mark.parametrize(
    ("values", "text"),
    [
        (stack({"user": "u"}), "far.uri: missing"),
        (stack({"uri": DEPOT[0]}), "far.user: missing"),
        (stack(BY_PASSWORD | {"uris": DEPOT}), "far.uris: takes the place of uri"),
        (stack({"uris": [DEPOT[0], "amqp://b"], "user": "u"}), "far.uris: mixes"),
        (stack(BY_CERTIFICATE | {"uri": "amqp://b"}), "client_certificate: has no effect"),
        (stack(BY_PASSWORD | {"sasl": "anonymous"}), "far.sasl: has no effect"),
        (stack(BY_CERTIFICATE | {"client_certificate": PEM}), "--secret warren:external-far.pem"),
        (stack(BY_CERTIFICATE) | {"migration": {"from": "far"}}, "far.user: missing; `warren mig"),
        (stack(BY_PASSWORD, shovels={"s": FETCH | {"properties": {"to": "x"}}}), "only for a dest"),
        (stack(BY_PASSWORD, shovels={"s": TO_BUS | {"properties": {"x": "x"}}}), "can't set it"),
        (stack(BY_PASSWORD, shovels={"s": FETCH | {"reconnect_delay": "0s"}}), "never reconnect"),
    ],
)
def test_keys_that_do_not_fit_together_are_refused(values, text):
    lines = "\n".join(collect_errors(values))
    assert text in lines
    assert "hunter" not in lines


def test_an_image_before_4_3_6_is_warned_of_for_hosted_brokers():
    values = read_sample("hosted-brokers")
    assert [text.partition(" refuse a wildcard")[0] for text in warn(values)] == [
        f"external.{name}.uri: brokers with the image rabbitmq:4.3.5-management"
        for name in ("hosted", "bus")
    ]
    for image in ("rabbitmq:4.3.6-management", "rabbitmq:4.3-management"):
        values["broker"]["image"] = image
        assert warn(values) == []


@pytest.mark.parametrize(
    ("values", "text"),
    [
        (stack(BY_PASSWORD, shovels={"s": TO_BUS}), "s.properties: has no effect"),
        (stack({"uris": DEPOT, "user": "u"}, shovels={"s": FETCH}), "only connects to the first"),
        (stack(BY_CERTIFICATE, OLDER, shovels={"s": FETCH}), "log in anonymously"),
    ],
)
def test_what_rabbitmq_ignores_by_amqp_1_0_is_warned_of(values, text):
    assert text in "\n".join(warn(values))


def test_the_agents_report_when_a_client_certificate_ends():
    values = stack(BY_CERTIFICATE, upstreams={"u": {"external": "far"}})
    files = (
        run(values, {"warren:external-far.pem": PEM})
        .find_one("ConfigMap", "east-warden-orders")
        .inputs["data"]
    )
    watched = parse_json_document(files["orders.json"])["certificates"]
    assert {"name": "external far", "file": FILE} in watched
