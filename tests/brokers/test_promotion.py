"""A promotion keeps each queue's meaning."""

from __future__ import annotations

import itertools
import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.regions import now_ms
from tests.brokers.waiting import wait_for_value, wait_until

# Whether RabbitMQ would delete a queue at its tick at some time.
_EXPIRES = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, Name)),
{ok, {_, Effects}, _} = ra:leader_query(amqqueue:get_pid(Queue), {rabbit_fifo, tick, [Time]}),
lists:keymember(spawn_deleter, 3, Effects)
"""
_CHANNEL_WAITS = """
lists:member({current_function, {timer, sleep, 1}},
             [process_info(Channel, current_function) || Channel <- rabbit_channel:list_local()])
"""
# In its pause, so that it has no comparison under way.
_SUSPEND_FOLLOWER = """
#{running := Running} = sys:get_state(warren_replication_coordinator),
[Follower] = [Process || {{definitions, _}, _} := Process <- Running],
Caller = self(),
Suspend = fun Again() ->
    erlang:suspend_process(Follower),
    case process_info(Follower, current_function) of
        {_, {timer, sleep, 1}} -> Caller ! suspended, receive resume -> ok end;
        _ -> erlang:resume_process(Follower), timer:sleep(10), Again()
    end
end,
register(suspender, spawn(Suspend)),
receive suspended -> ok end
"""
HOUR = 3_600_000
SILENT = 2000
"""Milliseconds without an answer after which a failover no longer waits for a replica."""
LONGEST_LIMITED_WAIT = 16_000
"""Milliseconds after which a region would have opened without the definitions of a lost one."""


def hold_messages(channel, queue: str, count: int) -> list[int]:
    return [method.delivery_tag for method, _, _ in itertools.islice(channel.consume(queue), count)]


@pytest.mark.parametrize("single", [False, True], ids=["competing", "single active"])
def test_expiring_queue_ages_only_from_the_promotion_on(pair, single):
    old, new = pair.primary, pair.standby
    old.declare("session", expires=HOUR, single_active_consumer=single)
    old.publish("session", bodies := make_bodies("m", 100))
    wait_for_value(lambda: new.count("session"), 0)
    began = new.evaluate("timer:sleep(2), os:system_time(millisecond)")
    wait_until(lambda: not new.evaluate(_EXPIRES, Name="session", Time=began + 9 * HOUR))
    pair.switch_over()
    wait_until(lambda: new.evaluate(_EXPIRES, Name="session", Time=began + 9 * HOUR))
    assert not new.evaluate(_EXPIRES, Name="session", Time=began + HOUR)
    assert (new.consume("session"), old.count("session")) == (bodies, 0)


def test_declared_queue_that_is_missing_comes_back_with_its_bindings(pair):
    binding = json.dumps(["/", "amq.direct", "declared", "queue", "key", {}])
    for region in pair.all:
        declared = region.get("global-parameters", "warren_declared")["value"]
        more = {"queues": ["/api/queues/%2F/declared"], "bindings": [binding]}
        region.set_parameter("warren_declared", declared | more)
    pair.primary.declare("declared")
    pair.primary.publish("declared", [b"old"])
    pair.switch_over()
    pair.primary.publish("key", [b"new"], exchange="amq.direct")
    assert pair.primary.consume("declared") == [b"old", b"new"]


@pytest.mark.parametrize(
    ("name", "arguments", "planned"),
    [
        ("plain", {}, True),
        ("single", {"single_active_consumer": True}, False),
        ("ordered.asked", {}, False),
    ],
)
def test_new_messages_do_not_overtake_old_ones_and_other_queues_do_not_wait(
    pair, name, arguments, planned
):
    old, new = pair.primary, pair.standby
    old.declare(name, **arguments)
    old.declare("other")
    with old.channel() as channel:
        for queue in (name, "other"):
            channel.queue_bind(queue, "amq.topic", queue)
    old.publish(name, bodies := make_bodies("old", 3000))
    new.catch_up(old)
    wait_until(lambda: new.get("bindings", "/", "e", "amq.topic", "q", name))
    with ThreadPoolExecutor() as pool:
        pair.begin_promotion(new, planned=planned)
        published = pool.submit(new.publish, name, [b"new"], exchange="amq.topic")
        wait_until(lambda: published.done() or new.evaluate(_CHANNEL_WAITS))
        new.publish("other", [b"does not wait"], exchange="amq.topic")
        pair.tell_role(new)
        published.result()
    assert new.consume(name) == [*bodies, b"new"]


def test_new_messages_do_not_overtake_a_backlog_in_a_switchover(pair):
    old, new = pair.primary, pair.standby
    old.declare("backlog")
    old.publish("backlog", bodies := make_bodies("old", 40_000))
    with ThreadPoolExecutor() as pool:
        switched = pool.submit(pair.switch_over, by_command=False)
        wait_until(lambda: new.is_open or switched.done())
        new.publish("backlog", newer := make_bodies("new", 100))
        switched.result()
    assert new.consume("backlog") == bodies + newer


def test_failover_makes_no_publisher_wait_for_the_backlog_of_a_plain_queue(pair):
    old, new = pair.primary, pair.standby
    old.declare("urgent")
    old.publish("urgent", [b"old"])
    pair.wait_for_definitions()
    pair.begin_promotion(new, planned=False)
    new.publish("urgent", [b"new"])
    pair.tell_role(new)
    assert new.consume("urgent") == [b"new", b"old"]


def test_queues_that_come_and_go_are_not_named_as_unreadable(pair):
    def declare_and_delete(worker: int) -> None:
        for number in range(10):
            pair.primary.declare(name := f"passing.{worker}.{number}")
            pair.primary.request("DELETE", "queues", "/", name)

    named = set()
    with ThreadPoolExecutor(6) as pool:
        workers = [pool.submit(declare_and_delete, worker) for worker in range(6)]
        while not all(worker.done() for worker in workers):
            replica = pair.standby.replica(pair.primary)
            named.update(
                replica["unreadable"], filter(None, [replica["errors"].get("definitions")])
            )
    assert [worker.result() for worker in workers] == [None] * 6
    assert named == set()


def test_queue_that_refuses_publishers_takes_all_that_consumers_held(pair):
    old, bodies = pair.primary, make_bodies("m", 1800)
    old.declare("full", max_length=100, overflow="reject-publish")
    with old.channel() as channel:
        channel.basic_consume("full", lambda *_: None)
        old.publish("full", bodies)
        pair.standby.catch_up(old)
        pair.fail_over()
    assert pair.primary.consume("full") == bodies


def test_returned_regions_messages_push_out_no_newer_ones_and_are_counted(pair):
    old, new = pair.primary, pair.standby
    old.declare("overflow")
    old.declare(
        "latest", max_length=10, dead_letter_exchange="", dead_letter_routing_key="overflow"
    )
    new.catch_up(old)
    wait_for_value(lambda: (new.count("latest"), new.count("overflow")), (0, 0))
    before = new.replica(old).get("dropped", 0)
    pair.cut(old)
    old.publish("latest", tail := make_bodies("old", 10))
    pair.fail_over()
    new.publish("latest", newer := make_bodies("new", 8))
    pair.heal()
    pair.wait_until_handed_over(old)
    assert new.consume("latest") == newer + tail[8:]
    assert (new.consume("overflow"), old.count("latest")) == (tail[:8], 0)
    assert new.replica(old)["dropped"] == before + 8
    assert new.read_notice(old, "dropped")["queue"] == "//latest"


def test_waiting_dead_letters_go_on_as_dead_letters(pair):
    old, new, bodies = pair.primary, pair.standby, make_bodies("m", 100)
    target = {"dead_letter_exchange": "", "dead_letter_routing_key": "dead"}
    old.declare("work", dead_letter_strategy="at-least-once", overflow="reject-publish", **target)
    old.publish("work", bodies)
    new.catch_up(old)
    with old.channel() as channel:
        channel.basic_nack(hold_messages(channel, "work", 100)[79], multiple=True, requeue=False)
    pair.switch_over()
    assert (new.consume("work"), old.count("work")) == (bodies[80:], 0)
    assert "//work: its dead letters have no route" in new.replica(old)["errors"]["restore"]
    new.declare("dead")
    new.wait_for_replica(old, lambda replica: replica["messages"] == 0)
    with new.channel() as channel:
        [death] = channel.basic_get("dead", auto_ack=True)[1].headers["x-death"]
    assert (death["reason"], death["queue"]) == ("rejected", "work")
    assert new.consume("dead") == bodies[1:80]


def test_messages_that_wait_for_a_retry_leave_the_old_primary(pair):
    old = pair.primary
    old.declare("retried", delayed_retry_type="all", delayed_retry_min=HOUR)
    old.publish("retried", bodies := make_bodies("m", 5))
    with old.channel() as channel:
        channel.basic_nack(hold_messages(channel, "retried", 5)[-1], multiple=True)
    pair.switch_over()
    assert (pair.primary.consume("retried"), old.count("retried")) == (bodies, 0)


def test_overdue_retries_find_their_exchange_in_a_region_that_did_not_follow(pair):
    old, new = pair.primary, pair.standby
    new.direct(follow=None)
    old.declare("due", *(f"before.{number}" for number in range(20)))
    old.declare("retry", dead_letter_exchange="retries")
    with old.channel() as channel:
        channel.exchange_declare("retries", "fanout", durable=True)
        channel.queue_bind("due", "retries")
        # What a consumer holds does not expire.
        channel.basic_consume("retry", lambda *_: None)
        old.publish("retry", bodies := make_bodies("m", 10), expiration="0")
        new.catch_up(old)
        wait_until(lambda: "retries" in str(read_definitions(new, old)))
        new.direct(restore=[old.name], adopt={old.name: "takeover"}, release=False, open=True)
        wait_for_value(lambda: new.count("due"), 10)
    assert new.consume("due") == bodies


def read_definitions(region, source):
    return region.evaluate(
        "{#{objects := Objects}, _} = warren_replication_store:query(get_definitions, [Source]), "
        '[Key || [<<"bindings">> | _] = Key := _ <- Objects]',
        Source=source.name,
    )


def test_failback_with_many_queues_repeats_nothing(pair):
    home, names = pair.primary, [f"many.{number}" for number in range(100)]
    home.declare(*names)
    with home.channel() as channel:
        for name in names:
            channel.queue_bind(name, "amq.fanout")
    home.publish("", make_bodies("m", 3), exchange="amq.fanout")
    pair.standby.catch_up(home)
    pair.fail_over()
    pair.heal()
    pair.wait_until_handed_over(home)
    pair.switch_over()
    assert {(home.count(name), pair.standby.count(name)) for name in names} == {(3, 0)}


@pytest.mark.parametrize("by_command", [True, False], ids=["command", "update"])
def test_switchover_undoes_no_change_that_is_still_on_its_way(pair, by_command):
    old, new = pair.primary, pair.standby
    old.put("users", "leaver", password="leaver", tags="")
    old.put("policies", "/", "limit", pattern="^limited$", definition={"max-length": 1})
    pair.wait_for_definitions()
    assert new.get("users", "leaver")
    with pair.links[old, new].hold_back():
        old.request("DELETE", "users", "leaver")
        old.put("policies", "/", "limit", pattern="^limited$", definition={"max-length": 2})
        new.wait_for_replica(old, lambda replica: now_ms() - replica["answered"] > SILENT)
        pair.begin_switchover(by_command=by_command)
    pair.finish_switchover(old)
    assert new.get("users", "leaver") is None
    assert new.get("policies", "/", "limit")["definition"] == {"max-length": 2}


def test_switchover_waits_for_late_definitions_and_then_prepares_their_stream(pair):
    old, new = pair.primary, pair.standby
    old.put("users", "late", password="late", tags="")
    pair.wait_for_definitions()
    with pair.links[old, new].hold_back():
        old.request("DELETE", "users", "late")
        old.declare("late", queue_type="stream")
        old.publish("late", [b"old"])
        pair.begin_switchover(by_command=False)
        end = now_ms() + LONGEST_LIMITED_WAIT
        wait_until(lambda: pair.take_turn(new)["open"] or now_ms() > end)
        assert not new.is_open
        assert new.direct()["streams"].get("prepared") != pair.epoch
    pair.finish_switchover(old)
    assert (new.get("users", "late"), new.read_stream("late")) == (None, [b"old"])
    assert new.direct()["streams"]["prepared"] == pair.epoch


def test_stream_that_is_declared_again_at_once_has_none_of_its_old_messages(pair):
    old, new = pair.primary, pair.standby
    old.declare("events", queue_type="stream")
    old.publish("events", [b"old"])
    wait_for_value(lambda: new.count("events"), 1)
    old.request("DELETE", "queues", "/", "events")
    old.declare("events", queue_type="stream")
    old.publish("events", [b"new"])
    pair.switch_over()
    assert new.read_stream("events") == old.read_stream("events") == [b"new"]


@pytest.mark.parametrize("earlier", [[], [b"old"]], ids=["empty", "used"])
def test_stream_gets_its_new_arguments_although_its_messages_came_first(pair, earlier):
    primary, standby = pair.primary, pair.standby

    def read_arguments():
        return (standby.get("queues", "/", "events") or {}).get("arguments")

    primary.declare("events", queue_type="stream", max_age="1h")
    primary.publish("events", earlier)
    wait_for_value(lambda: standby.count("events"), len(earlier))
    standby.catch_up(primary)
    standby.evaluate(_SUSPEND_FOLLOWER)
    try:
        primary.request("DELETE", "queues", "/", "events")
        if earlier:
            # As the follower does while the primary's last definitions still have the stream.
            wait_for_value(read_arguments, None)
            standby.declare("events", queue_type="stream", max_age="1h")
        primary.declare("events", queue_type="stream", max_age="7D")
        primary.publish("events", [b"new"])
        wait_until(
            lambda: standby.count("events") or "restore" in standby.replica(primary)["errors"]
        )
    finally:
        standby.evaluate("suspender ! resume")
    wait_for_value(read_arguments, {"x-queue-type": "stream", "x-max-age": "7D"})
    wait_for_value(lambda: standby.read_stream("events"), [b"new"])
