"""The life of an own program under one ledger, with the real engine: an upgrade, a failover, and back."""

import re

import pytest

from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.ledger import publish_all_along
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import OwnStack, consume, name_messages, publish
from tests.releases import BASELINE, COMMITS

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

REFUSED = re.compile("not_allowed|access_refused|limit|closed to", re.IGNORECASE)

HEAD = """
import pulumi
from pulumi_kubernetes import Provider

import warren.components as mq

THREE = {"replicas": 3, "placement": {"host": "preferred"}}


def cluster(name, **more):
    on = pulumi.ResourceOptions(provider=Provider(name, context=name))
    return mq.RabbitMQCluster(name, allowed_sources=["10.0.0.0/8"], opts=on, **more)

"""
ALONE = 'clusters = [cluster("east", **THREE)]\n'
MEMBERS = """
dr = mq.Failover({roles})
east = cluster("east", **THREE, failover=dr)
clusters = [east, cluster("west", failover=dr, authority=east.authority)]
"""
ASIA = 'clusters.append(asia := cluster("asia", authority=east.authority))\n'
SHOP = """
shop = mq.VirtualHost(
    "shop",
    clusters=clusters,
    exchanges={"orders": {"type": "topic"}, "billing": {"type": "fanout"}},
    queues={"orders.work": {}, "invoices": {}},
    bindings=[{"exchange": "orders", "queue": "orders.work", "routing_key": "#"}],
    users={"shop": {"role": "producer"}, "worker": {"role": "consumer"}},
)
pulumi.export("credentials", shop.user_credentials)
"""
LINK = 'mq.FederationLink("orders", source=dr, target=asia, vhost=shop, exchanges="^orders$")\n'
LATER_LINK = """
mq.ShovelLink(
    "billing", source=asia, target=dr, vhost=shop,
    mode="copy", source_exchange="billing", destination_queue="invoices",
)
"""
FIRST_ROLES = 'primary="east", standby=["west"], epoch=1'
AFTER_FAILOVER = 'primary="west", standby=["east"], epoch=2'
AFTER_FAILBACK = 'primary="east", standby=["west"], epoch=3'


def test_a_running_cluster_gets_a_standby_and_a_link_and_fails_over_and_back(start_site):  # noqa: F811
    lab, site = start_site("east", "west", "asia")
    stack = OwnStack(site, "shop")

    def update(roles, *parts):
        stack.write_text("".join([HEAD, MEMBERS.format(roles=roles), *parts]))
        stack.update_without_loss()
        return stack.read_outputs()["credentials"]

    def list_revisions():
        return site.kubectl("east", "get", "controllerrevisions", "-o", "name").split()

    stack.write_text(HEAD + ALONE + SHOP, site.export_release(COMMITS[BASELINE]))
    stack.up()
    first = stack.read_outputs()["credentials"]["east"]
    with publish_all_along({"east": first["shop"]}, "orders", "new") as ledger:
        ledger.await_confirms("east", 100)
        users = update(FIRST_ROLES, SHOP)
        stack.await_healthy()
        ledger.await_confirms("east")
        assert [error for error in ledger.errors if REFUSED.search(error[1])] == []
        assert len(list_revisions()) == 2
        for key in ("password", "ca.crt"):
            assert users["east"]["shop"][key] == users["west"]["shop"][key] == first["shop"][key]
        ledger.users["west"] = users["west"]["shop"]

        users = update(FIRST_ROLES, ASIA, SHOP, LINK)
        stack.await_healthy()
        ledger.await_confirms("east")
        unlinked = set(ledger.confirmed)
        ledger.await_confirms("east")
        assert set(ledger.confirmed.values()) == {"east"}

        # A link that is added while east is away reaches east later.
        lab.cut("east")
        lost = f'{AFTER_FAILOVER}, lost=["east"]'
        update(lost, ASIA, SHOP, LINK)
        ledger.await_confirms("west")
        update(lost, ASIA, SHOP, LINK, LATER_LINK)
        bills = name_messages("bill for west")
        publish(users["asia"]["shop"], "asia", "billing", "", bills)

        lab.heal("east")
        update(AFTER_FAILOVER, ASIA, SHOP, LINK, LATER_LINK)
        stack.await_healthy()
        assert f"Failover({AFTER_FAILBACK})" in stack.warren("failback", "--to", "east", "--yes")
        ledger.await_confirms("east")
        update(AFTER_FAILBACK, ASIA, SHOP, LINK, LATER_LINK)
        later_bills = name_messages("bill for east")
        publish(users["asia"]["shop"], "asia", "billing", "", later_bills)
        stack.await_healthy()

    print(f"{len(ledger.confirmed)} messages were confirmed")
    consume(first["worker"], "east", "orders.work", set(ledger.confirmed))
    consume(users["asia"]["worker"], "asia", "orders.work", ledger.confirmed.keys() - unlinked)
    consume(first["worker"], "east", "invoices", bills | later_bills)
    assert len(list_revisions()) == 2
    stack.assert_no_difference()
