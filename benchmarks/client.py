"""Runs the client of `warren load` against the benchmarks' stack."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import quote

from warren.components.shared.stack_outputs import StackOutputs
from warren.lab.parts import Progress
from warren.observe.load import binary
from warren.observe.load.results import LatencySummary

SOURCE = binary.SOURCE
VHOST = "shop"
WINDOW = 500
"""At most this many messages are unconfirmed at a time."""

SIZE = 1024
"""The size of a message in bytes."""

ARRIVAL_SECONDS = 120
"""The last message must arrive within this time."""


def build_client(progress: Progress, cache: Path | None = None) -> Path:
    """Compiles the client for this machine, and returns its path.

    Raises:
        WarrenError: it could not be built.
    """
    return binary.build_client(progress, cache=cache)


@dataclass(frozen=True)
class LoadResult:
    """The result of one load run.

    Attributes:
        published: latencies from the publish, or from when it was due, to the confirm.
        refused: the number of messages that the broker refused.
        arrived: latencies up to the arrival at the reader; None without a reader.
    """

    published: LatencySummary
    refused: int
    arrived: LatencySummary | None


def parse_result(document: Mapping[str, Any]) -> LoadResult:
    arrived = document["arrived"]
    return LoadResult(
        published=LatencySummary(**document["published"]),
        refused=document["refused"],
        arrived=LatencySummary(**arrived) if arrived and arrived["count"] else None,
    )


@dataclass(frozen=True)
class QueueReader:
    """A queue in a region, and the user that consumes from it.

    Attributes:
        stream: whether it is a stream, which is read from its end.
    """

    region: str
    queue: str
    user: str
    password: str
    stream: bool = False


@dataclass(frozen=True)
class LoadClient:
    """The load client, which connects with a stack's outputs as an application does."""

    binary: Path
    outputs: StackOutputs[str]
    window: int = WINDOW
    vhost: str = VHOST

    def url(self, region: str, user: str, password: str) -> str:
        """Returns the AMQPS URL with the region's exported address, which its certificate contains."""
        spec = self.outputs.regions[region]
        return (
            f"amqps://{quote(user)}:{quote(password, safe='')}@{spec.host}:{spec.port}/{self.vhost}"
        )

    def publish(
        self, exchange: str, seconds: float, rate: float = 0, reading: QueueReader | None = None
    ) -> LoadResult:
        """Publishes to east for `seconds`, at `rate` messages a second; with 0, as fast as they are
        confirmed."""
        producer = self.url("east", "producer", self.outputs.users["producer"])
        load = {
            "exchange": exchange,
            "keys": ["bench"],
            "publishers": 1,
            "seconds": seconds,
            "rate": rate,
            "window": self.window,
            "size": SIZE,
        }
        read = [self._queue_request(reading)] if reading else []
        waiting = {"deliveries": len(read), "wait": ARRIVAL_SECONDS}
        document = json.loads(
            self._run({"url": producer, "publish": load, "read": read, **waiting})
        )
        if document.get("failure"):
            sys.exit(f"the load client failed: {document['failure']}")
        return parse_result(document)

    def purge(self, region: str, queue: str) -> None:
        reading = QueueReader(region, queue, "consumer", self.outputs.users["consumer"])
        self._run({"purge": self._queue_request(reading)})

    def _queue_request(self, reading: QueueReader) -> dict[str, Any]:
        return {
            "url": self.url(reading.region, reading.user, reading.password),
            "queue": reading.queue,
            "stream": reading.stream,
        }

    def _run(self, request: Mapping[str, Any]) -> str:
        done = subprocess.run(
            [str(self.binary)],
            input=json.dumps({"ca": self.outputs.ca, **request}),
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode:
            sys.exit(f"the load client failed: {done.stderr[-1500:]}")
        return done.stdout
