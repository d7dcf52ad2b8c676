"""A purge or a deletion in the open region ends what was still to be restored, and nothing else."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pika
import pytest

from tests.brokers.broker import HOST
from tests.brokers.cluster import make_bodies
from tests.brokers.oracle.amqp10 import CONNECT
from tests.brokers.regions import CONVERTING, Region, Regions, run_regions
from tests.brokers.waiting import wait_for_value, wait_until

_PURGE_BY_AMQP10 = """
code:add_paths(filelib:wildcard("/usr/lib/rabbitmq/lib/*/plugins/rabbitmq_amqp_client-*/ebin")),
{ok, Links} = rabbitmq_amqp_client:attach_management_link_pair_sync(Session, <<"management">>),
{ok, _} = rabbitmq_amqp_client:purge_queue(Links, Name),
amqp10_client:close_connection(Connection)
"""
_DELETE_AS_JOB = """
{ok, _} = application:ensure_all_started(inets),
Headers = [{"authorization", "Basic " ++ base64:encode_to_string("guest:guest")}
           | [{"user-agent", "warren-topology"} || IsNamed]],
{ok, {{_, 204, _}, _, _}} = httpc:request(delete, {Url, Headers}, [{ssl, []}], []), ok
"""
_EXPIRE = 'rabbit_quorum_queue:spawn_deleter(rabbit_misc:r(<<"/">>, queue, Name)), ok'
_LIST_DISCARDS = """
[Name || Name <- Names,
         warren_replication_metadata:read_own([discards, Source, <<"/">>, Name, <<"quorum">>]) =/= none]
"""
_ADD_DISCARDS = """
Discard = {warren_replication_role:read_epoch(), 0},
[warren_replication_metadata:write_own([discards, Source, <<"jobs">>, integer_to_binary(Job), <<"quorum">>],
                                       Discard) || Job <- lists:seq(1, Count)],
ok
"""
_MARK_FOLLOWED = "warren_replication_status:update({replica, Source}, #{followed_until => -1})"
_RECORD_OPENING = """
Directive = #{open => true, epoch => 1000, promoting => [<<"north">>]},
warren_replication_inheritance:record_opening(<<"north">>, Directive),
warren_replication_inheritance:has_opened(Directive#{open := false})
"""
_READ_COMPARED_EPOCH = """
[Epoch || {Epoch, []} <- [warren_replication_metadata:read_own([compared, <<"east">>])]]
"""
_TAKE_LEAD = """
catch ra:transfer_leadership(warren_replication_store:leader(), warren_replication_store:member()),
warren_replication_store:is_leader()
"""
OLD, LATE = make_bodies("old", 50), make_bodies("late", 5)
either_promotion = pytest.mark.parametrize("planned", [True, False], ids=["switchover", "failover"])


def fill_queue(region: Region, name: str, bodies: list[bytes], vhost="/") -> None:
    with region.channel(vhost) as channel:
        channel.confirm_delivery()
        for body in bodies:
            channel.basic_publish("", name, body, mandatory=True)


def delete(region: Region, *path: str) -> None:
    assert region.request("DELETE", *path)[0] == 204


def wait_for_comparison(region: Region, source: Region) -> None:
    """Waits for a whole turn of the worker that follows a region's definitions."""
    for _ in range(2):
        region.evaluate(_MARK_FOLLOWED, Source=source.name)
        region.wait_for_replica(source, lambda replica: replica["followed_until"] != -1)


def finish_promotion(pair: Regions, old: Region) -> None:
    """Lets the restore run, and the old primary return."""
    pair.tell_role(pair.primary)
    pair.heal()
    pair.wait_until_handed_over(old)


@either_promotion
def test_purges_and_deletions_end_what_was_to_be_restored(pair, planned):
    old, new = pair.primary, pair.standby
    purged = ["by.amqp091", "by.amqp10", "by.http", "by.ctl"]
    names = [*purged, "deleted", "replaced", "kept"]
    old.declare(*names)
    old.put("vhosts", "gone")
    old.put("queues", "gone", "jobs", durable=True, arguments={"x-queue-type": "quorum"})
    old.put("users", "leaver", password="leaver", tags="")
    old.put("exchanges", "/", "dropped", type="fanout", durable=True)
    with old.channel() as channel:
        for name in ("deleted", "replaced", "kept"):
            channel.queue_bind(name, "amq.direct", "key")

    def fill_all(bodies: list[bytes]) -> None:
        for name in names:
            old.publish(name, bodies)
        fill_queue(old, "jobs", bodies, "gone")

    fill_all(OLD)
    pair.wait_for_definitions()
    if not planned:
        pair.cut(old)
    fill_all(LATE)
    pair.begin_promotion(new, planned=planned)

    with new.channel() as channel:
        channel.queue_purge("by.amqp091")
        channel.queue_delete("deleted")
        channel.queue_delete("replaced")
        channel.queue_unbind("kept", "amq.direct", "key")
    new.declare("replaced")
    address = {"Host": HOST, "Port": new.broker.ports["amqp"], "Vhost": "/"}
    new.evaluate(CONNECT + _PURGE_BY_AMQP10, **address, Name="by.amqp10")
    delete(new, "queues", "/", "by.http", "contents")
    new.broker.run_commands("rabbitmqctl purge_queue by.ctl")
    for path in (("vhosts", "gone"), ("users", "leaver"), ("exchanges", "/", "dropped")):
        delete(new, *path)
    pair.tell_role(new)
    for name in (*purged, "replaced"):
        new.publish(name, [b"new"])
    finish_promotion(pair, old)

    def check_region(region: Region) -> None:
        counts = {name: region.count(name) for name in names}
        assert counts == dict.fromkeys(names, 1) | {"deleted": None, "kept": len(OLD + LATE)}
        assert region.get("exchanges", "/", "amq.direct", "bindings", "source") == []
        for path in (("vhosts", "gone"), ("users", "leaver"), ("exchanges", "/", "dropped")):
            assert region.get(*path) is None

    check_region(new)
    wait_for_value(lambda: (old.count("deleted"), old.get("vhosts", "gone")), (None, None))
    pair.switch_over()
    check_region(old)
    assert (old.consume("replaced"), old.consume("kept")) == ([b"new"], OLD + LATE)


@either_promotion
def test_queues_stay_empty_that_are_purged_or_deleted_while_they_fill(pair, planned):
    old, new = pair.primary, pair.standby
    old.declare("purged", "deleted")
    for name in ("purged", "deleted"):
        old.publish(name, make_bodies("old", 5000))
    pair.wait_for_definitions()
    pair.begin_promotion(new, planned=planned)
    with ThreadPoolExecutor() as threads, new.channel() as channel:
        restoring = threads.submit(pair.tell_role, new)
        wait_until(lambda: new.count("purged"))
        channel.queue_purge("purged")
        assert new.count("purged") == 0
        channel.queue_delete("deleted")
        channel.basic_publish("", "purged", b"new")
        restoring.result()
    finish_promotion(pair, old)
    assert (new.consume("purged"), new.count("deleted")) == ([b"new"], None)
    wait_for_value(lambda: (old.count("purged"), old.count("deleted")), (0, None))


def test_a_discard_takes_no_message_that_was_due_in_another_queue(pair):
    old, new = pair.primary, pair.standby
    old.declare("work")
    delays = ["delay.purged", "delay.deleted"]
    old.declare(*delays, dead_letter_exchange="", dead_letter_routing_key="work")
    for name in delays:
        old.publish(name, [b"waits"], expiration="3600000")
        # A quorum queue lets a message expire only at its head, so east still has this one.
        old.publish(name, [name.encode()], expiration="1")
    pair.wait_for_definitions()
    pair.begin_promotion(new, planned=False)
    delete(new, "queues", "/", "delay.purged", "contents")
    delete(new, "queues", "/", "delay.deleted")
    pair.tell_role(new)
    assert sorted(new.consume("work", 2)) == [b"delay.deleted", b"delay.purged"]
    finish_promotion(pair, old)
    assert [new.count(name) for name in delays] == [0, None]


def test_deleted_stream_does_not_return_with_the_old_primary(pair, log):
    old, new = pair.primary, pair.standby
    old.declare(log.name, queue_type="stream")
    old.publish(log.name, OLD)
    new.wait_for_streams(old)
    pair.cut(old)
    old.publish(log.name, LATE)
    pair.fail_over()
    delete(new, "queues", "/", log.name)
    finish_promotion(pair, old)
    assert new.get("queues", "/", log.name) is None
    wait_for_value(lambda: old.get("queues", "/", log.name), None)


def test_stream_that_is_declared_again_loses_its_old_messages_in_the_old_primary(pair, log):
    old, new = pair.primary, pair.standby
    old.declare(log.name, queue_type="stream")
    old.publish(log.name, OLD)
    new.wait_for_streams(old)
    pair.cut(old)
    old.publish(log.name, LATE)
    pair.fail_over()
    delete(new, "queues", "/", log.name)
    new.declare(log.name, queue_type="stream")
    new.publish(log.name, [b"new"])
    old.publish(log.name, [b"after the deletion"])
    finish_promotion(pair, old)
    expected = [b"new", b"after the deletion"]
    assert new.read_stream(log.name) == expected
    old.wait_for_streams(new)
    pair.switch_over()
    assert old.read_stream(log.name) == expected


def test_only_what_a_client_has_discarded_in_the_open_region_is_dropped(pair):
    old, new = pair.primary, pair.standby
    names = ["before", "in.standby", "refused", "expired", "by.job", "by.old.job", "other.type"]
    old.declare(*names[:-1], "cut.off")
    old.put("vhosts", CONVERTING)
    with old.channel(CONVERTING) as channel:
        for name in ("backlog", "if.empty"):
            channel.queue_declare(name, durable=True)
    fill_queue(old, "backlog", OLD, CONVERTING)
    pair.switch_over()
    delete(new, "queues", "/", "before", "contents")
    pair.switch_over()
    pair.wait_for_definitions()
    pair.cut(old)
    old.declare("other.type")
    for name in (*names, "cut.off"):
        old.publish(name, LATE)
    fill_queue(old, "if.empty", LATE, CONVERTING)
    delete(new, "queues", "/", "in.standby", "contents")
    pair.begin_promotion(new, planned=False)

    for vhost, name in (("/", "refused"), (CONVERTING, "backlog")):
        with new.channel(vhost) as channel, pytest.raises(pika.exceptions.AMQPError):
            channel.queue_delete(name, if_empty=True)
    with new.channel(CONVERTING) as channel:
        channel.queue_delete("if.empty", if_empty=True)
    new.evaluate(_EXPIRE, Name="expired")
    wait_for_value(lambda: new.get("queues", "/", "expired"), None)
    for name in ("by.job", "by.old.job"):
        url = f"http://{HOST}:{new.broker.ports['http']}/api/queues/%2F/{name}"
        new.evaluate(_DELETE_AS_JOB, Url=url, IsNamed=name == "by.job")
    new.declare("other.type", queue_type="stream")
    delete(new, "queues", "/", "other.type")
    delete(new, "queues", "/", "cut.off", "contents")
    # A discard's time is exact to a millisecond.
    old.evaluate("timer:sleep(2)")
    old.publish("cut.off", [b"after the purge"])
    finish_promotion(pair, old)

    assert {name: new.consume(name) for name in names} == dict.fromkeys(names, LATE)
    assert new.consume("cut.off") == [b"after the purge"]
    counts = [new.count(name, CONVERTING) for name in ("backlog", "if.empty")]
    assert counts == [len(OLD), len(LATE)]
    delete(new, "vhosts", CONVERTING)
    wait_for_value(lambda: old.get("vhosts", CONVERTING), None)


def test_deleted_queue_does_not_return_while_the_new_primary_is_closed_again(pair):
    """As after a restart of all its brokers, before the promotion has ended."""
    old, new = pair.primary, pair.standby
    old.declare("deleted")
    pair.wait_for_definitions()
    pair.begin_promotion(new, planned=False)
    wait_for_comparison(new, old)
    delete(new, "queues", "/", "deleted")
    new.direct(open=False)
    wait_for_comparison(new, old)
    finish_promotion(pair, old)
    assert new.count("deleted") is None


def test_closed_region_that_counts_a_client_does_not_record_an_opening(pair):
    """Its directive says `open` then. It would stop following the old primary's last definitions."""
    assert pair.standby.evaluate(_RECORD_OPENING) is False
    assert pair.primary.evaluate(_RECORD_OPENING) is True


def test_queues_that_come_and_go_do_not_fill_the_metadata_store(pair):
    old, new = pair.primary, pair.standby
    old.declare("known")
    pair.wait_for_definitions()
    pair.cut(old)
    old.publish("known", LATE)
    pair.begin_promotion(new, planned=False)
    new.evaluate(_ADD_DISCARDS, Source=old.name, Count=1000)
    new.declare("job")
    for name in ("job", "known"):
        delete(new, "queues", "/", name)
    assert new.evaluate(_LIST_DISCARDS, Source=old.name, Names=["job", "known"]) == ["known"]
    finish_promotion(pair, old)
    assert new.count("known") is None


def test_discards_survive_a_new_leader_and_a_restart_and_are_deleted_in_the_end(tmp_path):
    with run_regions(tmp_path, east=1, west=3) as regions:
        east, west = regions.all
        west.wait_for_voters()
        east.declare(*(names := ["purged", "deleted", "kept"]))
        with east.channel() as channel:
            channel.queue_bind("kept", "amq.direct", "key")
        for name in names:
            east.publish(name, OLD)
        regions.wait_for_definitions()
        regions.begin_promotion(west, planned=False)
        wait_for_value(lambda: west.evaluate(_READ_COMPARED_EPOCH), [regions.epoch])
        wait_until(lambda: west.brokers[1].evaluate(_TAKE_LEAD))
        with west.channel() as channel:
            channel.queue_purge("purged")
            channel.queue_delete("deleted")
            channel.queue_unbind("kept", "amq.direct", "key")
        west.kill()
        regions.restart(west)

        def list_discards() -> list[str]:
            return west.evaluate(_LIST_DISCARDS, Source="east", Names=names)

        assert list_discards() == ["purged", "deleted"]
        finish_promotion(regions, east)
        assert [west.count(name) for name in names] == [0, None, len(OLD)]
        assert west.get("exchanges", "/", "amq.direct", "bindings", "source") == []
        wait_for_value(list_discards, [])
        delete(west, "queues", "/", "kept", "contents")
        assert list_discards() == []
