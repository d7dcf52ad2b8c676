"""Resources in the clusters of lost regions: skipped while the region is in `dr.lost`."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Protocol

from warren.project.declared_roles import read_lost_regions
from warren.project.project import Project

KUBERNETES_PROVIDER = "pulumi:providers:kubernetes"

CLOUD_TYPE_PREFIX = "warren:clouds:"
"""The URN of a region's provider contains this, since its parent is the cloud's component."""


class Resource(Protocol):
    """The attributes that tell which region a resource is in."""

    @property
    def urn(self) -> str: ...

    @property
    def type(self) -> str:
        """The resource's type token."""
        ...

    @property
    def provider(self) -> str:
        """The URN of the resource's provider."""
        ...


class LostRegions:
    """The lost regions of a stack, and their resources.

    These are the Kubernetes objects in their clusters. Passwords, keys and certificates are created as
    always.
    """

    def __init__(self, regions: Iterable[str] = ()) -> None:
        self.regions = frozenset(regions)

    @classmethod
    def from_project(cls, project: Project) -> LostRegions:
        """Returns the regions in the stack file's `dr.lost`."""
        return cls(read_lost_regions(project))

    def region_of(self, resource: Resource) -> str | None:
        """Returns the lost region in whose cluster a resource is; None if there is none."""
        if resource.type == KUBERNETES_PROVIDER:
            return self.region_of_provider(resource.urn)
        return (
            self.region_of_provider(resource.provider)
            if resource.type.startswith("kubernetes:")
            else None
        )

    def region_of_provider(self, provider: str) -> str | None:
        """Returns the lost region of a provider; None if there is none."""
        name = provider.rpartition("::")[2]
        return name if CLOUD_TYPE_PREFIX in provider and name in self.regions else None

    def count_by_region(self, resources: Iterable[Resource]) -> dict[str, int]:
        """Counts these resources by lost region, including regions that have none."""
        counts = Counter(self.region_of(item) for item in resources)
        return {name: counts[name] for name in sorted(self.regions)}


def describe_lost_regions(lost: Mapping[str, int]) -> Iterator[str]:
    """Yields a line for each lost region, with the number of its skipped changes."""
    for name, count in sorted(lost.items()):
        yield f"{name} is lost (dr.lost) and skipped: {_describe_pending_changes(count)}"


def _describe_pending_changes(count: int) -> str:
    if not count:
        return "it has no pending changes"
    return f"{count} resource{'s' if count > 1 else ''} would change there"
