"""Every Pulumi project names its toolchain.

Otherwise Pulumi takes uv for any project in or below a folder with `uv.lock`, and fails unless uv is on PATH
(`ResolveToolchain` in its sdk/python/toolchain).
"""

import subprocess
from pathlib import Path

import yaml

from warren.setup.new_project.project import write_project

ROOT = Path(__file__).parents[3]


def read_toolchain(file):
    runtime = yaml.safe_load(file.read_text("utf-8"))["runtime"]
    return runtime["options"].get("toolchain") if isinstance(runtime, dict) else None


def test_programs_policy_pack_and_provider_run_without_uv():
    patterns = ["*Pulumi.yaml", "*PulumiPolicy.yaml", "*PulumiPlugin.yaml", ":!tests/releases/kept"]
    patterns.append(":!examples/components/yaml")  # it has no Python
    files = subprocess.check_output(["git", "ls-files", *patterns], cwd=ROOT, text=True).split()
    assert {"Pulumi.yaml", "policies/PulumiPolicy.yaml"} < set(files)
    assert {name: read_toolchain(ROOT / name) for name in files} == dict.fromkeys(files, "pip")


def test_a_new_project_runs_without_uv(tmp_path):
    write_project(tmp_path, "dev", "config: {}\n")
    assert read_toolchain(tmp_path / "Pulumi.yaml") == "pip"
