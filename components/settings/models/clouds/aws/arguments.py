"""Arguments of `aws.Cluster` and `aws.StorageClass`."""

# The models are frozen, and the class fills in what is left out from its provider.
# pyright: reportIncompatibleVariableOverride=false

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from pydantic import Field

from warren.components.settings.models.clouds.arguments import (
    OptionalApi,
    OptionalEgress,
    validate_network_arguments,
)
from warren.components.settings.models.clouds.aws.existing_network import (
    Subnets,
    VpcId,
    validate_subnets,
)
from warren.components.settings.models.clouds.aws.region import (
    AwsAccount,
    AwsPrincipal,
    AwsRegionName,
    AwsStorage,
    EksSettings,
)
from warren.components.settings.models.clouds.aws.rules import TAGS, validate_ebs_throughput
from warren.components.settings.models.clouds.existing_network import find_new_network_keys
from warren.components.settings.models.clouds.tags import Tags
from warren.components.settings.models.clouds.values import (
    accept_output,
)
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.settings.values import StringFormat

KmsKeyArn = Annotated[
    str,
    StringFormat(
        r"^arn:aws[a-z-]*:kms:[-a-z0-9]+:[0-9]{12}:(key|alias)/[-\w/]+$",
        "the ARN of a KMS key; write the key's arn, not its id",
        2048,
    ),
    accept_output("arn:aws:kms:us-output-1:999999999999:key/{}"),
]


class AwsClusterArguments(EksSettings):
    """An EKS cluster, in a new VPC or in yours."""

    api: OptionalApi = None
    account: AwsAccount | None = Field(
        default=None,
        description="AWS account ID; the provider's by default. A provider of another account is refused.",
    )
    region: Annotated[AwsRegionName, accept_output("us-output-{}")] | None = Field(
        default=None, description="AWS region, such as us-east-1; the provider's by default."
    )
    admins: Annotated[list[AwsPrincipal], Field(min_length=1)] | None = Field(
        default=None,
        description="ARNs of the IAM roles that administer the cluster, first the one that deploys. By "
        "default only the role or user that the provider is signed in as.",
    )
    vpc_id: VpcId | None = Field(default=None, description="ID of your VPC; a new VPC by default.")
    subnet_ids: Subnets | None = Field(
        default=None,
        description="IDs of three private subnets of your VPC in different zones, for nodes and pods. "
        "Another order replaces the node groups.",
    )
    public_subnet_ids: Subnets | None = Field(
        default=None,
        description="IDs of three public subnets in the same zones, for load balancers. By default AWS "
        "finds them by their tags.",
    )
    egress: OptionalEgress = None

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from validate_network_arguments(self, ["vpc_id", "subnet_ids"], ["public_subnet_ids"])
        yield from validate_subnets(self, "subnet_ids", "public_subnet_ids")
        if self.vpc_id:
            yield from find_new_network_keys(self, "zones", existing="vpc_id")
            yield from prefix_findings(
                ("network",), find_new_network_keys(self.network, "cidr", existing="vpc_id")
            )


class AwsStorageClassArguments(AwsStorage):
    """A class of EBS volumes."""

    key: KmsKeyArn | None = Field(
        default=None,
        description="ARN of the KMS key that encrypts the volumes, which the volume driver's role must be "
        "allowed to use; the account's default key for EBS otherwise.",
    )
    tags: Tags = Field(default_factory=dict, description="Tags of new volumes.")

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from validate_ebs_throughput(self.type, self.iops, self.throughput)
        yield from TAGS.validate_tags(self.tags)
