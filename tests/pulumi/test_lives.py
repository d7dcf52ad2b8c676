"""Whatever came before, `pulumi up` fails over. `WARREN_SEEDS="9 10"` chooses other lives."""

import os

import pytest

from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.lives import live
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.shop import Shop

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]


def test_no_past_of_a_program_fails_its_failover_or_loses_a_message(start_site):  # noqa: F811
    """The lives share one stack, so each also has the past of those before it."""
    shop = Shop(*start_site("east", "west", "asia"))
    shop.add_publishers()
    shop.deploy()
    for seed in os.environ.get("WARREN_SEEDS", "1 2 3 4 5 6 7 8").split():
        print(f"## seed {seed}", flush=True)
        live(shop, int(seed))
