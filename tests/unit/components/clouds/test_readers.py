"""The reading roles of docs/clouds.md allow each lookup and each refresh, and no change."""

import ast
import inspect
import json
import re
from fnmatch import fnmatchcase
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest
import yaml

from tests.support.cloud_regions import CLOUDS, CONTEXT, errors, region, settings, values
from tests.support.global_names import HOSTS, names, stack
from tests.support.pages import CLOUD_TITLES, read_section
from tests.support.paths import ROOT
from tests.support.recorder import record
from tests.support.stack_files import registered
from tests.unit.components.clouds.buckets import register_pair
from tests.unit.components.clouds.plans import PACKAGES, plan
from warren.components.clouds import build_cloud
from warren.components.settings.declarations import Declarations
from warren.plan.aws_policy import build_aws_policy

FACTS = yaml.safe_load(Path(__file__).with_name("reading.yaml").read_text("utf-8"))
READERS = {
    "aws": "arn:aws:iam::123456789012:role/read",
    "azure": "00000000-0000-4000-8000-000000000004",
    "gcp": "read@example-messaging.iam.gserviceaccount.com",
}


@cache
def register(cloud, key="readers"):
    spec = settings(cloud, **{key: [READERS[cloud]]}).regions["here"]
    return record(lambda: build_cloud("here", CONTEXT, spec))


@cache
def list_lookups():
    """Returns the tokens of the SDKs' functions that the components' source names, on any path."""
    tokens = set()
    for file in (ROOT / "components").rglob("*.py"):
        source = file.read_text("utf-8")
        if not re.search(r"pulumi_(aws|azure_native|gcp)\b", source):
            continue
        tree = ast.parse(source)
        imports = [x for x in ast.walk(tree) if isinstance(x, ast.Import | ast.ImportFrom)]
        scope = {}
        for node in imports:
            origin = getattr(node, "module", None)
            for alias in node.names:
                if (origin or alias.name).startswith("pulumi_"):
                    module = import_module(origin or alias.name)
                    scope[alias.asname or alias.name] = (
                        getattr(module, alias.name) if origin else module
                    )
        for call in (x for x in ast.walk(tree) if isinstance(x, ast.Call)):
            first, *rest = ast.unparse(call.func).split(".")
            if first in scope and all(map(str.isidentifier, rest)):
                tokens |= _read_tokens(scope[first], rest)
    return tokens


def _read_tokens(target, attributes):
    for name in attributes:
        target = getattr(target, name)
    source = inspect.getsource(target) if inspect.isfunction(target) else ""
    return set(re.findall(r"runtime\.invoke\w*\('([^']+)'", source))


def list_aws_actions(**state):
    policy = build_aws_policy(
        Declarations().add_settings(settings("aws")),
        "warren",
        "test",
        "123456789012",
        read_only=True,
        **state,
    )
    return [action for statement in policy["Statement"] for action in statement["Action"]]


def list_allowed(cloud):
    """Returns the patterns of what the roles in the docs' table, and those that `readers` assigns, allow."""
    section = read_section("docs/clouds.md", "Reading roles")
    (cell,) = re.findall(rf"^\| {CLOUD_TITLES[cloud]} \| (.*?) \|", section, re.MULTILINE)
    if cloud == "aws":
        assert "`warren aws-policy --read-only`" in cell
        return list_aws_actions()
    assigned = [
        item.inputs["roleDefinitionId"].rpartition("/")[2]
        for item in register(cloud).find("RoleAssignment")
        if item.inputs["principalId"] == READERS[cloud]
    ]
    roles = [*re.findall(r"`([^`]+)`", cell), *assigned]
    return [pattern for role in roles for pattern in FACTS["roles"][role]]


def list_refused(cloud, permissions):
    allowed = list_allowed(cloud)
    return [x for x in permissions if not any(fnmatchcase(x, pattern) for pattern in allowed)]


def test_every_lookup_of_the_program_has_its_permissions_listed():
    assert list_lookups() == FACTS["lookups"].keys()


@pytest.mark.parametrize("cloud", CLOUDS)
def test_reading_role_allows_every_lookup(cloud):
    own = [token for token in list_lookups() if token.startswith(f"{PACKAGES[cloud]}:")]
    assert own
    assert list_refused(cloud, [x for token in own for x in FACTS["lookups"][token]]) == []


def test_reading_role_on_google_cloud_allows_the_refresh_of_every_resource():
    every = [*register_pair("gcp").custom(), *names(stack("gcp"), HOSTS).custom()]
    types = {item.type for item in every if item.type.startswith("gcp:")}
    assert list_refused("gcp", [x for type_ in types for x in FACTS["refresh"][type_]]) == []


def test_reading_policy_on_aws_reads_the_state_and_changes_nothing():
    key = "arn:aws:kms:us-west-2:123456789012:key/1"
    actions = set(list_aws_actions(state_bucket="state", state_key=key))
    assert actions - set(list_aws_actions()) == {"s3:GetObject", "s3:ListBucket", "kms:Decrypt"}
    verbs = {re.match(r"\w+:([A-Z][a-z]+|\*)", action)[1] for action in actions}
    assert verbs == {"Decrypt", "Describe", "Get", "List"}


@pytest.mark.parametrize(
    ("cloud", "subject"),
    [
        ("aws", ("Group", "warren-readers")),
        ("azure", ("Group", READERS["azure"])),
        ("gcp", ("User", READERS["gcp"])),
    ],
)
def test_readers_may_only_read_and_reach_the_brokers_ports(cloud, subject):
    role, binding = (
        register(cloud).find_one(x).inputs for x in ("ClusterRole", "ClusterRoleBinding")
    )
    assert [(item["kind"], item["name"]) for item in binding["subjects"]] == [subject]
    assert binding["roleRef"]["name"] == role["metadata"]["name"]
    *reading, forwarding = role["rules"]
    assert {verb for rule in reading for verb in rule["verbs"]} == {"get", "list", "watch"}
    assert not re.search(r"[*/]", json.dumps(reading))
    assert forwarding["resources"] == ["pods/portforward"]
    assert forwarding["resourceNames"] == [f"rabbitmq-{number}" for number in range(9)]
    assert plan(cloud, False).find("ClusterRole") == []


def test_eks_puts_a_reader_into_the_bound_group_without_an_access_policy():
    entry = register("aws").find_one("AccessEntry", "here-reader-123456789012-role/read").inputs
    assert (entry["principalArn"], entry["kubernetesGroups"]) == (
        READERS["aws"],
        ["warren-readers"],
    )
    policies = register("aws").find("AccessPolicyAssociation")
    assert READERS["aws"] not in [item.inputs["principalArn"] for item in policies]


def test_readers_may_read_every_kind_of_object_that_a_stack_has():
    rules = register("aws").find_one("ClusterRole").inputs["rules"]
    allowed = {(rule["apiGroups"][0], name) for rule in rules for name in rule["resources"]}
    every = [*register("aws").custom(), *registered("everything", preview=True).custom()]
    needed = set()
    for package, version, kind in (item.type.split(":") for item in every):
        if package == "kubernetes":
            name = re.sub("y$", "ie", re.sub("s$", "se", kind.removesuffix("Patch").lower()))
            needed.add((version.partition("/")[0].removeprefix("core"), f"{name}s"))
    assert ("", "secrets") in needed
    assert needed - allowed == set()


def test_an_administrator_of_eks_is_refused_as_a_reader():
    twice = region("aws", readers=region("aws")["admins"])
    assert "role/deploy is in admins too" in errors(values({"here": twice}))


@pytest.mark.parametrize("cloud", READERS)
def test_previewers_read_no_secret_and_forward_no_port(cloud):
    registered = register(cloud, "previewers")
    role = registered.find_one("ClusterRole").inputs
    allowed = {
        (verb, name)
        for rule in role["rules"]
        for verb in rule["verbs"]
        for name in rule["resources"]
    }
    assert allowed == {("get", "namespaces"), ("get", "services"), ("get", "storageclasses")}
    binding = registered.find_one("ClusterRoleBinding").inputs
    assert binding["roleRef"]["name"] == role["metadata"]["name"] == "warren-previewers"
    subject = "warren-previewers" if cloud == "aws" else READERS[cloud]
    assert [item["name"] for item in binding["subjects"]] == [subject]


@pytest.mark.parametrize("cloud", ["aws", "azure"])
def test_a_reader_is_refused_as_a_previewer(cloud):
    twice = region(cloud, readers=[READERS[cloud]], previewers=[READERS[cloud]])
    assert "readers too" in errors(values({"here": twice}))
