"""Takes brokers out of the cluster, and refuses that before a command changes anything."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from warren.brokers.brokers import Brokers, has_annotation
from warren.brokers.cluster_state import ClusterState
from warren.brokers.refusal import refuse_if_any
from warren.project.suggestions import suggest_command, suggest_kubectl

FORGOTTEN_ANNOTATION = "warren/forgotten"
"""Annotation of a claim whose broker is leaving the cluster, or has left it and can't join with that data."""

SEED = "rabbitmq-0"
"""The broker that the others join. With an empty volume it forms a cluster of its own."""


def rebalance_leaders(brokers: Brokers) -> None:
    """Spreads the leaders of quorum queues. Streams are left out: a new leader restarts them."""
    if len(ready := brokers.list_ready()) > 1:
        brokers.repeat_step(ready[-1], "rebalance_leaders")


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


def remove_broker(
    brokers: Brokers, broker: str, staying: Sequence[str], *, delete_classic: bool
) -> None:
    """Takes a broker out of its queues, drains and stops it, and has the cluster forget it."""
    # First, or after an interruption the volume would look like that of another cluster.
    if brokers.cluster.get(brokers.claim_ref(broker)):
        brokers.annotate(brokers.claim_ref(broker), FORGOTTEN_ANNOTATION)
    brokers.repeat_step(staying[-1], "remove_broker", broker, staying, delete_classic)
