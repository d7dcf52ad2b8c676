"""Seeded histories of faults, under a ledger outside the regions."""

from __future__ import annotations

import random
import time

import pytest

from tests.lab.agents import PODS
from tests.lab.automatic.estate import MEMBERS, VOTERS, Voters
from tests.lab.automatic.ledger import check_ledger, publishing_everywhere
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

KINDS = ("cut", "frozen brokers", "one-way cut", "frozen agents", "power loss")
SEEDS = [seed if seed < 3 else pytest.param(seed, marks=pytest.mark.soak) for seed in range(30)]


def begin_fault(voters: Voters, kind: str, region: str) -> None:
    print(f"{time.strftime('%T')} {kind}: {region}")
    faults = voters.faults
    {
        "cut": faults.cut,
        "one-way cut": lambda name: faults.cut(name, one_way=True),
        "power loss": faults.power_off,
        "frozen agents": faults.freeze_agents,
        "frozen brokers": faults.freeze_brokers,
    }[kind](region)


def list_problems(voters: Voters) -> list[str]:
    """Returns what `status` reports, except that the stack file is behind."""
    status = voters.status_now()
    parts = [status, *status["regions"].values(), *status["links"]]
    return [text for part in parts for text in part["problems"] if "is outdated" not in text]


@pytest.mark.parametrize("seed", SEEDS)
def test_two_regions_never_confirm_at_once_and_nothing_confirmed_is_missing(voters, seed):
    chance = random.Random(seed)  # noqa: S311
    with publishing_everywhere(voters) as ledger:
        # The first fault lasts until the primary is replaced.
        primary, standby = voters.sides()
        ledger.wait_for_confirms(primary)
        if seed % 3:
            # East has lost a broker when it is replaced, or elected.
            voters.faults.cut_broker("east", chance.choice(PODS))
            time.sleep(chance.uniform(0, 20))
        begin_fault(voters, KINDS[seed % len(KINDS)], primary)
        ledger.wait_for_confirms(standby)
        voters.faults.end_all()

        # The others begin while the regions recover, and end at any moment of a lease or an election.
        time.sleep(chance.uniform(0, 15))
        for region in chance.sample(VOTERS, chance.choice((1, 2))):
            kinds = ("cut", "one-way cut") if region == primary else KINDS
            begin_fault(voters, chance.choice(kinds), region)
            time.sleep(chance.uniform(2, 20))
        voters.settle()
        ledger.wait_for_confirms(voters.sides()[0])
    check_ledger(voters, ledger)
    poll_until(lambda: sum(map(voters.accepts, MEMBERS)) == 1)
    poll_until(lambda: not list_problems(voters), lambda: list_problems(voters))
