"""A publisher that follows the open cluster of an own program, and remembers what was confirmed."""

import contextlib
import itertools
import threading
from dataclasses import dataclass, field

import pika

from tests.lab.messaging import Lost
from tests.lab.waiting import poll_until
from tests.pulumi.own_stacks import open_channel
from tests.support.patience import PATIENCE


@dataclass
class Ledger:
    """What a publisher has seen.

    Attributes:
        users: the content of its Secret in each cluster that it tries. A test may add clusters.
        confirmed: the region that has confirmed each body.
        errors: why its connections have ended or failed, by region.
    """

    users: dict[str, dict]
    confirmed: dict[str, str] = field(default_factory=dict)
    errors: list[tuple[str, str]] = field(default_factory=list)

    def await_confirms(self, region: str, count: int = 20) -> None:
        """Waits until a region has confirmed so many more."""

        def count_confirms() -> int:
            return list(self.confirmed.values()).count(region)

        before = count_confirms()
        poll_until(lambda: count_confirms() >= before + count, lambda: self.errors[-5:])


@contextlib.contextmanager
def publish_all_along(users: dict[str, dict], exchange: str, key: str, prefix: str = "message"):
    """Publishes ten messages a second until the block ends."""
    ledger, stopped, numbers = Ledger(dict(users)), threading.Event(), itertools.count()

    def publish_to(region: str) -> None:
        with open_channel(ledger.users[region], region) as channel:
            channel.confirm_delivery()
            while not stopped.wait(0.1):
                body = f"{prefix} {next(numbers)}"
                channel.basic_publish(exchange, key, body, pika.BasicProperties(delivery_mode=2))
                ledger.confirmed[body] = region

    def try_in_turn() -> None:
        while not stopped.wait(0.2):
            for region in list(ledger.users):
                try:
                    publish_to(region)
                except Lost as error:
                    ledger.errors.append((region, repr(error)))

    thread = threading.Thread(target=try_in_turn, daemon=True)
    thread.start()
    try:
        yield ledger
    finally:
        stopped.set()
        thread.join(PATIENCE)  # an alarm blocks a publisher
