"""The last broker of three, which RabbitMQ lets stop its shovels."""

from tests.brokers.waiting import wait_for_value

_COUNT_SHOVELS = """
length(supervisor:which_children(mirrored_supervisor:child(rabbit_shovel_dyn_worker_sup_sup, delegate)))
"""


def count_own_shovels(broker) -> int:
    return broker.evaluate(_COUNT_SHOVELS)


def wait_until_shovels_stop(broker) -> None:
    wait_for_value(lambda: count_own_shovels(broker), 0)
