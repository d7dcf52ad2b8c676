"""Three regions whose links `warren up` changes, and what passes through them."""

from __future__ import annotations

import contextlib
import json
import threading
import time
from collections import Counter
from collections.abc import Callable, Generator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pika
import yaml

from tests.lab.conftest import warren
from tests.lab.kube import delete_pod
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST, Estate, Lost
from tests.support.dev import config_without_monitoring
from tests.support.patience import PATIENCE
from tests.support.series import fit_to_series
from warren.components.shared.stack_outputs import parse_stack_outputs

REGIONS = ("east", "west", "north")
ARGUMENTS = ("--stack", "links", "--engine", "embedded")
SIDE = "orders.side"
"""A queue, and an exchange of its own, that links fill and nobody else."""
LOG = "orders.log"
"""A stream of what is published to the exchange."""


def federation_links(pairs: Sequence[tuple[str, str]], hops: int = 1) -> list[dict[str, Any]]:
    return [
        {"from": from_, "to": to, "vhost": VHOST, "exchanges": "^orders$", "max_hops": hops}
        for from_, to in pairs
    ]


def shovel_link(**more: Any) -> dict[str, Any]:
    ends = {"from": "east", "to": "west", "vhost": VHOST, "kind": "shovel", "name": "lab"}
    return {**ends, "destination": {"queue": SIDE}, **more}


class Links(Estate):
    """The three regions, and what brings other links between them."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.result: dict[str, Any] = {}

    def up(self, links: list[dict[str, Any]]) -> None:
        config = fit_to_series(config_without_monitoring())
        config["warren:lab"]["regions"] = list(REGIONS)
        config["warren:broker"]["replicas"] = 1
        config["warren:regions"]["north"] = {
            **config["warren:regions"]["west"],
            "context": "lab-north",
        }
        config["warren:links"] = links
        config["warren:dr"]["shape"] = "none"  # these links, and no others
        del config["warren:dr"]["replicate"]
        shop = config["warren:topology"]["vhosts"][VHOST]
        # Links take from it, and fill it together with the stream. So it has no limits.
        shop["queues"][QUEUE] = {"delivery_limit": -1}
        # Nothing fills it but the links.
        shop["queues"][SIDE] = {}
        shop["exchanges"][SIDE] = {"type": "fanout"}
        shop["queues"][LOG] = {"type": "stream"}
        shop["bindings"] += [
            {"exchange": SIDE, "queue": SIDE},
            {"exchange": EXCHANGE, "queue": LOG, "routing_key": "#"},
        ]
        (self.directory / "Pulumi.links.yaml").write_text(yaml.safe_dump({"config": config}))
        self.again()

    def again(self) -> None:
        done = warren("up", *ARGUMENTS, "--json", cwd=self.directory)
        assert done.returncode == 0, done.stderr[-4000:]
        self.result = json.loads(done.stdout)
        shown = warren("outputs", "--json", "--show-secrets", *ARGUMENTS, cwd=self.directory)
        self.outputs = parse_stack_outputs(json.loads(shown.stdout))

    def links_now(self) -> list[dict[str, Any]]:
        done = warren("status", "--json", *ARGUMENTS, cwd=self.directory)
        return json.loads(done.stdout)["links"]

    def send(self, region: str, prefix: str, count: int) -> set[str]:
        """Publishes to the exchange in a region by four clients; each message until it is confirmed."""
        with ThreadPoolExecutor(4) as pool:
            found = pool.map(
                lambda part: self._send(region, f"{prefix}-{part}", count // 4), range(4)
            )
            return set().union(*found)

    def _send(self, region: str, prefix: str, count: int) -> set[str]:
        sent: set[str] = set()
        end = time.monotonic() + PATIENCE
        while len(sent) < count:
            assert time.monotonic() < end, f"{len(sent)} of {count} confirmed in {region}"
            with contextlib.suppress(*Lost):
                channel = self.connect(region, "producer").channel()
                channel.confirm_delivery()
                while len(sent) < count:
                    identity = f"{prefix}-{len(sent)}"
                    properties = pika.BasicProperties(delivery_mode=2, message_id=identity)
                    channel.basic_publish(EXCHANGE, "a.b", identity.encode(), properties)
                    sent.add(identity)
                channel.connection.close()
        return sent

    def took(
        self, region: str, queue: str, wanted: set[str], seconds: float = PATIENCE
    ) -> Counter[str]:
        """What comes out of a queue until all wanted did, and for two seconds more."""
        seen: Counter[str] = Counter()
        end = time.monotonic() + seconds
        while time.monotonic() < end and not wanted <= set(seen):
            with (
                contextlib.suppress(*Lost),
                contextlib.closing(self.connect(region, "consumer")) as connection,
            ):
                channel = connection.channel()
                channel.basic_qos(prefetch_count=500)
                for method, _, body in channel.consume(queue, inactivity_timeout=2):
                    if method is None or body is None:
                        if wanted <= set(seen) or time.monotonic() > end:
                            break
                        continue
                    channel.basic_ack(method.delivery_tag)
                    seen[body.decode()] += 1
        return seen

    def took_or_put_right(self, region: str, wanted: set[str]) -> Counter[str]:
        """The same, of a queue behind links whose upstream was killed.

        A link that dies while it is starting may leave a connection that keeps what it fetched, up to the
        prefetch, for as long as both brokers run. Status says so, and `up` closes it; nothing else may be
        the reason for what has not come.
        """
        seen: Counter[str] = Counter()
        end = time.monotonic() + PATIENCE
        while missing := wanted - set(seen):
            seen += self.took(region, QUEUE, missing, 20)
            told = [text for link in self.links_now() for text in link["problems"]]
            if wanted - set(seen) and any("connections consume" in text for text in told):
                print(f"{len(wanted - set(seen))} have not come to {region}: {told}")
                self.again()
            assert time.monotonic() < end, told
        return seen

    def reached(self, region: str) -> pika.BlockingConnection:
        """A connection, also to a load balancer that learns only now that its broker is back."""
        end = time.monotonic() + PATIENCE
        while True:
            try:
                return self.connect(region, "consumer")
            except Lost:
                assert time.monotonic() < end, f"{region} is not reached"
                time.sleep(0.5)

    def depth(self, region: str, queue: str) -> int:
        with contextlib.closing(self.reached(region)) as connection:
            return connection.channel().queue_declare(queue, passive=True).method.message_count

    def empty(self) -> None:
        for region in REGIONS:
            with contextlib.closing(self.reached(region)) as connection:
                for queue in (QUEUE, SIDE):
                    connection.channel().queue_purge(queue)


@contextlib.contextmanager
def killing_broker(estate: Estate, region: str, after: float) -> Generator[None]:
    """Kills the region's broker while what is inside goes on; it is back when this ends."""

    def kill() -> None:
        time.sleep(after)
        delete_pod(estate, region, "rabbitmq-0", 0)

    thread = threading.Thread(target=kill)
    thread.start()
    yield
    thread.join()


@contextlib.contextmanager
def killing_broker_midway(
    estate: Links, region: str, moving: Callable[[], bool]
) -> Generator[None]:
    """Kills the region's broker once some messages have moved, and holds that some had not."""
    left: list[int] = []

    def kill() -> None:
        end = time.monotonic() + PATIENCE
        while not moving():
            assert time.monotonic() < end, "nothing has moved"
            time.sleep(0.05)
        left.append(estate.depth("east", QUEUE))
        delete_pod(estate, region, "rabbitmq-0", 0)
        # What is published meanwhile waits in east for the other end.
        while region != "east" and not left[-1] and time.monotonic() < end:
            left.append(estate.depth("east", QUEUE))

    thread = threading.Thread(target=kill)
    thread.start()
    yield
    thread.join()
    assert left, "the broker was not killed"
    assert left[-1] > 0, "all had moved before the broker was killed"
