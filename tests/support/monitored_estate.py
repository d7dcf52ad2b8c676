"""The estate whose rules are tried: two regions of three brokers with replicas of each other, a federation
each way, and a queue of each sort that a rule knows."""

import functools
from dataclasses import replace

from tests.support.cloud_regions import region, values
from warren.components.link_definitions.stack import list_watched_links
from warren.components.prometheus.scope import build_region_scope
from warren.components.settings import parse
from warren.components.shared.context import Context

CONTEXT = Context("warren", "test", "mq.example.com", "rabbitmq")

TOPOLOGY = {
    "users": {
        role: {"role": role, "vhosts": ["shop", "news"]} for role in ("producer", "consumer")
    },
    "limits": {"vhosts": {"max_connections": 5000}},
    "vhosts": {
        "shop": {
            "exchanges": {"orders": {}, "dead": {"type": "fanout"}},
            "queues": {
                "work": {"max_length": 1000, "dead_letter_exchange": "dead"},
                "dead": {},
                "wide": {"arguments": {"x-quorum-initial-group-size": 1}},
                "log": {"type": "stream"},
            },
            "bindings": [
                {"exchange": "orders", "queue": "work", "routing_key": "#"},
                {"exchange": "dead", "queue": "dead", "routing_key": ""},
            ],
        },
        "news": {
            "exchanges": {"posts": {}, "notes": {}},
            "queues": {"readers": {}},
            "bindings": [{"exchange": "posts", "queue": "readers", "routing_key": "#"}],
        },
    },
}

BACK = {"kind": "federation", "from": "west", "to": "east", "vhost": "news", "exchanges": "^notes$"}


def regions(*names):
    return {name: region("existing", context=name, broker={"replicas": 3}) for name in names}


@functools.cache
def after_a_loss():
    """A stack of three regions, east of which is lost; west took over."""
    dr = {"primary": "west", "standby": ["east", "north"], "lost": ["east"], "epoch": 2}
    return parse(values(regions("east", "west", "north"), topology=TOPOLOGY, dr=dr))


@functools.cache
def settings():
    link = {"kind": "federation", "from": "east", "to": "west", "vhost": "news"}
    return parse(
        values(
            regions("east", "west", "lone"),
            monitoring={"kind": "own", "thresholds": {"drill_age": "90d"}},
            backup={"to": {"volume": {"claim": "backups"}}, "definitions_only": ["lone"]},
            topology=TOPOLOGY,
            links=[{**link, "exchanges": "^posts$"}, BACK],
            dr={
                "primary": "east",
                "standby": ["west"],
                "exclude": [{"vhost": "news"}],
            },
        )
    )


@functools.cache
def scope(name):
    found = build_region_scope(name, CONTEXT, settings(), list_watched_links(CONTEXT, settings()))
    return replace(found, votes=found.fenced, synchronous=found.fenced)
