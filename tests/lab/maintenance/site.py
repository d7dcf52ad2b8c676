"""A primary of three brokers and a standby of one, the commands on them, and applications meanwhile."""

from __future__ import annotations

import contextlib
import itertools
import json
import threading
import time
from collections import Counter
from collections.abc import Generator, Iterator
from pathlib import Path
from typing import Any

import pika

from components.outputs import read
from examples.client import settings
from examples.client.consumer import Consumer
from examples.client.outbox import Message
from examples.client.publisher import Publisher
from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED
from tests.lab.kube import cluster
from tests.lab.messaging import EXCHANGE, QUEUE, Estate
from tests.lab.waiting import until
from tests.support.patience import PATIENCE
from warren.maintenance.brokers import Brokers
from warren.maintenance.survey import broker_names

RATE = 1000
THREE = broker_names(3)


class Site(Estate):
    def __init__(self, directory: Path) -> None:
        self.directory, self.file = directory, directory / "Pulumi.dev.yaml"
        self.refresh()
        self.east, self.west = (
            Brokers(name, cluster(self, name), self.outputs.namespace, print, PATIENCE)
            for name in ("east", "west")
        )

    def refresh(self) -> None:
        self.outputs = read(self.ask("outputs", "--show-secrets"))
        self.clients = [
            settings.read(self.ask("client", "--user", user, "--region", "east", "--show-secrets"))
            for user in ("producer", "consumer")
        ]

    def ask(self, *command: str) -> dict[str, Any]:
        done = warren(*command, "--json", *EMBEDDED, cwd=self.directory)
        print(done.stderr, end="")
        assert done.returncode == 0, done.stderr[-3000:]
        return json.loads(done.stdout)

    def do(self, *command: str) -> dict[str, Any]:
        return self.ask(*command, "--yes", "--timeout", f"{PATIENCE:.0f}")

    def refused(self, *command: str) -> str:
        """The error of a command that leaves the stack file and the pods as they are."""
        before = self.file.read_text(), self.pods()
        done = warren(*command, "--yes", *EMBEDDED, cwd=self.directory)
        assert done.returncode in (1, 2), done.stderr
        assert (self.file.read_text(), self.pods()) == before
        return done.stderr

    def pods(self) -> set[str]:
        return {pod["metadata"]["uid"] for pod in self.east.pods().values()}

    def members(self) -> set[tuple[str, int]]:
        """The types of east's queues, with their numbers of members."""
        return {(queue.type, len(queue.members)) for queue in self.east.survey().replicated}


@contextlib.contextmanager
def traffic(site: Site, what: str, figures: list[str]) -> Generator[None]:
    """The example clients publish with confirms and consume. All that was confirmed must arrive.

    A pause is the time between two deliveries, so it includes those of the publisher.
    """
    over, seen, moments = threading.Event(), Counter[str](), list[float]()
    confirmed: list[str] = []
    prefix = f"{time.time()}-"

    def messages() -> Iterator[Message]:
        for number in itertools.count():
            if over.is_set():
                return
            yield Message(f"{prefix}{number}", b"maintenance")

    def handle(name: str, _body: bytes) -> bool:
        if name.startswith(prefix):
            seen[name] += 1
            moments.append(time.monotonic())
        return name != prefix

    producer, consumer = site.clients
    publisher = Publisher(producer, EXCHANGE, "a.b", interval=1 / RATE)
    reading = threading.Thread(target=Consumer(consumer, QUEUE, handle).run, daemon=True)
    writing = threading.Thread(
        target=lambda: confirmed.extend(publisher.run(messages())), daemon=True
    )
    reading.start()
    writing.start()
    began = time.monotonic()
    try:
        until(lambda: moments)
        yield
        over.set()
        until(lambda: confirmed)
        seconds = time.monotonic() - began
        until(
            lambda: all(name in seen for name in reversed(confirmed)),
            lambda: f"{sum(name not in seen for name in confirmed)} confirmed messages are lost",
        )
        pause = max(later - earlier for earlier, later in itertools.pairwise(moments))
        figures.append(
            f"{what}: {seconds:.0f} s, {len(confirmed) / seconds:.0f} of {RATE} msg/s, {len(confirmed)} "
            f"confirmed, none lost, {seen.total() - len(seen)} duplicates, longest pause {pause:.1f} s"
        )
    finally:
        over.set()
        # The last message ends the consumer.
        with contextlib.closing(site.connect("east", "producer")) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_publish(EXCHANGE, "a.b", b"", pika.BasicProperties(message_id=prefix))
        reading.join(PATIENCE)
