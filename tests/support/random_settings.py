"""Settings drawn by chance, at the edges of what the rules take: those that are taken are for a real
broker, or a real API server, to judge."""

import contextlib
import copy
import random

import yaml

from tests.support.paths import DEV_FILE
from warren.components.settings import SettingsError, parse
from warren.components.settings.rabbitmq.arguments import (
    POLICY_KEYS,
    QUEUE_ARGUMENTS,
    QUEUE_TYPES_BY_APPLY_TO,
)
from warren.components.settings.rules.patch_releases import find_refused_by_patch_releases

PREFIX = "accepted"
"""Begins the names of all scratch vhosts and users."""

_EDGES = [
    -2, -1, 0, 1, 2, 15, 16, 99, 255, 256, 2**31, 2**32 - 1, 2**32, 2**63 - 1, 1.5, True, False,
    "", "5", "7D", "1Y", "15s", "drop-head", "reject-publish", "reject-publish-dlx", "lazy",
    "default", "at-most-once", "at-least-once", "client-local", "balanced", "all", "failed",
    "returned", "disabled", "b" * 255, "orders", "amq.fanout", "é",
]  # fmt: skip
_KINDS = ("quorum", "classic", "stream")
_EXCHANGES = (
    "direct",
    "fanout",
    "topic",
    "headers",
    "x-consistent-hash",
    "x-local-random",
    "x-modulus-hash",
)


def random_topologies(seed, count, version="4.3"):
    """Settings with one scratch vhost each, for brokers of a version; the same for the same seed."""
    chance = random.Random(seed)  # noqa: S311 - nothing is secret here
    found = 0
    while found < count:
        with contextlib.suppress(SettingsError):
            settings = parse(_random_stack_values(chance, found, version), "dev")
            if any(find_refused_by_patch_releases(settings)):
                continue
            yield settings
            found += 1


def random_broker_settings(seed, count):
    """The stack `dev`, each with other broker settings that the rules take, as values of a stack file."""
    chance = random.Random(seed)  # noqa: S311
    for _ in range(count):
        values = _dev_stack_values()
        for *above, last in chance.sample(list(_BROKER), 9):
            tried = copy.deepcopy(values)
            holder = tried["broker"]
            for key in above:
                holder = holder.setdefault(key, {})
            holder[last] = chance.choice(_BROKER[*above, last])
            with contextlib.suppress(SettingsError):
                parse(tried, "dev")
                values = tried
        yield values


_LONG = "l" * 63
_BROKER = {
    ("replicas",): [1, 3, 5, 9],
    ("storage",): ["3Gi", "20G", "2500M", "5Ti"],
    ("resources", "memory"): ["256Mi", "300M", "1.5Gi", "4Gi"],
    ("resources", "cpu_request"): ["1m", "100m", "0.5", "2"],
    ("resources", "cpu_limit"): ["1m", "500m", "4", "2.5"],
    ("image",): ["rabbitmq:4.3.5-management", "r.example.com:5000/a/b@sha256:" + "0" * 64],
    ("image_pull_policy",): ["Always", "Never"],
    ("image_pull_secrets",): [["registry"], ["a.b-c", "x" * 253]],
    ("placement", "node_selector"): [{"a": ""}, {f"{'p' * 63}.example.com/{_LONG}": _LONG}],
    ("placement", "tolerations"): [
        [{"operator": "Exists"}],
        [{"key": "example.com/a", "value": "b", "effect": "NoSchedule"}],
        [{"key": "a", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 0}],
        [{"key": "a", "effect": "NoExecute", "tolerationSeconds": 2**31}],
        [{"key": _LONG, "value": _LONG}],
    ],
    ("placement", "host"): ["required", "preferred"],
    ("placement", "zone"): ["required", "preferred"],
    ("placement", "priority_class"): ["system-cluster-critical", "a.b"],
    ("service", "type"): ["NodePort", "LoadBalancer"],
    ("service", "node_port"): [30000, 32767],
    ("service", "annotations"): [{"example.com/a": ""}, {"a": "line\nline"}, {_LONG: "x" * 5000}],
    ("service", "allowed_sources"): [["::/1"], ["10.0.0.0/8", "fd00::/8"], ["192.0.2.1/32"]],
    ("service", "pods"): [["10.0.0.0/9"], ["10.244.0.0/16"]],
    ("service", "external_traffic_policy"): ["Cluster", "Local"],
    ("network_policies",): [True, False],
    ("drain_timeout",): ["0s", "1s", "36500d", "24h"],
    ("liveness_probe",): [True, False],
    ("configuration", "additional"): [
        {"channel_operation_timeout": 15000},
        {"vm_memory_high_watermark_paging_ratio": 0.5},
    ],
    ("configuration", "heartbeat"): [5, 3600],
}
"""Values of broker settings, most of them at an edge; the rules refuse some, and some beside others."""


def _dev_stack_values():
    text = DEV_FILE.read_text("utf-8")
    return {
        key.removeprefix("warren:"): value for key, value in yaml.safe_load(text)["config"].items()
    }


def _random_stack_values(chance, number, version):
    # Every other one has a name that has to be quoted wherever it goes.
    name, dev = f"{PREFIX}-{number}" + (" /é:%'" if number % 2 else ""), _dev_stack_values()
    dev["broker"] |= {"version": version, "image": f"lab.local/rabbitmq:{version}"}
    roles = [
        {"role": "producer"},
        {"role": "consumer"},
        {"role": "monitoring"},
        {"role": "producer", "limits": {"max_connections": 1, "max_channels": 1_000_000}},
        {"role": "consumer", "limits": {"max_connections": -1, "max_channels": -1}},
        {"role": "consumer", "password": "hashed", "tags": ["management", "policymaker", "é b"]},
    ]
    return {
        **dev,
        "links": [],
        "dr": {"primary": "east"},
        "topology": {
            "vhosts": {name: _random_vhost(chance, number)},
            "users": {f"{name}-user": chance.choice(roles)},
        },
    }


def _random_vhost(chance, number):
    exchanges = {
        name: {
            "type": chance.choice(_EXCHANGES),
            "durable": chance.random() < 0.8,
            "internal": chance.random() < 0.2,
            "auto_delete": chance.random() < 0.2,
            **({"alternate_exchange": "amq.fanout"} if chance.random() < 0.3 else {}),
        }
        for name in ("orders", "b" * 200, "Shop.Contracts:OrderSubmitted")[: chance.randint(1, 3)]
    }
    # Each type is there, however few topologies are drawn.
    queues = {"work": _random_queue(chance, _KINDS[number % len(_KINDS)])}
    for name in ("q" * 200, "A.b_c-d", 'Größe "a/b" 100%')[: chance.randint(0, 3)]:
        queues[name] = _random_queue(chance, chance.choice(_KINDS))
    bindings = [_random_binding(chance, exchanges, queues) for _ in range(chance.randint(0, 4))]
    return {
        "description": chance.choice(["", "é, of the sample"]),
        "tags": chance.choice([[], ["eu", "of the sample"]]),
        "default_queue_type": chance.choice(_KINDS),
        "exchanges": exchanges,
        "queues": queues,
        "bindings": bindings,
        "policies": {"my own": _random_policy(chance)} if chance.random() < 0.7 else {},
        "limits": chance.choice(
            [None, {"max_connections": 1, "max_queues": 1_000_000}, {"max_queues": -1}]
        ),
    }


def _random_binding(chance, exchanges, queues):
    source = chance.choice([*exchanges, *exchanges, "amq.headers", "amq.topic"])
    kind = exchanges[source]["type"] if source in exchanges else ""
    keys = {"x-consistent-hash": ["1", "999"], "x-local-random": [""]}
    aim = (
        {"queue": chance.choice(list(queues))}
        if chance.random() < 0.8 or kind == "x-local-random"
        else {"to_exchange": chance.choice([*exchanges, "amq.direct"])}
    )
    arguments = [{}, {"x-match": "any", "a": 1}, {"x-match": "all-with-x"}, {"h": True, "i": 1.5}]
    return {
        "exchange": source,
        "routing_key": chance.choice(keys.get(kind, ["#", "1", "", "a.*.b", "k" * 255, "é"])),
        "arguments": chance.choice(arguments),
        **aim,
    }


def _random_queue(chance, kind):
    known = [name for name, key in QUEUE_ARGUMENTS.items() if kind in key.types]
    found = {"type": kind, "arguments": _random_keys(chance, known, QUEUE_ARGUMENTS)}
    typed = {
        "max_length": [1, 2**63 - 1, 2**63],
        "max_length_bytes": [1, 2**63 - 1, 2**70],
        "overflow": ["drop-head", "reject-publish"],
        "message_ttl": ["1ms", "49d", "50d", "0s", "36500d"],
        "dead_letter_exchange": ["orders", "amq.direct", ""],
        "dead_letter_routing_key": ["", "k" * 255],
        "delivery_limit": [-1, 0, 2**63 - 1],
        "max_priority": [1, 255],
        "single_active_consumer": [True, False],
    }
    for key in chance.sample(list(typed), chance.randint(0, 3)):
        found[key] = chance.choice(typed[key])
    if kind == "classic":
        found |= {"auto_delete": chance.random() < 0.5, "durable": chance.random() < 0.8}
    return found


def _random_policy(chance):
    where = chance.choice(list(QUEUE_TYPES_BY_APPLY_TO))
    reached = set(QUEUE_TYPES_BY_APPLY_TO[where])
    known = [name for name, key in POLICY_KEYS.items() if set(key.types) & reached or not key.types]
    return {
        "pattern": chance.choice(["^work$", ".*", "(?i)WORK", "[a-z]{1,3}", "a|b"]),
        "apply_to": where,
        "priority": chance.choice([0, 99]),
        "definition": _random_keys(chance, known, POLICY_KEYS) or {"max-length": 1},
    }


def _random_keys(chance, names, table):
    """A few of these keys, mostly with values that their checks take."""
    found = {}
    for name in chance.sample(names, min(len(names), chance.randint(0, 3))):
        right = [value for value in _EDGES if table[name].check(value) is None]
        if name.endswith("expires"):  # or the queue is gone before anybody looks
            right = [value for value in right if value > 3_600_000]
        found[name] = chance.choice(right if right and chance.random() < 0.9 else _EDGES)
    return found
