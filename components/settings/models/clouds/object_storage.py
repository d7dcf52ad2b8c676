"""What backups need to know of a cloud's object storage. Source: restic, "Preparing a new repository"."""

from __future__ import annotations

import re
from abc import abstractmethod
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Annotated, Any

from pydantic import AfterValidator

from warren.components.settings.models.clouds.values import accept_output
from warren.components.settings.validation.model import Model


def require_format(pattern: str, expected: str) -> AfterValidator:
    def check(value: str) -> str:
        if re.fullmatch(pattern, value) is None:
            raise ValueError(f"write {expected}")
        return value

    return AfterValidator(check)


Bucket = Annotated[
    str,
    require_format(
        r"[a-z0-9][a-z0-9._-]{1,220}[a-z0-9]",
        "its name alone, such as shop-backups; a folder in it goes under prefix",
    ),
    accept_output("output-{}"),
]


@dataclass(frozen=True)
class Repository:
    """How restic reaches a repository in a bucket.

    Attributes:
        environment: the variables that tell restic the repository; none is secret.
        annotations: the ServiceAccount's annotations for workload identity. A value may be an Output.
        labels: the pod's labels for workload identity.
        port: the storage's port.
        token_services: the address range and the port of each service on the node that issues tokens.
        namespace: the storage's namespace, if it runs in the region's Kubernetes cluster.
        ca: the storage's CA certificates, unless they are public ones.
        secret_variables: by variable, the Secret that has its value under the variable's name.
    """

    environment: Mapping[str, str]
    annotations: Mapping[str, Any] = field(default_factory=dict[str, Any])
    labels: Mapping[str, str] = field(default_factory=dict[str, str])
    port: int = 443
    token_services: Sequence[tuple[str, int]] = ()
    namespace: str | None = None
    ca: str | None = None
    secret_variables: Mapping[str, str] = field(default_factory=dict[str, str])


class ObjectStorage(Model):
    """An existing bucket of one cloud."""

    @abstractmethod
    def describe_repository(self, folder: str, location: str) -> Repository:
        """Returns the repository in a folder, for brokers in a location of any cloud, or in none ("")."""

    @property
    def needs_workload_identity(self) -> bool:
        """Whether the login needs a workload identity of the storage's cloud."""
        return True

    @property
    def cluster_login(self) -> str | None:
        """The name of the login, if only the Kubernetes clusters of the storage's cloud have it."""
        return None

    def warn_of_existing_cluster(self, region: str) -> str | None:  # noqa: ARG002
        """Returns what a cluster that warren has not created may lack for the login."""
        return None


@dataclass(frozen=True)
class BackupFacts:
    """A cloud's object storage.

    Attributes:
        key: the key of its `ObjectStorage` under `backup.to`.
        backend: restic's name for the storage.
        describe_managed: takes a managed bucket's name and location, the client ID of the region's identity
            if it has one, and a folder. Returns the repository there.
        locating_variables: the variables besides RESTIC_REPOSITORY that say where a repository is.
    """

    key: str
    backend: str
    describe_managed: Callable[[str, str, Any, str], Repository]
    locating_variables: Sequence[str] = ()
