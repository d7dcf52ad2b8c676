"""Names, binding keys and arguments that are not UTF-8, and the commands that delete them."""

from __future__ import annotations

import contextlib
import shlex
from collections.abc import Generator, Iterator, Sequence
from http import HTTPStatus
from typing import cast

from warren.clients.agent import AgentState
from warren.clients.erlang_terms import InvalidText
from warren.clients.rabbitmq import ManagementError
from warren.components.shared.json_types import JsonMapping

# AMQP 0-9-1 and `rabbitmqctl delete_queue` take no such name.
_DELETIONS = {
    "queue": 'rabbit_amqqueue:delete_with({}, false, false, <<"admin">>).',
    "exchange": 'rabbit_exchange:delete({}, false, <<"admin">>).',
}
_UNBINDING = (
    '[rabbit_binding:remove(B, <<"admin">>) || {{_, _, Key, _, Arguments}} = B <- '
    "rabbit_binding:list_for_source_and_destination({}, {}), "
    "{{error, _}} <- [rabbit_json:try_encode([Key, rabbit_misc:amqp_table(Arguments)])]]."
)
_MAX_NAMED = 20


def describe_invalid_names(state: AgentState | None, kubectl: str) -> Iterator[str]:
    """Yields each name with the command that deletes its queue or exchange.

    Args:
        kubectl: the beginning of a command that runs in one of the region's brokers.
    """
    for item in (state or {}).get("invalid_names", ()):
        name = bytes.fromhex(item["hex"])
        yield _describe_object("the name", item["kind"], item["vhost"], name, kubectl)


def describe_invalid_definitions(live: JsonMapping | None, kubectl: str) -> list[str]:
    """Returns the first bindings and arguments of an export that are not UTF-8, each with its remedy."""
    live = live or {}
    texts = [
        _describe_object("an argument", kind, item["vhost"], item["name"].encode(), kubectl)
        for kind in _DELETIONS
        for item in live.get(f"{kind}s", ())
        if _has_invalid_text(item.get("arguments")) and not _has_invalid_text(item["name"])
    ]
    texts += [
        _describe_binding(item, kubectl)
        for item in live.get("bindings", ())
        if _has_invalid_text([item.get("routing_key"), item.get("arguments")])
    ]
    return list(dict.fromkeys(texts))[:_MAX_NAMED]


def _has_invalid_text(value: object) -> bool:
    if isinstance(value, dict):
        return any(map(_has_invalid_text, cast("JsonMapping", value).items()))
    if isinstance(value, list | tuple):
        return any(map(_has_invalid_text, cast("Sequence[object]", value)))
    return isinstance(value, InvalidText)


def _describe_object(part: str, kind: str, vhost: str, name: bytes, kubectl: str) -> str:
    deletion = _DELETIONS[kind].format(_format_resource(vhost, kind, name))
    loss = "messages" if kind == "queue" else "bindings"
    return (
        f"{part} of {kind} {_quote_bytes(name)} in vhost {vhost} is not UTF-8, so RabbitMQ's UI can neither "
        f"list {kind}s nor export definitions. Correct the client that declares the {kind}. "
        f"Then delete the {kind} with its {loss}, in the primary first: "
        f"{kubectl} rabbitmqctl eval {shlex.quote(deletion)}"
    )


def _describe_binding(binding: JsonMapping, kubectl: str) -> str:
    vhost = binding["vhost"]
    kind = binding["destination_type"]
    source = _encode_name(binding["source"])
    destination = _encode_name(binding["destination"])
    deletion = _UNBINDING.format(
        _format_resource(vhost, "exchange", source), _format_resource(vhost, kind, destination)
    )
    return (
        f"a binding of {kind} {_quote_bytes(destination)} to exchange {_quote_bytes(source)} in vhost "
        f"{vhost} has a key or an argument that is not UTF-8, so backups lack the binding, and RabbitMQ's UI "
        "can't export definitions. Correct the client that binds. Then delete such bindings, in the primary "
        f"first: {kubectl} rabbitmqctl eval {shlex.quote(deletion)}"
    )


def _encode_name(name: str) -> bytes:
    return name.raw if isinstance(name, InvalidText) else name.encode()


def _format_resource(vhost: str, kind: str, name: bytes) -> str:
    return f"rabbit_misc:r(<<{_quote_bytes(vhost.encode())}>>, {kind}, <<{_quote_bytes(name)}>>)"


@contextlib.contextmanager
def tolerate_invalid_names(state: AgentState | None) -> Generator[None]:
    """Ends the block quietly if the management API fails where a reported name explains that.

    RabbitMQ has its lists of links only as JSON.
    """
    try:
        yield
    except ManagementError as error:
        is_server_error = error.status == HTTPStatus.INTERNAL_SERVER_ERROR
        if not (is_server_error and state and state.get("invalid_names")):
            raise


def _quote_bytes(name: bytes) -> str:
    """Returns a string of Erlang, in which nothing has a meaning for a terminal or a shell."""
    characters = (
        chr(byte) if bytes([byte]).isalnum() or byte in b"._-/" else f"\\x{byte:02X}"
        for byte in name
    )
    return f'"{"".join(characters)}"'
