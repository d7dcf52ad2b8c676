"""Installed in other people's environments, warren is one package, and clashes with nobody's folders."""

import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tomllib
import venv
import zipfile
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from scripts.components.catalog import describe_components
from tests.releases import BASELINE
from tests.releases.keeping import KEPT
from tests.support.example_programs import list_examples
from tests.support.new_projects import replace_text
from tests.support.samples import mark_others_as_soak
from tests.unit.installing.editor import open_in_editor
from warren.components import __version__

ROOT = Path(__file__).parents[3]
PYPROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
PROJECT = PYPROJECT["project"]


def run(*command, cwd):
    own = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    return subprocess.run(command, cwd=cwd, env=own, capture_output=True, text=True, check=False)


def ran(*command, cwd):
    done = run(*command, cwd=cwd)
    assert done.returncode == 0, done.stderr or done.stdout
    return done.stdout


@pytest.fixture(scope="module")
def source(tmp_path_factory):
    """This tree as a repository of its own, whatever is committed here."""
    copy = tmp_path_factory.mktemp("source")
    listed = ran("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", cwd=ROOT)
    for name in filter(None, listed.split("\0")):
        if (ROOT / name).exists():
            (copy / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, copy / name, follow_symlinks=False)
    ran("git", "init", "--quiet", cwd=copy)
    ran("git", "add", "--all", cwd=copy)
    who = ("-c", "user.name=test", "-c", "user.email=test@example.com")
    ran("git", *who, "commit", "--quiet", "--message", "As it is", cwd=copy)
    return copy


@pytest.fixture(scope="module")
def wheel(source, tmp_path_factory):
    target = tmp_path_factory.mktemp("wheel")
    code = "import sys; from setuptools import build_meta; build_meta.build_wheel(sys.argv[1])"
    ran(sys.executable, "-c", code, str(target), cwd=source)
    return next(target.glob("*.whl"))


def environment(directory, wanted=None):
    """The Python of a fresh environment with warren if it is wanted, and all that it needs from this one."""
    venv.create(directory, with_pip=False)
    packages = next(directory.glob("lib/python*/site-packages"))
    # This environment's own .pth files don't count there, and so its editable warren isn't seen.
    (packages / "needs.pth").write_text(sysconfig.get_path("purelib") + "\n", "utf-8")
    python = directory / "bin" / "python"
    if wanted is None:
        return python
    pip = (sys.executable, "-m", "pip", "--python", python, "--disable-pip-version-check")
    alone = ("--ignore-installed", "--no-deps", "--no-build-isolation", "--no-compile")
    ran(*pip, "install", "--quiet", *alone, wanted, cwd=directory)
    return python


@pytest.fixture(scope="module")
def python(wheel, tmp_path_factory):
    return environment(tmp_path_factory.mktemp("environment"), wheel)


def run_plan(python, project, *arguments):
    return json.loads(ran(python, "-m", "warren", "plan", "--json", *arguments, cwd=project))


def test_the_wheel_has_one_package(wheel):
    names = zipfile.ZipFile(wheel).namelist()
    assert {name.partition("/")[0] for name in names} == {
        "warren",
        f"warren-{__version__}.dist-info",
    }


def test_the_wheel_has_the_code_as_it_is_written(wheel):
    archive = zipfile.ZipFile(wheel)
    packed = {name: archive.read(name) for name in archive.namelist() if name.endswith(".py")}
    written = {
        f"warren/{file.relative_to(ROOT).as_posix().removeprefix('warren/')}": file.read_bytes()
        for folder in ("warren", "components", "lab", "policies")
        for file in (ROOT / folder).rglob("*.py")
    }
    assert packed.keys() == written.keys()
    assert [name for name in packed if packed[name] != written[name]] == []


@pytest.mark.parametrize("symlinks", mark_others_as_soak(["true", "false"], "false"))
def test_a_checkout_runs_without_being_installed(symlinks, source, tmp_path):
    python, clone = environment(tmp_path / "environment"), tmp_path / "clone"
    ran("git", "clone", "--quiet", "-c", f"core.symlinks={symlinks}", source, clone, cwd=tmp_path)
    assert (clone / "warren" / "components").is_dir() == (symlinks == "true")
    assert len(run_plan(python, clone)["steps"]) > 50
    assert "down" in ran(python, "-m", "lab", "--help", cwd=clone)
    project = ran(python, "-c", "from warren.policies import pack; print(pack.PROJECT)", cwd=clone)
    assert clone.samefile(project.strip())


@pytest.mark.parametrize("wanted", mark_others_as_soak(["wheel", "git"], "wheel"))
def test_project_with_shadowing_folder_names_is_planned(wanted, tmp_path, request):
    if wanted == "wheel":
        python = request.getfixturevalue("python")
    else:
        url = f"git+file://{request.getfixturevalue('source')}"
        python = environment(tmp_path / "environment", url)
    for name in ("components", "lab", "policies"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "own.py").write_text("MINE = True\n", "utf-8")
    allowed = ("--allow", "203.0.113.0/24")
    regions = ("--region", "east=kind-east", "--region", "west=arn:aws:eks:::cluster/west")
    ran(
        python,
        "-m",
        "warren",
        "init",
        "--stack-file",
        *regions,
        *allowed,
        "--kubeconfig",
        "none",
        cwd=tmp_path,
    )
    program = tmp_path / "__main__.py"
    own = "import components.own, lab.own, policies.own\n"
    program.write_text(f"{own}{program.read_text('utf-8')}", "utf-8")
    assert len(run_plan(python, tmp_path)["steps"]) > 50
    schema = re.search(r"\$schema=(\S+)", (tmp_path / "Pulumi.dev.yaml").read_text("utf-8"))
    assert json.loads((tmp_path / schema[1]).read_text("utf-8"))["title"]


@pytest.mark.soak
@pytest.mark.parametrize("wanted", ["wheel", "git"])
def test_a_new_project_and_one_of_a_release_pass_their_own_tests(wanted, source, wheel, tmp_path):
    url = wheel if wanted == "wheel" else f"git+file://{source}"
    python, new = environment(tmp_path / "environment", url), tmp_path / "new"
    new.mkdir()
    options = ("--region", "east=kind-east", "--allow", "203.0.113.0/24", "--kubeconfig", "none")
    ran(python, "-m", "warren", "init", *options, cwd=new)
    for project in (new, shutil.copytree(KEPT / BASELINE / "project", tmp_path / "released")):
        assert " passed" in ran(python, "-m", "pytest", "-p", "no:cloudcoil", cwd=project)


def test_the_wheel_has_the_template_and_puts_itself_into_it(python, wheel, tmp_path):
    ran(python, "-m", "warren", "template", "--cloud", "aws", "--to", tmp_path, cwd=tmp_path)
    assert {file.name for file in (tmp_path / "bootstrap").iterdir()} == {
        ".gitignore",
        "Pulumi.yaml",
        "__main__.py",
        "environments.sh",
        "pipeline.py",
    }
    assert "warren/docs/aws-boundary.json" in zipfile.ZipFile(wheel).namelist()
    assert (tmp_path / "wheels" / wheel.name).read_bytes() == wheel.read_bytes()
    failover = Path(".github/workflows/failover.yaml")
    assert (tmp_path / failover).read_bytes() == (ROOT / failover).read_bytes()


def test_the_example_programs_run_from_the_wheel(python, tmp_path):
    shutil.copytree(ROOT / "examples" / "components", tmp_path, dirs_exist_ok=True)
    shutil.copy(ROOT / "tests" / "support" / "example_programs.py", tmp_path)
    script = (
        "import example_programs as e, pathlib, test_links, warren\n"
        "print(*(len(e.run_example(file).resources) for file in e.list_examples(pathlib.Path())))\n"
        "test_links.test_west_federates_the_orders_of_east()\n"
        "folder = pathlib.Path(warren.__file__).parent\n"
        "assert (folder / 'py.typed').exists()\n"
        "assert (folder / 'components/topology/removal_chart/templates/job.yaml').exists()\n"
    )
    counts = ran(python, "-c", script, cwd=tmp_path).split()
    assert len(counts) == len(list_examples(ROOT / "examples" / "components"))
    assert all(map(int, counts))


def test_pyright_finds_a_misspelt_nested_key_in_the_showcase_and_in_a_new_project(python, tmp_path):
    options = ("--region", "east=kind-east", "--allow", "203.0.113.0/24", "--kubeconfig", "none")
    ran(python, "-m", "warren", "init", *options, cwd=tmp_path)
    shutil.copy(ROOT / "examples/components/three_clouds.py", tmp_path)
    replace_text(tmp_path / "three_clouds.py", '"cpu_request"', '"cpu_requets"')
    replace_text(tmp_path / "__main__.py", '"max_length"', '"max_lenght"')
    (tmp_path / "pyrightconfig.json").write_text('{"typeCheckingMode": "standard"}', "utf-8")
    pyright = (sys.executable, "-m", "basedpyright", "--outputjson", "--pythonpath", python)
    report = json.loads(run(*pyright, "__main__.py", "three_clouds.py", cwd=tmp_path).stdout)
    in_project, in_showcase = sorted(report["generalDiagnostics"], key=lambda item: item["file"])
    assert '"max_lenght" is an undefined item' in in_project["message"]
    assert '"cpu_requets" is an undefined item' in in_showcase["message"]


def test_an_editor_explains_an_argument_and_its_keys(python, tmp_path):
    program = (
        "import warren.components as mq\n"
        'mq.RabbitMQCluster("east", replicas=3, placement={"host": "required"})'
    )
    with open_in_editor(python, tmp_path, program) as editor:
        host = editor.read_hover('{"ho')
        assert "never puts two brokers on one node" in host
        assert 'Default: `"required"`' in host
        assert "Number of brokers" in editor.read_hover("repl")


def test_an_editor_offers_only_the_members_that_the_reference_promises(python, tmp_path):
    promised = {item.name: set(item.outputs) for item in describe_components()[0]}
    promised["ClusterReference"] = set()
    promised["RabbitMQCluster"] |= {"authority", "failover", "resource_options"}
    promised["Estate"] |= {"authority", "failover", "exports"}
    promised["VirtualHost"].add("credentials")
    promised["Failover"].add("from_config")
    lines = ["from pulumi import ComponentResource", "from warren.components import *"]
    lines.append("from warren.components import aws, azure, coredns, gcp")
    lines += [f"def _(given: {name}): given.x" for name in ("ComponentResource", *promised)]
    with open_in_editor(python, tmp_path, "\n".join(lines)) as editor:

        def list_members(name):
            offered = editor.list_completions(f": {name}): given.")
            return {member for member in offered if not member.startswith("_")}

        of_pulumi = list_members("ComponentResource")
        assert {name: list_members(name) - of_pulumi for name in promised} == promised


def test_a_cloud_without_its_sdk_names_the_extra(python, tmp_path):
    shutil.copy(ROOT / "Pulumi.yaml", tmp_path)
    shutil.copy(ROOT / "examples/aws-two-regions/Pulumi.aws-two-regions.yaml", tmp_path)
    lacking = "import sys\nsys.modules['pulumi_aws'] = None\n"
    program = (ROOT / "__main__.py").read_text("utf-8")
    (tmp_path / "__main__.py").write_text(f"{lacking}{program}", "utf-8")
    done = run(python, "-m", "warren", "plan", "--stack", "aws-two-regions", cwd=tmp_path)
    assert done.returncode == 2
    assert "Install warren[aws] instead of warren" in done.stderr


def test_errors_name_pages_that_are_installed(python, tmp_path):
    shutil.copy(ROOT / "__main__.py", tmp_path)
    shutil.copy(ROOT / "Pulumi.yaml", tmp_path)
    (tmp_path / "Pulumi.dev.yaml").write_text("config: { warren:domian: a.example }\n", "utf-8")
    done = run(python, "-m", "warren", "plan", cwd=tmp_path)
    page = re.search(r"To read the page: \S*warren (docs docs/configuration.md)", done.stderr)
    assert "# Configuration" in ran(python, "-m", "warren", *page[1].split(), cwd=tmp_path)


def test_errors_name_the_labs_command_that_is_installed(python, tmp_path):
    done = run(python, "-m", "warren.lab", "cut", "east", cwd=tmp_path)
    assert "Start it: python -m warren.lab up." in done.stderr


def test_locked_versions_satisfy_the_declared_ranges():
    extras = (item for items in PROJECT["optional-dependencies"].values() for item in items)
    wanted = [Requirement(text) for text in (*PROJECT["dependencies"], *extras)]
    ranges = {item.name: item.specifier for item in wanted}
    groups = PYPROJECT["dependency-groups"]
    of_the_lab = [pin for pin in groups["dev"] if str(pin).startswith("py-rattler")]
    pins = [pin.partition(";")[0].split("==") for pin in (*groups["runtime"], *of_the_lab)]
    assert ranges.keys() == {name for name, _ in pins} - {"pytest", "hypothesis", "jsonschema"}
    assert [name for name, version in pins if name in ranges and version not in ranges[name]] == []
