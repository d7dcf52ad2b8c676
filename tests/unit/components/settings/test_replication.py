"""`dr.standby`, `dr.exclude` and `dr.ordered`: the links that they make, and what they refuse."""

import pytest

from tests.support.dev_values import FEDERATION, collect_errors, stack_with_shape
from tests.unit.components.settings.replicated import (
    build_replicating_stack,
    read_plugin_configuration,
)
from warren.components.settings import parse
from warren.components.settings.models.dr import list_exclusions
from warren.components.settings.rules.protection import judge_protection
from warren.components.settings.rules.warnings import list_warnings

EVERYTHING = {"configure": ".*", "write": ".*", "read": ".*"}
BACKUP = {"to": {"volume": {"claim": "backups"}}}


def kinds(values):
    return sorted((link.kind, link.from_, link.to) for link in parse(values, "dev").links)


def test_a_stack_without_topology_is_replicated():
    values = {**build_replicating_stack(), "topology": {}}
    assert kinds(values) == [("replication", "east", "west"), ("replication", "west", "east")]
    settings = parse(values, "dev")
    assert list_warnings(settings) == []


@pytest.mark.parametrize(
    ("keys", "pattern"),
    [
        ({}, ".*"),
        ({"queues": "^a"}, "^a"),
        ({"queues": None}, None),
    ],
)
def test_backup_queues_pattern_reaches_the_replication_links(keys, pattern):
    links = parse({**build_replicating_stack(), "backup": BACKUP | keys}, "dev").links
    assert [link.backed_up for link in links] == [pattern, pattern]


def test_an_upstream_that_would_feed_the_standby_too_is_refused():
    values = build_replicating_stack() | {
        "external": {"old": {"uri": "amqps://old.example.com", "user": "u"}}
    }
    shop = values["topology"]["vhosts"]["shop"]
    policy = {
        "pattern": "^orders$",
        "apply_to": "exchanges",
        "definition": {"federation-upstream": "old"},
    }
    shop |= {"upstreams": {"old": {"external": "old"}}, "policies": {"fetch": policy}}
    assert len(kinds(values)) == 2
    shop["upstreams"]["old"]["regions"] = ["east", "west"]
    [line] = collect_errors(values)
    assert "policies.fetch: runs in a standby too" in line
    policy["regions"] = ["east"]
    assert len(kinds(values)) == 2


@pytest.mark.parametrize(
    ("dr", "said"),
    [
        ({"shape": "none", "exclude": [{}]}, "dr.exclude: needs a standby with a replica"),
        ({"shape": "none", "ordered": [{}]}, "dr.ordered: needs a standby with a replica"),
        ({"ordered": [{"queues": "("}]}, "dr.ordered[0].queues"),
        ({"ordered": [{"queues": "^a"}], "exclude": [{}]}, "dr.ordered[0]: has no effect, since"),
    ],
)
def test_settings_that_conflict_with_replication_are_refused(dr, said):
    assert any(said in line for line in collect_errors(build_replicating_stack(**dr)))


def test_a_link_that_fills_a_standbys_queues_needs_its_vhost_excluded():
    [line] = collect_errors({**build_replicating_stack(), "links": [FEDERATION]})
    assert "add {vhost: shop} to dr.exclude" in line
    assert (
        len(kinds({**build_replicating_stack(exclude=[{"vhost": "shop"}]), "links": [FEDERATION]}))
        == 3
    )


def test_link_into_a_standby_names_the_way_without_a_replica():
    dr = {"primary": "east", "standby": ["west"]}
    [line] = collect_errors({**build_replicating_stack(), "dr": dr, "links": [FEDERATION]})
    assert line.endswith("For links alone, without a replica, write dr.shape: none")


def test_replication_link_cannot_be_declared():
    link = {"kind": "replication", "from": "east", "to": "west"}
    assert "links[0].kind" in collect_errors({**stack_with_shape(), "links": [link]})[0]


def test_wildcard_permissions_are_accepted_beside_the_replication():
    users = {"app": {"role": "application", "permissions": {"shop": EVERYTHING}}}
    values = build_replicating_stack()
    values["topology"]["users"] = users
    assert parse(values, "dev").topology.users.keys() == {"app"}


def test_every_quorum_queue_is_protected_and_the_others_are_named():
    values = build_replicating_stack(
        exclude=[{"vhost": "shop", "queues": "^cache"}, {"vhost": "private"}]
    )
    values["topology"]["vhosts"]["shop"]["queues"] |= {
        "unbound": {},
        "expiring": {"arguments": {"x-expires": 60_000}},
        "old": {"type": "classic"},
        "log": {"type": "stream"},
        "cache": {},
        "here": {"regions": ["east"]},
    }
    settings = parse(values, "dev")
    judged = judge_protection(settings.dr, settings.links, settings.topology)
    assert judged.protected == {"shop": ["expiring", "log", "orders.work", "unbound"]}
    assert {gap.cause: gap.queues for gap in judged.gaps} == {
        "classic": ("old",),
        "regional": ("here",),
        "excluded": ("cache",),
    }
    assert len(list_warnings(settings)) == 2
    found = list_exclusions(settings.dr, settings.topology)
    assert (found["private"], len(found["shop"] or ())) == (None, 2)


def test_ordered_queues_reach_the_plugin_only_if_there_are_any():
    shop = [{"vhost": "shop", "queues": pattern} for pattern in ("^a", "^b")]
    configuration = read_plugin_configuration(ordered=[*shop, {"queues": "^c"}, {}])
    assert configuration["ordered"] == {"": None, "/": None, "shop": ["^a", "^b"]}
    assert "ordered" not in read_plugin_configuration()
