"""Each crafted change is told, word for word, as the golden files have it."""

from __future__ import annotations

import pytest

from tests.golden.cases import CASES, compare_named_case
from tests.golden.comparisons import ANSWERS, IN_FULL, render_answers
from tests.golden.documents import REWRITE
from warren.plan.comparison import text as comparison


@pytest.mark.parametrize("name", CASES)
def test_comparison_matches_the_golden_file(name: str) -> None:
    for path, text in render_answers(name).items():
        assert text == path.read_text("utf-8"), REWRITE
        assert not [line for line in text.splitlines() if line.startswith("! ")], (
            "no mark of a plan"
        )


@pytest.mark.parametrize("name", CASES)
def test_comparison_lists_every_changed_resource(name: str) -> None:
    found = compare_named_case(name)
    told = comparison.render_text(found)
    for item in found.differences:
        folded = "-".join("{region}" if x == item.place else x for x in item.name.split("-"))
        assert item.name in told.split("Links\n")[-1] or folded in told, item.urn


def test_every_golden_file_belongs_to_a_case() -> None:
    expected = {f"{name}.txt" for name in CASES} | {f"{name}.md" for name in IN_FULL}
    assert {path.name for path in ANSWERS.iterdir()} == expected, REWRITE
