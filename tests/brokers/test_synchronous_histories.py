"""Seeded faults under publishers to synchronous queues. Each history ends with the loss of the primary."""

import contextlib
import random
import time

import pytest

from tests.brokers.ledger import Ledger
from tests.brokers.regions import run_regions

SEEDS = [seed if seed < 2 else pytest.param(seed, marks=pytest.mark.soak) for seed in range(20)]

_MOVE_LEADERS = """
[catch ra:transfer_leadership(Leader, lists:nth(Choice, Members -- [Leader]))
 || {_, Leader, Members} <- ra_leaderboard:overview()], ok
"""


@pytest.fixture(scope="module")
def regions(tmp_path_factory):
    with run_regions(tmp_path_factory.mktemp("histories"), east=3, west=3) as found:
        yield found


def move_leaders(regions, chance, _wait_for_confirms):
    """Those of the queues, of the store and of the metadata."""
    for region in regions.all:
        region.evaluate(_MOVE_LEADERS, Choice=chance.randint(1, 2))


def lose_broker(regions, chance, wait_for_confirms):
    region = chance.choice(regions.all)
    chance.choice(region.brokers).kill()
    wait_for_confirms()
    regions.restart(region)


def lose_standby(regions, _chance, wait_for_confirms):
    regions.cut(regions.standby)
    if regions.primary.direct()["synchronous"]["without_standby"] == "continue":
        regions.primary.wait_for_confirms("alone")
        wait_for_confirms()
    else:
        regions.primary.wait_for_confirms("refusing")
    regions.heal()


@pytest.mark.parametrize("seed", SEEDS)
def test_the_named_standby_has_every_confirmed_message(regions, seed):
    chance, ledgers = random.Random(seed), []  # noqa: S311
    primary, queue = regions.primary, f"sync.{seed}"
    regions.synchronize(("refuse", "continue")[seed % 2], 10)
    primary.declare(queue)
    with contextlib.ExitStack() as stack:

        def wait_for_confirms():
            """With a new publisher, since the others' broker may be lost."""
            regions.links[primary, regions.standby].delay = 0.03
            broker = chance.choice([one for one in primary.brokers if one.is_running])
            ledger = Ledger(broker.describe_client(), queue, window=5, prefix=f"{len(ledgers)}-")
            ledgers.append(stack.enter_context(contextlib.closing(ledger)))
            ledger.wait_for_more(50)

        for fault in chance.sample([move_leaders, lose_broker, lose_standby], 3):
            wait_for_confirms()
            fault(regions, chance, wait_for_confirms)
        wait_for_confirms()
        # The other voters know of this record, and of no later one.
        primary.wait_for_confirms("synchronous", standby=regions.standby.name)
        primary.direct(recording=False)
        move_leaders(regions, chance, wait_for_confirms)
        time.sleep(chance.uniform(0, 1))
        regions.fail_over()
    confirmed = set().union(*(ledger.confirmed for ledger in ledgers))
    assert confirmed - set(regions.primary.consume(queue)) == set()
    regions.heal()
    regions.wait_until_handed_over(primary)
    for region in regions.all:
        regions.configure(region)
