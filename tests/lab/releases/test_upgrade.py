"""An estate that an earlier release brought up, by its own code, comes over to today's while it is in use."""

from __future__ import annotations

import threading
import time
from collections.abc import Generator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

import pytest
import yaml

from benchmarks.automatic import make_stack
from benchmarks.leases import watching_leases
from tests.lab.conftest import ROOT
from tests.lab.kube import region_cluster, stateful_set_ref
from tests.lab.messaging import VHOST, Estate, Stream
from tests.lab.releases.commands import read_outputs, warren
from tests.lab.releases.ledger import USER, publishing_to, wait_for_more
from tests.lab.replication.estate import EVERYTHING, consume_all
from tests.lab.waiting import poll_until
from tests.releases import BASELINE, COMMITS
from tests.support.dev import config_without_monitoring
from warren.clients.stack.region import LiveRegion
from warren.components.shared.stack_outputs import StackOutputs
from warren.lab.api import Lab
from warren.plan.comparison.versions import checkout
from warren.recover.detection.replicas import read_replica

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

REGIONS = ("east", "west")
RATE = 25
"""Messages a second. At 100, six brokers on two cores take over three minutes each to restart."""


class Application:
    """Publishes to east at a rate and waits for confirms; connects anew when its broker goes away.

    Attributes:
        confirmed: ids of messages.
        pause: the longest time without a confirm, in seconds.
    """

    def __init__(self, estate: Estate) -> None:
        self.confirmed: set[str] = set()
        self.pause = 0.0
        self._estate, self._over = estate, threading.Event()
        self._stream: Stream | None = None
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self) -> None:
        last, number = time.monotonic(), 0
        while not self._over.is_set():
            number += 1
            self._stream = stream = Stream(self._estate, f"upgrade.{number}", RATE)
            watched = threading.Thread(target=stream.run, daemon=True)
            watched.start()
            while watched.is_alive():
                before = len(stream.confirmed)
                watched.join(0.1)
                if len(stream.confirmed) > before:
                    self.pause, last = max(self.pause, time.monotonic() - last), time.monotonic()
            self.confirmed |= stream.confirmed

    def end(self) -> None:
        """When the last confirms are there."""
        self._over.set()
        assert self._stream is not None
        self._stream.stop()
        self._thread.join(120)
        assert not self._thread.is_alive(), "confirms are missing"


@contextmanager
def fewest_ready(estate: Estate) -> Generator[dict[str, int]]:
    """Of each region, the fewest brokers that were ready at a time while the block lasted."""
    fewest, over = dict.fromkeys(REGIONS, 99), threading.Event()
    clusters = {region: region_cluster(estate, region) for region in REGIONS}

    def look() -> None:
        while not over.wait(0.5):
            for region, cluster in clusters.items():
                live = cluster.get(stateful_set_ref(estate)) or {"status": {}}
                fewest[region] = min(fewest[region], live["status"].get("readyReplicas", 0))

    thread = threading.Thread(target=look, daemon=True)
    thread.start()
    try:
        yield fewest
    finally:
        over.set()
        thread.join(60)


def kept(outputs: StackOutputs[str]) -> object:
    """What people have written down: operators' passwords, addresses, names and the CA."""
    regions = {
        name: (region.host, region.port, region.server_name, region.cluster_name)
        for name, region in outputs.regions.items()
    }
    return outputs.operators, outputs.ca, regions


def wait_for_replica(estate: Estate, project: Path) -> None:
    """Until west has all that east has confirmed."""
    since = time.time() * 1000

    def read() -> int:
        state = LiveRegion(estate.outputs, "west", project).fetch_agent_state()
        return read_replica(state, "east").complete_until or 0

    poll_until(lambda: read() > since, read)


def test_upgrade_with_the_automatic_failover_leaves_the_primary_open_and_the_replica_whole(
    tmp_path: Path,
) -> None:
    stack = make_stack()
    stack["config"]["warren:regions"]["west"]["broker"] = {"replicas": 1}
    # Longer than the default, since three regions share two cores, and shorter than a broker's restart there.
    stack["config"]["warren:dr"]["automatic"]["lease"] = "35s"
    (tmp_path / "Pulumi.dev.yaml").write_text(yaml.safe_dump(stack), "utf-8")
    try:
        with checkout(ROOT, COMMITS[BASELINE]) as old:
            warren(old, tmp_path, "up")
            estate = Estate(read_outputs(old, tmp_path), tmp_path)
        east, west = (LiveRegion(estate.outputs, name, tmp_path) for name in REGIONS)
        poll_until(lambda: east.require_agent_state().get("automatic", {}).get("armed"))
        application = Application(estate)
        poll_until(lambda: read_replica(west.fetch_agent_state(), "east").messages > 1000)
        with watching_leases(east.cluster, east.namespace) as ended, fewest_ready(estate) as ready:
            warren(ROOT, tmp_path, "up")
        application.end()
        assert not ended, "\n".join(sorted(ended))
        assert east.require_agent_state()["role"]["epoch"] == 1
        assert application.confirmed
        assert ready["east"] >= 2, "brokers did not restart one by one"
        after = read_outputs(ROOT, tmp_path)
        assert kept(after) == kept(estate.outputs)
        assert estate.outputs.users.items() <= after.users.items()

        wait_for_replica(estate, tmp_path)
        poll_until(lambda: west.require_agent_state()["automatic"]["armed"])
        Lab(tmp_path / ".lab").cut("east")
        poll_until(lambda: west.require_agent_state()["role"]["open"])
        assert application.confirmed <= set(estate.read("west", application.confirmed))
    finally:
        Lab(tmp_path / ".lab").down()


CONVERTED = {
    "jobs": {},
    "ranked": {"x-max-priority": 10, "x-expires": 86_400_000},
    "lazy": {"x-queue-type": "classic", "x-queue-mode": "lazy"},
}
SYNCHRONOUS = {"payments": {"x-queue-type": "quorum"}, "payments.converted": {}}


def test_upgrade_keeps_converted_and_synchronous_queues_with_their_backlog(tmp_path: Path) -> None:
    config = config_without_monitoring()
    del config["warren:naming"]
    config["warren:regions"]["west"]["broker"] = {"replicas": 1}
    config["warren:topology"] = {
        "vhosts": {VHOST: {"convert_classic_queues": True}},
        "users": {
            USER: {"role": "application", "permissions": {VHOST: EVERYTHING}},
        },
    }
    config["warren:dr"]["synchronous"] = {
        "queues": [{"vhost": VHOST, "queues": "^payments"}],
        "without_standby": "refuse",
    }
    (tmp_path / "Pulumi.dev.yaml").write_text(yaml.safe_dump({"config": config}), "utf-8")
    lab = Lab(tmp_path / ".lab")
    try:
        lab.up(REGIONS)
        with checkout(ROOT, COMMITS[BASELINE]) as old:
            warren(old, tmp_path, "up")
            estate = Estate(read_outputs(old, tmp_path), tmp_path)
        with ExitStack() as until_the_loss, ExitStack() as until_replicated:
            ledgers = {
                name: until.enter_context(publishing_to(estate, name, arguments))
                for until, queues in ((until_the_loss, SYNCHRONOUS), (until_replicated, CONVERTED))
                for name, arguments in queues.items()
            }
            wait_for_more(ledgers, 200)
            warren(ROOT, tmp_path, "up")
            wait_for_more(ledgers, 20)
            until_replicated.close()
            wait_for_replica(estate, tmp_path)
            wait_for_more({name: ledgers[name] for name in SYNCHRONOUS}, 20)
            lab.cut("east")
        failover = ("failover", "--to", "west", "--lost", "east", "--yes", "--force")
        warren(ROOT, tmp_path, *failover)

        with closing(poll_until(lambda: estate.connect("west", USER))) as connection:
            channel = connection.channel()
            for name, arguments in (CONVERTED | SYNCHRONOUS).items():
                channel.queue_declare(name, durable=True, arguments=arguments)
                bodies = [body for _, _, body in consume_all(channel, name)]
                print(f"{name}: {len(ledgers[name])} confirmed, {len(bodies)} delivered")
                assert ledgers[name] - set(bodies) == set(), name
    finally:
        lab.down()
