"""Publishers outside the regions, one for each, and what they got confirmed."""

from __future__ import annotations

import contextlib
import itertools
import threading
import time
import uuid
from collections.abc import Generator, Sequence
from dataclasses import dataclass, field

import pika

from tests.lab.automatic.estate import MEMBERS
from tests.lab.messaging import EXCHANGE, QUEUE, Lost
from tests.lab.replication.estate import USER, Replicated, consume_all
from tests.lab.waiting import poll_until


@dataclass
class Session:
    """A connection. A region that closes ends it, so it was open from its first confirm until the last
    confirmed message was sent. The time of that confirm says nothing: it may have waited on its way."""

    region: str
    first_confirm: float
    last_sent: float


@dataclass
class Ledger:
    confirmed: list[tuple[str, str]] = field(default_factory=list)
    sessions: list[Session] = field(default_factory=list)

    def count(self, region: str) -> int:
        return sum(where == region for where, _ in list(self.confirmed))

    def wait_for_confirms(self, region: str, more: int = 20) -> None:
        wanted = self.count(region) + more
        poll_until(lambda: self.count(region) >= wanted, lambda: self.sessions)

    def list_pauses(self) -> list[float]:
        """Returns the seconds without a confirm between one connection and the next."""
        pairs = itertools.pairwise(self.sessions)
        return [round(later.first_confirm - earlier.last_sent, 1) for earlier, later in pairs]

    def list_overlaps(self) -> list[tuple[Session, Session]]:
        """Returns the connections to different regions that got confirms at the same time."""
        return [
            (one, other)
            for one, other in itertools.combinations(self.sessions, 2)
            if one.region != other.region
            and one.first_confirm < other.last_sent
            and other.first_confirm < one.last_sent
        ]


@contextlib.contextmanager
def publishing_everywhere(
    estate: Replicated, regions: Sequence[str] = MEMBERS
) -> Generator[Ledger]:
    """Tries to publish to the regions all the time, each message once."""
    ledger, over = Ledger(), threading.Event()

    def publish(region: str) -> None:
        while not over.wait(0.5):
            with (
                contextlib.suppress(*Lost),
                contextlib.closing(estate.connect(region, USER)) as connection,
            ):
                channel, session = connection.channel(), None
                channel.confirm_delivery()
                while not over.wait(0.1):
                    name, sent = uuid.uuid4().hex, time.monotonic()
                    channel.basic_publish(
                        EXCHANGE, "a.b", name.encode(), pika.BasicProperties(delivery_mode=2), True
                    )
                    if session is None:
                        ledger.sessions.append(session := Session(region, time.monotonic(), sent))
                    session.last_sent = sent
                    ledger.confirmed.append((region, name))

    threads = [threading.Thread(target=publish, args=(name,), daemon=True) for name in regions]
    for thread in threads:
        thread.start()
    try:
        yield ledger
    finally:
        over.set()
        for thread in threads:
            thread.join(60)


def check_ledger(estate: Replicated, ledger: Ledger) -> None:
    """Fails if two regions confirmed at once, or if the primary does not deliver all that was confirmed."""
    assert ledger.list_overlaps() == []
    missing = {name for _, name in ledger.confirmed}
    assert missing

    def consume() -> bool:
        with estate.channel(estate.sides()[0]) as channel:
            missing.difference_update(body.decode() for _, _, body in consume_all(channel, QUEUE))
        return not missing

    poll_until(consume, lambda: f"{len(missing)} of {len(ledger.confirmed)} are missing")
