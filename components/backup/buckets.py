"""Has each region's cloud create the bucket and the identity of `managed` storage."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol, cast

import pulumi

from warren.components.settings import Settings
from warren.components.settings.models.backup import PlannedBucket, plan_buckets
from warren.components.shared.context import Context


class BucketComponent(Protocol):
    """A cloud's bucket for one region, with the identity of that region's backups.

    Attributes:
        client_id: the identity's client ID, if the ServiceAccount has to name it.
    """

    client_id: pulumi.Input[str] | None

    def grant_access(self, peers: Mapping[str, Any]) -> Sequence[pulumi.Resource]:
        """Lets its own region write, and others read.

        Args:
            peers: the components of the other regions in its realm, which are of its own class.

        Returns:
            What must exist before the region's first backup.
        """
        ...


class BucketHost(Protocol):
    """A `Cloud` that can create a bucket."""

    def create_bucket(self, bucket: PlannedBucket) -> BucketComponent:
        """Registers the bucket and the identity."""
        ...


@dataclass(frozen=True)
class ManagedBucket:
    """A region's bucket, ready for backups.

    Attributes:
        client_id: the client ID of the region's identity, on Azure.
        readers: the regions that may read it, with its own.
        ready: what must exist before the first backup.
    """

    planned: PlannedBucket
    client_id: pulumi.Input[str] | None
    readers: Sequence[str]
    ready: Sequence[pulumi.Resource]


def create_buckets(
    context: Context, settings: Settings, clouds: Mapping[str, object]
) -> dict[str, ManagedBucket]:
    """Registers the buckets of all regions with `managed` storage; `clouds` has each region's `Cloud`."""
    planned = plan_buckets(
        settings.backup, settings.regions, context.project, context.stack, context.prefix
    )
    components = {
        name: cast("BucketHost", clouds[name]).create_bucket(bucket)
        for name, bucket in planned.items()
    }
    buckets: dict[str, ManagedBucket] = {}
    for name, bucket in planned.items():
        readers = sorted(other for other in planned if planned[other].realm == bucket.realm)
        peers = {other: components[other] for other in readers if other != name}
        component = components[name]
        buckets[name] = ManagedBucket(
            bucket, component.client_id, readers, component.grant_access(peers)
        )
    return buckets
