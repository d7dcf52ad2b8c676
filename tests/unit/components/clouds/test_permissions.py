"""The clouds' pages against what the program registers: permissions on AWS.

CloudFormation's schemas, which ship inside cfn-lint, say what AWS wants for a resource.
"""

import json
import re
from fnmatch import fnmatchcase
from functools import cache

import pytest

from tests.support.cloud_regions import region, values
from tests.support.environments import tool_environment
from tests.support.global_names import HOSTS, names, stack
from tests.support.pages import CLOUD_TITLES, read_section
from tests.support.paths import ROOT
from tests.unit.components.clouds.buckets import MANAGED, register_pair
from tests.unit.components.clouds.plans import plan
from warren.components.settings import parse
from warren.components.settings.declarations import Declarations
from warren.plan.aws_policy import build_aws_policy

ACCOUNT = region("aws")["account"]
PAGES = {cloud: read_section("docs/clouds.md", title) for cloud, title in CLOUD_TITLES.items()}
KINDS = {
    "AccessPolicyAssociation": ["eks::AccessEntry"],
    "Addon": ["eks::Addon", "eks::PodIdentityAssociation"],
    "DefaultSecurityGroup": ["ec2::SecurityGroup"],
    "InternetGateway": ["ec2::InternetGateway", "ec2::VPCGatewayAttachment"],
    "LogGroup": ["logs::LogGroup"],
    "Record": ["route53::RecordSet"],
    "RolePolicyAttachment": ["iam::Role"],
    "RouteTable": ["ec2::RouteTable", "ec2::Route"],
    "RouteTableAssociation": ["ec2::SubnetRouteTableAssociation"],
    "SecurityGroupIngressRule": ["ec2::SecurityGroupIngress"],
    "Zone": ["route53::HostedZone"],
}
"""What CloudFormation calls a type by another name."""

NOT_USED = {
    "addresses of private NAT and more of one gateway": (
        "ec2:AcceptAddressTransfer",
        "ec2:AssignPrivateNatGatewayAddress",
        "ec2:AssociateAddress",
        "ec2:AssociateNatGatewayAddress",
        "ec2:DisassociateNatGatewayAddress",
        "ec2:UnassignPrivateNatGatewayAddress",
    ),
    "IPv6, VPN gateways, tenancy and the VPC's encryption control": (
        "ec2:AssociateSubnetCidrBlock",
        "ec2:AttachVpnGateway",
        "ec2:CreateVpcEncryptionControl",
        "ec2:DetachVpnGateway",
        "ec2:DisassociateSubnetCidrBlock",
        "ec2:ModifyVpcTenancy",
    ),
    "a VPC's default group can be neither made nor deleted": (
        "ec2:CreateSecurityGroup",
        "ec2:DeleteSecurityGroup",
    ),
    "a security group's MaxRules": (
        "ec2:ModifySecurityGroupAttribute",
        "ec2:ResetSecurityGroupAttribute",
    ),
    "flow logs of a core network; ours are of a VPC": ("networkmanager:GetCoreNetwork",),
    "a pod identity's WorkloadIdentityConfig; ours name a role": (
        "iam:PassWorkloadIdentityTemplate",
    ),
    "a zone's tier": ("route53:UpdateHostedZoneTier",),
    "flow logs into a bucket; ours go to CloudWatch by a role": (
        "autoscaling:DescribeTags",
        "logs:CreateLogDelivery",
        "logs:DeleteLogDelivery",
        "s3:GetBucketPolicy",
        "s3:PutBucketPolicy",
    ),
    "EKS Auto Mode's instance profiles": (
        "iam:AddRoleToInstanceProfile",
        "iam:CreateInstanceProfile",
        "iam:DeleteInstanceProfile",
        "iam:RemoveRoleFromInstanceProfile",
        "iam:TagInstanceProfile",
    ),
    "only an administrator takes a boundary away": ("iam:DeleteRolePermissionsBoundary",),
    "log groups' policies, indexes and delivery to elsewhere": (
        "firehose:TagDeliveryStream",
        "logs:DeleteDataProtectionPolicy",
        "logs:DeleteIndexPolicy",
        "logs:DeleteResourcePolicy",
        "logs:GetDataProtectionPolicy",
        "logs:PutBearerTokenAuthentication",
        "logs:PutDataProtectionPolicy",
        "logs:PutIndexPolicy",
        "logs:PutLogGroupDeletionProtection",
        "logs:PutResourcePolicy",
        "s3:REST.PUT.OBJECT",
    ),
    "health checks of alarms and routing controls; private zones and query logs": (
        "cloudwatch:DescribeAlarms",
        "route53-recovery-control-config:DescribeRoutingControl",
        "route53:AssociateVPCWithHostedZone",
        "route53:CreateQueryLoggingConfig",
        "route53:DeleteQueryLoggingConfig",
        "route53:DisassociateVPCFromHostedZone",
        "route53:UpdateHostedZoneFeatures",
    ),
}
"""What the schemas name for ways of using a type that warren does not use, by the reason."""

MADE_WITH_TAGS = {
    "ec2:AllocateAddress": "aws:ec2/eip:Eip",
    "ec2:CreateFlowLogs": "aws:ec2/flowLog:FlowLog",
    "ec2:CreateInternetGateway": "aws:ec2/internetGateway:InternetGateway",
    "ec2:CreateLaunchTemplate": "aws:ec2/launchTemplate:LaunchTemplate",
    "ec2:CreateNatGateway": "aws:ec2/natGateway:NatGateway",
    "ec2:CreateRouteTable": "aws:ec2/routeTable:RouteTable",
    "ec2:CreateSubnet": "aws:ec2/subnet:Subnet",
    "ec2:CreateVpc": "aws:ec2/vpc:Vpc",
    "kms:CreateKey": "aws:kms/key:Key",
    "kms:TagResource": "aws:kms/key:Key",
}
"""Calls that carry the tags of what they make; `aws:RequestTag` matches on no other call."""


@cache
def policy():
    naming = {"cloud": "aws", "account": ACCOUNT}
    bounded = region("aws", permissions_boundary=f"arn:aws:iam::{ACCOUNT}:policy/boundary")
    here = parse(values({"here": bounded}, naming=naming, backup={"to": MANAGED}))
    state = {"state_bucket": "state", "state_key": f"arn:aws:kms:us-east-1:{ACCOUNT}:key/1"}
    return build_aws_policy(Declarations().add_settings(here), "warren", "test", ACCOUNT, **state)[
        "Statement"
    ]


def actions(statement):
    given = statement["Action"]
    return [given] if isinstance(given, str) else given


def registered(package, *recordings):
    every = [item.type for recording in recordings for item in recording.custom()]
    return {type_ for type_ in every if type_.startswith(f"{package}:")}


@cache
def needed():
    """IAM actions that making, reading, changing and deleting a resource calls, by type."""
    (folder,) = tool_environment("cloudformation").glob(
        "lib/python3*/site-packages/cfnlint/data/schemas"
    )
    of_region = json.loads((folder / "providers" / "us-east-1.json").read_text("utf-8"))
    files = {kind.lower(): file for kind, file in of_region.items()}
    whole = plan("aws", False), plan("aws", False, public=False), names(stack("aws"), HOSTS)
    found = {}
    for type_ in registered("aws", *whole):
        _, module, name = type_.split(":")
        found[type_] = set()
        for kind in KINDS.get(name, [f"{module.split('/')[0]}::{name}"]):
            file = folder / "resources" / f"{files[f'aws::{kind}'.lower()]}.json"
            handlers = json.loads(file.read_text("utf-8"))["handlers"]
            steps = [handlers.get(step, {}) for step in ("create", "read", "update", "delete")]
            actions = {action for step in steps for action in step.get("permissions", [])}
            assert actions, f"{kind} names no permission: the schemas have another form now"
            found[type_] |= actions
    return found


def test_the_policy_allows_what_the_registered_types_need() -> None:
    left_out = {action for reason in NOT_USED.values() for action in reason}
    allowed = [pattern for statement in policy() for pattern in actions(statement)]
    missing = {
        f"{action} ({type_})"
        for type_, wanted in needed().items()
        for action in wanted - left_out
        if not any(fnmatchcase(action, pattern) for pattern in allowed)
    }
    assert missing == set()
    assert left_out <= set().union(*needed().values()), "no schema names these any more"


def test_request_tag_condition_covers_only_tagged_calls() -> None:
    asked = {
        action
        for statement in policy()
        if any(
            "aws:RequestTag/" in key
            for test in statement.get("Condition", {}).values()
            for key in test
        )
        for action in actions(statement)
    }
    assert asked == set(MADE_WITH_TAGS)
    recording = plan("aws", False)
    for type_ in MADE_WITH_TAGS.values():
        assert {item.inputs["tags"]["project"] for item in recording.find(type_)} == {"warren"}


@pytest.mark.parametrize("statement", ["Roles", "RolesWithinTheBoundary"])
def test_policy_role_patterns_match_the_created_roles(statement: str) -> None:
    (roles,) = (item for item in policy() if item["Sid"] == statement)
    patterns = [resource.rsplit("/", 1)[1] for resource in roles["Resource"]]
    # AWS' provider lays a dash and a random part after the logical name.
    roles = register_pair("aws").find("aws:iam/role:Role")
    made = [f"{item.name}-1a2b3c4" for item in roles if item.provider == "here"]
    assert [name for name in made if not any(fnmatchcase(name, item) for item in patterns)] == []
    assert all(any(fnmatchcase(name, item) for name in made) for item in patterns)


UNMET = {
    # EKS user guide, "Encrypt Kubernetes secrets": the grant is asked for in the caller's own name.
    "kms:CreateGrant": "kms:GrantIsForAWSResource",
    # Follows CreateKey at once, and a key's tag takes minutes to count (KMS, "ABAC for AWS KMS").
    "kms:EnableKeyRotation": "aws:ResourceTag/project",
}
"""Calls that no `up` could make under a condition, and the condition."""


@pytest.mark.parametrize("action", UNMET)
def test_no_unmeetable_condition_blocks_the_first_up(action: str) -> None:
    given = [item for item in policy() if any(fnmatchcase(action, one) for one in actions(item))]
    keys = [{key for test in item.get("Condition", {}).values() for key in test} for item in given]
    assert keys
    assert any(UNMET[action] not in item for item in keys)


STATE = {
    "State": {"s3:DeleteObject", "s3:GetObject", "s3:ListBucket", "s3:PutObject"},
    "StateKey": {"kms:Decrypt", "kms:Encrypt"},
}
"""What Pulumi does with a state on S3, and with the key of its secrets."""


def test_the_policy_lets_pulumi_keep_its_state() -> None:
    found = {item["Sid"]: set(actions(item)) for item in policy() if item["Sid"] in STATE}
    assert found == STATE
    assert all(f"`{name}`" in PAGES["aws"] for name in ("--state-bucket", "--state-key"))


def test_documented_session_duration_matches_the_workflow() -> None:
    workflow = (ROOT / ".github" / "workflows" / "pulumi.yaml").read_text("utf-8")
    (seconds,) = re.findall(r"role-duration-seconds: .*'up' && '(\d+)'", workflow)
    assert f"--max-session-duration {seconds}`" in PAGES["aws"]
