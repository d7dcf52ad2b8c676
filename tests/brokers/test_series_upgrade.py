"""Regions go from RabbitMQ 4.3 to 4.4 broker by broker, and change their roles while they differ."""

import json

from tests.brokers.cluster import make_bodies
from tests.brokers.delays import count_delayed, publish_delayed
from tests.brokers.regions import Region, Regions, now_ms, run_regions
from tests.brokers.waiting import wait_for_value, wait_until
from tests.support.series import needs_newer_series
from warren.lab.images import DEBIAN_SERIES, DEFAULT_RABBITMQ

pytestmark = needs_newer_series

_READ_PARAMETERS = """
maps:from_list([{Name, iolist_to_binary(io_lib:format("~p", [Value]))}
                || [{name, Name}, {value, Value}] <- rabbit_runtime_parameters:list_global()])
"""
_LIST_OLD_KEYS = """
[Name || Name <- warren_replication_metadata:list_global_atoms(), lists:prefix("warren_", atom_to_list(Name))]
"""
# What RabbitMQ leaves if it turns the flag off again after the keys have moved.
_WRITE_BESIDE_MOVED_KEY = """
rabbit_db_rtparams:set(<<"warren_example">>, <<"old">>),
ok = rabbit_runtime_parameters:set_global(<<"warren_example">>, <<"new">>, <<"test">>),
{ok, Value} = warren_agent_parameter:read_latest(node(), warren_example),
Value
"""
_VOTE = """
{ok, Old} = warren_agent_parameter:read_latest(node(), warren_ballot),
ok = warren_agent_parameter:swap(node(), warren_ballot, Old, Ballot),
{ok, Ballot} = warren_agent_parameter:read_latest(node(), warren_ballot),
Old
"""


def begin_with_old_series(region: Region) -> None:
    for broker in region.brokers:
        broker.series = DEBIAN_SERIES


def upgrade_brokers(regions: Regions, region: Region, after_each) -> None:
    region.wait_for_voters()
    for broker in region.brokers:
        broker.kill()
        broker.series = DEFAULT_RABBITMQ
        regions.restart(region)
        after_each()


def test_no_message_role_or_record_is_lost_on_the_way_to_the_next_series(tmp_path, log):
    with run_regions(tmp_path, None, begin_with_old_series, east=3, west=1) as regions:
        east, west = regions.all
        east.declare("orders", "reminders")
        east.declare(log.name, queue_type="stream")
        published, consumed, ballots = [], [], dict.fromkeys(regions.all, "not_found")

        def run_traffic() -> None:
            primary = regions.primary
            wait_until(lambda: None not in (primary.count("orders"), primary.count(log.name)))
            published.extend(bodies := make_bodies(f"{len(published):04}", 100))
            for name in ("orders", log.name):
                primary.publish(name, bodies)
            consumed.extend(primary.consume("orders", 30))
            regions.standby.catch_up(primary)
            for region, last in ballots.items():
                ballots[region] = json.dumps({"v": 1, "count": len(published)})
                assert region.evaluate(_VOTE, Ballot=ballots[region]) == last

        run_traffic()
        upgrade_brokers(regions, west, run_traffic)
        regions.switch_over()
        run_traffic()
        publish_delayed(west, "reminders", reminders := make_bodies("later", 20), now_ms() + 10**8)
        east.catch_up(west)
        regions.fail_over()
        # 4.3 knows no delivery time, and must still have the messages.
        assert (east.count("reminders"), east.replica(west)["notices"]) == (20, [])
        regions.heal()
        regions.wait_until_handed_over(west)
        run_traffic()
        upgrade_brokers(regions, east, run_traffic)

        assert west.evaluate(_WRITE_BESIDE_MOVED_KEY) == "new"
        wait_until(lambda: "warren_example" not in west.evaluate(_LIST_OLD_KEYS))
        assert west.get("global-parameters", "warren_example")["value"] == "new"

        for region in (west, east):
            before = region.evaluate(_READ_PARAMETERS)
            region.evaluate("ok = rabbit_feature_flags:enable_all()")
            wait_for_value(lambda region=region: region.evaluate(_LIST_OLD_KEYS), [])
            assert before.items() <= region.evaluate(_READ_PARAMETERS).items()
            run_traffic()
        regions.switch_over()
        run_traffic()
        assert [one.evaluate("warren_replication_role:read_epoch()") for one in regions.all] == [
            4,
            4,
        ]
        assert count_delayed(west, "reminders") == west.count("reminders") == len(reminders)
        assert sorted(consumed + west.consume("orders")) == log.read_bodies(west) == published
