"""A synchronous queue waits for itself alone."""

from tests.brokers.cluster import make_bodies
from tests.brokers.regions import now_ms
from tests.brokers.synchronous import fill_queue, hold_messages, is_confirmed
from tests.brokers.waiting import wait_for_value, wait_until

DYING = {"dead_letter_exchange": "amq.direct", "dead_letter_routing_key": "dead"}

_FIND_PROCESS = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, Name)),
Process = whereis(element(1, amqqueue:get_pid(Queue))),
"""
_SUSPEND = """
register(suspender, spawn(fun() -> erlang:suspend_process(Process), receive resume -> ok end end))
"""
_COUNT_QUERIES = (
    "length([Call || {'$gen_call', _, _} = Call <- element(2, process_info(Process, messages))])"
)
_PASSES = "{warren_replication_progress, end_pass, 3}"


def declare_with_dead_letters(region, name):
    region.declare("dead")
    region.declare(name, **DYING)
    with region.channel() as channel:
        channel.queue_bind("dead", "amq.direct", "dead")


def wait_for_confirm_without(region, queue, count_steps):
    """Waits for a confirm during which a counter stands still."""
    with region.channel() as channel:
        channel.confirm_delivery()

        def is_independent() -> bool:
            before = count_steps()
            channel.basic_publish("", queue, b"")
            return count_steps() == before > 0

        wait_until(is_independent)


def test_a_confirm_waits_neither_for_a_stuck_neighbour_nor_for_a_listing_after_a_reconnect(pair):
    """The stuck queue makes each page of the listing take seconds."""
    primary, standby = pair.primary, pair.standby
    pair.synchronize()
    primary.declare("stuck")
    declare_with_dead_letters(primary, "sync.deep")
    for name, count in (("stuck", 1), ("dead", 100_000), ("sync.deep", 100_000)):
        fill_queue(primary, name, count)
    standby.catch_up(primary)
    pair.cut(standby)
    primary.evaluate(_FIND_PROCESS + _SUSPEND, Name="stuck")
    try:
        healed, before = now_ms(), standby.replica(primary)["messages"]
        pair.heal()
        assert is_confirmed(primary, "sync.deep")
        replica = standby.replica(primary)
        assert replica["messages"] == before + 1
        assert replica["complete_until"] < healed
        wait_for_confirm_without(
            primary,
            "sync.deep",
            lambda: primary.evaluate(_FIND_PROCESS + _COUNT_QUERIES, Name="stuck"),
        )
    finally:
        primary.evaluate("suspender ! resume")


def test_a_queue_with_a_dead_letter_exchange_does_not_wait_for_a_neighbours_backlog(pair):
    primary, standby = pair.primary, pair.standby
    pair.synchronize()
    primary.declare("backlog")
    declare_with_dead_letters(primary, "sync.mortal")
    with primary.channel() as channel:
        channel.queue_bind("backlog", "amq.direct", "another key")
    standby.catch_up(primary)
    before = standby.replica(primary)["messages"]
    pair.cut(standby)
    primary.publish("backlog", make_bodies("backlog", 400, 2**17))
    pair.heal()
    pair.links[primary, standby].rate = 2**20
    with primary.channel() as channel:
        channel.confirm_delivery()
        channel.basic_publish("", "sync.mortal", b"payment")
    assert standby.replica(primary)["messages"] < before + 400


def test_a_confirm_needs_no_look_at_unacknowledged_messages_or_at_exclusive_queues(pair):
    primary, standby = pair.primary, pair.standby
    pair.synchronize()
    primary.declare("sync.held", "sync.free")
    standby.catch_up(primary)
    before = standby.replica(primary)["messages"]
    fill_queue(primary, "sync.held", 100_000)
    primary.evaluate(f"erlang:trace_pattern({_PASSES}, true, [call_count])")
    with hold_messages(primary, "sync.held", 100_000), primary.channel() as other:
        assert is_confirmed(primary, "sync.held")

        def count_passes() -> int:
            other.queue_delete(other.queue_declare("", exclusive=True).method.queue)
            return primary.evaluate(f"element(2, erlang:trace_info({_PASSES}, call_count))")

        wait_for_confirm_without(primary, "sync.free", count_passes)
        other.queue_delete("sync.held")
    primary.consume("sync.free")
    wait_for_value(lambda: standby.replica(primary)["messages"], before)
