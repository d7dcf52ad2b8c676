"""The components for every Pulumi language: the schema has types, and the plugin answers as Pulumi asks."""

from __future__ import annotations

import asyncio
import json
import subprocess
import sys
from collections.abc import Iterator

import grpc
import pulumi
import pytest
from pulumi.runtime.proto import provider_pb2, provider_pb2_grpc
from pydantic.alias_generators import to_camel, to_snake

from provider.construct import ComponentProvider
from provider.public_classes import CLASSES, import_component, name_type_token
from tests.support.paths import ROOT
from tests.support.patience import PATIENCE
from warren import testing
from warren.components.settings.models.stack import Settings
from warren.components.shared import sdk_internals

SCHEMA = json.loads((ROOT / "provider" / "schema.json").read_text("utf-8"))
ESTATE = "warren:index:Estate"
OPEN = {"allowedSources": ["10.0.0.0/8"]}


@pytest.fixture(autouse=True)
def forget_estates(monkeypatch):
    monkeypatch.setattr("provider.estate._unprefixed", {})


def list_references(value):
    if isinstance(value, dict):
        yield from [value["$ref"]] if "$ref" in value else ()
        for item in value.values():
            yield from list_references(item)
    elif isinstance(value, list):
        for item in value:
            yield from list_references(item)


def test_no_input_is_untyped():
    todo = [
        reference
        for one in SCHEMA["resources"].values()
        for reference in list_references(one["inputProperties"])
    ]
    seen = set()
    while todo:
        if (reference := todo.pop()) not in seen:
            seen.add(reference)
            assert reference.startswith("#/"), reference
            _, section, token = reference.split("/", 2)
            todo += list_references(SCHEMA[section][token]) if section == "types" else ()
    assert len(seen) > 50


@pytest.mark.parametrize("name", CLASSES)
def test_every_argument_of_a_class_is_in_the_schema_and_described(name):
    resource = SCHEMA["resources"][name_type_token(name)]
    # What the plugin makes of each name has to be the argument again.
    assert {to_snake(key) for key in resource["inputProperties"]} >= set(
        import_component(name)._ARGUMENTS.model_fields
    )
    described = {**resource["inputProperties"], **resource["properties"]}
    assert [key for key, one in described.items() if not one["description"]] == []


def test_the_estate_keeps_the_arguments_and_outputs_of_its_releases():
    resource = SCHEMA["resources"][ESTATE]
    secrets = {
        "passwords",
        "receivers",
        "logins",
        "externalPasswords",
        "externalCertificates",
        "backupPassword",
    }
    assert set(resource["inputProperties"]) >= {*map(to_camel, Settings.model_fields), *secrets} - {
        "lab"
    }
    assert set(resource["requiredInputs"]) == {"domain", "regions", "dr"}
    assert set(resource["properties"]) >= {"ca", "links", "names", "regions", "users"}


def run(*calls, preview=False):
    """Constructs one component after another, and those of a list at once.

    `${name}` in an argument stands for an earlier one's URN.
    """
    provider, urns = ComponentProvider(), {}

    def insert_urns(value):
        if isinstance(value, list):
            return [insert_urns(item) for item in value]
        return (
            pulumi.Output.from_input(urns[value])
            if isinstance(value, str) and value in urns
            else value
        )

    async def construct(token, name, inputs):
        given = {
            key: insert_urns(value)
            for key, value in (inputs() if callable(inputs) else inputs).items()
        }
        result = provider.construct(name, token, given, pulumi.ResourceOptions())
        urns[f"${{{name}}}"] = await pulumi.Output.from_input(result.urn).future()
        return name, result.state

    async def construct_all():
        state = {}
        for call in calls:
            together = call if isinstance(call, list) else [call]
            state.update(await asyncio.gather(*(construct(*one) for one in together)))
        return state

    return testing.run_program(lambda: pulumi.export("all", construct_all()), preview=preview)


def describe_estate(**changes):
    return {
        "domain": "mq.example.com",
        "broker": {"replicas": 3.0, "service": {"allowed_sources": ["10.0.0.0/8"]}},
        "regions": {name: {"cloud": "existing", "context": name} for name in ("east", "west")},
        "dr": {"primary": "east"},
        **changes,
    }


def test_an_estate_keeps_its_resources_names_and_outputs():
    zone = {"cloud": "aws", "account": "123456789012", "record": "mq"}
    stack = run((ESTATE, "messaging", describe_estate(naming=zone)))
    assert [item.name for item in stack.find("warren:region:Region")] == ["east", "west"]
    assert stack.find_one(ESTATE).name == stack.find_one("warren:estate:Estate").name == "messaging"
    outputs = stack.outputs["all"]["messaging"]
    assert outputs["ca"] == "certPem of ca"
    assert outputs["names"] == {"global": "mq.mq.example.com", "name_servers": ["ns1.test"]}
    assert outputs["regions"]["east"]["port"] == 5671
    assert outputs["users"]["producer"].startswith("password-of-")


def test_a_second_estate_needs_a_prefix():
    first = (ESTATE, "messaging", describe_estate())
    with pytest.raises(pulumi.RunError, match="'other' is a second estate besides 'messaging'"):
        run(first, (ESTATE, "other", describe_estate()), preview=True)
    other = describe_estate(prefixed=True, namespace="other")
    stack = run(first, (ESTATE, "other", other), preview=True)
    assert len({item.name for item in stack.find("StatefulSet")}) == 4


def test_wrong_settings_are_named_by_their_key():
    with pytest.raises(pulumi.RunError, match=r"dr\.primary.*mars"):
        run((ESTATE, "messaging", describe_estate(dr={"primary": "mars"})))


def test_an_empty_passphrase_stops_production(monkeypatch):
    monkeypatch.setenv("PULUMI_CONFIG_PASSPHRASE", "")
    with pytest.raises(pulumi.RunError, match="would not be encrypted"):
        run((ESTATE, "messaging", describe_estate(production=True)))


def test_an_argument_that_the_engine_has_wrapped_whole_is_taken_apart():
    def describe():
        users = {"legacy": {"role": "producer", "password": "given"}}
        given = describe_estate(topology={"users": users})
        regions = pulumi.Output.from_input(given["regions"])
        return given | {"regions": regions, "passwords": pulumi.Output.secret({"legacy": "of old"})}

    stack = run((ESTATE, "messaging", describe))
    assert stack.find_one("Secret", "east-user-legacy").inputs["stringData"]["password"] == "of old"


def run_links(*ends, **topology):
    """Constructs two clusters and a vhost, and then all federation links at once."""
    vhost = {
        "clusters": ["${east}", "${west}"],
        "exchanges": {"orders": {"type": "topic"}},
        "queues": {"work": {"arguments": {"x-max-length": 5.0}}},
        **topology,
    }
    link = {"vhost": "${shop}", "exchanges": "^orders$"}
    return run(
        ("warren:index:CertificateAuthority", "ca", {}),
        *(
            (
                "warren:index:RabbitMQCluster",
                name,
                {"authority": "${ca}", "namespace": name, **OPEN},
            )
            for name in ("east", "west")
        ),
        ("warren:index:VirtualHost", "shop", vhost),
        [
            (
                "warren:index:FederationLink",
                f"from-{source}",
                link | {"source": f"${{{source}}}", "target": f"${{{target}}}"},
            )
            for source, target in ends
        ],
    )


def test_components_find_each_other_by_their_urns():
    west = run_links(("east", "west")).read_definitions("west")
    assert "east" in [parameter["name"] for parameter in west["parameters"]]
    assert '"x-max-length": 5,' in json.dumps(west["queues"])


def test_links_that_are_requested_at_once_keep_their_own_arguments(monkeypatch):
    def wait_for_engine():
        sdk_internals.wait_for(asyncio.sleep(0))

    monkeypatch.setattr("warren.components.state.identity.read_state_once", wait_for_engine)
    ends = [("east", "west"), ("west", "east")]
    stack = run_links(*ends)
    for source, target in ends:
        assert source in [one["name"] for one in stack.read_definitions(target)["parameters"]]


def test_the_order_in_which_keys_and_links_arrive_changes_no_resource():
    def list_inputs(order):
        ends = order([("east", "west"), ("west", "east")])
        stack = run_links(*ends, queues={name: {} for name in order(["invoices", "work"])})
        return {(item.type, item.name): item.inputs for item in stack.resources}

    assert list_inputs(reversed) == list_inputs(sorted)


@pytest.fixture
def plugin() -> Iterator[grpc.Channel]:
    """The plugin's own process, started as Pulumi starts it."""
    process = subprocess.Popen(
        [sys.executable, str(ROOT / "provider"), "127.0.0.1:1"],
        stdout=subprocess.PIPE,
        cwd=ROOT / "provider",
        text=True,
    )
    try:
        assert process.stdout
        port = int(process.stdout.readline())
        with grpc.insecure_channel(f"127.0.0.1:{port}") as channel:
            yield channel
    finally:
        process.terminate()
        process.wait(10)


def test_plugin_serves_its_schema(plugin: grpc.Channel) -> None:
    stub = provider_pb2_grpc.ResourceProviderStub(plugin)
    answer = stub.GetSchema(provider_pb2.GetSchemaRequest(version=0), timeout=PATIENCE)
    assert json.loads(answer.schema) == SCHEMA
