"""The programs of examples/components and examples/own-program, as a preview and as an update."""

import functools
import json
import runpy
from pathlib import Path

import pulumi
import pulumi_kubernetes as kubernetes
import pytest

from tests.support.example_programs import CONFIG, NETWORK, list_examples, run_example
from warren import testing
from warren.components import RabbitMQCluster, aws, azure, gcp

EXAMPLES = Path(__file__).parents[3] / "examples"
FOLDER = EXAMPLES / "components"
PROGRAMS = list_examples(FOLDER)
NEEDING_LOGIN = ("kubernetes:", "aws:", "azure-native:", "gcp:")


@functools.cache
def run(name, *, preview=False):
    return run_example(FOLDER / f"{name}.py", preview=preview)


def list_names(stack, cluster, section):
    return sorted(item["name"] for item in stack.read_definitions(cluster)[section])


@pytest.mark.parametrize("file", PROGRAMS, ids=lambda file: file.stem)
def test_a_preview_has_the_resources_of_the_update(file):
    preview, update = (
        sorted(
            (item.type, item.name, item.provider)
            for item in run(file.stem, preview=known).resources
        )
        for known in (True, False)
    )
    assert preview == update


@pytest.mark.parametrize("file", PROGRAMS, ids=lambda file: file.stem)
def test_no_resource_goes_to_the_ambient_login(file):
    # These examples leave the clouds to the stack's default providers.
    packages = "kubernetes:" if file.stem in ("application", "three_clouds") else NEEDING_LOGIN
    owned = [item for item in run(file.stem).resources if item.type.startswith(packages)]
    assert owned
    assert [item.name for item in owned if not item.provider] == []


@pytest.mark.parametrize("file", PROGRAMS, ids=lambda file: file.stem)
def test_no_dummy_for_an_output_reaches_a_resource(file):
    text = json.dumps([item.inputs for item in run(file.stem).resources])
    assert [
        word for word in ("240.0.", ".invalid", "output-", testing.UNKNOWN) if word in text
    ] == []


def test_each_end_of_a_link_gets_its_part():
    stack = run("links")
    assert "east" in list_names(stack, "west", "parameters")
    assert "warren.shovel.west.billing" in list_names(stack, "east", "parameters")
    for source, target in (("east", "west"), ("west", "east")):
        (user,) = [name for name in list_names(stack, source, "users") if name.startswith("link:")]
        assert user.startswith(f"link:{source}.{target}:")
        (patch,) = [item for item in stack.find("SecretPatch") if item.provider == target]
        uri = json.dumps(stack.read_definitions(target)["parameters"])
        assert all(f"/etc/rabbitmq-links/{file}" in uri for file in patch.inputs["data"])


def test_a_deployment_gets_the_password_that_was_given():
    stack = run("application")
    assert (
        stack.find_one("Secret", "rabbitmq").inputs["stringData"]["password"] == CONFIG["password"]
    )
    assert CONFIG["password"] not in json.dumps(stack.read_definitions("east"))
    brokers = stack.find_one("StatefulSet").inputs["spec"]
    assert brokers["volumeClaimTemplates"][0]["spec"]["storageClassName"] == "fast"


def test_monitoring_knows_the_queues_and_links_of_other_components():
    stack = run("dns_and_monitoring")
    files = {
        name: text
        for item in stack.find("ConfigMap")
        if item.name.startswith("west-prometheus")
        for name, text in item.inputs["data"].items()
    }
    assert "orders.work" in files["prometheus.yaml"].replace("\\", "")
    assert "east.west:shop" in files["rules.yaml"]
    assert stack.outputs["prometheus"] == "https://warren-prometheus.rabbitmq.svc:9090"


def test_name_servers_have_a_record_for_each_cluster():
    stack = run("dns_and_monitoring")
    zone = json.dumps(stack.find_one("ConfigMap", "names-west-names-zone").inputs["data"])
    for cluster in ("east", "west"):
        assert testing.Mocks.make_address("kubernetes:core/v1:Service", f"{cluster}-amqps") in zone
    assert len(stack.outputs["name_servers"]) == 2


def test_two_estates_share_no_name():
    stack = run("estate")
    brokers = stack.find("StatefulSet")
    assert [item.name for item in brokers] == [
        f"{estate}-{region}" for estate in ("orders", "payments") for region in ("east", "west")
    ]
    keys = [(item.type, item.name) for item in stack.resources]
    assert sorted({key for key in keys if keys.count(key) > 1}) == []
    assert len({item.inputs["name"] for item in stack.find("aws:eks/cluster:Cluster")}) == 4


def test_protect_covers_the_brokers_and_lets_updates_run():
    stack = run("estate")
    for type_ in ("StatefulSet", "Namespace", "RandomPassword", "aws:eks/cluster:Cluster"):
        assert {item.protect for item in stack.find(type_)} == {True}, type_
    assert {item.protect for item in (*stack.find("Job"), *stack.find("LocallySignedCert"))} == {
        False
    }


def test_an_estate_uses_the_callers_provider_zone_subnets_and_ranges():
    stack = run("estate")
    assert {item.provider for item in stack.resources if item.type.startswith("aws:")} == {
        "platform"
    }
    assert {item.inputs["zoneId"] for item in stack.find("Record")} == {"ZORDERS", "ZPAYMENTS"}
    cluster = stack.find_one("aws:eks/cluster:Cluster", "orders-west").inputs
    assert cluster["vpcConfig"]["subnetIds"] == NETWORK["us-west-2"]["private_subnets"]
    ranges = stack.find_one("Service", "orders-west-amqps").inputs["spec"][
        "loadBalancerSourceRanges"
    ]
    assert {*NETWORK["offices"], *NETWORK["us-east-2"]["egress"]} <= set(ranges)


def test_a_teams_stack_has_nothing_of_the_platforms():
    stack = run("team_stack")
    assert not stack.find("StatefulSet")
    document = json.loads(
        stack.find_one("Secret", "billing-west").inputs["stringData"]["definitions.json"]
    )
    assert [user["name"] for user in document["users"]] == ["clerk"]
    assert document["owner"]["id"] == "project/test/vhost/billing"
    assert stack.find_one("Job", "billing-west").provider == "west"
    assert "@amqp.mq.example.com:5671/billing" in stack.outputs["credentials"]["global-uri"]


def test_the_example_of_a_unit_test_passes():
    runpy.run_path(str(FOLDER / "test_links.py"))["test_west_federates_the_orders_of_east"]()


@pytest.mark.parametrize("preview", [True, False], ids=["preview", "update"])
def test_own_program_gives_its_worker_credentials(preview):
    stack = testing.run_program(
        EXAMPLES / "own-program" / "__main__.py", preview=preview, config=CONFIG
    )
    assert stack.find_one("Deployment", "worker").provider == "west"
    data = stack.find_one("Secret", "worker").inputs["stringData"]
    assert data == testing.UNKNOWN if preview else data["uri"].startswith("amqps://worker:")


class PassThrough(pulumi.runtime.Mocks):
    """The mocks of Pulumi's guide to unit tests."""

    def new_resource(self, args):
        return f"{args.name}_id", args.inputs

    def call(self, args):
        return {}, []


@pytest.mark.parametrize("name", ["links", "platform_stack"])
def test_mocks_that_only_hand_inputs_back_do_not_crash(name):
    stack = testing.run_program(FOLDER / f"{name}.py", mocks=PassThrough())
    assert len(stack.find("StatefulSet")) == 2


@pytest.mark.parametrize(
    ("cloud", "arguments", "check", "path"),
    [
        (aws, {}, "HealthCheck", ["port"]),
        (azure, {"checker_ranges": ["10.9.0.0/24"]}, "Profile", ["monitorConfig", "port"]),
        (gcp, {"checker_ranges": ["10.9.0.0/24"]}, "HealthCheck", ["tcpHealthCheck", "port"]),
    ],
    ids=["aws", "azure", "gcp"],
)
def test_a_clouds_dns_checks_the_amqps_port_by_the_default_provider(cloud, arguments, check, path):
    def program():
        clusters = [
            RabbitMQCluster(
                name,
                domain="mq.example.com",
                allowed_sources=["10.0.0.0/8"],
                opts=pulumi.ResourceOptions(provider=kubernetes.Provider(name, context=name)),
            )
            for name in ("east", "west")
        ]
        pulumi.export("name", cloud.Dns("names", clusters=clusters, **arguments).name)

    stack = testing.run_program(program)
    assert stack.outputs["name"] == "amqp.mq.example.com"
    assert {functools.reduce(dict.get, path, item.inputs) for item in stack.find(check)} == {5671}
    providers = {item.type for item in stack.resources if item.type.startswith("pulumi:providers:")}
    assert providers == {"pulumi:providers:kubernetes"}


def test_the_laptops_program_needs_one_node_and_no_load_balancer():
    config = {"east": "172.18.0.2", "west": "172.18.0.3"}
    stack = testing.run_program(EXAMPLES / "laptop" / "__main__.py", config=config)
    assert [item.inputs["spec"]["replicas"] for item in stack.find("StatefulSet")] == [1, 1]
    assert "LoadBalancer" not in [item.inputs["spec"].get("type") for item in stack.find("Service")]
