"""Whatever came before, `pulumi up` fails over. `WARREN_SEEDS="9 10"` chooses other lives."""

import os
import random

import pytest

from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.lives import LAST_STEPS, STEPS, break_primary, draw_steps, live
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.shop import Shop

SEEDS = "3 5 7"


def test_the_seeds_leave_no_step_out():
    seeds = [int(seed) for seed in SEEDS.split()]
    drawn = {step for seed in seeds for step in draw_steps(random.Random(seed))}  # noqa: S311
    assert drawn == {*STEPS, break_primary}
    assert len({seed % len(LAST_STEPS) for seed in seeds}) == len(LAST_STEPS)


@pytest.mark.engine
@needs_pulumi
@needs_root
def test_no_past_of_a_program_fails_its_failover_or_loses_a_message(start_site):  # noqa: F811
    """The lives share one stack, so each also has the past of those before it."""
    shop = Shop(*start_site("east", "west", "asia"))
    shop.add_publishers()
    shop.deploy()
    for seed in os.environ.get("WARREN_SEEDS", SEEDS).split():
        print(f"## seed {seed}", flush=True)
        live(shop, int(seed))
