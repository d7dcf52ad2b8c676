"""What RabbitMQ would ignore is refused or warned of, and a new limit drops no message unasked."""

import re

import pytest

import warren.components as mq
from tests.releases import COMMITS
from tests.support.outside_links import deploy_by_release
from tests.support.vhost_programs import (
    FORMS,
    LIMITED,
    add_catch_all,
    define_policy,
    write_program,
)
from tests.unit.components.guards.updates import Update, deploy
from warren import testing
from warren.components.settings import parse
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rules.stricter_limits import list_limit_changes
from warren.components.settings.rules.warnings import list_warnings
from warren.components.state.claims import RefusedError
from warren.components.topology import LinkDefinitions, build_definitions

in_both_forms = pytest.mark.parametrize("form", FORMS)

RELEASE = COMMITS["0.11.0"]
"""The last with RabbitMQ's own defaults."""

_ACCEPT = {
    "components": ("clusters=[east],", 'clusters=[east], accept_loss=["messages/shop"],'),
    "stack file": ('"estate",', '"estate", accept_loss=["messages/shop"],'),
}
_APPLICATION = {"role": "application", "permissions": {"shop": {"configure": "^own[.]"}}}


def list_limit_warnings(update):
    return [text for text in update.warnings if "takes effect" in text]


def change_queues(**queues):
    return LIMITED | {"queues": LIMITED["queues"] | queues}


@in_both_forms
def test_an_upgrade_is_refused_if_a_policy_that_was_skipped_would_drop_messages(form):
    program = write_program(form, add_catch_all({"max-age": "7D", "message-ttl": 1000}))
    with pytest.raises(RefusedError, match="message-ttl 1000 takes effect on queue 'parked'"):
        deploy_by_release(RELEASE, program).prepare_next().run(program)


@in_both_forms
def test_the_new_defaults_need_no_acceptance(form):
    program = write_program(form, add_catch_all({"max-length": 5}))
    update = deploy_by_release(RELEASE, program).prepare_next().run(program)
    assert list_limit_warnings(update) == []


DROPPING = {
    "a ttl": (change_queues(parked={"message_ttl": "1s"}), "message-ttl 1000 takes effect on"),
    "drop-head": (
        change_queues(parked={"max_length": 1, "overflow": "drop-head"}),
        "max-length 1 takes effect on queue 'parked'",
    ),
    "a retention": (add_catch_all({"max-age": "7D"}), "max-age 7D takes effect on queue 'log'"),
    "no dead letters": (change_queues(work={}), "dead lettering ends on queue 'work'"),
}


@in_both_forms
def test_an_update_that_drops_waiting_messages_needs_accept_loss(form):
    deployed = deploy(write_program(form, LIMITED))
    for vhost, text in DROPPING.values():
        program = write_program(form, vhost)
        with pytest.raises(RefusedError, match=rf'(?s){text}.*accept_loss=\["messages/shop"\]'):
            deployed.prepare_next().run(program)
    accepted = deployed.prepare_next().run(program.replace(*_ACCEPT[form]))
    assert text in str(accepted.warnings)
    assert "does not need" not in str(accepted.warnings)
    assert "does not need" in str(
        accepted.prepare_next().run(program.replace(*_ACCEPT[form])).warnings
    )


@in_both_forms
def test_a_limit_that_drops_nothing_needs_no_acceptance(form):
    work = {"dead_letter_exchange": "dead", "max_length": 1, "message_ttl": "1s"}
    changed = change_queues(work=work, new={"message_ttl": "1s"}, parked={"max_length": 1})
    update = deploy(write_program(form, LIMITED), write_program(form, changed))
    (warning,) = list_limit_warnings(update)
    assert "on queue 'work'" in warning and "dead-lettered" in warning


def test_a_policy_that_may_drop_from_applications_queues_needs_accept_loss():
    expiring = {"policies": {"ttl": define_policy({"message-ttl": 1000}, "^own[.]")}}
    deploy(write_program("components", {}), write_program("components", expiring))
    first = {"users": {"app": _APPLICATION}}
    with pytest.raises(RefusedError, match="the queues that applications have declared, by 'ttl'"):
        deploy(write_program("components", first), write_program("components", first | expiring))


_CAP = {"cap": define_policy({"max-length": 10**6, "overflow": "drop-head"})}
_DELAY = {"type": "classic", "message_ttl": "1h"}


@pytest.mark.parametrize(
    ("before", "after", "text"),
    [
        ({"policies": {"p": define_policy({"dead-letter-exchange": ""})}}, {}, "lettering ends"),
        (
            {"operator_policies": _CAP},
            {"operator_policies": _CAP, "policies": {"p": define_policy({"max-length": 10})}},
            "max-length 10 takes effect",
        ),
        (
            {"queues": {"delay": _DELAY | {"dead_letter_exchange": ""}}},
            {"queues": {"delay": _DELAY}},
            "dead lettering ends on queue 'delay'",
        ),
    ],
)
def test_a_loss_by_what_is_removed_or_by_an_operator_policy_is_seen(before, after, text):
    topology = Topology.model_validate({"vhosts": {"shop": before}, "users": {}})
    deployed = build_definitions(topology, {}, {}, LinkDefinitions())
    changes = list_limit_changes("shop", Vhost(**after), deployed, has_outside_logins=True)
    assert any(change.is_loss and text in change.text for change in changes)


_WITH_STANDBY = """
ca, dr = mq.CertificateAuthority("ca"), mq.Failover({roles})
east, west = (cluster(name, on(name), authority=ca, failover=dr) for name in ("east", "west"))
mq.VirtualHost("shop", clusters=[east, west], **{vhost!r})
"""


def test_no_new_rule_or_default_stops_or_changes_a_failover():
    vhost = MISROUTED | {"policies": {"all": define_policy({"max-age": "7D", "message-ttl": 1000})}}
    before = _WITH_STANDBY.format(roles='primary="east", standby=["west"], epoch=1', vhost=vhost)
    after = _WITH_STANDBY.format(
        roles='primary="west", standby=["east"], epoch=2, lost=["east"]', vhost=vhost
    )
    deployed = deploy(before.replace(repr(vhost), "{}"))
    with pytest.raises(mq.ArgumentError, match="routing_key"):
        deployed.prepare_next().run(before)
    failover = deployed.prepare_next().run(after)
    assert "The next update will be refused" in str(failover.warnings)
    assert failover.read_document("shop-west")["bindings"] == []


EXPIRING = change_queues(parked={"message_ttl": "1s"}, new={"max_length": 5})


def test_a_failover_that_has_to_apply_definitions_holds_the_limits_that_would_drop():
    first = _WITH_STANDBY.format(roles='primary="east", standby=["west"], epoch=1', vhost=LIMITED)
    deployed = Update(failing=("west-topology",)).run(first)
    roles = 'primary="west", standby=["east"], epoch=2, lost=["east"]'
    failover = deployed.prepare_next().run(_WITH_STANDBY.format(roles=roles, vhost=EXPIRING))
    names = {policy["name"] for policy in failover.read_document("shop-west")["policies"]}
    assert names >= {"warren.queue.new", "warren.queue.work", "warren-default"}
    assert "warren.queue.parked" not in names


def test_a_lost_standby_does_not_turn_the_guard_off():
    roles = 'primary="east", standby=["west"], epoch=1, hold_changes=False'
    deployed = deploy(_WITH_STANDBY.format(roles=roles, vhost=LIMITED))
    with pytest.raises(RefusedError, match="message-ttl 1000"):
        deployed.prepare_next().run(
            _WITH_STANDBY.format(roles=f'{roles}, lost=["west"]', vhost=EXPIRING)
        )


def test_a_catch_all_policy_for_each_queue_type_is_accepted():
    policies = {
        "retries": define_policy({"delivery-limit": 5}, apply_to="quorum_queues"),
        "retention": define_policy({"max-age": "7D"}, apply_to="streams"),
    }
    update = deploy(write_program("components", LIMITED | {"policies": policies}))
    declared = {
        one["name"]: one["definition"] for one in update.read_document("shop-east")["policies"]
    }
    assert declared["warren.queue.work"]["delivery-limit"] == 5
    assert declared["warren.queue.log"] == {"max-age": "7D", "max-length-bytes": 10**6}


MISROUTED = LIMITED | {"bindings": [{"exchange": "dead", "queue": "parked", "routing_key": "eu"}]}


@in_both_forms
def test_what_would_misroute_is_refused_by_its_key(form):
    start = "" if form == "components" else "topology.vhosts.shop."
    with pytest.raises(
        mq.ArgumentError, match=re.escape(f"  {start}bindings[0].routing_key: the fan")
    ):
        deploy(write_program(form, MISROUTED))


@in_both_forms
def test_a_key_without_an_effect_is_deployed_with_a_warning_that_names_it(form):
    lazy = LIMITED | {"policies": {"lazy": define_policy({"queue-mode": "lazy"})}}
    start = "VirtualHost('shop'): " if form == "components" else "topology.vhosts.shop."
    warnings = deploy(write_program(form, lazy)).warnings
    assert f"{start}policies.lazy.definition.queue-mode: " in str(warnings)


_SAFE = {
    "dead-letter-exchange": "dlx",
    "dead-letter-strategy": "at-least-once",
    "overflow": "reject-publish",
}
HARMLESS = {
    "a ceiling": (
        {
            "queues": {"work": {"max_length": 1000000}},
            "operator_policies": {"cap": define_policy({"max-length": 100000})},
        },
        ["'work' gets max-length 100000 from the operator policy 'cap'"],
    ),
    "a fallback": (
        {
            "queues": {"work": {}, "replies": {"type": "classic"}},
            "policies": {
                "quorum": define_policy({"delivery-limit": 5, "max-length": 100000}, priority=1),
                "rest": define_policy({"max-length": 1000}),
            },
        },
        [],
    ),
    "a queue with its own limit": (
        {
            "queues": {"replies": {"type": "classic", "arguments": {"x-max-length": 100}}},
            "policies": {"p": define_policy({"delivery-limit": 5, "max-length": 1000})},
        },
        [],
    ),
    "one queue opts out": (
        {
            "exchanges": {"dlx": {"type": "fanout"}},
            "queues": {"orders": {}, "metrics": {"max_length": 1000, "overflow": "drop-head"}},
            "policies": {"safe": define_policy(_SAFE, apply_to="quorum_queues")},
        },
        ["falls back to at-most-once for 'metrics'"],
    ),
    "an exchange with its own alternate": (
        {
            "exchanges": {"orders": {"alternate_exchange": "lost"}, "lost": {}, "other": {}},
            "policies": {
                "o": define_policy({"max-length": 1000}, "^orders", apply_to="all", priority=1),
                "ae": define_policy({"alternate-exchange": "lost"}, "^o", apply_to="exchanges"),
            },
        },
        [],
    ),
}
"""Vhosts in which RabbitMQ does what their author meant, each with the warnings that are true of it."""


@pytest.mark.parametrize("name", HARMLESS)
def test_a_harmless_vhost_passes_a_users_test_without_a_false_warning(name, caplog):
    vhost, expected = HARMLESS[name]

    def program():
        east = mq.RabbitMQCluster("east", allowed_sources=["10.0.0.0/8"])
        mq.VirtualHost("shop", clusters=[east], **vhost)

    testing.run_program(program)
    warnings = [text for text in caplog.messages if "VirtualHost('shop')" in text]
    assert len(warnings) == len(expected), warnings
    assert all(part in text for part, text in zip(expected, warnings, strict=True)), warnings


_PAIR = """
ca, dr = mq.CertificateAuthority("ca"), mq.Failover(primary="east", standby=["west"], epoch=1)
large = dict(max_message_size=2**27, consumer_timeout=21_600_000)
east = cluster("east", on("east"), authority=ca, failover=dr, configuration=large, plugins=["rabbitmq_mqtt"])
west = cluster("west", on("west"), authority=ca, failover=dr)
"""
_UNEQUAL = (
    "configuration.max_message_size: 16777216 is less than the 134217728 of the primary 'east'",
    "configuration.consumer_timeout: 1800000 is less than the 21600000 of the primary 'east'",
    "plugins: lacks rabbitmq_mqtt of the primary 'east'",
)


def test_components_warn_of_a_standby_that_takes_less():
    warnings = deploy(_PAIR).warnings
    assert [sum(part in text for text in warnings) for part in _UNEQUAL] == [1] * 3, warnings


def test_a_stack_file_warns_of_a_standby_that_takes_less():
    regions = {
        name: {"cloud": "existing", "context": name, "egress": [f"192.0.2.{number}/32"]}
        for number, name in enumerate(("east", "west"), 1)
    }
    large = {"max_message_size": 2**27, "consumer_timeout": 21_600_000}
    regions["east"]["broker"] = {"configuration": large, "plugins": ["rabbitmq_mqtt"]}
    values = {
        "domain": "rabbit.test",
        "regions": regions,
        "broker": {"service": {"allowed_sources": ["203.0.113.0/24"]}},
        "dr": {"primary": "east", "standby": ["west"], "shape": "active-passive"},
        "topology": {"vhosts": {"/": {}}, "users": {}},
    }
    warnings = list_warnings(parse(values))
    assert [sum(part in text for text in warnings) for part in _UNEQUAL] == [1] * 3, warnings
