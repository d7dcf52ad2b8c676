"""Stack files with something altered: as text, and as values."""

from __future__ import annotations

import copy
import re
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, cast

import yaml
from hypothesis import strategies as st

from tests.support.paths import DEV_FILE, PROD_FILE
from warren.components.settings.load import PREFIX, list_top_level_keys

ROOT = Path(__file__).parents[4]
STACKS = [
    DEV_FILE,
    PROD_FILE,
    *sorted(ROOT.glob("examples/*/Pulumi.*.yaml")),
]

ODD = [
    "", "~", "0x10", "010", "1e9", ".inf", "-1", "yes", "2026-01-01", "1:30", "*a", "&a b",
    "!!binary aGk=", "!x y", "[", "{a: b}", "[[]]", "'", "\t", "\x00", "\ud7ff", "é", "<<: 1",
    "99999999999999999999", "10.0.0.0/99", "::/0", "../..", "{{}}", "%s", "a" * 300,
    "\ud800", "a\udfffb",
]  # fmt: skip

ESCAPES = [
    r"\ud800", r"\udfff", r"\ud83d\ude00", r"\0", r"\U0011ffff", r"\Uffffffff", r"\x85",
    r"\e[31m", r"\u202e", r"\N", r"\q", r"\u12", r"\n",
]  # fmt: skip
"""Between double quotes YAML makes a character of each, if it can."""

PATTERNS = st.sampled_from(
    [
        "a{99999999999}", "a{0,300}", "(a{255}){255}", "((a{99}){99}){99}", "{", "a{,3}",
        "(a){e}", "(?:" * 300, "(" * 21 + ")" * 21, "(?:" * 300 + "a" + ")*" * 300,
        "(a|b)" * 200, "a?" * 500, "^(a|aa)+$", "^(a+)+$", "(.*)*b", "(a|a)*c", "((a*)*)*$",
        "(?=(a+)+$)", "(a?){99}a{99}$", "[[o]rders]", "[[:alpha:]]", "[a&&b]", "[a--b]", "[]",
        "[^", "[\\", "[z-a]", r"\p{L}", r"\u0061", "(?x) a # (", "(?#", "(?P<n>a)(?P=n)",
        "(?(1)a|b)", "(?<=a*)b", r"(a)\2", "a++", "(?>a)", "(?R)", "^orders$", "orders", ".*",
        "^$", "(?i)ORDERS", "^(orders|a+b)$", "^[a-z.]{1,255}$", "\x00", "é",
    ]
) | st.text("()[]{}|*+?\\^$.:<=!#&~-,aox019", max_size=20)  # fmt: skip
"""Hostile ones, some that are right, and any that are made of what means something in them."""

NAMES = ["orders", "a" * 80 + "b", "a" * 60, "a.b", "aaab"]
VALUES = st.recursive(
    st.none()
    | st.booleans()
    | st.integers()
    | st.floats()
    | st.text(max_size=20)
    | st.sampled_from(ODD),
    lambda inner: (
        st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=8), inner, max_size=3)
    ),
    max_leaves=6,
)

CLOSE: list[Any] = [
    0, 1, 2, 3, 5, 7, 60, 255, 5671, True, False, "1s", "5m", "24h", "30d", "64Mi", "2Gi",
    "20Gi", "Retain", "Delete", "classic", "quorum", "stream", "topic", "fanout", "direct", "a",
    "b.c", "10.9.0.0/16", "192.0.2.0/24", "^orders$", "east", "one", {}, [],
]  # fmt: skip
"""Values that often fit where they come to stand."""


def own(config: Mapping[str, Any]) -> dict[str, Any]:
    """warren's values by their keys; the others are the providers'."""
    return {
        key.removeprefix(f"{PREFIX}:"): value
        for key, value in config.items()
        if key.startswith(f"{PREFIX}:")
    }


def values_of(file: Path) -> dict[str, Any]:
    """What stands in a stack's file under `warren:`."""
    return own(yaml.safe_load(file.read_text("utf-8"))["config"])


def _deep(levels: int) -> Any:
    found: Any = "x"
    for level in range(levels):
        found = [found] if level % 2 else {"a": found}
    return found


HALVES = st.sampled_from(["\ud800", "a\udfffb", "x\0", "\ud83d\ude00"])
"""Texts that UTF-8 has not, or at which other programs end."""

DEEP = st.integers(30, 1500).map(_deep)
"""Values within one another, as few as may be taken or more than Python calls itself."""


def _nested(levels: int, *, flow: bool) -> str:
    if flow:
        return "{a: [" * levels + "]}" * levels
    return "\n".join(f"{' ' * level}a:" for level in range(2, levels + 2))


@st.composite
def _lines(draw: st.DrawFn, line: str) -> list[str]:
    """A line of a file, hostile: an escape within quotes, a pattern, or what is nested deep."""
    key, _, value = line.partition(": ")
    inner = value.strip("\"' ").replace("\\", "\\\\").replace('"', '\\"')
    at = draw(st.integers(0, len(inner)))
    quoted = f'"{inner[:at]}{draw(st.sampled_from(ESCAPES))}{inner[at:]}"'
    pattern = draw(PATTERNS).replace("\0", "").replace("'", "")
    levels = draw(st.integers(5, 500))
    return draw(
        st.sampled_from(
            [
                [f"{key}: {quoted}"],
                [f"{key[: len(key) - len(key.lstrip())]}{quoted}: 1"],
                [f"{key}: '{pattern}'"],
                [f"{key}: {_nested(levels, flow=True)}"],
                [f"{key}:", _nested(levels, flow=False)],
            ]
        )
    )


@st.composite
def marred_texts(draw: st.DrawFn) -> str:
    """A real stack file with one line made hostile, and right but for it."""
    lines = draw(st.sampled_from(STACKS)).read_text("utf-8").splitlines()
    places = [number for number, line in enumerate(lines) if re.match(r" +[^ #]+: [^{\[]", line)]
    at = draw(st.sampled_from(places))
    lines[at : at + 1] = draw(_lines(lines[at]))
    return "\n".join(lines)


@st.composite
def texts(draw: st.DrawFn) -> str:
    """A real stack file with some lines taken out, doubled, indented, or given another value or key."""
    lines = draw(st.sampled_from(STACKS)).read_text("utf-8").splitlines()
    for _ in range(draw(st.integers(0, 4))):
        at = draw(st.integers(0, len(lines) - 1))
        key, colon, _ = lines[at].partition(": ")
        odd = draw(st.sampled_from(ODD) | st.text(max_size=12))
        lines[at : at + 1] = draw(
            st.sampled_from(
                [
                    [],
                    [lines[at], lines[at]],
                    [f"  {lines[at]}"],
                    [f"{key}{colon or ': '}{odd}"],
                    [f"{key}{odd}: 1"],
                    [odd],
                    draw(_lines(lines[at])),
                ]
            )
        )
        lines = lines or [""]
    return "\n".join(lines)


def places(value: Any, path: tuple[Any, ...] = ()) -> list[tuple[Any, ...]]:
    found = [path] if path else []
    if isinstance(value, dict):
        for key, item in cast("dict[str, Any]", value).items():
            found += places(item, (*path, key))
    elif isinstance(value, list):
        for number, item in enumerate(cast("list[Any]", value)):
            found += places(item, (*path, number))
    return found


@st.composite
def structures(draw: st.DrawFn) -> dict[str, Any]:
    """A real stack's values, some of them replaced, taken out or given a key more."""
    values: Any = copy.deepcopy(values_of(draw(st.sampled_from(STACKS))))
    if draw(st.booleans()):
        values[draw(st.sampled_from(list_top_level_keys()))] = draw(VALUES)
    for _ in range(draw(st.integers(0, 3))):
        if not (found := places(values)):
            break
        *above, last = draw(st.sampled_from(found))
        holder = values
        for part in above:
            holder = holder[part]
        if draw(st.booleans()):
            holder[last] = draw(VALUES | PATTERNS | DEEP)
        elif draw(st.booleans()):
            del holder[last]
        elif isinstance(holder, dict):
            holder[draw(st.text(max_size=8))] = draw(VALUES)
    return values


@st.composite
def marred(draw: st.DrawFn) -> dict[str, Any]:
    """A real stack's values, right but for one text or key that is none, or values nested deep."""
    values: Any = copy.deepcopy(values_of(draw(st.sampled_from(STACKS))))
    *above, last = draw(st.sampled_from(places(values)))
    holder = values
    for part in above:
        holder = holder[part]
    if draw(st.booleans()):
        holder[last] = draw(DEEP)
    elif isinstance(holder[last], str) or draw(st.booleans()):
        holder[last] = draw(HALVES)
    elif isinstance(holder, dict):
        holder[draw(HALVES)] = cast("dict[str, Any]", holder).pop(last)
    return values


@st.composite
def close(draw: st.DrawFn) -> dict[str, Any]:
    """A real stack's values, one to three of them taken out or replaced by what may fit."""
    values: Any = copy.deepcopy(values_of(draw(st.sampled_from(STACKS))))
    for _ in range(draw(st.integers(1, 3))):
        *above, last = draw(st.sampled_from(places(values)))
        holder = values
        for part in above:
            holder = holder[part]
        if draw(st.booleans()):
            holder[last] = copy.deepcopy(draw(st.sampled_from(CLOSE)))
        else:
            del holder[last]
        if not values:
            break
    return values


_ENDS = {"from": "east", "to": "west", "vhost": "shop"}


@st.composite
def patterned(draw: st.DrawFn) -> dict[str, Any]:
    """A real stack's values with a pattern or two, hostile or not, wherever one may stand."""
    values: Any = copy.deepcopy(values_of(STACKS[0]))
    vhost = values["topology"]["vhosts"]["shop"]
    for name in draw(st.sets(st.sampled_from(NAMES), max_size=3)):
        vhost["exchanges"].setdefault(name, {})
        vhost["queues"].setdefault(f"{name}.work", {})
    if draw(st.booleans()):
        values["dr"] = {"primary": values["dr"]["primary"]}
    for kind in draw(st.sets(st.sampled_from(sorted(_PLACED)), min_size=1, max_size=2)):
        pattern = draw(PATTERNS)
        here = values
        *above, last = _PLACED[kind][0]
        for part in above:
            here = here.setdefault(part, {})
        made = _PLACED[kind][1](pattern)
        here[last] = [*here.get(last, []), made] if isinstance(made, dict) else {"p": made[0]}
    return values


_SHOP = ("topology", "vhosts", "shop")
_BOUND = {"definition": {"max-length": 9}}
_PLACED: dict[str, tuple[tuple[str, ...], Callable[[str], dict[str, Any] | list[Any]]]] = {
    "federation": (("links",), lambda text: {"kind": "federation", **_ENDS, "exchanges": text}),
    "queues": (("links",), lambda text: {"kind": "queue-federation", **_ENDS, "queues": text}),
    "policies": ((*_SHOP, "policies"), lambda text: [{"pattern": text, **_BOUND}]),
    "bounds": ((*_SHOP, "operator_policies"), lambda text: [{"pattern": text, **_BOUND}]),
    "users": (
        ("topology", "users"),
        lambda text: [{"role": "application", "permissions": {"shop": {"read": text}}}],
    ),
}
"""Where a pattern may stand: a list's item, or a mapping's only entry."""
