"""`python -m benchmarks.following_links`: what links that follow the primary cost, and their pause."""

from __future__ import annotations

import contextlib
import itertools
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from typing import Any

import pika

from benchmarks.client import VHOST, QueueReader
from benchmarks.intervals import format_ratio
from benchmarks.replication import PAIRS, SECONDS
from benchmarks.testbed import BROKER_MEMORY, Testbed, describe_machine, empty_testbed
from benchmarks.traffic import connection_parameters
from examples.client.connection import Lost
from tests.support.series import read_dev_stack

REGIONS = ("east", "west", "asia")
ROUND_TRIP_MS = 60
FIXED = "fixed"
"""A vhost whose exchange `orders` is federated from east by name."""

LINKS = {
    "orders": ("federation", "primary", "asia"),
    "audit": ("shovel", "primary", "asia"),
    "news": ("federation", "asia", "primary"),
    "billing": ("shovel", "asia", "primary"),
}
"""Kind and ends, by the exchange that a link fetches from. It fills the queue `EXCHANGE.work`."""

PATIENCE_SECONDS = 300
_PERSISTENT = pika.BasicProperties(delivery_mode=2)


def make_stack() -> dict[str, Any]:
    """Returns the stack file: `dev` with one broker a region, and asia. Only links fill the queues."""
    content = read_dev_stack()
    config = content["config"]
    del config["warren:monitoring"], config["warren:naming"]
    config["warren:lab"] = {"regions": list(REGIONS)}
    config["warren:regions"]["asia"] = {**config["warren:regions"]["west"], "context": "lab-asia"}
    config["warren:broker"] |= {"replicas": 1, "storage": "4Gi"}
    config["warren:broker"]["resources"]["memory"] = BROKER_MEMORY
    config["warren:links"], config["warren:topology"]["vhosts"] = [], {}
    for name, link in LINKS.items():
        _add_link(config, VHOST, name, link)
    _add_link(config, FIXED, "orders", ("federation", "east", "asia"))
    config["warren:topology"]["users"] = {
        role: {"role": role, "vhosts": [VHOST, FIXED]} for role in ("producer", "consumer")
    }
    return content


def _add_link(config: dict[str, Any], vhost: str, name: str, link: tuple[str, str, str]) -> None:
    kind, source, target = link
    empty: dict[str, Any] = {"exchanges": {}, "queues": {}, "bindings": []}
    objects = config["warren:topology"]["vhosts"].setdefault(vhost, empty)
    queue, place = f"{name}.work", {"regions": ["asia"] if target == "asia" else ["east", "west"]}
    objects["exchanges"][name] = {"type": "topic"}
    objects["queues"][queue] = {"type": "quorum", **place}
    keys: dict[str, Any] = {"exchanges": f"^{name}$"}
    if kind == "shovel":
        route = {"source": {"exchange": name}, "destination": {"queue": queue}}
        keys = {"name": name, "mode": "copy", **route}
    else:
        objects["bindings"].append({"exchange": name, "queue": queue, "routing_key": "#", **place})
    config["warren:links"].append(
        {"kind": kind, "from": source, "to": target, "vhost": vhost, **keys}
    )


def measure_rate(bed: Testbed, vhost: str) -> float:
    """Returns the confirmed messages a second, once all have crossed the link."""
    reader = QueueReader("asia", "orders.work", "consumer", bed.client.outputs.users["consumer"])
    result = replace(bed.client, vhost=vhost).publish("orders", SECONDS, reading=reader)
    if result.refused:
        sys.exit(f"{result.refused} messages were refused")
    return result.published.rate


def compare_rates(bed: Testbed) -> None:
    """Prints the ratio of the publish rates. Each side goes first in half of the pairs."""
    orders = [(VHOST, FIXED) if pair % 2 else (FIXED, VHOST) for pair in range(PAIRS + 1)]
    # The first pair warms the brokers up.
    _, *pairs = [{vhost: measure_rate(bed, vhost) for vhost in order} for order in orders]
    ratio = format_ratio([(pair[VHOST], pair[FIXED]) for pair in pairs], "messages/s")
    print(f"publish rate, following to fixed: {ratio}")


def _connect(bed: Testbed, region: str, user: str) -> pika.BlockingConnection:
    """Returns a connection as soon as the region is open."""
    end = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < end:
        with contextlib.suppress(*Lost):
            return pika.BlockingConnection(connection_parameters(bed.client.outputs, region, user))
        time.sleep(0.1)
    sys.exit(f"{region} did not open")


def publish_probes(bed: Testbed, region: str, end: str, over: threading.Event) -> float:
    """Publishes numbered messages for each link with this upstream end, ten a second until `over`.

    Returns:
        The time of the first confirm.
    """
    confirms: list[float] = []
    exchanges = [name for name, (_, source, _) in LINKS.items() if source == end]
    with contextlib.closing(_connect(bed, region, "producer")) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for number in itertools.count():
            for exchange in exchanges:
                channel.basic_publish(exchange, "probe", f"probe {number}".encode(), _PERSISTENT)
                confirms.append(time.monotonic())
            if over.wait(0.1):
                break
    return confirms[0]


def await_probes(bed: Testbed, exchange: str) -> tuple[float, float]:
    """Returns when any probe arrives at the far end of a link, and when the oldest does."""
    region = "asia" if LINKS[exchange][2] == "asia" else "west"
    arrivals: list[float] = []
    with contextlib.closing(_connect(bed, region, "consumer")) as connection:
        deliveries = connection.channel().consume(
            f"{exchange}.work", auto_ack=True, inactivity_timeout=PATIENCE_SECONDS
        )
        for method, _, body in deliveries:
            if method is None or body is None:
                break
            if body.startswith(b"probe "):
                arrivals.append(time.monotonic())
            if body == b"probe 0":
                return arrivals[0], arrivals[-1]
    sys.exit(f"the oldest message did not cross the link of {exchange}")


def measure_pause(bed: Testbed) -> None:
    """Cuts east off, fails over, and prints how long after west's first confirm each link delivers."""
    bed.lab.cut("east")
    over = threading.Event()
    with ThreadPoolExecutor(len(LINKS) + 2) as pool:
        try:
            pool.submit(publish_probes, bed, "asia", "asia", over)
            opened = pool.submit(publish_probes, bed, "west", "primary", over)
            waiting = {name: pool.submit(await_probes, bed, name) for name in LINKS}
            bed.run_warren("failover", "--to", "west", "--lost", "east", "--yes")
            arrivals = {name: future.result() for name, future in waiting.items()}
        finally:
            over.set()
    for name, (kind, source, target) in LINKS.items():
        first, oldest = (moment - opened.result() for moment in arrivals[name])
        print(
            f"{kind} from {source} to {target}: a message {first:.1f} s after the first confirm, "
            f"the oldest after {oldest:.1f} s"
        )


def main() -> None:
    """Prints the figures of one run."""
    print(f"machine: {describe_machine()}")
    with empty_testbed(lambda text: print(f"[{text}]", file=sys.stderr, flush=True)) as bed:
        bed.deploy(make_stack(), REGIONS)
        for pair in itertools.combinations(REGIONS, 2):
            bed.lab.delay(*pair, ROUND_TRIP_MS)
        compare_rates(bed)
        measure_pause(bed)


if __name__ == "__main__":
    main()
