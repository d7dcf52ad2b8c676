"""Links between six regions, and the errors of their routes."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from warren.components.settings import SettingsError, parse

NAMES = ("a", "b", "c", "d", "e", "f")


def stack(links: Iterable[dict[str, Any]], users: dict[str, Any] | None = None) -> dict[str, Any]:
    shop = {
        "exchanges": {"orders": {}, "audit": {}, "fan": {"type": "fanout"}},
        "queues": {
            "work": {"delivery_limit": -1},
            "bills": {"delivery_limit": -1},
            "log": {"type": "stream"},
            "one": {"single_active_consumer": True},
        },
        "bindings": [
            {"exchange": "orders", "queue": "work", "routing_key": "eu.#"},
            {"exchange": "orders", "queue": "bills", "routing_key": "us.#"},
            {"exchange": "orders", "to_exchange": "audit"},
            {"exchange": "orders", "queue": "log"},
        ],
    }
    return {
        "domain": "rabbit.test",
        "broker": {"service": {"allowed_sources": ["10.0.0.0/8"]}},
        "regions": {name: {"cloud": "existing", "context": name} for name in NAMES},
        "links": [{"vhost": "shop", **link} for link in links],
        "topology": {"vhosts": {"shop": shop}, "users": users or {}},
        "dr": {"primary": "a"},
    }


def collect_route_errors(*links: dict[str, Any], users: dict[str, Any] | None = None) -> list[str]:
    try:
        parse(stack(links, users))
    except SettingsError as error:
        return [line.strip() for line in str(error).splitlines()[1:]]
    return []


def federation(from_: str, to: str, **more: Any) -> dict[str, Any]:
    return {"from": from_, "to": to, "exchanges": "^orders$", **more}


def queues(from_: str, to: str, **more: Any) -> dict[str, Any]:
    return {"from": from_, "to": to, "kind": "queue-federation", "queues": "^work$", **more}


def shovel(from_: str, to: str, source: str, destination: str, /, **more: Any) -> dict[str, Any]:
    """Ends as "exchange orders"; a stream's offset is given."""
    ends = [dict([item.split()]) for item in (source, destination)]
    if source == "queue log":
        ends[0]["offset"] = "first"
    mode = "move" if source.startswith("queue") and source != "queue log" else "copy"
    return {
        **{"from": from_, "to": to, "kind": "shovel", "name": f"{from_}-{to}", "mode": mode},
        **{"source": ends[0], "destination": ends[1], **more},
    }
