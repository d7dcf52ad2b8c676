"""Queues and exchanges whose names are not UTF-8, as a region's agent reports them."""

from __future__ import annotations

import contextlib
import shlex
from collections.abc import Generator, Iterator
from http import HTTPStatus

from warren.clients.agent import AgentState
from warren.clients.rabbitmq import ManagementError

# AMQP 0-9-1 and `rabbitmqctl delete_queue` take no such name.
_DELETIONS = {
    "queue": 'rabbit_amqqueue:delete_with(rabbit_misc:r({}, queue, {}), false, false, <<"admin">>).',
    "exchange": 'rabbit_exchange:delete(rabbit_misc:r({}, exchange, {}), false, <<"admin">>).',
}


def has_invalid_names(state: AgentState | None) -> bool:
    return bool(state and state.get("invalid_names"))


def describe_invalid_names(state: AgentState | None, kubectl: str) -> Iterator[str]:
    """Yields each name with the command that deletes its queue or exchange.

    Args:
        kubectl: the beginning of a command that runs in one of the region's brokers.
    """
    for item in (state or {}).get("invalid_names", ()):
        kind = item["kind"]
        name = _quote_bytes(bytes.fromhex(item["hex"]))
        vhost = _quote_bytes(item["vhost"].encode())
        deletion = _DELETIONS[kind].format(f"<<{vhost}>>", f"<<{name}>>")
        loss = "messages" if kind == "queue" else "bindings"
        yield (
            f"the name of {kind} {name} in vhost {item['vhost']} is not UTF-8, so RabbitMQ can neither "
            f"list its {kind}s nor export its definitions. Correct the client that declares the {kind}. "
            f"Then delete the {kind} with its {loss}, in the primary first: "
            f"{kubectl} rabbitmqctl eval {shlex.quote(deletion)}"
        )


@contextlib.contextmanager
def tolerate_invalid_names(state: AgentState | None) -> Generator[None]:
    """Ends the block quietly if the management API fails where a reported name explains that."""
    try:
        yield
    except ManagementError as error:
        is_server_error = error.status == HTTPStatus.INTERNAL_SERVER_ERROR
        if not (is_server_error and has_invalid_names(state)):
            raise


def _quote_bytes(name: bytes) -> str:
    """Returns a string of Erlang, in which nothing has a meaning for a terminal or a shell."""
    characters = (
        chr(byte) if bytes([byte]).isalnum() or byte in b"._-/" else f"\\x{byte:02X}"
        for byte in name
    )
    return f'"{"".join(characters)}"'
