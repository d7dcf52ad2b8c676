"""`warren init` and `warren template` give a team a whole project, which needs nothing of this checkout."""

import subprocess
import sys

import pytest
import yaml
from packaging.requirements import Requirement
from typer.testing import CliRunner

from tests.support.new_projects import replace_text
from tests.support.paths import ROOT
from warren.cli.app import app
from warren.components.settings import parse
from warren.errors import WarrenError
from warren.setup.new_project.files import CLOUDS, STACKS, WORKFLOWS, read_sample_stack
from warren.setup.new_project.requirements import (
    Origin,
    build_requirement_files,
    find_checkout_origin,
    parse_direct_url,
)

COMMIT = "0123456789abcdef0123456789abcdef01234567"


def run_warren(*arguments):
    return CliRunner().invoke(app, list(map(str, arguments)), catch_exceptions=False).stdout


def read_files(directory):
    files = (file for file in directory.rglob("*") if file.is_file())
    return {file.relative_to(directory).as_posix(): file.read_text("utf-8") for file in files}


def test_a_project_gets_warrens_own_workflows(tmp_path):
    run_warren("init", "--cloud", "aws", "--cwd", tmp_path)
    own = read_files(ROOT / ".github" / "workflows")
    assert read_files(tmp_path / ".github" / "workflows") == {
        name: own[name] for name in own.keys() - {"ci.yaml", "nightly.yaml", "soak.yaml"}
    }


@pytest.mark.parametrize("name", WORKFLOWS)
def test_workflow_names_nothing_of_the_checkout(name):
    text = (ROOT / ".github" / "workflows" / f"{name}.yaml").read_text("utf-8")
    assert [part for part in ("make ", "scripts.", "docs/", "ci.yaml") if part in text] == []


def test_init_and_the_template_have_the_same_files(tmp_path):
    run_warren("init", "--cloud", "gcp", "--cwd", tmp_path / "mq")
    assert run_warren("template", "--cloud", "gcp", "--to", tmp_path / "t") == f"{tmp_path / 't'}\n"
    project, template = read_files(tmp_path / "mq"), read_files(tmp_path / "t")
    assert project.keys() - template.keys() == {".warren/.gitignore"}
    assert {name for name in template if template[name] != project[name]} == {
        "Pulumi.yaml",
        "README.md",
        "policies/PulumiPolicy.yaml",  # name and environment
    }
    assert not any("${PROJECT}" in text for text in project.values())


def test_init_adds_the_workflows_to_an_earlier_project_without_asking_clusters(tmp_path):
    for name in ("Pulumi.dev.yaml", "requirements.txt"):
        (tmp_path / name).write_text("mine\n", "utf-8")
    output = run_warren("init", "--cwd", tmp_path)
    assert ".github/workflows/failover.yaml: written" in output
    assert "need these lines in requirements.txt:\n  --constraint constraints.txt" in output
    assert (tmp_path / "Pulumi.dev.yaml").read_text("utf-8") == "mine\n"


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (("init", "--cloud", "moon", "--cwd"), "existing, aws, azure, gcp"),
        (("init", "--cloud", "aws", "--region", "east=a", "--cwd"), "edit the stack files"),
        (("template", "--cloud", "moon", "--to"), "existing, aws, azure, gcp"),
        (("template", "--to"), "is not empty"),
    ],
)
def test_wrong_arguments_write_nothing(arguments, message, tmp_path):
    (tmp_path / "mine").touch()
    with pytest.raises(WarrenError, match=message):
        run_warren(*arguments, tmp_path)
    assert read_files(tmp_path).keys() == {"mine"}


@pytest.mark.parametrize("cloud", CLOUDS)
def test_prod_samples_are_valid_and_can_fail_over(cloud):
    config = yaml.safe_load(read_sample_stack(cloud, "prod"))["config"]
    own = {
        key[len("warren:") :]: value for key, value in config.items() if key.startswith("warren:")
    }
    settings = parse(own, "prod")
    assert {region.cloud for region in settings.regions.values()} == {cloud}
    assert (settings.production, settings.dr.replicates_queues) == (True, True)
    assert settings.monitoring is not None


@pytest.mark.soak
@pytest.mark.parametrize("cloud", CLOUDS)
def test_a_new_project_passes_its_own_test(cloud, tmp_path):
    run_warren("template", "--cloud", cloud, "--to", tmp_path)
    replace_text(tmp_path / "Pulumi.yaml", "${PROJECT}", "shop")  # as `pulumi new` does
    command = [
        sys.executable,
        "-m",
        "pytest",
        "-p",
        "no:cloudcoil",
        "--rootdir",
        tmp_path,
        tmp_path,
    ]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert f"{len(STACKS)} passed" in done.stdout, done.stdout


@pytest.mark.soak
@pytest.mark.parametrize("stack", STACKS)
@pytest.mark.parametrize("cloud", CLOUDS)
def test_samples_violate_no_policy(cloud, stack, tmp_path_factory):
    tmp_path = tmp_path_factory.mktemp("My_MQ")
    (tmp_path / f"Pulumi.{stack}.yaml").write_text(read_sample_stack(cloud, stack), "utf-8")
    run_warren("init", "--cloud", cloud, "--stack", stack, "--cwd", tmp_path)
    done = CliRunner().invoke(app, ["plan", "--policies", "--stack", stack, "--cwd", str(tmp_path)])
    assert "policies: nothing is violated" in done.output, done.output[-2000:]


@pytest.mark.parametrize(
    ("record", "address", "is_shared"),
    [
        (
            {
                "url": "https://me:token@git.test/w.git",
                "vcs_info": {"vcs": "git", "commit_id": COMMIT},
            },
            f"git+https://git.test/w.git@{COMMIT}",
            True,
        ),
        ({"url": "https://files.test/w.whl"}, "https://files.test/w.whl", True),
        ({"url": "file:///deleted/w.whl"}, "file:///deleted/w.whl", False),
    ],
)
def test_requirements_name_warrens_origin_without_credentials(record, address, is_shared):
    origin = parse_direct_url(record)
    lines = build_requirement_files(origin, "aws")["requirements.txt"].decode().splitlines()
    assert (lines[1], origin.is_shared) == (f"warren[aws,policies] @ {address}", is_shared)


def test_a_local_wheel_is_copied_into_the_project(tmp_path):
    (tmp_path / "w.whl").write_bytes(b"wheel")
    files = build_requirement_files(
        parse_direct_url({"url": (tmp_path / "w.whl").as_uri()}), "existing"
    )
    assert files["wheels/w.whl"] == b"wheel"
    assert b"\n./wheels/w.whl[policies]\n" in files["requirements.txt"]


def test_a_checkout_is_named_by_its_remote_and_commit(repository_with_commit):
    directory, commit = repository_with_commit
    assert not find_checkout_origin(directory).is_shared
    subprocess.run(
        ["git", "remote", "add", "origin", "git@git.test:mq/w.git"], cwd=directory, check=True
    )
    assert find_checkout_origin(directory).address == f"git+ssh://git@git.test/mq/w.git@{commit}"
    assert not find_checkout_origin(directory).is_shared, "a runner has no SSH key"


@pytest.fixture
def repository_with_commit(tmp_path):
    who = "-c user.name=test -c user.email=test@example.com"
    script = f"git init -q && git {who} commit -q --allow-empty -m First && git rev-parse HEAD"
    return tmp_path, subprocess.check_output(["sh", "-c", script], cwd=tmp_path, text=True).strip()


def test_constraints_pin_the_providers_so_that_no_failover_upgrades_one():
    lines = build_requirement_files(Origin(), "aws")["constraints.txt"].decode().splitlines()
    pins = [Requirement(line) for line in lines if not line.startswith("#")]
    assert {"pulumi", "pulumi-aws", "pulumi-kubernetes", "pytest"} < {pin.name for pin in pins}
    assert all(str(pin.specifier).startswith("==") for pin in pins)
