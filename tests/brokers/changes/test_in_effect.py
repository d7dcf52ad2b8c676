"""What is declared is in effect: after an update as after a first deployment, and as the model says.

`WARREN_TOPOLOGIES=1000` draws more than 200 pairs.
"""

import os
import re
import shlex
from collections import Counter

import pytest

from tests.brokers.broker import ErlangError
from tests.brokers.changes import behaviour
from tests.brokers.changes.lone_broker import apply_document, render_document
from tests.brokers.changes.topologies import DEAD_LETTER_EXCHANGES, draw_objects, draw_vhost
from tests.brokers.oracle.dice import Dice
from tests.support.vhost_programs import FORMS, LIMITED
from warren.components.settings.models.topology.deployed_policies import compute_queue_settings
from warren.components.settings.models.topology.routing import (
    bindings_from,
    find_alternate_exchange,
)
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rabbitmq.arguments import POLICY_KEYS, QUEUE_TYPES
from warren.components.settings.rabbitmq.document_policies import index_policies
from warren.components.settings.rabbitmq.policy_selection import UNSUPPORTED_KEYS
from warren.components.topology import LinkDefinitions, build_definitions
from warren.components.topology.users import add_builtin_users
from warren.observe.status.drift import find_drift

QUICK_SEEDS = range(5)
SOAK_SEEDS = range(len(QUICK_SEEDS), int(os.environ.get("WARREN_TOPOLOGIES", "200")))

_READ_UNSUPPORTED = """
Module = binary_to_atom(<<"rabbit_", Kind/binary, "_queue">>),
[maps:get(unsupported_policies, Module:capabilities()), warren_topology_layout:unsupported_keys(Kind)]
"""
_SET_SIZE_HINT = (
    "application:set_env(rabbit, cluster_formation, [{target_cluster_size_hint, Members}])"
)


def build_document(**vhosts):
    topology = Topology(vhosts=vhosts, users={})
    users = add_builtin_users(topology.users)
    return build_definitions(topology, users, {name: name for name in users}, LinkDefinitions())


def deploy_vhosts(broker, form, **vhosts):
    """A stack file has one document for all vhosts, and each `VirtualHost` has its own."""
    if form == "stack file":
        apply_document(broker, build_document(**vhosts))
        return
    for name, vhost in vhosts.items():
        owner = {"id": name, "operators": ["admin", "monitoring"]}
        apply_document(broker, build_document(**{name: vhost}) | {"users": [], "owner": owner})


def list_drift(broker, document):
    found = find_drift(document, broker.get("definitions"))
    return [str(one) for one in found if one.kind not in ("users", "global_parameters")]


@pytest.mark.parametrize(
    "seed", [*QUICK_SEEDS, *(pytest.param(seed, marks=pytest.mark.soak) for seed in SOAK_SEEDS)]
)
def test_an_update_ends_as_a_first_deployment_does_and_as_the_model_says(broker, seed):
    dice, form = Dice(seed), FORMS[seed % 2]
    objects = draw_objects(dice)
    before, after = draw_vhost(dice, objects), draw_vhost(dice, objects)
    print(*(one.model_dump_json(exclude_defaults=True) for one in (before, after)), sep="\n")
    deploy_vhosts(broker, form, updated=before)
    behaviour.wait_for_statistics(broker, "updated", before.queues.keys() - after.queues.keys())
    deploy_vhosts(broker, form, updated=after, fresh=after)

    found = behaviour.read_objects(broker, "updated")
    assert found == behaviour.read_objects(broker, "fresh")
    document = build_document(updated=after)
    assert list_drift(broker, document) == []
    policies = index_policies([document])["updated"]
    for queue in document["queues"]:
        name = queue["name"]
        assert found["queues"][name] == policies.compute_definition(after.queues[name].type, name)
        assert policies.compute_settings(queue) == compute_queue_settings(after, name)
    for name, exchange in after.exchanges.items():
        assert found["alternates"][name] == (find_alternate_exchange(after, name) or "undefined")
        routes = behaviour.read_routes(broker, "updated", name, exchange.type)
        assert routes == behaviour.read_routes(broker, "fresh", name, exchange.type)
        if exchange.type == "x-consistent-hash":
            weights = {
                x.queue or x.to_exchange: int(x.routing_key) for x in bindings_from(after, name)
            }
            assert routes == ({1 if weights else 0}, Counter(weights))
    for vhost in ("updated", "fresh"):
        check_queues(broker, vhost, after)


def check_queues(broker, vhost, declared):
    with broker.channel(vhost) as channel:
        channel.confirm_delivery()
        behaviour.observe_dead_letters(broker, vhost, channel)
        for name, queue in declared.queues.items():
            in_effect = compute_queue_settings(declared, name)
            print(vhost, name, in_effect)
            if queue.type != "classic":
                behaviour.check_configuration(broker, vhost, name, queue.type, in_effect)
            if queue.type != "stream":
                behaviour.check_fates(channel, name, queue.type, in_effect)
        for name in DEAD_LETTER_EXCHANGES:
            assert channel.basic_get(f"seen.{name}")[0] is None


@pytest.mark.parametrize("kind", QUEUE_TYPES)
def test_the_model_and_the_job_know_the_keys_for_which_a_broker_skips_a_policy(broker, kind):
    of_broker, of_job = broker.evaluate(_READ_UNSUPPORTED, Kind=kind)
    assert UNSUPPORTED_KEYS[kind] == {*of_broker}
    assert {*of_job} == {*of_broker} & POLICY_KEYS.keys()


@pytest.mark.parametrize(
    ("form", "section"), [("components", "policies"), ("stack file", "operator-policies")]
)
def test_job_and_status_report_a_setting_that_an_undeclared_policy_displaces(broker, form, section):
    document = render_document(form, LIMITED)
    apply_document(broker, document)
    broker.put(
        section, "shop", "by hand", pattern="^work$", priority=200, definition={"max-length": 5}
    )
    (drift,) = list_drift(broker, document)
    assert re.match(
        "queue work in vhost shop: .*max-length 30.* is declared and not in effect", drift
    )
    assert "policy 'by hand'" in drift
    with pytest.raises(ErlangError, match=r"queue work in vhost shop .*max-length") as failure:
        apply_document(broker, document)

    remedy = str(failure.value).partition("delete it (")[2].partition("), and run up")[0]
    assert shlex.split(remedy)[-1] == "by hand"
    broker.broker.run_commands(remedy)
    apply_document(broker, document)
    assert list_drift(broker, document) == []


def test_anybodys_policy_may_take_the_place_of_the_default_policy(broker):
    document = render_document("components", LIMITED)
    apply_document(broker, document)
    broker.put("policies", "shop", "by hand", pattern="^parked$", definition={"delivery-limit": 9})
    apply_document(broker, document)
    assert list_drift(broker, document) == []


def test_job_and_status_report_a_queues_own_policy_that_rabbitmq_skips(broker):
    """Releases up to 0.9.0 wrote such documents."""
    document = render_document("components", LIMITED)
    retention = {"name": "all", "pattern": ".*", "priority": 0, "definition": {"max-age": "7D"}}
    for policy in document["policies"]:
        policy["definition"] |= retention["definition"]
    document["policies"].append(document["policies"][0] | retention)
    with pytest.raises(ErlangError, match=r"queue work in vhost shop .*another queue type"):
        apply_document(broker, document)
    (drift,) = list_drift(broker, document)
    assert drift.endswith("is declared and not in effect, since RabbitMQ applies no policy")


def test_the_job_removes_no_binding_whose_successor_rabbitmq_has_skipped(broker):
    def bind(key):
        binding = {"exchange": "amq.direct", "queue": "work", "routing_key": key}
        return build_document(shop={"queues": {"work": {}}, "bindings": [binding]})

    apply_document(broker, bind("old"))
    broker.evaluate(_SET_SIZE_HINT, Members=3)
    try:
        with pytest.raises(ErlangError, match=r"the binding of work .* was not created"):
            apply_document(broker, bind("new"))
    finally:
        broker.evaluate(_SET_SIZE_HINT, Members=1)
    (kept,) = broker.get("exchanges", "shop", "amq.direct", "bindings", "source")
    assert kept["routing_key"] == "old"
