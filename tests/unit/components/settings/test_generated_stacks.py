"""The stacks that the benchmarks derive from `prod` are valid."""

from __future__ import annotations

from benchmarks.generated_stacks import build_stack_config
from warren.components.settings import parse


def test_a_change_of_prod_does_not_break_the_benchmark_of_plans():
    config = {
        key.removeprefix("warren:"): value
        for key, value in build_stack_config(6).items()
        if key.startswith("warren:")
    }
    assert len(parse(config).regions) == 6
