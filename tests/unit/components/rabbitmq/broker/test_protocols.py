"""MQTT, STOMP and streams: by TLS only, on ports that Services, policies and clients know."""

from __future__ import annotations

import json
from typing import Any

import pytest

from tests.support.dev_values import dev_with_changes
from tests.support.recorder import Recording, record
from warren.components.program import build
from warren.components.rabbitmq.broker.configuration import (
    render_config_files,
    render_rabbitmq_conf,
)
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.settings import parse
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.rabbitmq.releases import load_releases
from warren.components.settings.values import parse_major_minor
from warren.components.shared.client_settings import (
    ClientOutputs,
    Endpoint,
    build_client_document,
    parse_client_document,
)
from warren.components.shared.stack_outputs import parse_client_outputs, serialize_outputs

ALL = ["rabbitmq_web_mqtt", "rabbitmq_web_stomp", "rabbitmq_stream"]


def conf(version: str = "4.3", *, fenced: bool = False, **settings: Any) -> dict[str, str]:
    image = f"rabbitmq:{version}-management"
    broker = Broker.model_validate({"plugins": ALL, "image": image, "version": version, **settings})
    text = render_rabbitmq_conf(broker, BrokerNames("rabbitmq"), "c", fenced=fenced)
    return dict(line.split(" = ", 1) for line in text.splitlines())


@pytest.mark.parametrize("version", ["4.0", "4.3"])
def test_each_protocol_has_a_tls_listener_and_no_other(version: str) -> None:
    keys = conf(version)
    for name, port in {"mqtt": "8883", "stomp": "61614", "stream": "5551"}.items():
        assert keys[f"{name}.listeners.tcp"] == "none"
        assert keys[f"{name}.listeners.ssl.default"] == port
    for name, port in {"web_mqtt": "15676", "web_stomp": "15673"}.items():
        assert (keys[f"{name}.tcp.listener"], keys[f"{name}.ssl.port"]) == ("none", port)
        assert keys[f"{name}.ssl.keyfile"] == keys["ssl_options.keyfile"]
    assert keys["mqtt.allow_anonymous"] == "false"
    (release,) = [
        found for found in load_releases() if found.version[:2] == parse_major_minor(version)
    ]
    assert [key for key in keys if release.find_key(key) is None] == []


def test_mqtt_packet_size_is_capped_by_max_message_size() -> None:
    """Its plugin would not start."""
    size = {"max_message_size": 4096}
    assert conf(configuration=size)["mqtt.max_packet_size_authenticated"] == "4096"


def test_keys_of_mqtt_may_be_set() -> None:
    own = {"mqtt.allow_anonymous": False, "mqtt.exchange": "amq.topic", "mqtt.vhost": "shop"}
    found = conf(configuration={"additional": own})
    assert (found["mqtt.allow_anonymous"], found["mqtt.vhost"]) == ("false", "shop")


def test_a_fenced_broker_starts_closed_to_each_protocol() -> None:
    gates = {"connection_max", "mqtt.max_connections", "stream.max_connections"}
    found = conf(fenced=True, plugins=["rabbitmq_mqtt", "rabbitmq_stream"])
    assert {key for key, value in found.items() if value == "0"} == gates
    assert not gates & conf().keys()


@pytest.fixture(scope="module")
def recording() -> Recording:
    settings = parse(
        dev_with_changes("broker/plugins", ["rabbitmq_mqtt", "rabbitmq_stream"]), "dev"
    )
    return record(lambda: build(settings))


def test_services_and_policies_let_clients_in(recording: Recording) -> None:
    for service in ("east-client", "east-amqps"):
        found = recording.find_one("Service", service).inputs["spec"]["ports"]
        ports = {item["name"]: (item["port"], item["targetPort"]) for item in found}
        assert ports.items() >= {"mqtts": (8883, 8883), "streams": (5551, 5551)}.items()
    rules = recording.find_one("NetworkPolicy", "east-brokers").inputs["spec"]["ingress"]
    open_to_clients = [
        {port["port"] for port in rule["ports"]}
        for rule in rules
        if any("ipBlock" in peer for peer in rule["from"])
    ]
    assert open_to_clients == [{5671, 8883, 5551}]


def endpoint(host: str, **protocols: int) -> Endpoint[str]:
    return Endpoint(host, 5671, "east.rabbit.lab", 30, protocols or None)


def test_client_settings_have_port_uri_and_username_per_protocol() -> None:
    here = endpoint("10.0.0.1", mqtts=8883, streams=5551)
    client = ClientOutputs[str](here, {"east": here, "west": endpoint("::1")}, {"app": ["a/b"]})
    exported = json.loads(json.dumps(serialize_outputs(client)))
    exported["global"]["protocols"]["mqtts"] = 8883.0  # as Pulumi has numbers
    found = build_client_document(parse_client_outputs(exported), "app", "p@", "ca")
    assert found["protocols"] == {
        "mqtts": {
            "port": 8883,
            "username": "a/b:app",
            "uri": "mqtts://a%2Fb%3Aapp:p%40@10.0.0.1:8883",
        },
        "streams": {
            "port": 5551,
            "username": "app",
            "uri": "rabbitmq-stream+tls://app:p%40@10.0.0.1:5551/a%2Fb",
        },
    }
    back = parse_client_document(found)
    assert (back.global_, back.regions) == (client.global_, client.regions)
    # Nothing is said where there is none, as before.
    assert "protocols" not in found["regions"]["west"]
    assert "protocols" not in exported["regions"]["west"]


def test_only_mqtt_changes_the_default_queue_type_of_the_node() -> None:
    assert conf(plugins=["rabbitmq_stomp"])["default_queue_type"] == "quorum"
    assert conf(plugins=["rabbitmq_web_mqtt"])["default_queue_type"] == "classic"


@pytest.mark.parametrize("kind", ["classic", "quorum"])
def test_a_stack_keeps_its_own_queue_type_for_mqtt_sessions(kind: str) -> None:
    additional = {"mqtt.durable_queue_type": kind}
    assert conf(configuration={"additional": additional})["mqtt.durable_queue_type"] == kind


@pytest.mark.parametrize(
    ("settings", "is_shared"),
    [
        ({"plugins": ["rabbitmq_stomp"]}, False),
        ({"plugins": ["rabbitmq_web_mqtt"]}, True),
        ({"plugins": ["rabbitmq_mqtt"], "image": "rabbitmq:4.0.9", "version": "4.0"}, True),
        (
            {
                "plugins": ["rabbitmq_mqtt"],
                "configuration": {"additional": {"mqtt.retained_message_store": "my_store"}},
            },
            False,
        ),
    ],
    ids=["no MQTT", "websockets", "4.0", "the stack's own store"],
)
def test_brokers_with_mqtt_share_retained_messages(
    settings: dict[str, Any], is_shared: bool
) -> None:
    files = render_config_files(Broker.model_validate(settings), BrokerNames("rabbitmq"), "c")
    assert ("warren_broker_retained:start()" in files["preload.eval"]) == is_shared
    # A broker that starts without the module would have no MQTT.
    assert "warren_broker_retained" not in files["rabbitmq.conf"]
