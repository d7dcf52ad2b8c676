"""examples/finance shows the minutes that it computes, of the stack that it has and of what was measured."""

from __future__ import annotations

import re
from pathlib import Path

import yaml

from examples.finance.budget import AIM, BROKERS, FIRST_CONFIRM, YEAR, away, budget, text
from tests.support.pages import read_section

ROOT = Path(__file__).parents[3]
FOLDER = ROOT / "examples" / "finance"


def test_readme_shows_the_computed_budget() -> None:
    assert text() in (FOLDER / "README.md").read_text("utf-8"), "python -m examples.finance.budget"


def test_downtime_stays_within_the_budget() -> None:
    assert away() < budget()
    assert 1 - away() / YEAR > AIM


def test_budget_assumptions_match_the_finance_stack() -> None:
    config = yaml.safe_load((FOLDER / "Pulumi.finance.yaml").read_text("utf-8"))["config"]
    assert config["warren:broker"]["replicas"] == BROKERS
    assert config["warren:dr"].get("shape") != "none", "there is no failover without"
    # A zone has two of five at most: the others are a majority.
    assert -(-BROKERS // 3) < BROKERS / 2


def test_budgeted_failover_time_covers_the_benchmark() -> None:
    section = read_section("docs/benchmarks.md", "Failover")
    measured = re.findall(r"to the first confirm.* to ([\d.]+) s \|", section)
    assert measured
    assert max(float(seconds) for seconds in measured) <= FIRST_CONFIRM
