"""What RabbitMQ would ignore gets a warning, and a limit is announced before it takes effect."""

import pytest

import warren.components as mq
from tests.support.outside_links import deploy_by_release
from tests.support.vhost_programs import (
    FORMS,
    LIMITED,
    SECRETS,
    add_catch_all,
    define_policy,
    define_ring,
    write_program,
)
from tests.unit.components.guards.updates import deploy
from warren import testing
from warren.components.settings import parse
from warren.components.settings.rules.warnings import list_warnings
from warren.policies import RegisteredResource, find_violations
from warren.values import reveal_secrets

in_both_forms = pytest.mark.parametrize("form", FORMS)

MERGING_RELEASE = "e981d171"
"""The last that merged keys of other queue types into a queue's own policy."""


def list_limit_warnings(update):
    return [text for text in update.warnings if "takes effect" in text]


@in_both_forms
def test_an_upgrade_announces_the_limit_that_a_skipped_policy_had(form):
    program = write_program(form, add_catch_all({"max-age": "7D"}))
    update = deploy_by_release(MERGING_RELEASE, program).prepare_next().run(program)
    (warning,) = list_limit_warnings(update)
    assert "max-length 30 takes effect on queue 'work' in vhost 'shop'" in warning
    assert "dead-lettered at once" in warning
    policies = {one["name"]: one for one in update.read_document(SECRETS[form])["policies"]}
    own = policies["warren.queue.work"]["definition"]
    assert own == {"dead-letter-exchange": "dead", "max-length": 30}
    assert list_limit_warnings(update.prepare_next().run(program)) == []


@in_both_forms
def test_only_a_stricter_limit_of_an_existing_queue_is_announced(form):
    first = write_program(form, LIMITED)
    queues = {"work": {"max_length": 40}, "new": {"max_length": 1}}
    limits = {"old": define_policy({"message-ttl": 1000}, "^parked$")}
    changed = LIMITED | {"queues": LIMITED["queues"] | queues, "operator_policies": limits}
    (warning,) = list_limit_warnings(deploy(first, write_program(form, changed)))
    assert "message-ttl 1000 takes effect on queue 'parked'" in warning
    assert list_limit_warnings(deploy(first)) == []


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


AT_LEAST_ONCE = LIMITED | {
    "policies": {
        "safe": define_policy({"dead-letter-strategy": "at-least-once"}, apply_to="quorum_queues")
    }
}


@in_both_forms
def test_what_rabbitmq_would_ignore_is_deployed_with_a_warning_that_names_its_key(form):
    update = deploy(write_program(form, LIMITED), write_program(form, AT_LEAST_ONCE))
    start = "VirtualHost('shop'): " if form == "components" else "topology.vhosts.shop."
    assert f"{start}policies.safe.definition.dead-letter-strategy: " in str(update.warnings)


@in_both_forms
def test_the_policy_pack_advises_of_what_rabbitmq_would_ignore(form):
    update = deploy(write_program(form, LIMITED), write_program(form, AT_LEAST_ONCE))
    resources = [
        RegisteredResource(one.urn, one.type, one.name, inputs=reveal_secrets(one.inputs))
        for one in update.registered.values()
    ]
    found = find_violations(resources, production=False)
    (violation,) = (item for item in found if item.rule == "declarations-in-effect")
    assert violation.level == "advisory"
    assert "falls back to at-most-once for 'work'" in violation.message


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


@in_both_forms
def test_an_upgrade_runs_the_job_that_mends_a_ring(form):
    program = write_program(form, define_ring(a=8, b=8))
    deployed = deploy_by_release(MERGING_RELEASE, program)
    update = deployed.prepare_next().run(program)
    name = "shop-east" if form == "components" else "east-topology"
    (job,) = (urn for urn in deployed.outputs if urn.endswith(f":Job::{name}"))
    before, after = deployed.outputs[job], reveal_secrets(update.outputs[job])
    assert (before["metadata"], before["spec"]) != (after["metadata"], after["spec"])
