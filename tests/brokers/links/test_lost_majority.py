"""A region with a shovel has lost two of its three brokers."""

import contextlib

from tests.brokers.cluster import Cluster
from tests.brokers.links.minority import count_own_shovels, wait_until_shovels_stop
from tests.brokers.preloading import add_preload
from tests.brokers.waiting import wait_for_value, wait_until

SHOVEL = {"src-uri": "amqp://", "src-queue": "inbox", "dest-uri": "amqp://", "dest-queue": "outbox"}


def test_a_broker_boots_beside_a_survivor_that_has_stopped_its_shovel(tmp_path):
    with contextlib.closing(Cluster("east", tmp_path, 3, plain=True)) as east:
        for broker in east.brokers:
            add_preload(broker)
        east.start()
        east.wait_until_started()
        with east.channel() as channel:
            # In the first broker, like the shovel, which would take a minute to leave a quorum queue.
            for queue in ("inbox", "outbox"):
                channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "classic"})
        east.put("parameters", "shovel", "/", "move", value=SHOVEL)
        survivor, returning, lost = east.brokers
        wait_for_value(lambda: count_own_shovels(survivor), 1)

        lost.kill()
        returning.kill()
        wait_until_shovels_stop(survivor)
        returning.start()
        returning.wait_until_started()

        with east.channel() as channel:
            channel.basic_publish("", "inbox", b"moved")
            assert wait_until(lambda: channel.basic_get("outbox", auto_ack=True)[2]) == b"moved"
