"""Of the samples, an import leaves out only what RabbitMQ 4 has no use for; the rest reaches the brokers."""

import json

import pytest

from tests.support.recorder import record
from tests.unit.warren.setup.importing.command import FILES
from tests.unit.warren.setup.importing.conversion import QUEUE, TARGET, converted
from warren.components.link_definitions.external import add_external_definitions
from warren.components.program import build
from warren.components.rabbitmq.broker import names
from warren.components.roles.agent import agent
from warren.components.settings import parse
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.broker.placement import PREFERRED, REQUIRED, ZONE
from warren.components.settings.models.broker.service import OWN_PORTS
from warren.components.settings.rules.warnings import list_warnings
from warren.components.shared import document_compression as packing
from warren.components.topology import LinkDefinitions
from warren.setup.importing import files
from warren.setup.importing.convert import convert_to_stack
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource

LEFT_OUT = {
    "definitions-3.13.json": {
        "policy 'ha' in vhost 'shop'",  # no mirrored queues
        "global parameter 'cluster_name'",  # each cluster has its own
        "user 'guest'",  # refused from other hosts
        "user 'idle'",  # refused without permissions
    },
    "operator.yaml": {"Secret 'tls'"},  # Kubernetes' object
}


def imported(*paths):
    source, notes = ImportSource(), Notes()
    for path in paths:
        files.read_file(path, source, notes)
    return convert_to_stack(source, TARGET, "dev", notes).values, notes


def left_out(notes):
    return {note.what for note in notes.entries if note.kind == "left out"}


@pytest.mark.parametrize("file", sorted(FILES.iterdir()), ids=lambda file: file.name)
def test_import_leaves_out_only_the_expected_items(file):
    assert left_out(imported(file)[1]) == LEFT_OUT.get(file.name, set())


@pytest.fixture(scope="module")
def built():
    values, _ = imported(FILES / "chart-values.yaml", FILES / "operator.yaml")
    del values["topology"]["users"]["shop"]["password"]
    with pytest.MonkeyPatch.context() as patch:
        for module in (packing, agent):
            patch.setattr(module, "MAX_OBJECT_BYTES", 1000)
        return record(lambda: build(parse(values, "dev")))


def pod(built):
    return built.find_one("StatefulSet", "east").inputs["spec"]["template"]["spec"]


def test_scheduling_rules_select_the_new_brokers(built):
    brokers = built.find_one("StatefulSet", "east").inputs["spec"]["selector"]
    affinity, (spread,) = pod(built)["affinity"], pod(built)["topologySpreadConstraints"]
    assert (spread["topologyKey"], spread["maxSkew"], spread["labelSelector"]) == (ZONE, 2, brokers)
    (others,), (own,) = (affinity["podAntiAffinity"][key] for key in (REQUIRED, PREFERRED))
    assert others["labelSelector"] == {"matchLabels": {"data_store": "kafka"}}
    assert own["podAffinityTerm"]["labelSelector"] == brokers
    assert affinity["nodeAffinity"][REQUIRED]["nodeSelectorTerms"] == [
        {"matchExpressions": [{"key": "pool", "operator": "In", "values": ["mq"]}]}
    ]


def test_extra_ports_and_ingress_are_imported(built):
    ports = built.find_one("Service", "east-amqps").inputs["spec"]["ports"]
    assert [(x["port"], x["targetPort"]) for x in ports[2:]] == [
        (8883, 8883),
        (443, 8883),
        (7000, 7000),
    ]
    clients = built.find_one("NetworkPolicy", "east-brokers").inputs["spec"]["ingress"][1]
    assert {8883, 7000} <= {item["port"] for item in clients["ports"]}
    own = built.find_one("Service", "east-client").inputs["spec"]["ports"]
    assert {x["name"]: x["port"] for x in own[:-3]} == OWN_PORTS
    assert [item.inputs["spec"]["tls"] for item in built.find("Ingress")] == [
        [{"hosts": [f"{prefix}rabbit.example.com"], "secretName": "rabbit.example.com-tls"}]
        for prefix in ("", "west-")
    ]


def test_the_client_ca_is_trusted_only_together_with_its_check(built):
    (volume,) = (item for item in pod(built)["volumes"] if item["name"] == "client-ca")
    assert volume["secret"]["secretName"] == "clients"
    config = built.find_one("ConfigMap", "east-config").inputs["data"]
    assert "client-cas.crt" not in config["rabbitmq.conf"]
    assert all(x in config["advanced.config"] for x in ("client-cas.crt", "{verify_fun,"))


def test_a_large_agent_configuration_is_packed_and_gets_memory(built):
    text = built.find_one("ConfigMap", "west-warden-orders").inputs["data"]["orders.json"]
    assert text.startswith("H4sI")  # by which the agent knows it
    assert json.loads(packing.unpacked(text))["region"] == "west"
    assert pod(built)["containers"][1]["resources"]["limits"] == {"memory": "1Gi"}


@pytest.mark.parametrize(
    "port",
    [
        names.EPMD_PORT,
        names.DISTRIBUTION_PORT,
        names.MANAGEMENT_PORT,
        35672,
        35682,  # the first and last port of CLI tools such as rabbitmqctl
        6000,
        6500,  # the first and last port of streams' members
    ],
)
def test_extra_port_to_an_internal_listener_is_refused(port):
    with pytest.raises(ValueError, match="not for clients"):
        Broker.model_validate(
            {"service": {"extra_ports": {"a": {"port": 80, "target_port": port}}}}
        )


def test_an_invalid_ingress_or_rule_is_reported_and_the_rest_stays(tmp_path):
    file = tmp_path / "values.yaml"
    file.write_text(
        "replicaCount: 3\ningress: {enabled: true, hostname: 'a b'}\n"
        "topologySpreadConstraints: [{topologyKey: a, maxSkew: 0}, {topologyKey: b}]"
    )
    values, notes = imported(file)
    assert values["broker"]["placement"] == {"spread": [{"topologyKey": "b"}]}
    assert {"regions.east.management", "broker.placement.spread[0]"} <= left_out(notes)


def test_a_plain_listener_becomes_the_tls_listener():
    settings, report = converted("mqtt.listeners.tcp.default = 1883\nstomp.listeners.tcp = none")
    assert settings.broker.plugins == ["rabbitmq_mqtt"]
    assert "TLS on port 8883 in place of mqtt.listeners.tcp.default = 1883" in report


def test_the_definitions_that_a_configuration_loads_are_read_once(tmp_path):
    conf, export = tmp_path / "rabbitmq.conf", tmp_path / "all.json"
    conf.write_text("management.load_definitions = /etc/rabbitmq/all.json")
    assert left_out(imported(conf)[1]) == {"management.load_definitions"}
    export.write_text(json.dumps({"queues": [QUEUE]}))
    for values, notes in (imported(conf), imported(conf, export)):
        assert (list(values["topology"]["vhosts"]["/"]["queues"]), left_out(notes)) == (
            ["work"],
            set(),
        )


def test_a_plugins_queue_argument_stays_with_a_warning():
    arguments = {"x-message-deduplication": True}
    settings, _ = converted(queues=[QUEUE | {"arguments": arguments}])
    assert settings.topology.vhosts["/"].queues["work"].arguments == arguments
    assert any("x-message-deduplication: has no effect" in text for text in list_warnings(settings))


def test_a_shovel_keeps_amqp_1_0_to_another_broker():
    far = {
        "dest-protocol": "amqp10",
        "dest-address": "in",
        "dest-uri": "amqp://u:p@far/?sasl=plain&hostname=vhost:b",
    }
    near = {"src-protocol": "amqp10", "src-address": "/queues/work", "src-uri": "amqp://localhost"}
    settings, _ = converted(
        queues=[QUEUE], parameters=[{"component": "shovel", "name": "out", "value": near | far}]
    )
    (shovel,) = add_external_definitions(
        LinkDefinitions(), "east", settings, {"far": "p"}
    ).parameters
    assert shovel["value"].items() >= (far | {"src-queue": "work"}).items()
