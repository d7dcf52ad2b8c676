"""A generated project passes its own test and the policies after each change of a team's first month."""

import gc
import json
import runpy
from copy import deepcopy

import pulumi
import pytest
import yaml
from typer.testing import CliRunner

from tests.releases import BASELINE
from tests.releases.keeping import KEPT
from warren import testing
from warren.cli.app import app
from warren.components.settings import SettingsError
from warren.setup.new_project.files import CLOUDS

ENCRYPTED = {"secure": "v1:c2FsdA==:Y2lwaGVydGV4dA=="}
"""What `pulumi config set --secret` writes."""

PLACES = {
    "aws": {"region": "eu-west-1"},
    "azure": {"location": "westeurope"},
    "gcp": {"region": "europe-west4"},
}
BUCKETS = {"aws": "eu-north-1", "azure": "northeurope", "gcp": "europe-west1"}


def add_secrets(config, cloud):
    config["warren:topology"]["users"] = {
        "shop": {"role": "consumer", "password": "given"},
        "till": {"role": "consumer", "password": "hashed"},
    }
    config["warren:password-shop"] = config["warren:password-hash-till"] = ENCRYPTED


def add_receiver(config, cloud):
    config["warren:monitoring"]["receivers"] = [{"name": "oncall", "kind": "pagerduty"}]
    config["warren:receiver-oncall"] = ENCRYPTED


def add_backup(config, cloud):
    server = {"endpoint": "https://s3.example.com", "secret_name": "backup-keys"}
    own = {"s3": {"bucket": "backups", "region": "eu-north-1", **server}}
    config["warren:backup"] = {
        "to": {"managed": {cloud: BUCKETS[cloud]}} if cloud in BUCKETS else own,
        "image": f"restic/restic:0.18.1@sha256:{'1' * 64}",
    }
    config["warren:backup-password"] = ENCRYPTED


def add_region(config, cloud):
    north = deepcopy(config["warren:regions"]["west"])
    if cloud in PLACES:
        north |= PLACES[cloud] | {"network": {"cidr": "10.12.0.0/16"}}
    else:
        north |= {"context": "north", "egress": ["203.0.113.128/25"]}
    if "maintenance" in north:
        north["maintenance"]["day"] = "Saturday"
    config["warren:regions"]["north"] = north
    config["warren:dr"]["standby"].append("north")
    queues = config["warren:topology"]["vhosts"]["shop"]["queues"]
    queues["reports"] = queues["orders.work"] | {"regions": ["north"]}


def fail_over(config, cloud):
    roles = {"primary": "west", "standby": ["east", "north"], "epoch": 2, "lost": ["east"]}
    config["warren:dr"] |= roles


def run_own_test(project, file):
    runpy.run_path(str(project / "test_stacks.py"))["test_every_region_gets_the_declared_queues"](
        file
    )


@pytest.mark.parametrize(
    "cloud",
    [pytest.param(name, marks=() if name == "existing" else pytest.mark.soak) for name in CLOUDS],
)
def test_own_test_and_policies_pass_after_each_change(cloud, tmp_path, request):
    request.addfinalizer(gc.enable)  # `warren plan` turns the collector off
    project = tmp_path / "mq"
    assert (
        CliRunner()
        .invoke(app, ["template", "--stack-file", "--cloud", cloud, "--to", str(project)])
        .stdout
    )
    (project / "Pulumi.yaml").write_text("name: mq\nruntime: python\n", "utf-8")
    file = project / "Pulumi.prod.yaml"
    stack = yaml.safe_load(file.read_text("utf-8"))
    for change in (add_secrets, add_receiver, add_backup, add_region, fail_over):
        change(stack["config"], cloud)
        file.write_text(json.dumps(stack), "utf-8")
        run_own_test(project, file)
        arguments = ["plan", "--policies", "--stack", "prod", "--cwd", str(project)]
        done = CliRunner().invoke(app, arguments, catch_exceptions=False)
        assert "policies: nothing is violated" in done.output, (change, done.output[-2000:])


def test_a_released_projects_own_test_takes_a_secret_and_still_refuses_plaintext(tmp_path):
    project, file = KEPT / BASELINE / "project", tmp_path / "Pulumi.dev.yaml"
    stack = yaml.safe_load((project / file.name).read_text("utf-8"))
    stack["config"]["warren:topology"]["users"] = {
        "shop": {"role": "consumer", "password": "given"}
    }
    stack["config"]["warren:password-shop"] = "in the open"
    file.write_text(yaml.safe_dump(stack), "utf-8")
    with pytest.raises(SettingsError, match="plaintext"):
        run_own_test(project, file)
    stack["config"]["warren:password-shop"] = ENCRYPTED
    file.write_text(yaml.safe_dump(stack), "utf-8")
    run_own_test(project, file)


def test_an_encrypted_value_inside_a_structure_makes_the_key_secret():
    def program():
        pulumi.export("logins", pulumi.Config().require_secret_object("logins"))
        pulumi.export("is_secret", pulumi.runtime.is_config_secret("project:logins"))

    config = {"logins": [{"user": "shop", "password": ENCRYPTED}]}
    outputs = testing.run_program(program, config=config).outputs
    assert outputs["is_secret"]
    assert isinstance(outputs["logins"][0]["password"], str)
