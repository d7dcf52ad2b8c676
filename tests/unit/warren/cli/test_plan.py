"""`warren plan --against`: policies, what stays the same, exit codes, JSON for machines."""

import json
import shutil
import subprocess
import threading
from pathlib import Path

import pytest
from typer.testing import CliRunner

from tests.golden.cases import HERE as GOLDEN
from warren.cli.app import app
from warren.errors import WarrenError
from warren.plan.comparison import text as comparison
from warren.plan.comparison import violations
from warren.plan.comparison.compare import ViolationDiff, compare_with_reference
from warren.plan.comparison.description import describe_project
from warren.plan.policies import Violation
from warren.project.project import read_project

ROOT = Path(__file__).parents[4]


@pytest.fixture
def repository(tmp_path: Path, request: pytest.FixtureRequest) -> Path:
    """A repository with the program and a stack `t` of two regions, committed."""
    if "same_program" not in request.fixturenames:
        for name in ("components", "lab", "warren", "policies"):
            shutil.copytree(ROOT / name, tmp_path / name, symlinks=True)
    for name in ("__main__.py", "Pulumi.yaml"):
        shutil.copy(ROOT / name, tmp_path / name)
    shutil.copy(GOLDEN / "stacks" / "shop.yaml", tmp_path / "Pulumi.t.yaml")
    (tmp_path / ".gitignore").write_text("__pycache__\n", "utf-8")
    subprocess.run(["git", "init", "-q"], cwd=tmp_path, check=True)
    commit(tmp_path)
    return tmp_path


@pytest.fixture
def same_program(monkeypatch: pytest.MonkeyPatch) -> None:
    """Versions that differ only in their stack files need no processes, and each is described once."""
    known, one_at_a_time = {}, threading.Lock()

    def described(directory, stack, _name, _salt, addresses, *, check_policies, **_):
        key = (directory / f"Pulumi.{stack}.yaml").read_text("utf-8"), check_policies
        with one_at_a_time:
            if key not in known:
                known[key] = describe_project(
                    read_project(directory, stack), "salt", addresses, check_policies=check_policies
                )
        return known[key]

    monkeypatch.setattr("warren.plan.comparison.compare.describe_in_subprocess", described)


def commit(directory):
    git = ["git", "-c", "user.name=t", "-c", "user.email=t@t"]
    for command in (["add", "-A"], ["commit", "-qm", "x"]):
        subprocess.run([*git, *command], cwd=directory, check=True)


def edit(directory, old, new, file="Pulumi.t.yaml"):
    file = directory / file
    text = file.read_text("utf-8")
    assert old in text
    file.write_text(text.replace(old, new), "utf-8")


def warren(directory, *arguments):
    return CliRunner().invoke(app, ["plan", "-s", "t", "--cwd", str(directory), *arguments])


def test_program_and_config_are_compared_with_a_reference(repository):
    edit(repository, "_probe(5, 3)", "_probe(7, 3)", "components/rabbitmq/broker/pod.py")
    edit(repository, "max_length: 1000 ", "max_length: 2000 ")
    # The old version's own engine has no say: it may be one that can't answer.
    edit(repository, "import hashlib", "import nothing", "warren/plan/comparison/description.py")
    subprocess.run(["git", "add", "-A"], cwd=repository, check=True)
    shutil.copy(repository / "Pulumi.t.yaml", repository / "Pulumi.new.yaml")
    result = compare_with_reference(repository, "t", "HEAD")
    told = comparison.render_text(result)
    assert "readinessProbe.periodSeconds: 5 -> 7" in told
    assert "policies[shop/warren.queue.orders.work].definition.max-length: 1000 -> 2000" in told
    assert "The brokers restart one by one" in told
    assert {item.kind for item in result.differences} == {"changed", "replaced"}
    # A stack that the base has not is all new.
    new = compare_with_reference(repository, "new", "HEAD")
    assert {item.kind for item in new.differences} == {"added"}
    assert "`new` against nothing (a new stack)" in comparison.render_markdown(new)


def test_a_program_without_an_estate_is_compared_with_a_reference(tmp_path):
    shutil.copytree(ROOT / "examples" / "own-program", tmp_path, dirs_exist_ok=True)
    (tmp_path / "Pulumi.t.yaml").write_text("config: { orders:image: worker }\n", "utf-8")
    subprocess.run(["git", "init", "-q"], cwd=tmp_path, check=True)
    commit(tmp_path)
    edit(tmp_path, '"invoices": {}', '"invoices": {}, "refunds": {}', "__main__.py")
    result = warren(tmp_path, "--against", "HEAD")
    assert result.exit_code == 0, result.output
    assert "refunds" in result.output


@pytest.mark.usefixtures("same_program")
def test_new_policy_violations_are_separated_from_old_ones(repository: Path) -> None:
    edit(repository, "east: {", "east: { broker: { service: { allowed_sources: [0.0.0.0/0] } },")
    commit(repository)
    edit(repository, "west: {", "west: { broker: { service: { allowed_sources: [0.0.0.0/0] } },")
    told = warren(repository, "--against", "HEAD", "--policies")
    assert told.exit_code == 1, "a mandatory policy is broken"
    new, _, old = told.stdout.partition("existing:")
    assert "west-amqps" in new.partition("new by this change:")[2]
    assert "east-amqps" in old.partition("\n\n")[0]
    found = json.loads(warren(repository, "--against", "HEAD", "--policies", "--json").stdout)
    assert found["schema"].startswith("warren.comparison/")
    assert found["judgement"]["violated"] is True
    assert {item["name"] for item in found["judgement"]["new"]} == {"west-amqps"}
    assert {item["name"] for item in found["judgement"]["old"]} == {"east-amqps"}


def test_markdown_comment_lists_policy_violations() -> None:
    new, old = (
        Violation("mandatory", "r", name, name, "it is <open>", "Shut it.") for name in ("a", "b")
    )
    told = "\n".join(
        violations.violations_as_markdown(ViolationDiff(new=[new], old=[old], mended=[]))
    )
    assert "> [!CAUTION]\n> **This violates policies.**" in told
    assert "> - mandatory policy r: a: it is &lt;open>. Shut it." in told
    assert "<summary>Policies, existing: 1</summary>" in told
    assert violations.violations_as_markdown(None) == []
    assert violations.violations_as_markdown(ViolationDiff([], [], [])) == [
        "Policies: no violations.",
        "",
    ]


def test_fixed_violation_is_reported_and_does_not_fail_the_plan(repository: Path) -> None:
    edit(repository, "[10.0.0.0/8]", "[0.0.0.0/0]")
    commit(repository)
    edit(repository, "[0.0.0.0/0]", "[10.0.0.0/8]")
    told = warren(repository, "--against", "HEAD", "--policies")
    assert told.exit_code == 0
    assert "fixed by this change" in told.stdout


@pytest.mark.usefixtures("same_program")
def test_comparison_honours_detailed_exitcode_and_all(repository):
    detailed = ("--against", "HEAD", "--detailed-exitcode")
    assert warren(repository, *detailed).exit_code == 0
    edit(repository, "max_length: 1000 ", "max_length: 2000 ")
    told = warren(repository, *detailed)
    assert told.exit_code == 4
    assert "Unchanged:" not in told.stdout
    assert "Policies:" not in told.stdout, "nobody asked"
    told = warren(repository, "--against", "HEAD", "--all")
    assert told.exit_code == 0
    assert "Unchanged:" in told.stdout
    assert "kubernetes:apps/v1:StatefulSet  east" in told.stdout


def test_wrong_settings_end_with_2_also_in_a_comparison(repository: Path) -> None:
    edit(repository, "storage: 10Gi", "replicas: 2")
    told = r"(?s)of the working tree can't be planned.*replicas"
    with pytest.raises(WarrenError, match=told) as refused:
        raise warren(repository, "--against", "HEAD").exception
    assert refused.value.exit_code == 2
    assert "Error" not in str(refused.value), "no name of a class"


@pytest.mark.usefixtures("same_program")
def test_json_is_the_same_in_every_run_and_has_the_violations(repository: Path) -> None:
    edit(repository, "[10.0.0.0/8]", "[0.0.0.0/0]")
    first, second = (warren(repository, "--policies", "--json") for _ in range(2))
    assert first.exit_code == second.exit_code == 1
    assert first.stdout == second.stdout
    found = json.loads(first.stdout)
    assert found["schema"].startswith("warren.plan/")
    assert found["policies"]["violated"] is True
    names = [item["name"] for item in found["policies"]["violations"]]
    assert sorted(names) == ["east-amqps", "west-amqps"]
    lines = [line for line in first.stderr.splitlines() if "sources-named" in line]
    assert len(lines) == 1, "told once"
    assert "east-amqps, west-amqps: the load balancer is open to 0.0.0.0/0. Set " in lines[0]
