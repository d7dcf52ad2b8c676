"""Every package that is installed is locked by version and hash."""

import re
import subprocess
import sys
import tomllib
from functools import cache
from pathlib import Path

import pytest
from packaging.markers import Marker
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

ROOT = Path(__file__).parents[3]
GROUPS = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["dependency-groups"]
LOCKED = re.compile(r"^([\w.-]+)==(\S+)((?:[^\n]*\\\n[^\n]*)*)", re.M)


@cache
def export_group(group):
    uv = Path(sys.executable).with_name("uv")
    command = [uv, "export", "--frozen", "--no-header", "--only-group", group]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout


@pytest.mark.parametrize("group", GROUPS)
def test_the_lock_has_the_versions_of_a_group_with_hashes(group):
    locked = LOCKED.findall(export_group(group))
    for item in (Requirement(text) for text in GROUPS[group] if isinstance(text, str)):
        versions = [version for name, version, _ in locked if name == canonicalize_name(item.name)]
        assert any(item.specifier.filter(versions)), "run: make lock"
    assert [name for name, _, rest in locked if "--hash=sha256:" not in rest] == []


def test_requirements_txt_is_the_export_of_the_lock():
    text = (ROOT / "requirements.txt").read_text("utf-8")
    assert text.partition("\n")[2] == export_group("runtime"), "run: make lock"
    assert "://" not in text


@pytest.mark.parametrize("machine", ["x86_64", "arm64"])
def test_make_venv_finds_a_wheel_of_every_package_on_a_mac(machine):
    packages = tomllib.loads((ROOT / "uv.lock").read_text("utf-8"))["package"]
    fits = re.compile(rf"none-any|macosx\w+({machine}|universal2)")
    with_wheel = {
        (package["name"], package["version"])
        for package in packages
        if any(fits.search(wheel["url"]) for wheel in package.get("wheels", ()))
    }
    mac = {"sys_platform": "darwin", "platform_machine": machine}
    for name, version, rest in LOCKED.findall(export_group("dev")):
        marker = rest.partition("\\")[0].strip(" ;")
        if not marker or Marker(marker).evaluate(mac):
            assert (name, version) in with_wheel


def test_the_tests_run_on_the_versions_that_production_installs():
    runtime, dev = (
        {(name, version) for name, version, _ in LOCKED.findall(export_group(group))}
        for group in ("runtime", "dev")
    )
    assert runtime <= dev
