"""A workload's labels.

Source: Kubernetes, "Recommended Labels".
"""

from __future__ import annotations

from dataclasses import dataclass

from warren.components.shared.context import Context

NAME = "app.kubernetes.io/name"
COMPONENT = "app.kubernetes.io/component"
INSTANCE = "app.kubernetes.io/instance"
PART_OF = "app.kubernetes.io/part-of"
MANAGED_BY = "app.kubernetes.io/managed-by"


@dataclass(frozen=True)
class Workload:
    """A workload, as described by its labels.

    Attributes:
        name: the application ("rabbitmq", "prometheus").
        component: the part of the application ("broker", "topology").
    """

    name: str
    component: str

    def labels(self, context: Context, region: str) -> dict[str, str]:
        """Returns Kubernetes' recommended labels for the workload's objects in `region`."""
        return {
            NAME: self.name,
            COMPONENT: self.component,
            INSTANCE: context.cluster_name(region),
            PART_OF: context.project,
            MANAGED_BY: "pulumi",
        }

    def selector(self) -> dict[str, str]:
        return {NAME: self.name, COMPONENT: self.component}
