"""A region with each kind of link has lost two of its three brokers."""

import contextlib

from tests.brokers.cluster import Cluster
from tests.brokers.links.minority import (
    EXCHANGE_LINKS,
    QUEUE_LINKS,
    SHOVELS,
    count_own_links,
    wait_until_links_stop,
)
from tests.brokers.preloading import add_preload
from tests.brokers.waiting import wait_for_value, wait_until

SUPERVISORS = (SHOVELS, EXCHANGE_LINKS, QUEUE_LINKS)
SHOVEL = {"src-uri": "amqp://", "src-queue": "inbox", "dest-uri": "amqp://", "dest-queue": "outbox"}
UPSTREAM = {"uri": "amqp://", "exchange": "news", "queue": "jobs", "queue-type": "classic"}
CLASSIC, QUORUM = {"x-queue-type": "classic"}, {"x-queue-type": "quorum"}

# What RabbitMQ can leave of an exclusive queue's link: a record whose owner runs no such link.
_LEAVE_RECORD = """
Links = rabbit_federation_queue_link_sup_sup,
Gone = amqqueue:new(rabbit_misc:r(<<"/">>, queue, <<"gone">>), none, false, false, none, [], <<"/">>, #{}),
rabbit_db_msup:create_or_update(Links, whereis(Links), undefined, {Gone}, Gone)
"""


def add_links(east: Cluster) -> None:
    with east.channel() as channel:
        # In the first broker, like the links, which would take a minute to leave a quorum queue.
        for queue in ("inbox", "outbox", "jobs", "news.read"):
            channel.queue_declare(queue, durable=True, arguments=CLASSIC)
        channel.queue_declare("federated.jobs", durable=True, arguments=QUORUM)
        for exchange in ("news", "federated.news"):
            channel.exchange_declare(exchange, "fanout", durable=True)
        channel.queue_bind("news.read", "federated.news")
    east.put("parameters", "shovel", "/", "move", value=SHOVEL)
    east.put("parameters", "federation-upstream", "/", "self", value=UPSTREAM)
    east.put(
        "policies", "/", "links", pattern="^federated", definition={"federation-upstream": "self"}
    )
    wait_until(lambda: east.get("exchanges", "/", "news", "bindings", "source"))


def test_a_broker_boots_beside_a_survivor_that_has_stopped_its_links_and_all_run_again(tmp_path):
    with contextlib.closing(Cluster("east", tmp_path, 3, plain=True)) as east:
        for broker in east.brokers:
            add_preload(broker)
        east.start()
        east.wait_until_started()
        add_links(east)
        survivor, returning, lost = east.brokers
        wait_for_value(lambda: [count_own_links(survivor, one) for one in SUPERVISORS], [1, 1, 1])

        lost.kill()
        returning.kill()
        for supervisor in SUPERVISORS:
            wait_until_links_stop(survivor, supervisor)
        returning.start()
        returning.wait_until_started()

        assert [count_own_links(survivor, one) for one in SUPERVISORS] == [1, 1, 1]
        with east.channel() as channel:
            channel.basic_publish("", "inbox", b"moved")
            channel.basic_publish("news", "", b"copied")
            channel.basic_publish("", "jobs", b"fetched")
            assert wait_until(lambda: channel.basic_get("outbox", auto_ack=True)[2]) == b"moved"
            assert wait_until(lambda: channel.basic_get("news.read", auto_ack=True)[2]) == b"copied"
            deliveries = channel.consume("federated.jobs", auto_ack=True, inactivity_timeout=0.1)
            assert wait_until(lambda: next(deliveries)[2]) == b"fetched"


def test_a_boot_waits_for_no_link_whose_queue_is_gone(tmp_path):
    with contextlib.closing(Cluster("east", tmp_path, 2, plain=True)) as east:
        owner, other = east.brokers
        add_preload(owner)
        add_preload(other)
        east.start()
        east.wait_until_started()
        assert owner.evaluate(_LEAVE_RECORD) == "start"

        other.evaluate(
            "warren_broker_links:await_owners(federation), logger:notice(#{step => done})"
        )
        wait_until(lambda: "step: done" in other.read_log())
        assert "waits until the others run" not in other.read_log()
