"""Every link of the documents leads to a file, and to a heading in it."""

from __future__ import annotations

import functools
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
PAGES = [
    *ROOT.glob("*.md"),
    *ROOT.glob("docs/*.md"),
    *ROOT.glob("lab/*.md"),
    *ROOT.glob("examples/*/*.md"),
]


@functools.cache
def prose(page: Path) -> str:
    """Its text without code."""
    return re.sub(r"```.*?```|``.+?``", "", page.read_text("utf-8"), flags=re.S)


def anchor(heading: str) -> str:
    """As GitHub makes it."""
    words = re.sub(r"\[([^]]+)\]\([^)]*\)", r"\1", heading).lower()
    return re.sub(r"[^\w -]", "", words).strip().replace(" ", "-")


@functools.cache
def anchors(page: Path) -> set[str]:
    return {anchor(heading) for heading in re.findall(r"^#+ (.+)$", prose(page), re.M)}


def broken(page: Path, text: str) -> list[str]:
    """Links of a text on a page that lead nowhere."""
    links = re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`\n]*`", "", text))
    links += re.findall(r'(?:src|srcset)="([^"]+)"', text)
    found: list[str] = []
    for link in links:
        path, _, heading = link.partition("#")
        if re.match(r"[a-z]+:", link):
            continue
        target = (page.parent / path).resolve() if path else page
        lost = not target.exists() or (
            heading and target.suffix == ".md" and heading not in anchors(target)
        )
        found += [link] if lost else []
    return found


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_links_resolve_to_files_and_headings(page: Path) -> None:
    assert broken(page, prose(page)) == []


def test_broken_link_is_detected() -> None:
    text = "[a](docs/no.md) [b](docs/links.md#no) [c](#no) [d](docs/links.md) [e](https://a.test#b)"
    assert broken(ROOT / "README.md", text) == ["docs/no.md", "docs/links.md#no", "#no"]


@pytest.mark.parametrize(
    "folder",
    [
        "benchmarks",
        "components",
        "examples",
        "provider",
        "scripts",
        "warren",
    ],
)
def test_pages_named_in_source_exist(folder: str) -> None:
    links = [
        f"[page]({reference})"
        for file in (ROOT / folder).rglob("*")
        if file.suffix in (".py", ".erl", ".yaml")
        for reference in re.findall(r"docs/[\w-]+\.md(?:#[\w-]+)?", file.read_text("utf-8"))
    ]
    assert links
    assert broken(ROOT / "README.md", " ".join(links)) == []
