"""What a promotion restores from a replica, and what follows from region to region."""

from __future__ import annotations

import contextlib
import json

import pika
import pytest

from tests.lab.kube import delete_pod
from tests.lab.messaging import VHOST, Lost
from tests.lab.replication.estate import EVERYTHING, QUORUM, USER, consume_all
from tests.lab.replication.messages import PROPERTIES, make_bodies, publish, read_bodies
from tests.lab.waiting import poll_until
from warren.clients.stack.region import api_path

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

HOUR = 3_600_000


def test_replication_is_invisible_to_applications_and_up_is_idempotent(stack):
    stack.run("up")  # Earlier tests have changed the roles in the stack file.
    assert "No changes" in stack.run("up")
    assert stack.count_messages("east") == {}
    with stack.channel("east") as channel:
        channel.exchange_declare("nowhere", "topic")
        with pytest.raises(pika.exceptions.UnroutableError):
            channel.basic_publish("nowhere", "a.b", b"returned", mandatory=True)
        channel.exchange_delete("nowhere")
    assert stack.status_now()["failover"]["west"]["ready"] is True


def test_definitions_follow_with_their_deletions_and_users_are_fenced(stack):
    made = {
        ("vhosts", "team"): {"default_queue_type": "quorum"},
        ("users", "ann"): {"password": "secret of ann", "tags": "management"},
        ("user-limits", "ann", "max-connections"): {"value": 7},
        ("permissions", VHOST, "ann"): EVERYTHING,
        ("policies", "team", "short"): {"pattern": "^jobs$", "definition": {"max-length": 5}},
        ("exchanges", "team", "spread"): {"type": "x-consistent-hash", "durable": True},
        ("queues", "team", "jobs"): {"durable": True},
    }
    binding = api_path("bindings", "team", "e", "spread", "q", "jobs")
    with stack.management("east") as management:
        for (kind, *names), value in made.items():
            management.put(api_path(kind, *names), value)
        management.post(binding, {"routing_key": "10"})
        management.put(api_path("users", "root"), {"password": "of east", "tags": "administrator"})

    poll_until(lambda: (stack.get("west", "queues", "team", "jobs") or {}).get("policy") == "short")
    poll_until(lambda: stack.get("west", "bindings", "team", "e", "spread", "q", "jobs"))
    poll_until(lambda: stack.get("west", "permissions", VHOST, "ann"))
    assert stack.get("west", "users", "root") is None, "an administrator opens one region"
    with pytest.raises(Lost):
        stack.connect("west", "ann", "secret of ann")

    with stack.channel("east", "ann", "secret of ann") as channel:
        stack.switch_over("west")
        with pytest.raises(Lost):
            channel.queue_declare("too late")
    with stack.channel("west", "ann", "secret of ann"):
        ann = stack.get("west", "users", "ann")
    assert (ann["tags"], ann["limits"]) == (["management"], {"max-connections": 7})

    with stack.management("west") as management:
        management.delete(api_path("users", "ann"))
        management.delete(api_path("vhosts", "team"))
    poll_until(lambda: stack.get("east", "users", "ann") is None)
    poll_until(lambda: stack.get("east", "vhosts", "team") is None)
    stack.ctl("east", "delete_user", "root")


def test_a_switchover_restores_exactly_the_unacknowledged_messages_and_so_does_the_next(stack):
    large = bytes(range(256)) * 40_000
    with stack.channel("east") as channel:
        channel.exchange_declare("tagged", "headers", durable=True)
        channel.queue_declare("work", durable=True, arguments={**QUORUM, "x-max-length": 200})
        channel.queue_declare("aging", durable=True, arguments={**QUORUM, "x-message-ttl": HOUR})
        channel.queue_bind("work", "tagged", arguments={"x-match": "all"})
        channel.basic_publish("tagged", "a.key", b"stuck", PROPERTIES)
        channel.basic_get("work")
        for body in make_bodies("done", 600):
            channel.basic_publish("", "work", body)
            channel.basic_ack(channel.basic_get("work")[0].delivery_tag)
        publish(channel, "work", [*make_bodies("waiting", 50), large])
        publish(channel, "aging", [b"aging"])
        assert stack.wait_until_replicated("west", "east")["messages"] == 53
        there = stack.switch_over("west")
    back = stack.run("switchover", "--to", "east", "--yes")

    assert there["summary"].startswith("0 messages lost; 53 unacknowledged messages restored")
    assert "0 messages lost; 53 unacknowledged messages restored" in back
    with stack.channel("east") as channel:
        (method, properties, body), *rest = consume_all(channel, "work")
        [(_, aging, _)] = consume_all(channel, "aging")
    assert (method.exchange, method.routing_key, body) == ("tagged", "a.key", b"stuck")
    assert vars(properties) == vars(PROPERTIES)
    assert [body for _, _, body in rest] == [*make_bodies("waiting", 50), large]
    assert 0 < int(aging.expiration) < HOUR
    stack.wait_until_empty("west")


def test_the_tail_of_a_lost_region_is_restored_by_itself_and_nothing_comes_twice(stack):
    with stack.channel("east") as channel:
        channel.queue_declare("task_queue", durable=True, arguments=QUORUM)
        publish(channel, "task_queue", make_bodies("replicated", 100))
        stack.wait_until_replicated("west", "east")
        stack.lab.cut("west")
        poll_until(lambda: not stack.hears("east", "west"))
        channel.queue_declare("late", durable=True, arguments=QUORUM)
        publish(channel, "late", make_bodies("late", 5))
        publish(channel, "task_queue", make_bodies("tail", 30))
    stack.lab.cut("east")
    stack.lab.heal("west")

    assert "100 unacknowledged messages of east" in stack.run(
        "failover", "--to", "west", "--lost", "east", "--dry-run"
    )
    assert stack.failover("west", "east", "--order")["replayed"] == 100
    assert read_bodies(stack, "west", "task_queue") == make_bodies("replicated", 100)

    stack.lab.heal("east")
    poll_until(lambda: stack.count_messages("west") == {"late": 5, "task_queue": 30})
    stack.wait_until_empty("east")
    assert "0 messages lost" in stack.switch_over("east", "failback")["summary"]
    assert read_bodies(stack, "east", "task_queue") == make_bodies("tail", 30)
    assert read_bodies(stack, "east", "late") == make_bodies("late", 5)


def test_queues_that_are_not_replicated_are_named_and_keep_their_messages(stack):
    with stack.channel("east") as channel:
        channel.queue_declare("local.cache", durable=True, arguments=QUORUM)
        channel.queue_declare("old", durable=True, arguments={"x-overflow": "reject-publish-dlx"})
        publish(channel, "local.cache", make_bodies("kept", 3))
        publish(channel, "old", make_bodies("kept", 4))

    def named():
        queues = stack.status_now()["failover"]["west"]["unprotected"] or ()
        return {item["name"]: (item["reason"], item["messages"]) for item in queues}

    poll_until(
        lambda: named() == {"shop/local.cache": ("left_out", 3), "shop/old": ("classic", 4)}, named
    )
    assert stack.status_now()["failover"]["west"]["ready"] is False
    assert stack.wait_until_replicated("west", "east")["messages"] == 0


@contextlib.contextmanager
def disk_alarm(stack, region):
    stack.ctl(region, "set_disk_free_limit", "1000000GB")
    try:
        yield
    finally:
        stack.ctl(region, "set_disk_free_limit", "100MB")


def test_a_full_standby_fetches_later_and_a_full_primary_still_hands_over(stack):
    with stack.channel("east") as channel:
        channel.queue_declare("work", durable=True, arguments=QUORUM)
        with disk_alarm(stack, "west"):
            poll_until(lambda: stack.replica("west", "east").get("paused"))
            publish(channel, "work", make_bodies("waiting", 20))
            poll_until(lambda: stack.replica("west", "east").get("waiting") == 20)
            assert stack.status_now()["failover"]["west"]["ready"] is False
        assert stack.wait_until_replicated("west", "east")["messages"] == 20
        publish(channel, "work", make_bodies("last", 20))
    with disk_alarm(stack, "east"):
        assert stack.wait_until_replicated("west", "east")["messages"] == 40


def test_a_replica_outlives_each_broker_of_the_standby(stack):
    stack.switch_over("west")
    with stack.channel("west") as channel:
        channel.queue_declare("work", durable=True, arguments=QUORUM)
        publish(channel, "work", make_bodies("waiting", 300))
    stack.wait_until_replicated("east", "west")
    stack.lab.cut("west")
    for number in range(3):
        delete_pod(stack, "east", f"rabbitmq-{number}", 0)
    assert stack.failover("east", "west")["replayed"] == 300
    assert read_bodies(stack, "east", "work") == make_bodies("waiting", 300)
    stack.lab.heal("west")
    stack.wait_until_empty("west")
    assert "0 messages lost; 0 " in stack.switch_over("west", "failback")["summary"]


def test_a_queue_that_the_standbys_limit_refuses_is_reported_and_follows_later(stack):
    limit = api_path("vhost-limits", "small", "max-queues")
    with stack.management("east") as east:
        east.put(api_path("vhosts", "small"), {})
    poll_until(lambda: stack.get("west", "vhosts", "small"))
    with stack.management("west") as west:
        west.put(limit, {"value": 0})
    with stack.management("east") as east:
        east.put(api_path("queues", "small", "jobs"), {"durable": True, "arguments": QUORUM})
    error = poll_until(lambda: stack.replica("west", "east").get("errors", {}).get("definitions"))
    with stack.management("west") as west:
        west.delete(limit)
    poll_until(lambda: stack.get("west", "queues", "small", "jobs"))
    with stack.management("east") as east:
        east.delete(api_path("vhosts", "small"))
    poll_until(lambda: stack.get("west", "vhosts", "small") is None)
    assert "queues/small/jobs" in error


def test_a_drill_with_replicas_goes_there_and_back_and_loses_nothing(stack):
    with stack.channel("east") as channel:
        channel.exchange_declare("probes", "fanout", durable=True)
        channel.queue_declare("probes", durable=True, arguments=QUORUM)
        channel.queue_bind("probes", "probes")
    poll_until(lambda: stack.get("west", "bindings", VHOST, "e", "probes", "q", "probes"))
    drill = ("drill", "--to", "west", "--user", USER, "--exchange", "probes", "--queue", "probes")
    poll_until(lambda: not stack.in_the_way(*drill), lambda: stack.in_the_way(*drill))

    result = json.loads(
        stack.run(*drill, "--duration", "2", "--max-pause", "600s", "--yes", "--json")
    )

    assert (result["verdict"], result["primary"]) == ("passed", "east")
    assert result["figures"]["lost"] == 0 < result["figures"]["confirmed"]
