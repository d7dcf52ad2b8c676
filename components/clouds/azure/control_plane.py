"""`warren:clouds:AzureCluster`: an AKS control plane, its upgrade window and its logs."""

from __future__ import annotations

import base64
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, cast

import pulumi
import pulumi_random as random
import yaml
from pulumi_azure_native import authorization, monitor, operationalinsights
from pulumi_azure_native import containerservice as aks

from warren.components.clouds.azure.checks import (
    validate_api_access,
    validate_subnet,
    validate_system_vm_size,
)
from warren.components.clouds.azure.identity import AzureIdentity, identity_id_list
from warren.components.clouds.azure.keys import AzureKeys
from warren.components.clouds.azure.names import AKS_CLUSTER_USER, role_definition_id
from warren.components.clouds.azure.node_pools import system_pool_profile
from warren.components.clouds.azure.provider import build_login
from warren.components.clouds.azure.role_propagation import build_role_retry_hook
from warren.components.clouds.clusters.addresses import nth_address
from warren.components.clouds.clusters.cluster_base import label_items
from warren.components.clouds.clusters.cluster_checks import (
    build_validation_hook,
    validate_kubernetes_version,
)
from warren.components.clouds.clusters.given_provider import (
    ProviderSettings,
)
from warren.components.clouds.clusters.kubeconfig import render_kubeconfig
from warren.components.clouds.clusters.lookups import Ask, ask_cloud
from warren.components.settings.models.clouds.azure.existing_network import Outbound
from warren.components.settings.models.clouds.azure.region import AzureNodes
from warren.components.settings.models.clouds.base import Maintenance
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
    as_input_list,
)

ENTRA_SERVER = "6dae42f8-4368-4678-94ff-3960e28e3630"
"""Application identifier of AKS' API server, the same in every tenant (kubelogin's documentation,
"How to use kubelogin with AKS")."""

ENTRA_CLIENT = "80faf920-1908-4b52-b5ef-a8e7bedfc67a"
"""The application ID of AKS' own client, for the device code login."""

LOG_CATEGORIES = (
    "kube-apiserver",
    "kube-audit-admin",
    "kube-controller-manager",
    "kube-scheduler",
    "cloud-controller-manager",
    "guard",
)
"""kube-audit-admin leaves out reads, which are nine tenths of the audit log's volume and cost."""

DNS_SERVICE_NUMBER = 10


@dataclass(frozen=True)
class AzureControlPlaneArgs:
    """Arguments of the cluster.

    Attributes:
        nodes_group: name of the group that AKS makes for nodes.
        tenant: the Entra tenant of the cluster's users.
        version: Kubernetes minor version.
        upgrade_channel: what AKS upgrades by itself.
        maintenance: the weekly window for upgrades.
        ready: the role assignments that must exist before the cluster.
        pods: range of the pods' overlay.
        services: range of Kubernetes services.
        authorized: ranges that reach the API's public address.
        egress: the region's egress addresses, from which nodes call the API's public address.
        public: whether the API has a public address.
        admin_groups: Entra groups that administer the cluster.
        readers: Entra groups that may only read the cluster, or only preview.
        login: how kubelogin gets a token.
        environment: the Azure cloud that kubelogin gets its token from, by kubelogin's name for it.
        log_retention_days: how long control-plane logs are kept.
        keeps_version: whether `version` applies to a new cluster only.
        outbound_type: how the subnets reach the internet.
        lost: whether the region is unavailable. A lookup would fail the whole `up`, so there is none.
        provider: the settings of the caller's provider. If they name a login method, it overrides `login`.
    """

    cluster_name: str
    resource_group: pulumi.Input[str]
    nodes_group: str
    tenant: pulumi.Input[str]
    version: str
    upgrade_channel: str
    maintenance: Maintenance
    identity: AzureIdentity
    keys: AzureKeys
    ready: Sequence[pulumi.Resource]
    subnet: pulumi.Input[str]
    pods: str
    services: str
    authorized: Sequence[str]
    egress: Sequence[pulumi.Input[str]]
    public: bool
    admin_groups: Sequence[str]
    readers: Sequence[str]
    subscription: pulumi.Input[str]
    login: str
    environment: pulumi.Input[str]
    nodes: AzureNodes
    log_retention_days: int
    protect: bool
    tags: Mapping[str, pulumi.Input[str]]
    keeps_version: bool = False
    outbound_type: Outbound = "userAssignedNATGateway"
    lost: bool = False
    is_any_region_lost: bool = False
    ask: Ask = ask_cloud
    provider: pulumi.Input[ProviderSettings] = field(default_factory=dict[str, str])


class AzureControlPlane(pulumi.ComponentResource):
    """The control plane.

    Attributes:
        kubeconfig: the cluster's kubeconfig; secret.
    """

    cluster: aks.ManagedCluster
    kubeconfig: pulumi.Output[str]

    def __init__(
        self, name: str, args: AzureControlPlaneArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AzureCluster", name, None, opts)
        self.cluster = self._create_cluster(name, args)
        self._create_maintenance_windows(name, args)
        self._create_log_workspace(name, args)
        self._admit_readers(name, args)
        self.kubeconfig = self._build_kubeconfig(name, args)
        self.register_outputs({"name": args.cluster_name})

    def _create_cluster(self, name: str, args: AzureControlPlaneArgs) -> aks.ManagedCluster:
        checks = build_validation_hook(
            f"{name}-aks-checks",
            validate_kubernetes_version,
            validate_api_access,
            validate_system_vm_size,
            validate_subnet,
        )
        return aks.ManagedCluster(
            name,
            resource_name_=args.cluster_name,
            resource_group_name=args.resource_group,
            node_resource_group=args.nodes_group,
            dns_prefix=args.cluster_name[:54].rstrip("-"),
            kubernetes_version=args.version,
            sku=aks.ManagedClusterSKUArgs(
                name=aks.ManagedClusterSKUName.BASE, tier=aks.ManagedClusterSKUTier.STANDARD
            ),
            identity=aks.ManagedClusterIdentityArgs(
                type=aks.ResourceIdentityType.USER_ASSIGNED,
                user_assigned_identities=identity_id_list(args.identity.cluster),
            ),
            enable_rbac=True,
            disable_local_accounts=True,
            aad_profile=aks.ManagedClusterAADProfileArgs(
                managed=True,
                enable_azure_rbac=True,
                tenant_id=args.tenant,
                admin_group_object_ids=as_input_list(args.admin_groups),
            ),
            api_server_access_profile=_api_access_profile(args),
            network_profile=_network_profile(args),
            security_profile=_security_profile(args),
            oidc_issuer_profile=aks.ManagedClusterOIDCIssuerProfileArgs(enabled=True),
            storage_profile=aks.ManagedClusterStorageProfileArgs(
                disk_csi_driver=aks.ManagedClusterStorageProfileDiskCSIDriverArgs(enabled=True),
                file_csi_driver=aks.ManagedClusterStorageProfileFileCSIDriverArgs(enabled=False),
                blob_csi_driver=aks.ManagedClusterStorageProfileBlobCSIDriverArgs(enabled=False),
                snapshot_controller=aks.ManagedClusterStorageProfileSnapshotControllerArgs(
                    enabled=True
                ),
            ),
            disk_encryption_set_id=args.keys.disks.id,
            auto_upgrade_profile=aks.ManagedClusterAutoUpgradeProfileArgs(
                upgrade_channel=args.upgrade_channel,
                node_os_upgrade_channel=aks.NodeOSUpgradeChannel.NODE_IMAGE,
            ),
            agent_pool_profiles=[system_pool_profile(args.nodes, args.subnet, args.tags)],
            tags=dict(args.tags),
            opts=pulumi.ResourceOptions(
                parent=self,
                depends_on=[*args.ready],
                protect=args.protect or None,
                ignore_changes=_list_ignored_properties(args),
                hooks=pulumi.ResourceHookBinding(
                    before_create=[checks],
                    before_update=[checks],
                    on_error=build_role_retry_hook(f"{name}-aks-rights").on_error,
                ),
            ),
        )

    def _create_maintenance_windows(self, name: str, args: AzureControlPlaneArgs) -> None:
        """Creates the upgrade schedules of the cluster and of node images. AKS requires these two names."""
        for kind in ("aksManagedAutoUpgradeSchedule", "aksManagedNodeOSUpgradeSchedule"):
            aks.MaintenanceConfiguration(
                f"{name}-{kind}",
                config_name=kind,
                resource_group_name=args.resource_group,
                resource_name_=self.cluster.name,
                maintenance_window=aks.MaintenanceWindowArgs(
                    schedule=aks.ScheduleArgs(
                        weekly=aks.WeeklyScheduleArgs(
                            day_of_week=args.maintenance.day, interval_weeks=1
                        )
                    ),
                    start_time=args.maintenance.start,
                    duration_hours=args.maintenance.hours,
                    utc_offset="+00:00",
                ),
                opts=pulumi.ResourceOptions(parent=self),
            )

    def _create_log_workspace(self, name: str, args: AzureControlPlaneArgs) -> None:
        child = pulumi.ResourceOptions(parent=self)
        workspace = operationalinsights.Workspace(
            name,
            resource_group_name=args.resource_group,
            sku=operationalinsights.WorkspaceSkuArgs(
                name=operationalinsights.WorkspaceSkuNameEnum.PER_GB2018
            ),
            retention_in_days=workspace_retention_days(args.log_retention_days),
            tags=dict(args.tags),
            opts=child,
        )
        monitor.DiagnosticSetting(
            name,
            resource_uri=self.cluster.id,
            workspace_id=workspace.id,
            log_analytics_destination_type="Dedicated",
            logs=[
                monitor.DiagnosticsLogSettingsArgs(category=category, enabled=True)
                for category in LOG_CATEGORIES
            ],
            opts=child,
        )

    def _admit_readers(self, name: str, args: AzureControlPlaneArgs) -> None:
        """Lets the readers make the lookup of `_look_up_api_ca`, which the role Reader does not allow."""
        for label, group in label_items(args.readers).items():
            authorization.RoleAssignment(
                f"{name}-reader-{label}",
                principal_id=as_input(group),
                principal_type=authorization.PrincipalType.GROUP,
                role_definition_id=apply_inputs(
                    role_definition_id, args.subscription, AKS_CLUSTER_USER
                ),
                scope=self.cluster.id,
                opts=pulumi.ResourceOptions(parent=self),
            )

    def _look_up_api_ca(self, name: str, args: AzureControlPlaneArgs) -> pulumi.Output[str]:
        """Returns the API's CA. The cluster has no such output, so it is read from the user credentials,
        which hold no token while local accounts are off.
        """

        def look_up() -> pulumi.Output[str]:
            return aks.list_managed_cluster_user_credentials_output(
                resource_group_name=args.resource_group,
                resource_name=self.cluster.name,
                opts=pulumi.InvokeOutputOptions(parent=self, depends_on=[self.cluster]),
            ).apply(
                lambda resolved: extract_api_ca(
                    resolved.kubeconfigs[0]["value"] if resolved.kubeconfigs else ""
                )
            )

        api_ca = pulumi.Output.from_input("") if args.lost else args.ask("api_ca", look_up)
        # Keeps the last answer in the state: a failback connects to a region that is still in dr.lost.
        last_api_ca = random.RandomString(
            f"{name}-api-ca",
            length=1,
            keepers={"ca": api_ca},
            opts=pulumi.ResourceOptions(
                parent=self, ignore_changes=["keepers"] if args.lost else None
            ),
        )
        return (
            last_api_ca.keepers.apply(lambda resolved: (resolved or {}).get("ca", ""))
            if args.lost
            else api_ca
        )

    def _build_kubeconfig(self, name: str, args: AzureControlPlaneArgs) -> pulumi.Output[str]:
        def render(
            host: str, ca: str, tenant: str, environment: str, provider: ProviderSettings
        ) -> str:
            default = ["--client-id", ENTRA_CLIENT] if args.login == "devicecode" else []
            method, more = build_login(self, provider) or (args.login, default)
            return render_kubeconfig(
                context=args.cluster_name,
                server=f"https://{host}:443",
                certificate_authority=ca,
                command="kubelogin",
                arguments=[
                    "get-token", "--login", method,
                    "--server-id", ENTRA_SERVER, "--tenant-id", tenant,
                    "--environment", environment,
                    *more,
                ],
            )  # fmt: skip

        host_name = self.cluster.fqdn if args.public else self.cluster.private_fqdn
        ca = self._look_up_api_ca(name, args)
        return pulumi.Output.secret(
            apply_inputs(render, host_name, ca, args.tenant, args.environment, args.provider)
        )


def _list_ignored_properties(args: AzureControlPlaneArgs) -> list[str]:
    """Returns the properties whose defaults apply to new clusters only, and those that a refresh spoils."""
    ignored = ["kubernetesVersion"] if args.keeps_version else []
    if "system_machine_type" not in args.nodes.model_fields_set:
        ignored.append("agentPoolProfiles[0].vmSize")
    # A refresh copies the zones' pools into this list, which is neither drift nor a failover's business.
    # Other updates restore the list, or a later one would send stale pools (pulumi-azure-native#2719).
    if pulumi.runtime.is_dry_run() or args.is_any_region_lost:
        ignored.append("agentPoolProfiles")
    return ignored


def _api_access_profile(
    args: AzureControlPlaneArgs,
) -> aks.ManagedClusterAPIServerAccessProfileArgs:
    """Returns a private endpoint or authorized ranges; AKS does not allow both."""
    if not args.public:
        return aks.ManagedClusterAPIServerAccessProfileArgs(
            enable_private_cluster=True,
            enable_private_cluster_public_fqdn=False,
            disable_run_command=True,
        )
    return aks.ManagedClusterAPIServerAccessProfileArgs(
        enable_private_cluster=False,
        authorized_ip_ranges=as_input_list([*args.authorized, *args.egress]),
        disable_run_command=True,
    )


def _network_profile(args: AzureControlPlaneArgs) -> aks.ContainerServiceNetworkProfileArgs:
    return aks.ContainerServiceNetworkProfileArgs(
        network_plugin=aks.NetworkPlugin.AZURE,
        network_plugin_mode=aks.NetworkPluginMode.OVERLAY,
        network_dataplane=aks.NetworkDataplane.CILIUM,
        network_policy=aks.NetworkPolicy.CILIUM,
        pod_cidr=as_input(args.pods),
        service_cidr=as_input(args.services),
        dns_service_ip=apply_inputs(nth_address, args.services, DNS_SERVICE_NUMBER),
        load_balancer_sku=aks.LoadBalancerSku.STANDARD,
        outbound_type=aks.OutboundType(args.outbound_type),
    )


def _security_profile(args: AzureControlPlaneArgs) -> aks.ManagedClusterSecurityProfileArgs:
    return aks.ManagedClusterSecurityProfileArgs(
        workload_identity=aks.ManagedClusterSecurityProfileWorkloadIdentityArgs(enabled=True),
        image_cleaner=aks.ManagedClusterSecurityProfileImageCleanerArgs(
            enabled=True, interval_hours=168
        ),
        azure_key_vault_kms=aks.AzureKeyVaultKmsArgs(
            enabled=True,
            key_id=args.keys.cluster.key_uri_with_version,
            key_vault_network_access=aks.KeyVaultNetworkAccessTypes.PUBLIC,
        ),
    )


def workspace_retention_days(days: int) -> int:
    """Limits a retention to the 30 to 730 days that a Log Analytics workspace accepts."""
    return min(max(days, 30), 730)


def extract_api_ca(credentials: str) -> str:
    """Returns the API's CA (base64) from a base64-encoded kubeconfig; empty if it has none."""
    document = cast("dict[str, Any] | None", yaml.safe_load(base64.b64decode(credentials)))
    clusters: list[dict[str, Any]] = (document or {}).get("clusters") or []
    return clusters[0]["cluster"]["certificate-authority-data"] if clusters else ""
