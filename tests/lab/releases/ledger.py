"""Publishers to queues of their own, each with the messages that it got confirmed."""

from __future__ import annotations

import contextlib
import itertools
import threading
from collections.abc import Generator

import pika

from tests.lab.messaging import Estate, Lost
from tests.lab.waiting import poll_until

USER = "app"
PERSISTENT = pika.BasicProperties(delivery_mode=2)


@contextlib.contextmanager
def publishing_to(estate: Estate, queue: str, arguments: dict) -> Generator[set[bytes]]:
    """Declares the queue in east at each connection, as frameworks do, and publishes until the block ends."""
    confirmed, over, numbers = set[bytes](), threading.Event(), itertools.count()

    def publish() -> None:
        while not over.wait(0.5):
            with (
                contextlib.suppress(*Lost),
                contextlib.closing(estate.connect("east", USER)) as client,
            ):
                channel = client.channel()
                channel.queue_declare(queue, durable=True, arguments=arguments)
                channel.confirm_delivery()
                while not over.wait(0.2):
                    body = b"%d" % next(numbers)
                    channel.basic_publish("", queue, body, PERSISTENT, mandatory=True)
                    confirmed.add(body)

    thread = threading.Thread(target=publish, daemon=True)
    thread.start()
    try:
        yield confirmed
    finally:
        over.set()
        thread.join()


def wait_for_more(ledgers: dict[str, set[bytes]], count: int) -> None:
    """Waits until each queue has confirmed so many further messages."""
    wanted = {name: len(confirmed) + count for name, confirmed in ledgers.items()}
    poll_until(
        lambda: all(len(ledgers[name]) >= wanted[name] for name in ledgers),
        lambda: {name: len(confirmed) for name, confirmed in ledgers.items()},
    )
