"""Each imported queue keeps the settings that were in effect on it, or the report names it."""

import pytest

from tests.unit.warren.setup.importing.conversion import converted, parameter
from warren.components.settings.models.topology.deployed_policies import compute_queue_settings

QUEUES = [
    {"name": "cache", "durable": True, "arguments": {}},
    {"name": "ledger", "durable": True, "arguments": {"x-queue-type": "quorum"}},
]
LIMITS = {"message-ttl": 60_000, "max-length": 1000}


def define_policy(definition, apply_to="queues"):
    return {"name": "mirror", "pattern": ".*", "apply-to": apply_to, "definition": definition}


def import_policy(policy, queues=QUEUES, **more):
    settings, report = converted(rabbit_version="3.13.7", queues=queues, policies=[policy], **more)
    vhost = settings.topology.vhosts["/"]
    return {name: compute_queue_settings(vhost, name) for name in vhost.queues}, report


@pytest.mark.parametrize(
    ("policy", "limited", "free"),
    [
        (define_policy(LIMITS | {"ha-mode": "all"}), "cache", "ledger"),
        (define_policy(LIMITS | {"queue-mode": "lazy"}), "cache", "ledger"),
        (define_policy(LIMITS, "classic_queues"), "cache", "ledger"),
        (define_policy(LIMITS | {"delivery-limit": 5}), "ledger", "cache"),
        (define_policy(LIMITS, "quorum_queues"), "ledger", "cache"),
    ],
)
def test_a_queue_gets_no_limit_from_a_policy_that_did_not_apply_to_it(policy, limited, free):
    in_effect, report = import_policy(policy)
    assert in_effect[free] == {"delivery-limit": -1}
    assert LIMITS.items() <= in_effect[limited].items()
    assert "a narrower pattern" in report
    assert "now give it" not in report


def test_a_policy_that_is_skipped_for_a_stream_is_not_refused_after_the_import():
    stream = {"name": "log", "durable": True, "arguments": {"x-queue-type": "stream"}}
    policy = define_policy({"max-length-bytes": 9, "message-ttl": 9})
    in_effect, report = import_policy(policy, [*QUEUES, stream])
    assert in_effect["log"] == {}
    assert "refuses" not in report


def test_the_report_names_a_queue_that_loses_its_operator_policy():
    cap = parameter("operator_policy", "cap", define_policy({"max-length": 5}, "classic_queues"))
    _, report = import_policy(define_policy({"message-ttl": 9}), parameters=[cap])
    assert "queues.cache: its operator policies now give it no max-length" in report


def test_the_report_names_what_up_refuses():
    keys = {"dead-letter-strategy": "at-least-once", "overflow": "drop-head"}
    policy = define_policy({"dead-letter-exchange": "", **keys})
    assert "`up` refuses this until you change it" in import_policy(policy)[1]


def test_a_length_limit_goes_on_dropping_the_oldest_messages():
    in_effect, report = import_policy(define_policy({"max-length": 5}))
    assert {keys["overflow"] for keys in in_effect.values() if "max-length" in keys} == {
        "drop-head"
    }
    assert "overflow drop-head, as before" in report
