"""A new project's bootstrap trusts its repository alone, and gives the workflows what they need.

tests/clouds/test_bootstrap.py passes it to the providers, and holds AWS' roles against recorded calls.
"""

import json
import re
import subprocess
import sys
from contextlib import chdir
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

import pulumi
import pytest
import yaml
from typer.testing import CliRunner

from tests.support.bootstrap import REPOSITORY, write_new_project
from tests.support.changes import copy_with_value
from tests.support.cloud_regions import CLOUDS
from tests.support.global_names import HOSTS, names, stack
from tests.support.pages import read_section
from tests.support.paths import ROOT
from tests.unit.components.clouds.buckets import register_pair
from warren import testing
from warren.cli.app import app
from warren.components.clouds.azure import names as azure_names
from warren.setup.new_project.files import read_bootstrap_files

READING, DEPLOYING = (
    yaml.safe_load(Path(__file__).with_name(name).read_text("utf-8"))
    for name in ("reading.yaml", "deploying.yaml")
)
WORKFLOW = (ROOT / ".github" / "workflows" / "pulumi.yaml").read_text("utf-8")
ROLES = {"prod": "deploy", "prod-renew": "renew", "prod-read": "read", "prod-preview": "preview"}
GOOGLE_APIS = {
    "compute": "compute.googleapis.com",
    "container": "container.googleapis.com",
    "dns": "dns.googleapis.com",
    "kms": "cloudkms.googleapis.com",
    "logging": "logging.googleapis.com",
    # google_project_iam_member reads and writes the project's policy by Cloud Resource Manager
    # (crossplane-contrib/provider-jet-gcp#17: 403 where it is off).
    "projects": "cloudresourcemanager.googleapis.com",
    "serviceaccount": "iam.googleapis.com",
    "storage": "storage.googleapis.com",
}
"""The API that a module of the SDK calls."""


class Naming(testing.Mocks):
    """Gives each resource outputs that have its logical name."""

    def compute_outputs(self, type_, name):
        keys = ("arn", "clientId", "email", "keyId", "principalId")
        unnamed = ("WorkloadIdentityPool", "WorkloadIdentityPoolProvider", "Account", "Identity")
        return dict.fromkeys((*keys, *(["name"] if type_.endswith(unnamed) else [])), name)


def run_in_this_process(command, **_):
    """Stands for `subprocess.run`, to save three interpreters' starts. tests/clouds starts them."""
    assert command[:3] == [sys.executable, "-m", "warren"]
    done = CliRunner().invoke(app, command[3:])
    error = done.stderr or str(done.exception)  # `main` prints a WarrenError
    return subprocess.CompletedProcess(command, done.exit_code, done.stdout, error)


def run_bootstrap(folder, **config):
    with chdir(folder), pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(folder)
        patch.setattr(subprocess, "run", run_in_this_process)
        config = {"repository": REPOSITORY} | config
        return testing.run_program(folder / "__main__.py", config=config, mocks=Naming({}))


@pytest.fixture(scope="module")
def bootstrap(tmp_path_factory):
    return cache(
        lambda cloud: run_bootstrap(write_new_project(tmp_path_factory.mktemp("mq"), cloud))
    )


def run_script(script):
    """Returns each command's words, as a shell passes them on."""
    functions = [f'{x}() {{ printf "%s\\t" {x} "$@"; echo; }}' for x in ("gh", "az", "pulumi")]
    output = subprocess.check_output(["sh", "-ec", "\n".join([*functions, script])], text=True)
    return [line.split("\t")[:-1] for line in output.splitlines()]


def list_commands(result):
    return run_script(result.outputs["commands"])


def read_variables(result):
    variables = {}
    for words in list_commands(result):
        if words[:3] == ["gh", "variable", "set"]:
            options = dict(zip(words[4::2], words[5::2], strict=True))
            assert options["--repo"] == "shop/mq"
            variables.setdefault(options["--env"], {})[words[3]] = options["--body"]
    return variables


def list_subjects(role):
    return {
        f"repo:{repository}:environment:{environment}"
        for repository in ("shop/mq", REPOSITORY)
        for environment in ROLES
        if ROLES[environment] == role
    }


@pytest.mark.parametrize(
    ("cloud", "identity"), [("aws", "AWS_ROLE"), ("azure", "AZURE_CLIENT"), ("gcp", "GCP_ACCOUNT")]
)
def test_commands_give_each_environment_its_role_and_the_workflows_variables(
    cloud, identity, bootstrap
):
    variables = read_variables(bootstrap(cloud))
    wanted = set(re.findall(rf"vars\.((?:{cloud.upper()}|PULUMI)_\w+)", WORKFLOW))
    assert {name: values[identity] for name, values in variables.items()} == ROLES
    assert all(values.keys() == wanted for values in variables.values())
    login = ["pulumi", "login", variables["prod"]["PULUMI_BACKEND_URL"]]
    assert login in list_commands(bootstrap(cloud))


def test_the_script_limits_each_environment_of_the_workflows_to_main():
    text = "".join(file.read_text("utf-8") for file in (ROOT / ".github" / "workflows").iterdir())
    used = re.findall(r"environment: \$\{\{ \w+\.stack [^}]*\}\}(\S*)", text)
    assert {f"prod{suffix}" for suffix in used} == ROLES.keys()
    section = read_section("docs/pipeline.md", "Set up")
    assert re.findall(r"^\| `(prod[\w-]*)` \|[^|]*\| `main`", section, re.M) == list(ROLES)
    script = read_bootstrap_files("aws")["bootstrap/environments.sh"].decode()
    calls = "\n".join(map(" ".join, run_script(script)))
    assert re.findall(r"PUT \S+/(\S+) .*custom_branch_policies.=true", calls) == list(ROLES)
    assert re.findall(r"/([\w-]+)/deployment-branch-policies -f name=main ", calls) == list(ROLES)


@pytest.mark.parametrize("role", ["deploy", "renew", "read", "preview"])
def test_a_role_on_aws_trusts_its_environments_for_as_long_as_the_workflow_asks(role, bootstrap):
    inputs = bootstrap("aws").find_one("aws:iam/role:Role", role).inputs
    (statement,) = json.loads(inputs["assumeRolePolicy"])["Statement"]
    tested = statement["Condition"]["StringEquals"]
    assert set(tested["token.actions.githubusercontent.com:sub"]) == list_subjects(role)
    (asked,) = re.findall(r"role-duration-seconds: ([^#\n]*)", WORKFLOW)
    assert inputs["maxSessionDuration"] == max(map(int, re.findall(r"\d+", asked)))


@pytest.mark.parametrize("role", ["deploy", "renew", "read", "preview"])
def test_an_identity_on_azure_trusts_its_environments(role, bootstrap):
    credentials = [x.inputs for x in bootstrap("azure").find("FederatedIdentityCredential")]
    assert {x["subject"] for x in credentials if x["resourceName"] == role} == list_subjects(role)


def test_an_account_on_google_cloud_trusts_its_environments(bootstrap):
    provider = bootstrap("gcp").find_one("WorkloadIdentityPoolProvider").inputs
    assert provider["attributeCondition"] == "assertion.repository_id == '345'"
    users = [x.inputs for x in bootstrap("gcp").find("gcp:serviceaccount/iAMMember:IAMMember")]
    assert {
        x["member"].rpartition("/subject/345:")[2]: x["serviceAccountId"] for x in users
    } == ROLES


def list_refused(needed, roles):
    known = [facts["roles"].get(role, ()) for role in roles for facts in (READING, DEPLOYING)]
    return [x for x in needed if not any(fnmatchcase(x, item) for items in known for item in items)]


def list_google_roles(result, account):
    return {
        x.inputs["role"]
        for x in result.resources
        if x.inputs.get("member") == f"serviceAccount:{account}"
    }


@cache
def list_google_types():
    every = [*register_pair("gcp").custom(), *names(stack("gcp"), HOSTS).custom()]
    return {item.type for item in every if item.type.startswith("gcp:")}


def test_roles_on_google_cloud_allow_an_update_and_a_renewal(bootstrap):
    result, state = bootstrap("gcp"), DEPLOYING["state"]["gcp"]
    types = list_google_types()
    needed = [
        x for type_ in types for x in (*READING["refresh"][type_], *DEPLOYING["update"][type_])
    ]
    needed += [x for token, items in READING["lookups"].items() if "gcp:" in token for x in items]
    needed += DEPLOYING["update"]["kubernetes:rbac.authorization.k8s.io/v1:ClusterRole"]
    assert list_refused([*needed, *state], list_google_roles(result, "deploy")) == []
    renewing = list_google_roles(result, "renew")
    assert list_refused([*DEPLOYING["renewal"]["gcp"], *state], renewing) == []
    changes = [x for type_ in types for x in DEPLOYING["update"][type_]]
    assert list_refused(changes, renewing) == changes


def test_deploying_on_google_cloud_grants_only_the_stacks_role_on_the_project(bootstrap):
    (granted,) = {
        x.inputs["role"] for x in register_pair("gcp").find("gcp:projects/iAMMember:IAMMember")
    }
    (admin,) = [
        x.inputs for x in bootstrap("gcp").resources if "IamAdmin" in x.inputs.get("role", "")
    ]
    assert admin["condition"]["expression"].endswith(f".hasOnly(['{granted}'])")


def test_reading_on_google_cloud_has_the_documented_roles(bootstrap):
    documented = re.findall(
        r"`(roles/[\w.]+)` ?[,|]", read_section("docs/clouds.md", "Reading roles")
    )
    assert list_google_roles(bootstrap("gcp"), "read") == set(documented)


def test_every_api_of_google_that_is_called_is_enabled(bootstrap):
    called = {GOOGLE_APIS[type_.split(":")[1].split("/")[0]] for type_ in list_google_types()}
    assert called <= {x.inputs["service"] for x in bootstrap("gcp").find("Service")}


def read_azure_roles(result, identity):
    assigned = [
        x.inputs for x in result.find("RoleAssignment") if x.inputs["principalId"] == identity
    ]
    return {x["roleDefinitionId"].rpartition("/")[2]: x for x in assigned}


def test_roles_on_azure_allow_the_state_and_a_renewal(bootstrap):
    deploying, renewing = (read_azure_roles(bootstrap("azure"), x) for x in ("deploy", "renew"))
    state = DEPLOYING["state"]["azure"]
    assert list_refused(state, deploying) == []
    assert list_refused([*state, *DEPLOYING["renewal"]["azure"]], renewing) == []
    assert renewing.keys() <= DEPLOYING["roles"].keys(), "these allow nothing on a resource itself"


def test_deploying_on_azure_assigns_and_removes_exactly_the_stacks_roles(bootstrap):
    guid = r"[0-9a-f-]{36}"
    used = set(re.findall(guid, Path(azure_names.__file__).read_text("utf-8")))
    (condition,) = [
        x["condition"]
        for x in read_azure_roles(bootstrap("azure"), "deploy").values()
        if "condition" in x
    ]
    lists = re.findall(r"GuidEquals \{(.*?)\}", condition)
    assert [set(re.findall(guid, item)) for item in lists] == [used, used]


def test_identities_on_azure_join_the_groups_of_the_stack_file(bootstrap):
    joined = {x[-1]: x[-3][-1] for x in list_commands(bootstrap("azure")) if x[0] == "az"}
    assert joined == {"deploy": "3", "read": "4", "preview": "5"}, "the ends of the groups' IDs"


WEST = "config.warren:regions.west"


@pytest.mark.parametrize(
    ("cloud", "path", "value", "message"),
    [
        (
            "aws",
            f"{WEST}.region",
            "ca-central-1",
            "secretsprovider: the stack has a region in ca-central-1",
        ),
        ("aws", f"{WEST}.account", "210987654321", "the same `account`"),
        (
            "aws",
            f"{WEST}.permissions_boundary",
            None,
            "warren-boundary to regions.west.permissions_boundary",
        ),
        (
            "aws",
            f"{WEST}.admins",
            ["arn:aws:iam::123456789012:role/warren-deploy"],
            "warren-renew to regions.west.admins",
        ),
        ("aws", "config.warren:domain", "not a domain", "domain"),
        ("aws", "secretsprovider", "passphrase", "write `secretsprovider: awskms://alias/<name>"),
        ("azure", f"{WEST}.location", "centralus", "pulumi config set location"),
        ("gcp", f"{WEST}.region", "us-central1", "the stack has a region in us-central1"),
    ],
)
def test_a_stack_file_that_does_not_fit_is_refused(cloud, path, value, message, tmp_path):
    folder = write_new_project(tmp_path, cloud, lambda x: x.update(copy_with_value(x, path, value)))
    with pytest.raises(pulumi.RunError, match=re.escape(message)):
        run_bootstrap(folder)


@pytest.mark.parametrize("cloud", CLOUDS)
@pytest.mark.parametrize("repository", ["shop/mq", "shop@12/*@345"])
def test_a_repository_without_ids_or_with_a_wildcard_is_refused(cloud, repository, tmp_path):
    with pytest.raises(pulumi.RunError, match="pulumi config set repository"):
        run_bootstrap(write_new_project(tmp_path, cloud), repository=repository)


@pytest.mark.parametrize("cloud", CLOUDS)
def test_a_second_clouds_bootstrap_leaves_state_and_key_to_the_first(cloud, tmp_path):
    folder = write_new_project(
        tmp_path, cloud, lambda file: file.update(secretsprovider="other://key")
    )
    made = run_bootstrap(folder, state="elsewhere")
    assert [one.type for one in made.resources if one.name.endswith("state")] == []
    assert "--env prod-read" in made.outputs["commands"]
    assert "PULUMI_BACKEND_URL" not in made.outputs["commands"]
