"""A stack of the last release with all links to and from the primary is upgraded, changed and refilled."""

from __future__ import annotations

import contextlib
from collections.abc import Generator
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from tests.brokers.changes.applications import Applications
from tests.brokers.changes.ledger import Ledger
from tests.brokers.changes.stacks import CONSUMED, USER, Stack
from tests.lab.automatic.faults import Faults
from tests.lab.conftest import ROOT
from tests.lab.kube import delete_pod, region_cluster, run_in_broker
from tests.lab.messaging import VHOST, Estate
from tests.lab.releases.commands import read_outputs, warren
from tests.lab.waiting import poll_until
from tests.releases import BASELINE, COMMITS
from tests.support.dev import config_without_monitoring
from tests.support.series import fit_to_series
from warren.clients.objects import ObjectRef
from warren.clients.stack.region import LiveRegion, api_path
from warren.lab.api import Lab
from warren.plan.comparison.versions import checkout

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

FOLLOWING = Stack(
    orders_from="primary", audit_from="primary", queues_from="primary", idle_queues=12
)
BACKLOG = 200
"""Messages that each publisher sends at least while asia is away."""


class Linked(Estate):
    """Three regions of one broker each."""

    def __init__(self, directory: Path) -> None:
        self.directory, self.lab = directory, Lab(directory / ".lab")

    def deploy(self, stack: Stack, *options: str, code: Path = ROOT) -> str:
        config = fit_to_series(config_without_monitoring())
        del config["warren:naming"]
        config["warren:broker"]["replicas"] = 1
        regions = config["warren:regions"]
        regions["asia"] = {**regions["west"], "context": "lab-asia"}
        config["warren:lab"]["regions"] = list(regions)
        config |= {f"warren:{key}": one for key, one in stack.describe_messaging(VHOST).items()}
        (self.directory / "Pulumi.dev.yaml").write_text(yaml.safe_dump({"config": config}), "utf-8")
        return warren(code, self.directory, "up", *options)

    def get(self, region: str, *path: str):
        with LiveRegion(self.outputs, region, self.directory).management() as management:
            return management.get(api_path(*path))

    def list_letters(self) -> str:
        """Returns the exchanges, A to C, by which asia's link of `orders` is bound in east."""
        bindings = self.get("east", "exchanges", VHOST, "orders", "bindings", "source")
        names = sorted({item["destination"] for item in bindings})
        return "".join(name[-1] for name in names if name.startswith("federation: "))

    def bind_by(self, letter: str) -> None:
        """Restarts that link until its exchange has this letter, and there is a spare."""
        if poll_until(lambda: {"AC": "A", "BC": "B"}.get(self.list_letters())) != letter:
            links = self.get("asia", "federation-links", VHOST)
            ends = ("orders", "east")
            (link,) = {one["id"] for one in links if (one.get("exchange"), one["upstream"]) == ends}
            run_in_broker(self, "asia", "rabbitmqctl", "restart_federation_link", link)
            poll_until(lambda: self.list_letters() == f"{letter}C", self.list_letters)

    @contextlib.contextmanager
    def keep_ledger(self) -> Generator[Ledger]:
        with contextlib.closing(Applications(lambda region: self.connect(region, USER))) as running:
            ledger = Ledger(running, FOLLOWING.list_routes())
            yield ledger
            ledger.wait_for_more(10)
            ledger.check_arrivals()
            for route, since in ledger.since.items():
                print(f"all {len(running.list_arrived(route, since))} arrived on {route}")

    @contextlib.contextmanager
    def cut_asia_off(self) -> Generator[None]:
        faults = Faults(self.lab)
        try:
            faults.cut("asia")
            yield
        finally:
            faults.end_all()


@pytest.fixture(scope="module")
def own_estate(tmp_path_factory, refusals_are_expected):
    found = Linked(tmp_path_factory.mktemp("changes"))
    try:
        with checkout(ROOT, COMMITS[BASELINE]) as old:
            found.deploy(FOLLOWING, code=old)
            found.outputs = read_outputs(old, found.directory)
        yield found
    finally:
        found.lab.down()


def test_upgrade_keeps_the_backlog_of_each_kind_of_link(own_estate):
    with own_estate.keep_ledger() as ledger:
        with own_estate.cut_asia_off():
            ledger.wait_for_more(BACKLOG)
            own_estate.deploy(FOLLOWING, "--no-wait")
        assert "HEALTHY" in own_estate.deploy(FOLLOWING)


@pytest.mark.parametrize("letter", "AB")
def test_federation_stays_bound_when_its_source_is_named_and_follows_again(own_estate, letter):
    with own_estate.keep_ledger():
        for stack in (replace(FOLLOWING, orders_from="east"), FOLLOWING):
            own_estate.bind_by(letter)
            own_estate.deploy(stack)


def test_a_refilled_region_gets_all_that_has_waited_for_it(own_estate):
    own_estate.deploy(FOLLOWING)
    own_estate.bind_by("B")

    def is_consumed(queue: str) -> bool:
        return own_estate.get("asia", "queues", VHOST, queue).get("messages") == 0

    with own_estate.keep_ledger() as ledger:
        with own_estate.cut_asia_off():
            ledger.wait_for_more(BACKLOG)
            poll_until(lambda: all(map(is_consumed, set(CONSUMED["asia"]) - {"news.read"})))
            claim = ObjectRef(
                "v1", "PersistentVolumeClaim", own_estate.outputs.namespace, "data-rabbitmq-0"
            )
            assert region_cluster(own_estate, "asia").delete(claim)
            delete_pod(own_estate, "asia", "rabbitmq-0", 1)
            assert own_estate.get("asia", "vhosts", VHOST) is None
            unbound = ledger.forget_sent_in("asia")
        assert "HEALTHY" in own_estate.deploy(FOLLOWING)
        ledger.wait_for_first(unbound)
