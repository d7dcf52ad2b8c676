"""How what breaks policies is told: what is alike once, and everything counted."""

from __future__ import annotations

from warren.plan.policies import MAX_NAMES, PolicyReport, Violation, format_violations


def violation(name: str, message: str, rule: str = "limits") -> Violation:
    return Violation("mandatory", rule, f"urn:{name}", name, message, "Set it.")


def test_violations_of_one_resource_share_a_line() -> None:
    found = [violation("east", "no limit"), violation("east", "no request")]
    assert format_violations(found) == [
        "mandatory policy limits: east: no limit; no request. Set it."
    ]


def test_same_violation_of_several_resources_shares_a_line() -> None:
    found = [violation("east", "no limit"), violation("west", "no limit")]
    assert format_violations(found) == ["mandatory policy limits: east, west: no limit. Set it."]


def test_different_violations_get_own_lines_and_are_counted() -> None:
    found = [
        violation("east", "no limit"),
        violation("west", "no request"),
        violation("east", "no limit", "argument"),
    ]
    *lines, count = PolicyReport(found, 7).lines
    assert [line.partition(": ")[0] for line in lines] == [
        "mandatory policy limits",
        "mandatory policy limits",
        "mandatory argument",
    ]
    assert count == "policies: 3 mandatory, 0 advisory in 7 resources"


def test_long_resource_list_is_truncated() -> None:
    (line,) = format_violations(
        [violation(f"r{number}", "no limit") for number in range(MAX_NAMES + 2)]
    )
    assert f"r{MAX_NAMES - 1} and 2 more: no limit" in line
