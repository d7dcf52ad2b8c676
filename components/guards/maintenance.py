"""Decides by the stack's state whether an update has the Jobs that maintain a region's running brokers.

A region gets the Jobs, and their permissions, with the first change that needs them. They stay from then on,
so that the next preview is empty, and the next update runs one again that has failed.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import pulumi

from warren.components.hold.outage import get_outage
from warren.components.rabbitmq.broker.names import (
    COOKIE_ANNOTATION,
    STORAGE_ANNOTATION,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.dr import Dr
from warren.components.settings.values import parse_quantity
from warren.components.shared.broker_count import count_most_brokers
from warren.components.shared.context import Context
from warren.components.shared.names.cluster import SERIES_ANNOTATION
from warren.components.state.deployed import (
    get_known_state,
    read_broker_part,
)
from warren.components.state.resources import (
    AUTOSCALER,
    BROKERS,
    JOB,
    STATEFUL_SET,
    TOPOLOGY,
    ResourceKey,
    read_property,
)

_ROLE_BINDING = "kubernetes:rbac.authorization.k8s.io/v1:RoleBinding"


def needs_maintenance(
    region: str, context: Context, dr: Dr, settings: Broker, storage_class: pulumi.Input[str] | None
) -> bool:
    """Returns whether a region has the Jobs in this update."""
    name = context.resource_name(region)
    # The Jobs may have vanished, and that of a killed update is not in the state. Their permissions are.
    if read_broker_part(_ROLE_BINDING, f"{name}-maintenance"):
        return True
    brokers = _DeployedBrokers(name, read_broker_part(STATEFUL_SET, name))
    if region in dr.lost or get_outage().is_failover or "spec" not in brokers.stateful_set:
        return False
    if brokers.differs_from(settings, storage_class):
        return True
    if isinstance(storage_class, pulumi.Output):
        pulumi.Output.from_input(storage_class).apply(brokers.warn_of_other_class)
    return False


def is_rollout_unfinished(name: str) -> bool:
    """Returns whether a region's last update ended before its brokers were ready. Some may never have run."""
    state = get_known_state()
    job = ResourceKey((BROKERS, JOB), f"{name}-rollout")
    has_begun = (
        state.objects.get(job) in state.unfinished.unsettled
        or job in state.unfinished.creations
        or bool(read_property(state.find_outputs(job), "status", "failed"))
    )
    return has_begun and not state.has_succeeded(job)


def is_first_update_unfinished(name: str) -> bool:
    """Returns whether a region's brokers have never been ready for their topology."""
    topology = ResourceKey((TOPOLOGY, JOB), f"{name}-topology")
    return is_rollout_unfinished(name) and topology not in get_known_state().objects


def count_brokers(name: str, settings: Broker) -> int:
    """Returns how many brokers commands may expect in a region after this update. A failover adds none."""
    deployed = read_property(read_broker_part(STATEFUL_SET, name), "spec", "replicas")
    if deployed is None or not get_outage().is_failover:
        return settings.replicas
    return int(read_property(read_broker_part(AUTOSCALER, name), "spec", "minReplicas") or deployed)


@dataclass(frozen=True)
class _DeployedBrokers:
    name: str
    stateful_set: Mapping[str, Any]

    def differs_from(self, settings: Broker, storage_class: pulumi.Input[str] | None) -> bool:
        count = self._read_spec("replicas")
        cookie = self._read_annotation(COOKIE_ANNOTATION)
        scaler = read_broker_part(AUTOSCALER, self.name)
        least = read_property(scaler, "spec", "minReplicas") or count
        most = count_most_brokers(self.stateful_set, scaler, read_property)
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
