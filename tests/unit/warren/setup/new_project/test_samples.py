"""Pulumi creates nothing from a sample that would fail later, and still deploys the other samples."""

import pytest
import yaml

from warren import testing
from warren.components import program
from warren.components.settings import SettingsError, parse
from warren.components.settings.rules.samples import find_fatal_samples
from warren.components.state.deployed import DeployedState
from warren.components.state.resources import ESTATE
from warren.setup.new_project.files import read_sample_stack

IMAGES = {"broker.image", "monitoring.prometheus.image", "monitoring.alertmanager.image"}
APIS = {"regions.east.api.authorized", "regions.west.api.authorized"}


def read_config(text):
    return yaml.safe_load(text)["config"]


def list_fatal_keys(text):
    own = {k[len("warren:") :]: v for k, v in read_config(text).items() if k.startswith("warren:")}
    return {".".join(loc) for loc, _ in find_fatal_samples(parse(own, "prod"))}


@pytest.mark.parametrize("cloud", ["aws", "azure", "gcp", "existing"])
def test_a_samples_fatal_values_are_named_until_they_are_replaced(cloud):
    text = read_sample_stack(cloud, "prod")
    assert list_fatal_keys(text) == IMAGES | ({"naming.image"} if cloud == "existing" else APIS)
    replaced = text.replace("0" * 64, "1" * 64).replace("/26]", "/26, 192.0.2.7/32]")
    assert list_fatal_keys(replaced) == set()


def run_as_by_pulumi(monkeypatch, text, urns=()):
    monkeypatch.setattr(program, "is_run_by_pulumi", lambda: True)
    monkeypatch.setattr(program, "read_state_once", lambda: DeployedState({u: {} for u in urns}))
    return testing.run_program(program.build, config=read_config(text))


WITH_ZEROS = read_sample_stack("existing", "dev").replace(
    "    replicas: 1\n",
    f"    replicas: 1\n    version: '4.3'\n    image: rabbitmq:4.3.6-management@sha256:{'0' * 64}\n",
)


def test_a_first_deployment_with_the_samples_digest_is_refused(monkeypatch):
    with pytest.raises(SettingsError, match=r"warren:broker\.image: has the sample's digest"):
        run_as_by_pulumi(monkeypatch, WITH_ZEROS)


def test_a_stack_that_exists_is_only_warned(monkeypatch, caplog):
    run_as_by_pulumi(monkeypatch, WITH_ZEROS, [f"urn:pulumi:test::project::{ESTATE}::estate"])
    assert "warren:broker.image: has the sample's digest" in caplog.text


def test_the_sample_for_an_existing_cluster_deploys_with_a_warning(monkeypatch, caplog):
    assert run_as_by_pulumi(monkeypatch, read_sample_stack("existing", "dev")).find("StatefulSet")
    assert "allowed_sources: 198.51.100.0/24 is the sample's range" in caplog.text
