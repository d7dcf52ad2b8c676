"""The runbook's end of a disaster, with the real engine. The CA is east's own."""

import pytest

from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.shop import Shop

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

ACCEPTED = {"accept_loss": ["region/east"]}


def give_up_east(shop):
    shop.clusters["east"] = ACCEPTED
    shop.update()
    shop.clusters["east"] = {}


def fail_over_by_plan(shop):
    shop.lab.kill("east")
    shop.swap_roles("east")
    shop.site.environment["PULUMI_EXPERIMENTAL"] = "true"
    shop.stack.pulumi("preview", "--save-plan", "plan.json")
    shop.stack.pulumi("up", "--yes", "--skip-preview", "--plan", "plan.json")
    del shop.site.environment["PULUMI_EXPERIMENTAL"]
    shop.assert_primary_open()


def refill_east(shop):
    give_up_east(shop)
    shop.lab.region("east").purge()
    shop.lab.start("east")
    shop.site.copy_kubeconfig(shop.lab.kubeconfig)
    shop.roles["lost"] = []
    shop.update()
    shop.stack.await_healthy()
    shop.fail_back()
    shop.assert_linked("orders")


def replace_east_by_north(shop):
    give_up_east(shop)
    shop.lab.kill("east")
    shop.lab.up(["north"])
    shop.site.copy_kubeconfig(shop.lab.kubeconfig)
    shop.clusters, shop.standby = {"west": ACCEPTED, "north": {}, "asia": {}}, "north"
    shop.roles |= {"standby": ["north"], "lost": []}
    before = shop.users["west"]
    shop.deploy()
    for key in ("password", "ca.crt"):
        assert {user[key] for user in shop.users.values()} == {before[key]}
    shop.stack.await_healthy()
    shop.switch_over()
    shop.assert_linked("orders")


def test_a_destroyed_region_is_refilled_and_then_retired_with_the_same_ca_and_passwords(start_site):  # noqa: F811
    shop = Shop(*start_site("east", "west", "asia"))
    shop.deploy()
    backlog = shop.publish_backlog()
    fail_over_by_plan(shop)
    refill_east(shop)
    shop.consume_backlog(backlog)

    backlog = shop.publish_backlog()
    shop.fail_over()
    replace_east_by_north(shop)
    shop.consume_backlog(backlog)
