"""The table of defaults in rabbitmq.md has each key that warren writes into rabbitmq.conf."""

import re
from fnmatch import fnmatch

from tests.support.pages import read_section
from tests.support.stock_values import STOCK_KEYS
from warren.components.rabbitmq.broker.configuration import render_rabbitmq_conf
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.settings.models.broker.broker import Broker

PROTOCOLS = ("mqtt", "stomp", "stream", "web_mqtt", "web_stomp")
VARIANTS = (
    {},
    {"plugins": [f"rabbitmq_{name}" for name in PROTOCOLS]},
    {"image": "rabbitmq:4.0.9", "version": "4.0"},
    {"resources": {"memory": "1Gi"}},
    {"autoscaling": {"max_replicas": 5}},
)


def list_differences():
    brokers = map(Broker.model_validate, VARIANTS)
    files = [render_rabbitmq_conf(item, BrokerNames("mq"), "east", fenced=True) for item in brokers]
    pairs = re.findall(r"(\S+) = (.*)", "".join(files))
    return {(key, value) for key, value in pairs if key not in STOCK_KEYS}


def list_documented():
    """Returns the patterns of each key and its value in the first column."""
    section = read_section("docs/rabbitmq.md", "Defaults that differ from RabbitMQ's")
    cells = re.findall(r"^\| (`[^|]+) \| [^|]+ \| [^|]+ \| [^|]+ \|$", section, re.MULTILINE)
    return [
        (key, value or "*") for key, value in re.findall(r"`(\S+?)(?: = (\S+))?`", " ".join(cells))
    ]


def has_match(differences, patterns):
    return any(
        all(map(fnmatch, pair, pattern, strict=False))
        for pair in differences
        for pattern in patterns
    )


def test_each_difference_has_a_row():
    documented = list_documented()
    assert [pair for pair in list_differences() if not has_match([pair], documented)] == []


def test_each_row_is_deployed():
    differences = list_differences()
    assert [item for item in list_documented() if not has_match(differences, [item])] == []
