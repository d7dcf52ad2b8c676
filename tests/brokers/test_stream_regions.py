"""Readers keep their place in regions of several brokers, with two standbys, and through an upgrade."""

from __future__ import annotations

import pytest

from tests.brokers.broker import Broker
from tests.brokers.cluster import make_bodies
from tests.brokers.regions import Region, run_regions
from tests.brokers.streams import publish_with_stored_offsets, read_bounds
from tests.brokers.waiting import wait_for_value, wait_until

RELEASE = "e981d171"
ANNOTATING = "14edfc7e"
"""The last release that writes an origin into each copied message."""

_LIST_UNREADABLE = 'warren_replication_status:read_field({replica, <<"east">>}, unreadable)'
_MOVE_WRITER = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, Name)),
{ok, _} = rabbit_stream_coordinator:restart_stream(Queue, #{preferred_leader_node => binary_to_atom(Node)}),
ok
"""
_LEAD_STORE = """
catch ra:transfer_leadership(warren_replication_store:leader(), warren_replication_store:member()),
warren_replication_store:is_leader()
"""
_LIST_REPLICAS = """
Writer = warren_replication_osiris:find_writer(<<"/">>, Name),
Replicas = erpc:call(node(Writer), warren_replication_osiris, list_replicas, [Writer]),
"""
_SUSPEND_MEMBER = f"""{_LIST_REPLICAS}
length(Replicas) =:= 2 andalso sys:suspend(hd(Replicas)) =:= ok
    andalso base64:encode(term_to_binary(hd(Replicas)))
"""
_COUNT_OTHER_MEMBERS = (
    f"{_LIST_REPLICAS} length(Replicas -- [binary_to_term(base64:decode(Member))])"
)
_LIST_UPDATING = """
[Node || {_, Node, _} <- warren_replication_stuck_members:list_updating(rabbit_stream_coordinator:state())]
"""
_FIND_WRITER = 'node(warren_replication_osiris:find_writer(<<"/">>, Name))'


def list_mismatches(region: Region) -> list[str] | None:
    found = region.direct()["streams"].get("mismatches")
    return found and [one["stream"] for one in found]


def test_full_segments_move_no_offset_and_keep_what_clients_have_stored(tmp_path, log):
    with run_regions(tmp_path, east=1, west=3) as regions:
        east, west = regions.all
        east.declare(log.name, queue_type="stream", stream_max_segment_size_bytes=4096)
        log.publish(east, first := make_bodies("first", 10), producer="meter")
        log.store_after(east, first[4])
        for number in range(10):
            log.publish(east, make_bodies(f"m{number}", 30))
            west.wait_for_streams(east)
        regions.switch_over()
        for broker in west.brokers:
            west.evaluate(_MOVE_WRITER, Name=log.name, Node=broker.node)
            wait_until(lambda: west.count(log.name))
            assert (log.resume(west)[:5], log.query_sequence(west, "meter")) == (first[5:], 10)
        assert log.read(west) == log.read(east)


def test_each_member_of_a_standbys_stream_keeps_what_the_primary_has_through_restarts(
    tmp_path, log
):
    """A member that returns catches up across the ends of segments, without a new copy."""
    with run_regions(tmp_path, east=1, west=3) as regions:
        east, west = regions.all
        west.wait_for_voters()
        limits = {"max_length_bytes": 24_000, "stream_max_segment_size_bytes": 4096}
        east.declare(log.name, queue_type="stream", **limits)

        def publish(turns: range) -> None:
            for turn in turns:
                for body in make_bodies(f"m{turn}", 50, 100):
                    log.publish(east, [body], value=body[:10].decode())
                west.wait_for_streams(east)

        def list_segments(broker: Broker) -> list[int]:
            broker.evaluate("sys:get_state(osiris_retention, infinity), ok")
            return sorted(
                int(one.stem) for one in broker.directory.glob("data/*/stream/*/*.segment")
            )

        publish(range(7))
        writer = west.evaluate(_FIND_WRITER, Name=log.name)
        away, other = (broker for broker in reversed(west.brokers) if broker.node != writer)
        away.kill()
        publish(range(7, 8))
        regions.restart(west)
        wait_for_value(lambda: list_segments(away)[-1], list_segments(other)[-1])
        first, _ = read_bounds(log, east)
        for broker in west.brokers:
            assert 0 < list_segments(broker)[0] <= first
        kept = log.read(east)
        west.evaluate(_MOVE_WRITER, Name=log.name, Node=away.node)
        wait_until(lambda: west.count(log.name))
        regions.switch_over()
        assert log.read(west)[-len(kept) :] == kept


def test_member_that_has_missed_a_raised_limit_is_started_again(tmp_path, log):
    with run_regions(tmp_path, east=1, west=3) as regions:
        east, west = regions.all
        west.wait_for_voters()
        limits = {"max_length_bytes": 24_000, "stream_max_segment_size_bytes": 4096}
        east.declare(log.name, queue_type="stream", **limits)
        log.publish(east, [b"first"])
        west.wait_for_streams(east)
        member = wait_until(lambda: west.evaluate(_SUSPEND_MEMBER, Name=log.name))
        log.publish(east, make_bodies("m", 50, 100))
        west.wait_for_streams(east)
        wait_until(lambda: west.evaluate(_LIST_UPDATING))
        west.evaluate("exit(binary_to_term(base64:decode(Member)), kill)", Member=member)
        wait_for_value(lambda: west.evaluate(_COUNT_OTHER_MEMBERS, Name=log.name, Member=member), 2)


def test_second_standby_keeps_the_offsets_through_a_failover(tmp_path, log):
    with run_regions(tmp_path, east=1, west=1, north=1) as regions:
        east, west, north = regions.all
        east.declare(log.name, queue_type="stream")
        publish_with_stored_offsets(log, east, bodies := make_bodies("m", 700))
        for standby in (west, north):
            standby.wait_for_streams(east)
        regions.cut(east)
        log.publish(east, tail := make_bodies("tail", 20))
        regions.fail_over(west)
        log.publish(west, [b"new"])
        regions.heal()
        regions.wait_until_handed_over(east)
        log.publish(west, [b"last"])
        north.wait_for_streams(west)
        north.wait_for_streams(east)
        assert log.read(north) == log.read(west)
        regions.switch_over(north)
        assert log.resume(north) == [*bodies[200:], b"new", *tail, b"last"]


def test_messages_that_come_through_another_standby_keep_their_offsets(tmp_path, log):
    with run_regions(tmp_path, east=1, west=1, north=1) as regions:
        east, west, _ = regions.all
        east.declare(log.name, queue_type="stream")
        wait_for_value(lambda: west.count(log.name), 0)
        regions.links[east, west].cut()
        publish_with_stored_offsets(log, east, bodies := make_bodies("m", 700))
        wait_for_value(lambda: log.read_bodies(west), bodies)
        assert log.read(west) == log.read(east)


def upgrade(regions, region: Region) -> None:
    region.kill()
    region.broker.release = None
    regions.restart(region)


@pytest.mark.parametrize(
    ("order", "segment"), [(1, 1000), (-1, 10**6)], ids=["primary first", "standby first"]
)
def test_offset_that_was_stored_before_an_upgrade_is_translated(tmp_path, log, order, segment):
    with run_regions(tmp_path, RELEASE, east=1, west=1) as regions:
        east, west = regions.all
        # With small segments, each chunk that the release copies follows a snapshot.
        east.declare(log.name, queue_type="stream", stream_max_segment_size_bytes=segment)
        publish_with_stored_offsets(log, east, bodies := make_bodies("m", 1500))
        for region in regions.all[::order]:
            west.wait_for_streams(east)
            upgrade(regions, region)
            wait_until(lambda region=region: region.count(log.name))
            log.publish(east, more := make_bodies(region.name, 10))
            bodies += more
        # An upgraded primary repeats the stored offsets when its standby has connected again.
        west.wait_for_streams(east)
        regions.switch_over()
        assert log.resume(west) == bodies[1000:]
        wait_for_value(lambda: list_mismatches(west), [f"//{log.name}"])
        log.store_after(west, bodies[1099])
        regions.switch_over()
        assert log.resume(east) == bodies[1100:]


def test_switchover_gives_out_no_offset_again_of_an_idle_stream_that_a_release_copied(
    tmp_path, log
):
    with run_regions(tmp_path, RELEASE, east=1, west=1) as regions:
        east, west = regions.all
        east.declare(log.name, queue_type="stream")
        publish_with_stored_offsets(log, east, make_bodies("m", 1500))
        west.wait_for_streams(east)
        upgrade(regions, west)
        wait_until(lambda: west.count(log.name))
        remembered, _ = log.read(east)[-1]
        regions.switch_over()
        log.publish(west, [b"new"])
        assert log.read_bodies(west, remembered) == [b"new"]


def test_stream_jumps_whose_writer_runs_in_a_broker_of_the_last_release(tmp_path, log):
    def keep_one_broker_old(region: Region) -> None:
        if len(region.brokers) > 1:
            region.brokers[1].release = "f20b16d7"

    with run_regions(tmp_path, None, keep_one_broker_old, east=1, west=2) as regions:
        east, west = regions.all
        new, old = west.brokers
        west.wait_for_voters()
        east.declare(log.name, queue_type="stream")
        log.publish(east, [b"before"])
        west.wait_for_streams(east)

        def is_written_by_the_old_broker() -> bool:
            west.evaluate(_MOVE_WRITER, Name=log.name, Node=old.node)
            return west.evaluate(_FIND_WRITER, Name=log.name) == old.node

        wait_until(is_written_by_the_old_broker)
        wait_until(lambda: new.evaluate(_LEAD_STORE))
        regions.fail_over()
        log.publish(west, [b"new"])
        assert log.read(west, 0) == [(20_000_000_000, b"new")]


@pytest.mark.parametrize("order", [1, -1], ids=["primary first", "standby first"])
def test_stream_that_has_jumped_is_upgraded_and_no_message_is_skipped(tmp_path, log, order):
    """The regions switch over and back while one runs the release, and once more when neither does."""
    with run_regions(tmp_path, ANNOTATING, east=1, west=1) as regions:
        east, west = regions.all
        east.declare(log.name, queue_type="stream", stream_max_segment_size_bytes=20_000)
        log.publish(east, bodies := make_bodies("first", 300), producer="meter")
        west.wait_for_streams(east)
        regions.cut(east)
        log.publish(east, tail := make_bodies("tail", 20))
        regions.fail_over()
        log.store_after(west, bodies[199])
        regions.heal()
        regions.wait_until_handed_over(east)
        bodies += tail

        def publish_and_switch_over(*encodings: str) -> None:
            remembered, _ = log.read(old := regions.primary)[-1]
            new = make_bodies(f"red{regions.epoch}", 50)
            log.publish(old, new, value="red")
            for encoding in encodings:
                log.publish(old, more := make_bodies(f"{encoding}{regions.epoch}", 50), encoding)
                new += more
            bodies.extend(new)
            regions.switch_over()
            assert log.read_bodies(regions.primary, remembered) == new
            assert log.read_bodies(regions.primary, remembered, "red") == new[:50]
            assert log.query_sequence(regions.primary, "meter") == 300
            regions.primary.wait_for_streams(old)

        first, second = (west, east)[::order]
        upgrade(regions, first)
        wait_until(lambda: first.count(log.name))
        for _ in range(2):
            publish_and_switch_over("amqp", "gzip")
        upgrade(regions, second)
        wait_until(lambda: second.count(log.name))
        for _ in range(2):
            publish_and_switch_over("bytes", "zstd")
        assert (log.read_bodies(west), log.resume(west)) == (bodies, bodies[200:])
        assert log.read_bodies(east) == [*bodies[:320], *bodies[300:]]


def test_region_takes_entries_as_they_are_only_when_its_last_broker_is_upgraded(tmp_path, log):
    """A broker of the release would take such copies for its region's own, and send them back."""

    def keep_one_broker_old(region: Region) -> None:
        if len(region.brokers) > 1:
            region.brokers[2].release = ANNOTATING

    with run_regions(tmp_path, None, keep_one_broker_old, east=1, west=3) as regions:
        east, west = regions.all
        new, _, old = west.brokers
        west.wait_for_voters()
        wait_until(lambda: new.evaluate(_LEAD_STORE))
        east.declare(log.name, queue_type="stream")
        log.publish(east, [b"before"])
        west.wait_for_streams(east)
        assert b"x-warren-origin" in log.read_entries(west)[0][1]
        log.publish(east, make_bodies("waits", 20), "zstd")
        wait_until(lambda: new.evaluate(_LIST_UNREADABLE))
        old.kill()
        old.release = None
        regions.restart(west)

        def is_copied_as_it_is() -> bool:
            log.publish(east, [b"after"])
            west.wait_for_streams(east)
            return log.read_entries(west)[-1] == log.read_entries(east)[-1]

        wait_until(is_copied_as_it_is)
        east.wait_for_streams(west)
        assert log.read(west) == log.read(east)
