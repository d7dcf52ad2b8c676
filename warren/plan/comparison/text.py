"""A comparison as plain text, and as Markdown for a pull request.

Both begin with the dangers, followed by notes for the reviewer, regions and links, and the details of each
resource.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.links.registry import find_link_kind
from warren.plan.comparison import violations as policies
from warren.plan.comparison.compare import STACK_WIDE, Comparison, Difference, RegionDiff
from warren.plan.comparison.details import build_sections, format_short_value, name_place
from warren.plan.comparison.diagram import SYMBOLS, format_place_counts, render_diagram
from warren.project.listing import join_first

MAX_NAMES = 6
"""Maximum number of resource names in one line."""

MAX_DETAILS_LENGTH = 12_000
"""Maximum length of the details in Markdown: the workflow allows 20,000 bytes for each plan in the
comment."""

DANGER_HEADING = "This can lose data, stop brokers or clients, or open access"
NO_CHANGES = "No resource changes."


def format_change_counts(comparison: Comparison) -> str:
    counted = Counter(item.kind for item in comparison.differences)
    none = "no resource changes" if comparison.facts else "no change"
    return ", ".join(f"{counted[kind]} {kind}" for kind in SYMBOLS if counted[kind]) or none


def render_text(comparison: Comparison, *, unchanged: bool = False) -> str:
    """Formats a comparison for a terminal; with `unchanged`, it lists unchanged resources too."""
    lines = [
        f"{_title(comparison)}: {format_change_counts(comparison)} (of {comparison.resources} resources)"
    ]
    violation_lines = policies.violations_as_text(comparison.judgement)
    same = _unchanged_lines(comparison) if unchanged else []
    if comparison.is_empty:
        return "\n".join([*lines, NO_CHANGES, *violation_lines, *same])
    dangers, notes = _group_dangers(comparison), _group_notes(comparison)
    if dangers:
        lines += ["", DANGER_HEADING.upper()]
        for subject, sentences in dangers:
            lines += [f"!! {subject}", *(f"     {sentence}" for sentence in sentences)]
    if notes:
        lines += ["", "Notes"]
        lines += [f"   {sentence}{_names_in_parentheses(names)}" for sentence, names in notes]
    lines += violation_lines
    lines += ["", "Regions", *(f"   {line}" for line in _region_lines(comparison))]
    links = _link_lines(comparison)
    if links:
        lines += ["", "Links", *(f"   {line}" for line in links)]
    for section in build_sections(comparison):
        lines += ["", section.title, *section.lines]
    return "\n".join([*lines, *same])


def _unchanged_lines(comparison: Comparison) -> list[str]:
    """Lists the unchanged resources by region and type."""
    lines = ["", f"Unchanged: {len(comparison.same)} resources"]
    for place in dict.fromkeys(item.place for item in comparison.same):
        names: dict[str, list[str]] = {}
        for item in comparison.same:
            if item.place == place:
                names.setdefault(item.type, []).append(item.name)
        lines += [
            f"  {name_place(place)}",
            *(f"    {kind}  {', '.join(x)}" for kind, x in sorted(names.items())),
        ]
    return lines


def render_markdown(comparison: Comparison, *, unchanged: bool = False) -> str:
    """Formats a comparison for a pull request: dangers, a diagram of the changes, and collapsed details."""
    violation_lines = policies.violations_as_markdown(comparison.judgement)
    same: list[str] = []
    if unchanged:
        summary = f"unchanged: {len(comparison.same)} resources"
        same = [
            f"<details><summary>{summary}</summary>",
            "",
            "```text",
            *_unchanged_lines(comparison)[2:],
            "```",
        ]
        same += ["", "</details>", ""]
    lines = [f"### {_title(comparison, '`')}: {format_change_counts(comparison)}", ""]
    if comparison.is_empty:
        return "\n".join(
            [
                *lines,
                f"{NO_CHANGES} ({comparison.resources} resources)",
                "",
                *violation_lines,
                *same,
            ]
        )
    dangers, notes = _group_dangers(comparison), _group_notes(comparison)
    if dangers:
        lines += ["> [!CAUTION]", f"> **{DANGER_HEADING}.**", ">"]
        for subject, sentences in dangers:
            lines += [f"> - {subject}", *(f">   - {sentence}" for sentence in sentences)]
        lines.append("")
    else:
        lines += ["No change is known to lose data, or to stop brokers or clients.", ""]
    lines += violation_lines
    if notes:
        lines += ["**Notes**", ""]
        lines += [f"- {sentence}{_names_in_parentheses(names, '`')}" for sentence, names in notes]
        lines.append("")
    lines += render_diagram(comparison)
    lines += ["| region | cloud, role | resources |", "|---|---|---|"]
    lines += [
        f"| {region.name} | {region.cloud}, {region.role} "
        f"| {_format_region_status(region, format_place_counts(comparison, region.name))} |"
        for region in comparison.regions
    ]
    rest = format_place_counts(comparison, STACK_WIDE)
    lines += [*([f"| *no single one* | CA, users, links, names | {rest} |"] if rest else []), ""]
    links = [line for line in _link_lines(comparison) if not line.startswith("  ")]
    if links:
        lines += ["**Links**", "", "```diff", *links, "```", ""]
    return "\n".join([*lines, *_collapsed_details(comparison), *same])


def _collapsed_details(comparison: Comparison) -> list[str]:
    """Returns the details as collapsed sections, cut off at `MOST_DETAILS` characters."""
    lines: list[str] = []
    room = MAX_DETAILS_LENGTH
    for section in build_sections(comparison):
        # Backticks in a value would end the code block.
        details = [line.replace("```", "'''") for line in section.lines]
        shown: list[str] = []
        for line in details:
            room -= len(line) + 1
            if room < 0:
                break
            shown.append(line)
        if len(shown) < len(details):
            shown.append(
                f"... {len(details) - len(shown)} more lines: `warren plan --against` shows all of "
                "them"
            )
        lines += [f"<details><summary>{section.title}</summary>", "", "```diff", *shown, "```", ""]
        lines += ["</details>", ""]
    return lines


def _title(comparison: Comparison, quote: str = "") -> str:
    base = "nothing (a new stack)" if comparison.new else f"{quote}{comparison.base}{quote}"
    return f"{quote}{comparison.stack}{quote} against {base}"


def _group_dangers(comparison: Comparison) -> list[tuple[str, list[str]]]:
    """Returns the dangers, most severe first. Resources with the same consequences are grouped."""
    dangers = [("the stack", list(comparison.dangers))] if comparison.dangers else []
    dangers += [
        (
            f"removed: region {region.name} ({region.cloud}, {region.role})",
            ["Messages that are only in its queues are lost: drain them first."],
        )
        for region in comparison.regions
        if region.fate == "removed"
    ]
    grouped: dict[tuple[str, tuple[str, ...]], list[Difference]] = {}
    dangerous = [item for item in comparison.differences if item.dangerous]
    for item in sorted(dangerous, key=_danger_rank):
        for sentences in _split_consequences(item, dangerous):
            grouped.setdefault((item.kind, sentences), []).append(item)
    for (kind, sentences), items in grouped.items():
        types = dict.fromkeys(_short_type(item) for item in items)
        named = [
            f"{type_} {_format_names([item.name for item in items if _short_type(item) == type_])}"
            for type_ in types
        ]
        dangers.append((f"{kind}: {'; '.join(named)}", list(sentences)))
    return dangers


def _split_consequences(item: Difference, others: Sequence[Difference]) -> list[tuple[str, ...]]:
    """Splits a resource's consequences by which resources of its type share them, so that none repeats."""
    alike = [other for other in others if (other.kind, other.type) == (item.kind, item.type)]
    parts: dict[tuple[str, ...], list[str]] = {}
    for sentence in item.consequences:
        sharing = tuple(other.urn for other in alike if sentence in other.consequences)
        parts.setdefault(sharing, []).append(sentence)
    return [tuple(sentences) for sentences in parts.values()]


_RANKS = ("StatefulSet", "Namespace", "cluster", "Secret", "StorageClass")
"""Order of the dangers: Kubernetes kinds, and what cloud resources hold."""


def _danger_rank(item: Difference) -> int:
    content = registry.data_holding_types().get(item.type)
    kind = content if content in _RANKS else _short_type(item)
    return _RANKS.index(kind) if kind in _RANKS else len(_RANKS)


def _short_type(item: Difference) -> str:
    return item.type.rpartition(":")[2]


def _group_notes(comparison: Comparison) -> list[tuple[str, list[str]]]:
    """Returns each consequence that is not dangerous once, with the names of its resources."""
    grouped: dict[str, list[str]] = {}
    for item in comparison.differences:
        if not item.dangerous:  # otherwise they are listed with the danger
            for sentence in item.consequences:
                grouped.setdefault(sentence, []).append(item.name)
    facts = [
        (
            f"The stack's {fact.path} changes: {format_short_value(fact.old)} -> "
            f"{format_short_value(fact.new)}.",
            [],
        )
        for fact in comparison.facts
    ]
    stack_notes = [(sentence, []) for sentence in comparison.notes]
    return [*facts, *stack_notes, *_warn_of_region_renames(comparison), *grouped.items()]


def _warn_of_region_renames(comparison: Comparison) -> Iterable[tuple[str, list[str]]]:
    """Warns that removing one region and adding another is not a rename, since messages do not follow."""
    removed = [region for region in comparison.regions if region.fate == "removed"]
    added = [region for region in comparison.regions if region.fate == "added"]
    for region in removed:
        for other in added:
            if (region.cloud, region.role) == (other.cloud, other.role):
                yield (
                    f"A region can't be renamed: '{region.name}' is deleted, and '{other.name}' "
                    "starts empty.",
                    [],
                )


def _names_in_parentheses(names: Sequence[str], quote: str = "") -> str:
    return f" ({_format_names(names, quote)})" if names else ""


def _format_names(names: Sequence[str], quote: str = "") -> str:
    return join_first((f"{quote}{name}{quote}" for name in names), MAX_NAMES)


def _region_lines(comparison: Comparison) -> list[str]:
    width = max((len(region.name) for region in comparison.regions), default=0)
    return [
        f"{region.name:<{width}}  {region.cloud}, {region.role}: "
        f"{_format_region_status(region, format_place_counts(comparison, region.name))}"
        for region in comparison.regions
    ]


def _format_region_status(region: RegionDiff, resource_counts: str) -> str:
    fate = {"added": "new", "removed": "REMOVED", "same": "the same"}.get(region.fate, "")
    changes = [
        f"{x.path} {format_short_value(x.old)} -> {format_short_value(x.new)}"
        for x in region.changes
    ]
    return ", ".join(text for text in (f"{fate} {resource_counts}".strip(), *changes) if text)


def _link_lines(comparison: Comparison) -> list[str]:
    marks = {"added": "+ ", "removed": "- "}
    return [
        f"{marks.get(link.fate, '  ')}{link.kind} {link.source} -> {link.target}, "
        "vhost "
        f"{link.vhost}{f' ({find_link_kind(link.kind).removal_summary})' if link.fate == 'removed' else ''}"
        for link in comparison.links
    ]
