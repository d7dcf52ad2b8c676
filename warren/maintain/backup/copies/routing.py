"""Whether a message takes a route to a queue, without asking a broker: to count it, and to send only those.

RabbitMQ still routes what is sent. So an exchange of a plugin's type counts as routing everything.
"""

from __future__ import annotations

import functools
from collections import defaultdict
from collections.abc import Sequence

from warren.components.shared.json_types import JsonMapping
from warren.maintain.backup.copies.records import CopyRecord

_KNOWN = ("direct", "fanout", "headers", "topic")


class Route:
    """The exchanges and bindings from a copied exchange to a queue, as `copies.json` has them.

    Attributes:
        queues: one; or all behind an exchange that distributes messages among them.
    """

    def __init__(self, data: JsonMapping) -> None:
        self.queues: tuple[str, ...] = tuple(data["queues"])
        self._entry: str = data["entry"]
        self._exchanges: dict[str, JsonMapping] = {item["name"]: item for item in data["exchanges"]}
        self._bindings: defaultdict[str, list[JsonMapping]] = defaultdict(list)
        for binding in data["bindings"]:
            self._bindings[binding["source"]].append(binding)

    def is_taken_by(self, message: CopyRecord) -> bool:
        """Returns whether the message gets to the end."""
        copies = message.headers.get("CC") if b"CC" in message.properties else None
        keys = [
            message.key.decode(errors="surrogateescape"),
            *map(str, copies if isinstance(copies, list) else ()),
        ]
        passed = [self._entry]
        for name in passed:
            if (exchange := self._exchanges.get(name)) is None:
                return True
            kind, alternate = exchange["type"], exchange["arguments"].get("alternate-exchange")
            onward = {
                binding["destination"]
                for binding in self._bindings[name]
                if _is_binding_match(kind, binding, keys, message)
            }
            if alternate and not (onward and kind in _KNOWN):
                onward.add(alternate)
            passed += onward.difference(passed)
        return False

    def build_definitions(
        self, entry: str, vhost: str, into: str | None
    ) -> dict[str, list[JsonMapping]]:
        """Returns the route as a definitions document.

        Args:
            entry: name for its first exchange, and the beginning of the others' names.
            into: a queue that the route ends at instead of its own.
        """
        names = {name: f"{entry}.{number}" for number, name in enumerate(self._exchanges)}
        names[self._entry] = entry
        end = {} if into is None else {"destination": into, "destination_type": "queue"}
        return {
            "exchanges": [
                {
                    "vhost": vhost,
                    "name": names[name],
                    "type": item["type"],
                    "durable": True,
                    "auto_delete": False,
                    "arguments": {
                        key: names.get(value, value) if key == "alternate-exchange" else value
                        for key, value in item["arguments"].items()
                    },
                }
                for name, item in self._exchanges.items()
            ],
            "bindings": [
                {**item, "vhost": vhost, "source": names[source]}
                | ({"destination": names[to]} if (to := item["destination"]) in names else end)
                for source, items in self._bindings.items()
                for item in items
            ],
        }

    @property
    def ends_at_alternate(self) -> bool:
        """Whether it ends at an alternate exchange that is not its own, which `into` can't replace."""
        return any(
            item["arguments"].get("alternate-exchange", name) not in self._exchanges
            for name, item in self._exchanges.items()
        )


def _is_binding_match(
    kind: str, binding: JsonMapping, keys: Sequence[str], message: CopyRecord
) -> bool:
    if kind == "direct":
        return binding["routing_key"] in keys
    if kind == "topic":
        return any(_is_topic_match(binding["routing_key"], key) for key in keys)
    return kind != "headers" or _is_headers_match(binding["arguments"], message.headers)


@functools.lru_cache(maxsize=100_000)
def _is_topic_match(pattern: str, key: str) -> bool:
    words = key.split(".") if key else []
    matched = {0}
    for part in pattern.split(".") if pattern else ():
        if part == "#" and matched:
            matched = set(range(min(matched), len(words) + 1))
        else:
            matched = {at + 1 for at in matched if at < len(words) and part in ("*", words[at])}
    return len(words) in matched


def _is_headers_match(arguments: JsonMapping, headers: JsonMapping) -> bool:
    """Matches headers as `rabbit_exchange_type_headers` does."""
    mode = str(arguments.get("x-match", "all"))
    found = (
        key in headers and (value is None or headers[key] in (value, str(value).encode()))
        for key, value in arguments.items()
        if key != "x-match" and (mode.endswith("-with-x") or not key.startswith("x-"))
    )
    return any(found) if mode.startswith("any") else all(found)
