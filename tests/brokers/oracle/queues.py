"""Draws the steps of an application with one quorum queue or stream."""

from __future__ import annotations

from typing import Any, NamedTuple

from tests.brokers.oracle import queue_settings as settings
from tests.brokers.oracle.definitions import Definitions
from tests.brokers.oracle.dice import Step, build_step
from tests.brokers.oracle.differences import can_replace_stream, keeps_order, misses_dead_letters
from tests.brokers.oracle.messages import draw_message


class RestoreWork(NamedTuple):
    """The steps of applications that do not wait for a promotion's end."""

    unreplicated: list[Step]
    """In the old primary of a failover, once it is cut off."""
    early: list[Step]
    """In the open region, before its restore begins."""
    meanwhile: list[Step]
    """In the open region, while its restore runs."""


class Queue:
    """The key begins its name, and routes to it from `amq.topic`."""

    kind: str
    protocols = ("amqp091",) * 4 + ("amqp10", "amqp10", "mqtt3", "mqtt5", "stomp")

    def __init__(self, definitions: Definitions, key: str) -> None:
        self.definitions, self.dice, self.key = definitions, definitions.dice, key
        self.name = self.dice.draw_name(key, definitions.longest_name)
        self.is_prioritized = self.dice.is_hit(0.3)
        # RabbitMQ can't convert a decimal to AMQP 1.0, which is also the format of streams.
        self.has_decimals = self.kind == "quorum" and self.dice.is_hit()

    def draw_settings(self, cases: settings.Cases) -> dict[str, Any]:
        drawn = {
            key: self.dice.choice(values)
            for key, values in cases.items()
            if self.dice.is_hit(0.8 if key in settings.DEAD_LETTERING else 0.35)
        }
        if "delayed-retry-type" in drawn:
            drawn["delayed-retry-min"] = self.dice.choice(cases["delayed-retry-min"])
        return drawn

    def declare_queue(self) -> list[Step]:
        drawn = self.draw_settings(settings.ARGUMENTS[self.kind]) | {"queue-type": self.kind}
        arguments = {f"x-{key}": value for key, value in drawn.items()}
        return [build_step("declare_queue", self.name, arguments, "amq.topic", self.key)]

    def replace_queue(self) -> list[Step]:
        return [build_step("delete_queue", self.name), *self.declare_queue()]

    def change_policy(self) -> list[Step]:
        kind, cases = self.dice.pick_one(
            ("policies", settings.POLICIES), ("operator-policies", settings.OPERATOR_POLICIES)
        )
        own_type = {"quorum": "quorum_queues", "stream": "streams"}[self.kind]
        body = {
            "pattern": f"^{self.key}",
            "apply-to": self.dice.pick_one("queues", own_type),
            "definition": self.draw_settings(cases[self.kind]),
        }
        if not body["definition"]:
            return []
        return self.definitions.change_object(kind, self.definitions.vhost, self.name, **body)

    def publish_messages(self) -> list[Step]:
        steps = []
        for protocol in self.dice.choices(self.protocols, k=self.dice.randint(1, 5)):
            message = draw_message(
                self.dice, protocol, prioritized=self.is_prioritized, decimals=self.has_decimals
            )
            is_direct = protocol == "stream" or (protocol == "amqp091" and self.dice.is_hit())
            route = ("", self.name) if is_direct else ("amq.topic", self.key)
            steps.append(build_step("publish_message", *route, message))
        return steps


class Stream(Queue):
    kind = "stream"
    protocols = (*Queue.protocols, "stream")
    is_cut_off = False

    def draw_start(self) -> list[Step]:
        return self.declare_queue() + self.publish_messages()

    def draw_use(self) -> list[Step]:
        weights = {
            self.publish_messages: 4,
            self.change_policy: 3,
            self.draw_end: 1,
            self.replace_queue: int(can_replace_stream(cut_off=self.is_cut_off)),
        }
        return self.dice.choices(list(weights), list(weights.values()))[0]()

    def draw_end(self) -> list[Step]:
        return [build_step("read_stream", self.name, self.dice.draw_word())]


class QuorumQueue(Queue):
    """`returns` counts the steps that have given messages back since it was last emptied."""

    kind = "quorum"

    def __init__(self, definitions: Definitions, key: str) -> None:
        super().__init__(definitions, key)
        self.dead_letters = self.dice.draw_name(f"dead-{key}")
        self.has_route, self.promotions, self.returns = False, 0, 0
        self.can_be_full = self.dice.is_hit()
        if self.can_be_full:
            # The other protocols have no answer for a message that a queue refuses.
            self.protocols = ("amqp091", "amqp091", "amqp091", "amqp10", "mqtt5")

    def draw_settings(self, cases: settings.Cases) -> dict[str, Any]:
        drawn = super().draw_settings(cases)
        if "dead-letter-exchange" in drawn:
            drawn["dead-letter-exchange"] = self.dead_letters
        else:
            drawn.pop("dead-letter-routing-key", None)
        return {key: drawn[key] for key in drawn if self.can_be_full or key not in settings.LIMITS}

    def draw_start(self) -> list[Step]:
        route = self.add_route() if self.dice.is_hit() else []
        return self.declare_queue() + route + self.publish_messages()

    def draw_use(self) -> list[Step]:
        weights = {
            self.publish_messages: 6,
            self.take_messages: 10,
            self.change_policy: 3,
            self.purge_queue: 1,
            self.replace_queue: 1,
        }
        [use] = self.dice.choices(list(weights), list(weights.values()))
        return self._prepare_use(use.__name__, self.promotions) + use()

    def _prepare_use(self, use: str, promotions: int) -> list[Step]:
        differs = misses_dead_letters(use, promotions, limited=self.can_be_full)
        return self.add_route() if differs else []

    def draw_restore_work(self, work: RestoreWork, *, planned: bool) -> list[Step]:
        """Adds to the work during the next promotion, and returns the steps that have to precede it."""
        before, end = [], self.dice.pick_one("purge", "purge", "replace", None, None)
        if end == "purge":
            before = self._prepare_use("purge_queue", self.promotions + 1)
        if end:
            if not planned and self.dice.is_hit():
                work.unreplicated.extend(self.publish_messages())
                if self.has_route:
                    work.early.append(build_step("purge_uncounted", self.dead_letters))
            purge = [build_step("purge_uncounted", self.name)]
            steps = self.dice.pick_one(work.early, work.meanwhile)
            steps.extend(purge if end == "purge" else self.replace_queue())
        if (end or keeps_order(planned=planned)) and self.dice.is_hit(0.7):
            before += [] if end else self._prepare_use("publish_messages", self.promotions + 1)
            if self.has_route and not keeps_order(planned=planned, dead_letters=True):
                before.append(build_step("drain_queue", self.dead_letters))
            work.meanwhile.extend(self.publish_messages())
        return before

    def draw_end(self) -> list[Step]:
        return self.add_route() + [
            build_step("drain_queue", name, "amqp091" if self.has_decimals else "amqp10")
            for name in (self.name, self.dead_letters)
        ]

    def add_route(self) -> list[Step]:
        had_route, self.has_route = self.has_route, True
        return [] if had_route else [build_step("route_dead_letters", self.name, self.dead_letters)]

    def take_messages(self) -> list[Step]:
        outcome = self.dice.pick_one("ack", "ack", "reject", "reject", "reject", "requeue", "hold")
        self.returns += outcome in ("requeue", "hold")
        return [build_step("take_messages", self.name, self.dice.randint(1, 3), outcome)]

    def purge_queue(self) -> list[Step]:
        return [build_step("call_method", "queue_purge", self.name)]
