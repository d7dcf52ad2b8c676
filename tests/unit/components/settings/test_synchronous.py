"""`dr.synchronous`: what reaches the plugin, what is refused, and what is named in a warning."""

import pytest

from tests.support.dev_values import collect_errors
from tests.support.monitored_estate import CONTEXT
from tests.unit.components.settings.replicated import (
    build_replicating_stack,
    read_plugin_configuration,
)
from warren.components.prometheus.rules import render_rule_groups
from warren.components.prometheus.scope import build_region_scope
from warren.components.settings import parse
from warren.components.settings.rules.warnings import list_warnings

SHOP = {"queues": [{"vhost": "shop"}], "without_standby": "refuse"}


def list_own_warnings(values):
    return [one for one in list_warnings(parse(values, "dev")) if one.startswith("dr.synchronous")]


def test_the_setting_reaches_the_plugin_only_if_it_is_on():
    found = read_plugin_configuration(synchronous=SHOP)["synchronous"]
    assert found == {"queues": {"shop": None}, "without_standby": "refuse", "timeout_ms": 20_000}
    assert "synchronous" not in read_plugin_configuration()


def test_a_lost_region_stays_a_peer_while_the_choice_changes():
    roles = {"primary": "west", "standby": ["east"], "lost": ["east"], "epoch": 2}
    found = read_plugin_configuration(**roles, synchronous=SHOP | {"without_standby": "continue"})
    assert found["peers"]["east"]
    assert found["synchronous"]["without_standby"] == "continue"


@pytest.mark.parametrize(
    ("dr", "text"),
    [
        ({"shape": "none"}, "dr.synchronous: needs a standby with a replica"),
        ({"shape": "active-active", "fence": True}, "write dr.shape: active-passive"),
        ({"standby": []}, "standby"),
        ({"exclude": [{"vhost": "shop"}]}, "dr.synchronous.queues[0]: has no effect, since"),
        ({"synchronous": {"queues": [{}]}}, "without_standby"),
        ({"synchronous": SHOP | {"queues": []}}, "dr.synchronous.queues"),
        ({"synchronous": SHOP | {"queues": [{"queues": "("}]}}, "dr.synchronous.queues[0].queues"),
        ({"synchronous": SHOP | {"timeout": "4s"}}, "timeout: 4s is out of range; write 5s to 5m"),
        ({"synchronous": SHOP | {"timeout": "6m"}}, "timeout: 6m is out of range"),
    ],
)
def test_a_setting_that_cannot_hold_is_refused(dr, text):
    assert text in "\n".join(collect_errors(build_replicating_stack(**{"synchronous": SHOP, **dr})))


def test_a_slow_pattern_is_refused():
    values = build_replicating_stack(
        synchronous=SHOP | {"queues": [{"vhost": "shop", "queues": "^(a|a)+$"}]}
    )
    values["topology"]["vhosts"]["shop"]["queues"]["a" * 60 + "b"] = {}
    assert "dr.synchronous.queues[0].queues: '^(a|a)+$' takes more" in collect_errors(values)[0]


def test_declared_queues_that_cannot_be_synchronous_are_named():
    values = build_replicating_stack(
        synchronous=SHOP, exclude=[{"vhost": "shop", "queues": "^cache"}]
    )
    assert list_own_warnings(values) == []
    queues = {"old": {"type": "classic"}, "log": {"type": "stream"}, "cache": {}}
    values["topology"]["vhosts"]["shop"]["queues"] |= queues
    [warning] = list_own_warnings(values)
    assert "matches old (classic), log (stream), cache (not replicated), whose" in warning


@pytest.mark.parametrize(
    ("change", "text"),
    [
        ({"queues": [{"vhost": "shopp"}]}, "does not declare 'shopp'"),
        ({"without_standby": "continue"}, "can't prove that it had not gone on alone"),
    ],
)
def test_a_setting_that_may_protect_nothing_gets_a_warning(change, text):
    [warning] = list_own_warnings(build_replicating_stack(synchronous=SHOP | change))
    assert text in warning


@pytest.mark.parametrize("synchronous", [SHOP, None])
def test_only_stacks_with_the_setting_get_its_alerts(synchronous):
    scope = build_region_scope(
        "west", CONTEXT, parse(build_replicating_stack(synchronous=synchronous), "dev"), []
    )
    assert ("QueuesNotSynchronous" in str(render_rule_groups(scope))) is bool(synchronous)
