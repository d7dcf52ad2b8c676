"""A standby has each entry that the primary's stream has, byte for byte."""

from __future__ import annotations

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.streams import read_bounds
from tests.brokers.waiting import wait_until
from tests.support.stream_client import ENCODINGS

_READ_LIMIT = """
Writer = warren_replication_osiris:find_writer(<<"/">>, Name),
proplists:get_value(max_bytes, maps:get(retention, warren_replication_writer:describe_segment(Writer)))
"""


def test_failover_keeps_all_messages_of_a_stream_that_fits_its_size_limit(pair, log):
    limits = {"max_length_bytes": 10_000_000, "stream_max_segment_size_bytes": 1_000_000}
    pair.primary.declare(log.name, queue_type="stream", **limits)
    log.publish(pair.primary, bodies := make_bodies("m", 45_000, 100))
    pair.standby.wait_for_streams(pair.primary)
    pair.fail_over()
    read_bounds(log, pair.primary)
    assert log.read_bodies(pair.primary) == bodies


def test_failover_keeps_entries_of_each_encoding_and_the_failback_repeats_none(pair, log):
    old, new = pair.primary, pair.standby
    old.declare(log.name, queue_type="stream")
    bodies = {encoding: make_bodies(encoding, 1000) for encoding in ENCODINGS}
    for encoding, some in bodies.items():
        log.publish(old, some, encoding)
    new.wait_for_streams(old)
    entries = log.read_entries(old)
    pair.cut(old)
    log.publish(old, tail := make_bodies("tail", 20), "zstd")
    pair.fail_over()
    assert log.read_entries(new) == entries
    pair.heal()
    for target, source in ((new, old), (old, new), (new, old)):
        target.wait_for_streams(source)
    assert log.read_bodies(new) == [*(one for some in bodies.values() for one in some), *tail]


@pytest.mark.parametrize("planned", [True, False], ids=["switchover", "failover"])
def test_standby_keeps_all_that_a_primary_at_its_size_limit_has(pair, log, planned):
    """Messages with other filter values share no chunk, so these copies are twice as large."""
    old, new = pair.primary, pair.standby
    limits = {"max_length_bytes": 30_000, "stream_max_segment_size_bytes": 5000}
    old.declare(log.name, queue_type="stream", **limits)
    for turn in range(8):
        for body in make_bodies(f"m{turn}", 60, 100):
            log.publish(old, [body], value=body[:10].decode())
        new.wait_for_streams(old)
        assert read_bounds(log, new)[0] <= read_bounds(log, old)[0]
    assert read_bounds(log, new)[0] > 0, "the standby has removed nothing"
    kept = log.read(old)
    (pair.switch_over if planned else pair.fail_over)()
    log.publish(new, [b"new"])
    read_bounds(log, new)
    assert log.read(new)[-len(kept) - 1 : -1] == kept


def test_new_primary_returns_to_its_size_limit_once_its_stream_has_grown(pair, log):
    limits = {"max_length_bytes": 20_480, "stream_max_segment_size_bytes": 4096}
    pair.primary.declare(log.name, queue_type="stream", **limits)
    log.publish(pair.primary, make_bodies("m", 100, 100))
    pair.switch_over()
    assert pair.primary.evaluate(_READ_LIMIT, Name=log.name) > 20_480

    def has_returned() -> bool:
        log.publish(pair.primary, [bytes(3000)])
        return pair.primary.evaluate(_READ_LIMIT, Name=log.name) == 20_480

    wait_until(has_returned)
    assert read_bounds(log, pair.primary)[0] > 0
