"""The policy violations of a comparison: new ones separate from existing ones."""

from __future__ import annotations

from collections.abc import Sequence

from warren.plan.comparison.compare import ViolationDiff
from warren.plan.policies import Violation, format_violations

MAX_LINES = 20
"""A comment shows at most this many violations of one kind."""


def violations_as_text(judgement: ViolationDiff | None) -> list[str]:
    """Returns lines for a terminal; none if policies were not checked."""
    if judgement is None:
        return []
    lines = ["", f"Policies: {_format_violation_counts(judgement)}"]
    for title, violations in _violations_by_title(judgement):
        lines += (
            [f"{title}:", *(f"   {line}" for line in format_violations(violations))]
            if violations
            else []
        )
    return lines


def violations_as_markdown(judgement: ViolationDiff | None) -> list[str]:
    """Returns lines for a pull request's comment: new violations are visible, existing ones collapsed."""
    if judgement is None:
        return []
    if not (judgement.new or judgement.old or judgement.mended):
        return ["Policies: no violations.", ""]
    new = format_violations(judgement.new)
    lines: list[str] = []
    if new:
        kind = "CAUTION" if any(x.level == "mandatory" for x in judgement.new) else "WARNING"
        lines += [f"> [!{kind}]", "> **This violates policies.**", ">", *_markdown_list(new, "> ")]
    else:
        lines.append("Policies: no new violations.")
    lines.append("")
    rest = [item for item in _violations_by_title(judgement)[1:] if item[1]]
    for title, violations in rest:
        summary = f"Policies, {title}: {len(violations)}"
        lines += [
            f"<details><summary>{summary}</summary>",
            "",
            *_markdown_list(format_violations(violations)),
            "",
        ]
        lines += ["</details>", ""]
    return lines


def _markdown_list(lines: Sequence[str], prefix: str = "") -> list[str]:
    # Escape HTML from settings.
    shown = [f"{prefix}- {line.replace('<', '&lt;')}" for line in lines[:MAX_LINES]]
    more = len(lines) - len(shown)
    return [*shown, f"{prefix}- ... and {more} more"] if more > 0 else shown


def _violations_by_title(judgement: ViolationDiff) -> list[tuple[str, Sequence[Violation]]]:
    return [
        ("new by this change", judgement.new),
        ("existing", judgement.old),
        ("fixed by this change", judgement.mended),
    ]


def _format_violation_counts(judgement: ViolationDiff) -> str:
    counted = [
        f"{len(violations)} {title}"
        for title, violations in _violations_by_title(judgement)
        if violations
    ]
    return ", ".join(counted) or "no violations"
