"""Hooks of MkDocs (`mkdocs.yml`), for pages that are also read in the repository."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[1]
REPOSITORY_LINK = re.compile(r"\[(?P<text>[^]]+)\]\(\.\./(?P<path>[^)#]+)[^)]*\)")
PLACEHOLDER = re.compile(r"<(domain|location|name|record|region|series)>")
INDEX_ROW = re.compile(r"^\| ([\w ]+) \| (\[[^]]+\]\(\w.*) \|$", re.MULTILINE)
PAGE_LINK = re.compile(r"\[([^]]+)\]\(([\w-]+\.md)\)")


def on_config(config: dict[str, Any]) -> None:
    """Makes the site's menu of the overview's table. The strict build reports a page that it lacks."""
    index = (ROOT / "docs" / "README.md").read_text("utf-8")
    config["nav"] = [
        {"Overview": "README.md"},
        *(
            {part: [{title[0].upper() + title[1:]: page} for title, page in PAGE_LINK.findall(row)]}
            for part, row in INDEX_ROW.findall(index)
        ),
    ]


def on_page_content(html: str, **_: object) -> str:
    """Escapes placeholders such as `<region>` in descriptions of settings: a browser would hide them."""
    return PLACEHOLDER.sub(r"&lt;\1&gt;", html)


def on_page_markdown(markdown: str, **_: object) -> str:
    """Replaces links to files outside docs/, which the site does not have, by their paths.

    A link to a file that does not exist stays, so that the strict build reports it.
    """

    def replace(link: re.Match[str]) -> str:
        text, path = link["text"], link["path"]
        if not (ROOT / path).exists():
            return link[0]
        return f"`{path}`" if text in path else f"{text} (`{path}` in the repository)"

    return REPOSITORY_LINK.sub(replace, markdown)
