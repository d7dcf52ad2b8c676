"""Adds and removes brokers of a region, with the members of its queues."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from warren.brokers import members, volumes
from warren.brokers.brokers import Brokers
from warren.brokers.checkpoints import SCALE, STATEFUL_SET
from warren.brokers.cluster_state import ClusterState, QueueMembership, broker_names
from warren.brokers.refusal import refuse_if_any
from warren.components.settings import Settings
from warren.components.settings.models.broker.broker import choose_leader_locator
from warren.components.settings.models.topology.topology import has_classic_queues
from warren.components.settings.values import parse_quantity
from warren.errors import WarrenError
from warren.maintain.stack import MaintainedStack, broker_key
from warren.project.procedure import Procedure
from warren.project.stack_edit import Edits, Key
from warren.project.suggestions import suggest_command

_MIN_BROKERS = 3
"""The smallest cluster that keeps a quorum when it loses a broker."""
_MAX_BROKERS = 9


def plan_scaling(
    stack: MaintainedStack,
    region: str,
    count: int | None,
    storage: str | None = None,
    *,
    delete_volumes: bool = False,
    delete_classic: bool = False,
) -> Procedure:
    """Plans the scaling of a region to `count` brokers with volumes of size `storage`; None keeps either.

    `delete_volumes` deletes the volumes of removed brokers, also those of an earlier run.
    `delete_classic` removes brokers although they have classic queues.

    Raises:
        WarrenError: A value is invalid, or a quorum or messages are at risk.
    """
    brokers, procedure = stack.connect_brokers(*stack.select_regions([region])), Procedure()
    if (saved := brokers.checkpoints.read(STATEFUL_SET)) is not None:
        procedure.add(
            f"{region}: finish updating the claim template of the StatefulSet",
            partial(volumes.restore_stateful_set, brokers, saved),
        )
        brokers = replace(brokers, saved_stateful_set=saved)
    declared = stack.read_settings().regions[region].broker
    edits: dict[Key, str | int | None] = {
        broker_key(region, key): value
        for key, value in (("replicas", count), ("storage", storage))
        if value not in (None, getattr(declared, key))
    }
    scaled = stack.read_settings(edits)
    if (
        _leader_locator_of(stack.read_settings(), region)
        != _leader_locator_of(scaled, region)
        == "balanced"
    ):
        procedure.notes.append(
            "Running brokers spread new queues over all brokers only after their next restart: "
            f"`{suggest_command(f'warren restart --region {region}')}`."
        )
    if storage is not None:
        _refuse_size(brokers, declared.storage, storage)
    if count is not None:
        _add_broker_steps(stack, brokers, procedure, count, edits, delete_volumes, delete_classic)
    if storage is not None and (count is None or not edits):
        procedure.add(
            f"{region}: grow the volumes to {storage}, one by one",
            partial(stack.edit_and_deploy, edits),
        )
    return procedure


def _leader_locator_of(settings: Settings, region: str) -> str:
    classic = has_classic_queues(settings.topology, region)
    return choose_leader_locator(settings.regions[region].broker, classic_queues=classic)


def _refuse_size(brokers: Brokers, declared: str, storage: str) -> None:
    if parse_quantity(storage) < parse_quantity(declared):
        raise WarrenError(
            f"--storage: volumes can't shrink to {storage}.", f"Write {declared} or more.", 2
        )
    refuse_if_any(
        f"grow the volumes of {brokers.region}",
        volumes.list_expansion_refusals(brokers, storage),
        volumes.advise_expansion(),
    )


def _add_broker_steps(
    stack: MaintainedStack,
    brokers: Brokers,
    procedure: Procedure,
    count: int,
    edits: Edits,
    delete_volumes: bool,
    delete_classic: bool,
) -> None:
    region, present, state = (
        brokers.region,
        brokers.fetch_replica_count(),
        brokers.wait_for_settled_state(),
    )
    staying, operation = broker_names(count), f"scale {region} to {count}"
    earlier = brokers.checkpoints.read(SCALE) or {}
    unfinished = earlier.get("count") == count
    was_shrinking = unfinished and earlier["shrinks"]
    leaving = sorted((state.members | {*broker_names(present)}) - {*staying}, reverse=True)
    leaving.sort(key=lambda name: name in state.running)  # first those whose vote is missing anyway
    if leaving:
        refuse_if_any(
            operation,
            ["one broker is no quorum"] if count < _MIN_BROKERS else [],
            "Keep 3 or more.",
        )
        members.refuse_leaving(operation, state, staying, delete_classic=delete_classic)
        refuse_if_any(operation, state.describe_alarms())
    else:
        _refuse_growing(operation, brokers, state, count)
    if not delete_volumes:
        volumes.refuse_forgotten(brokers, count)
    elif old := volumes.list_added_on_forgotten_volumes(brokers, count):
        _add_volume_deletion(procedure, brokers, old)
    if present == 1 < count:
        procedure.notes.append(
            "rabbitmq-0 restarts once before its queues have other members: they pause."
        )

    def add_deploy_step() -> None:
        if (
            edits
            or unfinished
            or stack.outputs.regions[region].replicas != count
            or (present != count and not autoscaled)
        ):
            more = "".join(
                f", storage: {size}" for key, size in edits.items() if key[-1] == "storage"
            )
            procedure.add(
                f"{region}: deploy replicas: {count}{more}", partial(stack.edit_and_deploy, edits)
            )

    # The autoscaler would bring back brokers below its old minimum, and `up` leaves their number to it.
    autoscaled = stack.read_settings().regions[region].broker.autoscaling is not None
    if autoscaled:
        add_deploy_step()
    for name in leaving:
        procedure.add(
            f"{region}: move queue members off {name}, then drain and forget it",
            partial(members.remove_broker, brokers, name, staying),
        )
    if not autoscaled:
        add_deploy_step()
    elif present != count:
        procedure.add(
            f"{region}: scale the StatefulSet to {count}",
            partial(
                brokers.patch,
                brokers.object_ref("StatefulSet"),
                {"spec": {"replicas": count}},
                "/scale",
            ),
        )

    def member_count(queue: QueueMembership) -> int:
        return queue.size or count

    lacking = not was_shrinking and (
        unfinished or any(members.list_missing_members(state, staying, member_count))
    )
    if not leaving and (present < count or lacking):
        procedure.add(
            f"{region}: grow quorum queues and streams onto all {count} brokers",
            partial(members.add_queue_members, brokers, staying, member_count),
        )
        procedure.add(
            f"{region}: rebalance queue leaders", partial(members.rebalance_leaders, brokers)
        )
    unused = [
        name
        for name in broker_names(_MAX_BROKERS)[count:]
        if brokers.cluster.get(brokers.claim_ref(name))
    ]
    if unused and delete_volumes:
        members.refuse_foreign_volumes(operation, brokers, state, unused)
        _add_volume_deletion(procedure, brokers, unused)
    elif unused:
        procedure.notes.append(
            f"The volumes of {', '.join(unused)} are kept; --delete-volumes deletes them."
        )
    checkpoint = {"count": count, "shrinks": was_shrinking or bool(leaving)}
    procedure.enclose(
        partial(brokers.checkpoints.write, SCALE, checkpoint),
        partial(brokers.checkpoints.delete, SCALE),
    )


def _refuse_growing(operation: str, brokers: Brokers, state: ClusterState, count: int) -> None:
    refuse_if_any(operation, state.describe_missing_quorums())
    if count > (present := brokers.fetch_replica_count()):  # new brokers would join an empty seed
        members.refuse_minority(operation, brokers.region, state, broker_names(present))


def _add_volume_deletion(procedure: Procedure, brokers: Brokers, names: Sequence[str]) -> None:
    procedure.add(
        f"{brokers.region}: delete the volumes of {', '.join(names)}",
        partial(volumes.delete_claims_and_wait, brokers, names),
    )
