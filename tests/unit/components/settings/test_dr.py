"""Ready shapes: which copies they make, never one too many, and what is wrong with them in words."""

from __future__ import annotations

from itertools import permutations
from typing import Any

import pytest

from tests.support.dev_values import collect_errors, stack_with_shape
from warren.components.legacy.copies.link_kind import CopyLink
from warren.components.settings import parse
from warren.components.settings.models.dr import list_application_exchanges
from warren.components.settings.models.topology.vhost import Vhost

REGIONS = ("east", "west", "north")


def stack_values(shape: str, *standby: str, **dr: Any) -> dict[str, Any]:
    """Three regions, of which `standby` may be promoted."""
    values = stack_with_shape()
    values["regions"] = {name: {"cloud": "existing", "context": name} for name in REGIONS}
    values["dr"] = {"primary": "east", "standby": list(standby), "shape": shape, **dr}
    values["dr"]["replicate"] = "exchanges"
    return values


def pairs(values: dict[str, Any]) -> set[tuple[str, str]]:
    links = parse(values).links
    found = [(link.from_, link.to) for link in links]
    assert len(found) == len(set(found))
    assert {link.kind for link in links} <= {"copy"}
    return set(found)


def test_active_passive_creates_a_copy_in_each_direction() -> None:
    links = parse(stack_with_shape(), "dev").links
    assert [link.name for link in links] == ["east.west:shop:copy", "west.east:shop:copy"]
    assert [link.exchanges for link in links if isinstance(link, CopyLink)] == ["^(orders)$"] * 2


def test_passive_regions_and_the_primary_copy_each_other() -> None:
    assert pairs(stack_values("active-passive", "west")) == {("east", "west"), ("west", "east")}
    assert pairs(stack_values("active-passive", "west", "north")) == set(permutations(REGIONS, 2))


def test_a_promotion_changes_no_copy() -> None:
    """Nothing has to be built on the day."""
    before = stack_values("active-passive", "west")
    after = stack_values("active-passive", "east", primary="west", epoch=2)
    assert {link.name for link in parse(before).links} == {link.name for link in parse(after).links}


def test_active_regions_all_copy_each_other() -> None:
    assert pairs(stack_values("active-active")) == set(permutations(REGIONS, 2))


def test_shape_none_creates_no_copies() -> None:
    assert pairs(stack_values("none", "west")) == set()


def test_declared_copy_overrides_the_generated_one() -> None:
    values = stack_values("active-passive", "west")
    own = {"kind": "copy", "from": "east", "to": "west", "vhost": "shop", "exchanges": ".*"}
    values["links"] = [{**own, "max_age": "2h"}, {**own, "kind": "federation"}]
    links = parse(values).links
    assert [link.name for link in links] == [
        "east.west:shop:copy",
        "east.west:shop",
        "west.east:shop:copy",
    ]
    assert links[0].model_dump()["max_age"] == "2h"


def test_vhost_copy_settings_reach_both_links() -> None:
    copies = [{"vhost": "shop", "exchanges": "^ord", "max_age": "72h", "max_backlog": "50M"}]
    links = parse(stack_values("active-passive", "west", copies=copies)).links
    assert len(links) == 2
    for link in links:
        assert isinstance(link, CopyLink)
        assert (link.max_age, link.max_backlog, link.exchanges) == ("72h", "50M", "^(orders)$")


def test_vhosts_that_are_not_named_are_not_copied() -> None:
    values = stack_values("active-passive", "west", copies=[{"vhost": "shop"}])
    values["topology"]["vhosts"]["other"] = values["topology"]["vhosts"]["shop"]
    assert {link.vhost for link in parse(values).links} == {"shop"}
    del values["dr"]["copies"]
    assert {link.vhost for link in parse(values).links} == {"shop", "other"}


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


def test_an_exchange_of_one_region_is_copied_from_there_alone() -> None:
    values = stack_values("active-passive", "west")
    vhost = values["topology"]["vhosts"]["shop"]
    vhost["exchanges"]["local"] = {"regions": ["west"]}
    vhost["bindings"].append({"exchange": "local", "queue": "orders.work", "regions": ["west"]})
    found = {link.pair: link.model_dump()["exchanges"] for link in parse(values).links}
    assert found == {"east.west": "^(orders)$", "west.east": "^(local|orders)$"}


def sharing() -> dict[str, Any]:
    values = stack_values("active-passive", "west")
    vhost = values["topology"]["vhosts"]["shop"]
    vhost["exchanges"]["shared"] = {"type": "x-consistent-hash"}
    vhost["bindings"].append({"exchange": "shared", "queue": "orders.work", "routing_key": "1"})
    return values


def test_shape_with_an_uncopyable_exchange_is_refused() -> None:
    (told,) = collect_errors(sharing())
    assert told.startswith("warren:dr.shape: 'shared' is an exchange of type x-consistent-hash")
    assert told.endswith("or list the exchanges to copy in dr.copies")
    values = sharing()
    values["dr"]["copies"] = [{"vhost": "shop", "exchanges": "^orders$"}]
    assert pairs(values) == {("east", "west"), ("west", "east")}
    values["dr"]["copies"] = [{"vhost": "shop", "exchanges": ".*"}]
    (told,) = collect_errors(values)
    assert told.startswith("warren:dr.copies[0].exchanges: 'shared'")


@pytest.mark.parametrize(
    ("dr", "told"),
    [
        ({"standby": []}, "dr.shape: active-passive needs a standby"),
        ({"shape": "none", "copies": [{"vhost": "shop"}]}, "dr.copies: has no effect"),
        ({"copies": [{"vhost": "chop"}]}, "dr.copies[0].vhost: no vhost 'chop' (declared: shop)"),
        (
            {"copies": [{"vhost": "shop"}, {"vhost": "shop"}]},
            "dr.copies[1].vhost: 'shop' is already in dr.copies[0]",
        ),
        (
            {"copies": [{"vhost": "shop", "exchanges": "^none$"}]},
            "dr.copies[0].exchanges: no exchange of vhost 'shop' is selected",
        ),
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
    """And not as a copy from a region to itself, which nobody wrote."""
    (line,) = collect_errors(stack_values("active-passive", *standby))
    assert line.startswith("warren:dr.standby[1]: ")


def test_error_in_a_generated_link_is_reported_at_dr_shape() -> None:
    """Not by the number of a link that nobody wrote."""
    names = ("a" * 30, "b" * 30)
    values = stack_values("active-passive")
    values["regions"] = {name: {"cloud": "existing", "context": name} for name in names}
    values["dr"] = {"primary": names[0], "standby": [names[1]], "shape": "active-passive"}
    assert {line.partition(": ")[0] for line in collect_errors(values)} == {"warren:dr.shape"}


def test_a_lost_region_stays_a_standby_with_its_copies() -> None:
    before = parse(stack_values("active-passive", "west", "north"))
    after = parse(stack_values("active-passive", "west", "north", lost=["north"]))
    assert (before.dr.lost, after.dr.lost) == ([], ["north"])
    assert after.links == before.links
    assert after.dr.role("north") == "standby"
