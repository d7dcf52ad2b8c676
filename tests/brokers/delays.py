"""Messages with a delivery time, which quorum queues of RabbitMQ 4.4 hold back."""

from tests.brokers.cluster import Cluster
from tests.brokers.regions import now_ms
from tests.brokers.waiting import SECONDS

HEADER = "x-opt-delivery-time"

_COUNT_DELAYED = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, Name)),
Leader = warren_replication_enqueue:find_leader(Queue),
{_, Overview} = warren_replication_fifo:query(Leader, read_overview, [], 60000),
maps:get(num_delayed_messages, Overview)
"""


def publish_delayed(cluster: Cluster, queue: str, bodies: list[bytes], until_ms: int) -> None:
    cluster.publish(queue, bodies, headers={HEADER: until_ms})


def count_delayed(cluster: Cluster, queue: str) -> int:
    return cluster.evaluate(_COUNT_DELAYED, Name=queue)


def collect_due(cluster: Cluster, queue: str, count: int) -> list[bytes]:
    """Acknowledges so many messages, of which none may come before its time."""
    bodies = []
    with cluster.channel() as channel:
        deliveries = channel.consume(queue, inactivity_timeout=SECONDS)
        while len(bodies) < count:
            method, properties, body = next(deliveries)
            assert method, f"only {len(bodies)} of {count} messages came"
            assert (properties.headers or {}).get(HEADER, 0) <= now_ms(), f"{body} is early"
            channel.basic_ack(method.delivery_tag)
            bodies.append(body)
        channel.cancel()
    return bodies
