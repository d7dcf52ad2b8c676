"""Kinds of links are told apart in one place: a made-up one works without a touch of the program."""

import functools
import json
import re

import pytest

from scripts.schema import build_schema
from tests.support.dev_values import dev
from tests.support.recorder import record
from tests.support.registries import register_link_kind_temporarily
from tests.unit.components.link_definitions.estate import estate
from tests.unit.components.link_definitions.made_up_kind import KIND
from warren.components.link_definitions import assemble, build_link_definitions
from warren.components.link_definitions.contract import LinkPermission
from warren.components.program import build
from warren.components.settings import SettingsError, parse
from warren.components.shared.stack_outputs import parse_link_outputs
from warren.observe.status.links import assess_link


@pytest.fixture(autouse=True)
def example_kind():
    with register_link_kind_temporarily(KIND):
        yield


def both():
    """dev, with a pigeon beside its federation, between the same regions in the same vhost."""
    values = dev()
    values["links"].append({**values["links"][0], "kind": "pigeon", "queue": "orders.work"})
    del values["links"][1]["exchanges"]
    return values


@functools.cache
def documents():
    """The definitions that the whole program makes in both regions."""
    return [*map(record(lambda: build(parse(both()))).definitions, ("east", "west"))]


def test_new_kind_is_validated_and_in_the_schema() -> None:
    assert parse(both()).links[1].kind == "pigeon"
    for key, value, said in (
        ("colour", "grey", r"links\[1\]\.colour: unknown key"),
        ("kind", "owl", r"kind: write one of federation, .*pigeon"),
    ):
        values = both()
        values["links"][1][key] = value
        with pytest.raises(SettingsError, match=said):
            parse(values)
    assert "PigeonLink" in build_schema()["$defs"]


def test_new_kind_adds_definitions_to_both_regions() -> None:
    east, west = documents()
    assert [item["name"] for item in east["queues"]] == ["orders.work", "outbound: pigeon"]
    assert [item["name"] for item in west["queues"]] == ["orders.work", "warren.heartbeats"]
    (shovel,) = [item for item in west["parameters"] if item["component"] == "shovel"]
    assert shovel["name"] == "pigeon of east"
    assert "certfile=/etc/rabbitmq-links/east.west.1.crt" in shovel["value"]["src-uri"]


def test_rights_of_two_kinds_merge_into_one_permission() -> None:
    east, _ = documents()
    (user,) = [item["name"] for item in east["users"] if not item["password_hash"]]
    assert user == "link:east.west:1"
    # RabbitMQ keeps one for a user and vhost: the last would win.
    (rights,) = [item for item in east["permissions"] if item["user"] == user]
    allowed = ["outbound: pigeon", "orders", "federation: orders -> warren-test-west"]
    names = [*allowed, "orders.work", "outbound: pigeons", "xorders"]
    assert [name for name in names if re.search(rights["read"], name)] == allowed
    assert not re.search(rights["configure"], "outbound: pigeon")


def test_new_kind_extends_the_queues_single_policy() -> None:
    for document, limit in zip(documents(), (-1, 7), strict=True):
        matching = [x for x in document["policies"] if re.search(x["pattern"], "orders.work")]
        (own,) = (item["definition"] for item in matching if item["priority"] >= 0)
        assert (own["max-length"], own.get("delivery-limit")) == (1_000_000, limit)


def test_status_judges_a_new_kind_from_its_watch() -> None:
    built = []
    record(lambda: built.extend(build(parse(both())).exports()["links"]))
    assert [link["name"] for link in built] == ["east.west:shop", "east.west:shop:pigeon"]
    spec = parse_link_outputs(json.loads(json.dumps(built[1])), "links[1]")
    waiting = {("east", "shop", "outbound: pigeon"): 3}

    def assess_reports(reports):
        found = assess_link(spec, {("west", "/api/shovels"): reports}, waiting)
        return found.state, found.lag_messages, found.problems

    for state, problems in (("flying", []), ("lost", ["the pigeon: it is lost"])):
        report = {"name": "pigeon of east", "state": state}
        expected = "running" if state == "flying" else "lost"
        assert assess_reports([report, {"name": "another"}]) == (expected, 3, problems)
    assert assess_reports([])[2] == ["0 of 1 pigeons have a link; missing: the pigeon"]
    assert assess_reports(None)[0] == "unknown"


def test_rights_of_one_user_and_vhost_are_merged() -> None:
    rights = [LinkPermission("u", "v", read=["a|b", "c"]), LinkPermission("u", "w", read=["a"])]
    found = assemble.merge_permissions(
        [*rights, LinkPermission("u", "v", configure=["d"], read=["c"])], estate()
    )
    assert found == [
        {"user": "u", "vhost": "v", "configure": "^(d)$", "write": "^$", "read": "^(a|b|c)$"},
        {"user": "u", "vhost": "w", "configure": "^$", "write": "^$", "read": "^(a)$"},
    ]


def test_duplicate_parameter_name_is_refused() -> None:
    links = parse(both()).links
    with pytest.raises(ValueError, match="pigeon of east"):
        build_link_definitions("west", [*links, links[1]], estate())
