"""`warren:clouds:GcpLogs`: a bucket that keeps a region's logs for as long as the settings say.

Google stores all logs in the project's `_Default` bucket, which keeps them for 30 days and is shared with
others. So a sink also copies this region's logs to a bucket of its own, located in the region.
"""

from __future__ import annotations

from dataclasses import dataclass

import pulumi
import pulumi_random as random
from pulumi_gcp import logging

SUFFIX_LENGTH = 6


@dataclass(frozen=True)
class GcpLogsArgs:
    """Arguments of the log bucket.

    Attributes:
        bucket: the prefix of the bucket's name.
        cluster_name: the cluster whose nodes, pods and control plane are logged.
        subnet: name of the subnet whose flows and refused packets are logged; None in an existing network.
        nat: name of the gateway whose errors are logged; None in an existing network.
        workload: begins the bucket's description.
    """

    project: pulumi.Input[str]
    region: pulumi.Input[str]
    bucket: str
    cluster_name: str
    subnet: pulumi.Input[str] | None
    nat: pulumi.Input[str] | None
    days: int
    workload: str


class GcpLogs(pulumi.ComponentResource):
    """The bucket, and the sink that fills it."""

    def __init__(
        self, name: str, args: GcpLogsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:GcpLogs", name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        # A bucket that is deleted keeps its name for 7 days (Cloud Logging, "Delete a bucket").
        suffix = random.RandomString(
            f"{name}-logs", length=SUFFIX_LENGTH, special=False, upper=False, opts=child
        )
        bucket = logging.ProjectBucketConfig(
            name,
            project=args.project,
            location=args.region,
            bucket_id=pulumi.Output.concat(args.bucket, "-", suffix.result),
            description=f"{args.workload}, {name}",
            retention_days=args.days,
            opts=child,
        )
        # A sink needs no permission for a bucket of its own project (Cloud Logging, "Set destination
        # permissions").
        logging.ProjectSink(
            name,
            project=args.project,
            destination=pulumi.Output.concat("logging.googleapis.com/", bucket.id),
            filter=pulumi.Output.all(args.region, args.subnet, args.nat).apply(
                lambda names: log_filter(args.cluster_name, *names)
            ),
            unique_writer_identity=True,
            opts=child,
        )
        self.register_outputs({"bucket": bucket.id})


def log_filter(cluster: str, region: str, subnet: str | None, nat: str | None) -> str:
    """Returns the filter for log entries that name a region's cluster, subnet or NAT gateway.

    Resource types and labels: Cloud Logging, "Monitored resources" (k8s_*, gke_cluster: cluster_name
    and location; gce_subnetwork: subnetwork_name; nat_gateway: gateway_name).
    """
    return " OR ".join(
        [
            f'(resource.labels.cluster_name="{cluster}" AND resource.labels.location:"{region}")',
            *([f'resource.labels.subnetwork_name="{subnet}"'] if subnet else []),
            *([f'resource.labels.gateway_name="{nat}"'] if nat else []),
        ]
    )
