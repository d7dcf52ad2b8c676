"""RabbitMQ lets the roles `service` and `framework` do their work, and no more."""

import pika
import pytest

from tests.brokers.deployed.outside_logins import connect
from warren.components.settings.models.topology.topology import Topology
from warren.components.topology import LinkDefinitions, build_definitions

VHOSTS = {"service": "roles-shop", "framework": "roles-tasks"}
DECLARED = {
    "exchanges": {"orders": {}, "billing": {}},
    "queues": {"work": {}},
    "bindings": [{"exchange": "orders", "queue": "work"}],
}


@pytest.fixture
def is_allowed(plain):
    users = {role: {"role": role, "vhosts": [vhost]} for role, vhost in VHOSTS.items()}
    vhosts = dict.fromkeys(VHOSTS.values(), DECLARED)
    topology = Topology.model_validate({"vhosts": vhosts, "users": users})
    passwords = dict.fromkeys(users, "example")
    document = build_definitions(topology, topology.users, passwords, LinkDefinitions())
    status, answer = plain.request("POST", "definitions", body=document)
    assert status < 300, answer

    def is_allowed(role, *calls):
        with connect(plain, VHOSTS[role], role, "example") as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            try:
                for method, *arguments in calls:
                    getattr(channel, method)(*arguments)
            except pika.exceptions.ChannelClosedByBroker as error:
                if error.reply_code != 403:
                    raise
                return False
        return True

    yield is_allowed
    for role, vhost in VHOSTS.items():
        plain.request("DELETE", "vhosts", vhost)
        plain.request("DELETE", "users", role)


def test_service_consumes_and_publishes_and_changes_no_route(is_allowed):
    assert is_allowed("service", ("basic_publish", "orders", "new", b""), ("basic_get", "work"))
    for call in (
        ("queue_bind", "work", "billing", "#"),
        ("queue_unbind", "work", "orders", "#"),
        ("exchange_bind", "billing", "orders", "#"),
        ("queue_delete", "work"),
        ("basic_publish", "", "work", b""),
    ):
        assert not is_allowed("service", call), call


def test_framework_uses_names_of_its_own_and_none_of_links_or_traces(is_allowed):
    assert is_allowed(
        "framework",
        ("exchange_declare", "celery.pidbox", "fanout"),
        ("queue_declare", "celery", False, True),
        ("queue_bind", "celery", "celery.pidbox", ""),
        ("queue_declare", "", False, False, True),
        ("basic_consume", "amq.rabbitmq.reply-to", print, True),
        ("basic_publish", "", "celery", b""),
        ("basic_get", "celery"),
    )
    for call in (
        ("queue_declare", "warren.tee.west.orders", False, True),
        ("basic_get", "federation: orders -> west"),
        ("queue_bind", "celery", "amq.rabbitmq.trace", "#"),
    ):
        assert not is_allowed("framework", call), call
