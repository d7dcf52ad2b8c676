"""Kubernetes minor versions of the managed services that let a stack choose one, with their end of support.

Older versions are refused. New ones appear three times a year, so the next two are accepted without being
listed, and the cloud decides.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date

from warren.components.settings.validation.model import Finding
from warren.components.settings.values import parse_major_minor

UNLISTED_VERSIONS_AHEAD = 2


@dataclass(frozen=True)
class KubernetesVersions:
    """The versions of one managed service.

    Attributes:
        service: the service's name in messages.
        cluster_type: the Pulumi type of its clusters.
        key: the input with a cluster's version.
        supported: the end of each version's support, oldest first.
        running_key: the output with the version that a cluster runs, if `key` does not say.
        newest_for_new: the newest version of a new cluster, if warren can't create all; and why it can't.
    """

    service: str
    cluster_type: str
    key: str
    supported: Mapping[str, date]
    running_key: str = ""
    newest_for_new: tuple[str, str] | None = None


def validate_kubernetes_version(versions: KubernetesVersions, version: str) -> Iterator[Finding]:
    """Reports a version that the managed service does not support."""
    oldest, *_, newest = versions.supported
    least, most = parse_major_minor(oldest), parse_major_minor(newest)
    if not least <= parse_major_minor(version) <= (most[0], most[1] + UNLISTED_VERSIONS_AHEAD):
        yield (
            "kubernetes",
            f"{versions.service} does not support {version}; write {oldest} to {newest}, or remove the "
            "key: an existing cluster keeps its version",
        )
