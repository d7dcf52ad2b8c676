"""A failure's output has the history up to the step that differed; the test's id is its seed."""

import contextlib

import pytest

from tests.brokers.oracle.comparison import Comparison
from tests.brokers.oracle.history import QUICK_SEEDS, SOAK_SEEDS, draw_history


@pytest.mark.parametrize(
    "seed", [*QUICK_SEEDS, *(pytest.param(seed, marks=pytest.mark.soak) for seed in SOAK_SEEDS)]
)
def test_promotions_change_nothing_that_applications_see(plain, pair, seed):
    history = draw_history(seed)
    if seed % 10 == 5:
        pair.synchronize("continue", 30, {history.vhost: None})
    with contextlib.closing(Comparison(history, plain, pair)) as comparison:
        try:
            comparison.run_history()
        except Exception as error:
            for region in (pair.primary, pair.standby):
                error.add_note(f"{region.name} reports {region.direct()}")
            raise
