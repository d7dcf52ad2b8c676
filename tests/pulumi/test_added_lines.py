"""A running pair gains backups, links with an outside broker, converted queues and a shared user."""

import json
import time
from datetime import UTC, datetime

import pytest

from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.ledger import publish_all_along
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import OwnStack, consume, name_messages, open_channel, publish
from warren.lab.restic import RESTIC

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

RUNNING = """
import pulumi
import pulumi_kubernetes as kubernetes

import warren.components as mq

on = {x: pulumi.ResourceOptions(provider=kubernetes.Provider(x, context=x)) for x in ("east", "west", "asia")}
allow = lambda vhost, names="^(?!warren[.]|federation: ).*": {
    "role": "application",
    "permissions": {vhost: dict.fromkeys(("configure", "write", "read"), names)}
}
dr, sources = mq.Failover.from_config(), {"allowed_sources": ["10.0.0.0/8"]}
common = {"authority": mq.CertificateAuthority("ca"), "failover": dr, **sources}
clusters = [mq.RabbitMQCluster(name, opts=on[name], **common) for name in ("east", "west")]
news = {"news": {"type": "fanout"}}
shop = mq.VirtualHost(
    "shop", clusters=clusters, exchanges=news, bindings=[{"exchange": "news", "queue": "read"}],
    queues={"work": {}, "read": {}, "outbox": {"delivery_limit": -1}}, users={"app": allow("shop")},
)
asia = mq.RabbitMQCluster("asia", opts=on["asia"], **sources)
theirs = mq.VirtualHost(
    "theirs", clusters=[asia], exchanges=news, queues={"inbox": {}}, users={"app": allow("theirs", ".*")}
)
pulumi.export("shop", shop.user_credentials)
pulumi.export("theirs", theirs.user_credentials)
"""
BACKUP = """
common["backup_password"] = "of the test"
common["backup"] = {
    "to": {"volume": {"claim": "backups"}}, "schedule": None,
    "image": "lab.local/restic:1", "image_pull_policy": "Never",
}
clusters = """
ADDED = """
partner = mq.ExternalBroker(
    "partner", uri=asia.uri, ca=asia.ca, vhost="theirs", user="app",
    password=theirs.credentials("app", asia)["password"],
)
mq.ShovelLink(
    "out", source=dr, target=partner, vhost=shop, mode="move",
    source_queue="outbox", destination_queue="inbox"
)
mq.FederationLink("in", source=partner, target=dr, vhost=shop, exchanges="^news$")
jobs = mq.VirtualHost(
    "jobs", clusters=clusters, convert_classic_queues=True,
    users={"app": allow("jobs")}, users_from={"app": shop}
)
pulumi.export("jobs", jobs.user_credentials)
"""
PAIR = ("--context", "east=east", "--context", "west=west")
CLAIM = {
    "apiVersion": "v1",
    "kind": "PersistentVolumeClaim",
    "metadata": {"name": "backups"},
    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}},
}


def read_users(stack, vhost):
    return {region: users["app"] for region, users in stack.read_outputs()[vhost].items()}


def deploy_pair(site):
    stack = OwnStack(site, "shop")
    stack.pulumi("config", "set", "--path", "warren:dr.primary", "east")
    stack.pulumi("config", "set", "--path", "warren:dr.standby[0]", "west")
    stack.write_text(RUNNING)
    stack.up()
    (site.directory / "claim.json").write_text(json.dumps(CLAIM))
    for region in ("east", "west"):
        site.kubectl(region, "apply", "--filename", site.directory / "claim.json")
    return stack


def restore_purged_queue(stack, user, bodies):
    stack.await_healthy()
    stack.warren("backup", "--region", "east")
    stack.warren("backup", "--region", "west")
    moment = datetime.now(UTC).isoformat()
    stack.await_healthy()
    with open_channel(user, "east") as channel:
        assert channel.queue_purge("work").method.message_count == len(bodies)
    stack.warren("backup", "--region", "west")
    restore = ("restore", "--of", "east", "--at", moment, "--queue", "work", "--replace", "--yes")
    assert "Restored in east" in stack.warren(*restore)
    consume(user, "east", "work", bodies)


def convert_classic_queue(stack):
    with open_channel(read_users(stack, "jobs")["east"], "east") as channel:
        channel.queue_declare("mail", durable=True, arguments={"x-queue-type": "classic"})
    queues = stack.site.list_objects("east", "list_queues", "--vhost", "jobs", "name", "type")
    assert queues == [{"name": "mail", "type": "quorum"}]


def fail_over_with_a_backlog(lab, stack, shop, partner):
    lab.cut("asia")
    publish(shop["east"], "east", "", "outbox", waiting := name_messages("waiting"))
    now = time.time() * 1000

    def read_standby():
        return json.loads(stack.warren("status", "--json", *PAIR, fails=None))["failover"]["west"]

    poll_until(lambda: (read_standby().get("copied_until") or 0) > now, read_standby)
    lab.cut("east")
    lab.heal("asia")
    assert "was written" in stack.warren(
        "failover", "--to", "west", "--lost", "east", "--file-only"
    )
    stack.up()
    publish(shop["west"], "west", "", "outbox", later := name_messages("later"))
    consume(partner, "asia", "inbox", waiting | later)
    stack.warren("status", "--wait")
    publish(partner, "asia", "news", "", later)
    consume(shop["west"], "west", "read", later)


def test_a_purged_queue_is_restored_and_external_links_follow_a_failover(start_site):  # noqa: F811
    lab, site = start_site("east", "west", "asia", images=[RESTIC.tag])
    stack = deploy_pair(site)
    shop, partner = read_users(stack, "shop"), read_users(stack, "theirs")["asia"]
    publish(shop["east"], "east", "", "work", bodies := name_messages("work"))
    with publish_all_along({"east": shop["east"]}, "", "outbox") as ledger:
        ledger.await_confirms("east")
        stack.write_text(RUNNING.replace("\nclusters = ", BACKUP) + ADDED)
        stack.up()
        ledger.await_confirms("east")
    consume(partner, "asia", "inbox", set(ledger.confirmed))
    publish(partner, "asia", "news", "", bodies)
    consume(shop["east"], "east", "read", bodies)
    convert_classic_queue(stack)
    restore_purged_queue(stack, shop["east"], bodies)
    fail_over_with_a_backlog(lab, stack, shop, partner)
