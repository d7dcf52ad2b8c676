"""Seeded histories of applications with classic queues, which publish and consume as their frameworks do."""

from __future__ import annotations

import time

from tests.brokers.oracle.classic_client import Client, sign_token
from tests.brokers.oracle.dice import Dice

QUICK_SEEDS, SOAK_SEEDS = range(1), range(1, 20)

_STEPS = 60
_JSON = {"delivery_mode": 2, "content_type": "application/json"}
_PROPERTIES = (
    {},
    {"delivery_mode": 2, "headers": {"type": "App\\Message"}},
    _JSON | {"priority": 0, "headers": {"X-Message-Stamp-RedeliveryStamp": "[]"}},
    _JSON | {"priority": 0, "content_encoding": "UTF-8", "headers": {"__TypeId__": "Order"}},
    _JSON | {"priority": 0, "correlation_id": "task", "headers": {"eta": None, "retries": 0}},
    *(_JSON | {"priority": priority} for priority in (1, 3, 9)),
)
"""As pika, Symfony, its retries, Spring and Celery send them, and with an application's own priority."""

_QUEUES = {"work": {}, "urgent": {"max_priority": 5}, "full": {"max_length": 3}}


class _Applications:
    """Each step returns what its application sees."""

    def __init__(self, client: Client, other: Client, dice: Dice) -> None:
        self.client, self.other, self.dice = client, other, dice
        self.ready = dict.fromkeys(_QUEUES, 0)

    def publish(self, name: str, number: int, key: str | None = None):
        publisher = self.dice.pick_one(self.client, self.other)
        code = publisher.declare(name, **_QUEUES[name])
        confirmed = publisher.publish(number, key=key or name, **self.dice.choice(_PROPERTIES))
        self.ready[name] = min(self.ready[name] + 1, _QUEUES[name].get("max_length", _STEPS))
        self.client.wait_for_count(self.ready[name], name)
        return code, confirmed

    def retry(self, name: str, number: int):
        """Only the count tells that a dead letter has arrived, and that of a full queue stays."""
        name = "work" if name == "full" else name
        address = {"dead_letter_exchange": "", "dead_letter_routing_key": name}
        self.other.declare(f"delay.{name}", message_ttl=1, expires=600_000, **address)
        return self.publish(name, number, f"delay.{name}")

    def poll(self, name: str, _number: int):
        method, properties, body = self.other.channel.basic_get(name, auto_ack=True)
        self.ready[name] -= bool(method)
        return method and (body, properties.priority, properties.content_type)

    def hold(self, name: str, _number: int):
        """A worker without a prefetch holds all messages for long, and then acknowledges them."""
        count, self.ready[name] = self.ready[name], 0
        if not count:
            return None
        with self.client.shorten_consumer_timeout(), self.client.connect_again() as worker:
            received = worker.receive(count, name)
            self.client.outlast_consumer_timeout()
            returned = self.client.count_ready(name)
            worker.channel.basic_ack(0, multiple=True)
        return received, returned

    def refresh(self, _name: str, _number: int):
        return self.other.refresh_token()


def run_history(client: Client, seed: int) -> list[tuple]:
    """Returns each step with what it has seen, and then what is left in the queues."""
    dice, seen = Dice(seed), []
    with client.connect_again(sign_token(int(time.time()) + 3600)) as other:
        applications = _Applications(client, other, dice)
        weights = {"publish": 12, "retry": 6, "poll": 4, "hold": 1, "refresh": 1}
        for name, arguments in _QUEUES.items():
            client.declare(name, **arguments)
        for number, step in enumerate(dice.choices([*weights], [*weights.values()], k=_STEPS)):
            name = dice.choice([*_QUEUES])
            seen.append((step, name, getattr(applications, step)(name, number)))
    return [*seen, *((name, client.drain(name)) for name in _QUEUES)]
