"""Replaces broker pods one by one, each only while all others are in sync."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from functools import partial
from typing import Any

from warren.brokers import members
from warren.brokers.brokers import RERUN_REMEDY, Brokers
from warren.brokers.cluster_state import broker_names, join_first_reasons
from warren.errors import WarrenError
from warren.project.suggestions import suggest_kubectl

_FATAL_WAITING_REASONS = (
    "CrashLoopBackOff",
    "CreateContainerConfigError",
    "ErrImageNeverPull",
    "ImagePullBackOff",
    "InvalidImageName",
)


def restart_one_by_one(brokers: Brokers, names: Sequence[str], *, force: bool = False) -> None:
    """Replaces pods, whose preStop hook drains them. With `force`, only their readiness is checked.

    Raises:
        WarrenError: One does not come back, or there is an alarm; the others were not touched.
    """
    everyone = broker_names(brokers.fetch_replica_count())
    if not force and (others := {*everyone} - {*names[:1]}):
        brokers.wait_while_pending(partial(_list_unsettled, brokers, others))
    for name in names:
        brokers.report_progress(f"draining and restarting {name}")
        replace_pod(brokers, name)
        brokers.wait_while_pending(partial(describe_startup_wait, brokers, name))
        if not force:
            brokers.wait_while_pending(partial(_list_unsettled, brokers, everyone))
    if not force:
        members.rebalance_leaders(brokers)


def _list_unsettled(brokers: Brokers, needed: Collection[str]) -> Iterator[str]:
    state = brokers.fetch_cluster_state()
    if state.alarms:
        raise WarrenError(
            f"Stopped in {brokers.region}: {join_first_reasons(state.describe_alarms())}.",
            RERUN_REMEDY,
        )
    return state.describe_unreliable_brokers(needed)


def replace_pod(brokers: Brokers, name: str) -> None:
    """Deletes a pod, and waits until it is gone."""
    ref = brokers.object_ref("Pod", name)
    old = object_uid(brokers.cluster.get(ref))
    brokers.check_lock()
    if brokers.cluster.delete(ref):
        brokers.wait_while_pending(
            lambda: [f"{name} is stopping"] if object_uid(brokers.cluster.get(ref)) == old else []
        )


def object_uid(live: dict[str, Any] | None) -> str:
    """Returns the UID of a Kubernetes object; "" if it does not exist."""
    return live["metadata"]["uid"] if live else ""


def describe_startup_wait(brokers: Brokers, name: str) -> list[str]:
    """Says that a new pod is still starting; the list is empty once it is ready.

    Raises:
        WarrenError: It will not start.
    """
    status = brokers.fetch_pods().get(name, {}).get("status", {})
    for container in (
        *status.get("initContainerStatuses", ()),
        *status.get("containerStatuses", ()),
    ):
        reason = container["state"].get("waiting", {}).get("reason")
        # Not at the first crash: a broker ends if the DNS does not know its new pod yet.
        if reason in _FATAL_WAITING_REASONS and (
            reason != "CrashLoopBackOff" or container["restartCount"] > 1
        ):
            logs = f"logs {name} --container {container['name']}"
            raise WarrenError(
                f"{name} of {brokers.region} does not start: {reason} "
                f"({suggest_kubectl(brokers.cluster, brokers.namespace, logs)}).",
                RERUN_REMEDY,
            )
    return [] if name in brokers.list_ready() else [f"{name} is starting"]
