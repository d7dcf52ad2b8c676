"""The settings take the numbers that RabbitMQ takes. The edges are those of its source, release 4.3.5."""

import pytest

from tests.support.dev_values import collect_errors, dev_with_changes
from warren.components.settings import parse

SHOP = "topology/vhosts/shop"
TEN_YEARS = 315_360_000_000


def queue(kind, name):
    return lambda value: dev_with_changes(
        f"{SHOP}/queues/q", {"type": kind, "arguments": {name: value}}
    )


def key(path):
    return lambda value: dev_with_changes(path, value)


def upstream(name):
    def build(value):
        values = dev_with_changes("topology/vhosts/other", {})
        values["topology"]["vhosts"]["shop"]["upstreams"] = {"u": {"vhost": "other", name: value}}
        return values

    return build


def weight(value):
    values = dev_with_changes(f"{SHOP}/exchanges/ring", {"type": "x-consistent-hash"})
    values["broker"]["plugins"] = ["rabbitmq_consistent_hash_exchange"]
    binding = {"exchange": "ring", "queue": "orders.work", "routing_key": value}
    values["topology"]["vhosts"]["shop"]["bindings"].append(binding)
    return values


@pytest.mark.parametrize(
    ("stack", "taken", "refused"),
    [
        (queue("quorum", "x-message-ttl"), TEN_YEARS, TEN_YEARS + 1),
        (queue("quorum", "x-expires"), TEN_YEARS, TEN_YEARS + 1),
        (queue("quorum", "x-quorum-initial-group-size"), 100, 0),
        (queue("classic", "x-max-priority"), 0, 256),
        (queue("stream", "x-initial-cluster-size"), 100, 0),
        (queue("stream", "x-max-age"), "1s", "0s"),
        (key("broker/configuration/consumer_timeout"), 31_622_400_000, 0),
        (key("broker/configuration/channel_max"), 0, 65536),
        (key("broker/configuration/heartbeat"), 65535, 65536),
        (key("topology/limits/vhosts/max_connections"), 2_000_000, -2),
        (key("links/0/message_ttl"), "3650d", "3651d"),
        (key("links/0/max_hops"), 32767, 32768),
        (upstream("max_hops"), 32767, 32768),
        (key("links/0/prefetch"), 65535, 65536),
        (upstream("prefetch"), 65535, 65536),
        (weight, "10000", "10001"),
    ],
)
def test_value_ranges_match_rabbitmqs(stack, taken, refused):
    parse(stack(taken))
    assert collect_errors(stack(refused))
