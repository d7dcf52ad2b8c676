"""The digests by which regions tell which of them has missed an update."""

import copy
from typing import Any

import pytest

from tests.support.dev_values import stack_with_shape
from warren.components.roles.revision import build_region_revision
from warren.components.settings import parse
from warren.components.shared.context import Context

LINK = {"kind": "federation", "from": "primary", "to": "asia", "exchanges": "^orders$"}


def make_stack() -> dict[str, Any]:
    values = stack_with_shape()
    values["regions"]["asia"] = {**values["regions"]["west"], "context": "lab-asia"}
    values["lab"]["regions"] = list(values["regions"])
    values["topology"]["users"] = {"app": {"role": "producer"}}
    values["links"] = [{**LINK, "vhost": "shop"}]
    return copy.deepcopy(values)


def build(values: dict[str, Any], region="west", login="one") -> Any:
    settings = parse(values)
    context = Context("warren", "dev", settings.domain, "rabbitmq")
    passwords = {"app": login, "admin": region, "monitoring": region}
    return build_region_revision(region, context, settings, passwords, {})


def find_shop(values: dict[str, Any]) -> dict[str, Any]:
    return values["topology"]["vhosts"]["shop"]


def test_the_digests_depend_neither_on_the_region_nor_on_the_roles():
    values = make_stack()
    before = build(values, "east")
    values["dr"] |= {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]}
    after = build(values, "west")
    assert (before["digest"], before["regions"]) == (after["digest"], after["regions"])


def test_a_region_that_cannot_be_primary_has_no_revision():
    assert build(make_stack(), "asia") is None


def test_operators_are_local():
    assert build(make_stack())["local"] == {"users": [{"name": "admin"}, {"name": "monitoring"}]}


def test_what_the_plugin_copies_changes_no_regions_local_digest():
    values = make_stack()
    before = build(values)
    find_shop(values)["queues"]["new"] = {"type": "quorum", "message_ttl": "1h"}
    find_shop(values)["bindings"].append({"exchange": "orders", "queue": "new", "routing_key": "a"})
    values["topology"]["vhosts"]["other"] = {}
    after = build(values, login="two")
    assert before["digest"] != after["digest"]
    assert before["regions"] == after["regions"]


@pytest.mark.parametrize(
    "change",
    [
        lambda values: values["links"].clear(),
        lambda values: find_shop(values)["queues"].update(own={"regions": ["west"]}),
        lambda values: find_shop(values)["queues"].update(
            brief={"type": "classic", "auto_delete": True}
        ),
        lambda values: values["topology"]["vhosts"]["private"].update(queues={"jobs": {}}),
        lambda values: find_shop(values).update(convert_classic_queues=False),
    ],
    ids=["a link", "its own queue", "an auto-delete queue", "an excluded vhost", "conversion"],
)
def test_what_the_plugin_cannot_copy_changes_the_local_digest(change):
    values = make_stack()
    values["topology"]["vhosts"]["private"] = {}
    values["dr"]["exclude"] = [{"vhost": "private"}]
    before = build(values)
    change(values)
    assert before["regions"]["west"] != build(values)["regions"]["west"]
