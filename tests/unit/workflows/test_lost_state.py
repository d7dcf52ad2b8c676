"""The workflow `failover` reaches the standby while the state's bucket or key is gone."""

import os
import sys

import pytest

from tests.support.new_projects import change_config, replace_text, write_new_project
from tests.unit.workflows.stand_ins import ask_remote, merge_change, read_calls
from warren.deploy.pipeline import state
from warren.deploy.pipeline.checks import choose_failover
from warren.deploy.pipeline.survivors import sign_in_to_survivors

SIGN_INS = {
    "aws": ("shop-prod-west", "aws eks update-kubeconfig --region us-west-2 --name shop-prod-west"),
    "azure": (
        "shop-prod-west",
        "az login --service-principal --username client --tenant tenant --federated-token token "
        "--output none\naz aks list --subscription 00000000-0000-4000-8000-000000000001",
    ),
    "gcp": (
        "gke_example-messaging_us-west1_shop-prod-west",
        "gcloud container clusters get-credentials shop-prod-west --project example-messaging",
    ),
}


@pytest.mark.parametrize("part", ["bucket", "key"])
def test_failover_without_the_state_uses_the_standbys_context(repository, part):
    (repository.project / "Pulumi.yaml").write_text("name: mq\nruntime: python\n")
    merge_change(repository, "  warren:regions: {west: {cloud: existing, context: our west}}")
    (repository.programs / f"{part}-error").write_text("error: 503")
    run = repository.run_workflow("failover", to="west", lost="east")
    context = "<--context=west=our west>"
    assert read_calls(repository) == [
        f"python <-m> <warren> <failover> <--stack> <prod> <--to=west> <--lost=east> <--yes> {context}",
        f"python <-m> <warren> <status> <--stack> <prod> <--wait> {context}",
    ]
    variables = run.find_step("Show the regions").environment
    assert variables["PULUMI_BACKEND_URL"] == f"file://{variables['RUNNER_TEMP']}"
    assert "epoch: 2" in ask_remote(repository, "show", "failover/1-1:Pulumi.prod.yaml")


@pytest.mark.parametrize(("to", "key"), [("west", "signed-in"), ("on-azure", "not-signed-in")])
def test_failover_signs_in_to_aws_without_the_states_region(repository, to, key):
    places = "east=us-east-2 west=us-west-2"
    repository.variables |= {"AWS_ROLE": "role", "AWS_REGION": "ca-central-1", "AWS_PLACES": places}
    repository.runner.aws_regions = {"us-west-2"}
    run = repository.runner.run_workflow("failover", to=to, lost="east")
    variables = run.find_step("Choose how to fail over").environment
    assert variables["AWS_ACCESS_KEY_ID"] == key
    assert variables.get("AWS_REGION") != "us-west-2"


def test_update_without_the_key_names_the_other_way(repository):
    (repository.programs / "key-error").write_text("error: 503")
    run = repository.runner.run_workflow("failover", to="west", lost="east", update="true")
    assert "without --field update=true" in run.find_step("Choose how to fail over").output
    assert read_calls(repository) == []


@pytest.fixture
def project(tmp_path, monkeypatch):
    """Enters an empty project. The clouds' commands only write their arguments into its file `calls`."""
    for name in ("aws", "az", "kubelogin", "gcloud", "pulumi"):
        (tmp_path / name).write_text(f'#!/bin/sh\necho "{name} $*" >> calls\n')
        (tmp_path / name).chmod(0o755)
    (tmp_path / "token").write_text("token")
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setenv("AZURE_CLIENT_ID", "client")
    monkeypatch.setenv("AZURE_TENANT_ID", "tenant")
    monkeypatch.setenv("AZURE_FEDERATED_TOKEN_FILE", str(tmp_path / "token"))
    (tmp_path / "shop").mkdir()
    monkeypatch.chdir(tmp_path / "shop")
    yield tmp_path / "shop"
    sys.modules.pop("clusters", None)


def test_silent_backend_counts_as_lost(project, monkeypatch):
    (project.parent / "pulumi").write_text("#!/bin/sh\nexec sleep 600\n")
    monkeypatch.setattr(state, "_ANSWER_SECONDS", 0.1)
    assert choose_failover("prod", "", must_update=False) == "without-state"


@pytest.mark.parametrize("components", [False, True], ids=["stack file", "components"])
@pytest.mark.parametrize("cloud", SIGN_INS)
def test_new_project_gets_the_standbys_context_from_its_cloud(project, cloud, components):
    write_new_project(project, cloud, components=components)
    context, command = SIGN_INS[cloud]
    assert sign_in_to_survivors("prod", "west", "east")[0] == f"--context=west={context}"
    calls = (project / "calls").read_text()
    assert calls.startswith(command)
    assert "east" not in calls


def test_program_names_the_contexts_of_all_survivors_and_their_namespace(project):
    write_new_project(project)
    replace_text(project / "Pulumi.prod.yaml", "context: west", "context: oregon")
    north = {"cluster": {"context": "oslo"}, "brokers": {"egress": ["10.3.0.0/16"]}}
    change_config(project, "mq:regions", north=north)
    change_config(project, "mq:brokers", namespace="orders")
    change_config(project, "warren:dr", standby=["west", "north"])
    assert sign_in_to_survivors("prod", "west", "east") == [
        "--context=west=oregon",
        "--context=north=oslo",
        "--namespace=orders",
    ]


@pytest.mark.parametrize("broken", ["__main__.py", "../aws"])
def test_broken_program_or_sign_in_leaves_the_context_of_the_regions_name(project, broken, capsys):
    write_new_project(project, "aws", components=broken == "__main__.py")
    (project / broken).write_text("#!/bin/sh\nfalse\n")
    assert sign_in_to_survivors("prod", "west", "east") == ["--context=west=west"]
    assert "KUBECONFIG_TEXT" in capsys.readouterr().out
