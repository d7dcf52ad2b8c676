"""Histories of streams with readers and named producers, whose failovers lose the last messages for a while.

Plain RabbitMQ gets the same publishes without a size limit, and says which messages each reader has to get.
"""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass, field
from typing import NamedTuple

from tests.brokers.cluster import Cluster
from tests.brokers.oracle.dice import Dice
from tests.brokers.oracle.stream_retention import Retention
from tests.brokers.regions import Region, Regions
from tests.brokers.waiting import wait_until
from tests.support.stream_client import ENCODINGS, Stream, StreamClient

COLORS = ("red", "blue", None)


@dataclass
class Reader:
    """A reader with a name asks the broker for its offset after each promotion. Others remember theirs.

    `unstored` is what it has read past the offset that both regions know, and `rewound` what was so at a
    promotion.
    """

    stream: Stream
    name: str = ""
    color: str | None = None
    offset: int | None = None
    received: Counter[bytes] = field(default_factory=Counter[bytes])
    unstored: set[bytes] = field(default_factory=set[bytes])
    rewound: set[bytes] = field(default_factory=set[bytes])

    def read_messages(self, region: Cluster, most: int | None = None) -> None:
        for offset, body in self.stream.read(region, self.offset, self.color)[:most]:
            self.offset = offset
            self.received[body] += 1
            self.unstored.add(body)

    def store_offset(self, region: Cluster, *, is_replicated: bool) -> None:
        if self.name and self.offset is not None:
            with StreamClient(region) as client:
                client.store_offset(self.stream.name, self.name, self.offset)
            if is_replicated:
                self.unstored.clear()

    def reconnect(self, region: Cluster) -> None:
        if self.name:
            self.rewound |= self.unstored
            with StreamClient(region) as client:
                self.offset = client.query_offset(self.stream.name, self.name)

    def count_repeats(self) -> int:
        return self.received.total() - len(self.received)


@dataclass
class Producer:
    """It numbers its messages, and sends the last ones again after each promotion."""

    stream: Stream
    name: str
    last: list[bytes] = field(default_factory=list[bytes])
    color: str | None = None
    encoding: str = "amqp"
    sent: int = 0

    def publish_last(self, region: Cluster) -> None:
        first_id = self.sent - len(self.last) + 1
        self.stream.publish(
            region,
            self.last,
            self.encoding,
            producer=self.name,
            first_id=first_id,
            value=self.color,
        )


class Promotion(NamedTuple):
    """`missed` counts the promotions before it that its region has not heard of."""

    to: str
    planned: bool
    by_command: bool
    missed: int

    def __repr__(self) -> str:
        kind = "switchover" if self.planned else "failover"
        how = "a command" if self.by_command else "an update"
        return f"{kind} to {self.to} by {how}" + f" after {self.missed} missed" * bool(self.missed)


class StreamHistory:
    """The two streams are the partitions of a super stream. AMQP publishes through its exchange."""

    def __init__(self, seed: int, plain: Cluster, pair: Regions) -> None:
        self.dice, self.plain, self.pair, self.name = Dice(seed), plain, pair, f"super{seed}"
        self.streams = [Stream(f"{self.name}-{number}") for number in range(2)]
        self.producers = [Producer(one, name) for one in self.streams for name in ("meter", "till")]
        self.readers = [
            Reader(stream, name, color)
            for stream in self.streams
            for name, color in (("billing", None), ("audit", "red"), ("", None), ("", "blue"))
        ]
        self.limit = self.dice.pick_one(None, 8200, 20_000)
        self.retentions = {one: Retention(one) for one in self.streams if self.limit}
        self.promotions: list[Promotion] = []
        self.is_cut = False
        self.lag: set[bytes] = set()

    def run(self) -> None:
        self._declare_streams()
        changes = [self._switch_over, self._fail_over]
        if len(self.pair.all) > 2:
            changes.append(self._promote_without_a_standby)
        for _ in range(self.dice.randint(3, 5)):
            self._draw_links()
            self._do_work(6)
            self.dice.choice(changes)()
        self._do_work(3)
        for reader in self.readers:
            reader.read_messages(self.pair.primary)
        self._note_removals()

    def list_skipped(self, reader: Reader) -> list[bytes]:
        wanted = (reader.color or "").encode()
        expected = reader.stream.read_bodies(self.plain)
        retention = self.retentions.get(reader.stream)
        excused = {*reader.received, *(retention.removed if retention else ())}
        return [one for one in expected if one.startswith(wanted) and one not in excused]

    def list_needless_repeats(self, reader: Reader) -> list[bytes]:
        """Returns what a reader got again although both regions had the message and an offset past it."""
        excused = reader.rewound | self.lag
        return [one for one, times in reader.received.items() if times > 1 and one not in excused]

    def _declare_streams(self) -> None:
        size = 4096 if self.limit else self.dice.pick_one(4096, 30_000, 10**8)
        limits = {"max_length_bytes": self.limit} if self.limit else {}
        for cluster, more in ((self.plain, {}), (self.pair.primary, limits)):
            names = [stream.name for stream in self.streams]
            cluster.declare(*names, queue_type="stream", stream_max_segment_size_bytes=size, **more)
            with cluster.channel() as channel:
                arguments = {"x-super-stream": True}
                channel.exchange_declare(self.name, "direct", durable=True, arguments=arguments)
                for order, name in enumerate(names):
                    channel.queue_bind(name, self.name, name, {"x-stream-partition-order": order})

    def _draw_links(self) -> None:
        for link in self.pair.links.values():
            link.heal(**self.dice.pick_one({}, {}, {"delay": 0.1, "rate": 80_000}))

    def _draw_standby(self) -> Region:
        return self.dice.choice(self.pair.list_others(self.pair.primary))

    def _do_work(self, steps: int) -> None:
        actions = (self._publish_named, self._publish_by_amqp, self._read_some, self._read_some)
        for action in self.dice.choices(actions, k=steps):
            action()

    def _draw_bodies(self, color: str | None) -> list[bytes]:
        word, count = self.dice.draw_word(), self.dice.pick_one(1, 10, 100)
        bodies = [f"{color}-{word}-{number}".encode() for number in range(count)]
        if self.is_cut:
            self.lag.update(bodies)
        return bodies

    def _publish_named(self) -> None:
        producer = self.dice.choice(self.producers)
        producer.encoding = self.dice.choice(ENCODINGS)
        is_single = producer.encoding in ("amqp", "bytes")
        producer.color = self.dice.choice(COLORS) if is_single else None
        producer.last = self._draw_bodies(producer.color)
        producer.sent += len(producer.last)
        for cluster in (self.plain, self.pair.primary):
            producer.publish_last(cluster)
        self._note_publish(producer.stream, producer.last)

    def _publish_by_amqp(self) -> None:
        stream, color = self.dice.choice(self.streams), self.dice.choice(COLORS)
        bodies, headers = self._draw_bodies(color), color and {"x-stream-filter-value": color}
        for cluster in (self.plain, self.pair.primary):
            cluster.publish(stream.name, bodies, self.name, headers=headers)
        self._note_publish(stream, bodies)

    def _note_publish(self, stream: Stream, bodies: list[bytes]) -> None:
        if self.limit:
            self.retentions[stream].note_publish(self.pair.primary, bodies)

    def _note_removals(self, late: Collection[bytes] = ()) -> None:
        for retention in self.retentions.values():
            retention.note_removals(self.pair.primary, late)

    def _read_some(self) -> None:
        for reader in self.dice.sample(self.readers, 4):
            reader.read_messages(self.pair.primary, self.dice.pick_one(5, 50, None))
            if self.dice.is_hit(0.7):
                reader.store_offset(self.pair.primary, is_replicated=not self.is_cut)

    def _switch_over(self) -> None:
        self._promote(self._draw_standby(), planned=True)

    def _fail_over(self) -> None:
        """Sometimes the new primary is lost too, before the old one has heard of it."""
        self._cut(self.pair.primary)
        for _ in range(self.dice.pick_one(1, 1, 1, 2)):
            self._do_work(self.dice.randint(0, 5))
            self._promote(self._draw_standby(), planned=False)
        self._heal()

    def _promote_without_a_standby(self) -> None:
        """The absent standby misses the promotion, and often is the only region left after it."""
        pair = self.pair
        absent, present = self.dice.sample(pair.list_others(pair.primary), 2)
        self._cut(absent)
        self._do_work(self.dice.randint(0, 5))
        self._promote(present, planned=self.dice.is_hit())
        if self.dice.is_hit(0.7):
            self._do_work(self.dice.randint(0, 5))
            self._promote(absent, planned=False)
        self._heal()

    def _promote(self, standby: Region, *, planned: bool) -> None:
        """Without a command, an update alone has raised the epoch, and no request names the old primary."""
        pair, by_command = self.pair, self.dice.is_hit()
        self._note_removals()
        missed = pair.epoch - standby.role["epoch"]
        (pair.switch_over if planned else pair.fail_over)(standby, by_command=by_command)
        self.promotions.append(Promotion(standby.name, planned, by_command, missed))
        for retention in self.retentions.values():
            retention.note_promotion(pair.primary, self.lag)
        self._reconnect_clients()

    def _cut(self, region: Region) -> None:
        pair = self.pair
        bindings = ("exchanges", "/", self.name, "bindings", "source")
        for standby in pair.list_others(pair.primary):
            standby.catch_up(pair.primary)
            wait_until(lambda region=standby: len(region.get(*bindings) or ()) == len(self.streams))
        pair.cut(region)
        self.is_cut = True

    def _heal(self) -> None:
        pair = self.pair
        self._do_work(self.dice.randint(0, 5))
        self._note_removals()
        pair.heal()
        self.is_cut = False
        # A late message goes to the primary and back, and after two failovers once more.
        standbys = pair.list_others(pair.primary)
        for _, standby in itertools.product(range(2), standbys):
            pair.primary.wait_for_streams(standby)
            standby.wait_for_streams(pair.primary)
        for standby in standbys:
            pair.primary.wait_for_streams(standby)
        self._note_removals(self.lag)

    def _reconnect_clients(self) -> None:
        for reader in self.readers:
            reader.reconnect(self.pair.primary)
        for producer in self.producers:
            for cluster in (self.plain, self.pair.primary):
                producer.publish_last(cluster)
