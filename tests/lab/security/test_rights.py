"""Who may do what: every identity tries every operation on a real broker, and what is not in its row is
refused. A user with all rights tries them too, so that no cell is refused for another reason."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator

import pika
import pytest
from pika import exceptions

from tests.lab.kube import run_in_broker
from tests.lab.messaging import VHOST, Estate
from tests.lab.operations import (
    AMQP,
    MANAGEMENT,
    OTHERS,
    SCRATCH,
    Identity,
    amqp_outcome,
    connect,
    identity_from_secret,
    management_outcome,
)

pytestmark = pytest.mark.lab

ROOT_USER = "matrix-root"

LINK = {
    "connect",
    "get what the link keeps",
    "bind what the link keeps",
    "unbind what the link keeps",
}
CONSUMER = {"connect", "purge the queue", "get from the queue", "consume from the queue"}
PRODUCER = {"connect", "publish"}
MAY_AMQP: dict[str, set[str]] = {
    "link": LINK,
    "producer": PRODUCER,
    "consumer": CONSUMER,
    "monitoring": set(),
    "admin": set(),
    "admin of another region": set(),
    "monitoring of another region": set(),
    "server certificate": set(),
    "server certificate of another region": set(),
    "guest": set(),
    "nobody": set(),
}
WATCHING = {"who am I", "see nodes", "list queues"}
MAKES = {
    "remove the administrator": "make an administrator",
    "remove a queue": "make a queue",
    "remove a policy": "set a policy",
}
MAY_MANAGE: dict[str, set[str]] = {
    "monitoring": WATCHING,
    # All but what would open a connection to queues: it looks after brokers and reads no messages.
    "admin": set(MANAGEMENT) - {"read a message", "publish a message"},
    "producer": set(),
    "consumer": set(),
    "admin of another region": set(),
    "monitoring of another region": set(),
    "guest": set(),
    "nobody": set(),
}


@pytest.fixture(scope="module")
def identities(estate: Estate) -> Iterator[dict[str, Identity]]:
    users, operators = estate.outputs.users, estate.outputs.operators
    password = "Of-the-matrix-alone-0123456789"
    run_in_broker(estate, "east", "rabbitmqctl", "add_user", ROOT_USER, password)
    run_in_broker(estate, "east", "rabbitmqctl", "set_user_tags", ROOT_USER, "administrator")
    everything = (".*", ".*", ".*")
    run_in_broker(
        estate, "east", "rabbitmqctl", "set_permissions", "-p", VHOST, ROOT_USER, *everything
    )
    yield {
        "root": Identity(ROOT_USER, password),
        "link": identity_from_secret(estate, "west", "links", "east.west.1.crt", "east.west.1.key"),
        "server certificate": identity_from_secret(estate, "east", "tls", "tls.crt", "tls.key"),
        "server certificate of another region": identity_from_secret(
            estate, "west", "tls", "tls.crt", "tls.key"
        ),
        **{name: Identity(name, users[name]) for name in ("producer", "consumer")},
        **{name: Identity(name, operators["east"][name]) for name in ("admin", "monitoring")},
        **{
            f"{name} of another region": Identity(name, operators["west"][name])
            for name in ("admin", "monitoring")
        },
        "guest": Identity("guest", "guest"),
        "nobody": Identity("nobody", "nothing"),
    }
    run_in_broker(estate, "east", "rabbitmqctl", "delete_user", ROOT_USER)
    for queue in (SCRATCH, OTHERS):
        run_in_broker(estate, "east", "rabbitmqctl", "delete_queue", "-p", VHOST, queue)


@pytest.mark.parametrize("operation", AMQP)
def test_user_with_all_rights_can_do_every_amqp_operation(
    drained_stack: Estate, identities: dict[str, Identity], operation: str
) -> None:
    """With all rights; else its refusals would prove nothing."""
    assert amqp_outcome(drained_stack, identities["root"], operation) == "done"


@pytest.mark.parametrize("operation", MANAGEMENT)
def test_user_with_all_rights_can_do_every_management_operation(
    estate: Estate, identities: dict[str, Identity], operation: str
) -> None:
    assert management_outcome(estate, identities["root"], operation) == "done"


@pytest.mark.parametrize("name", MAY_AMQP)
def test_each_user_has_exactly_its_amqp_rights(
    drained_stack: Estate, identities: dict[str, Identity], name: str
) -> None:
    found = {item for item in AMQP if amqp_outcome(drained_stack, identities[name], item) == "done"}
    assert found == MAY_AMQP[name]


@pytest.mark.parametrize("name", MAY_MANAGE)
def test_each_user_has_exactly_its_management_api_rights(
    estate: Estate, identities: dict[str, Identity], name: str
) -> None:
    found: set[str] = set()
    for operation in MANAGEMENT:
        if operation in MAKES:
            # There must be something to remove, or "not there" is all that the broker says.
            management_outcome(estate, identities["root"], MAKES[operation])
        if management_outcome(estate, identities[name], operation) == "done":
            found.add(operation)
    assert found == MAY_MANAGE[name]


def test_link_user_has_a_connection_limit(
    drained_stack: Estate, identities: dict[str, Identity]
) -> None:
    """Its certificate may leak: whoever has it must not be able to use the brokers up."""
    with contextlib.ExitStack() as stack:
        opened = 0
        with pytest.raises(exceptions.AMQPError, match="connection limit"):
            for _ in range(40):
                stack.enter_context(contextlib.closing(connect(drained_stack, identities["link"])))
                opened += 1
        # Four for each that it needs: two federated exchanges, two for the replication, and one for roles.
        # The links have some of them, but for the moments in which they connect anew.
        assert 1 <= opened <= 20


def _connected(estate: Estate, user: str) -> pika.BlockingConnection:
    """As soon as the broker has counted out the connections that ended before."""
    end = time.monotonic() + 30
    while True:
        try:
            return estate.connect("east", user)
        except exceptions.AMQPError:
            if time.monotonic() > end:
                raise
            time.sleep(0.5)


def test_application_connection_limit_is_enforced(estate: Estate) -> None:
    """The limits are the brokers' own; what they are is in the definitions, and here that they hold."""
    # The consumer is not fenced: the agent would give a fenced user its declared limit back.
    limit = '{"max-connections": 2, "max-channels": 3}'
    run_in_broker(estate, "east", "rabbitmqctl", "set_user_limits", "consumer", limit)
    try:
        with contextlib.ExitStack() as stack:
            for _ in range(2):
                stack.enter_context(contextlib.closing(_connected(estate, "consumer")))
            time.sleep(1)
            with pytest.raises(exceptions.AMQPError, match="limit"):
                stack.enter_context(contextlib.closing(estate.connect("east", "consumer")))
    finally:
        limit = '{"max-connections": -1, "max-channels": -1}'
        run_in_broker(estate, "east", "rabbitmqctl", "set_user_limits", "consumer", limit)
