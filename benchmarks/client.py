"""The client of `warren load`, as an application of the benchmarks' estate."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import quote

from components.outputs import EstateOutputs
from lab.parts import Progress
from warren.load import binary
from warren.load.results import Summary

SOURCE = binary.SOURCE
VHOST = "shop"
WINDOW = 500
"""Messages that wait for their confirm at once, at most."""

SIZE = 1024
"""Bytes of a message."""

ARRIVAL_SECONDS = 120
"""In which the last message must have arrived."""


def build(progress: Progress, cache: Path | None = None) -> Path:
    """The compiled client for this machine.

    Raises:
        WarrenError: it could not be built.
    """
    return binary.build(progress, cache=cache)


@dataclass(frozen=True)
class Result:
    """What came of a load.

    Attributes:
        published: from the publish, or from when it was due, to the confirm.
        refused: messages that the broker refused.
        arrived: from when it was published, or due, to its arrival at the reader; None without one.
    """

    published: Summary
    refused: int
    arrived: Summary | None


def result(told: Mapping[str, Any]) -> Result:
    """What the client has printed."""
    arrived = told["arrived"]
    return Result(
        published=Summary(**told["published"]),
        refused=told["refused"],
        arrived=Summary(**arrived) if arrived and arrived["count"] else None,
    )


@dataclass(frozen=True)
class Reading:
    """A queue, and who reads it where.

    Attributes:
        stream: read from the end on.
    """

    region: str
    queue: str
    user: str
    password: str
    stream: bool = False


@dataclass(frozen=True)
class Client:
    """The load, as an application of the estate whose outputs these are."""

    binary: Path
    outputs: EstateOutputs[str]

    def url(self, region: str, user: str, password: str) -> str:
        """By the exported address, which the certificate carries."""
        spec = self.outputs.regions[region]
        return f"amqps://{quote(user)}:{quote(password, safe='')}@{spec.host}:{spec.port}/{VHOST}"

    def publish(
        self, exchange: str, seconds: float, rate: float = 0, reading: Reading | None = None
    ) -> Result:
        """Publishes in east for so long; 0 messages a second: as many as are confirmed."""
        producer = self.url("east", "producer", self.outputs.users["producer"])
        load = {
            "exchange": exchange,
            "keys": ["bench"],
            "publishers": 1,
            "seconds": seconds,
            "rate": rate,
            "window": WINDOW,
            "size": SIZE,
        }
        read = [self._queue(reading)] if reading else []
        waiting = {"deliveries": len(read), "wait": ARRIVAL_SECONDS}
        told = json.loads(self._run({"url": producer, "publish": load, "read": read, **waiting}))
        if told.get("failure"):
            sys.exit(f"the load client failed: {told['failure']}")
        return result(told)

    def purge(self, region: str, queue: str) -> None:
        """Takes all out of a queue."""
        reading = Reading(region, queue, "consumer", self.outputs.users["consumer"])
        self._run({"purge": self._queue(reading)})

    def _queue(self, reading: Reading) -> dict[str, Any]:
        return {
            "url": self.url(reading.region, reading.user, reading.password),
            "queue": reading.queue,
            "stream": reading.stream,
        }

    def _run(self, orders: Mapping[str, Any]) -> str:
        done = subprocess.run(
            [str(self.binary)],
            input=json.dumps({"ca": self.outputs.ca, **orders}),
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode:
            sys.exit(f"the load client failed: {done.stderr[-1500:]}")
        return done.stdout
