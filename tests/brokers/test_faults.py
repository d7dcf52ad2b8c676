"""One fault stops one thing, and is named in words."""

from __future__ import annotations

import secrets

from tests.brokers.waiting import wait_for_value, wait_until

# A message with an annotation that only a newer RabbitMQ would know.
_PUBLISH_UNKNOWN = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"mixed">>)),
Annotations = #{x => <<>>, rk => [<<"mixed">>], binary_to_atom(Word) => 1},
Message = mc:init(mc_amqp, <<0, 16#53, 16#75, 16#a0, 3, "odd">>, Annotations),
element(1, rabbit_queue_type:deliver([Queue], Message, #{}, stateless))
"""
_ADD_EXCHANGE_TYPE = "rabbit_registry:register(exchange, Type, rabbit_exchange_type_fanout)"


def wait_for_error(region, source, kind: str) -> str:
    return wait_until(
        lambda: region.replica(source)["errors"].get(kind), lambda: region.replica(source)
    )


def test_vhost_with_a_new_tag_follows(pair):
    tag = f"team-{secrets.token_hex(4)}"
    pair.primary.put("vhosts", "billing", tags=tag)
    try:
        wait_for_value(lambda: (pair.standby.get("vhosts", "billing") or {}).get("tags"), [tag])
    finally:
        pair.primary.request("DELETE", "vhosts", "billing")


def test_exchange_of_an_unknown_type_stops_nothing_else(pair):
    primary, standby, kind = pair.primary, pair.standby, f"x-{secrets.token_hex(4)}"
    primary.evaluate(_ADD_EXCHANGE_TYPE, Type=kind)
    primary.put("exchanges", "/", "odd", type=kind)
    try:
        primary.declare("beside")
        primary.publish("beside", [b"m"])
        assert wait_for_error(standby, primary, "definitions") == (
            f"exchanges///odd: this region has no exchanges of type {kind}. "
            "Enable their plugin in broker.plugins"
        )
        wait_for_value(
            lambda: (standby.count("beside"), standby.replica(primary)["messages"]), (0, 1)
        )
        standby.evaluate(_ADD_EXCHANGE_TYPE, Type=kind)
        wait_until(lambda: standby.get("exchanges", "/", "odd"))
    finally:
        primary.request("DELETE", "exchanges", "/", "odd")
    wait_until(lambda: not standby.get("exchanges", "/", "odd"))


def test_undecodable_message_waits_alone_until_it_can_be_decoded(pair):
    old, new, word = pair.primary, pair.standby, f"a{secrets.token_hex(8)}"
    old.declare("mixed")
    pair.cut(new)
    old.publish("mixed", [b"before"])
    old.evaluate(_PUBLISH_UNKNOWN, Word=word)
    old.publish("mixed", [b"after"])
    pair.heal()
    assert "messages of //mixed: this region can't decode" in wait_for_error(new, old, "messages")
    pair.switch_over()
    assert new.consume("mixed") == [b"before", b"after"]
    assert new.replica(old)["blocked"] == 1
    new.evaluate(
        "binary_to_atom(Word), exit(whereis(warren_replication_coordinator), kill)", Word=word
    )
    assert new.consume("mixed", 1) == [b"odd"]


def test_queue_of_another_type_holds_up_no_promotion(pair):
    old, new = pair.primary, pair.standby
    new.declare("clash", queue_type="classic")
    new.publish("clash", [b"keeps it from being replaced"])
    old.declare("clash", "beside")
    for name in ("clash", "beside"):
        old.publish(name, [b"m"])
    pair.switch_over()
    assert new.consume("beside") == [b"m"]
    assert "queue //clash: it is of another type here. Delete it" in wait_for_error(
        new, old, "restore"
    )
    new.request("DELETE", "queues", "/", "clash")
    assert new.consume("clash", 1) == [b"m"]


def test_queue_without_a_leader_is_named_and_others_go_on(pair):
    primary, standby = pair.primary, pair.standby
    primary.declare("stopped", "beside")
    for name in ("stopped", "beside"):
        primary.publish(name, [b"m"])
    standby.catch_up(primary)
    primary.evaluate("ok = ra:stop_server(quorum_queues, {'%2F_stopped', node()})")
    primary.consume("beside")
    standby.wait_for_replica(
        primary, lambda replica: (replica["unreadable"], replica["messages"]) == (["//stopped"], 1)
    )
    primary.evaluate("ok = ra:restart_server(quorum_queues, {'%2F_stopped', node()})")
    standby.catch_up(primary)
    assert standby.replica(primary)["messages"] == 1


def test_standby_with_an_alarm_counts_what_waits_and_drops_what_was_acknowledged(pair):
    primary, standby = pair.primary, pair.standby
    primary.declare("work")
    primary.publish("work", [b"acknowledged"])
    standby.catch_up(primary)
    standby.evaluate("rabbit_disk_monitor:set_disk_free_limit(1 bsl 55)")
    try:
        standby.wait_for_replica(primary, lambda replica: replica["paused"])
        standby.catch_up(primary)
        for count in (1, 2, 3):
            primary.publish("work", [b"waits"])
            wait_for_value(lambda: standby.replica(primary)["waiting"], count)
        primary.consume("work", 1)
        wait_for_value(lambda: standby.replica(primary)["messages"], 0)
    finally:
        standby.evaluate("rabbit_disk_monitor:set_disk_free_limit(50_000_000)")
    wait_for_value(lambda: standby.replica(primary)["messages"], 3)


_STOP_WHILE_DECLARING = """
Change = {put, [<<"queues">>, <<"/">>, Name], [{<<"x-queue-type">>, longstr, <<"quorum">>}]},
Worker = spawn(warren_replication_objects, change, [Change]),
Await = fun Again() -> rabbit_amqqueue:exists(rabbit_misc:r(<<"/">>, queue, Name)) orelse Again() end,
Await(), exit(Worker, shutdown)
"""

_HAS_LEADER = """
warren_replication_queues:read_live(warren_replication_queues:find(<<"/">>, Name)) =/= error
"""


def test_a_worker_that_is_stopped_while_it_declares_leaves_no_queue_without_members(pair):
    names = [f"interrupted.{number}" for number in range(10)]
    for name in names:
        pair.standby.evaluate(_STOP_WHILE_DECLARING, Name=name)
    wait_for_value(
        lambda: [name for name in names if not pair.standby.evaluate(_HAS_LEADER, Name=name)], []
    )


_READ_BOUNDS_WITHOUT_OFFSET = """
Writer = warren_replication_osiris:find_writer(<<"/">>, <<"upgraded">>),
#{shared := Shared} = osiris_util:get_reader_context(Writer),
osiris_log_shared:set_committed_offset(Shared, -1),
warren_replication_osiris:read_bounds(Writer)
"""


def test_a_stream_whose_members_lack_the_flags_of_4_3_does_not_seem_empty(pair):
    pair.primary.declare("upgraded", queue_type="stream")
    pair.primary.publish("upgraded", [b"entry"] * 100)
    wait_for_value(lambda: pair.primary.count("upgraded"), 100)
    assert pair.primary.evaluate(_READ_BOUNDS_WITHOUT_OFFSET) == [0, 100]
