"""Reads parts of the documentation, for tests that compare it with the product."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]
CLOUD_TITLES = {"aws": "AWS", "azure": "Azure", "gcp": "Google Cloud"}


def read_section(page: str, title: str) -> str:
    """Returns the text under a heading of the second level, with its subsections."""
    _, section = (ROOT / page).read_text("utf-8").split(f"\n## {title}\n")
    return section.partition("\n## ")[0]


def read_blocks(page: str, language: str) -> list[str]:
    """Returns the content of a page's fenced blocks in one language."""
    return re.findall(rf"^```{language}\n(.*?)^```", (ROOT / page).read_text("utf-8"), re.M | re.S)
