"""A stack still plans after each change that the report of its import advises."""

import copy
import re

import pytest

from tests.support.certificates import CA
from tests.support.paths import ROOT
from tests.unit.warren.setup.importing.brought_files import OLD_SERIES, Import
from tests.unit.warren.setup.importing.conversion import TARGET
from warren.components.settings import parse
from warren.plan.comparison.description import describe_project
from warren.project.project import Project

SHOP = "topology/vhosts/shop"
PIDBOX = f"{SHOP}/queues/celery@worker-0.celery.pidbox"
ADDITIONAL = "broker/configuration/additional"
NULL = object()

EDITS = {
    "write your applications' ranges": {"broker/service/allowed_sources": ["203.0.113.0/24"]},
    "write its outgoing addresses under egress": {"regions/east/egress": ["192.0.2.1/32"]},
    "write 3 for production": {"broker/replicas": 3},
    "write ca unless": {"external/mq-b-example-com/ca": CA},
    "write broker.image": {"broker/image": "example.com/rabbitmq:4.3"},
    "write a lower broker.configuration.disk_free_limit": {
        "broker/storage": "2Gi",
        "broker/configuration/disk_free_limit": "200M",
    },
    "write broker.service.management_api: true": {"broker/service/management_api": True},
    "or regions.<name>.management": {
        "regions/east/management": {
            "host": "mq.example.com",
            "tls_secret": "mq",
            "allowed_sources": ["10.0.0.0/8"],
        }
    },
    "add the host names": {"broker/certificate/names": ["mq.example.com"]},
    "remove the key to use it": {"topology/limits": None},
    "write topology.vhosts and topology.users": {SHOP: {}, "topology/users/app/role": "producer"},
    "Use type: quorum, without the arguments": {f"{SHOP}/queues/archive": {"type": "quorum"}},
    "With dr.replicate: queues, the vhost's convert_classic_queues": {
        "broker/image": "rabbitmq:4.3-management",
        "broker/version": "4.3",
        "dr/replicate": "queues",
        f"{SHOP}/convert_classic_queues": True,
    },
    "write 100000": {f"{SHOP}/policies/no-delivery-limit/definition/delivery-limit": 100000},
    "make them durable": {f"{PIDBOX}/durable": True},
    "Use a quorum queue": {PIDBOX: {"type": "quorum"}},
    "Delay messages in a queue with message_ttl and dead_letter_exchange": {
        f"{SHOP}/queues/delay": {"message_ttl": "60s", "dead_letter_exchange": "submit-order"}
    },
    "declare both": {
        f"{SHOP}/exchanges/submit-order_delay/type": "fanout",
        f"{SHOP}/bindings": [{"exchange": "submit-order_delay", "to_exchange": "submit-order"}],
    },
    "Add a binding from an exchange": {
        f"{SHOP}/exchanges/orders/type": "topic",
        f"{SHOP}/bindings": [{"exchange": "orders", "queue": "mail"}],
    },
    "or a declared exchange with a bound queue": {
        f"{SHOP}/exchanges/orders/type": "topic",
        f"{SHOP}/bindings": [{"exchange": "orders", "queue": "mail"}],
    },
    "write message_ttl: null": {f"{SHOP}/upstreams/site-b/message_ttl": NULL},
    "comment this one out": {f"{SHOP}/upstreams": None},
    "with the policies that name it": {f"{SHOP}/policies/fed": None},
    "Write dr.replicate: queues": {"dr/replicate": "queues"},
    "use an image of RabbitMQ 4.3": {
        "broker/image": "rabbitmq:4.3-management",
        "broker/version": "4.3",
    },
}
"""The values that each phrase of a report asks for, by path. None removes a key, and NULL writes null."""

CONF_KEY = re.compile(r"write (\S+): (true|false) under broker.configuration.additional")
IMPERATIVE = re.compile(
    r"[;,.] (or )?(write|add|remove|use|declare|make|comment|set) ", re.IGNORECASE
)


def list_edits(line):
    edits = {f"{ADDITIONAL}/{key}": value == "true" for key, value in CONF_KEY.findall(line)}
    for phrase in filter(line.__contains__, EDITS):
        edits |= EDITS[phrase]
    return edits


def apply_edits(values, edits):
    values = copy.deepcopy(values)
    for path, value in edits.items():
        *parents, key = path.split("/")
        section = values
        for parent in parents:
            section = section.setdefault(parent, {})
        if value is None:
            del section[key]
        else:
            section[key] = None if value is NULL else value
    return values


@pytest.mark.parametrize(
    ("file", "target"),
    [
        *(
            (file, TARGET)
            for file in (
                "celery-global-qos.json",
                "claim-template.yaml",
                "cluster-alone.yaml",
                "delay-queue-that-expires.json",
                "export-4.1-priority.json",
                "external-secret.yaml",
                "federated-dr.json",
                "masstransit-redelivery.json",
                "master-locator.json",
                "metrics-port.yaml",
                "mqtt-sessions.json",
                "own-chart.yaml",
                "volume-2Gi.yaml",
            )
        ),
        ("federated-dr.json", OLD_SERIES),
        ("one-lazy-queue.json", OLD_SERIES),
    ],
)
def test_no_advice_of_a_report_is_refused(file, target):
    found = Import(file, target=target)
    followed = found.values
    for line in f"{found.report}{found.protection}".splitlines():
        if edits := list_edits(line):
            parse(apply_edits(found.values, edits), "dev")
            followed = apply_edits(followed, edits)
        else:
            assert not IMPERATIVE.search(line), f"Add this advice to EDITS: {line}"
    config = {f"warren:{key}": value for key, value in followed.items()}
    assert describe_project(Project(ROOT, "warren", "dev", config), "salt", {})["resources"]
