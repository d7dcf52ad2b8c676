"""`status` while a name that is not UTF-8 makes RabbitMQ's export of definitions fail."""

import shlex

import pytest

from tests.unit.warren.observe.status.regions import estate
from warren.clients.erlang_terms import InvalidText
from warren.clients.rabbitmq import ManagementError
from warren.observe.status.invalid_names import (
    describe_invalid_definitions,
    describe_invalid_names,
    tolerate_invalid_names,
)

__all__ = ["estate"]


def build_state(name):
    return {"invalid_names": [{"kind": "queue", "vhost": "shop", "hex": name.hex()}]}


@pytest.fixture
def failing(estate):
    estate.east.set("/api/definitions", b'{"queues":[')
    return estate


def test_status_names_the_queue_and_still_reports_alarms(estate, monkeypatch):
    monkeypatch.setattr("warren.clients.agent.fetch_state", lambda *_: build_state(b"caf\xe9"))
    estate.east.brokers["rabbitmq-0"].answers["/api/nodes"][0]["mem_alarm"] = True
    east = estate.status().regions["east"]
    alarm, invalid = east.problems
    assert alarm == "rabbit@rabbitmq-0: memory alarm"
    assert invalid.startswith(r'the name of queue "caf\xE9" in vhost shop is not UTF-8')
    assert east.lasting == [invalid]
    assert east.compared


def test_a_failure_that_no_name_explains_is_reported(failing):
    (problem,) = failing.east_found().problems
    assert problem.startswith("cannot query its management API")


def test_only_a_server_error_beside_such_a_name_is_tolerated():
    state = build_state(b"\xe9")
    with tolerate_invalid_names(state):
        raise ManagementError("failed", 500)
    for reported, status in ((state, 401), ({}, 500), (None, 500)):
        with pytest.raises(ManagementError), tolerate_invalid_names(reported):
            raise ManagementError("failed", status)


def test_a_name_stays_text_for_the_terminal_the_shell_and_erlang():
    (text,) = describe_invalid_names(build_state(b"\xe9\x1b'\"\\$"), "kubectl")
    assert text.isprintable()
    _, _, expression = shlex.split(text.partition("kubectl")[2])
    assert r'(<<"shop">>, queue, <<"\xE9\x1B\x27\x22\x5C\x24">>)' in expression


def test_binding_keys_and_nested_arguments_are_named():
    invalid = InvalidText.escape(b"\xe9")
    ends = {"vhost": "shop", "source": "orders", "destination_type": "queue"}
    live = {
        "queues": [{"vhost": "shop", "name": "work", "arguments": {"x": [{invalid: 1}]}}],
        "bindings": [
            ends | {"destination": "work", "routing_key": invalid},
            ends | {"destination": "fine", "routing_key": r"\xE9"},
        ],
    }
    argument, binding = describe_invalid_definitions(live, "kubectl")
    assert argument.startswith('an argument of queue "work" in vhost shop is not UTF-8')
    assert binding.startswith('a binding of queue "work" to exchange "orders" in vhost shop')
