"""Random histories in the primary, after which a failover has to restore exactly what a model holds.

`WARREN_SEEDS=7,8` runs other ones.
"""

from __future__ import annotations

import contextlib
import os
import random

import pytest

from tests.lab.kube import delete_pod, kill_agent_in_pod, run_in_broker
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import QUORUM, consume_all
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

DEAD_LETTERS = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"}
QUEUES = {
    "ordered": {**QUORUM, **DEAD_LETTERS, "x-delivery-limit": 1000},
    # Without a delivery limit, a returned message is written again under a new index.
    "unlimited": {**QUORUM, **DEAD_LETTERS, "x-delivery-limit": -1},
    "expiring": {**QUORUM, **DEAD_LETTERS, "x-message-ttl": 100},
    "dead": QUORUM,
}
WORK = ("ordered", "unlimited")
STEPS = 60
SEEDS = [int(seed) for seed in os.environ.get("WARREN_SEEDS", "1").split(",")]


class History:
    """An application in east, and the model of what its queues hold."""

    def __init__(self, stack, seed):
        self.stack, self.random = stack, random.Random(seed)  # noqa: S311
        self.model = {name: [] for name in QUEUES}
        self.held = {}
        self.count = 0
        self.connection = contextlib.ExitStack()
        self.connect()
        for name, arguments in QUEUES.items():
            self.channel.queue_declare(name, durable=True, arguments=arguments)

    def connect(self):
        self.channel = self.connection.enter_context(self.stack.channel("east"))

    def settle(self):
        """Waits until the queues have applied all that the application did."""
        for name, bodies in self.model.items():
            ready = len(bodies) - sum(queue == name for queue, _ in self.held.values())
            poll_until(lambda name=name, ready=ready: self.count_ready(name) == ready)

    def count_ready(self, name):
        return self.channel.queue_declare(name, passive=True).method.message_count

    @contextlib.contextmanager
    def disconnect(self):
        """Returns the held messages, and waits for the proof that every acknowledgement has counted."""
        self.connection.close()
        self.held.clear()
        self.connect()
        self.settle()
        self.connection.close()
        yield
        self.connect()

    def publish(self, name=None):
        name = name or self.random.choice([*WORK, "expiring"])
        for _ in range(self.random.randint(1, 40)):
            self.count += 1
            body = f"{self.count}-".encode() + b"x" * self.random.choice([0, 10, 5000])
            self.channel.basic_publish("", name, body, mandatory=True)
            self.model["dead" if name == "expiring" else name].append(body)

    def fetch(self):
        name = self.random.choice(WORK)
        for _ in range(self.random.randint(1, 30)):
            self.fetch_one(name)

    def fetch_one(self, name):
        method, _, body = self.channel.basic_get(name)
        if method is not None:
            self.held[method.delivery_tag] = (name, body)

    def answer(self):
        for turn, tag in enumerate(self.random.sample(sorted(self.held), len(self.held) * 2 // 3)):
            # With 32 commands under way RabbitMQ keeps answers back, and forgets them if the channel closes.
            if turn % 10 == 0:
                for name in WORK:
                    self.fetch_one(name)
            name, body = self.held.pop(tag)
            outcome = self.random.choice(["ack", "ack", "requeue", "reject"])
            if outcome == "ack":
                self.channel.basic_ack(tag)
            else:
                self.channel.basic_nack(tag, requeue=outcome == "requeue")
            if outcome != "requeue":
                self.model[name].remove(body)
            if outcome == "reject":
                self.model["dead"].append(body)

    def purge(self):
        name = self.random.choice([*WORK, "dead"])
        self.settle()
        self.channel.queue_purge(name)
        self.model[name] = [body for body in self.model[name] if (name, body) in self.held.values()]

    def declare_again(self):
        name = self.random.choice(WORK)
        with self.disconnect():
            pass
        self.channel.queue_delete(name)
        self.channel.queue_declare(name, durable=True, arguments=QUEUES[name])
        self.model[name] = []
        self.publish(name)

    def move_leader(self):
        name = self.random.choice(WORK)
        member = f"{{'{VHOST}_{name}', node()}}"
        move = (
            f"{{ok, All, Leader}} = ra:members({member}), "
            "ra:transfer_leadership(Leader, hd(All -- [Leader]))."
        )
        with self.disconnect():
            run_in_broker(self.stack, "east", "rabbitmqctl", "eval", move)

    def kill_agent(self):
        with self.disconnect():
            kill_agent_in_pod(self.stack, self.random.choice(["east", "west"]), "rabbitmq-0")

    def kill_broker(self):
        region, pod = self.random.choice([("west", 0), ("east", 0), ("east", 1), ("east", 2)])
        with self.disconnect():
            delete_pod(self.stack, region, f"rabbitmq-{pod}", 0)

    def cut_link(self):
        self.stack.lab.cut("west")
        for step in (self.publish, self.fetch, self.answer, self.declare_again, self.publish):
            step()
        self.stack.lab.heal("west")

    def run(self):
        ordinary = [self.publish, self.publish, self.fetch, self.fetch, self.answer]
        rare = [self.purge, self.declare_again, self.move_leader]
        faults = [self.kill_agent, self.kill_broker, self.cut_link]
        steps = [*self.random.choices(ordinary, k=STEPS), *rare, *faults]
        self.random.shuffle(steps)
        for step in steps:
            step()
        # The replica has to have messages before they are acknowledged, or no removal would be tested.
        for step in (self.declare_again, self.publish, self.publish):
            with self.disconnect():
                self.stack.wait_until_replicated("west", "east")
            for part in (self.fetch, self.fetch, self.answer, step):
                part()
        with self.disconnect():
            self.stack.wait_until_replicated("west", "east")
        self.connection.close()


@pytest.mark.parametrize("seed", SEEDS)
def test_a_failover_restores_what_the_model_holds(stack, seed):
    history = History(stack, seed)
    history.run()
    stack.lose("east", "west")
    with stack.channel("west") as channel:
        found = {name: [body for _, _, body in consume_all(channel, name)] for name in QUEUES}

    def numbers(bodies):
        return [int(body.partition(b"-")[0]) for body in bodies]

    for name, bodies in history.model.items():
        assert sorted(numbers(found[name])) == sorted(numbers(bodies)), name
        assert sorted(found[name]) == sorted(bodies), name
    assert found["ordered"] == history.model["ordered"]
    stack.lab.heal("east")
    stack.wait_until_empty("east")
    assert stack.wait_until_replicated("west", "east")["messages"] == 0
    with stack.channel("west") as channel:
        assert [name for name in QUEUES if consume_all(channel, name)] == [], "nothing comes twice"
