"""Patterns of a stack file: what is taken reads alike to Python and RabbitMQ, and what is not is refused by
its key."""

from __future__ import annotations

import warnings
from typing import Any, get_args

import pytest

from tests.support.dev_values import (
    FEDERATION,
    collect_errors,
    dev,
    dev_with_changes,
)
from warren.components.settings import parse
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.links.registry import list_link_kinds
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.values import Regex

HOSTILE = {
    "huge": ("a{99999999999}", "255"),
    "long count": ("a{0,256}", "255"),
    "deep": ("(?:" * 300 + ")" * 300, "nested groups"),
    "deep, open": ("(?:" * 300, "nested groups"),
    "set in a set": ("[[o]rders]", "brackets"),
    "POSIX": ("[^[:alpha:]]", "brackets"),
    "double sign": ("[a&&b]", "brackets"),
    "written out": ("(([a-z]{255}){255}){255}", "written out"),
    "long": ("(" + "a|" * 20_000 + "a)", "written out"),
    "not a quantifier": ("o{,3}", "brace"),
    "fuzzy": ("(?:orders){e}", "brace"),
    "Python's": (r"\u006frders", "escape"),
    "Python's name": (r"\N{DIGIT ONE}", "escape"),
    "comment": ("(?#[)orders", "group"),
    "verbose": ("(?x) orders # [", "group"),
    "named": ("(?P<o>orders)", "group"),
    "open": ("(orders", "not a valid regular expression"),
    "lone": ("*", "not a valid regular expression"),
}

GOOD = [
    "^orders$",
    "^(orders|orders[.].*)$",
    r"^orders(?!\.old)",
    "[]o]rders|[^]x]rders",
    r"[\[o]rders",
    "(?i)ORDERS",
    "(?:o|x)rders{1,3}",
    r"orders\{?",
    "(?<=o)rders",
    "^[a-z]{1,255}$",
]

VHOST = "topology/vhosts/shop"
PLACES = {
    "links[0].exchanges": lambda pattern: dev_with_changes("links/0/exchanges", pattern),
    "topology.vhosts.shop.policies.p.pattern": lambda pattern: dev_with_changes(
        f"{VHOST}/policies", {"p": {"pattern": pattern, "definition": {"max-length": 1}}}
    ),
    "topology.vhosts.shop.operator_policies.p.pattern": lambda pattern: dev_with_changes(
        f"{VHOST}/operator_policies", {"p": {"pattern": pattern, "definition": {"max-length": 1}}}
    ),
}


@pytest.mark.parametrize(("pattern", "word"), HOSTILE.values(), ids=HOSTILE)
@pytest.mark.parametrize("path", PLACES)
def test_pattern_that_rabbitmq_reads_differently_is_refused(
    path: str, pattern: str, word: str
) -> None:
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        (line,) = collect_errors(PLACES[path](pattern))
    assert line.startswith(f"warren:{path}: ")
    assert word in line
    assert len(line) < 500


@pytest.mark.parametrize("pattern", GOOD)
def test_portable_pattern_is_accepted(pattern: str) -> None:
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        parse(dev_with_changes("links/0/exchanges", pattern), "dev")


SLOW = "^(a|aa)+$"
NAME = "a" * 80 + "b"


def _link(kind: str, key: str = "exchanges") -> dict[str, Any]:
    values = dev()
    values["topology"]["vhosts"]["shop"][key][NAME] = {}
    values["links"] = [{key_: FEDERATION[key_] for key_ in ("from", "to", "vhost")}]
    values["links"][0] |= {"kind": kind, key: SLOW}
    return values


def _policy(kind: str, **more: str) -> dict[str, Any]:
    values = dev()
    vhost = values["topology"]["vhosts"]["shop"]
    vhost["exchanges" if more else "queues"][NAME] = {}
    definition = {"alternate-exchange": "orders"} if more else {"max-length": 1}
    vhost[kind] = {"p": {"pattern": SLOW, "definition": definition, **more}}
    return values


def _permission() -> dict[str, Any]:
    values = dev()
    values["topology"]["vhosts"]["shop"]["queues"][NAME] = {}
    permissions = {"shop": {"read": SLOW}}
    values["topology"]["users"] = {"u": {"role": "application", "permissions": permissions}}
    return values


def _both() -> dict[str, Any]:
    values = _link("federation")
    values["dr"]["primary"] = "moon"
    return values


SLOW_AT = [
    ("links[0].exchanges", _link("federation")),
    ("links[0].queues", _link("queue-federation", "queues")),
    ("topology.vhosts.shop.policies.p.pattern", _policy("policies")),
    ("topology.vhosts.shop.policies.p.pattern", _policy("policies", apply_to="exchanges")),
    ("topology.vhosts.shop.operator_policies.p.pattern", _policy("operator_policies")),
    ("topology.users.u.permissions.shop.read", _permission()),
]


@pytest.mark.parametrize(("path", "values"), SLOW_AT)
def test_slow_pattern_is_refused_at_its_key(path: str, values: dict[str, Any]) -> None:
    (line,) = collect_errors(values)
    assert line.startswith(f"warren:{path}: '{SLOW}' takes more than")
    assert "remove nested repetitions" in line


def test_other_errors_are_reported_beside_a_slow_pattern() -> None:
    told = {line.partition(": ")[0] for line in collect_errors(_both())}
    assert told == {"warren:links[0].exchanges", "warren:dr.primary"}


@pytest.mark.parametrize("kind", [item.model for item in list_link_kinds()])
def test_every_link_kind_lists_its_pattern_keys(kind: type[LinkBase]) -> None:
    """So that a slow one is told by its key, for kinds to come too."""
    (*_, check) = get_args(Regex)
    keys = {
        key
        for key, field in kind.model_fields.items()
        if any(item == check for item in field.metadata)
    }
    assert set(kind.model_construct().names_by_pattern_key(Vhost())) == keys
