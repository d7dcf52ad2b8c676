"""What RabbitMQ would ignore is refused or warned of, and a limit is announced before it takes effect."""

import pytest

from tests.support.outside_links import deploy_by_release
from tests.support.vhost_programs import (
    FORMS,
    LIMITED,
    SECRETS,
    add_catch_all,
    define_policy,
    write_program,
)
from tests.unit.components.guards.updates import deploy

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
