"""A setting that is only passed on may be an Output. The clouds' own are in `clouds/test_outputs.py`."""

import json
from functools import cache

import pulumi
import pytest
from pulumi_kubernetes import Provider
from pulumi_kubernetes.core.v1 import Secret

import warren.components as mq
from tests.support.certificates import CA
from tests.support.cloud_regions import OPERATORS
from tests.support.recorder import record
from warren import testing
from warren.components.shared.pending import Pending

later = pulumi.Output.from_input
ROLE = "arn:aws:iam::123456789012:role/own"
CLIENT_ID = "00000000-0000-4000-8000-000000000007"
WORKSPACE = "https://aps-workspaces.us-east-1.amazonaws.com/workspaces/ws-1/api/v1/remote_write"


def describe_broker(wrap):
    return {
        "image": wrap("registry.example.com/rabbitmq:4.3.5"),
        "image_pull_secrets": [wrap("pull")],
        "certificate": {"secret_name": wrap("own-tls"), "issuer": {"name": wrap("acme")}},
        "client_ca": {"secret_name": wrap("clients")},
        "placement": {"node_selector": {"pool": wrap("mq")}, "priority_class": wrap("high")},
        "pods": {
            "annotations": {"example.com/role": wrap(ROLE)},
            "labels": {"team": wrap("shop")},
            "env": {
                "RABBITMQ_MAX_OPEN_FILES": wrap("65536"),
                "PROXY": {"secret_name": wrap("proxy"), "key": "url"},
                "SITE": {"config_map": wrap("site"), "key": "name"},
            },
        },
    }


def make_cluster(wrap):
    management = {
        "host": wrap("ui.example.com"),
        "tls_secret": wrap("ui"),
        "annotations": {"example.com/certificate": wrap("arn")},
        "allowed_sources": wrap(["10.1.0.1"]),
    }
    sources = [wrap("10.0.0.1")]
    east = mq.RabbitMQCluster(
        "east", allowed_sources=sources, management=management, **describe_broker(wrap)
    )
    mq.VirtualHost("shop", clusters=[east], queues={"work": {}})
    mq.Monitoring("east", cluster=east, kind="operator", labels={"release": wrap("ours")})
    pulumi.export("reference", east.reference["cluster"])


def make_estate(wrap):
    s3 = {"bucket": wrap("shop-backups"), "role_arn": wrap(ROLE), "secret_name": wrap("keys")}
    azure = {"account": wrap("shop"), "container": wrap("backups"), "client_id": wrap(CLIENT_ID)}
    storage = {
        "east": {"s3": s3 | {"endpoint": "https://s3.example.com", "ca": wrap(CA)}},
        "west": {"azure": azure},
        "asia": {"gcs": {"bucket": wrap("asia"), "service_account": wrap("mq@example.com")}},
    }
    estate = mq.Estate(
        "shop",
        domain="mq.example.com",
        regions={name: {"cloud": "existing", "context": name} for name in storage},
        broker={"service": {"allowed_sources": [OPERATORS]}, **describe_broker(wrap)},
        dr={"primary": "east", "standby": ["west"], "shape": "active-passive", "replicate": "queues"},
        backup={
            "to": storage.pop("east"),
            "regions": storage,
            "definitions_only": ["asia"],
            "image": wrap("registry.example.com/restic:0.18.1"),
        },
        backup_password="of the backups",
        naming={
            "cloud": "coredns",
            "image": wrap("registry.example.com/coredns:1.12.0"),
            "image_pull_secrets": [wrap("pull")],
            "service": {"annotations": {"a": wrap("b")}, "allowed_sources": wrap(["10.2.0.0/16"])},
        },
        monitoring={
            "kind": "own",
            "prometheus": {
                "image": wrap("registry.example.com/prometheus:v3.5.3"),
                "remote_write": [{"url": WORKSPACE, "sigv4": {"role_arn": wrap(ROLE)}}],
            },
            "alertmanager": {"image": wrap("registry.example.com/alertmanager:v0.28.1")},
            "image_pull_secrets": [wrap("pull")],
        },
    )  # fmt: skip
    pulumi.export("reference", estate.reference["east"]["cluster"])


each_program = pytest.mark.parametrize("make", [make_cluster, make_estate])


def list_inputs(stack):
    return {(item.type, item.name): item.inputs for item in stack.resources}


@cache
def run_plain(make):
    return testing.run_program(lambda: make(lambda value: value))


@each_program
def test_outputs_give_the_resources_and_the_reference_of_plain_values(make):
    stack, plain = testing.run_program(lambda: make(later)), run_plain(make)
    found, expected = list_inputs(stack), list_inputs(plain)
    assert [key for key in found | expected if found.get(key) != expected.get(key)] == []
    assert stack.outputs == plain.outputs


@each_program
def test_a_preview_of_unknown_values_has_every_resource_and_no_dummy(make, monkeypatch):
    dummies, create = set(), Pending.__new__
    monkeypatch.setattr(
        Pending, "__new__", lambda cls, text, *more: dummies.add(text) or create(cls, text, *more)
    )
    stack = testing.run_program(lambda: make(lambda _: later(pulumi.UNKNOWN)), preview=True)
    text = json.dumps([item.inputs for item in stack.resources])
    assert [item for item in dummies if item in text and ("output" in item or "240." in item)] == []
    assert list_inputs(stack).keys() == list_inputs(run_plain(make)).keys()
    brokers = stack.find("StatefulSet")[0].inputs["spec"]
    assert brokers["replicas"] == 3
    assert brokers["template"]["spec"]["containers"][0]["image"] == testing.UNKNOWN


def test_an_unknown_image_leaves_the_definitions_of_a_vhost_known():
    def program():
        east = mq.RabbitMQCluster("east", allowed_sources=[OPERATORS], image=later(pulumi.UNKNOWN))
        mq.VirtualHost("shop", clusters=[east], queues={"work": {}})

    secret = testing.run_program(program, preview=True).find_one("Secret", "shop-east").inputs
    assert secret["metadata"]["namespace"] == "rabbitmq"
    assert "work" in secret["stringData"]["definitions.json"]


def test_brokers_do_not_depend_on_a_secret_whose_replacement_would_delete_them():
    def program():
        opts = pulumi.ResourceOptions(provider=Provider("east"))
        name = Secret("own-tls", opts=opts).metadata.name
        mq.RabbitMQCluster(
            "east", allowed_sources=[OPERATORS], certificate={"secret_name": name}, opts=opts
        )

    recording = record(program)
    brokers = recording.find_one("StatefulSet")
    assert '"own-tls"' in json.dumps(brokers.inputs)
    assert recording.find_one("Secret", "own-tls").urn not in brokers.depends_on


def test_an_image_of_another_series_is_refused_once_it_is_known():
    def program():
        mq.RabbitMQCluster("east", allowed_sources=[OPERATORS], image=later("rabbitmq:4.2.1"))

    with pytest.raises(mq.ArgumentError, match=r"but the image is RabbitMQ 4\.2"):
        testing.run_program(program)
