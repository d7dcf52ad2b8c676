"""Standby copies have one page, and the others at most link to it."""

from __future__ import annotations

import re

import pytest

from tests.support.pages import ROOT

TERMS = re.compile(
    r"(?:standby|the|no)\s+cop(?:y|ies)\b|dr\.copies|copied\s+exchange|replay|watermark|quarantin|leftover",
    re.IGNORECASE,
)
POINTER = re.compile(r"\[[^]]+\]\((?:docs/)?replay\.md[^)]*\)")
EXEMPT = {
    "replay.md": "It is their page.",
    "configuration.md": "It has every key, also the deprecated ones.",
    "upgrading.md": "It has the steps for releases that had nothing else.",
}
PAGES = [
    "README.md",
    *sorted(f"docs/{page.name}" for page in ROOT.glob("docs/*.md") if page.name not in EXEMPT),
]


def find_terms(text: str) -> list[str]:
    return TERMS.findall(POINTER.sub("", text))


@pytest.mark.parametrize("page", PAGES)
def test_other_pages_only_link_to_standby_copies(page: str) -> None:
    assert find_terms((ROOT / page).read_text("utf-8")) == []


def test_a_term_outside_a_link_is_detected() -> None:
    assert find_terms("[Standby copies](replay.md#replay) need a watermark.") == ["watermark"]


def test_their_page_begins_with_the_deprecation() -> None:
    first_paragraph = (ROOT / "docs" / "replay.md").read_text("utf-8").split("\n\n")[1]
    assert "deprecated for RabbitMQ 4.3 and later" in first_paragraph
