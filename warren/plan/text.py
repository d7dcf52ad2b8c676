"""The output of `warren plan` and `warren preview`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from warren.plan import lost, monitoring, quotas
from warren.plan.model import Plan, Step

_SYMBOLS = {"create": "+", "update": "~", "replace": "±", "delete": "-", "same": " ", "kept": "="}


def format_plan_tree(plan: Plan, *, unchanged: bool = False, notes: Sequence[str] = ()) -> str:
    """Formats the plan as a tree of what would be created (+), changed (~), replaced (±), deleted (-), or
    skipped because its region is lost (=). The lines of `notes` come before the summary."""
    children: dict[str, list[Step]] = defaultdict(list)
    urns = {step.urn for step in plan.steps}
    for step in plan.steps:
        children[step.parent if step.parent in urns else ""].append(step)
    lines: list[str] = []

    def is_shown(step: Step) -> bool:
        return unchanged or step.op != "same" or any(is_shown(item) for item in children[step.urn])

    def walk(parent: str, depth: int) -> None:
        for step in sorted(children[parent], key=lambda item: (item.type, item.name)):
            if not is_shown(step):
                continue
            lines.append(
                f"{_SYMBOLS[step.op]} {'  ' * depth}{step.name}  {step.type}{_format_reasons(step)}"
            )
            if step.op in ("update", "replace"):
                lines.extend(_format_changes(step, depth))
            walk(step.urn, depth + 1)

    walk("", 0)
    counts = ", ".join(f"{count} {name}" for name, count in plan.counts.items() if count)
    # The counts include components, as Pulumi's do; warren's other outputs leave them out.
    custom = sum(step.custom for step in plan.steps)
    breakdown = (
        f" ({custom} resources, {len(plan.steps) - custom} components)" if plan.steps else ""
    )
    summary = f"{plan.stack}: {counts or 'nothing registered'}{breakdown}"
    remarks = [
        *lost.describe_lost_regions(plan.lost),
        *quotas.describe_quotas(plan.steps),
        *monitoring.describe_series_limits(plan.steps),
    ]
    return "\n".join([*lines, *remarks, *notes, summary])


def _format_reasons(step: Step) -> str:
    return f"  (because of {', '.join(step.reasons[:3])})" if step.op == "replace" else ""


def _format_changes(step: Step, depth: int) -> Sequence[str]:
    pad = " " * (2 * depth + 6)
    lines = [
        f"{pad}{change.path}: {_format_short_value(change.old)} -> {_format_short_value(change.new)}"
        for change in step.changes[:12]
    ]
    more = len(step.changes) - len(lines)
    return [*lines, f"{pad}... and {more} more"] if more > 0 else lines


def _format_short_value(value: object) -> str:
    text = "(none)" if value is None else str(value).replace("\n", "\\n")
    return text if len(text) <= 70 else f"{text[:67]}..."
