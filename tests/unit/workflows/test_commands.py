"""What the failover and the renewal run, with which environment, and what a failover proposes."""

import subprocess

import pytest

CLOUDS = {"AWS_ROLE": "role", "AZURE_CLIENT": "client", "GCP_PROVIDER": "provider"}
SET_UP = ("venv", "runner_check")


def read_calls(repository):
    lines = (repository.programs / "calls.log").read_text().splitlines()
    return [line for line in lines if not any(word in line for word in SET_UP)]


def ask_remote(repository, *arguments):
    return subprocess.check_output(["git", *arguments], cwd=repository.runner.remote, text=True)


def test_failover_writes_the_roles_updates_once_and_proposes_the_file(repository):
    repository.run_workflow("failover", to="west", lost="east")
    assert read_calls(repository) == [
        "python <-m> <warren> <failover> <--stack> <prod> <--to=west> <--lost=east> <--file-only>",
        "pulumi up --stack prod --yes --skip-preview --refresh=false --non-interactive --color never",
        "python <-m> <warren> <status> <--stack> <prod> <--wait>",
    ]
    assert (
        ask_remote(repository, "diff", "--name-only", "main", "failover/1-1")
        == "Pulumi.prod.yaml\n"
    )
    proposed = (repository.programs / "gh.log").read_text()
    assert (
        "pr create --base main --head failover/1-1 --title Fail over from east to west" in proposed
    )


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
    repository.add_program("pulumi", "#!/bin/sh\nexit 1\n")
    run = repository.runner.run_workflow("failover", to="west", lost="east")
    assert run.jobs == {"failover": "failure", "propose": "success"}
    assert "new roles" in ask_remote(repository, "show", "failover/1-1:Pulumi.prod.yaml")
    assert ": failure." in (repository.programs / "gh.log").read_text()


def test_failover_goes_on_when_no_cloud_answers_a_sign_in(repository):
    repository.variables |= CLOUDS
    run = repository.run_workflow("failover", to="west", lost="east")
    failed = {step.name for step in run.steps if not step.is_success}
    assert {"Sign in to AWS", "Sign in to Azure", "Sign in to Google Cloud"} < failed
    variables = run.find_step("Fail over").environment
    assert (
        variables["AWS_ACCESS_KEY_ID"] == variables["GOOGLE_OAUTH_ACCESS_TOKEN"] == "not-signed-in"
    )


@pytest.mark.parametrize("inputs", [{}, {"refresh": "true"}], ids=["merge", "repair"])
def test_only_a_repair_of_drift_refreshes_its_preview_and_update(repository, inputs):
    repository.add_program("pytest", "#!/bin/sh\n")
    repository.add_program("pip", "#!/bin/sh\n")
    repository.run_workflow("up", **inputs)
    calls = [line.split() for line in read_calls(repository) if line.startswith("pulumi ")]
    refreshes = {words[1]: "--refresh" in words for words in calls}
    assert refreshes == dict.fromkeys(("preview", "up"), bool(inputs))


def test_scheduled_renewal_runs_nothing_else(repository):
    repository.run_workflow("renew")
    assert read_calls(repository) == ["python <-m> <warren> <renew> <--stack> <prod> <--yes>"]


def test_kubeconfig_has_the_same_path_in_every_job(repository):
    repository.secrets["KUBECONFIG_TEXT"] = "kind: Config"
    steps = [repository.run_workflow("drift").find_step("Look for drift") for _ in range(2)]
    assert len({step.environment["KUBECONFIG"] for step in steps}) == 1


def test_secrets_reach_the_command_but_not_the_installation(repository):
    repository.secrets["KUBECONFIG_TEXT"] = "apiVersion: v1\nkind: Config"
    repository.add_program("pulumi", '#!/bin/sh\ncat "$KUBECONFIG"\n')
    run = repository.run_workflow("drift")
    drift = run.find_step("Look for drift")
    assert drift.output == "apiVersion: v1\nkind: Config\n"
    assert drift.environment["PULUMI_CONFIG_PASSPHRASE"] == "of the team"
    assert "PULUMI_ACCESS_TOKEN" not in drift.environment
    assert "of the team" not in run.find_step("Install what the program needs").environment.values()
