"""The histories draw from all that the running broker offers."""

from collections import defaultdict

import pytest

from tests.brokers.oracle.application import Application
from tests.brokers.oracle.definitions import Definitions
from tests.brokers.oracle.dice import Dice
from tests.brokers.oracle.exports import delete_definitions, export_definitions
from tests.brokers.oracle.history import SOAK_SEEDS, draw_history
from tests.brokers.oracle.messages import MAX_MESSAGE_SIZE
from tests.brokers.oracle.publishers import PUBLISHERS

QUEUE_TYPES = pytest.mark.parametrize(
    ("kind", "prefix"), [("quorum", "queue"), ("stream", "stream")]
)


@pytest.fixture(scope="module")
def step_arguments():
    """Returns the arguments of all histories' steps by action."""
    arguments = defaultdict(list)
    for seed in SOAK_SEEDS:
        for step in draw_history(seed).steps:
            arguments[step.action].append(step.arguments)
    return arguments


def test_a_seed_gives_the_same_history_again():
    assert draw_history(1) == draw_history(1) != draw_history(2)


@QUEUE_TYPES
def test_every_queue_argument_is_drawn(plain, step_arguments, kind, prefix):
    offered = plain.evaluate(f"rabbit_{kind}_queue:capabilities()")["queue_arguments"]
    tables = [
        table for name, table, *_ in step_arguments["declare_queue"] if name.startswith(prefix)
    ]
    assert set().union(*tables) == set(offered)


@QUEUE_TYPES
@pytest.mark.parametrize(
    ("resource", "registry"),
    [("policies", "policy_validator"), ("operator-policies", "operator_policy_validator")],
)
def test_every_policy_key_is_drawn(plain, step_arguments, kind, prefix, resource, registry):
    registered = dict(plain.evaluate(f"rabbit_registry:lookup_all({registry})"))
    unsupported = plain.evaluate(f"rabbit_{kind}_queue:capabilities()")["unsupported_policies"]
    tables = [
        body[0]["definition"]
        for method, path, *body in step_arguments["send_request"]
        if (method, path[0]) == ("PUT", resource) and path[-1].startswith(prefix)
    ]
    assert set().union(*tables) == registered.keys() - unsupported


def test_every_protocol_and_the_extreme_sizes_are_drawn(plain, step_arguments):
    messages = [message for *_, message in step_arguments["publish_message"]]
    assert {message.protocol for message in messages} == {"amqp091", *PUBLISHERS}
    assert {message.size for message in messages} >= {0, MAX_MESSAGE_SIZE}
    limit = plain.evaluate("application:get_env(rabbit, max_message_size, none)")
    assert limit == MAX_MESSAGE_SIZE


def test_every_field_of_an_export_gets_several_values(plain):
    values = defaultdict(set)
    for seed in range(2):
        for kind, item in _export_after_each_change(plain, seed):
            for field, value in (item | item.get("metadata", {})).items():
                values[kind, field].add(repr(value))
    kinds = {kind for kind, items in plain.get("definitions").items() if isinstance(items, list)}
    assert {kind for kind, _ in values} == kinds
    # RabbitMQ refuses transient queues unless they are exclusive, and exports no exclusive ones.
    assert {field for field in values if len(values[field]) == 1} == {("queues", "durable")}


def _export_after_each_change(plain, seed):
    definitions = Definitions(Dice(seed), f"fields-{seed}-")
    application = Application(plain, definitions.vhost)
    try:
        for draw in [definitions.change_vhost] + [definitions.draw_change] * 80:
            for step in draw():
                getattr(application, step.action)(*step.arguments)
            yield from export_definitions(plain, definitions.prefix)
    finally:
        application.drop_connections()
        delete_definitions(plain, definitions.prefix)
