"""A program with applications of its own fails over in one update, and those in the new primary publish."""

import json
import ssl
from datetime import timedelta

import pika.exceptions
import pytest

from tests.lab.waiting import poll_until
from tests.pulumi import application
from tests.pulumi.aging import deploy_aged_certificates
from tests.pulumi.cleaner import NO_JOBS, delete_finished_jobs
from tests.pulumi.conftest import REGIONS, needs_pulumi, needs_root
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import OwnStack, open_channel, publish
from tests.releases import BASELINE, COMMITS

# ruff: noqa: F811 - the fixture
pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

_PROGRAM = """
import pulumi
import pulumi_kubernetes as kubernetes

import warren.components as mq

dr = mq.Failover.from_config()
ca = mq.CertificateAuthority("ca")
plain = {name: pulumi.ResourceOptions(provider=kubernetes.Provider(name, context=name)) for name in REGIONS}
clusters = {
    name: mq.RabbitMQCluster(
        name, failover=dr, authority=ca, domain="mq.example.com", allowed_sources=["10.0.0.0/8"],
        opts=plain[name],
    )
    for name in REGIONS
}
rights = {"role": "application", "permissions": {"shop": {"write": ".*", "read": ".*"}}}
shop = mq.VirtualHost(
    "shop", clusters=list(clusters.values()), queues={"beats": {}},
    users=dict.fromkeys([USER, "test", *LATE_USERS], rights),
)
for name, cluster in clusters.items():
    opts = cluster.resource_options() if IS_PREPARED else plain[name]
    deploy_application(name, shop.credentials(USER, cluster), opts, **APPLICATIONS.get(name, {}))
    if HAS_GROUP:
        note = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "note"}, "data": {"user": USER}}
        kubernetes.yaml.v2.ConfigGroup(f"group-{name}", objs=[note], opts=opts)
if CHART:
    opts = clusters["east"].resource_options()
    chart = kubernetes.helm.v4.Chart("database", chart=CHART, namespace="default", opts=opts)
    deploy_migration(pulumi.ResourceOptions(parent=chart))
login = shop.credentials("test", clusters["west"])
pulumi.export("test", login)
for user in LATE_USERS:
    pulumi.export(user, login.apply(lambda _, user=user: shop.credentials(user, clusters["west"])))
"""
LOST = {"primary": "west", "standby[0]": "east", "epoch": 2, "lost[0]": "east"}
WARNING = "resource_options()"


class Platform:
    """Two members with an application in each. `values` are the program's constants."""

    def __init__(self, lab, site, **values):
        self.lab, self.site, self.stack = lab, site, OwnStack(site, "shop")
        defaults = {"USER": "worker", "IS_PREPARED": True, "APPLICATIONS": {}, "HAS_GROUP": False}
        self.values = {"REGIONS": REGIONS, "CHART": "", "LATE_USERS": [], **defaults, **values}
        self.set_roles({"primary": "east", "standby[0]": "west"})

    def edit(self, release=None, **values):
        self.values |= values
        constants = "".join(f"{key} = {value!r}\n" for key, value in self.values.items())
        self.stack.write_text(constants + application.PROGRAM + _PROGRAM, release)

    def set_roles(self, values):
        pairs = (("--plaintext", f"warren:dr.{key}={value}") for key, value in values.items())
        self.stack.pulumi("config", "set-all", "--path", *(word for pair in pairs for word in pair))

    def deploy(self, release=None):
        self.edit(release)
        self.stack.up()
        self.login = self.stack.read_outputs()["test"]
        self.await_publishing("east")
        self.stack.await_healthy()

    def await_publishing(self, region):
        application.await_publishing(self.site, self.login, region, self.values["USER"])

    def bring_back(self, region):
        self.lab.heal(region)
        self.stack.pulumi("config", "rm", "--path", "warren:dr.lost")
        return self.stack.up()

    def list_own_uids(self, region, kinds="namespaces,secrets,deployments"):
        items = json.loads(self.site.kubectl(region, "get", kinds, "-A", "-o", "json"))["items"]
        own = ("orders-", "login-", "publisher-")
        return {
            item["metadata"]["uid"] for item in items if item["metadata"]["name"].startswith(own)
        }

    def list_database_uids(self):
        """Returns those of the chart's objects, of the migration, and of each pod that a Job has run."""
        kinds = "persistentvolumeclaims,jobs,deployments,pods"
        listed = self.site.kubectl("east", "get", kinds, "-o", "json", namespace="default")
        return {
            (item["kind"], item["metadata"]["name"]): item["metadata"]["uid"]
            for item in json.loads(listed)["items"]
            if item["kind"] != "Pod" or "job-name" in item["metadata"]["labels"]
        }

    def has_expired(self, region):
        try:
            with open_channel(self.login, region):
                return False
        except ssl.SSLCertVerificationError as error:
            return "expired" in str(error)


def test_a_program_of_the_last_release_fails_over_unchanged_and_takes_the_option_with_nothing_replaced(
    start_site,
):
    platform = Platform(*start_site(*REGIONS), IS_PREPARED=False)
    platform.deploy(platform.site.export_release(COMMITS[BASELINE]))
    before = {region: platform.list_own_uids(region) for region in REGIONS}
    assert [len(uids) for uids in before.values()] == [3, 3]

    platform.edit(IS_PREPARED=True)
    steps = json.loads(platform.stack.pulumi("preview", "--json", "--show-sames"))["steps"]
    own = [step["op"] for step in steps if "::kubernetes:" in step["urn"]]
    assert own == ["same"] * 6

    platform.edit(IS_PREPARED=False)
    platform.lab.cut("east")
    platform.set_roles(LOST)
    assert WARNING in platform.stack.up()
    platform.await_publishing("west")

    platform.edit(IS_PREPARED=True)
    assert WARNING not in platform.bring_back("east")
    assert {region: platform.list_own_uids(region) for region in REGIONS} == before
    platform.await_publishing("west")
    platform.stack.await_healthy()


def test_expired_certificates_an_undeployed_user_and_a_broken_application_fail_no_failover(
    start_site,
):
    platform = Platform(*start_site(*REGIONS), HAS_GROUP=True)
    platform.edit(CHART=application.write_chart(platform.site.directory))
    platform.deploy()
    database = platform.list_database_uids()
    kinds = sorted(kind for kind, _ in database)
    assert kinds == ["Deployment", "Job", "Job", "PersistentVolumeClaim", "Pod", "Pod"]
    deployments = platform.list_own_uids("east", "deployments")
    assert all(delete_finished_jobs(platform.site, region) for region in REGIONS)
    platform.stack.pulumi("preview", "--refresh", "--expect-no-changes", *NO_JOBS)
    platform.edit(APPLICATIONS={"east": {"image": "lab.local/missing:1"}})
    platform.stack.up(fails=True)

    def run_pulumi(*arguments, stdin=None):
        is_update = arguments[0] == "up"
        more = ("--exclude", "**::publisher-east") if is_update else ()
        return platform.stack.pulumi(*arguments, *more, stdin=stdin)

    deploy_aged_certificates(run_pulumi, "", timedelta(minutes=-1))
    poll_until(lambda: platform.has_expired("west"))

    platform.lab.cut("east")
    platform.edit(USER="other", LATE_USERS=["late"], APPLICATIONS={})
    platform.set_roles(LOST)
    platform.stack.pulumi("preview")
    assert "west has opened" in platform.stack.up()
    platform.await_publishing("west")
    publish(platform.stack.read_outputs()["late"], "west", "", application.QUEUE, {"late"})

    platform.bring_back("east")
    assert platform.list_own_uids("east", "deployments") == deployments
    assert platform.list_database_uids() == database
    assert "other" in platform.site.kubectl(
        "east", "get", "configmap", "note", "-o", "json", namespace="default"
    )
    platform.stack.assert_no_difference()
    platform.stack.await_healthy()


def test_the_remedy_for_synchronous_queues_takes_one_update_after_the_command(start_site):
    platform = Platform(*start_site(*REGIONS))
    platform.set_roles(
        {"synchronous.without_standby": "refuse", "synchronous.queues[0].vhost": "shop"}
    )
    platform.deploy()
    platform.lab.cut("east")
    said = platform.stack.warren("failover", "--to", "west", "--lost", "east", "--yes")
    assert "without_standby" in said
    with pytest.raises(pika.exceptions.NackError), open_channel(platform.login, "west") as channel:
        channel.confirm_delivery()
        channel.basic_publish("", application.QUEUE, b"refused")

    platform.set_roles({"synchronous.without_standby": "continue"})
    platform.stack.up()
    platform.await_publishing("west")
    platform.stack.assert_no_difference()
