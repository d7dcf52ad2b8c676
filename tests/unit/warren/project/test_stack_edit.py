"""Edits of a stack file change what they name, and no other character."""

import pytest

from warren.errors import WarrenError
from warren.project.stack_edit import apply_edits

TEXT = """config:
  warren:regions:
    east: { cloud: 'existing' }  # first
    west:
      egress:
        - 10.0.0.0/8 # ours

  # all regions
  warren:broker:
    replicas: 3 # odd
"""


@pytest.mark.parametrize("newline", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize(
    ("key", "old", "new"),
    [
        (("regions", "east", "broker", "n"), "'existing'", "'existing', broker: { \"n\": 5 }"),
        (("regions", "west", "broker", "a"), "ours\n", "ours\n      broker: { a: 5 }\n"),
        (("tls", "a: #b"), "odd\n", 'odd\n  warren:tls: { "a: #b": 5 }\n'),
    ],
)
def test_a_key_is_added_and_removed(key: tuple[str, ...], old: str, new: str, newline: str) -> None:
    before, after = (text.replace("\n", newline) for text in (TEXT, TEXT.replace(old, new)))
    assert apply_edits(before, {key: 5}) == after
    assert apply_edits(after, {key: None}) == before == apply_edits(before, {key: None})


def test_a_value_keeps_its_comment_and_its_type() -> None:
    assert apply_edits(TEXT, {("broker", "replicas"): "4.3"}) == TEXT.replace(" 3 ", ' "4.3" ')


def test_a_value_that_another_region_shares_is_refused() -> None:
    text = "config:\n  warren:regions:\n    east: &same { size: 3 }\n    west: *same\n"
    with pytest.raises(WarrenError, match=r"warren:regions\.west\.size: cannot be edited"):
        apply_edits(text, {("regions", "west", "size"): 5})
