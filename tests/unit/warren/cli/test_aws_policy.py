"""`warren aws-policy` prints a policy that fits the stack at hand."""

import json
import re
from fnmatch import fnmatchcase

import pytest
import yaml
from typer.testing import CliRunner

from tests.support.cloud_regions import region, values
from tests.support.recorder import record
from warren.cli.app import app
from warren.components.clouds import build_cloud
from warren.components.settings import parse
from warren.components.shared.context import Context
from warren.plan.aws_policy import MANAGED_POLICY_LIMIT, count_characters, split_policy

ACCOUNT, OTHER = "123456789012", "210987654321"
BOUNDARY = f"arn:aws:iam::{ACCOUNT}:policy/boundary"
ONE = values({"east": region("aws", permissions_boundary=BOUNDARY)})
THREE = values(
    {
        f"region{number}": region("aws", region=place, network={"cidr": f"10.1{number}.0.0/16"})
        for number, place in enumerate(("us-east-1", "eu-west-1", "ap-southeast-2"))
    }
)


@pytest.fixture
def run(tmp_path):
    def invoke(stack, *arguments, project="shop"):
        config = {f"warren:{key}": value for key, value in stack.items()}
        (tmp_path / "Pulumi.yaml").write_text(f"name: {project}\nruntime: python\n")
        (tmp_path / "Pulumi.prod.yaml").write_text(yaml.safe_dump({"config": config}))
        return CliRunner().invoke(
            app, ["aws-policy", "-s", "prod", "--cwd", str(tmp_path), *arguments]
        )

    return invoke


def read_statements(result):
    assert result.exit_code == 0, result.output
    return {item["Sid"]: item for item in json.loads(result.stdout)["Statement"]}


def list_grants(*policies):
    return {
        (action, resource, json.dumps(item.get("Condition")))
        for policy in policies
        for item in policy["Statement"]
        for action in item["Action"]
        for resource in item["Resource"]
    }


def test_policy_matches_the_resources_of_a_project_not_named_warren(run):
    project = "shop-mq"
    statements = read_statements(run(ONE, project=project))
    context = Context(project, "prod", "mq.test", "rabbitmq")
    made = record(lambda: build_cloud("east", context, parse(ONE).regions["east"]), preview=True)
    cluster = made.find_one("aws:eks/cluster:Cluster").inputs
    arn = f"arn:aws:eks:us-east-1:{ACCOUNT}:cluster/{cluster['name']}"
    assert arn in statements["Cluster"]["Resource"]
    tested = statements["CreateWithTheTag"]["Condition"]["StringEquals"]
    assert tested["aws:RequestTag/project"] == [cluster["tags"]["project"]]
    for group in made.find("LogGroup"):
        name = group.inputs.get("name", f"{group.name}-1a2b3c4")
        arn = f"arn:aws:logs:us-east-1:{ACCOUNT}:log-group:{name}"
        assert any(fnmatchcase(arn, pattern) for pattern in statements["Logs"]["Resource"])


def test_policy_has_no_placeholder_and_nothing_that_the_stack_lacks(run):
    result = run(ONE)
    assert not re.findall(r"\b[A-Z_]{4,}\b", result.stdout)
    assert "route53" not in result.stdout
    assert "State" not in read_statements(result)
    assert count_characters(json.loads(result.stdout)) <= MANAGED_POLICY_LIMIT
    assert result.stderr == ""


def test_policy_for_china_has_its_partition_and_the_state(run):
    admins = [f"arn:aws-cn:iam::{ACCOUNT}:role/deploy"]
    stack = values({"east": region("aws", region="cn-north-1", admins=admins)})
    result = run(stack, "--state-bucket", "s3://shop-state/mq?region=cn-north-1")
    assert "arn:aws:" not in result.stdout
    assert read_statements(result)["State"]["Resource"][0] == "arn:aws-cn:s3:::shop-state"


def test_policy_for_an_existing_vpc_cannot_change_networks(run):
    existing = {
        "vpc": "vpc-0a1b2c3d",
        "cidr": "10.40.0.0/16",
        "private_subnets": [f"subnet-0000000{zone}" for zone in "abc"],
        "public_subnets": [f"subnet-0000001{zone}" for zone in "abc"],
        "egress": ["192.0.2.1/32"],
    }
    result = run(values({"east": region("aws") | {"network": {"existing": existing}}}))
    assert "CreateWithinWhatHasTheTag" not in read_statements(result)
    assert "DeleteVpc" not in result.stdout


def test_account_of_the_dns_zone_gets_route_53_alone(run):
    stack = ONE | {"naming": {"cloud": "aws", "account": OTHER}}
    assert f"--account with {ACCOUNT} or {OTHER}" in run(stack).stderr
    grants = list_grants(json.loads(run(stack, "--account", OTHER).stdout))
    assert {action.partition(":")[0] for action, _, _ in grants} == {"route53"}
    assert "route53" not in run(stack, "--account", ACCOUNT).stdout


def test_parts_of_a_long_policy_fit_and_allow_the_same(run):
    whole = run(THREE)
    assert "add --part 1 to --part 2" in whole.stderr
    parts = [json.loads(run(THREE, "--part", number).stdout) for number in "12"]
    assert max(map(count_characters, parts)) <= MANAGED_POLICY_LIMIT
    assert list_grants(*parts) == list_grants(json.loads(whole.stdout))
    assert json.loads(run(THREE, "--all-parts").stdout) == parts


def list_conditions(result, action):
    assert result.exit_code == 0, result.output
    grants = list_grants(json.loads(result.stdout))
    return {condition for pattern, _, condition in grants if fnmatchcase(action, pattern)}


def test_policy_with_a_boundary_makes_no_role_without_it(run):
    result = run(ONE)
    condition = json.dumps({"StringEquals": {"iam:PermissionsBoundary": [BOUNDARY]}})
    for verb in (
        "AttachRolePolicy",
        "CreateRole",
        "PutRolePermissionsBoundary",
        "PutRolePolicy",
        "UpdateAssumeRolePolicy",
    ):
        assert list_conditions(result, f"iam:{verb}") == {condition}
    for verb in ("CreatePolicyVersion", "DeleteRolePermissionsBoundary", "SetDefaultPolicyVersion"):
        assert list_conditions(result, f"iam:{verb}") == set()


def test_a_region_without_a_boundary_keeps_its_rights_and_gets_a_warning(run):
    west = region("aws", region="us-west-2", network={"cidr": "10.11.0.0/16"})
    result = run(values(ONE["regions"] | {"west": west}))
    assert "null" in list_conditions(result, "iam:CreateRole")
    assert "regions.west.permissions_boundary is missing" in result.stderr


def test_boundary_lets_a_region_restore_from_a_bucket_in_another_account(run):
    west = region("aws", account=OTHER, region="us-west-2", network={"cidr": "10.11.0.0/16"})
    stack = values(
        ONE["regions"] | {"west": west}, backup={"to": {"managed": {"aws": "eu-north-1"}}}
    )
    statements = read_statements(run(stack, "--boundary", "--account", ACCOUNT))
    assert len({arn.removesuffix("/*") for arn in statements["Backups"]["Resource"]}) == 2


def test_statement_longer_than_a_managed_policy_is_split():
    resources = [f"arn:aws:s3:::bucket-{number}" for number in range(900)]
    policy = {"Statement": [{"Sid": "Many", "Action": ["s3:Get*"], "Resource": resources}]}
    parts = split_policy(policy)
    assert max(map(count_characters, parts)) <= MANAGED_POLICY_LIMIT
    assert list_grants(*parts) == list_grants(policy)


@pytest.mark.parametrize(
    ("stack", "arguments", "said"),
    [
        (values({"east": region("gcp")}), (), "has nothing on AWS"),
        (ONE, ("--account", OTHER), f"--account with {ACCOUNT}"),
        (ONE, ("--part", "2"), "last part is 1"),
        (ONE, ("--part", "1", "--all-parts"), "Leave one of the two out"),
        (ONE, ("--boundary", "--read-only"), "Leave those out"),
        (
            ONE | {"naming": {"cloud": "aws", "account": OTHER}},
            ("--boundary", "--account", OTHER),
            "creates no role",
        ),
        (ONE, ("--state-bucket", "*"), "write a bucket's name"),
        (ONE, ("--state-key", "alias/state"), "not an alias"),
    ],
)
def test_wrong_arguments_print_no_policy(run, stack, arguments, said):
    result = run(stack, *arguments)
    assert (result.exit_code, result.stdout) == (2, "")
    assert said in result.stderr
