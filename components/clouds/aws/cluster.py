"""`warren:clouds:AwsCluster`: an EKS control plane and its administrators.

Made of `pulumi_aws.eks` resources, not of `pulumi_eks`: all properties are visible in a preview and testable,
and neither kubectl nor Node is needed.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

import pulumi
from pulumi_aws import cloudwatch, eks, vpc

from warren.components.clouds.aws.errors import (
    build_key_grant_retry_hook,
    build_log_group_error_hook,
)
from warren.components.clusters.cluster_checks import (
    NETWORK_CHANGE_REMEDY,
    Properties,
    build_validation_hook,
    validate_kubernetes_version,
)
from warren.components.clusters.kubeconfig import render_kubeconfig

LOG_TYPES = ("api", "audit", "authenticator", "controllerManager", "scheduler")


@dataclass(frozen=True)
class AwsClusterArgs:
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
        keeps_version: whether `version` applies to a new cluster only.
        outlived_by: resources to delete after the cluster: the addresses of its load balancer, whose network
            interfaces use them for minutes after the Service is deleted.
        vpc: ID of the subnets' VPC, if it is an existing one. A cluster that runs in another is an error.
    """

    cluster_name: str
    region: str
    partition: str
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
    tags: Mapping[str, str]
    keeps_version: bool = False
    outlived_by: Sequence[pulumi.Resource] = ()
    vpc: str | None = None


class AwsCluster(pulumi.ComponentResource):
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
        self, name: str, args: AwsClusterArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AwsCluster", name, None, opts)
        # Otherwise EKS creates this log group itself, without encryption and retention.
        log_group = f"/aws/eks/{args.cluster_name}/cluster"
        remedy = build_log_group_error_hook(f"{name}-log-group", log_group, args.region)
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
            f"{name}-cluster-checks", validate_kubernetes_version, partial(validate_vpc, args.vpc)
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
                public_access_cidrs=list(args.authorized) if args.public else None,
            ),
            kubernetes_network_config=eks.ClusterKubernetesNetworkConfigArgs(
                ip_family="ipv4", service_ipv4_cidr=args.services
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
                protect=args.protect,
                ignore_changes=["version"] if args.keeps_version else None,
                hooks=pulumi.ResourceHookBinding(
                    before_create=[checks],
                    before_update=[checks],
                    on_error=[build_key_grant_retry_hook(f"{name}-cluster-rights")],
                ),
            ),
        )
        self.access = [
            resource
            for position, admin in enumerate(args.admins, start=1)
            for resource in self._grant_admin_access(f"{name}-admin", position, admin, args)
        ]
        if not args.public:
            self.access += [
                self._allow_api_access(f"{name}-api-{cidr}", cidr, args) for cidr in args.authorized
            ]
        self.kubeconfig = pulumi.Output.secret(
            pulumi.Output.all(self.cluster.endpoint, self.cluster.certificate_authority.data).apply(
                lambda values: render_kubeconfig(
                    context=args.cluster_name,
                    server=values[0],
                    certificate_authority=values[1] or "",
                    command="aws",
                    arguments=[
                        *("eks", "get-token", "--output", "json"),
                        *("--cluster-name", args.cluster_name, "--region", args.region),
                    ],
                )
            )
        )
        self.register_outputs({"name": args.cluster_name, "endpoint": self.cluster.endpoint})

    def _allow_api_access(self, name: str, cidr: str, args: AwsClusterArgs) -> pulumi.Resource:
        """Lets a range reach the private API endpoint. By default its security group allows only nodes
        (EKS, "Cluster API server endpoint").
        """
        return vpc.SecurityGroupIngressRule(
            name,
            security_group_id=self.cluster.vpc_config.apply(
                lambda config: config.cluster_security_group_id or ""
            ),
            description="Kubernetes API, for authorized networks",
            cidr_ipv4=cidr,
            ip_protocol="tcp",
            from_port=443,
            to_port=443,
            tags=dict(args.tags),
            opts=pulumi.ResourceOptions(parent=self),
        )

    def _grant_admin_access(
        self, prefix: str, position: int, principal: str, args: AwsClusterArgs
    ) -> list[pulumi.Resource]:
        # By account and name, since '::' separates the parts of a URN.
        name = f"{prefix}-{principal.partition('::')[2].replace(':', '-')}"
        # Earlier releases named it by its position.
        child = pulumi.ResourceOptions(
            parent=self, aliases=[pulumi.Alias(name=f"{prefix}-{position}")]
        )
        entry = eks.AccessEntry(
            name,
            cluster_name=self.cluster.name,
            principal_arn=principal,
            type="STANDARD",
            tags=dict(args.tags),
            opts=child,
        )
        return [
            eks.AccessPolicyAssociation(
                name,
                cluster_name=self.cluster.name,
                principal_arn=principal,
                policy_arn=(
                    f"arn:{args.partition}:eks::aws:cluster-access-policy/"
                    "AmazonEKSClusterAdminPolicy"
                ),
                access_scope=eks.AccessPolicyAssociationAccessScopeArgs(type="cluster"),
                opts=pulumi.ResourceOptions.merge(
                    child, pulumi.ResourceOptions(depends_on=[entry])
                ),
            )
        ]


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
