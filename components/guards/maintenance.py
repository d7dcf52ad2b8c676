"""Decides by the stack's state whether an update has the Jobs that maintain a region's running brokers.

A region gets the Jobs, and their permissions, with the first change that needs them. They stay from then on,
so that the next preview is empty, and the next update runs one again that has failed.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import pulumi

from warren.components.guards.definitions import read_deployed_epoch
from warren.components.rabbitmq.broker.arguments import Maintenance
from warren.components.rabbitmq.broker.names import (
    COOKIE_ANNOTATION,
    SERIES_ANNOTATION,
    STORAGE_ANNOTATION,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.dr import Dr
from warren.components.settings.values import parse_quantity
from warren.components.shared.context import Context
from warren.components.state.deployed import (
    read_broker_part,
    read_region_documents,
)
from warren.components.state.resources import (
    AUTOSCALER,
    JOB,
    PASSWORD,
    STATEFUL_SET,
    read_property,
)


def plan_maintenance(
    region: str, context: Context, dr: Dr, settings: Broker, storage_class: pulumi.Input[str] | None
) -> tuple[Maintenance, Broker]:
    """Returns what to do, and the settings to deploy. A failover keeps those whose change takes time."""
    name = context.resource_name(region)
    jobs = [read_broker_part(JOB, f"{name}-{phase}") for phase in ("prepare", "grow")]
    brokers = _DeployedBrokers(name, read_broker_part(STATEFUL_SET, name))
    if region in dr.lost or "spec" not in brokers.stateful_set:
        return "jobs" if any(jobs) else "none", settings
    is_unfinished = any(jobs) and not all(read_property(job, "status", "succeeded") for job in jobs)
    is_due = is_unfinished or brokers.differs_from(settings, storage_class)
    if is_due and _is_failover(region, context, dr):
        pulumi.log.warn(
            f"{name}: a failover waits for no maintenance, so the brokers keep their number, volumes, "
            "cookie and series. Run the update once more afterwards"
        )
        return "postponed", brokers.hold_settings(settings)
    if is_due or any(jobs):
        return "jobs", settings
    if isinstance(storage_class, pulumi.Output):
        pulumi.Output.from_input(storage_class).apply(brokers.warn_of_other_class)
    return "none", settings


def _is_failover(region: str, context: Context, dr: Dr) -> bool:
    epoch = read_deployed_epoch(read_region_documents([context.cluster_name(region)]))
    return bool(dr.lost) and epoch is not None and dr.epoch > epoch


@dataclass(frozen=True)
class _DeployedBrokers:
    name: str
    stateful_set: Mapping[str, Any]

    def differs_from(self, settings: Broker, storage_class: pulumi.Input[str] | None) -> bool:
        count, cookie = self._read_spec("replicas"), self._read_annotation(COOKIE_ANNOTATION)
        scaler = read_property(read_broker_part(AUTOSCALER, self.name), "spec")
        least, most = (
            read_property(scaler, key) or count for key in ("minReplicas", "maxReplicas")
        )
        # The update that adds the annotation is the first that looks after members and claims.
        # With OnDelete, a pod may have no way to the Kubernetes API, so only a change asks for one.
        may_lack_members = not cookie and count > 1 and settings.update_strategy != "OnDelete"
        size = (
            self._read_storage() if cookie else self._read_claim("resources", "requests", "storage")
        )
        # A class that was never declared is from a caller's transformation, and stays.
        was_declared = ", class " in self._read_annotation(STORAGE_ANNOTATION)
        is_class_known = isinstance(storage_class, str) or (storage_class is None and was_declared)
        return any(
            (
                may_lack_members,
                least < settings.replicas,
                most > settings.max_replicas,
                parse_quantity(size) != parse_quantity(settings.storage),
                is_class_known and storage_class != self._read_class(),
                int(cookie or 1) != settings.cookie_generation,
                self._read_annotation(SERIES_ANNOTATION) not in ("", settings.version),
            )
        )

    def hold_settings(self, settings: Broker) -> Broker:
        generation = read_property(
            read_broker_part(PASSWORD, f"{self.name}-cookie"), "keepers", "generation"
        )
        held: dict[str, object] = {
            "storage": self._read_storage(),
            "cookie_generation": int(generation or 1),
        }
        if settings.autoscaling is None:
            held["replicas"] = int(self._read_spec("replicas"))
        if (series := self._read_annotation(SERIES_ANNOTATION)) not in ("", settings.version):
            held |= {
                "version": series,
                "image": self._read_spec("template", "spec", "containers", 0, "image"),
            }
        return settings.model_copy(update=held)

    def warn_of_other_class(self, wanted: str) -> None:
        if wanted != self._read_class():
            pulumi.log.warn(
                f"{self.name}: new volumes would not get the class {wanted}, whose name is an Output. For "
                f'one update, write storage_class="{wanted}"'
            )

    def _read_storage(self) -> str:
        declared = self._read_annotation(STORAGE_ANNOTATION).partition(",")[0]
        return declared or self._read_claim("resources", "requests", "storage")

    def _read_class(self) -> str | None:
        return self._read_claim("storageClassName")

    def _read_annotation(self, key: str) -> str:
        return read_property(self.stateful_set, "metadata", "annotations", key) or ""

    def _read_claim(self, *path: str) -> Any:
        return self._read_spec("volumeClaimTemplates", 0, "spec", *path)

    def _read_spec(self, *path: str | int) -> Any:
        return read_property(self.stateful_set, "spec", *path)
