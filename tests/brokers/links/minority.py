"""The last broker of three, which RabbitMQ lets stop its links."""

from tests.brokers.waiting import wait_for_value

SHOVELS = "rabbit_shovel_dyn_worker_sup_sup"
EXCHANGE_LINKS = "rabbit_federation_exchange_link_sup_sup"
QUEUE_LINKS = "rabbit_federation_queue_link_sup_sup"

_COUNT_CHILDREN = """
length(supervisor:which_children(mirrored_supervisor:child(binary_to_atom(Supervisor), delegate)))
"""


def count_own_links(broker, supervisor=SHOVELS) -> int:
    return broker.evaluate(_COUNT_CHILDREN, Supervisor=supervisor)


def wait_until_links_stop(broker, supervisor=SHOVELS) -> None:
    wait_for_value(lambda: count_own_links(broker, supervisor), 0)
