"""`exclude`, `ordered` and `synchronous` without a `vhost` select in every vhost."""

import pytest

import warren.components as mq
from tests.support.recorder import record
from tests.unit.components.guards.updates import deploy
from tests.unit.components.settings.replicated import (
    build_replicating_stack,
    read_plugin_configuration,
)
from warren.components.program import build
from warren.components.settings import SettingsError, parse
from warren.components.settings.models.dr import list_exclusions
from warren.components.settings.rules.protection import judge_protection
from warren.components.settings.rules.replication import find_unsafe_exclusions
from warren.components.settings.rules.warnings import list_warnings

ORDERS = {"queues": "^orders"}


def test_plugin_gets_the_patterns_for_all_vhosts_and_for_the_default_vhost():
    """Brokers of 0.11.0 know only the second entry."""
    found = read_plugin_configuration(
        exclude=[{"queues": "^cache"}, {"vhost": "shop", "queues": "^tmp"}],
        ordered=[ORDERS],
        synchronous={"queues": [{}], "without_standby": "refuse"},
    )
    assert found["excluded"] == {"": ["^cache"], "/": ["^cache"], "shop": ["^tmp"]}
    assert found["ordered"] == {"": ["^orders"], "/": ["^orders"]}
    assert found["synchronous"]["queues"] == {"": None, "/": None}


def test_plan_names_the_excluded_queues_of_a_declared_vhost():
    settings = parse(build_replicating_stack(exclude=[ORDERS]), "dev")
    [gap] = judge_protection(settings.dr, settings.links, settings.topology).gaps
    assert (gap.cause, gap.queues) == ("excluded", ("orders.work",))


def test_synchronous_queue_of_another_type_is_named_with_its_vhost():
    values = build_replicating_stack(synchronous={"queues": [{}], "without_standby": "refuse"})
    values["topology"]["vhosts"]["shop"]["queues"]["log"] = {"type": "stream"}
    [warning] = [one for one in list_warnings(parse(values, "dev")) if "dr.synchronous" in one]
    assert "matches shop/log (stream), whose" in warning


@pytest.mark.parametrize(
    "dr",
    [
        {"exclude": [{}]},
        {"exclude": [{"queues": ".*"}]},
        {
            "exclude": [ORDERS],
            "synchronous": {"queues": [ORDERS | {"vhost": "shop"}], "without_standby": "refuse"},
        },
    ],
    ids=["all queues", "every name", "synchronous queues"],
)
def test_exclusion_that_would_end_a_needed_replication_is_refused(dr):
    settings = parse(build_replicating_stack(**dr), "dev")
    with pytest.raises(SettingsError, match=r"dr\.exclude\[0\]: .* such as vhost: /"):
        record(lambda: build(settings))
    with pytest.raises(SettingsError, match=r" exclude\[0\]: .* such as vhost: /"):
        record(lambda: mq.Failover(primary="east", standby=["west"], **dr))


def test_exclusion_that_matches_a_declared_synchronous_queue_is_refused():
    dr = {
        "exclude": [ORDERS],
        "synchronous": {"queues": [{"vhost": "shop"}], "without_standby": "refuse"},
    }
    said = r"exclude\[0\]: .* 'orders.work' of vhost 'shop', .* such as vhost: /"
    with pytest.raises(SettingsError, match=said):
        record(lambda: build(parse(build_replicating_stack(**dr), "dev")))
    program = f"""
ca, dr = mq.CertificateAuthority("ca"), mq.Failover(primary="east", standby=["west"], **{dr!r})
members = [cluster(name, on(name), authority=ca, failover=dr) for name in ("east", "west")]
mq.VirtualHost("shop", clusters=members, queues={{"orders.work": {{}}}}, users={{}})
"""
    with pytest.raises(SettingsError, match=said):
        deploy(program)


@pytest.mark.parametrize("pattern", ["^cache", r"^(?!billing\.)"])
def test_exclusion_that_spares_some_queues_is_accepted(pattern):
    settings = parse(build_replicating_stack(exclude=[{"queues": pattern}]), "dev")
    assert list(find_unsafe_exclusions(settings)) == []


@pytest.mark.parametrize(("entry", "patterns"), [({}, None), ({"queues": ".*"}, [".*"])])
def test_failover_with_an_exclusion_of_everything_keeps_the_replicas_of_other_vhosts(
    entry, patterns
):
    settings = parse(build_replicating_stack(exclude=[entry]), "dev")
    assert list_exclusions(settings.dr, settings.topology) == {"/": patterns}
