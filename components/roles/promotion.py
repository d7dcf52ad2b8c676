"""`warren:failover:Promotion`: the last Job of an update that declares new roles.

Commands and votes raise the epoch without the stack's state, so only the primary knows whether the declared
epoch counts. The Job ends when that region is open, or fails with the epoch to write
(`warren_topology_promotion.erl`).
"""

from __future__ import annotations

import json
from collections.abc import Sequence

import pulumi
from pulumi_kubernetes import batch, meta

from warren.components.rabbitmq.broker.job_pod import RETRIED
from warren.components.rabbitmq.broker.names import PRIMARY_PORT, BrokerNames
from warren.components.settings import Settings
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.fence import fenced_regions
from warren.components.shared.context import Context
from warren.components.shared.erlang_archive import compute_digest
from warren.components.shared.kubernetes import Workload
from warren.components.topology.job import build_job_spec, mount_annotation

_JOB = Workload("rabbitmq", "promotion")
_ROLES = "warren.dev/roles"


def needs_promotion(region: str, dr: Dr) -> bool:
    """Returns whether a region is the declared primary, by roles other than a stack's first."""
    return region == dr.primary and region in fenced_regions(dr) and (dr.epoch > 1 or bool(dr.lost))


class Promotion(pulumi.ComponentResource):
    """The Job in the declared primary.

    Args:
        after: all that the region needs before it opens.
    """

    def __init__(
        self,
        name: str,
        context: Context,
        settings: Settings,
        after: Sequence[pulumi.Resource],
        opts: pulumi.ResourceOptions,
    ) -> None:
        super().__init__("warren:failover:Promotion", name, None, opts)
        dr, names = settings.dr, BrokerNames(context.namespace)
        roles = {
            "primary": dr.primary,
            "epoch": dr.epoch,
            "lost": sorted(dr.lost),
            "port": PRIMARY_PORT,
        }
        document, labels = json.dumps({"promotion": roles}), _JOB.labels(context, dr.primary)
        broker = settings.regions[dr.primary].broker
        spec = build_job_spec(broker, names, labels, mount_annotation(_ROLES), {_ROLES: document})
        spec.backoff_limit = 0  # a passed epoch is final, and somebody waits for the answer
        batch.v1.Job(
            f"{name}-promotion",
            metadata=meta.v1.ObjectMetaArgs(
                name=f"{names.name}-promotion-{compute_digest(document)}",
                namespace=names.namespace,
                labels=labels,
                annotations=RETRIED,
            ),
            spec=spec,
            opts=pulumi.ResourceOptions(parent=self, depends_on=after, delete_before_replace=True),
        )
        self.register_outputs({})
