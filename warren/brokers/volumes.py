"""Grows the brokers' volumes one by one while they run, and keeps the claim template up to date.

Kubernetes does neither: a StatefulSet's claim template is immutable, and applies only to new claims.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from typing import Any

from warren.brokers import rolling
from warren.brokers.brokers import RERUN_REMEDY, Brokers, has_annotation
from warren.brokers.checkpoints import STATEFUL_SET
from warren.brokers.cluster_state import broker_names, join_first_reasons
from warren.brokers.members import FORGOTTEN_ANNOTATION
from warren.brokers.refusal import refuse_if_any
from warren.clients.kubernetes import ApiError
from warren.clients.stack.region import (
    ACCESS_ERRORS,
    explain_failure,
    make_silent_error,
    open_cluster,
)
from warren.components.settings import Settings
from warren.components.settings.models.region import RegionBase
from warren.components.settings.values import parse_quantity
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.project import Project
from warren.project.stopping import Stop, stop_on_signals
from warren.project.suggestions import suggest_command, suggest_kubectl


def advise_expansion() -> str:
    """Says what to do about volumes that can't grow."""
    return (
        "Set allowVolumeExpansion in the storage class. If it can't expand, raise broker.storage, run "
        f"`{suggest_command('warren up')}`, and replace each broker by "
        f"`{suggest_command('warren forget --region REGION BROKER')}`."
    )


ONLINE_SECONDS = 180
"""After this time a file system that has not grown needs a new mount. A kubelet looks every minute or two."""


def reconcile_volumes(
    project: Project,
    outputs: StackOutputs[str],
    declared: Settings,
    progress: Progress,
    timeout: float,
) -> list[str]:
    """Brings volumes and claim templates to the settings, the primary's last. Returns what has changed.

    Raises:
        WarrenError: A volume did not grow, or a new broker would get that of a forgotten one.
    """
    changed: list[str] = []
    names = declared.regions.keys() & outputs.regions.keys() - {*declared.dr.lost}
    for name in sorted(names, key=lambda name: (name == outputs.primary, name)):
        region = declared.regions[name]
        try:
            cluster = open_cluster(outputs, name, project.directory)
            brokers = Brokers(name, cluster, outputs.namespace, progress, timeout)
            saved = brokers.checkpoints.read(STATEFUL_SET)
            exists = saved or cluster.get(brokers.object_ref("StatefulSet"))
            if not (exists and brokers.has_ca(outputs.ca)):
                continue
        except (WarrenError, *ACCESS_ERRORS):
            continue  # the engine reports it
        try:
            if saved is not None:
                restore_stateful_set(brokers, saved)
            refuse_forgotten(brokers, region.broker.replicas)
            changed += _grow_volumes_or_warn(brokers, region.broker.storage)
            _replace_outdated_stateful_set(brokers, region)
        except ACCESS_ERRORS as error:
            raise make_silent_error(name, explain_failure(error)) from None
    return changed


def list_added_on_forgotten_volumes(brokers: Brokers, count: int) -> list[str]:
    """Brokers that scaling out to `count` would start on the volume of a forgotten one."""
    added = broker_names(count)[brokers.fetch_replica_count() :]
    return [
        name
        for name in added
        if has_annotation(brokers.cluster.get(brokers.claim_ref(name)), FORGOTTEN_ANNOTATION)
    ]


def refuse_forgotten(brokers: Brokers, count: int) -> None:
    """Raises a `WarrenError` if scaling out would start a broker on the volume of a forgotten one."""
    refuse_if_any(
        f"scale {brokers.region} to {count}",
        (
            f"the volume of {name} was kept when it left the cluster"
            for name in list_added_on_forgotten_volumes(brokers, count)
        ),
        "A broker can't join with it: run "
        f"`{suggest_command(f'warren scale --region {brokers.region} {count} --delete-volumes')}`.",
    )


def delete_claims_and_wait(brokers: Brokers, names: Sequence[str]) -> None:
    """Deletes the claims of brokers that were removed."""
    claims = [brokers.claim_ref(name) for name in names]
    for claim in claims:
        brokers.cluster.delete(claim)
    brokers.wait_while_pending(
        lambda: [f"{claim} is being deleted" for claim in claims if brokers.cluster.get(claim)]
    )


def list_brokers_with_smaller_volume(brokers: Brokers, size: str) -> list[str]:
    return [
        name
        for name in broker_names(brokers.fetch_replica_count())
        if (claim := brokers.cluster.get(brokers.claim_ref(name))) and _is_smaller(claim, size)
    ]


def _is_smaller(claim: dict[str, Any], size: str) -> bool:
    return parse_quantity(
        claim["status"].get("capacity", {}).get("storage", size)
    ) < parse_quantity(size)


def _build_size_patch(size: str) -> dict[str, Any]:
    return {"spec": {"resources": {"requests": {"storage": size}}}}


def list_expansion_refusals(brokers: Brokers, size: str) -> Iterator[str]:
    """Why the API server would not let the volumes grow: their class, a quota, or missing rights."""
    for name in list_brokers_with_smaller_volume(brokers, size):
        try:
            brokers.patch(brokers.claim_ref(name), _build_size_patch(size), "?dryRun=All")
        except ApiError as error:
            yield explain_failure(error)
            return


def _grow_volumes_or_warn(brokers: Brokers, size: str) -> Iterator[str]:
    if refused := list(list_expansion_refusals(brokers, size)):
        brokers.report_progress(
            f"warning: broker.storage: volumes stay below {size}: {join_first_reasons(refused)}. "
            f"{advise_expansion()}"
        )
        return
    for name in list_brokers_with_smaller_volume(brokers, size):
        grow_and_remount_volume(brokers, name, size)
        yield f"update {brokers.claim_ref(name)} in {brokers.region}"


def grow_and_remount_volume(brokers: Brokers, name: str, size: str) -> None:
    """Grows one volume, and restarts its broker if the file system needs that."""
    brokers.patch(brokers.claim_ref(name), _build_size_patch(size))
    since, remounted = 0.0, False

    def check_resize() -> list[str]:
        nonlocal since, remounted
        claim = brokers.cluster.request("GET", brokers.claim_ref(name).path())
        if not _is_smaller(claim, size):
            return []
        status = claim["status"]
        if "Infeasible" in status.get("allocatedResourceStatuses", {}).get("storage", ""):
            raise WarrenError(
                f"The storage driver refuses {size} for {name} of {brokers.region} "
                f"({suggest_kubectl(brokers.cluster, brokers.namespace, f'describe pvc data-{name}')}).",
                RERUN_REMEDY,
            )
        if any(item["type"] == "FileSystemResizePending" for item in status.get("conditions", ())):
            since = since or time.monotonic()
            if not remounted and time.monotonic() - since >= ONLINE_SECONDS:
                # Alarms do not count: a full disk may be why it grows.
                if others := {*broker_names(brokers.fetch_replica_count())} - {name}:
                    brokers.wait_while_pending(
                        lambda: brokers.fetch_cluster_state().describe_unreliable_brokers(others)
                    )
                rolling.restart_one_by_one(brokers, [name], force=True)
                remounted = True
        return [f"the volume of {name} grows to {size}"]

    brokers.wait_while_pending(check_resize)


def _replace_outdated_stateful_set(brokers: Brokers, region: RegionBase) -> None:
    live = brokers.fetch_stateful_set()
    spec = live["spec"]["volumeClaimTemplates"][0]["spec"]
    requests = spec["resources"]["requests"]
    size, old_class = region.broker.storage, spec.get("storageClassName")
    # Only regions without a class of warren's name one.
    named = getattr(region, "storage_class", None)
    storage_class = old_class if named is None else named.name
    if storage_class == old_class and parse_quantity(requests["storage"]) == parse_quantity(size):
        return
    requests["storage"] = size
    spec["storageClassName"] = storage_class
    # First, so that the next run creates it if this one is killed after the deletion.
    brokers.checkpoints.write(STATEFUL_SET, live)
    brokers.report_progress("updating the claim template of the StatefulSet; its pods stay")
    stop = Stop()
    with stop_on_signals(stop, brokers.progress):
        brokers.cluster.delete(brokers.object_ref("StatefulSet"), "Orphan")
        restore_stateful_set(brokers, live)
    stop.raise_if_stopped()


def restore_stateful_set(brokers: Brokers, body: dict[str, Any]) -> None:
    """Creates the saved StatefulSet, which adopts the pods, as the RabbitMQ Cluster Operator does."""
    ref, old = brokers.object_ref("StatefulSet"), body["metadata"]

    def describe_deletion_wait() -> list[str]:
        live = brokers.cluster.get(ref)
        return (
            [f"{ref} releases its pods"] if live and "deletionTimestamp" in live["metadata"] else []
        )

    brokers.wait_while_pending(describe_deletion_wait)
    if brokers.cluster.get(ref) is None:
        metadata = {key: old[key] for key in ("name", "labels", "annotations") if key in old}
        brokers.cluster.request("POST", ref.path(with_name=False), body | {"metadata": metadata})
    # The fields belong to the engine again, whose next server-side apply would otherwise conflict.
    brokers.patch(ref, {"metadata": {"managedFields": old["managedFields"]}})
    brokers.checkpoints.delete(STATEFUL_SET)
