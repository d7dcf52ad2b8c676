"""Two versions held against each other, property by property; `tests/golden/` has what a reviewer is told."""

import json
import re
import typing
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.golden.cases import compare_named_case
from tests.support.registries import register_cloud_temporarily
from tests.unit.components.clouds.made_up.facts import FACTS
from warren.components.settings.models.clouds import registry
from warren.plan.comparison import text as comparison
from warren.plan.comparison.cloud_replacement import cloud_replacement_paths
from warren.plan.comparison.diagram import render_diagram
from warren.plan.comparison.property_diff import diff_properties
from warren.plan.differences import PropertyChange
from warren.plan.sdk.annotations import argument_properties, is_arguments_class, resource_properties
from warren.values import UNKNOWN, mark_secret

NAMED, FORMATTED = {"name": "d"}, "the same content, formatted differently"


@pytest.mark.parametrize("case", ["shorter-certificates", "new-user", "removed-link"])
def test_comparison_shows_no_secret(case: str) -> None:
    found = compare_named_case(case)
    for told in (
        json.dumps(found.to_json()),
        comparison.render_text(found),
        comparison.render_markdown(found),
    ):
        # Neither a stand-in nor the digest that two versions of a secret are compared by.
        assert "Pem of" not in told
        assert "result of" not in told
        assert not re.search(r"[0-9a-f]{64}", told)
        hashes = re.findall(r'"password_hash": "([^"]*)"', told)
        assert set(hashes) <= {"[secret]", ""}  # a link's user has none
    secrets = [x for item in found.differences for x in item.changes if ".crt" in x.path]
    assert all({x.old, x.new} <= {"[secret]", None} for x in secrets)


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (1, 1, []),
        (1, 2, [("a", "change", 1, 2)]),
        (1, True, [("a", "change", 1, True)]),
        ({}, {"b": {"c": 1}}, [("a.b", "add", None, {"c": 1})]),
        ([1, 2, 3], [9, 1, 2, 3], [("a[0]", "add", None, 9)]),
        ([1, 2], [1, 3], [("a[1]", "change", 2, 3)]),
        ([1, 2], [2], [("a[0]", "remove", 1, None)]),
        ([1, 1], [1], [("a[1]", "remove", 1, None)]),
        ([1, 2], [2, 1], [("a", "change", "entries", "the same, in another order or format")]),
        ([{"x": 1}], [{"x": 2}], [("a[0].x", "change", 1, 2)]),
        (
            [{"name": "p", "x": 1}, {"name": "q"}],
            [{"name": "q"}, {"name": "p", "x": 2}],
            [("a[p].x", "change", 1, 2)],
        ),
        (
            [{"metadata": NAMED, "x": 1}],
            [],
            [("a[d]", "remove", {"metadata": NAMED, "x": 1}, None)],
        ),
        ("x = 1\ny = 2\n", "x = 1\ny = 3\n", [("a line[1]", "change", "y = 2", "y = 3")]),
        ("x = 1\n", "x = 1\ny = 3\n", [("a line[1]", "add", None, "y = 3")]),
        ('{"k": [1]}', '{"k": [1, 2]}', [("a.k[1]", "add", None, 2)]),
        ('{"k": 1}', '{"k":1}', [("a", "change", "a document", FORMATTED)]),
        ("{no json", "{none", [("a", "change", "{no json", "{none")]),
        (mark_secret("x"), mark_secret("y"), [("a", "change", "[secret]", "[secret]")]),
        (mark_secret("x"), mark_secret("x"), []),
        ("x", mark_secret("y"), [("a", "change", "[secret]", "[secret]")]),
        (UNKNOWN, 1, [("a", "change", "[unknown until up]", 1)]),
    ],
)
def test_property_diff_lists_changed_paths(old, new, expected):
    found = diff_properties(old, new, "a")
    assert [(x.path, x.kind, x.old, x.new) for x in found] == expected


VALUES = st.recursive(
    st.none() | st.booleans() | st.integers(0, 3) | st.sampled_from(["", "a", "a\nb", '{"a": 1}']),
    lambda inner: (
        st.lists(inner, max_size=3)
        | st.dictionaries(st.sampled_from(["name", "a", "b"]), inner, max_size=3)
    ),
    max_leaves=8,
)


@given(VALUES, VALUES)
def test_property_diff_is_empty_exactly_for_equal_values(old: object, new: object) -> None:
    same = json.dumps(old, sort_keys=True) == json.dumps(new, sort_keys=True)
    assert (diff_properties({"a": old}, {"a": new}) == []) is same


def alternatives(pattern: str) -> list[str]:
    """A rule's pattern as those that it is short for: each must hold for something."""
    found = re.search(r"\(([^()]*\|[^()]*)\)", pattern)
    if found is None:
        return [pattern]
    before, after = pattern[: found.start()], pattern[found.end() :]
    return [each for one in found[1].split("|") for each in alternatives(before + one + after)]


def paths(known, depth=3):
    """Paths of properties as changes name them, three deep."""
    for name, one in known.items():
        yield name
        for arguments in nested(one.hint) if depth > 1 else ():
            yield from (
                f"{name}.{path}" for path in paths(argument_properties(arguments), depth - 1)
            )


def nested(hint):
    if is_arguments_class(hint):
        yield hint
    for part in typing.get_args(hint):
        yield from nested(part)


RULES = {
    type_: patterns
    for cloud in registry.list_clouds()
    for type_, patterns in cloud.replacing.items()
    if not type_.endswith(":")
}


def test_registered_cloud_contributes_its_replacement_rules() -> None:
    paths = ["island", "berths"]
    assert cloud_replacement_paths("made-up:sea:Harbour", paths) == []
    with register_cloud_temporarily(FACTS):
        assert cloud_replacement_paths("made-up:sea:Harbour", paths) == ["island"]


@pytest.mark.parametrize("type_", RULES)
def test_replacement_rules_name_existing_sdk_properties(type_: str) -> None:
    """A rule for a type or property that the SDK has not would never hold."""
    known = resource_properties(type_)
    assert known, type_
    there = [*paths(known)]
    for pattern in RULES[type_]:
        for each in alternatives(pattern):
            assert any(re.fullmatch(each, path) for path in there), f"{type_}: {each} of {pattern}"
            # What is matched is what makes a replacement.
            assert cloud_replacement_paths(
                type_, [path for path in there if re.fullmatch(each, path)]
            )


def test_rule_check_detects_an_unknown_property() -> None:
    """In the test above: a pattern beside good ones, a part of one, and one of Azure's."""
    known = resource_properties("azure-native:network:PublicIPAddress")
    assert known
    there = [*paths(known)]
    for pattern in ("publicIPVersion", "sku\\.(name|level)", "(publicIPPrefix|prefix)"):
        assert not all(
            any(re.fullmatch(each, path) for path in there) for each in alternatives(pattern)
        ), pattern
    assert "sku.name" in there


def test_markdown_details_are_truncated_to_fit_a_comment() -> None:
    found = compare_named_case("new-user")
    item = next(x for x in found.differences if x.changes)
    many = [replace(item, name=f"x{number}") for number in range(500)]
    told = comparison.render_markdown(replace(found, differences=many))
    assert len(told) < 20_000
    assert "more lines: `warren plan --against` shows all of them" in told


def test_config_values_cannot_escape_the_markdown_comment() -> None:
    found = compare_named_case("queue-limit")
    hostile = PropertyChange("a", "change", "x", "```\n</details><img src=x>")
    told = comparison.render_markdown(
        replace(found, differences=[replace(found.differences[0], changes=[hostile])])
    )
    assert told.count("```") % 2 == 0
    assert "'''\\n</details>" in told
    region = replace(found.regions[0], role='a"]:::x')
    assert not any(
        'a"]' in line for line in render_diagram(replace(found, regions=[region], links=[]))
    )
