"""A stack's IAM policies: `docs/aws-policy.json` and `docs/aws-boundary.json` with the stack's values."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from typing import Any

from warren.components.settings.declarations import Declarations
from warren.components.settings.models.backup import plan_buckets
from warren.components.settings.models.clouds.aws import AwsNaming, AwsRegion
from warren.components.settings.models.clouds.aws.facts import arn_partition
from warren.project.shipped import locate_shipped_folder

Policy = dict[str, Any]
_Values = Mapping[str, str]

MANAGED_POLICY_LIMIT = 6144
"""Characters of a managed policy, without white space (IAM, "IAM and AWS STS quotas")."""

_VARIABLE = re.compile(r"\b[A-Z][A-Z_]{3,}\b")
_READ, _ROLES, _BOUNDED_ROLES = "Read", "Roles", "RolesWithinTheBoundary"
_NO_REGION = {"PARTITION": "aws"}
_READING_ACTION = re.compile(r"\w+:(Describe|Get|List)|kms:Decrypt")
_NETWORK_ACTION = re.compile(r"ec2:.*(Vpc|Subnet|Route|Gateway|FlowLogs)")


def list_accounts(settings: Declarations) -> list[str]:
    """Returns the AWS accounts of a stack's regions and of its DNS zone."""
    parts = (*settings.regions.values(), *settings.zones)
    return sorted({part.account for part in parts if isinstance(part, AwsRegion | AwsNaming)})


def build_aws_policy(
    settings: Declarations,
    project: str,
    stack: str,
    account: str,
    *,
    state_bucket: str | None = None,
    state_key: str | None = None,
    read_only: bool = False,
) -> Policy:
    """Returns the policy that allows `up` and `destroy` of a stack's resources in one account.

    Args:
        project: name of the Pulumi project, which tags and cluster names contain.
        account: one of `list_accounts`.
        state_bucket: the S3 bucket with Pulumi's state; without it the policy allows nothing there.
        state_key: ARN of the KMS key of the state's secrets; likewise.
        read_only: whether to allow only previews and refreshes.
    """
    regions = select_regions(settings, account)
    state = {
        **({"STATE_BUCKET": state_bucket} if state_bucket else {}),
        **({"STATE_KEY": state_key} if state_key else {}),
    }
    values = [
        own | state for own in _list_values(settings, project, stack, regions) or [_NO_REGION]
    ]
    has_names = any(
        isinstance(zone, AwsNaming) and zone.account == account for zone in settings.zones
    )
    has_networks = any(region.network.existing is None for region in regions.values())

    def is_needed(action: str) -> bool:
        if read_only and not _READING_ACTION.match(action):
            return False
        if action.startswith("route53:"):
            return has_names
        return has_networks or not _NETWORK_ACTION.match(action)

    template = _read_template("aws-policy.json")
    by_name = {statement["Sid"]: statement for statement in template["Statement"]}
    if not list_unbounded_regions(settings, account):
        bounded = by_name[_BOUNDED_ROLES]["Action"]
        by_name[_ROLES]["Action"] = [x for x in by_name[_ROLES]["Action"] if x not in bounded]
    statements: list[dict[str, Any]] = []
    for statement in template["Statement"]:
        actions = list(filter(is_needed, _as_list(statement["Action"])))
        if not regions and statement["Sid"] == _READ:
            actions = [action for action in actions if action.startswith("route53:")]
        if filled := _fill_statement({**statement, "Action": actions}, values):
            statements.append(filled)
    return {"Version": template["Version"], "Statement": statements}


def build_boundary(settings: Declarations, project: str, stack: str, account: str) -> Policy:
    """Returns a permissions boundary that allows what the stack's own roles in one account do."""
    values = _list_values(settings, project, stack, select_regions(settings, account))
    # A region restores from the buckets of its peers, also of those in other accounts.
    values += [
        {"PARTITION": bucket.realm, "BACKUP_BUCKET": bucket.name}
        for bucket in plan_buckets(settings.backup, settings.regions, project, stack).values()
        if bucket.cloud == "aws"
    ]
    template = _read_template("aws-boundary.json")
    statements = (_fill_statement(statement, values) for statement in template["Statement"])
    return {"Version": template["Version"], "Statement": list(filter(None, statements))}


def select_regions(settings: Declarations, account: str) -> dict[str, AwsRegion]:
    """Returns the stack's regions in one account."""
    return {
        name: region
        for name, region in settings.regions.items()
        if isinstance(region, AwsRegion) and region.account == account
    }


def list_unbounded_regions(settings: Declarations, account: str) -> list[str]:
    """Returns the regions without `permissions_boundary`, whose roles may be given any right."""
    regions = select_regions(settings, account)
    return [name for name, region in regions.items() if region.permissions_boundary is None]


def _list_values(
    settings: Declarations, project: str, stack: str, regions: Mapping[str, AwsRegion]
) -> list[dict[str, str]]:
    """Returns each region's values for the templates' variables."""
    backups = {
        name: {"BACKUP_BUCKET": bucket.name, "BACKUP_ROLE": f"{name}-backup"}
        for name, bucket in plan_buckets(settings.backup, regions, project, stack).items()
    }
    metrics = {
        name: {"METRICS_ROLE": f"{name}-metrics"}
        for name in regions
        for server in settings.remote_writes.get(name, ())
        if server.sigv4 is not None and server.sigv4.role_arn is None
    }
    return [
        {
            **backups.get(name, {}),
            **metrics.get(name, {}),
            **({"BOUNDARY": region.permissions_boundary} if region.permissions_boundary else {}),
            "PARTITION": arn_partition(region.region),
            "ACCOUNT": region.account,
            "PROJECT": project,
            "NAME": name,
            "REGION": region.region,
            "CLUSTER": f"{project}-{stack}-{name}",
        }
        for name, region in regions.items()
    ]


def _read_template(name: str) -> Policy:
    return json.loads((locate_shipped_folder("docs") / name).read_text("utf-8"))


def _fill_statement(statement: Mapping[str, Any], values: Sequence[_Values]) -> Policy | None:
    """Returns None for a statement that the stack has no action, resource or condition's value for."""
    filled = {**statement, "Resource": _fill_texts(statement["Resource"], values)}
    needed = [filled["Action"], filled["Resource"]]
    if "Condition" in statement:
        filled["Condition"] = {
            operator: {key: _fill_texts(texts, values) for key, texts in tests.items()}
            for operator, tests in statement["Condition"].items()
        }
        needed += [texts for tests in filled["Condition"].values() for texts in tests.values()]
    return filled if all(needed) else None


def _fill_texts(texts: str | list[str], values: Sequence[_Values]) -> list[str]:
    """Repeats each text for each region that has values for all its variables."""
    filled = (
        _VARIABLE.sub(r"{\g<0>}", text).format_map(own)
        for text in _as_list(texts)
        for own in values
        if all(name in own for name in _VARIABLE.findall(text))
    )
    return list(dict.fromkeys(filled))


def _as_list(texts: str | list[str]) -> list[str]:
    return [texts] if isinstance(texts, str) else texts


def count_characters(policy: Policy) -> int:
    """Returns a policy's size as IAM counts it."""
    return len(json.dumps(policy, separators=(",", ":")))


def split_policy(policy: Policy) -> list[Policy]:
    """Splits a policy into parts that fit into a managed policy each, and together allow the same."""
    parts: list[Policy] = []
    for whole in policy["Statement"]:
        for statement in _split_statement(policy, whole):
            longer = {**policy, "Statement": [*parts[-1]["Statement"], statement]} if parts else {}
            if longer and count_characters(longer) <= MANAGED_POLICY_LIMIT:
                parts[-1] = longer
            else:
                parts.append({**policy, "Statement": [statement]})
    return parts


def _split_statement(policy: Policy, statement: Policy) -> list[Policy]:
    resources = statement["Resource"]
    size = count_characters({**policy, "Statement": [statement]})
    if size <= MANAGED_POLICY_LIMIT or len(resources) == 1:
        return [statement]
    halves = resources[: len(resources) // 2], resources[len(resources) // 2 :]
    return [
        part
        for number, half in enumerate(halves, start=1)
        for part in _split_statement(
            policy, {**statement, "Sid": f"{statement['Sid']}{number}", "Resource": half}
        )
    ]
