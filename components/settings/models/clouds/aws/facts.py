"""Facts about AWS: its regions and zones, its quotas, and the changes that replace a resource."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date

from warren.components.settings.models.clouds.aws.machines import parse_instance_type
from warren.components.settings.models.clouds.quotas import QuotaNeed, Resource, inputs_of_type
from warren.components.settings.models.clouds.registry import LoadBalancerFacts
from warren.components.settings.models.clouds.versions import KubernetesVersions

REGIONS: tuple[str, ...] = (
    "af-south-1", "ap-east-1", "ap-east-2", "ap-northeast-1", "ap-northeast-2", "ap-northeast-3",
    "ap-south-1", "ap-south-2", "ap-southeast-1", "ap-southeast-2", "ap-southeast-3",
    "ap-southeast-4", "ap-southeast-5", "ap-southeast-6", "ap-southeast-7",
    "ca-central-1", "ca-west-1", "cn-north-1", "cn-northwest-1", "eu-central-1", "eu-central-2",
    "eu-north-1", "eu-south-1", "eu-south-2", "eu-west-1", "eu-west-2", "eu-west-3",
    "eusc-de-east-1", "il-central-1", "me-central-1", "me-south-1", "mx-central-1", "sa-east-1",
    "us-east-1", "us-east-2", "us-west-1", "us-west-2", "us-gov-east-1", "us-gov-west-1",
)  # fmt: skip

_DIRECTIONS = {
    "north": "n",
    "northeast": "ne",
    "northwest": "nw",
    "south": "s",
    "southeast": "se",
    "southwest": "sw",
    "east": "e",
    "west": "w",
    "central": "c",
    "gov": "g",
}
WITHOUT_CONTROL_PLANES = ("use1-az3", "usw1-az2", "cac1-az3")
"""Zones that EKS takes no subnets of a cluster in (EKS, "Network requirements for VPC and subnets")."""

_ZONES = {
    # EKS control planes are not offered in use1-az3 and cac1-az3; apne1-az3 is closed to new
    # accounts.
    "us-east-1": ("1", "2", "4"),
    "ca-central-1": ("1", "2", "4"),
    "ap-northeast-1": ("1", "2", "4"),
}


def default_zone_ids(region: str) -> tuple[str, ...]:
    """Returns three zone identifiers of an AWS region (`use1-az1`), where EKS control planes are offered.

    Identifiers, since the letters of zone names mean other places in other accounts.
    """
    *place, number = region.split("-")
    short = place[0] + "".join(_DIRECTIONS.get(part, part) for part in place[1:]) + number
    return tuple(f"{short}-az{zone}" for zone in _ZONES.get(region, ("1", "2", "3")))


def arn_partition(region: str) -> str:
    if region.startswith("cn-"):
        return "aws-cn"
    if region.startswith("us-gov-"):
        return "aws-us-gov"
    return "aws-eusc" if region.startswith("eusc-") else "aws"


SURGE = 2
"""Additional nodes of a node group in one zone during an update (EKS, "Understand each phase of node
updates")."""


def count_aws_quotas(resources: Sequence[Resource]) -> list[QuotaNeed]:
    """Counts vCPUs and addresses. On-demand instances (L-1216C47A) and spot instances have separate
    quotas."""
    groups = inputs_of_type(resources, "aws:eks/nodeGroup:NodeGroup")
    if not groups:
        return []
    (template, *_) = inputs_of_type(resources, "aws:ec2/launchTemplate:LaunchTemplate")
    specs = parse_instance_type(str(template["instanceType"]))
    cores = (specs and specs.cores) or 0
    nodes = sum(int(group["scalingConfig"]["desiredSize"]) for group in groups)
    kind = "of spot instances" if groups[0].get("capacityType") == "SPOT" else "on demand"
    return [
        QuotaNeed(f"vCPUs {kind}", nodes * cores, SURGE * len(groups) * cores),
        QuotaNeed("elastic addresses", len(inputs_of_type(resources, "aws:ec2/eip:Eip"))),
    ]


REPLACING: Mapping[str, tuple[str, ...]] = {
    "aws:ec2/vpc:Vpc": (r"cidrBlock",),
    "aws:ec2/subnet:Subnet": (r"cidrBlock", r"availabilityZone(Id)?", r"vpcId"),
    "aws:ec2/defaultSecurityGroup:DefaultSecurityGroup": (r"vpcId",),
    "aws:ec2/flowLog:FlowLog": (r"logDestination", r"vpcId"),
    "aws:ec2/routeTable:RouteTable": (r"vpcId",),
    "aws:ec2/natGateway:NatGateway": (r"allocationId", r"connectivityType", r"subnetId"),
    "aws:ec2/routeTableAssociation:RouteTableAssociation": (r"subnetId",),
    "aws:eks/cluster:Cluster": (
        r"name",
        r"roleArn",
        r"bootstrapSelfManagedAddons",
        r"encryptionConfig\.provider\..*",
        r"kubernetesNetworkConfig\.(ipFamily|serviceIpv4Cidr)",
    ),
    "aws:eks/nodeGroup:NodeGroup": (
        r"amiType",
        r"capacityType",
        r"clusterName",
        r"diskSize",
        r"instanceTypes.*",
        r"launchTemplate\.id",
        r"nodeGroupName.*",
        r"nodeRoleArn",
        r"subnetIds.*",
    ),
    "aws:eks/accessEntry:AccessEntry": (r"clusterName", r"principalArn", r"type"),
    "aws:eks/accessPolicyAssociation:AccessPolicyAssociation": (r".*",),
    "aws:eks/addon:Addon": (r"addonName", r"clusterName"),
    "aws:eks/podIdentityAssociation:PodIdentityAssociation": (
        r"clusterName",
        r"namespace",
        r"serviceAccount",
    ),
    "aws:s3/bucket:Bucket": (r"bucket", r"region"),
    "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration": (r"bucket", r"region"),
    "aws:s3/bucketPolicy:BucketPolicy": (r"bucket", r"region"),
    "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock": (r"bucket", r"region"),
    "aws:s3/bucketVersioning:BucketVersioning": (r"bucket", r"region"),
    "aws:iam/role:Role": (r"name", r"namePrefix", r"path"),
    "aws:iam/rolePolicy:RolePolicy": (r"name", r"role"),
    "aws:iam/rolePolicyAttachment:RolePolicyAttachment": (r"policyArn", r"role"),
    "aws:route53/healthCheck:HealthCheck": (r"type", r"requestInterval", r"referenceName"),
    "aws:route53/record:Record": (r"name", r"setIdentifier", r"zoneId"),
    "aws:route53/zone:Zone": (r"name",),
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": (r"securityGroupId",),
    "aws:cloudwatch/logGroup:LogGroup": (r"name", r"namePrefix"),
}
"""Properties of AWS resources whose change replaces the resource: `ForceNew` in the Terraform provider behind
pulumi-aws."""

POD_IDENTITY_AGENT = "169.254.170.23/32"
"""The EKS Pod Identity Agent, on port 80."""

EKS = KubernetesVersions(
    "EKS",
    "aws:eks/cluster:Cluster",
    "version",
    {
        "1.32": date(2026, 3, 23),
        "1.33": date(2026, 7, 29),
        "1.34": date(2026, 12, 2),
        "1.35": date(2027, 3, 27),
        "1.36": date(2027, 8, 2),
    },
)
"""End of standard support, after which AWS upgrades a cluster by itself (EKS user guide, "Kubernetes version
lifecycle"). The first is the oldest in extended support."""

_LOAD_BALANCER = "service.beta.kubernetes.io/aws-load-balancer"

AWS_INTERNAL = f"{_LOAD_BALANCER}-internal"
AWS_SCHEME = f"{_LOAD_BALANCER}-scheme"
"""Only the AWS Load Balancer Controller and EKS Auto Mode read this annotation."""

AWS_PRIVATE_ADDRESSES = f"{_LOAD_BALANCER}-private-ipv4-addresses"

AWS_SUBNETS = f"{_LOAD_BALANCER}-subnets"
"""Annotation with the subnets of a load balancer, which AWS otherwise finds by their tags."""


def is_for_load_balancer_controller(annotations: Mapping[str, str]) -> bool:
    """Returns whether a Service asks for the AWS Load Balancer Controller, and not for the one in EKS."""
    return annotations.get(f"{_LOAD_BALANCER}-type") in ("external", "nlb-ip")


def _is_private_by_controller(annotations: Mapping[str, str]) -> bool | None:
    """The AWS Load Balancer Controller reads its scheme first, and is internal by default."""
    if not is_for_load_balancer_controller(annotations):
        return None
    if scheme := annotations.get(AWS_SCHEME):
        return scheme != "internet-facing"
    return annotations.get(AWS_INTERNAL) != "false"


def _read_scheme(annotations: Mapping[str, str]) -> tuple[bool, bool | None]:
    """Returns whether the controller in EKS makes a load balancer internal, and whether the others do.

    The second is None without an annotation, since the cluster's owner chooses the default.
    """
    if (is_private := _is_private_by_controller(annotations)) is not None:
        return is_private, is_private
    is_internal = annotations.get(AWS_INTERNAL, "") not in ("", "false")
    scheme = annotations.get(AWS_SCHEME)
    return is_internal, scheme == "internal" if scheme else is_internal or None


LOAD_BALANCER = LoadBalancerFacts(
    # The cloud controller accepts any value but `false` (cloud-provider-aws, `EnsureLoadBalancer`).
    internal={AWS_INTERNAL: [], AWS_SCHEME: ["internal"]},
    of_other_controllers=(AWS_SCHEME,),
    provider_words=("aws",),
    addresses=(f"{_LOAD_BALANCER}-eip-allocations",),
    placement=(AWS_SUBNETS,),
    replacing=tuple(
        f"{_LOAD_BALANCER}-{key}"
        for key in ("type", "name", "private-ipv4-addresses", "ipv6-addresses")
    ),
    internal_addresses=(AWS_PRIVATE_ADDRESSES,),
    read_scheme=_read_scheme,
    is_private=_is_private_by_controller,
)
