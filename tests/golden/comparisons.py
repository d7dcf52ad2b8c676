"""What `warren plan --against` says of each case, as the files in `against/` have it.

The files are about the comparison alone. So they leave out the programs that a stack deploys, digests, the
stack's number of resources, and the warnings of the settings, which have tests of their own.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from tests.golden.cases import CASES, HERE, describe_versions
from warren.plan.comparison.compare import compare_descriptions
from warren.plan.comparison.details import build_sections
from warren.plan.comparison.text import render_markdown, render_text

ANSWERS = HERE / "against"

IN_FULL = (
    "no-change", "fewer-brokers", "other-machines", "other-primary", "other-ranges",
    "protection-off", "queue-limit", "removed-queue", "removed-vhost",
)  # fmt: skip
"""Cases whose files have each resource's details, and Markdown too. The others end before the details."""

_CONFIGURATION = ("-config", "-orders")
"""Endings of the ConfigMaps that follow from the stack file. Any other may hold a program."""

_DIGEST = re.compile(r"(?:(?<=-)[0-9a-f]{10}|\b[0-9a-f]{16})\b")
_TOTAL = re.compile(r"\d+(?= resources\))")


def render_answers(name: str) -> dict[Path, str]:
    """Returns the files of a case, and what should be in them."""
    case = CASES[name]
    versions = map(_reduce_description, describe_versions(case, case.before))
    found = compare_descriptions(case.stack, "main", *versions)
    texts = {"txt": render_text(found)}
    if name in IN_FULL:
        texts["md"] = render_markdown(found)
    else:
        texts["txt"] = texts["txt"].partition(f"\n\n{build_sections(found)[0].title}\n")[0]
    return {
        ANSWERS / f"{name}.{ending}": _TOTAL.sub("N", _DIGEST.sub("(digest)", text)) + "\n"
        for ending, text in texts.items()
    }


def _reduce_description(description: dict[str, Any]) -> dict[str, Any]:
    resources = [
        item
        for item in description["resources"]
        if not item["type"].endswith(":ConfigMap") or item["name"].endswith(_CONFIGURATION)
    ]
    return {**description, "resources": resources, "warnings": []}
