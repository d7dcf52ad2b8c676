"""The replication's memory is bounded in bytes, and its work follows the traffic."""

from __future__ import annotations

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.waiting import wait_for_value

MIB = 2**20

_HELD = """
Queues = warren_replication_store:query(list_queues, [Source]),
lists:sum([Count || _ := #{name := Of, count := Count} <- Queues, Of =:= Name])
"""
_CALLS = "element(2, erlang:trace_info({warren_replication_definitions, export, 1}, call_count))"


def count_held(pair, name: str) -> int:
    return pair.standby.evaluate(_HELD, Source=pair.primary.name, Name=name)


def count_reductions(region, name: str) -> int:
    return region.evaluate(
        'element(2, process_info(whereis(binary_to_atom(<<"%2F_", Name/binary>>)), reductions))',
        Name=name,
    )


@pytest.mark.parametrize(
    ("size", "count"), [(4 * MIB, 80), (16 * MIB, 25)], ids=["4 MiB", "16 MiB"]
)
def test_backlog_of_mixed_sizes_stays_within_the_bound_of_memory(pair, size, count):
    pair.primary.declare("mixed")
    pair.cut(pair.standby)
    pair.primary.publish("mixed", [b"x" * size] * count + make_bodies("small", 20_000, 100))
    peaks = {}
    for phase in (pair.heal, pair.switch_over):
        for region in pair.all:
            region.evaluate("warren_bed:watch_memory()")
        phase()
        pair.standby.catch_up(pair.primary)
        for region in pair.all:
            peaks[phase.__name__, region.name] = (
                region.evaluate("warren_bed:read_peak_memory()") // MIB
            )
    print(peaks)
    assert pair.primary.count("mixed") == count + 20_000
    assert max(peaks.values()) < 128 + 10 * size // MIB, peaks


def test_backlog_on_a_slow_link_holds_back_no_other_queues_removals(pair):
    pair.primary.declare("backlog", "busy")
    pair.links[pair.primary, pair.standby].rate = 300_000
    pair.primary.publish("backlog", make_bodies("m", 2000, 100_000))
    pair.primary.publish("busy", make_bodies("m", 10))
    wait_for_value(lambda: count_held(pair, "busy"), 10)
    pair.primary.consume("busy")
    wait_for_value(lambda: count_held(pair, "busy"), 0)
    assert count_held(pair, "backlog") < 2000


def test_message_that_moves_behind_a_backlog_is_never_in_neither_queue(pair):
    primary = pair.primary
    primary.declare("second")
    primary.declare("first", dead_letter_exchange="", dead_letter_routing_key="second")
    primary.publish("first", [b"moves"])
    pair.standby.catch_up(primary)
    pair.links[primary, pair.standby].rate = 4 * MIB
    primary.publish("second", make_bodies("m", 200, 100_000))
    with primary.channel() as channel:
        channel.basic_reject(channel.basic_get("first")[0].delivery_tag, requeue=False)
    wait_for_value(lambda: count_held(pair, "first"), 0)
    assert count_held(pair, "second") == 201


def test_message_into_a_deep_queue_costs_that_queue_no_walk(pair):
    pair.primary.declare("deep")
    pair.primary.publish("deep", make_bodies("m", depth := 30_000))
    pair.standby.catch_up(pair.primary)
    costs = []
    for _ in range(5):
        before = count_reductions(pair.primary, "deep")
        pair.primary.publish("deep", [b"one more"])
        pair.standby.catch_up(pair.primary)
        costs.append(count_reductions(pair.primary, "deep") - before)
    assert min(costs) < depth


def test_ballots_do_not_make_the_sender_read_the_definitions(pair):
    primary = pair.primary
    primary.evaluate(
        "erlang:trace_pattern({warren_replication_definitions, export, 1}, true, [call_count])"
    )
    exports = []
    for _ in range(3):
        before = primary.evaluate(_CALLS)
        for number in range(5):
            primary.set_parameter("warren_ballot", number)
            pair.standby.catch_up(primary)
        exports.append(primary.evaluate(_CALLS) - before)
    assert min(exports) == 0


def test_one_new_definition_does_not_send_all_again(pair):
    link = pair.links[pair.primary, pair.standby]
    with pair.primary.channel() as channel:
        for number in range(20):
            channel.exchange_declare(
                f"large.{number}", durable=True, arguments={"note": "x" * 50_000}
            )
    wait_for_value(lambda: bool(pair.standby.get("exchanges", "/", "large.19")), True)
    before = link.carried
    pair.primary.declare("small")
    wait_for_value(lambda: pair.standby.count("small"), 0)
    assert link.carried - before < 500_000
    for number in range(20):
        pair.primary.request("DELETE", "exchanges", "/", f"large.{number}")
