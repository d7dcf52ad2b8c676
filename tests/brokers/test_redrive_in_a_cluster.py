"""`warren queues redrive` on three brokers, of which some are lost in the middle of a batch."""

from concurrent.futures import ThreadPoolExecutor

import pika
import pytest

from tests.brokers.commands import reach_broker
from tests.brokers.regions import run_regions
from tests.brokers.shop import QUORUM, Shop
from tests.brokers.waiting import wait_until
from warren.maintain.queues.calls import call_in_broker

_WORK = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"work">>)),
Pid = amqqueue:get_pid(Queue),
"""
_HAS_DELIVERY = """
{messages, Waiting} = process_info(Pid, messages),
string:find(io_lib:format("~0p", [Waiting]), "{deliver,") =/= nomatch
"""


@pytest.fixture
def east(tmp_path):
    """The last broker leads `dead`. Of its two messages, one has no way back, and is beyond its limit."""
    with run_regions(tmp_path, east=3) as regions:
        cluster = regions.primary
        with pika.BlockingConnection(cluster.brokers[-1].describe_client()) as connection:
            arguments = QUORUM | {"x-delivery-limit": 2, "x-queue-leader-locator": "client-local"}
            Shop(cluster, "/", connection.channel()).declare("dead", arguments, "dlx")
        with cluster.channel() as channel:
            shop = Shop(cluster, "/", channel)
            arguments = {
                "x-queue-type": "classic",
                "x-queue-leader-locator": "client-local",
                "x-overflow": "reject-publish",
                "x-dead-letter-exchange": "dlx",
            }
            shop.declare("work", arguments, "orders", "order.new")
            shop.kill("work", [b"order"])
            shop.kill_by_crashes()
        yield cluster


def redrive_and_lose(east, brokers, monkeypatch):
    """Kills the brokers while `work` owes its confirm, and returns the run's summary."""
    region = reach_broker(east, monkeypatch)
    east.evaluate(_WORK + "sys:suspend(Pid)")
    with ThreadPoolExecutor() as pool:
        run = pool.submit(call_in_broker, region, "redrive", "run", "/", "dead", None, None)
        wait_until(lambda: run.done() or east.evaluate(_WORK + _HAS_DELIVERY))
        for broker in brokers:
            broker.kill()
        east.evaluate(_WORK + "sys:resume(Pid)")
        return run.result()


def test_a_dead_letter_beyond_the_delivery_limit_outlives_its_queues_leader(east, monkeypatch):
    summary = redrive_and_lose(east, east.brokers[2:], monkeypatch)
    assert sorted(summary["fates"]) == [["missing", "crashing", 1], ["sent", "work", 1]]
    assert summary["ending"] is None
    with east.channel() as channel:
        shop = Shop(east, "/", channel)
        assert shop.take_bodies("dead", 1) == [b"poison"]
        assert shop.take_bodies("work", 1) == [b"order"]


def test_a_run_that_loses_its_queues_majority_counts_what_it_has_sent(east, monkeypatch):
    summary = redrive_and_lose(east, east.brokers[1:], monkeypatch)
    assert summary["ending"] == ["uncopied", "dead"]
    assert ["sent", "work", 1] in summary["fates"]
