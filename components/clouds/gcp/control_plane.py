"""`warren:clouds:GcpCluster`: a regional GKE control plane."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta

import pulumi
from pulumi_gcp import container

from warren.components.clouds.clusters.given_provider import (
    ProviderSettings,
)
from warren.components.clouds.clusters.kubeconfig import render_kubeconfig
from warren.components.clouds.gcp.existing_network import GcpExistingVpc
from warren.components.clouds.gcp.network import GcpNetwork
from warren.components.clouds.gcp.provider import build_login
from warren.components.settings.models.clouds.base import Maintenance
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
    format_input,
)

LOG_COMPONENTS = (
    "SYSTEM_COMPONENTS",
    "WORKLOADS",
    "APISERVER",
    "SCHEDULER",
    "CONTROLLER_MANAGER",
)
MAX_PODS_PER_NODE = 64
FIRST_POOL_DISK_GB = 20
"""The boot disk of the nodes in GKE's temporary default pool, just large enough for the image."""
A_MONDAY = datetime(2026, 1, 5)
"""A recurring window needs a first date, which may be in the past. Its time is written as UTC."""

_DAYS = ("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday")


@dataclass(frozen=True)
class GcpControlPlaneArgs:
    """Arguments of the cluster.

    Attributes:
        region: the Google Cloud region; a regional control plane survives the loss of a zone.
        release_channel: which versions GKE upgrades to.
        maintenance: the weekly window for upgrades.
        authorized: ranges that reach the API's public address.
        public: whether the API has a public address.
        secrets_key: the key that encrypts Kubernetes secrets.
        disk_key: the key that encrypts boot disks, also those of GKE's temporary default pool.
        node_account: the email of the nodes' service account, also for GKE's temporary default pool.
        ready: grants and routes that must be in place first.
        waits: a hook that delays the cluster's creation.
        provider: the settings of the caller's provider, as which the kubeconfig signs in.
    """

    cluster_name: str
    project: pulumi.Input[str]
    region: pulumi.Input[str]
    zones: Sequence[pulumi.Input[str]]
    network: GcpNetwork | GcpExistingVpc
    release_channel: str
    maintenance: Maintenance
    authorized: Sequence[str]
    public: bool
    secrets_key: pulumi.Input[str]
    disk_key: pulumi.Input[str]
    node_account: pulumi.Input[str]
    ready: Sequence[pulumi.Resource]
    protect: bool
    labels: Mapping[str, pulumi.Input[str]]
    waits: pulumi.ResourceHook | None = None
    provider: pulumi.Input[ProviderSettings] = field(default_factory=dict[str, str])


class GcpControlPlane(pulumi.ComponentResource):
    """The control plane.

    Attributes:
        kubeconfig: the cluster's kubeconfig; secret.
    """

    cluster: container.Cluster
    kubeconfig: pulumi.Output[str]

    def __init__(
        self, name: str, args: GcpControlPlaneArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:GcpCluster", name, None, opts)
        attachment = args.network.attachment
        self.cluster = container.Cluster(
            name,
            name=args.cluster_name,
            location=args.region,
            node_locations=list(args.zones),
            network=attachment.network,
            subnetwork=attachment.subnet,
            networking_mode="VPC_NATIVE",
            ip_allocation_policy=container.ClusterIpAllocationPolicyArgs(
                cluster_secondary_range_name=as_input(attachment.pods_range),
                services_secondary_range_name=as_input(attachment.services_range),
            ),
            default_max_pods_per_node=MAX_PODS_PER_NODE,
            datapath_provider="ADVANCED_DATAPATH",
            private_cluster_config=container.ClusterPrivateClusterConfigArgs(
                enable_private_nodes=True,
                enable_private_endpoint=not args.public,
                master_ipv4_cidr_block=as_input(attachment.control_plane),
            ),
            master_authorized_networks_config=container.ClusterMasterAuthorizedNetworksConfigArgs(
                cidr_blocks=apply_inputs(_list_authorized_networks, list(args.authorized)),
                gcp_public_cidrs_access_enabled=False,
                private_endpoint_enforcement_enabled=True,
            ),
            control_plane_endpoints_config=container.ClusterControlPlaneEndpointsConfigArgs(
                dns_endpoint_config=container.ClusterControlPlaneEndpointsConfigDnsEndpointConfigArgs(
                    allow_external_traffic=False
                ),
            ),
            database_encryption=container.ClusterDatabaseEncryptionArgs(
                state="ENCRYPTED", key_name=args.secrets_key
            ),
            workload_identity_config=container.ClusterWorkloadIdentityConfigArgs(
                workload_pool=format_input("{}.svc.id.goog", args.project)
            ),
            logging_config=container.ClusterLoggingConfigArgs(
                enable_components=list(LOG_COMPONENTS)
            ),
            monitoring_config=container.ClusterMonitoringConfigArgs(
                enable_components=["SYSTEM_COMPONENTS"],
                # warren has its own Prometheus, and the managed one is billed by the sample.
                managed_prometheus=container.ClusterMonitoringConfigManagedPrometheusArgs(
                    enabled=False
                ),
            ),
            addons_config=container.ClusterAddonsConfigArgs(
                gce_persistent_disk_csi_driver_config=(
                    container.ClusterAddonsConfigGcePersistentDiskCsiDriverConfigArgs(enabled=True)
                ),
            ),
            enable_shielded_nodes=True,
            enable_legacy_abac=False,
            master_auth=container.ClusterMasterAuthArgs(
                client_certificate_config=container.ClusterMasterAuthClientCertificateConfigArgs(
                    issue_client_certificate=False
                )
            ),
            anonymous_authentication_config=container.ClusterAnonymousAuthenticationConfigArgs(
                mode="LIMITED"
            ),
            rbac_binding_config=container.ClusterRbacBindingConfigArgs(
                enable_insecure_binding_system_authenticated=False,
                enable_insecure_binding_system_unauthenticated=False,
            ),
            security_posture_config=container.ClusterSecurityPostureConfigArgs(
                mode="BASIC", vulnerability_mode="VULNERABILITY_DISABLED"
            ),
            release_channel=container.ClusterReleaseChannelArgs(channel=args.release_channel),
            maintenance_policy=container.ClusterMaintenancePolicyArgs(
                recurring_window=maintenance_window(args.maintenance)
            ),
            # GKE requires a default pool at creation. It is deleted at once, since each zone has its own.
            remove_default_node_pool=True,
            initial_node_count=1,
            node_config=container.ClusterNodeConfigArgs(
                service_account=args.node_account,
                # These nodes exist for minutes only; on SSDs they would exceed a new project's quota.
                disk_size_gb=FIRST_POOL_DISK_GB,
                disk_type="pd-standard",
                # gcp.restrictNonCmekServices, where an organisation sets it, refuses other disks.
                boot_disk_kms_key=args.disk_key,
                shielded_instance_config=container.ClusterNodeConfigShieldedInstanceConfigArgs(
                    enable_secure_boot=True, enable_integrity_monitoring=True
                ),
                workload_metadata_config=container.ClusterNodeConfigWorkloadMetadataConfigArgs(
                    mode="GKE_METADATA"
                ),
            ),
            deletion_protection=args.protect,
            resource_labels=dict(args.labels),
            opts=pulumi.ResourceOptions(
                parent=self,
                depends_on=[*args.ready],
                protect=args.protect or None,
                ignore_changes=["nodeConfig", "initialNodeCount"],
                hooks=pulumi.ResourceHookBinding(before_create=[args.waits])
                if args.waits
                else None,
            ),
        )
        ca = self.cluster.master_auth.cluster_ca_certificate
        self.kubeconfig = pulumi.Output.secret(
            apply_inputs(
                self._render_kubeconfig, args.cluster_name, self.cluster.endpoint, ca, args.provider
            )
        )
        self.register_outputs({"name": args.cluster_name, "endpoint": self.cluster.endpoint})

    def _render_kubeconfig(
        self, cluster_name: str, endpoint: str, ca: str | None, provider: ProviderSettings
    ) -> str:
        arguments, environment = build_login(self, provider)
        return render_kubeconfig(
            context=cluster_name,
            server=f"https://{endpoint}",
            certificate_authority=ca or "",
            command="gke-gcloud-auth-plugin",
            arguments=arguments,
            environment=environment,
            needs_cluster_info=True,
        )


def _list_authorized_networks(
    ranges: Sequence[str],
) -> list[container.ClusterMasterAuthorizedNetworksConfigCidrBlockArgs]:
    return [
        container.ClusterMasterAuthorizedNetworksConfigCidrBlockArgs(cidr_block=cidr)
        for cidr in ranges
    ]


def maintenance_window(
    maintenance: Maintenance,
) -> container.ClusterMaintenancePolicyRecurringWindowArgs:
    """Returns a weekly window in UTC."""
    hour, minute = (int(part) for part in maintenance.start.split(":"))
    begin = A_MONDAY + timedelta(days=_DAYS.index(maintenance.day), hours=hour, minutes=minute)
    end = begin + timedelta(hours=maintenance.hours)
    return container.ClusterMaintenancePolicyRecurringWindowArgs(
        start_time=f"{begin.isoformat()}Z",
        end_time=f"{end.isoformat()}Z",
        recurrence=f"FREQ=WEEKLY;BYDAY={maintenance.day[:2].upper()}",
    )
