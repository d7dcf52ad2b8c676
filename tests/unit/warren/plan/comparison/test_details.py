"""What several regions have in common is told once; nothing is called the same that is not."""

from dataclasses import replace

import pytest

from tests.golden.cases import compare_named_case
from warren.plan.comparison import text as comparison
from warren.plan.comparison.compare import Difference
from warren.plan.differences import PropertyChange

SERVICE = "kubernetes:core/v1:Service"


def one(place: str, *changes: PropertyChange, type_: str = SERVICE, name: str = "x") -> Difference:
    kind = "changed" if changes else "added"
    return Difference(
        kind, f"urn:{place}-{name}", type_, f"{place}-{name}", place, changes, (), False, ()
    )


def changed(path: str, old: object, new: object) -> PropertyChange:
    return PropertyChange(path, "change", old, new)


def of(*differences):
    return replace(compare_named_case("queue-limit"), differences=differences)


def sections(*differences):
    """Sections of details, as text, that tell of the given differences."""
    told = comparison.render_text(of(*differences)).partition("\nLinks\n")[2]
    return told.split("\n\n")[1:]


def test_change_in_one_region_gets_its_own_section() -> None:
    common = [changed("spec.a", 1, 2)]
    alone = one("west", changed("spec.b", 1, 2), name="y")
    folded, rest = sections(one("east", *common), one("west", *common), alone)
    assert folded.startswith("east, west: the same in each ({region}: its name): ~1\n")
    assert rest.startswith("west alone: ~1\n")
    assert "west-y" in rest


@pytest.mark.parametrize(
    ("east", "west"),
    [
        (changed("spec.a", 1, 2), changed("spec.a", 1, 3)),
        (changed("spec.a", 1, 2), changed("spec.a", 0, 2)),
        (changed("spec.a", 1, 2), changed("spec.b", 1, 2)),
        (changed("spec.a", "1", 2), changed("spec.a", 1, 2)),
        (PropertyChange("spec.a", "add", None, 2), changed("spec.a", None, 2)),
        # What is told is cut off at 90 characters: what is behind them counts too.
        (changed("a", "x", "y" * 99 + "1"), changed("a", "x", "y" * 99 + "2")),
        # A name is a word: the region is not in "feast"; and hexadecimal is no digest of ours.
        (changed("a", "x", "feast"), changed("a", "x", "fwest")),
        (changed("a", "x", "0123456789"), changed("a", "x", "0123456780")),
    ],
)
def test_different_changes_are_not_folded_across_regions(
    east: PropertyChange, west: PropertyChange
) -> None:
    told = sections(one("east", east), one("west", west))
    assert [section.partition(":")[0] for section in told] == ["east", "west"]


def test_folding_compares_properties_beyond_the_first_twenty() -> None:
    same = [changed(f"spec.p{number}", 1, 2) for number in range(30)]
    other = [*same[:-1], changed("spec.p29", 1, 3)]
    assert len(sections(one("east", *same), one("west", *other))) == 2
    assert len(sections(one("east", *same), one("west", *same))) == 1


def test_added_resource_names_are_folded_across_regions() -> None:
    (told,) = sections(one("east"), one("west"), one("east", name="y"), one("west", name="y"))
    assert told == (
        "east, west: the same in each ({region}: its name): +2\n"
        f"+ {SERVICE}  {{region}}-x, {{region}}-y"
    )
