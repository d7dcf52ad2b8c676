"""Which stack a command takes without `--stack`, and what it says of that."""

import hashlib
import json

import pytest
from typer.main import get_command

from warren.cli.app import app
from warren.errors import WarrenError
from warren.project.suggestions import suggest_command
from warren.setup.new_project.files import read_program_files

BACKEND, CLOUD = "s3://state", "https://api.pulumi.com"
FAILOVER = ("failover", "--to", "west", "--lost", "east")
GROUP = get_command(app)


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    directory = tmp_path / "shop"
    directory.mkdir()
    (directory / "Pulumi.yaml").write_text("name: shop\nruntime: python\n")
    (directory / "__main__.py").write_bytes(read_program_files()["__main__.py"])
    (tmp_path / "home/workspaces").mkdir(parents=True)
    (tmp_path / "home/credentials.json").write_text(json.dumps({"current": BACKEND}))
    for name in ("STACK", "BACKEND_URL", "CREDENTIALS_PATH", "DEFAULT_ORGANIZATION"):
        monkeypatch.delenv(f"PULUMI_{name}", raising=False)
    monkeypatch.setenv("PULUMI_HOME", str(tmp_path / "home"))
    monkeypatch.chdir(directory)
    return directory


def add_stacks(project, *names):
    for name in names:
        (project / f"Pulumi.{name}.yaml").write_text("config: {}\n")


def write_workspace(project, text):
    digest = hashlib.sha1(bytes(project / "Pulumi.yaml"), usedforsecurity=False).hexdigest()
    (project.parent / f"home/workspaces/shop-{digest}-workspace.json").write_text(text)


def select(project, stack):
    write_workspace(project, json.dumps({"stacks": {BACKEND: stack, "file://~": "other"}}))


@pytest.fixture
def run(monkeypatch, capsys):
    """Runs a command up to its own work, and returns its stack and what it has said."""

    def run_command(*words):
        taken = []
        command = GROUP.commands[words[0]]
        monkeypatch.setattr(command, "callback", lambda stack, **_: taken.append(stack))
        GROUP.main(list(words), standalone_mode=False)
        said = capsys.readouterr()
        assert said.out == ""
        return taken[0], said.err.strip()

    return run_command


@pytest.mark.parametrize("words", [("status", "--json"), ("plan",), ("down",), FAILOVER])
def test_project_without_dev_takes_the_selected_stack(project, run, words):
    add_stacks(project, "prod", "staging")
    select(project, "organization/shop/prod")
    assert run(*words) == ("prod", "Stack prod, selected in Pulumi as organization/shop/prod.")


def test_option_wins_over_the_variable_and_that_over_the_selection(project, run, monkeypatch):
    add_stacks(project, "prod", "staging", "test")
    select(project, "prod")
    monkeypatch.setenv("PULUMI_STACK", "staging")
    assert run("status") == ("staging", "Stack staging, named by PULUMI_STACK.")
    assert run("down", "--stack", "test") == ("test", "")
    monkeypatch.setenv("PULUMI_STACK", "")
    assert run("status") == ("dev", "")


@pytest.mark.parametrize("text", ["", "[]", '{"stacks": 3}', '{"stacks": {"file://~": "other"}}'])
def test_only_stack_is_taken_without_a_usable_selection(project, run, text):
    add_stacks(project, "prod")
    write_workspace(project, text)
    assert run("status") == ("prod", "Stack prod, the project's only one.")


def test_selection_of_an_earlier_pulumi_is_read(project, run):
    add_stacks(project, "prod", "staging")
    write_workspace(project, '{"stack": "staging"}')
    assert run("status")[0] == "staging"


def test_selection_is_that_of_the_backend_and_the_directory_in_use(project, run, monkeypatch):
    add_stacks(project, "prod", "other")
    select(project, "prod")
    monkeypatch.chdir(project.parent)
    assert run("status", "--cwd", "shop")[0] == "prod"
    monkeypatch.setenv("PULUMI_BACKEND_URL", "file://~")
    assert run("status", "--cwd", "shop")[0] == "other"


def test_dev_stays_the_default_and_the_first_line_names_the_selected_stack(project, run):
    add_stacks(project, "dev", "prod")
    select(project, "dev")
    assert run("status") == ("dev", "")
    select(project, "prod")
    stack, said = run("status", "--json")
    assert stack == "dev"
    assert said.startswith("Stack dev, the default, though prod is selected in Pulumi.")


def test_backend_that_fails_does_not_make_the_selected_stack_the_default(project, run, monkeypatch):
    (project / "__main__.py").write_text("")
    (program := project.parent / "pulumi").write_text(
        "#!/bin/sh\necho 'error: 503' >&2; exit 255\n"
    )
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(project.parent))
    select(project, "prod")
    with pytest.raises(WarrenError, match="does not say whether it has the stack dev"):
        run("down", "--yes")


def test_deployed_dev_of_an_own_program_stays_the_default_without_a_file(project, run):
    (project / "__main__.py").write_text("")
    (project / ".warren/dev").mkdir(parents=True)
    select(project, "prod")
    assert run("status")[0] == "dev"


@pytest.mark.parametrize("words", [("down", "--yes"), FAILOVER])
def test_command_that_asks_for_confirmation_names_the_default_among_several(project, run, words):
    add_stacks(project, "dev", "prod")
    assert run(*words) == ("dev", "Stack dev, the default.")


@pytest.mark.parametrize("reference", ["acme/billing/prod", "--yes", "acme/"])
def test_selection_that_is_no_stack_of_the_project_is_refused(project, run, monkeypatch, reference):
    add_stacks(project, "prod")
    monkeypatch.setenv("PULUMI_STACK", reference)
    with pytest.raises(WarrenError):
        run("down", "--yes")


def select_in_cloud(project, reference, organizations=("ann", "acme"), default=None):
    account = {"username": "ann", "organizations": organizations}
    home = project.parent / "home"
    (home / "credentials.json").write_text(
        json.dumps({"current": CLOUD, "accounts": {CLOUD: account}})
    )
    (home / "config.json").write_text(json.dumps({"backends": {CLOUD: {"defaultOrg": default}}}))
    write_workspace(project, json.dumps({"stacks": {CLOUD: reference}}))


@pytest.mark.parametrize("words", [("down", "--yes"), ("up",)])
@pytest.mark.parametrize(
    ("reference", "default"),
    [("acme/shop/prod", "ann"), ("acme/prod", None), ("ann/shop/prod", None)],
)
def test_selection_is_not_taken_for_its_namesake_in_the_default_organization(
    project, run, words, reference, default
):
    add_stacks(project, "prod")
    select_in_cloud(project, reference, default=default)
    with pytest.raises(WarrenError, match="default organization"):
        run(*words)
    assert run(*words, "--stack", "prod") == ("prod", "")


def test_selection_in_the_default_organization_is_taken(project, run, monkeypatch):
    add_stacks(project, "prod", "staging")
    select_in_cloud(project, "acme/shop/prod", default="acme")
    assert run("down")[0] == "prod"
    select_in_cloud(project, "ann/shop/prod", organizations=["ann"])
    assert run("down")[0] == "prod"
    select_in_cloud(project, "acme/shop/prod", default="ann")
    monkeypatch.setenv("PULUMI_DEFAULT_ORGANIZATION", "acme")
    assert run("down")[0] == "prod"


@pytest.mark.parametrize(
    "words",
    [
        ("init",),
        ("import", "definitions.json"),
        (*FAILOVER, "--break-glass", "west"),
        (*FAILOVER, "--context", "west=west"),
    ],
)
def test_new_stack_and_named_clusters_ignore_the_selection(project, run, monkeypatch, words):
    add_stacks(project, "prod")
    monkeypatch.setenv("PULUMI_STACK", "acme/billing/prod")
    assert run(*words) == ("dev", "")


def test_suggested_command_names_the_selected_stack(project, monkeypatch):
    add_stacks(project, "prod", "staging")
    select(project, "prod")
    found = []
    suggest = lambda **_: found.append(suggest_command("warren up"))  # noqa: E731
    monkeypatch.setattr(GROUP.commands["status"], "callback", suggest)
    GROUP.main(["status"], standalone_mode=False)
    assert found[0].endswith("warren up --stack prod")
