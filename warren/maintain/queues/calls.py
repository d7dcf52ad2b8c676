"""Calls the Erlang of `warren_queues` in one of a region's brokers."""

from __future__ import annotations

import base64
import json
from collections.abc import Callable
from typing import Any

from warren.clients.erlang_terms import InvalidText
from warren.clients.stack.region import LiveRegion, make_silent_error, translate_failures
from warren.clients.streams import exec_in_pod
from warren.components.shared.cluster_program import decode_answer, encode_call, read_call_script
from warren.errors import WarrenError
from warren.project.suggestions import suggest_command

_SILENT_SECONDS = 180.0
"""Longer than a batch of `warren_queues_redrive` waits."""
_REPORT = b"report: "


def call_in_broker(
    region: LiveRegion,
    module: str,
    function: str,
    *arguments: object,
    on_report: Callable[[Any], bool] = lambda _: True,
) -> Any:
    """Returns the value of a function of `warren_queues_<module>.erl`.

    Args:
        on_report: gets each report of the function, and returns whether it is to go on.

    Raises:
        WarrenError: the function refused, or the broker did not answer.
    """
    unread = bytearray()

    def reply(output: bytes) -> bytes:
        unread.extend(output)
        replies = b""
        while unread.startswith(_REPORT) and (end := unread.find(b"\n")) > 0:
            report = _restore_texts(json.loads(base64.b64decode(unread[len(_REPORT) : end])))
            del unread[: end + 1]
            replies += b"continue\n" if on_report(report) else b"stop\n"
        return replies

    with translate_failures(region.name):
        done = exec_in_pod(
            region.cluster,
            region.namespace,
            region.pods[0],
            ["sh", "-c", read_call_script()],
            container="rabbitmq",
            stdin=encode_call(module, function, arguments, "warren_queues"),
            seconds=_SILENT_SECONDS,
            reply=reply,
            limits_silence=True,
        )
    if done.code:
        reason = " ".join(done.stderr.split())[:200] or f"exit code {done.code}"
        raise make_silent_error(region.name, f"{region.pods[0]}: {reason}")
    value = _restore_texts(decode_answer(unread.decode(errors="replace")))
    match value:
        case {"failure": [str(code), str(detail)]}:
            raise explain_refusal(region.name, code, detail)
        case _:
            return value


def _restore_texts(value: Any) -> Any:
    """Undoes `warren_queues_command:to_json/1`, in whose texts each character is a byte."""
    match value:
        case str():
            return str(InvalidText.escape(value.encode("latin-1")))
        case list():
            return [_restore_texts(item) for item in value]
        case dict():
            return {_restore_texts(key): _restore_texts(item) for key, item in value.items()}
        case _:
            return value


def explain_refusal(region: str, code: str, detail: str) -> WarrenError:
    """Returns the error for a code of `warren_queues`. The detail is a queue, or RabbitMQ's text."""
    queue, again = f"Queue '{detail}' in {region}", "run the command again"
    health = f"Check `{suggest_command('warren health')}`, and {again}."
    doubles = "A redrive's last messages may arrive twice."
    message, remedy, exit_code = {
        "missing": (
            f"{queue} does not exist.",
            f"`{suggest_command('warren queues')}` lists the queues.",
            2,
        ),
        "reserved": (f"{queue} belongs to warren or to a link.", "Name an application's queue.", 2),
        "exclusive": (f"{queue} is exclusive to one connection.", "Name another with --into.", 2),
        "same_queue": (f"{queue} has these messages already.", "Name another with --into.", 2),
        "stream": (
            f"{queue} is a stream, from which no message can be removed.",
            "Let a consumer read it again from an offset.",
            2,
        ),
        "single_active_consumer": (
            f"{queue} delivers only to its single active consumer.",
            f"Stop its consumers, and {again}.",
            1,
        ),
        "taken": (
            f"{queue} delivers nothing to this command.",
            f"If it has consumers, stop them. Then {again}.",
            1,
        ),
        "full": (
            f"{queue} is full, and would drop messages for more.",
            f"Wait for its consumers or raise its limit. Then {again}.",
            1,
        ),
        "refused": (
            f"{queue} refuses messages: it is full, or it is synchronous and no standby answers. "
            "A synchronous queue may have them all the same, and then gets them twice.",
            f"Wait for its consumers or its standby, or raise its limit. Then {again}.",
            1,
        ),
        "unconfirmed": (f"{queue} has not confirmed messages, which may arrive twice.", health, 1),
        "uncopied": (
            f"{queue} does not answer, and may drop dead letters that are beyond its delivery limit.",
            f"{health} {doubles}",
            1,
        ),
        "silent": (f"{queue} does not answer.", f"{health} {doubles}", 1),
        "alarm": (f"{region} has a memory or disk alarm.", health, 1),
        "closed": (
            f"{region} is closed to applications, so no message is moved there.",
            f"`{suggest_command('warren status')}` names the primary.",
            1,
        ),
        "channel": (
            f"RabbitMQ in {region} refused: {detail}.",
            f"Fix this, and {again}. {doubles}",
            1,
        ),
        "stopped": (f"{region} heard nothing from this command.", f"To go on, {again}.", 1),
    }[code]
    return WarrenError(message, remedy, exit_code)
