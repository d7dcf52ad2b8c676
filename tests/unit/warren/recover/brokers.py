"""A region's brokers for tests of leftovers: queues, exchanges, and shovels that move as RabbitMQ's do."""

from __future__ import annotations

import copy
import re
from typing import Any
from urllib.parse import unquote

import pytest

from tests.support.clock import simulate_time
from tests.unit.warren.recover import places
from warren.clients.rabbitmq import ManagementError
from warren.legacy.copies.leftovers import quarantine, shovels

Message = dict[str, Any]
CLOSED = {"open": False, "reachable": False, "why": "it is told", "connections": 0, "peers": {}}


class East(places.Place):
    """What its management API answers.

    Attributes:
        queues: messages by name; all are in vhost shop.
        arguments: of queues that were declared here.
        bindings: an exchange's queues.
        shovels: what each still has to move.
        speed: messages that each shovel moves between two looks.
        lost: messages that an exchange could not route: confirmed to the shovel, and gone.
        policies: by name.
        operator: what an operator's policy lays over queues that its pattern matches.
        users: that were made here.
        role: as its agent tells it; None where none does.
        fenced: whether the region is.
    """

    pods, deaf = ("rabbitmq-0", "rabbitmq-1"), ("rabbitmq-0",)

    def __init__(self) -> None:
        super().__init__("east")
        self.queues: dict[str, list[Message]] = {"work": [], "audit": [], "log": []}
        self.arguments: dict[str, dict[str, Any]] = {"audit": {"x-queue-type": "classic"}}
        self.bindings: dict[str, list[str]] = {}
        self.shovels: dict[str, tuple[int, dict[str, Any]]] = {}
        self.made: list[str] = []
        self.speed = 100
        self.lost: list[Message] = []
        self.policies: dict[str, Any] = {}
        self.operator: tuple[str, dict[str, Any]] = ("^$", {})
        self.users: dict[str, Any] = {}
        self.acting = "admin"
        self.role: dict[str, Any] | None = {**CLOSED, "epoch": 2, "primary": "west"}
        self.rights: list[dict[str, str]] = []
        self.on_look: list[Any] = []

    @property
    def state(self) -> dict[str, Any]:
        return {"role": self.role}

    @property
    def document(self) -> dict[str, Any]:
        kinds = {"work": "quorum", "audit": "classic", "log": "stream", "warren.tee.x": "quorum"}
        fence = [{"name": "warren_fence", "value": {"users": {}}}]
        return {
            "global_parameters": fence if self.fenced else [],
            "users": [{"name": "admin", "tags": ["administrator"]}],
            "permissions": [
                {"vhost": "shop", "user": "admin", "configure": ".*", "write": ".*", "read": ".*"},
                *self.rights,
            ],
            "queues": [
                {"vhost": "shop", "name": name, "arguments": {"x-queue-type": kind}}
                for name, kind in kinds.items()
            ],
        }

    def fill(self, queue: str, count: int, **more: Any) -> None:
        self.queues[queue] += [
            {"message_id": f"{queue}-{number}", "key": f"a.{number}", **more}
            for number in range(count)
        ]

    def as_user(self, user: str, password: str) -> East:
        assert self.users[user]["password"] == password
        other = copy.copy(self)
        other.acting = user
        return other

    def get(self, path: str) -> Any:
        kind, *names = _parts(path)
        if kind == "queues" and len(names) < 2:
            for act in self.on_look:
                act()
            self._move()
            return [self._queue(name) for name in self.queues]
        if kind == "queues":
            return self._queue(names[1]) if names[1] in self.queues else None
        if kind == "bindings":
            _, _, exchange, _, queue = names
            return [{}] if queue in self.bindings.get(exchange, []) else []
        if kind == "parameters":
            return [{"vhost": "shop", "name": name} for name in self.shovels]
        if kind == "shovels":
            return [{"vhost": "shop", "name": name, "state": "blocked"} for name in self.shovels]
        assert kind == "whoami"
        return {}

    def put(self, path: str, value: Any) -> None:
        kind, *names = _parts(path)
        if kind == "queues":
            assert value["durable"]
            assert self.arguments.setdefault(names[1], value["arguments"]) == value["arguments"]
            self.queues.setdefault(names[1], [])
        elif kind == "exchanges":
            assert (value["type"], value["durable"]) == ("fanout", True)
            self.bindings.setdefault(names[1], [])
        elif kind == "policies":
            self.policies[names[1]] = value
        elif kind == "users":
            self.users[names[0]] = value
        elif kind == "permissions":
            self.users[names[1]] |= value
        else:
            assert (kind, names[0]) == ("parameters", "shovel")
            given = value["value"]
            assert given["ack-mode"] == "on-confirm"
            assert given["src-uri"] == given["dest-uri"] == "amqp:///shop"
            assert "dest-queue" not in given, "routing keys would be lost"
            assert given["src-delete-after"] == "queue-length"
            self.made.append(names[2])
            if self.queues[given["src-queue"]]:
                self.shovels[names[2]] = (len(self.queues[given["src-queue"]]), given)

    def post(self, path: str, value: Any) -> Any:
        kind, *names = _parts(path)
        if kind == "bindings":
            self.bindings[names[2]].append(names[4])
            return None
        assert (kind, names[2], value["truncate"]) == ("queues", "get", 0)
        # An administrator may open no connection.
        if self.acting == "admin" or not re.search(self.users[self.acting]["read"], names[1]):
            raise ManagementError("refused", 401)
        if names[1] not in self.queues:
            raise ManagementError("no such queue", 404)
        return [
            {
                "routing_key": item["key"],
                "payload_bytes": 3,
                "properties": {"message_id": item["message_id"], "headers": {"n": 1}},
            }
            for item in self.queues[names[1]][: value["count"]]
        ]

    def delete(self, path: str) -> bool:
        kind, *names = _parts(path)
        of: dict[str, Any] = {
            "queues": self.queues,
            "exchanges": self.bindings,
            "policies": self.policies,
            "users": self.users,
            "parameters": self.shovels,
        }[kind]
        return of.pop(names[-1], None) is not None

    def _queue(self, name: str) -> dict[str, Any]:
        pattern, bounds = self.operator
        return {
            "vhost": "shop",
            "name": name,
            "type": "quorum",
            "state": "running",
            "messages": len(self.queues[name]),
            "arguments": self.arguments.get(name, {}),
            "effective_policy_definition": bounds if re.search(pattern, name) else {},
        }

    def _move(self) -> None:
        for name, (left, given) in list(self.shovels.items()):
            source = self.queues[given["src-queue"]]
            number = min(self.speed, left, len(source))
            for _ in range(number):
                message = source.pop(0)
                targets = [
                    queue for queue in self.bindings[given["dest-exchange"]] if queue in self.queues
                ]
                self.lost += [] if targets else [message]
                for target in targets:
                    self.queues[target].append(message)
            self.shovels[name] = (left - number, given)
            if left == number:
                del self.shovels[name]


def _parts(path: str) -> list[str]:
    return [unquote(part) for part in path.partition("?")[0].split("/")[2:]]


def answering(monkeypatch: pytest.MonkeyPatch) -> East:
    """A region east whose second broker answers in an administrator's name, and a simulated clock."""
    found = East()
    places.answering(monkeypatch, "east", make=lambda _name: found)
    simulate_time(monkeypatch, shovels)
    monkeypatch.setattr(quarantine, "GUARD_SECONDS", 0)
    return found
