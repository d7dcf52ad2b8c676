"""`warren:clouds:AwsCluster`: an EKS control plane and its administrators.

Made of `pulumi_aws.eks` resources, not of `pulumi_eks`: all properties are visible in a preview and testable,
and neither kubectl nor Node is needed.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

import pulumi
from pulumi_aws import cloudwatch, eks, vpc

from warren.components.clouds.aws.errors import (
    build_key_grant_retry_hook,
    build_log_group_error_hook,
)
from warren.components.clouds.aws.provider import build_login
from warren.components.clouds.clusters.cluster_base import label_items
from warren.components.clouds.clusters.cluster_checks import (
    NETWORK_CHANGE_REMEDY,
    Check,
    Properties,
    build_validation_hook,
    validate_kubernetes_version,
)
from warren.components.clouds.clusters.given_provider import (
    ProviderSettings,
)
from warren.components.clouds.clusters.kubeconfig import render_kubeconfig
from warren.components.clouds.clusters.readers import PREVIEWERS, READERS
from warren.components.settings.models.clouds.values import is_known
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
    as_input_list,
    format_input,
)

LOG_TYPES = ("api", "audit", "authenticator", "controllerManager", "scheduler")


@dataclass(frozen=True)
class AwsControlPlaneArgs:
    """Arguments of the cluster.

    Attributes:
        cluster_name: the cluster's name, which tags, logs and roles also use.
        version: Kubernetes minor version.
        role: ARN of the control plane's role.
        role_ready: dependencies of the role.
        subnets: the subnets of the control plane's network interfaces.
        services: range of Kubernetes services.
        authorized: ranges that may connect to the API.
        public: whether it has a public endpoint.
        secrets_key: ARN of the key that encrypts secrets and logs.
        log_retention_days: how long control-plane logs are kept.
        admins: ARNs of roles that administer the cluster.
        readers: ARNs of roles that may only read the cluster.
        previewers: ARNs of roles that may only preview.
        has_default_admin: whether the cluster may have been deployed with the provider's identity as its only
            administrator.
        keeps_version: whether `version` applies to a new cluster only.
        outlived_by: resources to delete after the cluster: the addresses of its load balancer, whose network
            interfaces use them for minutes after the Service is deleted.
        vpc: ID of the subnets' VPC, if it is an existing one. A cluster that runs in another is an error.
        provider: the settings of the caller's provider, as which the kubeconfig signs in.
    """

    cluster_name: str
    region: pulumi.Input[str]
    partition: pulumi.Input[str]
    version: str
    role: pulumi.Input[str]
    role_ready: Sequence[pulumi.Resource]
    subnets: Sequence[pulumi.Input[str]]
    services: str
    authorized: Sequence[str]
    public: bool
    secrets_key: pulumi.Input[str]
    log_retention_days: int
    admins: Sequence[str]
    protect: bool
    tags: Mapping[str, pulumi.Input[str]]
    readers: Sequence[str] = ()
    previewers: Sequence[str] = ()
    has_default_admin: bool = False
    keeps_version: bool = False
    outlived_by: Sequence[pulumi.Resource] = ()
    vpc: str | None = None
    provider: pulumi.Input[ProviderSettings] = field(default_factory=dict[str, str])


class AwsControlPlane(pulumi.ComponentResource):
    """The control plane.

    Attributes:
        access: the administrators' access entries and, for a private endpoint, the security group rule for
            their networks. The API is not accessible before.
        kubeconfig: the cluster's kubeconfig; secret.
    """

    cluster: eks.Cluster
    access: list[pulumi.Resource]
    kubeconfig: pulumi.Output[str]

    def __init__(
        self, name: str, args: AwsControlPlaneArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AwsCluster", name, None, opts)
        # Otherwise EKS creates this log group itself, without encryption and retention.
        log_group = f"/aws/eks/{args.cluster_name}/cluster"
        region = args.region if isinstance(args.region, str) else "<region>"
        remedy = build_log_group_error_hook(f"{name}-log-group", log_group, region)
        logs = cloudwatch.LogGroup(
            name,
            name=log_group,
            retention_in_days=args.log_retention_days,
            kms_key_id=args.secrets_key,
            tags=dict(args.tags),
            opts=pulumi.ResourceOptions(
                parent=self, hooks=pulumi.ResourceHookBinding(on_error=[remedy])
            ),
        )
        checks = build_validation_hook(
            f"{name}-cluster-checks", validate_kubernetes_version, _build_vpc_check(args.vpc)
        )
        self.cluster = eks.Cluster(
            name,
            name=args.cluster_name,
            version=args.version,
            role_arn=args.role,
            vpc_config=eks.ClusterVpcConfigArgs(
                subnet_ids=list(args.subnets),
                endpoint_private_access=True,
                endpoint_public_access=args.public,
                public_access_cidrs=as_input_list(args.authorized) if args.public else None,
            ),
            kubernetes_network_config=eks.ClusterKubernetesNetworkConfigArgs(
                ip_family="ipv4", service_ipv4_cidr=as_input(args.services)
            ),
            encryption_config=eks.ClusterEncryptionConfigArgs(
                provider=eks.ClusterEncryptionConfigProviderArgs(key_arn=args.secrets_key),
                resources=["secrets"],
            ),
            enabled_cluster_log_types=list(LOG_TYPES),
            access_config=eks.ClusterAccessConfigArgs(
                authentication_mode="API", bootstrap_cluster_creator_admin_permissions=False
            ),
            upgrade_policy=eks.ClusterUpgradePolicyArgs(support_type="STANDARD"),
            zonal_shift_config=eks.ClusterZonalShiftConfigArgs(enabled=True),
            bootstrap_self_managed_addons=False,
            deletion_protection=args.protect,
            tags=dict(args.tags),
            opts=pulumi.ResourceOptions(
                parent=self,
                depends_on=[logs, *args.role_ready, *args.outlived_by],
                protect=args.protect or None,
                ignore_changes=["version"] if args.keeps_version else None,
                hooks=pulumi.ResourceHookBinding(
                    before_create=[checks],
                    before_update=[checks],
                    on_error=[build_key_grant_retry_hook(f"{name}-cluster-rights")],
                ),
            ),
        )
        self.access = [
            self._grant_admin_access(f"{name}-admin", label, admin, args, is_first=position == 0)
            for position, (label, admin) in enumerate(label_items(args.admins).items())
        ]
        self._admit_group(f"{name}-reader", READERS, args.readers, args)
        self._admit_group(f"{name}-previewer", PREVIEWERS, args.previewers, args)
        if not args.public:
            self.access += [
                self._allow_api_access(f"{name}-api-{label}", cidr, args)
                for label, cidr in label_items(args.authorized).items()
            ]
        self.kubeconfig = pulumi.Output.secret(
            pulumi.Output.all(
                self.cluster.endpoint,
                self.cluster.certificate_authority.data,
                args.region,
                args.provider,
            ).apply(lambda known: self._render_kubeconfig(args.cluster_name, *known))
        )
        self.register_outputs({"name": args.cluster_name, "endpoint": self.cluster.endpoint})

    def _render_kubeconfig(
        self,
        cluster_name: str,
        server: str,
        ca: str | None,
        region: str,
        provider: ProviderSettings,
    ) -> str:
        login, environment = build_login(self, provider)
        return render_kubeconfig(
            context=cluster_name,
            server=server,
            certificate_authority=ca or "",
            command="aws",
            arguments=[
                "eks", "get-token", "--output", "json",
                "--cluster-name", cluster_name, "--region", region,
                *login,
            ],
            environment=environment,
        )  # fmt: skip

    def _allow_api_access(self, name: str, cidr: str, args: AwsControlPlaneArgs) -> pulumi.Resource:
        """Lets a range reach the private API endpoint. By default its security group allows only nodes
        (EKS, "Cluster API server endpoint").
        """
        return vpc.SecurityGroupIngressRule(
            name,
            security_group_id=self.cluster.vpc_config.apply(
                lambda config: config.cluster_security_group_id or ""
            ),
            description="Kubernetes API, for authorized networks",
            cidr_ipv4=as_input(cidr),
            ip_protocol="tcp",
            from_port=443,
            to_port=443,
            tags=dict(args.tags),
            opts=pulumi.ResourceOptions(parent=self),
        )

    def _admit_group(
        self, name: str, group: str, roles: Sequence[str], args: AwsControlPlaneArgs
    ) -> None:
        for label, role in label_items(roles).items():
            eks.AccessEntry(
                f"{name}-{_shorten_arn(label)}",
                cluster_name=self.cluster.name,
                principal_arn=as_input(role),
                type="STANDARD",
                kubernetes_groups=[group],
                tags=dict(args.tags),
                opts=pulumi.ResourceOptions(parent=self),
            )

    def _grant_admin_access(
        self, prefix: str, label: str, principal: str, args: AwsControlPlaneArgs, *, is_first: bool
    ) -> pulumi.Resource:
        name = f"{prefix}-{_shorten_arn(label)}"
        # It may be the default administrator, and EKS would refuse a second entry for the same role.
        follows_default = args.has_default_admin and is_first and all(map(is_known, args.admins))
        aliases = [pulumi.Alias(name=f"{prefix}-output-1")] if follows_default else []
        child = pulumi.ResourceOptions(parent=self, aliases=aliases)
        entry = eks.AccessEntry(
            name,
            cluster_name=self.cluster.name,
            principal_arn=as_input(principal),
            type="STANDARD",
            tags=dict(args.tags),
            opts=child,
        )
        return eks.AccessPolicyAssociation(
            name,
            cluster_name=self.cluster.name,
            principal_arn=as_input(principal),
            policy_arn=format_input(
                "arn:{}:eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy", args.partition
            ),
            access_scope=eks.AccessPolicyAssociationAccessScopeArgs(type="cluster"),
            opts=pulumi.ResourceOptions.merge(child, pulumi.ResourceOptions(depends_on=[entry])),
        )


def _shorten_arn(arn: str) -> str:
    """Returns a principal's account and name, since '::' separates the parts of a URN."""
    return arn.rpartition("::")[2].replace(":", "-")


def _build_vpc_check(vpc_id: str | None) -> Check:
    """Returns `validate_vpc` for an ID that may be an Output, which the cluster's subnets wait for."""
    known: list[str | None] = [None]
    apply_inputs(known.append, vpc_id)
    return lambda type_, inputs, running: validate_vpc(known[-1], type_, inputs, running)


def validate_vpc(
    wanted: str | None, type_: str, inputs: Properties, running: Properties | None
) -> Iterator[str]:
    """Yields an error if an existing cluster would move to another VPC, which EKS can't do."""
    del type_, inputs
    current = ((running or {}).get("vpcConfig") or {}).get("vpcId")
    if wanted and current and wanted != current:
        yield (
            f"network.existing.vpc: the cluster runs in {current}, and EKS can't move it; "
            f"{NETWORK_CHANGE_REMEDY}"
        )
