"""`status` counts what the standby copies have left in a broker, and its commands delete that."""

from pathlib import Path

from tests.brokers.deployed.voters import find_roles
from tests.brokers.waiting import wait_for_value
from warren.observe.status.region_query import query_region

STREAM, LEFTOVERS = "warren.copy.west.orders", "warren.leftovers.orders"


def test_status_counts_the_messages_of_former_copies_and_its_commands_delete_them(voters, outputs):
    primary, _ = find_roles(voters)
    primary.declare(STREAM, queue_type="stream")
    primary.declare(LEFTOVERS, "warren.leftovers.empty")
    primary.publish(STREAM, [b"copied"] * 3)
    primary.publish(LEFTOVERS, [b"quarantined"] * 2)

    def query_status():
        return query_region(primary.name, outputs, Path()).region

    def count_messages():
        return {item.queue: item.messages for item in query_status().former_copies}

    wait_for_value(count_messages, {STREAM: 3, LEFTOVERS: 2})
    for note in query_status().notes:
        if "delete_queue" in note:
            primary.broker.run_commands(note.partition(" -c rabbitmq -- ")[2])
    wait_for_value(count_messages, {})
    primary.broker.run_commands("rabbitmqctl delete_queue warren.leftovers.empty")
