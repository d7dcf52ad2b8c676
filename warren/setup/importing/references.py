"""Handles references of a vhost's objects to exchanges and queues that it does not declare."""

from __future__ import annotations

from warren.components.settings.models.topology.vhost import BUILT_IN_EXCHANGE_TYPES
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes


def declare_missing_exchanges(name: str, vhost: JsonObject, notes: Notes) -> None:
    """Declares missing dead-letter and alternate exchanges.

    RabbitMQ accepts such a reference, and a stack does not. It has to stay, since RabbitMQ refuses an
    application's declaration whose arguments differ.
    """
    referenced = [item.get("alternate_exchange") for item in vhost.get("exchanges", {}).values()]
    queues = vhost.get("queues", {}).values()
    referenced += [queue.get("arguments", {}).get("x-dead-letter-exchange") for queue in queues]
    for policy in vhost.get("policies", {}).values():
        referenced += map(policy["definition"].get, ("alternate-exchange", "dead-letter-exchange"))
    for exchange in referenced:
        if exchange and isinstance(exchange, str) and not _has_exchange(vhost, exchange):
            vhost.setdefault("exchanges", {})[exchange] = {"type": "direct"}
            notes.add_change(
                ("topology", "vhosts", name, "exchanges", exchange),
                "added, since it is named as a dead-letter or alternate exchange. Check its type; it drops "
                "messages until you bind a queue",
            )


def drop_dangling_bindings(name: str, vhost: JsonObject, notes: Notes) -> None:
    """Leaves out bindings whose source or destination is missing."""
    valid: list[JsonObject] = []
    for item in vhost.get("bindings", ()):
        has_destination = item.get("queue") in vhost.get("queues", ()) or _has_exchange(
            vhost, item.get("to_exchange")
        )
        if has_destination and _has_exchange(vhost, item["exchange"]):
            valid.append(item)
        else:
            notes.add_omission(
                binding_name(name, item),
                "RabbitMQ refuses a binding whose source or destination does not exist; declare both",
            )
    if "bindings" in vhost:
        vhost["bindings"] = valid


def binding_name(vhost: str, binding: JsonObject) -> str:
    """Returns how a report names a binding."""
    destination = binding.get("queue", binding.get("to_exchange"))
    return f"binding from '{binding['exchange']}' to '{destination}' in vhost '{vhost}'"


def _has_exchange(vhost: JsonObject, exchange: str | None) -> bool:
    return exchange in BUILT_IN_EXCHANGE_TYPES or exchange in vhost.get("exchanges", ())
