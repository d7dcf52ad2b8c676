"""A stream's reader may get a message again after a promotion, and never skips one."""

from __future__ import annotations

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.streams import publish_with_stored_offsets, read_bounds
from tests.brokers.waiting import wait_for_value, wait_until

_END_SENDER = "exit(warren_replication_status:read_field({sender, Peer}, process), kill)"
_COUNT_BEFORE_OPENING = """
warren_replication_status:update(streams, #{count => 0}),
Directive = warren_replication_status:read_directive(),
#{streams := #{count := Count}} = warren_replication_status:direct(Directive#{open => false}),
warren_replication_status:direct(Directive),
Count
"""


def test_named_reader_gets_exactly_its_backlog_after_a_switchover_and_back(pair, log):
    pair.primary.declare(log.name, queue_type="stream")
    publish_with_stored_offsets(log, pair.primary, bodies := make_bodies("m", 1500))
    pair.switch_over()
    assert log.resume(pair.primary) == bodies[1000:]
    assert log.read(pair.primary) == log.read(pair.standby)
    log.store_after(pair.primary, bodies[1199])
    pair.switch_over()
    assert log.resume(pair.primary) == bodies[1200:]
    assert pair.primary.count(log.name) < 2 * len(bodies), "the stream has jumped"


def test_region_that_is_about_to_open_reports_a_stream_that_it_has_not_counted_yet(pair, log):
    """With a count of 0, the agent would open before the stream has its producers' sequences."""
    pair.primary.declare(log.name, queue_type="stream")
    assert pair.primary.evaluate(_COUNT_BEFORE_OPENING) > 0


def test_reader_with_a_filter_gets_its_messages_after_a_switchover(pair, log):
    pair.primary.declare(log.name, queue_type="stream")
    log.publish(pair.primary, red := make_bodies("red", 1500), value="red")
    log.publish(pair.primary, make_bodies("blue", 100), value="blue")
    log.publish(pair.primary, make_bodies("plain", 100))
    pair.switch_over()
    assert log.read_bodies(pair.primary, value="red") == red


def test_named_producer_that_sends_its_last_messages_again_stores_none_twice(pair, log):
    pair.primary.declare(log.name, queue_type="stream")
    log.publish(pair.primary, bodies := make_bodies("m", 1500), producer="meter")
    pair.switch_over()
    assert log.query_sequence(pair.primary, "meter") == 1500
    log.publish(pair.primary, [*bodies[1400:], b"next"], producer="meter", first_id=1401)
    assert log.read_bodies(pair.primary) == [*bodies, b"next"]


def fail_over_with_a_tail(pair, log) -> list[bytes]:
    """Returns the 200 messages that the new primary lacks, behind 1,500 that it has."""
    old = pair.primary
    old.declare(log.name, queue_type="stream")
    log.publish(old, make_bodies("m", 1500))
    pair.standby.catch_up(old)
    pair.cut(old)
    log.publish(old, tail := make_bodies("tail", 200))
    pair.fail_over()
    return tail


def test_running_reader_gets_what_the_new_primary_confirms_after_a_failover(pair, log):
    old = pair.primary
    fail_over_with_a_tail(pair, log)
    remembered, _ = log.read(old)[-1]
    log.publish(pair.primary, new := make_bodies("new", 100))
    assert log.read_bodies(pair.primary, remembered) == new
    with pair.primary.channel() as channel:
        channel.basic_qos(prefetch_count=100)
        deliveries = channel.consume(log.name, arguments={"x-stream-offset": remembered + 1})
        assert [next(deliveries)[2] for _ in new] == new


def test_reader_that_passed_the_lost_messages_gets_them_after_a_failback(pair, log):
    old, tail = pair.primary, fail_over_with_a_tail(pair, log)
    log.publish(pair.primary, [b"new"])
    log.store_after(pair.primary, b"new")
    remembered, _ = log.read(pair.primary)[-1]
    pair.heal()
    pair.wait_until_handed_over(old)
    pair.switch_over()
    assert log.resume(old) == log.read_bodies(old, remembered) == tail


def test_reader_gets_the_lost_messages_although_both_regions_failed_in_turn(pair, log):
    first, second, tail = pair.primary, pair.standby, fail_over_with_a_tail(pair, log)
    log.publish(second, [b"in second"])
    remembered, _ = log.read(second)[-1]
    pair.fail_over()
    log.publish(first, [b"in first"])
    assert log.read_bodies(first, remembered) == [b"in first"]
    pair.heal()
    expected = {*tail, b"in first"}
    wait_until(lambda: expected <= set(log.read_bodies(first, remembered)))


def test_old_primary_that_serves_at_its_old_epoch_gives_out_no_offset_of_its_successor(pair, log):
    old, tail = pair.primary, fail_over_with_a_tail(pair, log)
    log.publish(pair.primary, [b"in new"])
    remembered, _ = log.read(pair.primary)[-1]
    log.publish(old, [b"in old"])
    in_old, in_new = dict(log.read(old)), dict(log.read(pair.primary))
    assert all(in_old[offset] == in_new[offset] for offset in in_old.keys() & in_new.keys())
    pair.heal()
    wait_for_value(lambda: log.read_bodies(pair.primary, remembered), [*tail, b"in old"])


def test_empty_stream_jumps_too(pair, log):
    old, new = pair.primary, pair.standby
    old.declare(log.name, queue_type="stream")
    wait_for_value(lambda: new.count(log.name), 0)
    pair.cut(old)
    log.publish(old, [b"lost"])
    pair.fail_over()
    log.publish(new, [b"new"])
    assert log.read_bodies(new, 0) == [b"new"]


@pytest.mark.parametrize("obstacle", ["link", "restore", "restore and no agent"])
def test_copies_do_not_push_a_returning_primarys_last_messages_out(pair, log, obstacle):
    """The new primary has room for them, and takes them later than the old one gets its copies."""
    old, new = pair.primary, pair.standby
    limits = {"max_length_bytes": 100_000, "stream_max_segment_size_bytes": 10_000}
    old.declare(log.name, queue_type="stream", **limits)
    wait_for_value(lambda: new.count(log.name), 0)
    pair.cut(old)
    log.publish(old, tail := make_bodies("tail", 20))
    pair.fail_over()
    new.direct(restore=[])
    pair.tell_role(old)
    pair.links[new, old].heal()
    if obstacle != "link":
        pair.links[old, new].heal()
        new.wait_for_replica(old, lambda replica: replica["messages"] >= len(tail))
    for number in range(6):
        log.publish(new, make_bodies(f"new{number}", 600, 100))
        (old.catch_up if obstacle == "link" else old.wait_for_streams)(new)
    if obstacle != "link":
        wait_until(lambda: read_bounds(log, old)[0] > len(tail))
        if obstacle == "restore and no agent":
            # As when its store has a new leader, which the agent has yet to direct.
            old.direct(follow=None)
            old.evaluate(_END_SENDER, Peer=new.name)
        new.catch_up(old)
        pair.tell_role(old)
    else:
        old.wait_for_replica(new, lambda one: not one["messages"] or "restore" in one["errors"])
    pair.heal()
    pair.tell_role(new)
    new.wait_for_streams(old)
    assert log.read_bodies(new)[-len(tail) :] == tail
    old.wait_for_streams(new)
    assert log.read_bodies(old)[-len(tail) :] == tail
