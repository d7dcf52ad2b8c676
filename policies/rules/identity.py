"""Identities: no static credentials, no broad roles; tags on resources."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, cast

from warren.policies.inputs import (
    as_json_object,
    as_mappings,
    as_strings,
    is_true_or_unknown,
    is_unknown,
    value_at,
)
from warren.policies.model import RegisteredResource, Rule, dispatch_by_type

_KEYS = {
    "aws:iam/accessKey:AccessKey",
    "aws:iam/userLoginProfile:UserLoginProfile",
    "gcp:serviceaccount/key:Key",
    "azure-native:storage:listStorageAccountKeys",
}
_CREDENTIAL_INPUTS = (
    "accessKey",
    "secretKey",
    "clientSecret",
    "credentials",
    "clientCertificatePassword",
)
_AWS_BROAD = {"AdministratorAccess", "PowerUserAccess"}
_AZURE_BROAD = {
    "8e3af657-a8ff-443c-a75c-2fe8c4bcb635": "Owner",
    "b24988ac-6180-42a0-ab88-20f7382dd24c": "Contributor",
    "18d7d88d-d35e-4fb5-a5c3-7773c20a72d9": "User Access Administrator",
}
_GCP_BROAD = {"roles/owner", "roles/editor"}
_TAGS = ("project", "stack", "region")
_LABELLED = {
    "aws:ec2/vpc:Vpc": "tags",
    "aws:ec2/subnet:Subnet": "tags",
    "aws:ec2/eip:Eip": "tags",
    "aws:ec2/natGateway:NatGateway": "tags",
    "aws:ec2/launchTemplate:LaunchTemplate": "tags",
    "aws:eks/cluster:Cluster": "tags",
    "aws:eks/nodeGroup:NodeGroup": "tags",
    "aws:kms/key:Key": "tags",
    "aws:iam/role:Role": "tags",
    "aws:cloudwatch/logGroup:LogGroup": "tags",
    "aws:route53/zone:Zone": "tags",
    "aws:s3/bucket:Bucket": "tags",
    "azure-native:resources:ResourceGroup": "tags",
    "azure-native:storage:StorageAccount": "tags",
    "azure-native:network:VirtualNetwork": "tags",
    "azure-native:network:PublicIPAddress": "tags",
    "azure-native:network:NatGateway": "tags",
    "azure-native:keyvault:Vault": "tags",
    "azure-native:containerservice:ManagedCluster": "tags",
    "azure-native:containerservice:AgentPool": "tags",
    "azure-native:compute:DiskEncryptionSet": "tags",
    "gcp:container/cluster:Cluster": "resourceLabels",
    "gcp:compute/address:Address": "labels",
    "gcp:kms/cryptoKey:CryptoKey": "labels",
    "gcp:dns/managedZone:ManagedZone": "labels",
    "gcp:storage/bucket:Bucket": "labels",
}


def _check_static_credentials(resource: RegisteredResource, _: bool) -> Iterator[str]:
    if resource.type in _KEYS:
        yield "it creates a static credential"
    elif resource.type.startswith("pulumi:providers:"):
        for key in _CREDENTIAL_INPUTS:
            if resource.inputs.get(key):
                yield f"the provider uses a static credential: {key}"


def _is_key_admin_statement(resource: RegisteredResource, statement: Mapping[str, Any]) -> bool:
    """Returns whether it is a KMS key's statement for the account's root, which needs all actions so that
    the key stays manageable.
    """
    principals = as_strings(value_at(dict(statement), "Principal.AWS"))
    return resource.type == "aws:kms/key:Key" and all(
        item.endswith(":root") and "*" not in item for item in principals or ["*"]
    )


def _check_policy_wildcards(resource: RegisteredResource, _: bool) -> Iterator[str]:
    policies = [resource.inputs.get("policy"), resource.inputs.get("assumeRolePolicy")]
    policies += [item.get("policy") for item in as_mappings(resource.inputs.get("inlinePolicies"))]
    for policy in policies:
        for statement in as_mappings(as_json_object(policy).get("Statement")):
            if statement.get("Effect") != "Allow" or _is_key_admin_statement(resource, statement):
                continue
            for action in as_strings(statement.get("Action")):
                if action == "*" or action.endswith(":*"):
                    yield f"the policy allows {action}"
            if statement.get("Principal") == "*" or "*" in as_strings(
                value_at(statement, "Principal.AWS")
            ):
                yield "the policy allows any principal: Principal is *"


def _check_aws_role(resource: RegisteredResource, _: bool) -> Iterator[str]:
    policy = str(resource.inputs.get("policyArn", "")).rsplit("/", 1)[-1]
    if policy in _AWS_BROAD:
        yield f"it grants {policy}"


def _check_azure_role(resource: RegisteredResource, _: bool) -> Iterator[str]:
    role = str(resource.inputs.get("roleDefinitionId", "")).rsplit("/", 1)[-1]
    if role in _AZURE_BROAD:
        yield f"it grants the role {_AZURE_BROAD[role]}"


def _check_gcp_role(resource: RegisteredResource, _: bool) -> Iterator[str]:
    if resource.inputs.get("role") in _GCP_BROAD:
        yield f"it grants {resource.inputs['role']}"
    if resource.inputs.get("member") in {"allUsers", "allAuthenticatedUsers"}:
        yield f"it grants a role to {resource.inputs['member']}"


_ROLES = {
    "azure-native:authorization:RoleAssignment": _check_azure_role,
    "gcp:projects/iAMMember:IAMMember": _check_gcp_role,
    "gcp:projects/iAMBinding:IAMBinding": _check_gcp_role,
    "gcp:kms/cryptoKeyIAMMember:CryptoKeyIAMMember": _check_gcp_role,
    "gcp:storage/bucketIAMMember:BucketIAMMember": _check_gcp_role,
    "aws:iam/rolePolicyAttachment:RolePolicyAttachment": _check_aws_role,
}


def _check_tags(resource: RegisteredResource, _: bool) -> Iterator[str]:
    value = resource.inputs.get(_LABELLED[resource.type])
    if is_unknown(value):
        return
    tags = cast("dict[str, Any]", value) if isinstance(value, dict) else {}
    missing = [name for name in _TAGS if not tags.get(name)]
    if missing:
        yield f"its {_LABELLED[resource.type]} lack {', '.join(missing)}"


def _check_key_vault(resource: RegisteredResource, _: bool) -> Iterator[str]:
    if not is_true_or_unknown(value_at(resource.inputs, "properties.enableRbacAuthorization")):
        yield "it uses access policies instead of Azure RBAC"
    if not is_true_or_unknown(value_at(resource.inputs, "properties.enablePurgeProtection")):
        yield (
            "purge protection is off, so its keys, and all disks encrypted with them, can be "
            "destroyed at once"
        )


RULES = (
    Rule(
        "no-static-keys",
        "mandatory",
        "No static cloud credentials are created or used.",
        "Use OIDC or workload identity instead.",
        (*sorted(_KEYS), "pulumi:providers:"),
        _check_static_credentials,
    ),
    Rule(
        "policy-no-wildcard",
        "mandatory",
        "IAM policies have no wildcard actions or principals.",
        "List the actions and principals that are needed.",
        (
            "aws:iam/policy:Policy",
            "aws:iam/rolePolicy:RolePolicy",
            "aws:iam/role:Role",
            "aws:kms/key:Key",
            "aws:s3/bucketPolicy:BucketPolicy",
        ),
        _check_policy_wildcards,
    ),
    Rule(
        "role-narrow",
        "mandatory",
        "No identity has a role with broad access to an account, subscription or project.",
        "Grant a role with only the permissions that are needed.",
        tuple(_ROLES),
        dispatch_by_type(_ROLES),
    ),
    Rule(
        "tagged",
        "mandatory",
        "Resources are tagged with their project, stack and region.",
        "Add the tags project, stack and region.",
        tuple(_LABELLED),
        _check_tags,
    ),
    Rule(
        "vault-guarded",
        "mandatory",
        "Key vaults use Azure RBAC and purge protection.",
        "Set enableRbacAuthorization and enablePurgeProtection to true.",
        ("azure-native:keyvault:Vault",),
        _check_key_vault,
    ),
)
