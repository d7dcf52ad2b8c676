"""What a link's own certificate lets its holder do in the upstream region: carry, and nothing else.

Whoever holds a region's disk or Secrets holds its links' keys. So each test logs in as the link does,
with the certificate that lies in the downstream region, and tries what a thief would try.
"""

from __future__ import annotations

import base64
import contextlib
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from pika.adapters.blocking_connection import BlockingChannel
from pika.exceptions import AMQPError, ChannelClosedByBroker

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, write_changed_project
from tests.lab.kube import region_cluster, run_in_broker
from tests.lab.messaging import EXCHANGE, QUEUE, Estate
from tests.lab.operations import Identity, connect, connect_when_below_limit
from warren.clients.objects import ObjectRef

pytestmark = pytest.mark.lab


def _identity(estate: Estate) -> Identity:
    """What lies in west's Secret: the certificate of its link, with the key."""
    secret = region_cluster(estate, "west").get(
        ObjectRef("v1", "Secret", estate.outputs.namespace, "rabbitmq-links")
    )
    assert secret is not None
    files = {name: base64.b64decode(text) for name, text in secret["data"].items()}
    (stem,) = {name.rpartition(".")[0] for name in files} - {"ca"}
    return Identity(certificate=files[f"{stem}.crt"].decode(), key=files[f"{stem}.key"].decode())


def _evaluated(estate: Estate, code: str) -> str:
    return run_in_broker(estate, "east", "rabbitmqctl", "--quiet", "eval", code).strip()


@pytest.fixture
def link_channel(drained_stack: Estate) -> Iterator[BlockingChannel]:
    """A channel in east, logged in by the certificate of west's link."""
    connection = connect_when_below_limit(drained_stack, _identity(drained_stack))
    with contextlib.closing(connection):
        yield connection.channel()


HOLD = """
[spawn(node(Process), fun() ->
     register(holder, self()), erlang:suspend_process(Process), receive release -> ok end end)
 || [{pid, Process}, {user, <<"link:", _/binary>>}, {channels, 0}]
        <- rabbit_networking:connection_info_all([pid, user, channels])].
"""
"""Until `RELEASE`, the process of a link's connection without a channel answers nobody."""

RELEASE = "[{holder, Node} ! release || Node <- rabbit_nodes:list_running()]."

IS_HELD = """
lists:any(fun(Node) -> is_pid(rpc:call(Node, erlang, whereis, [holder])) end,
          rabbit_nodes:list_running()).
"""

FORBIDDEN: dict[str, Callable[[BlockingChannel], object]] = {
    "get": lambda channel: channel.basic_get(QUEUE),
    "consume": lambda channel: channel.basic_consume(QUEUE, lambda *_: None),
    "purge": lambda channel: channel.queue_purge(QUEUE),
    "delete the queue": lambda channel: channel.queue_delete(QUEUE),
    "delete the exchange": lambda channel: channel.exchange_delete(EXCHANGE),
    "bind the queue": lambda channel: channel.queue_bind(QUEUE, EXCHANGE, "#"),
    "declare a queue": lambda channel: channel.queue_declare("stolen", durable=True),
    "get, by the exchange's name": lambda channel: channel.basic_get(EXCHANGE),
    "purge, by the exchange's name": lambda channel: channel.queue_purge(EXCHANGE),
}


@pytest.mark.parametrize("attempt", FORBIDDEN)
def test_a_links_certificate_neither_reads_nor_empties_the_applications_queue(
    drained_stack: Estate, link_channel: BlockingChannel, attempt: str
) -> None:
    """RabbitMQ's permissions do not tell a queue from an exchange of the same name."""
    ledger = drained_stack.publish(f"mine-{attempt.replace(' ', '-')}", 5)
    with pytest.raises(ChannelClosedByBroker) as refused:
        FORBIDDEN[attempt](link_channel)
        link_channel.connection.process_data_events(0.2)
    # Nothing has the exchange's name: then the broker says so, and that there is nothing to take.
    assert refused.value.reply_code == 403 or (
        refused.value.reply_code == 404 and "by the exchange's name" in attempt
    ), refused.value
    assert set(drained_stack.read("east", set(ledger.confirmed))) >= set(ledger.confirmed)


def test_a_links_certificate_cannot_publish(link_channel: BlockingChannel) -> None:
    link_channel.confirm_delivery()
    with pytest.raises(ChannelClosedByBroker, match="ACCESS_REFUSED"):
        link_channel.basic_publish(EXCHANGE, "a.b", b"forged")


def test_stolen_certificate_is_refused_after_its_generation_is_raised(
    drained_stack: Estate, tmp_path: Path
) -> None:
    def leaked(config: dict[str, Any]) -> None:
        config.setdefault("warren:tls", {})["link_generations"] = {"west": 2}

    stolen = _identity(drained_stack)
    # One hangs as it ends (rabbitmq/rabbitmq-server#17313), and RabbitMQ itself ends none after it.
    hanging = connect_when_below_limit(drained_stack, stolen)
    _evaluated(drained_stack, HOLD)
    assert _evaluated(drained_stack, IS_HELD) == "true"
    inside = connect_when_below_limit(drained_stack, stolen)
    try:
        done = warren("up", *EMBEDDED, cwd=write_changed_project(tmp_path, leaked))
        assert done.returncode == 0, done.stderr[-2000:]
        assert _evaluated(drained_stack, IS_HELD) == "true", "what hangs was not waited for"
        assert "with revoked rights hangs as it ends" in done.stderr
        assert _identity(drained_stack) != stolen, "what was stolen is not kept beside the new one"
        with pytest.raises(AMQPError):
            connect(drained_stack, stolen).close()
        with pytest.raises(AMQPError):  # who was in already is out
            inside.channel()
        ledger = drained_stack.publish("next-generation", 20)
        assert set(drained_stack.read("west", set(ledger.confirmed))) >= set(ledger.confirmed)
    finally:
        _evaluated(drained_stack, RELEASE)
        del hanging  # its broker would not answer to more
        with contextlib.suppress(AMQPError):
            inside.close()
        done = warren("up", *EMBEDDED)
        assert done.returncode == 0, done.stderr[-2000:]
