"""Prepares an AWS account for the stack and its pipeline (warren docs clouds).

Run it again before you merge a new region, backups, a DNS zone or another release of warren: the policies
name the stack's resources.
"""

import json
import subprocess
import sys
from typing import Any

import pipeline
import pulumi
import pulumi_aws as aws

SESSION_SECONDS = 7200  # role-duration-seconds in .github/workflows/pulumi.yaml
GITHUB = pipeline.ISSUER.removeprefix("https://")

repository = pipeline.read_repository()
regions = pipeline.read_regions("aws", "account")
key_place = pipeline.parse_secrets_provider("awskms://alias/<name>?region=<region>")
location = key_place[1] if key_place else pulumi.Config().get("location") or "ca-central-1"
pipeline.require_other_location(
    location,
    [x["region"] for x in regions.values()],
    "secretsprovider" if key_place else "pulumi config set location",
)
account = next(iter(regions.values()))["account"]
iam = f"arn:aws:iam::{account}"
pipeline.require_settings(
    regions, "admins", f"{iam}:role/warren-deploy", f"{iam}:role/warren-renew"
)
pipeline.require_settings(regions, "readers", f"{iam}:role/warren-read")
pipeline.require_settings(regions, "previewers", f"{iam}:role/warren-preview")
pipeline.require_settings(regions, "permissions_boundary", f"{iam}:policy/warren-boundary")


def read_policy(*options: str) -> Any:
    """Returns what `warren aws-policy` prints for the stack."""
    command = [
        sys.executable,
        "-m",
        "warren",
        "aws-policy",
        "--cwd",
        "..",
        "--stack",
        pipeline.STACK,
    ]
    done = subprocess.run(
        [*command, "--account", account, *options], capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise pulumi.RunError(done.stderr)
    return json.loads(done.stdout)


def render_policy(*statements: dict[str, Any]) -> pulumi.Output[str]:
    return pulumi.Output.json_dumps({"Version": "2012-10-17", "Statement": statements})


reading = read_policy("--all-parts", "--read-only")
policies = {
    "deploy": read_policy("--all-parts"),
    "read": reading,
    "preview": reading,
    "renew": [],  # it works from the state, and changes only Secrets in the clusters
}
boundary = read_policy("--boundary")

provider = aws.Provider("aws", region=location, allowed_account_ids=[account])
opts = pulumi.ResourceOptions(provider=provider)
protected = pulumi.ResourceOptions(provider=provider, protect=True)


def create_state(alias: str) -> tuple[aws.s3.Bucket, aws.kms.Key]:
    """Creates the state's bucket and its key. A new bucket is private and encrypted."""
    bucket = aws.s3.Bucket("state", bucket=f"warren-state-{account}-{location}", opts=protected)
    aws.s3.BucketVersioning(
        "state", bucket=bucket.bucket, versioning_configuration={"status": "Enabled"}, opts=opts
    )
    aws.s3.BucketLifecycleConfiguration(
        "state",
        bucket=bucket.bucket,
        rules=[
            {
                "id": "old-versions",
                "status": "Enabled",
                "filter": {"prefix": ""},
                "noncurrent_version_expiration": {"noncurrent_days": 90},
            }
        ],
        opts=opts,
    )
    key = aws.kms.Key(
        "state", description="Secrets of Pulumi's state", enable_key_rotation=True, opts=protected
    )
    aws.kms.Alias("state", name=f"alias/{alias}", target_key_id=key.key_id, opts=protected)
    return bucket, key


state = create_state(key_place[0]) if key_place else None

# An account has one provider for GitHub. If yours has it: pulumi config set has_github_provider true
trusted: pulumi.Input[str] = f"{iam}:oidc-provider/{GITHUB}"
if not pulumi.Config().get_bool("has_github_provider"):
    trusted = aws.iam.OpenIdConnectProvider(
        "github",
        url=pipeline.ISSUER,
        client_id_lists=["sts.amazonaws.com"],
        # Other repositories' roles may come to trust it.
        opts=pulumi.ResourceOptions(provider=provider, retain_on_delete=True),
    ).arn

# The deploying role can create only roles with this boundary.
aws.iam.Policy("boundary", name="warren-boundary", policy=json.dumps(boundary), opts=opts)

# A failover signs in at the new primary's region if the state's region does not answer.
places = " ".join(f"{name}={region['region']}" for name, region in regions.items())
variables: dict[str, dict[str, pulumi.Input[str]]] = {}
for name, environments in pipeline.ENVIRONMENTS.items():
    subjects = [subject for item in environments for subject in repository.list_subjects(item)]
    role = aws.iam.Role(
        name,
        name=f"warren-{name}",
        max_session_duration=SESSION_SECONDS,
        assume_role_policy=render_policy(
            {
                "Effect": "Allow",
                "Principal": {"Federated": trusted},
                "Action": "sts:AssumeRoleWithWebIdentity",
                "Condition": {
                    "StringEquals": {
                        f"{GITHUB}:aud": "sts.amazonaws.com",
                        f"{GITHUB}:sub": subjects,
                    }
                },
            }
        ),
        opts=opts,
    )
    on_bucket, on_key = ["s3:GetObject", "s3:ListBucket"], ["kms:Decrypt"]
    if name not in pipeline.READ_ONLY:
        on_bucket, on_key = (
            [*on_bucket, "s3:DeleteObject", "s3:PutObject"],
            [*on_key, "kms:Encrypt"],
        )
    if state:
        bucket, key = state
        objects = [bucket.arn, pulumi.Output.concat(bucket.arn, "/*")]
        aws.iam.RolePolicy(
            f"{name}-state",
            role=role.name,
            policy=render_policy(
                {"Effect": "Allow", "Action": on_bucket, "Resource": objects},
                {"Effect": "Allow", "Action": on_key, "Resource": [key.arn]},
            ),
            opts=opts,
        )
    for number, part in enumerate(policies[name], start=1):
        own = f"{name}-{number}"
        policy = aws.iam.Policy(own, name=f"warren-{own}", policy=json.dumps(part), opts=opts)
        aws.iam.RolePolicyAttachment(own, role=role.name, policy_arn=policy.arn, opts=opts)
    variables[name] = {"AWS_ROLE": role.arn, "AWS_REGION": location, "AWS_PLACES": places}

backend = state and pulumi.Output.concat("s3://", state[0].bucket, "?region=", location)
pipeline.export_commands(repository, backend, variables)
