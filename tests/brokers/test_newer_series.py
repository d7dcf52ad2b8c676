"""What only RabbitMQ 4.4 has follows a promotion and a backup: delayed messages, and initial offsets."""

import base64

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.delays import collect_due, count_delayed, publish_delayed
from tests.brokers.regions import now_ms
from tests.brokers.waiting import wait_for_value
from tests.support.series import needs_newer_series

pytestmark = needs_newer_series

DAY = 86_400_000

# What a backup's Job and a restore ask the management API for.
_COPY_BY_BACKUP = """
{Id, _} = hd([One || {_, #{name := Of}} = One <- maps:to_list(
                                  warren_replication_store:query(list_queues, [Source])), Of =:= Name]),
Batches = warren_replication_store:query(list_batches, [{Source, Id}, 0, 1000]),
Messages = warren_replication_store:read_messages(warren_replication_restore:select_step(Batches)),
base64:encode(iolist_to_binary(warren_replication_records:encode_messages(Messages)))
"""


@pytest.mark.parametrize("promote", ["switch_over", "fail_over"])
def test_delayed_messages_come_neither_early_nor_never_after_a_promotion(pair, promote):
    old, new, name = pair.primary, pair.standby, f"reminders.{promote}"
    old.declare(name)
    publish_delayed(old, name, make_bodies("tomorrow", 50), now_ms() + DAY)
    publish_delayed(old, name, soon := make_bodies("soon", 50), now_ms() + 5000)
    old.publish(name, at_once := make_bodies("at-once", 50))
    new.catch_up(old)
    getattr(pair, promote)()
    assert sorted(collect_due(new, name, 100)) == sorted(soon + at_once)
    pair.heal()
    pair.wait_until_handed_over(old)
    assert (count_delayed(new, name), new.count(name), old.count(name)) == (50, 50, 0)
    pair.switch_over()
    assert (count_delayed(old, name), old.count(name), new.count(name)) == (50, 50, 0)


def test_a_delayed_message_that_the_lost_region_brings_back_is_still_delayed(pair):
    old, new = pair.primary, pair.standby
    old.declare("mixed")
    publish_delayed(old, "mixed", [b"restored"], now_ms() + DAY)
    new.catch_up(old)
    pair.switch_over()
    publish_delayed(new, "mixed", [b"sooner"], now_ms() + DAY // 2)
    old.catch_up(new)
    pair.cut(old)
    publish_delayed(new, "mixed", [b"only here"], now_ms() + DAY // 4)
    pair.fail_over()
    pair.heal()
    pair.wait_until_handed_over(new)
    assert (count_delayed(old, "mixed"), old.count("mixed"), new.count("mixed")) == (3, 3, 0)


def test_a_delayed_message_from_a_backup_keeps_its_time(pair):
    old, new = pair.primary, pair.standby
    old.declare("saved", "restored")
    publish_delayed(old, "saved", [b"tomorrow"], now_ms() + DAY)
    publish_delayed(old, "saved", [b"soon"], now_ms() + 2000)
    new.catch_up(old)
    records = base64.b64decode(new.evaluate(_COPY_BY_BACKUP, Source=old.name, Name="saved"))
    answer = old.request("POST", "warren", "restored", "/", "restored", body=records)
    assert answer == (200, {"confirmed": 2})
    assert (collect_due(old, "restored", 1), count_delayed(old, "restored")) == ([b"soon"], 1)


@pytest.mark.parametrize("start", [1, 5_000_000, 2**62 - 1])
def test_a_stream_keeps_its_initial_offset_through_promotions(pair, log, start):
    old, new = pair.primary, pair.standby
    old.declare(log.name, queue_type="stream", stream_initial_offset=start, max_length_bytes=10**9)
    pair.wait_for_definitions()
    log.publish(old, first := make_bodies("first", 20))
    new.wait_for_streams(old)
    assert log.read(new) == list(enumerate(first, start))
    assert new.replica(old)["notices"] == []
    pair.switch_over()
    log.publish(new, second := make_bodies("second", 20))
    old.wait_for_streams(new)
    assert log.read(old) == list(enumerate(first + second, start))
    pair.fail_over()
    log.publish(old, [b"last"])
    assert log.read_bodies(old, after=start + 39) == [b"last"]


def test_an_empty_stream_gets_the_initial_offset_of_its_new_declaration(pair, log):
    old, new = pair.primary, pair.standby
    old.declare(log.name, queue_type="stream", stream_initial_offset=900)
    pair.wait_for_definitions()
    pair.cut(new)
    old.request("DELETE", "queues", "/", log.name)
    old.declare(log.name, queue_type="stream", stream_initial_offset=100)
    log.publish(old, [b"first"])
    pair.heal()
    new.wait_for_streams(old)
    wait_for_value(lambda: log.read(new), [(100, b"first")])
