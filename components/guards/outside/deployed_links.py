"""What a deployed link with a broker outside keeps, so that an update costs none of its messages."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import Any

from warren.components.settings.models.topology.parameters import (
    UPSTREAM_KEY,
    VhostShovel,
    VhostUpstream,
)
from warren.components.settings.models.topology.vhost import Vhost, exchange_type
from warren.components.settings.values import duration_ms
from warren.components.shared.argument_names import is_stack_shaped
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.names.link_templates import name_running_component
from warren.components.state.deployed import get_known_state

_DURATIONS = {"message_ttl": "message-ttl", "expires": "expires"}


def find_deployed_value(
    instances: Collection[str], parameter: tuple[str, str], item: VhostShovel | VhostUpstream
) -> JsonMapping | None:
    """Returns the value of a link's parameter in the state; None if the link is new, or has other ends.

    Args:
        instances: the cluster names of the regions that may have it.
        parameter: its vhost and name.
    """
    wanted = ("shovel" if isinstance(item, VhostShovel) else UPSTREAM_KEY, *parameter)
    for instance, document in get_known_state().documents:
        for entry in document.get("parameters", ()) if instance in instances else ():
            identity = (name_running_component(entry["component"]), entry["vhost"], entry["name"])
            if identity == wanted and _has_same_ends(parameter, item, entry["value"]):
                return entry["value"]
    return None


def _has_same_ends(
    parameter: tuple[str, str], item: VhostShovel | VhostUpstream, value: JsonMapping
) -> bool:
    if isinstance(item, VhostUpstream):
        return True
    source = (value.get("src-queue"), value.get("src-exchange"))
    sources = [
        (item.source.queue, item.source.exchange),
        (item.name_outbound_queue(*parameter), None),
    ]
    destination = (value.get("dest-queue"), value.get("dest-exchange"))
    return source in sources and destination == (item.destination.queue, item.destination.exchange)


def keep_source_queue(
    shovel: VhostShovel, deployed: JsonMapping, source_vhost: Vhost
) -> tuple[VhostShovel, list[str]]:
    """Returns the shovel to deploy, and warnings.

    A copy that 0.8.0 or earlier has deployed still reads a temporary queue, which any change of the shovel
    deletes with its messages.
    """
    if not shovel.has_outbound_queue or "src-exchange" not in deployed:
        return shovel, []
    is_direct = exchange_type(source_vhost, deployed["src-exchange"]) == "direct"
    if is_direct and deployed["src-exchange-key"] == "#":
        return shovel, []  # it has copied nothing
    warning = (
        "was deployed without an outbound queue, so what is published while the shovel is disconnected is "
        "not copied. To get that queue without a gap, add the same shovel under another name, and remove "
        "this one in the update after that"
    )
    return shovel.keep_temporary_queue(), [warning]


def keep_upstream_queue(
    upstream: VhostUpstream, deployed: JsonMapping
) -> tuple[VhostUpstream, list[str]]:
    """Returns the upstream to deploy, and warnings. RabbitMQ refuses a queue with other arguments."""
    kept: dict[str, Any] = {"queue_type": deployed.get("queue-type")}
    for key, name in _DURATIONS.items():
        kept[key] = f"{deployed[name]}ms" if name in deployed else None
    running = upstream.model_copy(update=kept)
    return running, list(_describe_differences(upstream.with_link_defaults(), running, upstream))


def _describe_differences(
    wanted: VhostUpstream, running: VhostUpstream, written: VhostUpstream
) -> Iterator[str]:
    keys = [key for key in _DURATIONS if _read_ms(wanted, key) != _read_ms(running, key)]
    if written.queue_type not in (None, running.queue_type or "classic"):
        keys.append("queue_type")
    for key in keys:
        value = getattr(running, key)
        setting = f"{key}: {value or 'null'}" if is_stack_shaped() else f"{key}={value!r}"
        yield (
            f"keeps {setting}, since RabbitMQ can't change the arguments of the link's queue in the broker "
            f"outside. Write {setting}, and set limits by a policy there. Or stop the publishers, remove "
            "the link, delete its empty queue there, and add the link again"
        )


def _read_ms(upstream: VhostUpstream, key: str) -> int | None:
    value = getattr(upstream, key)
    return None if value is None else duration_ms(value)
