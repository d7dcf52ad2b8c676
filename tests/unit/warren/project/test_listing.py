"""A table's columns fit their texts, which it leaves as they are."""

from warren.project.listing import format_table


def test_long_name_neither_runs_into_the_next_column_nor_is_cut() -> None:
    name = "[bold]" + "x" * 200
    assert format_table([("region", "epoch"), (name, 2), ("west", "")]) == [
        f"{'region':206}  epoch",
        f"{name}  2",
        "west",
    ]


def test_figures_are_aligned_to_the_right() -> None:
    rows = [("", "messages"), ("sent", 5)]
    assert format_table(rows, has_figures=True) == ["      messages", "sent         5"]
