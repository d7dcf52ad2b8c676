"""The example programs with the real engine on the lab: deployed, used, changed and destroyed."""

import base64
import json
import os
import shutil
import sysconfig
import urllib.parse
import venv

import dns.resolver
import pika
import pytest
import yaml
from pydantic.alias_generators import to_camel

from tests.lab.waiting import poll_until
from tests.pulumi.clouds.stand_ins import start_clouds
from tests.pulumi.conftest import REGIONS, needs_pulumi, needs_root
from tests.pulumi.lab_defaults import BROKER
from tests.pulumi.own_stacks import (
    EXAMPLES,
    OwnStack,
    Site,
    consume,
    name_messages,
    open_channel,
    publish,
)
from tests.support.paths import ROOT
from warren.lab.api import Lab
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.monitoring import MONITORING

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

EXPORT = 'pulumi.export("credentials", shop.user_credentials)\n'
NORTH = """
north = mq.RabbitMQCluster(
    "north", authority=ca, namespace="north", allowed_sources=["10.0.0.0/8"], opts=on_east
)
shop = mq."""
FROM_NORTH = (
    'mq.FederationLink("north", source=north, target=west, vhost=shop, exchanges="^orders$")\n'
)
AS_ESTATE = """
from pulumi_kubernetes import Provider

import warren.components as mq

mq.Estate(
    "estate",
    domain="mq.example.com",
    namespace="{namespace}",
    regions={{name: {{"cloud": "existing"}} for name in ("east", "west")}},
    providers={{name: Provider(name, context=name) for name in ("east", "west")}},
    broker={{"service": {{"allowed_sources": ["10.0.0.0/8"]}}}},
    dr={{"primary": "east", "standby": ["west"], "shape": "active-passive", "replicate": "queues"}},
)
"""
RENAMES = (
    (
        '\nca = mq.CertificateAuthority("ca")',
        "\ndef was(name): return pulumi.ResourceOptions(aliases=[pulumi.Alias(name=name)])"
        '\nca = mq.CertificateAuthority("root", opts=was("ca"))',
    ),
    ('RabbitMQCluster("east"', 'RabbitMQCluster("main"'),
    ("opts=on_east)", 'opts=on_east.merge(was("east")))'),
    ('VirtualHost(\n    "shop",', 'VirtualHost(\n    "store", opts=was("shop"),'),
    ('FederationLink("orders",', 'FederationLink("copies", opts=was("orders"),'),
    ('ShovelLink(\n    "billing",', 'ShovelLink(\n    "bills", opts=was("billing"),'),
)


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    made = Lab(tmp_path_factory.mktemp("lab"))
    try:
        made.up(REGIONS, [DEFAULT_RABBITMQ, MONITORING])
        yield made
    finally:
        made.down()


@pytest.fixture
def site(lab, tmp_path, own_pulumi_home):
    made = Site(tmp_path, lab.kubeconfig)
    yield made
    for context in REGIONS:  # what a failed test has left
        made.kubectl(context, "delete", "namespace", "rabbitmq", "north", "--ignore-not-found")


@pytest.fixture
def clouds(lab, site):
    with start_clouds(lab, site) as started:
        yield started


def carry_messages(users, source, exchange, target, queue):
    bodies = name_messages(f"{exchange} of {source}")
    publish(users[source]["shop"], source, exchange, "key", bodies)
    consume(users[target]["worker"], target, queue, bodies)


def assert_no_namespace(site):
    for context in REGIONS:
        assert site.kubectl(context, "get", "namespace", "rabbitmq", "--ignore-not-found") == ""


def test_links_dns_and_monitoring_are_deployed_changed_and_destroyed(site):
    stack = OwnStack(site, "links")
    stack.write_program("links", more=EXPORT)
    stack.pulumi("preview")
    stack.up()
    users = stack.read_outputs()["credentials"]
    carry_messages(users, "east", "orders", "west", "orders.work")
    carry_messages(users, "west", "billing", "east", "invoices")
    stack.assert_no_difference()

    queue = ('"invoices": {}', '"invoices": {}, "refunds": {"max_length": 77}')
    stack.write_program("links", queue, more=EXPORT)
    assert 'refunds {"max_length": 77}' in stack.pulumi("preview", "--diff")

    # A second source of the same exchange, in another namespace of east's Kubernetes cluster.
    north = [("\nshop = mq.", NORTH), ("[east, west]", "[east, west, north]")]
    stack.write_program("links", queue, *north, more=EXPORT + FROM_NORTH)
    stack.up()
    users = stack.read_outputs()["credentials"]
    assert "refunds" in site.list_names("west", "list_queues", "--vhost", "shop", "name")
    for source in ("north", "east"):
        carry_messages(users, source, "orders", "west", "orders.work")

    # Without north, the shovel and two queues; with a domain.
    stack.write_program("dns_and_monitoring", more=EXPORT)
    assert 'accept_loss=["region/north"]' in stack.up(fails=True)
    accepted = ("authority=ca,", 'authority=ca, accept_loss=["region/north"],')
    stack.write_program("dns_and_monitoring", accepted, more=EXPORT)
    stack.up()
    stack.write_program("dns_and_monitoring", more=EXPORT)
    stack.up()
    outputs = stack.read_outputs()
    users = outputs["credentials"]
    carry_messages(users, "east", "orders", "west", "orders.work")
    assert site.list_names("east", "list_parameters", "--vhost", "shop") == {"limits"}
    assert site.list_names("west", "list_users") == {"admin", "monitoring", "shop", "worker"}
    assert "north" not in json.dumps(
        site.list_objects("west", "list_parameters", "--vhost", "shop")
    )
    resolver = dns.resolver.Resolver(configure=False)
    resolver.nameservers = outputs["name_servers"]
    east = json.loads(users["east"]["shop"]["client.json"])["regions"]["east"]["host"]
    assert [str(item) for item in resolver.resolve("amqp.mq.example.com")] == [east]
    poll_until(
        lambda: query_prometheus(site, "west", 'warren_link_lag_seconds{link="east.west:shop"}')
    )
    stack.assert_no_difference()

    stack.destroy()
    assert_no_namespace(site)


def test_running_clusters_keep_their_messages_through_refactorings(site):
    stack = OwnStack(site, "links")
    stack.write_program("links", more=EXPORT)
    stack.up()
    users = stack.read_outputs()["credentials"]
    bodies = name_messages("order")
    publish(users["east"]["shop"], "east", "orders", "key", bodies)

    def identify_brokers():
        uid = ("get", "pod", "rabbitmq-0", "-o", "jsonpath={.metadata.uid}")
        return [site.kubectl(context, *uid) for context in REGIONS]

    brokers = identify_brokers()
    for namespace in ("rabbitmq", "another"):
        stack.write_text(AS_ESTATE.format(namespace=namespace))
        refusal = stack.up(fails=True)
        assert all(
            f"the brokers of {name} in the namespace rabbitmq" in refusal for name in REGIONS
        )
    assert site.kubectl("east", "get", "namespace", "another", "--ignore-not-found") == ""

    stack.write_program("links", *RENAMES, more=EXPORT)
    stack.up()
    stack.assert_no_difference()
    assert stack.read_outputs()["credentials"] == users

    # No code of warren runs, and no preview stops the update.
    stack.write_text("")
    assert "east-brokers-and-messages" in stack.up(fails=True)
    stack.write_program("links", *RENAMES, more=EXPORT)
    stack.up()
    assert stack.read_outputs()["credentials"] == users

    assert identify_brokers() == brokers
    for region in REGIONS:
        consume(users[region]["worker"], region, "orders.work", bodies)
    carry_messages(users, "west", "billing", "east", "invoices")
    stack.destroy()
    assert_no_namespace(site)


def query_prometheus(site, context, query):
    proxy = "/api/v1/namespaces/rabbitmq/services/https:warren-prometheus:https/proxy"
    path = f"{proxy}/api/v1/query?{urllib.parse.urlencode({'query': query})}"
    return json.loads(site.kubectl(context, "get", "--raw", path))["data"]["result"]


def test_an_application_gets_its_secret_on_a_cluster_of_the_same_program(site, clouds):
    stack = OwnStack(site, "application")
    stack.write_program("application")
    stack.pulumi("config", "set", "image", "lab.local/pause:1")
    stack.pulumi("config", "set", "--secret", "password", "the first one")
    stack.pulumi("preview")
    stack.up()

    def log_in_as_deployment():
        listed = json.loads(
            site.kubectl("east", "get", "deployments", "--all-namespaces", "-o", "json")
        )
        (worker,) = [
            item for item in listed["items"] if item["metadata"]["name"].startswith("worker")
        ]
        name = worker["spec"]["template"]["spec"]["volumes"][0]["secret"]["secretName"]
        secret = site.kubectl(
            "east", "get", "secret", name, "-o", "json", namespace=worker["metadata"]["namespace"]
        )
        data = {
            key: base64.b64decode(value).decode()
            for key, value in json.loads(secret)["data"].items()
        }
        inside = ("exec", "rabbitmq-0", "--container", "rabbitmq", "--", "rabbitmqctl")
        site.kubectl("east", *inside, "authenticate_user", data["username"], data["password"])
        return data["password"]

    def identify_broker():
        return site.kubectl("east", "get", "pod", "rabbitmq-0", "-o", "jsonpath={.metadata.uid}")

    assert log_in_as_deployment() == "the first one"
    broker = identify_broker()
    stack.pulumi("config", "set", "--secret", "password", "the second one")
    other_class = ("iops=6000", "iops=7000")
    stack.write_program("application", other_class, ("api={", "protect=False, api={"))
    stack.up()
    assert (log_in_as_deployment(), identify_broker()) == ("the second one", broker)
    stack.assert_no_difference()
    stack.destroy()
    assert_no_namespace(site)


def test_a_teams_vhost_survives_the_platforms_updates_and_a_failover(site):
    platform, team = OwnStack(site, "platform"), OwnStack(site, "team")
    protect = ("    topology=", "    opts=pulumi.ResourceOptions(protect=True),\n    topology=")
    platform.write_program("platform_stack", protect)
    platform.up()
    team.write_program("team_stack")
    team.pulumi("config", "set", "platform", "organization/platform/dev")
    team.up()
    clerk = team.read_outputs()["credentials"]
    invoices, kept = name_messages("invoice"), name_messages("kept")
    publish(clerk, "east", "", "invoices", invoices)
    with pytest.raises(pika.exceptions.AMQPConnectionError), open_channel(clerk, "west"):
        pass  # a standby is closed to the team's user too
    team.assert_no_difference()

    rival = OwnStack(site, "rival")
    rival.write_program("team_stack", ("clusters=[east, west]", "clusters=[east]"))
    rival.pulumi("config", "set", "platform", "organization/platform/dev")
    assert "is already declared by team/dev/vhost/billing" in rival.up(fails=True)
    rival.destroy()

    platform.write_program("platform_stack", protect, ('"audit": {}', '"audit": {}, "more": {}'))
    platform.pulumi("config", "set-all", "--plaintext", "primary=west", "--plaintext", "epoch=2")
    platform.up()
    consume(clerk, "west", "invoices", invoices)
    platform.assert_no_difference()

    team.write_program("team_stack", ('"drafts": {}', '"notes": {}'))
    team.up()
    assert site.list_names("west", "list_queues", "--vhost", "billing", "name") == {
        "invoices",
        "notes",
    }
    publish(clerk, "west", "", "invoices", kept)
    team.destroy()
    left = site.list_objects("west", "list_queues", "--vhost", "billing", "name", "messages")
    assert left == [{"name": "invoices", "messages": len(kept)}]
    assert "clerk" not in site.list_names("west", "list_users")
    assert site.list_names("west", "list_queues", "--vhost", "platform", "name") == {
        "audit",
        "more",
    }

    team.write_program("team_stack", ("    queues=", "    force_destroy=True,\n    queues="))
    team.up()
    team.destroy()
    for context in REGIONS:
        poll_until(lambda context=context: "billing" not in site.list_names(context, "list_vhosts"))

    assert "protected" in platform.pulumi("destroy", "--yes", fails=True)
    platform.pulumi("state", "unprotect", "--all", "--yes")
    platform.destroy()
    assert_no_namespace(site)


@pytest.mark.skipif(
    not shutil.which("pulumi-language-yaml"), reason="no pulumi-language-yaml on PATH"
)
def test_the_links_run_from_a_program_in_yaml(site):
    checkout = site.directory / "checkout"
    for folder in ("provider", "warren", "components", "lab", "policies"):
        shutil.copytree(ROOT / folder, checkout / folder, symlinks=True)
    # The plugin gets this environment's packages, instead of installing them all once more.
    own = checkout / "provider" / "venv"
    venv.create(own, with_pip=True)
    (next(own.glob("lib/*/site-packages")) / "tests.pth").write_text(
        f"import site; site.addsitedir({sysconfig.get_path('purelib')!r})"
    )
    (checkout / "provider" / "requirements.txt").write_text("")
    # Pulumi makes that environment again, with the first Python on PATH.
    site.environment["PATH"] = os.pathsep.join([sysconfig.get_path("scripts"), *os.get_exec_path()])
    project = yaml.safe_load((EXAMPLES / "yaml" / "Pulumi.yaml").read_text("utf-8"))
    for name in REGIONS:
        project["resources"][name]["properties"] |= {
            to_camel(key): value for key, value in BROKER.items()
        }
    stack = OwnStack(site, "yaml", project)
    stack.pulumi("package", "add", str(checkout / "provider"))
    stack.pulumi("preview")
    stack.up()
    users = stack.read_outputs()["credentials"]
    carry_messages(users, "east", "orders", "west", "orders.work")
    carry_messages(users, "west", "billing", "east", "invoices")
    stack.assert_no_difference()
    stack.destroy()
    assert_no_namespace(site)
