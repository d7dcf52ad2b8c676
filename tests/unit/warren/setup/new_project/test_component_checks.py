"""The checks of the runner, the state's key and the samples' digests cover programs of components."""

import runpy
import sys
from dataclasses import asdict

import pulumi
import pytest
import yaml

from tests.support.new_projects import change_config, replace_text, write_new_project
from warren import testing
from warren.components import RabbitMQCluster
from warren.components.guards import sample_values
from warren.components.settings import SettingsError
from warren.components.state.deployed import DeployedState
from warren.components.state.resources import CLUSTER
from warren.plan.offline import make_plan
from warren.plan.policies import check_plan
from warren.plan.state import StackState
from warren.policies.secrets_provider import LOCATION_NAME
from warren.project.project import read_project
from warren.setup.new_project import runner_check


@pytest.fixture(autouse=True)
def forget_programs_module():
    yield
    sys.modules.pop("clusters", None)


@pytest.mark.parametrize(("cloud", "code"), [("aws", 1), ("existing", 0)])
def test_githubs_runner_is_refused_for_a_restricted_api(tmp_path, monkeypatch, cloud, code):
    monkeypatch.chdir(write_new_project(tmp_path / "shop", cloud))
    assert runner_check.main("dev", "", "up") == code
    assert runner_check.main("dev", "fixed-addresses", "up") == 0


@pytest.mark.parametrize("command", ["renew", "failover"])
def test_runner_check_runs_no_program_in_a_renewal_or_failover(tmp_path, monkeypatch, command):
    monkeypatch.chdir(write_new_project(tmp_path))
    (tmp_path / "__main__.py").write_text("raise SystemExit(3)")
    assert runner_check.main("prod", "", command) == 0


@pytest.mark.parametrize(
    ("cloud", "sample", "primary", "standby"),
    [
        ("aws", "ca-central-1", "us-east-2", "us-west-2"),
        ("gcp", "us-central1", "us-east4", "us-west1"),
    ],
)
def test_key_in_the_primarys_region_gets_a_warning(tmp_path, cloud, sample, primary, standby):
    directory = write_new_project(tmp_path / "shop", cloud)
    plan = make_plan(read_project(directory, "prod"), StackState(directory / ".warren"))
    for old, new in ((sample, primary), (primary, standby)):
        replace_text(directory / "Pulumi.prod.yaml", old, new)
        report = check_plan(plan, read_project(directory, "prod"))
        assert (LOCATION_NAME in {item.rule for item in report.violations}) == (new == primary)


def run_as_by_pulumi(monkeypatch, directory, urns=()):
    state = DeployedState({urn: {} for urn in urns})
    monkeypatch.setattr(sample_values, "is_run_by_pulumi", lambda: True)
    monkeypatch.setattr(sample_values, "read_state_once", lambda: state)
    config = yaml.safe_load((directory / "Pulumi.prod.yaml").read_text())["config"]
    testing.run_program(directory / "__main__.py", config=config)


def test_first_deployment_is_refused_until_the_digests_are_replaced(tmp_path, monkeypatch, caplog):
    with pytest.raises(SettingsError, match="image: has the sample's digest"):
        run_as_by_pulumi(monkeypatch, write_new_project(tmp_path))
    replace_text(tmp_path / "Pulumi.prod.yaml", "0" * 64, "1" * 64)
    run_as_by_pulumi(monkeypatch, tmp_path)
    assert "allowed_sources: 198.51.100.0/24 is the sample's range" in caplog.text


def test_stack_with_brokers_is_only_warned_of_each_digest(tmp_path, monkeypatch, caplog):
    urn = f"urn:pulumi:test::project::{CLUSTER}::east"
    run_as_by_pulumi(monkeypatch, write_new_project(tmp_path), [urn])
    for place in ("Cluster('west'): image", "Dns('names'): image", "prometheus.image"):
        assert f"{place}: has the sample's digest" in caplog.text


def test_a_key_that_the_program_does_not_pass_on_is_refused(tmp_path, monkeypatch):
    change_config(write_new_project(tmp_path), "mq:brokers", replica=5)
    with pytest.raises(pulumi.RunError, match=r"mq:brokers.*'replica'.*stack_config\.py"):
        run_as_by_pulumi(monkeypatch, tmp_path)


def test_the_templates_defaults_are_those_of_the_class(tmp_path):
    brokers = runpy.run_path(write_new_project(tmp_path) / "stack_config.py")["Brokers"]
    required = {"domain": "mq.example.com", "service": {"allowed_sources": ["10.0.0.0/8"]}}
    spelled_out = RabbitMQCluster._ARGUMENTS(**asdict(brokers(**required)))
    assert spelled_out.model_dump() == RabbitMQCluster._ARGUMENTS(**required).model_dump()
