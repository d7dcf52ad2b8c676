"""Roles and shapes: which regions get replicas, and what is wrong with them in words."""

from __future__ import annotations

from itertools import permutations
from typing import Any

import pytest

from tests.support.dev_values import collect_errors, stack_with_shape
from warren.components.settings import parse
from warren.components.settings.models.dr import list_application_exchanges
from warren.components.settings.models.fence import fenced_regions
from warren.components.settings.models.topology.vhost import Vhost

REGIONS = ("east", "west", "north")


def stack_values(shape: str, *standby: str, **dr: Any) -> dict[str, Any]:
    """Three regions, of which `standby` may be promoted."""
    values = stack_with_shape()
    values["regions"] = {name: {"cloud": "existing", "context": name} for name in REGIONS}
    values["dr"] = {"primary": "east", "standby": list(standby), "shape": shape, **dr}
    return values


def pairs(values: dict[str, Any]) -> set[tuple[str, str]]:
    links = parse(values).links
    found = [(link.from_, link.to) for link in links]
    assert len(found) == len(set(found))
    assert {link.kind for link in links} <= {"replication"}
    return set(found)


def test_primary_and_standby_alone_give_a_replica_and_a_fence() -> None:
    values = stack_with_shape() | {"dr": {"primary": "east", "standby": ["west"]}}
    assert pairs(values) == {("east", "west"), ("west", "east")}
    assert fenced_regions(parse(values).dr) == ("east", "west")
    spelt_out = values["dr"] | {"shape": "active-passive", "replicate": "queues", "fence": True}
    assert parse(values | {"dr": spelt_out}).links == parse(values).links


def test_stack_without_a_standby_has_no_replica_and_no_fence() -> None:
    values = stack_with_shape() | {"dr": {"primary": "east"}}
    assert (pairs(values), fenced_regions(parse(values).dr)) == (set(), ())


def test_standbys_and_the_primary_replicate_each_other() -> None:
    assert pairs(stack_values("active-passive", "west")) == {("east", "west"), ("west", "east")}
    assert pairs(stack_values("active-passive", "west", "north")) == set(permutations(REGIONS, 2))


def test_a_promotion_changes_no_link() -> None:
    """Nothing has to be built on the day."""
    before = stack_values("active-passive", "west")
    after = stack_values("active-passive", "east", primary="west", epoch=2)
    assert {link.name for link in parse(before).links} == {link.name for link in parse(after).links}


def test_active_regions_all_replicate_each_other() -> None:
    assert pairs(stack_values("active-active", "west", "north")) == set(permutations(REGIONS, 2))


def test_shape_none_creates_no_replica() -> None:
    assert pairs(stack_values("none", "west")) == set()


def test_published_exchanges_exclude_internal_and_dead_letter_ones() -> None:
    vhost = Vhost.model_validate(
        {
            "exchanges": {
                "orders.eu": {"alternate_exchange": "lost"},
                "lost": {"type": "fanout"},
                "hidden": {"internal": True},
                "dead": {"type": "fanout"},
                "spare": {},
            },
            "queues": {"a": {"dead_letter_exchange": "dead"}, "b": {}},
            "bindings": [
                {"exchange": "orders.eu", "to_exchange": "hidden"},
                {"exchange": "hidden", "queue": "a"},
                {"exchange": "lost", "queue": "b"},
                {"exchange": "dead", "queue": "b"},
            ],
        }
    )
    assert list_application_exchanges(vhost) == ["lost", "orders.eu"]


@pytest.mark.parametrize(
    ("dr", "told"),
    [
        ({"standby": []}, "dr.shape: active-passive needs a standby"),
        ({"fence": False}, "dr.fence: a standby is always fenced"),
        ({"shape": "none", "fence": True}, "dr.fence: needs a standby with a replica"),
        ({"shape": "none", "replicate": "queues"}, "dr.replicate: needs a standby with a replica"),
        ({"replicate": "exchanges"}, "dr.replicate: standby copies are gone"),
        ({"replicate": "both"}, "dr.replicate: standby copies are gone"),
    ],
)
def test_inconsistent_shape_is_refused(dr: dict[str, Any], told: str) -> None:
    (line,) = collect_errors(
        stack_values("active-passive", "west")
        | {"dr": stack_values("active-passive", "west")["dr"] | dr}
    )
    assert line.startswith(f"warren:{told}")


@pytest.mark.parametrize("standby", [("west", "east"), ("west", "west")])
def test_duplicate_region_is_reported_at_dr_standby(standby: tuple[str, ...]) -> None:
    """And not as a link from a region to itself, which nobody wrote."""
    (line,) = collect_errors(stack_values("active-passive", *standby))
    assert line.startswith("warren:dr.standby[1]: ")


def test_error_in_a_generated_link_is_reported_at_dr_standby() -> None:
    """Not by the number of a link that nobody wrote."""
    names = ("a" * 30, "b" * 30)
    values = stack_values("active-passive")
    values["regions"] = {name: {"cloud": "existing", "context": name} for name in names}
    values["dr"] = {"primary": names[0], "standby": [names[1]], "shape": "active-passive"}
    assert {line.partition(": ")[0] for line in collect_errors(values)} == {"warren:dr.standby"}


def test_a_lost_region_stays_a_standby_with_its_links() -> None:
    before = parse(stack_values("active-passive", "west", "north"))
    after = parse(stack_values("active-passive", "west", "north", lost=["north"]))
    assert (before.dr.lost, after.dr.lost) == ([], ["north"])
    assert after.links == before.links
    assert after.dr.role("north") == "standby"


def test_wrong_role_causes_no_error_of_the_default_shape() -> None:
    dr = {"primary": "east", "standby": ["west"], "epoch": 0}
    (line,) = collect_errors(stack_with_shape() | {"dr": dr})
    assert line.startswith("warren:dr.epoch: ")


@pytest.mark.parametrize(
    "section",
    [
        {"dr": {"primary": "east", "standby": ["west"], "copies": []}},
        {"backup": {"to": {"volume": {"claim": "backups"}}, "exchanges": None}},
        {"monitoring": {"kind": "own", "thresholds": {"mark_age": "5s"}}},
    ],
)
def test_key_of_standby_copies_gets_its_step_and_no_similar_key(section: dict[str, Any]) -> None:
    (line,) = collect_errors(stack_with_shape() | section)
    assert ": standby copies are gone; " in line
