"""Compares the vhosts and roles of the settings with the deployed definitions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.components.guards.losses import Loss
from warren.components.settings import Settings
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links.replication import VHOST, has_replication
from warren.components.shared.argument_names import name_key, name_source
from warren.components.state.fence import read_fence

_Documents = Sequence[Mapping[str, Any]]


def find_removed_vhosts(documents: _Documents, settings: Settings) -> Iterator[Loss]:
    """Yields the vhosts that are deployed, and no longer declared."""
    deployed = {vhost["name"] for document in documents for vhost in document.get("vhosts", ())}
    if any(map(has_replication, documents)) and not settings.dr.replicates_queues:
        yield Loss(
            f"vhost/{VHOST}",
            f"the replication of queues would end ({name_key('warren:dr.standby')}). A failover then "
            "restores nothing from the replicas, which may have the last copy of a lost region's "
            "messages. Applications can declare their converted queues again only after the steps of "
            "docs/stock-rabbitmq.md",
        )
    for name in sorted(deployed - settings.topology.vhosts.keys() - {VHOST}):
        yield Loss(
            f"vhost/{name}",
            f"vhost '{name}' would be removed ({name_key('warren:topology.vhosts')}). Queues with messages "
            "stay, and `warren status` names them",
        )


def read_deployed_role(documents: _Documents) -> tuple[int, str] | None:
    """Returns the highest deployed epoch and its primary; None without fencing, or with active-active."""
    fences = [fence for fence in _list_fences(documents) if "primary" in fence]
    return max(((int(fence["epoch"]), str(fence["primary"])) for fence in fences), default=None)


def read_deployed_epoch(documents: _Documents) -> int | None:
    """Returns the highest deployed epoch, with active-active too; None without fencing."""
    return max(
        (int(fence["epoch"]) for fence in _list_fences(documents) if "epoch" in fence), default=None
    )


def _list_fences(documents: _Documents) -> list[Mapping[str, Any]]:
    return [read_fence(document) for document in documents]


def validate_epoch(deployed: tuple[int, str], dr: Dr) -> Iterator[str]:
    """Yields the error of another primary at the same epoch, which the regions would ignore."""
    epoch, primary = deployed
    if dr.epoch == epoch and dr.primary != primary:
        yield (
            f"{name_key('warren:dr.epoch')}: {primary} was deployed as primary at epoch {epoch}, so "
            f"{dr.primary} would not be promoted; write {epoch + 1}"
        )


def describe_promotion(
    role: tuple[int, str], live_role: tuple[int, str] | None, dr: Dr
) -> Iterator[str]:
    """Yields what a reviewer or an operator has to know about new roles.

    Commands and elections promote without changing the deployed `role`. Only `warren up` knows `live_role`.
    """
    epoch, primary = role
    if dr.epoch < epoch:
        yield (
            f"{name_key('warren:dr.epoch')}: epoch {epoch} is deployed, with {primary} as primary, and "
            f"regions ignore a lower one. This {name_source()} may be older than the last promotion"
        )
    if dr.epoch <= epoch or dr.primary == primary or live_role == (dr.epoch, dr.primary):
        return
    promotion = (
        f"{name_key('warren:dr.primary')}: unless a command or an election has promoted {dr.primary} "
        f"already, or has passed epoch {dr.epoch}, {dr.primary} replaces {primary}"
    )
    if primary in dr.lost:
        yield (
            f"{promotion}, which is lost, and delivers its unacknowledged messages. Those that "
            f"{primary} had not replicated are missing until it is back"
        )
    else:
        yield (
            f"{promotion}, and delivers its unacknowledged messages, besides those in its own queues. "
            f"If {primary} is lost, add it to {name_key('dr.lost')}"
        )
