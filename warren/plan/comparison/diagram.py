"""A comparison as a Mermaid diagram of regions and links, and what happens to each."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping

from warren.plan.comparison.compare import STACK_WIDE, Comparison, Difference, DiffStatus

SYMBOLS = {"added": "+", "changed": "~", "replaced": "±", "removed": "-"}

_STYLES: Mapping[DiffStatus, str] = {
    "added": "fill:#dafbe1,stroke:#1a7f37,color:#000",
    "changed": "fill:#fff8c5,stroke:#9a6700,color:#000",
    "removed": "fill:#ffebe9,stroke:#cf222e,color:#000,stroke-dasharray:4",
    "same": "fill:#f6f8fa,stroke:#8c959f,color:#000",
}


def format_place_counts(comparison: Comparison, place: str) -> str:
    """Returns counts such as "+2 ~1 -3" for the resources of a region; "" if none differs."""
    return format_counts(item for item in comparison.differences if item.place == place)


def format_counts(differences: Iterable[Difference]) -> str:
    """Returns counts such as "+2 ~1 -3"; "" if there are no differences."""
    counts = Counter(item.kind for item in differences)
    return " ".join(f"{mark}{counts[kind]}" for kind, mark in SYMBOLS.items() if counts[kind])


def render_diagram(comparison: Comparison) -> list[str]:
    """Returns the lines of a Mermaid code block."""
    lines = ["```mermaid", "flowchart LR"]
    numbers = {region.name: f"r{number}" for number, region in enumerate(comparison.regions)}
    for region in comparison.regions:
        fate = {"added": "new", "removed": "REMOVED"}.get(region.fate, "")
        parts = [region.name, f"{region.cloud}, {region.role}", fate]
        parts.append(format_place_counts(comparison, region.name))
        label = "<br/>".join(_escape_mermaid(text) for text in parts if text)
        lines.append(f'  {numbers[region.name]}["{label}"]:::{region.fate}')
    counts = format_place_counts(comparison, STACK_WIDE)
    if counts:
        lines.append(f'  e(["CA, users, names<br/>{counts}"]):::changed')
    for link in comparison.links:
        source, target = numbers[link.source], numbers[link.target]
        kind = _escape_mermaid(link.kind)
        arrow = {
            "added": f"==>|new {kind}|",
            "removed": f"-.->|removed {kind}|",
        }.get(link.fate, "-->")
        lines.append(f"  {source} {arrow} {target}")
    lines += [f"  classDef {fate} {style}" for fate, style in _STYLES.items()]
    return [*lines, "```", ""]


def _escape_mermaid(text: str) -> str:
    """Replaces characters that are syntax in Mermaid."""
    return re.sub(r"[^\w +~±.,:/-]", "_", text)
