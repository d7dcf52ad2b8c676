"""Resources as the guards compare them: those in the stack's state, and those that the program plans."""

from __future__ import annotations

import base64
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple, cast

import pulumi

from warren.components.shared.kubernetes.workload import INSTANCE
from warren.components.shared.names.cluster import REGION_MARKER

NAMESPACE = "kubernetes:core/v1:Namespace"
CONFIG_MAP = "kubernetes:core/v1:ConfigMap"
SECRET = "kubernetes:core/v1:Secret"  # noqa: S105
JOB = "kubernetes:batch/v1:Job"
RELEASE = "kubernetes:helm.sh/v3:Release"
OWNED_DEFINITIONS = "warren:topology:OwnedDefinitions"
TOPOLOGY = "warren:topology:Topology"
USERS = "warren:topology:Users"
CERTIFICATE = "warren:certificates:Certificate"
PROMOTION = "warren:failover:Promotion"
STATEFUL_SET = "kubernetes:apps/v1:StatefulSet"
AUTOSCALER = "kubernetes:autoscaling/v2:HorizontalPodAutoscaler"
PASSWORD = "random:index/randomPassword:RandomPassword"  # noqa: S105
BROKERS = "warren:broker:Broker"
PROVIDER = "pulumi:providers:kubernetes"
ESTATE = "warren:estate:Estate"
REGION = "warren:region:Region"
CLUSTER = "warren:index:RabbitMQCluster"
AUTHORITY = "warren:index:CertificateAuthority"
OWN_AUTHORITY = "warren:certificates:CertificateAuthority"
"""The type of a CA that a cluster or an estate creates for itself."""
DIGEST_ANNOTATION = "warren.dev/digest"
"""The annotation of an owner's Job with the digest of the document that it applies."""
ROOT_CERTIFICATE = "tls:index/selfSignedCert:SelfSignedCert"


class Urn(NamedTuple):
    """The parts of a URN.

    Attributes:
        head: the scheme, the stack and the project.
        types: those of the resource's parents and its own, the outermost first.
    """

    head: str
    types: tuple[str, ...]
    name: str

    @classmethod
    def parse(cls, text: str) -> Urn:
        stack, project, types, name = text.split("::", 3)
        return cls(f"{stack}::{project}", tuple(types.split("$")), name)

    @property
    def short_key(self) -> ResourceKey:
        """The name with the own type and the parent's, which stay when a component gets another parent."""
        return ResourceKey(self.types[-2:], self.name)

    def __str__(self) -> str:
        return f"{self.head}::{'$'.join(self.types)}::{self.name}"


class ResourceKey(NamedTuple):
    """Identifies a resource, as its URN does.

    Attributes:
        types: those of its parents and its own, the outermost first.
        name: its logical name.
    """

    types: tuple[str, ...]
    name: str

    @property
    def type(self) -> str:
        return self.types[-1]


DeployedResources = Mapping[ResourceKey, Mapping[str, Any]]
"""The outputs of each resource in the stack's state."""


@dataclass(frozen=True)
class PlannedResource:
    """A resource that the program is about to register.

    Attributes:
        inputs: the inputs as the program gave them, so some may be unresolved outputs.
        ignored: its `ignore_changes`.
    """

    resource: pulumi.Resource
    inputs: Mapping[str, Any]
    ignored: Sequence[str] = ()
    parent: pulumi.Resource | None = None
    provider: pulumi.ProviderResource | None = None


def is_region_marker(type_: str, properties: object) -> bool:
    """Returns whether a resource stands for a region in an existing namespace."""
    return type_ == CONFIG_MAP and read_property(properties, "metadata", "name") == REGION_MARKER


def is_namespace_or_marker(type_: str, properties: object) -> bool:
    """Returns whether a resource is the first of a region in its cluster, which is named like the region."""
    return type_ == NAMESPACE or is_region_marker(type_, properties)


def read_instance(properties: object) -> str | None:
    """Returns the `cluster_name` of the region that a Kubernetes object or an owner's Helm release is in."""
    labeled = read_property(properties, "values", "spec", "template") or properties
    return read_property(labeled, "metadata", "labels", INSTANCE)


def read_texts(properties: Mapping[str, Any]) -> Mapping[str, str]:
    """Returns the entries of a deployed ConfigMap or Secret. Kubernetes has a Secret's texts in base64."""
    data = read_fields(properties.get("data"))
    if properties.get("kind") == "ConfigMap":
        return data
    decoded = {key: base64.b64decode(text).decode(errors="replace") for key, text in data.items()}
    return {**decoded, **read_fields(properties.get("stringData"))}


def read_property(value: object, *path: str | int) -> Any:
    """Returns the value at a path of inputs or outputs; None if there is none, or it is not known yet.

    Args:
        value: mappings, lists and the SDKs' argument classes.
        path: keys in camelCase, as providers name them, and positions in lists.
    """
    for key in path:
        if isinstance(key, int):
            items = cast("Sequence[object]", value) if isinstance(value, list | tuple) else ()
            value = items[key] if key < len(items) else None
        else:
            fields = read_fields(value)
            value = fields.get(key, fields.get(re.sub("(?=[A-Z])", "_", key).lower()))
    return None if isinstance(value, pulumi.Output) else value


def read_fields(value: object) -> Mapping[str, Any]:
    """Returns the fields of a mapping or an argument class; none of anything else."""
    if isinstance(value, Mapping):
        return cast("Mapping[str, Any]", value)
    return {} if isinstance(value, pulumi.Output) else getattr(value, "__dict__", {})
