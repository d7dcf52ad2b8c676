"""The README's program on RabbitMQ 4.4, and on its way there from 4.3."""

import json
import time

import pika
import pytest

from tests.lab.waiting import poll_until
from tests.pulumi.conftest import REGIONS, needs_pulumi, needs_root
from tests.pulumi.ledger import publish_all_along
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import OwnStack, consume, open_channel
from tests.pulumi.readme_stack import DEPLOY, FAIL_OVER
from tests.pulumi.second_year import name_series
from tests.support.pages import read_blocks
from tests.support.series import needs_newer_series
from warren.lab.images import DEBIAN_SERIES, DEFAULT_RABBITMQ

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root, needs_newer_series]

HEADER = "x-opt-delivery-time"
DAY = 86_400


def write_program(stack, **clusters):
    """`clusters` has further arguments of each cluster."""
    (program,) = read_blocks("README.md", "python")
    stack.write_text(program.replace("authority=ca,", f"authority=ca, **{clusters!r}[name],"))


def run_commands(stack, script):
    stack.site.environment["PULUMI_SKIP_CONFIRMATIONS"] = "true"
    return stack.site.run("bash", "-e", "-c", script, cwd=stack.directory)


def publish_delayed(user, region, seconds):
    """Publishes a message for each delay, with the delay as its body."""

    def try_once():
        with open_channel(user, region) as channel:
            channel.confirm_delivery()
            for delay in seconds:
                due = pika.BasicProperties(headers={HEADER: int((time.time() + delay) * 1000)})
                channel.basic_publish("orders", "reminder", str(delay), due)
        return True

    poll_until(try_once)


def count_orders(site, region):
    queues = site.list_objects(region, "list_queues", "-p", "shop", "name", "messages")
    return next(queue["messages"] for queue in queues if queue["name"] == "orders.work")


def test_delayed_messages_come_neither_early_nor_never_after_a_failover(start_site):  # noqa: F811
    lab, site = start_site(*REGIONS)
    stack = OwnStack(site, "shop", has_stack=False)
    three = {"replicas": 3, "placement": {"host": "preferred"}}
    write_program(stack, east=three, west=three)
    run_commands(stack, DEPLOY)
    users, delays = stack.read_outputs()["credentials"], range(0, 150, 5)
    stack.await_healthy()
    publish_delayed(users["east"]["shop"], "east", [*delays, DAY])
    stack.await_replica(len(delays) + 1)
    lab.cut("east")
    assert "west has opened to applications" in run_commands(stack, FAIL_OVER)
    missing = set(delays)

    def has_all():
        with open_channel(users["west"]["worker"], "west") as channel:
            for delivery, properties, body in channel.consume("orders.work", inactivity_timeout=2):
                if delivery is None:
                    break
                assert properties.headers[HEADER] <= time.time() * 1000, f"{body} is early"
                missing.discard(int(body))
                channel.basic_ack(delivery.delivery_tag)
        return not missing

    poll_until(has_all, lambda: missing)
    poll_until(lambda: count_orders(site, "west") == 1)


def test_updates_from_the_older_series_lose_no_message_role_or_record(start_site):  # noqa: F811
    lab, site = start_site(*REGIONS, images=[DEBIAN_SERIES])
    old, new = name_series(DEBIAN_SERIES), name_series(DEFAULT_RABBITMQ)
    stack = OwnStack(site, "shop", has_stack=False)

    def update_roles(primary, standby, epoch, lost=()):
        roles = {"primary": primary, "standby": [standby], "epoch": epoch, "lost": list(lost)}
        values = {"warren:dr": {"objectValue": roles, "value": json.dumps(roles)}}
        stack.pulumi("config", "set-all", "--json", json.dumps(values))
        stack.up()
        ledger.await_confirms(primary)

    write_program(stack, east=old, west=old)
    run_commands(stack, DEPLOY)
    users = stack.read_outputs()["credentials"]
    with publish_all_along(
        {name: users[name]["shop"] for name in REGIONS}, "orders", "new"
    ) as ledger:
        ledger.await_confirms("east")
        write_program(stack, east=old, west=new)
        stack.up()
        stack.await_healthy()
        update_roles("west", "east", 2)
        publish_delayed(users["west"]["shop"], "west", [DAY])
        stack.await_replica(len(ledger.confirmed) + 1)
        lab.cut("west")
        update_roles("east", "west", 3, lost=["west"])
        lab.heal("west")
        update_roles("east", "west", 3)
        stack.await_healthy()
        write_program(stack, east=new, west=new)
        stack.up()
        for region in REGIONS:
            inside = ("exec", "rabbitmq-0", "--container", "rabbitmq", "--", "rabbitmqctl")
            assert site.kubectl(region, *inside, "version").startswith(DEFAULT_RABBITMQ)
            site.kubectl(region, *inside, "enable_feature_flag", "all")
        stack.await_healthy()
        update_roles("west", "east", 4)
    consume(users["west"]["worker"], "west", "orders.work", set(ledger.confirmed))
    poll_until(lambda: count_orders(site, "west") == 1)
    history = json.loads(stack.warren("history", "--json"))["promotions"]
    assert sorted(one["epoch"] for one in history) == [2, 3, 4]
    stack.await_healthy()
    stack.assert_no_difference()
