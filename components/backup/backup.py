"""`warren:backup:Backup`: the CronJob that backs a region up.

`warren backup` and `warren restore` make their Jobs from it, so it exists without a schedule too, suspended.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

import pulumi
from pulumi_kubernetes import batch, core, meta

from warren.components.backup.buckets import ManagedBucket
from warren.components.backup.pod import STORAGE_CA, build_backup_pod
from warren.components.backup.storage import StorageAccess, resolve_storage_access
from warren.components.rabbitmq.broker.names import MANAGEMENT_PORT, BrokerNames
from warren.components.settings.models.backup import Backup as BackupSettings
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.users import ADMIN
from warren.components.settings.values import duration_ms
from warren.components.shared.context import Context
from warren.components.shared.inputs import apply_nested, as_input, as_input_map
from warren.components.shared.kubernetes import (
    NetworkPolicyArgs,
    Workload,
    create_network_policy,
    pack_erlang_program,
    read_erlang_modules,
)
from warren.components.shared.names.backup import BACKUP_OBJECT_NAME, STORAGE_KEY

JOB = Workload("rabbitmq", "backup")

SHARED_MODULES = (
    "warren_topology_http.erl",
    "warren_topology_log.erl",
    "warren_topology_terms.erl",
)
"""Modules of the topology job that the backup uses too."""

_DEADLINE_SECONDS = 6 * 3600
"""Seconds after which a backup is terminated, since no other one starts while it runs."""


@dataclass(frozen=True)
class BackupArgs:
    """Arguments of a region's backups.

    Attributes:
        broker: the region's broker settings; the job runs in the broker's image.
        password: the secret that encrypts the repository.
        sources: the regions whose messages each region backs up.
        places: each region's cloud region or location.
        buckets: the bucket of each region with `managed` storage (`create_buckets`).
        replicas: the regions whose replicas it backs up.
    """

    context: Context
    region: str
    settings: BackupSettings
    broker: Broker
    password: pulumi.Input[str]
    sources: Mapping[str, Sequence[str]]
    places: Mapping[str, str | None] = field(default_factory=dict[str, str | None])
    buckets: Mapping[str, ManagedBucket] = field(default_factory=dict[str, ManagedBucket])
    replicas: Sequence[str] = ()


class Backup(pulumi.ComponentResource):
    """A region's backups. Their storage outlives the stack."""

    def __init__(
        self, name: str, args: BackupArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:backup:Backup", name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        resource_name, names = f"{name}-backup", BrokerNames(args.context.namespace)
        labels = JOB.labels(args.context, args.region)
        storage = args.settings.storage_for_region(args.region)
        storage_access = _find_access(args, args.region)

        def metadata(**annotations: pulumi.Input[str]) -> meta.v1.ObjectMetaArgs:
            return meta.v1.ObjectMetaArgs(
                name=BACKUP_OBJECT_NAME,
                namespace=names.namespace,
                labels=labels,
                annotations=annotations or None,
            )

        dependencies: list[pulumi.Resource] = [
            core.v1.ServiceAccount(
                resource_name,
                metadata=metadata(**as_input_map(storage_access.annotations)),
                automount_service_account_token=False,
                opts=child,
            ),
            core.v1.Secret(
                resource_name,
                metadata=metadata(),
                string_data={"password": pulumi.Output.secret(args.password)},
                opts=child,
            ),
            core.v1.ConfigMap(
                resource_name, metadata=metadata(), data=_render_files(args, names), opts=child
            ),
        ]
        if args.broker.network_policies and storage_access.egress:
            pods = meta.v1.LabelSelectorArgs(match_labels=JOB.selector())
            policy = NetworkPolicyArgs(
                BACKUP_OBJECT_NAME, names.namespace, labels, pods, egress=storage_access.egress
            )
            dependencies.append(create_network_policy(resource_name, policy, child))
        if args.region in args.buckets:
            dependencies += args.buckets[args.region].ready
        pod = build_backup_pod(
            args.settings, storage, storage_access, broker=args.broker, names=names, labels=labels
        )
        batch.v1.CronJob(
            resource_name,
            metadata=metadata(),
            spec=batch.v1.CronJobSpecArgs(
                schedule=args.settings.schedule or "@hourly",
                suspend=args.settings.schedule is None,
                time_zone="Etc/UTC",
                concurrency_policy="Forbid",
                successful_jobs_history_limit=1,
                job_template=batch.v1.JobTemplateSpecArgs(
                    metadata=meta.v1.ObjectMetaArgs(labels=labels),
                    spec=batch.v1.JobSpecArgs(
                        backoff_limit=2, active_deadline_seconds=_DEADLINE_SECONDS, template=pod
                    ),
                ),
            ),
            opts=pulumi.ResourceOptions(parent=self, depends_on=dependencies),
        )
        self.register_outputs({})


def _find_access(args: BackupArgs, region: str) -> StorageAccess:
    return resolve_storage_access(
        args.settings.storage_for_region(region),
        args.context.cluster_name(region),
        args.places.get(region),
        args.buckets.get(region),
    )


def _render_files(args: BackupArgs, names: BrokerNames) -> dict[str, pulumi.Input[str]]:
    """Returns the ConfigMap's files: the program, its configuration, and all regions' repositories."""
    settings = args.settings
    ca = _find_access(args, args.region).ca
    configuration = {
        "region": args.region,
        "host": f"{names.client_service}.{names.namespace}.svc",
        "management_port": MANAGEMENT_PORT,
        "admin": ADMIN,
        "keep_ms": duration_ms(settings.keep),
        **({"replicas": args.replicas, "queues": settings.queues} if args.replicas else {}),
    }
    repositories = {
        region: {
            "environment": _find_access(args, region).environment,
            "volume": storage.volume is not None,
            "sources": sources,
            **({"readers": args.buckets[region].readers} if region in args.buckets else {}),
        }
        for region, sources in args.sources.items()
        for storage in [settings.storage_for_region(region)]
    }
    more_modules = {name: read_erlang_modules("warren_topology")[name] for name in SHARED_MODULES}
    return {
        **pack_erlang_program("warren_backup", more_modules),
        "backup.json": json.dumps(configuration, sort_keys=True),
        STORAGE_KEY: apply_nested(partial(json.dumps, sort_keys=True), repositories),
        **({STORAGE_CA: as_input(ca)} if ca else {}),
    }
