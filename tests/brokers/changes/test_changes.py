"""A change of the stack loses no confirmed message that the stacks before and after route to the same queue.

`WARREN_PLUGIN_OF=c30f04ab` runs the plugin and the topology job of a release that did.
"""

from __future__ import annotations

import contextlib
import os
from collections.abc import Sequence
from dataclasses import replace

import pytest

from tests.brokers.changes.applications import Applications
from tests.brokers.changes.deployment import Deployment, run_deployment
from tests.brokers.changes.ledger import Ledger
from tests.brokers.changes.stacks import CONSUMED, Route, Stack, draw_change, draw_stack
from tests.brokers.oracle.dice import Dice
from tests.brokers.waiting import wait_until

BACKLOG = 30
"""Messages that each publisher sends at least while a region is away."""

SOAK_SEEDS = range(2, 2 + int(os.environ.get("WARREN_CHANGES", "60")))


@pytest.fixture(scope="module")
def shared_deployment(tmp_path_factory):
    with run_deployment(tmp_path_factory.mktemp("changes")) as deployment:
        yield deployment


@pytest.fixture
def deployment(shared_deployment):
    shared_deployment.heal()
    return shared_deployment


def change_under_ledger(
    deployment: Deployment,
    before: Stack,
    after: Stack,
    *,
    order: Sequence[str] = (),
    away: str | None = None,
    emptied: bool = False,
    has_spares: bool = True,
) -> None:
    """Changes a deployed stack. A region that is away gets its Job when it is back."""
    with contextlib.closing(Applications(deployment.connect)) as applications:
        ledger = Ledger(applications, before.list_routes() & after.list_routes())
        if has_spares:
            deployment.update_spare_exchanges()
        unbound: list[Route] = []
        if away:
            deployment.cut(away)
            ledger.wait_for_more(BACKLOG)
            deployment.apply(after, order, away=[away])
            if emptied:
                for queue in set(CONSUMED.get(away, ())) - {"news.read"}:
                    wait_until(lambda queue=queue: deployment.clusters[away].count(queue) == 0)
                deployment.empty(away)
                unbound = ledger.forget_sent_in(away)
            deployment.heal()
        deployment.apply(after, order)
        ledger.wait_for_first(unbound)
        ledger.wait_for_more(BACKLOG // 3)
        ledger.check_arrivals(deployment.close_leaked_links)


@pytest.mark.parametrize("letter", [pytest.param("A", marks=pytest.mark.soak), "B"])
def test_federation_stays_bound_when_its_source_becomes_the_primary_and_back(deployment, letter):
    """The Job's order alone must suffice, since an external upstream has no spare exchange."""
    named, following = Stack(orders_from="east"), Stack(orders_from="primary")
    deployment.apply(named)
    for before, after in ((named, following), (following, named)):
        deployment.bind_by(letter)
        change_under_ledger(deployment, before, after, has_spares=False)


@pytest.mark.parametrize("letter", [pytest.param("A", marks=pytest.mark.soak), "B"])
def test_a_refilled_region_gets_all_that_has_waited_for_it(deployment, letter):
    stack = Stack(idle_queues=12)
    deployment.apply(stack)
    deployment.bind_by(letter)
    change_under_ledger(deployment, stack, stack, away="asia", emptied=True)


def test_a_shovels_backlog_follows_it_to_its_new_outbound_queue(deployment):
    """A new standby gives the shovel to the primary another outbound queue, as a new name does."""
    before = Stack(standby=False)
    deployment.apply(before)
    after = replace(before, standby=True, audit_name="trail")
    change_under_ledger(deployment, before, after, away="asia")


@pytest.mark.parametrize(
    "seed", [0, 1, *(pytest.param(seed, marks=pytest.mark.soak) for seed in SOAK_SEEDS)]
)
def test_drawn_changes_lose_no_confirmed_message(deployment, seed):
    dice = Dice(seed)
    before = draw_stack(dice)
    deployment.apply(before)
    for _ in range(2):
        after = draw_change(before, dice)
        if before.orders_from:
            deployment.bind_by(dice.choice("AB"))
        staying = [name for name in after.regions if name in before.regions and name != "east"]
        fault = {"away": dice.choice(staying), "emptied": dice.is_hit()}
        keys = fault if dice.is_hit() else {}
        order = dice.choice([(), dice.sample(after.regions, len(after.regions))])
        print(f"{before}\n{after}\n{order} {keys}")
        change_under_ledger(deployment, before, after, order=order, **keys)
        before = after
