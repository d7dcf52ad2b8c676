"""`warren init` starts a project that `warren plan` takes, and `warren docs` shows the pages."""

import json
import os
import sys

import pytest
import yaml
from typer.testing import CliRunner

from scripts.schema import build_schema
from tests.support.pages import read_blocks
from warren import testing
from warren.cli import app as cli
from warren.components.settings import parse
from warren.components.settings.rabbitmq.tested_series import choose_series
from warren.errors import WarrenError

EAST = ("--region", "east=kind-east")
ALLOW = ("--allow", "203.0.113.0/24")


@pytest.fixture(autouse=True)
def no_clusters(monkeypatch):
    monkeypatch.setenv("KUBECONFIG", os.devnull)
    yield
    sys.modules.pop("clusters", None)


def run_command(*arguments):
    done = CliRunner().invoke(cli.app, list(arguments), env={"COLUMNS": "120"})
    if isinstance(done.exception, WarrenError):
        return done.exception.exit_code, str(done.exception)
    return done.exit_code, done.output


@pytest.mark.parametrize(
    ("regions", "roles"),
    [
        (["east=kind-east"], {"primary": "east"}),
        (
            ["a=arn:aws:eks:eu-west-1:1:cluster/a", "no=it's: no, #1", "b=True"],
            {
                "primary": "a",
                "standby": ["no", "b"],
            },
        ),
    ],
)
def test_the_stack_file_has_the_regions_as_given(regions, roles, tmp_path):
    given = [part for region in regions for part in ("--region", region)]
    assert (
        run_command("init", "--stack-file", *given, *ALLOW, "--cwd", str(tmp_path / "new"))[0] == 0
    )
    config = yaml.safe_load((tmp_path / "new" / "Pulumi.dev.yaml").read_text("utf-8"))["config"]
    settings = parse({key.removeprefix("warren:"): value for key, value in config.items()})
    contexts = [f"{name}={region.context}" for name, region in settings.regions.items()]
    assert contexts == regions
    assert config["warren:dr"] == roles


def test_a_rabbitmq_that_cannot_replicate_gets_no_standby_and_the_reason(tmp_path):
    given = (*EAST, "--region", "west=kind-west", *ALLOW, "--image", "rabbitmq:4.2-management")
    code, text = run_command("init", *given, "--cwd", str(tmp_path))
    assert (code, "needs RabbitMQ 4.3" in text, any(tmp_path.iterdir())) == (2, True, False)
    code, text = run_command("init", "--stack-file", *given, "--cwd", str(tmp_path))
    assert code == 0, text
    assert "west can't be a standby, which needs RabbitMQ 4.3" in text
    config = yaml.safe_load((tmp_path / "Pulumi.dev.yaml").read_text("utf-8"))["config"]
    assert config["warren:dr"] == {"primary": "east"}


def test_a_new_project_declares_what_the_readmes_program_does(tmp_path):
    code, text = run_command("init", *EAST, "--region", "west=b", *ALLOW, "--cwd", str(tmp_path))
    assert (code, "Next: pulumi up" in text) == (0, True), text
    written = (tmp_path / "Pulumi.dev.yaml").read_text("utf-8")
    assert "# the cluster could not be asked" in written
    (program,) = read_blocks("README.md", "python")
    (tmp_path / "readme.py").write_text(program, "utf-8")

    def list_components(file, config):
        stack = testing.run_program(tmp_path / file, config=config)
        users = {name: sorted(one) for name, one in stack.outputs["credentials"].items()}
        return users, {(one.type, one.name) for one in stack.resources if ":index:" in one.type}

    config = yaml.safe_load(written)["config"]
    config["mq:dns"] = {"image": "coredns/coredns:1.14.7"}
    readmes = list_components("readme.py", {"warren:dr": config["warren:dr"]})
    assert list_components("__main__.py", config) == readmes


@pytest.mark.parametrize("first", ["--components", "--stack-file"])
def test_a_further_stack_is_of_its_projects_kind(first, tmp_path):
    run_command("init", first, *EAST, *ALLOW, "--cwd", str(tmp_path))
    run_command("init", *EAST, *ALLOW, "--stack", "staging", "--cwd", str(tmp_path))
    dev, staging = (tmp_path / f"Pulumi.{name}.yaml" for name in ("dev", "staging"))
    assert staging.read_text("utf-8") == dev.read_text("utf-8")
    assert (tmp_path / "clusters.py").exists() == (first == "--components")


def test_a_program_does_not_take_an_image_without_a_series_for_the_newest(tmp_path):
    run_command("init", *EAST, *ALLOW, "--image", "example.com/mq:own", "--cwd", str(tmp_path))
    config = yaml.safe_load((tmp_path / "Pulumi.dev.yaml").read_text("utf-8"))["config"]
    assert config["mq:brokers"]["version"] == choose_series("example.com/mq:own") != "4.4"


def test_files_that_exist_are_kept(tmp_path):
    (tmp_path / "__main__.py").write_text("mine\n", "utf-8")
    code, text = run_command("init", *EAST, *ALLOW, "--cwd", str(tmp_path))
    assert (code, "__main__.py: kept, it exists" in text) == (0, True)
    assert (tmp_path / "__main__.py").read_text("utf-8") == "mine\n"


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (ALLOW, " --region east=CONTEXT --region west=CONTEXT"),
        (("--region", "east", *ALLOW), " --region east=CONTEXT --region west=CONTEXT"),
        ((*EAST, *EAST, *ALLOW), "given twice"),
        ((*EAST, *ALLOW, "--stack", "../x"), "Invalid stack name"),
        ((*EAST, *ALLOW, "--service-type", "NodePort"), "address of a node"),
        (EAST, "--allow 203.0.113.0/24"),
        ((*EAST, "--allow", "203.0.113.7/24"), "allowed_sources"),
        (("--region", "East=kind-east", *ALLOW), "warren:regions"),
    ],
)
def test_init_with_wrong_arguments_writes_no_file(arguments, message, tmp_path):
    code, text = run_command("init", *arguments, "--cwd", str(tmp_path))
    assert (code, message in text) == (2, True), text
    assert not any(tmp_path.iterdir())


def test_docs_prints_a_page_by_name_and_suggests_near_ones():
    assert "disaster-recovery" in run_command("docs")[1]
    assert run_command("docs", "docs/upgrading.md")[1].startswith("# Upgrades")
    code, text = run_command("docs", "upgradin")
    assert (code, "Did you mean 'upgrading'?" in text) == (2, True)


def test_the_schema_takes_documented_secrets():
    keys = {"warren:password-shop": {"secure": "v1:x"}, "warren:receiver-team": {"secure": "v1:x"}}
    config = build_schema()["properties"]["config"]
    jsonschema = pytest.importorskip("jsonschema")
    only = {"type": "object", **{key: config[key] for key in ("patternProperties",)}}
    jsonschema.validate(keys, {**only, "additionalProperties": False})
    with pytest.raises(jsonschema.ValidationError):
        jsonschema.validate(json.loads('{"warren:password-shop": "clear"}'), only)
