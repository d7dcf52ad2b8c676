"""A remedy names a program's arguments, not a stack file's keys."""

import pytest

from warren.components.shared.argument_names import name_arguments

REMEDY = "Raise warren:dr.epoch and broker.storage in the stack file, then ask amqps://broker.example.com."


@pytest.mark.parametrize(
    ("declared_by", "start"),
    [
        (None, "Raise warren:dr.epoch and broker.storage in the stack file"),
        ("Estate", "Raise dr.epoch and broker.storage in the program"),
        ("RabbitMQCluster", "Raise Failover's epoch and storage in the program"),
    ],
)
def test_keys_become_arguments_and_an_address_stays(declared_by, start):
    assert name_arguments(REMEDY, declared_by) == f"{start}, then ask amqps://broker.example.com."
