"""Moves members of quorum queues and streams, and takes brokers out of the cluster."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import Literal

from warren.brokers.brokers import Brokers, has_annotation
from warren.brokers.cluster_state import ClusterState, QueueMembership
from warren.brokers.refusal import refuse_if_any
from warren.project.suggestions import suggest_command, suggest_kubectl

FORGOTTEN_ANNOTATION = "warren/forgotten"
"""Annotation of a claim whose broker has left the cluster, and can't join it again with that data."""

SEED = "rabbitmq-0"
"""The broker that the others join. With an empty volume it forms a cluster of its own."""

_BATCH_SIZE = 50
"""The number of membership changes in one command."""

MemberChange = tuple[QueueMembership, str]


def list_missing_members(
    state: ClusterState, onto: Collection[str], size: Callable[[QueueMembership], int]
) -> Iterator[MemberChange]:
    """Yields a new member, on the emptiest broker, for each queue that has fewer than `size` on these."""
    load = Counter(broker for queue in state.replicated_queues for broker in queue.members)
    for queue in state.replicated_queues:
        free = sorted({*onto} - queue.members)
        if free and len(queue.members & {*onto}) < size(queue):
            broker = min(free, key=load.__getitem__)
            load[broker] += 1
            yield queue, broker


def add_queue_members(
    brokers: Brokers, onto: Sequence[str], size: Callable[[QueueMembership], int]
) -> None:
    """Adds members until each queue has `size` of them on these brokers, all in sync."""

    def add_next_members() -> list[str]:
        state = brokers.fetch_cluster_state()
        return list(state.describe_unreliable_brokers(onto)) or _apply_member_changes(
            brokers, onto[0], "add", list(list_missing_members(state, onto, size))
        )

    brokers.wait_while_pending(add_next_members)


def rebalance_leaders(brokers: Brokers) -> None:
    """Spreads the leaders of quorum queues. Streams are left out: a new leader restarts them."""
    if len(ready := brokers.list_ready()) > 1:
        brokers.run_command(ready[0], "rabbitmq-queues", "rebalance", "quorum")


def refuse_minority(
    operation: str, region: str, state: ClusterState, everyone: Collection[str]
) -> None:
    """Refuses a cluster without most of the StatefulSet's brokers: its own quorum proves nothing."""
    inside = sorted(state.members.intersection(everyone))
    if len(inside) * 2 <= len(everyone):
        refuse_if_any(
            operation,
            [
                f"the cluster that answers has only {len(inside)} of the {len(everyone)} brokers "
                f"({', '.join(inside)})"
            ],
            f"With an empty volume {SEED} forms a cluster of its own, and the messages are on the other "
            "brokers' volumes. Get those brokers running; if that was the cause, then run "
            f"`{suggest_command(f'warren forget --region {region} {SEED}')}`.",
        )


def refuse_foreign_volumes(
    operation: str, brokers: Brokers, state: ClusterState, names: Collection[str]
) -> None:
    """Refuses to delete volumes of brokers that this cluster neither has nor has forgotten.

    Empty brokers join an empty seed, so even a majority may have none of the messages. The seed is exempt: no
    cluster forms without it.
    """
    foreign = [
        name
        for name in sorted({*names} - state.members - {SEED})
        if (claim := brokers.cluster.get(brokers.claim_ref(name)))
        and not has_annotation(claim, FORGOTTEN_ANNOTATION)
    ]
    if foreign:
        claims = " ".join(brokers.claim_ref(name).name for name in foreign)
        command = suggest_kubectl(brokers.cluster, brokers.namespace, f"delete pvc {claims}")
        refuse_if_any(
            operation,
            (f"{name} is no member of the cluster that answers" for name in foreign),
            "Its volume may have messages that this cluster lacks. If you are sure that it has none, delete "
            f"it yourself, and then its pod: `{command} --wait=false`.",
        )


def refuse_leaving(
    operation: str, state: ClusterState, staying: Collection[str], *, delete_classic: bool
) -> None:
    """Refuses that all other brokers leave, if that risks a quorum or messages."""
    refuse_if_any(
        operation,
        [*state.describe_missing_quorums(), *state.describe_unreliable_brokers(staying)],
        "To keep a quorum, all brokers that stay must run and be in sync.",
    )
    if not delete_classic:
        refuse_if_any(
            operation,
            (
                f"classic queue {queue} is only on {min(queue.members)}"
                for queue in state.queues
                if queue.type == "classic" and queue.members.isdisjoint(staying)
            ),
            "Classic queues can't move. Consume and delete them, or add --delete-classic-queues to lose "
            "their messages.",
        )


def remove_broker(brokers: Brokers, broker: str, staying: Sequence[str]) -> None:
    """Takes a broker out of its queues, drains and stops it, and has the cluster forget it."""
    state = brokers.fetch_cluster_state()
    if broker in state.members:
        # Of an even number, one is a replacement that an interrupted run has added.
        sizes = {
            (queue.vhost, queue.name): queue.size or (len(queue.members) - 1) | 1
            for queue in state.replicated_queues
            if broker in queue.members
        }
        add_queue_members(brokers, staying, lambda queue: sizes.get((queue.vhost, queue.name), 0))
        if broker in state.running:
            # A consumer gets its deliveries from the member on its own broker. Those that a removed member
            # has not sent fill the consumer's prefetch until its connection ends.
            brokers.report_progress(f"closing the client connections of {broker}")
            brokers.evaluate_script(broker, "clients")
            brokers.evaluate_script(
                broker, "leaders", [brokers.node_name(name) for name in staying]
            )

        def remove_next_members() -> list[str]:
            now = brokers.fetch_cluster_state()
            left = [(queue, broker) for queue in now.replicated_queues if broker in queue.members]
            return list(now.describe_unreliable_brokers(staying)) or _apply_member_changes(
                brokers, staying[0], "remove", left
            )

        brokers.wait_while_pending(remove_next_members)
        if broker in state.running:
            brokers.report_progress(f"draining and stopping {broker}")
            brokers.run_command(broker, "rabbitmq-upgrade", "drain")
            brokers.run_command(broker, "rabbitmqctl", "stop_app")
    # First, or after an interruption the volume would look like that of another cluster.
    if brokers.cluster.get(brokers.claim_ref(broker)):
        brokers.annotate(brokers.claim_ref(broker), FORGOTTEN_ANNOTATION)
    if broker in state.members:
        brokers.run_command(
            staying[0], "rabbitmqctl", "forget_cluster_node", brokers.node_name(broker)
        )


def _apply_member_changes(
    brokers: Brokers, at: str, action: Literal["add", "remove"], changes: Sequence[MemberChange]
) -> list[str]:
    """Makes changes. Returns what is pending: errors, or that the next survey has to show them."""
    errors: list[str] = []
    for begin in range(0, len(changes), _BATCH_SIZE):
        part = [
            [action, queue.type, queue.vhost, queue.name, brokers.node_name(broker)]
            for queue, broker in changes[begin : begin + _BATCH_SIZE]
        ]
        errors += brokers.evaluate_script(at, "members", part)
    verb = "join" if action == "add" else "leave"
    counts = Counter(broker for _, broker in changes)
    return errors or [
        f"{count} queue(s) {verb} {broker}" for broker, count in sorted(counts.items())
    ]
