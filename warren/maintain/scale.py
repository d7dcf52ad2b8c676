"""Edits a region's number of brokers or their storage. The update's Jobs move members and grow volumes."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from warren.brokers import members
from warren.brokers.brokers import Brokers, has_annotation
from warren.brokers.cluster_state import ClusterState, broker_names
from warren.brokers.refusal import refuse_if_any
from warren.clients.kubernetes import ApiError
from warren.clients.stack.region import explain_failure
from warren.components.settings import Settings
from warren.components.settings.models.broker.broker import choose_leader_locator
from warren.components.settings.models.topology.topology import has_classic_queues
from warren.components.settings.values import parse_quantity
from warren.errors import WarrenError
from warren.maintain.stack import MaintainedStack, broker_key
from warren.project.procedure import Procedure, Step
from warren.project.stack_edit import Key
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
    values = ", ".join(
        f"{key}: {one}" for key, one in (("replicas", count), ("storage", storage)) if one
    )
    accepted = [f"brokers/{region}"] if delete_classic else []
    deploy = Step(f"{region}: deploy {values}", partial(stack.edit_and_deploy, edits, accepted))
    if count is None:
        procedure.steps.append(deploy)
        return procedure
    state, operation = brokers.wait_for_settled_state(), f"scale {region} to {count}"
    leaving = _check_leaving(operation, brokers, state, count, delete_classic=delete_classic)
    if not delete_volumes:
        _refuse_kept_volumes(operation, brokers, count)
    if brokers.fetch_replica_count() == 1 < count:
        procedure.notes.append(
            "rabbitmq-0 restarts once before its queues have other members: they pause."
        )
    moves = (
        f"move queue members off {', '.join(leaving)}"
        if leaving
        else "grow queues onto new brokers"
    )
    if leaving and declared.autoscaling:
        procedure.steps.append(deploy)
        procedure.add(
            f"{region}: {moves}",
            partial(_remove_autoscaled, brokers, leaving, count, delete_classic=delete_classic),
        )
    else:
        procedure.add(f"{deploy.description}, and {moves}", deploy.action)
    unused = [
        name
        for name in broker_names(_MAX_BROKERS)[count:]
        if brokers.cluster.get(brokers.claim_ref(name))
    ]
    if unused and delete_volumes:
        members.refuse_foreign_volumes(operation, brokers, state, unused)
        procedure.add(
            f"{region}: delete the volumes of {', '.join(unused)}",
            partial(_delete_volumes, brokers, unused),
        )
    elif unused:
        procedure.notes.append(
            f"The volumes of {', '.join(unused)} are kept; --delete-volumes deletes them."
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
    claim, patch = (
        brokers.claim_ref(members.SEED),
        {"spec": {"resources": {"requests": {"storage": storage}}}},
    )
    try:
        if storage != declared:
            brokers.patch(claim, patch, "?dryRun=All")
    except ApiError as error:
        refuse_if_any(
            f"grow the volumes of {brokers.region}",
            [explain_failure(error)] if error.status == 403 else [],
            "Set allowVolumeExpansion in the storage class, or raise the quota. If the class can't expand, "
            f"replace the volumes: `{suggest_command('warren docs maintenance')}`.",
        )


def _check_leaving(
    operation: str, brokers: Brokers, state: ClusterState, count: int, *, delete_classic: bool
) -> list[str]:
    """Returns the brokers that leave. The Job would refuse the same, but only after the file is edited."""
    present, staying = broker_names(brokers.fetch_replica_count()), broker_names(count)
    leaving = sorted((state.members | {*present}) - {*staying}, reverse=True)
    if leaving:
        refuse_if_any(
            operation,
            ["one broker is no quorum"] if count < _MIN_BROKERS else [],
            "Keep 3 or more.",
        )
        members.refuse_leaving(operation, state, staying, delete_classic=delete_classic)
        refuse_if_any(operation, state.describe_alarms())
    else:
        refuse_if_any(operation, state.describe_missing_quorums())
        if count > len(present):  # new brokers would join an empty seed
            members.refuse_minority(operation, brokers.region, state, present)
    return sorted(leaving, key=lambda name: name in state.running)  # first those without a vote


def _refuse_kept_volumes(operation: str, brokers: Brokers, count: int) -> None:
    refuse_if_any(
        operation,
        (
            f"the volume of {name} was kept when it left the cluster"
            for name in broker_names(count)[brokers.fetch_replica_count() :]
            if has_annotation(
                brokers.cluster.get(brokers.claim_ref(name)), members.FORGOTTEN_ANNOTATION
            )
        ),
        "A broker can't join with it: run "
        f"`{suggest_command(f'warren scale --region {brokers.region} {count} --delete-volumes')}`.",
    )


def _remove_autoscaled(
    brokers: Brokers, leaving: Sequence[str], count: int, *, delete_classic: bool
) -> None:
    """Removes brokers that an autoscaler has added. No update does, since the settings allow them."""
    for name in leaving:
        members.remove_broker(brokers, name, broker_names(count), delete_classic=delete_classic)
    brokers.patch(brokers.object_ref("StatefulSet"), {"spec": {"replicas": count}}, "/scale")


def _delete_volumes(brokers: Brokers, names: Sequence[str]) -> None:
    if still := sorted(brokers.fetch_cluster_state().members.intersection(names)):
        raise WarrenError(
            f"{still[0]} of {brokers.region} is still a member of the cluster, so no volume was deleted.",
            f"Run `{suggest_command(f'warren forget --region {brokers.region} {still[0]}')}` first.",
        )
    claims = [brokers.claim_ref(name) for name in names]
    for claim in claims:
        brokers.cluster.delete(claim)
    brokers.wait_while_pending(
        lambda: [f"{claim} is being deleted" for claim in claims if brokers.cluster.get(claim)]
    )
