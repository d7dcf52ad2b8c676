"""`warren aws-policy`."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import Cwd, StackName, exit_with_error

_BUCKET = r"(?:s3://)?([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:[/?].*)?"
_KEY = r"arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+"


def aws_policy(
    stack: StackName = "dev",
    account: Annotated[
        str | None,
        typer.Option(metavar="ID", description="The AWS account, if the stack has several."),
    ] = None,
    state_bucket: Annotated[
        str | None,
        typer.Option(metavar="NAME", description="Also allow Pulumi's state in this bucket."),
    ] = None,
    state_key: Annotated[
        str | None,
        typer.Option(
            metavar="ARN", description="Also allow this KMS key, for the state's secrets."
        ),
    ] = None,
    read_only: Annotated[
        bool,
        typer.Option("--read-only", description="Allow only previews and the search for drift."),
    ] = False,
    boundary: Annotated[
        bool,
        typer.Option(
            "--boundary",
            description="Print the policy for `permissions_boundary`, of the stack's own roles.",
        ),
    ] = False,
    part: Annotated[
        int | None,
        typer.Option(ge=1, description="Print only this part, which fits into a managed policy."),
    ] = None,
    all_parts: Annotated[
        bool, typer.Option("--all-parts", description="Print a list of all such parts.")
    ] = False,
    cwd: Cwd = Path(),
) -> None:
    """Print the IAM policy that deploying the stack to AWS needs, as JSON. Needs no credentials.

    Exit codes: 0 success; 2 invalid settings or arguments, or the stack has nothing on AWS. Example:
    warren aws-policy --stack prod --state-bucket shop-state > policy.json
    """
    from warren.plan import aws_policy as policies
    from warren.plan.declarations import read_clouds

    if boundary and (read_only or state_bucket or state_key):
        exit_with_error("--boundary takes neither --read-only nor the state. Leave those out.", 2)
    if all_parts and part is not None:
        exit_with_error("--all-parts includes every --part. Leave one of the two out.", 2)
    bucket = re.fullmatch(_BUCKET, state_bucket or "")
    if state_bucket is not None and bucket is None:
        exit_with_error("--state-bucket: write a bucket's name, such as shop-state.", 2)
    if state_key is not None and not re.fullmatch(_KEY, state_key):
        exit_with_error(
            "--state-key: write the key's ARN, not an alias: aws kms describe-key shows it.", 2
        )
    project, settings = read_clouds(cwd.resolve(), stack, "aws")
    account = _select_account(policies.list_accounts(settings), account, stack)
    if boundary and not policies.select_regions(settings, account):
        exit_with_error(
            f"--boundary: the stack creates no role in {account}. Choose another --account.", 2
        )
    if boundary:
        policy = policies.build_boundary(settings, project.name, stack, account)
    else:
        policy = policies.build_aws_policy(
            settings,
            project.name,
            stack,
            account,
            state_bucket=bucket[1] if bucket else None,
            state_key=state_key,
            read_only=read_only,
        )
    parts = policies.split_policy(policy)
    if part is not None and part > len(parts):
        exit_with_error(f"--part: the policy's last part is {len(parts)}.", 2)
    whole = parts if all_parts else policy
    typer.echo(json.dumps(whole if part is None else parts[part - 1], indent=2))
    unbounded = policies.list_unbounded_regions(settings, account)
    if unbounded and not (read_only or boundary):
        typer.echo(
            f"warren: regions.{unbounded[0]}.permissions_boundary is missing, so this policy allows creating "
            "an administrator's role. Write the ARN of a policy with what --boundary prints.",
            err=True,
        )
    if part is None and not all_parts and len(parts) > 1:
        typer.echo(
            f"warren: this is too long for one managed policy. Attach it as {len(parts)}: add --part 1 "
            f"to --part {len(parts)}.",
            err=True,
        )


def _select_account(accounts: list[str], wanted: str | None, stack: str) -> str:
    if not accounts:
        exit_with_error(f"Stack '{stack}' has nothing on AWS. Choose another with --stack.", 2)
    if wanted is None and len(accounts) == 1:
        return accounts[0]
    if wanted is None or wanted not in accounts:
        exit_with_error(
            f"Each account has its own policy. Add --account with {' or '.join(accounts)}.", 2
        )
    return wanted
