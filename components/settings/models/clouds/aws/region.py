"""Settings of a region on AWS."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, ClassVar, Literal

from pydantic import AfterValidator, BeforeValidator, Field, WithJsonSchema

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.aws.existing_network import AwsExistingNetwork
from warren.components.settings.models.clouds.aws.facts import (
    AWS_SUBNETS,
    EKS,
    REGIONS,
    arn_partition,
    is_for_load_balancer_controller,
)
from warren.components.settings.models.clouds.aws.rules import (
    RULES_QUOTA,
    TAGS,
    count_security_group_rules,
    max_source_ranges,
    validate_ebs_volume,
    validate_eks_service_cidr,
    validate_zone_ids,
)
from warren.components.settings.models.clouds.base import (
    ROOM_FOR_PODS,
    ZONES,
    CloudRegion,
    ClusterSettings,
    Reclaim,
    Spot,
)
from warren.components.settings.models.clouds.existing_network import (
    EXISTING,
    find_new_network_keys,
)
from warren.components.settings.models.clouds.load_balancer import (
    is_public_load_balancer,
)
from warren.components.settings.models.clouds.values import (
    NetworkCidr,
    PrivateCidr,
    accept_output,
    is_known,
    is_list_output,
    require_quoted_digits,
)
from warren.components.settings.models.clouds.versions import validate_kubernetes_version
from warren.components.settings.models.region import AddressType
from warren.components.settings.validation.model import Finding, Loc, Model, find_duplicates
from warren.components.settings.validation.suggestions import suggest_dns
from warren.components.settings.values import Series, StringFormat, parse_quantity
from warren.components.shared.argument_names import name_key

AwsRegionName = Annotated[
    str,
    AfterValidator(lambda value: registry.validate_location(value, "aws")),
    WithJsonSchema({"type": "string", "enum": list(REGIONS)}),
]
AwsMachine = Annotated[
    str, AfterValidator(lambda value: registry.validate_machine_type(value, "aws"))
]
AwsAccount = Annotated[
    str,
    BeforeValidator(require_quoted_digits),
    StringFormat(r"^[0-9]{12}$", "an AWS account: twelve digits in quotes"),
    accept_output("999999{:06d}"),
]
AwsPrincipal = Annotated[
    str,
    StringFormat(
        r"^arn:aws[a-z-]*:iam::[0-9]{12}:(role|user)/[A-Za-z0-9_+=,.@/-]+$",
        "the ARN of a role or user; write for example arn:aws:iam::123456789012:role/operators",
        2048,
    ),
    accept_output("arn:aws:iam::999999999999:role/output-{}"),
]
AwsPolicyArn = Annotated[
    str,
    StringFormat(
        r"^arn:aws[a-z-]*:iam::([0-9]{12}|aws):policy/[A-Za-z0-9_+=,.@/-]+$",
        "the ARN of a policy; write for example arn:aws:iam::123456789012:policy/warren-boundary",
        2048,
    ),
    accept_output("arn:aws:iam::999999999999:policy/output-{}"),
]
EksRelease = Annotated[
    str,
    StringFormat(
        r"^[0-9]+\.[0-9]+\.[0-9]+-[0-9]{8}$",
        "a release of EKS' node image; write for example 1.36.1-20261210",
    ),
]


class EksNetwork(Model):
    """Address ranges of an EKS cluster."""

    cidr: NetworkCidr = Field(
        default="10.0.0.0/16",
        description=f"Address range of the VPC, {ROOM_FOR_PODS}; it may not overlap another region's.",
    )
    services: PrivateCidr = Field(
        default="172.20.0.0/16",
        description="Address range of Kubernetes Services, used inside the cluster only.",
    )
    security_group_rules: Annotated[int, Field(ge=RULES_QUOTA, le=1000)] = Field(
        default=RULES_QUOTA,
        description="The account's quota of inbound rules per security group (L-0EA8095F). Each source "
        "range of the brokers' load balancer needs two, or three with a standby.",
    )


class AwsNetwork(EksNetwork):
    """Address ranges of an AWS region."""

    existing: AwsExistingNetwork | None = Field(
        default=None,
        description="An existing VPC to use instead of a new one. "
        "A running region can't change its network.",
    )

    def find_errors(self) -> Iterator[Finding]:
        if self.existing:
            yield from find_new_network_keys(self, "cidr")


class AwsNodes(Model):
    """Nodes of an AWS region: a managed node group in each zone."""

    machine_type: AwsMachine = Field(
        default="m7i.xlarge", description="EC2 instance type: 4 vCPU, 16 GiB."
    )
    per_zone: Annotated[int, Field(ge=1, le=20)] = Field(
        default=1, description="Nodes in each of the three zones."
    )
    disk_gb: Annotated[int, Field(ge=20, le=1000)] = Field(
        default=50, description="Root volume in GiB."
    )
    spot: Spot = False
    release_version: EksRelease | None = Field(
        default=None,
        description="Release of the nodes' image, such as 1.36.1-20261210. Raise it to patch the nodes, "
        "which replaces them. Without it, existing nodes keep their image.",
    )


class AwsStorage(Model):
    """EBS volumes of the brokers."""

    type: Literal["gp3", "io2"] = Field(default="gp3", description="EBS volume type.")
    iops: Annotated[int, Field(ge=3000, le=80000)] = Field(default=3000, description="IOPS.")
    throughput: Annotated[int, Field(ge=125, le=2000)] | None = Field(
        default=125, description="Throughput in MiB/s; gp3 only."
    )
    reclaim: Reclaim = Field(default="Retain", description="Reclaim policy of the volumes.")

    def find_errors(self) -> Iterator[Finding]:
        if self.type == "io2" and self.throughput not in (None, 125):
            yield "throughput", "io2 derives it from iops; remove it"


class EksSettings(ClusterSettings):
    """An EKS cluster with its network and nodes."""

    account: AwsAccount = Field(
        description="AWS account ID. Credentials of other accounts are refused."
    )
    region: AwsRegionName = Field(description="AWS region, such as us-east-1.")
    zones: Annotated[list[str], Field(min_length=3, max_length=3)] | None = Field(
        default=None,
        description="Three availability zone IDs, such as use1-az1; by default three that EKS supports.",
    )
    kubernetes: Series = Field(
        default="1.36",
        description="Kubernetes minor version. The default applies to new clusters only: without this key "
        "an existing cluster keeps its version.",
    )
    admins: list[AwsPrincipal] = Field(
        min_length=1,
        description="ARNs of the IAM roles that administer the cluster, including the one that deploys.",
    )
    readers: list[AwsPrincipal] = Field(
        default_factory=list,
        description="ARNs of the IAM roles that search for drift. "
        "They may read the objects and Secrets of all namespaces, and forward the brokers' ports.",
    )
    previewers: list[AwsPrincipal] = Field(
        default_factory=list,
        description="ARNs of the IAM roles that preview pull requests. "
        "They may read no Secret in the cluster, and forward no port.",
    )
    permissions_boundary: AwsPolicyArn | None = Field(
        default=None,
        description="ARN of the IAM policy that limits every role that warren creates for the cluster. "
        "Existing roles get it in place.",
    )
    network: EksNetwork = Field(default_factory=EksNetwork, description="Address ranges.")
    nodes: AwsNodes = Field(default_factory=AwsNodes, description="Nodes.")

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from TAGS.validate_tags(self.tags)
        if self.region == "us-west-1" and self.zones is None:
            yield (
                "region",
                "us-west-1 has only two zones per account, and brokers need three; write us-west-2",
            )
        yield from validate_kubernetes_version(EKS, self.kubernetes)
        if is_known(self.region):
            yield from validate_zone_ids(self.region, self.zones or ())
        yield from find_duplicates("admins", self.admins or [])
        yield from find_duplicates("readers", self.readers)
        yield from find_duplicates("previewers", self.previewers)
        for arn in self.readers:
            if is_known(arn) and arn in (self.admins or ()):
                yield "readers", f"{arn} is in admins too, and EKS admits a role once; remove one"
        for arn in self.previewers:
            if is_known(arn) and arn in (*(self.admins or ()), *self.readers):
                text = f"{arn} is in admins or readers too, and EKS admits a role once; remove one"
                yield "previewers", text
        release = self.nodes.release_version
        if release and not (
            self.has_pinned_kubernetes_version() and release.startswith(f"{self.kubernetes}.")
        ):
            yield (
                ("nodes", "release_version"),
                f'{release} needs kubernetes: "{release.rsplit(".", 1)[0]}"; write that, or a release '
                "of the cluster's version",
            )
        if is_known(self.network.services):
            yield from validate_eks_service_cidr(self.network.services)
        if self.api and not self.api.public and is_list_output(self.api.authorized):
            yield (
                ("api", "authorized"),
                "is one Output, but each range of a private API is a rule of a security group; write a "
                "list of Outputs",
            )


class AwsRegion(EksSettings, CloudRegion):
    """A region on AWS: a VPC and an EKS cluster."""

    reserved: ClassVar[int] = ZONES

    cloud: Literal["aws"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
    network: AwsNetwork = Field(  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
        default_factory=AwsNetwork, description="Network and address ranges."
    )
    storage: AwsStorage = Field(default_factory=AwsStorage, description="Broker volumes.")

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        storage = self.storage
        size = parse_quantity(self.broker.storage) / 2**30
        yield from validate_ebs_volume(storage.type, storage.iops, storage.throughput, size)
        if existing := self.network.existing:
            yield from find_new_network_keys(self, "zones")
            service = self.broker.service
            has_subnets = existing.public_subnets or AWS_SUBNETS in service.annotations
            if is_public_load_balancer(service) and not has_subnets:
                yield (
                    (*EXISTING, "public_subnets"),
                    "missing, and the brokers' load balancer is public; write three subnets, or add "
                    'service.beta.kubernetes.io/aws-load-balancer-internal: "true" to '
                    f"{name_key('broker.service.annotations')}",
                )

    def validate_firewall_rules(self, ranges: int, ports: Sequence[int]) -> Iterator[Finding]:
        """Reports more source ranges than the nodes' security group has rules for."""
        quota = self.network.security_group_rules
        fit = max_source_ranges(quota, len(ports))
        if ranges > fit:
            yield (
                ("broker", "service", "allowed_sources"),
                f"{ranges} ranges need {count_security_group_rules(ranges, len(ports))} rules in the nodes' "
                f"security group, and its quota of {quota} allows {fit} ranges, including those of "
                "linked regions and health checks. Merge ranges, or raise the quota and write it "
                f"as {name_key('network.security_group_rules')}",
            )

    def find_name_server_obstacle(self, annotations: Mapping[str, str]) -> str | None:
        """The controller in EKS refuses mixed protocols (cloud-provider-aws, `checkMixedProtocol`)."""
        if is_for_load_balancer_controller(annotations):
            return None
        return f"EKS creates no load balancer with both UDP and TCP; {suggest_dns('aws')}"

    def count_own_sources(self) -> int:
        """The load balancer has a host name, so kube-proxy does not shorten the way through the NAT gateways.

        Those of an existing network serve other machines too, so only the stack's owner may allow them.
        """
        is_through_nat = self.has_new_network() and is_public_load_balancer(self.broker.service)
        return ZONES if is_through_nat else 0

    def exclusive_ranges(self) -> Mapping[str | Loc, str]:
        return {} if self.network.existing else {("network", "cidr"): self.network.cidr}

    def existing_ranges(self) -> Mapping[str | Loc, str]:
        existing = self.network.existing
        return {(*EXISTING, "cidr"): existing.cidr} if existing else {}

    def cluster_internal_ranges(self) -> Mapping[str | Loc, str]:
        return {("network", "services"): self.network.services}

    def node_type_and_count(self) -> tuple[str, int]:
        return self.nodes.machine_type, self.nodes.per_zone

    def uses_spot_nodes(self) -> bool:
        return self.nodes.spot

    def list_new_network_ranges(self) -> list[str]:
        return [] if self.network.existing else [self.network.cidr]

    def list_given_egress(self) -> list[str]:
        return self.network.existing.egress if self.network.existing else []

    def count_egress_ranges(self) -> int:
        existing = self.network.existing
        return len(existing.egress) if existing else ZONES

    def load_balancer_record_type(self) -> AddressType:
        return "CNAME"

    def cloud_location(self) -> str:
        return self.region

    def owner_and_realm(self) -> tuple[str, str]:
        """Returns the account and its partition."""
        return self.account, arn_partition(self.region)
