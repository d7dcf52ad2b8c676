"""What the failover and the renewal run, with which environment, and what a failover proposes."""

import base64
import json

import pytest

from tests.support.loopback import JsonHandler, serving_on_loopback
from tests.unit.workflows.stand_ins import ask_remote, merge_change, read_calls

CLOUDS = {"AWS_ROLE": "role", "AZURE_CLIENT": "client", "GCP_PROVIDER": "provider"}
SUBJECT = "repo:team@1/mq@2:environment:prod-read"


class TokenService(JsonHandler):
    def answer(self, _):
        claims = base64.urlsafe_b64encode(json.dumps({"sub": SUBJECT}).encode()).decode()
        return 200, json.dumps({"value": f"head.{claims.rstrip('=')}.signature"}).encode()


def test_failover_writes_the_roles_updates_once_and_proposes_the_file(repository):
    run = repository.run_workflow("failover", to="west", lost="east")
    assert read_calls(repository) == [
        "python <-m> <warren> <failover> <--stack> <prod> <--to=west> <--lost=east> <--file-only>",
        "pulumi up --stack prod --yes --skip-preview --refresh=false --non-interactive --color never",
        "python <-m> <warren> <status> <--stack> <prod> <--wait>",
    ]
    assert (
        ask_remote(repository, "diff", "--name-only", "main", "failover/1-1")
        == "Pulumi.prod.yaml\n"
    )
    assert "team/mq/compare/main...failover/1-1" in run.find_step("Push the stack file").output
    assert not (repository.programs / "gh.log").exists(), "that would need the right to approve"


@pytest.mark.parametrize(
    ("result", "commit"), [("succeeded", "older"), ("failed", "head")], ids=["merged", "failed"]
)
def test_failover_deploys_nothing_that_is_not_deployed_unless_asked(repository, result, commit):
    head = repository.runner.read_head()
    history = [
        {"kind": "update", "message": message, "result": ended, "environment": {"git.head": of}}
        for message, ended, of in (
            ("Renew the certificates of east", "succeeded", head),
            ("Change", result, head if commit == "head" else commit),
        )
    ]
    (repository.programs / "history").write_text(json.dumps(history))
    repository.run_workflow("failover", to="west", lost="east")
    assert [line for line in read_calls(repository) if "<status>" not in line] == [
        "python <-m> <warren> <failover> <--stack> <prod> <--to=west> <--lost=east> <--yes>"
    ]
    assert "epoch: 2" in ask_remote(repository, "show", "failover/1-1:Pulumi.prod.yaml")
    repository.run_workflow("failover", to="west", lost="east", update="true")
    assert read_calls(repository)[-2].startswith("pulumi up")


def test_failover_inputs_stay_text(repository):
    text = '--west "$(echo a)" `echo b`; c\''
    repository.run_workflow("failover", to=text, lost=text)
    assert f"<--to={text}> <--lost={text}>" in read_calls(repository)[0]
    subject = ask_remote(repository, "log", "-1", "--format=%s", "failover/1-1")
    assert subject == f"Fail over from {text} to {text}\n"


def test_refused_failover_updates_and_proposes_nothing(repository):
    run = repository.runner.run_workflow("failover", to="nowhere", lost="east")
    assert run.jobs == {"failover": "failure", "propose": "success"}
    assert len(read_calls(repository)) == 1
    assert ask_remote(repository, "branch", "--format=%(refname:short)") == "main\n"


def test_failover_whose_update_fails_still_proposes_the_roles(repository):
    (repository.programs / "up.sh").write_text("exit 1")
    run = repository.runner.run_workflow("failover", to="west", lost="east")
    assert run.jobs == {"failover": "failure", "propose": "success"}
    assert "epoch: 2" in ask_remote(repository, "show", "failover/1-1:Pulumi.prod.yaml")
    assert ": failure." in run.find_step("Push the stack file").output


def test_failover_goes_on_when_no_cloud_answers_a_sign_in(repository):
    repository.variables |= CLOUDS
    run = repository.run_workflow("failover", to="west", lost="east")
    failed = {step.name for step in run.steps if not step.is_success}
    assert {"Sign in to AWS", "Sign in to Azure", "Sign in to Google Cloud"} < failed
    variables = run.find_step("Fail over").environment
    assert (
        variables["AWS_ACCESS_KEY_ID"] == variables["GOOGLE_OAUTH_ACCESS_TOKEN"] == "not-signed-in"
    )


def test_failed_sign_in_ends_the_job_with_the_subject_unless_a_region_is_lost(repository):
    repository.variables["AWS_ROLE"] = "role"
    with serving_on_loopback(TokenService) as url:
        repository.runner.machine["ACTIONS_ID_TOKEN_REQUEST_URL"] = url
        run = repository.runner.run_workflow("drift")
    assert (run.jobs, read_calls(repository)) == ({"drift": "failure"}, [])
    assert f"trusts the subject {SUBJECT} and allows" in run.find_step("Check the sign-ins").output
    merge_change(repository, "  warren:dr: {lost: [east]}")
    assert "::warning::" in repository.run_workflow("drift").find_step("Check the sign-ins").output


@pytest.mark.parametrize("inputs", [{}, {"refresh": "true"}], ids=["merge", "repair"])
def test_only_a_repair_of_drift_refreshes_its_preview_and_update(repository, inputs):
    repository.deploy(**inputs)
    calls = [line.split() for line in read_calls(repository) if line.startswith("pulumi ")]
    refreshes = {words[1]: "--refresh" in words for words in calls}
    assert refreshes == dict.fromkeys(("preview", "up"), bool(inputs))
    assert ("<repair-brokers>" in str(read_calls(repository))) == bool(inputs)


def test_drift_is_looked_for_in_the_brokers_too(repository):
    repository.run_workflow("drift")
    assert "python <-m> <warren.deploy.pipeline> <check-brokers>" in read_calls(repository)


def test_scheduled_renewal_runs_nothing_else(repository):
    repository.run_workflow("renew")
    assert read_calls(repository) == ["python <-m> <warren> <renew> <--stack> <prod> <--yes>"]


def test_kubeconfig_has_the_same_path_in_every_job(repository):
    repository.secrets["KUBECONFIG_TEXT"] = "kind: Config"
    steps = [repository.run_workflow("drift").find_step("Look for drift") for _ in range(2)]
    assert len({step.environment["KUBECONFIG"] for step in steps}) == 1


def test_secrets_reach_the_command_but_not_the_installation(repository):
    repository.secrets["KUBECONFIG_TEXT"] = "apiVersion: v1\nkind: Config"
    (repository.programs / "preview.sh").write_text('cat "$KUBECONFIG"')
    run = repository.run_workflow("drift")
    drift = run.find_step("Look for drift")
    assert drift.output == "apiVersion: v1\nkind: Config\n"
    assert drift.environment["PULUMI_CONFIG_PASSPHRASE"] == "of the team"
    assert "PULUMI_ACCESS_TOKEN" not in drift.environment
    assert "of the team" not in run.find_step("Install what the program needs").environment.values()


def test_roles_in_a_programs_code_are_failed_over_by_the_command(repository):
    (repository.project / "Pulumi.yaml").write_text("name: mq\nruntime: python\n")
    (repository.project / "__main__.py").write_text("import warren.components as mq\n")
    repository.push()
    run = repository.run_workflow("failover", to="west", lost="east")
    assert "The roles stand in the program" in run.find_step("Choose how to fail over").output
    assert read_calls(repository)[0].endswith("<--lost=east> <--yes>")


def test_a_merge_previews_each_stack_and_a_person_deploys_one(repository):
    runner = repository.runner
    runner.variables["STACKS"] = '["staging", "prod"]'
    runner.environments |= dict.fromkeys(("staging", "staging-read"), runner.environments["prod"])
    (repository.project / "Pulumi.staging.yaml").write_text("config: {}\n")
    repository.push()
    merged = repository.run_workflow("up")
    assert merged.labels.keys() == {"staging-read", "prod-read"}
    assert "--field stack=staging" in merged.find_step("Give the command that deploys").output
    assert repository.deploy(stack="staging").labels.keys() == {"staging-read", "staging"}
    assert read_calls(repository)[-2].startswith("pulumi up --stack staging")


@pytest.mark.parametrize("way", ["--file-only", "--yes"])
def test_failover_passes_on_the_other_lost_regions(repository, way):
    if way == "--yes":
        (repository.programs / "history").write_text("[]")
    repository.run_workflow("failover", to="west", lost="east", without="north, *")
    assert read_calls(repository)[0].endswith(f"<{way}> <--without=north> <--without=*>")
