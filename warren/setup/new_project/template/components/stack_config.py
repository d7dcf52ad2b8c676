"""What the stack files say. To let stacks differ in another argument, add a field here and pass it on."""

from dataclasses import dataclass, field
from typing import Any, Literal

import pulumi

from warren.components import types

PullPolicy = Literal["Always", "IfNotPresent", "Never"]


@dataclass
class Brokers:
    """The keys of `mq:brokers`. A region's own `brokers` replace them."""

    domain: str
    service: types.ServiceArgs
    namespace: str = "rabbitmq"
    image: str = "rabbitmq:4.4.2-management"
    version: str = "4.4"
    image_pull_policy: PullPolicy = "IfNotPresent"
    replicas: int = 3
    storage: str = "20Gi"
    resources: types.ResourcesArgs = field(default_factory=types.ResourcesArgs)
    configuration: types.ConfigurationArgs = field(default_factory=types.ConfigurationArgs)
    placement: types.PlacementArgs = field(default_factory=types.PlacementArgs)
    pods: types.PodsArgs = field(default_factory=types.PodsArgs)
    drain_timeout: str = "10m"
    accept_loss: list[str] = field(default_factory=list)
    # These describe a Kubernetes cluster that exists already.
    storage_class: str | None = None
    egress: list[str] = field(default_factory=list)
    advertise: types.AdvertiseArgs | None = None
    existing_namespace: bool = False
    cluster_domain: str = "cluster.local"
    resolvers: list[str] = field(default_factory=list)


@dataclass
class Monitoring:
    """The keys of `mq:monitoring`."""

    kind: Literal["own"]
    prometheus: types.PrometheusArgs = field(default_factory=types.PrometheusArgs)
    alertmanager: types.AlertmanagerArgs = field(default_factory=types.AlertmanagerArgs)
    image_pull_policy: PullPolicy = "IfNotPresent"


def read_section[Section](section: type[Section], path: str, values: dict[str, Any]) -> Section:
    """Refuses a missing key, and a key that the program would ignore. The components check the values."""
    try:
        return section(**values)
    except TypeError as error:
        raise pulumi.RunError(
            f"{path}: {error}. Correct the stack file, or add a field to {section.__name__} in "
            f"{section.__module__}.py and pass it to the component."
        ) from None
