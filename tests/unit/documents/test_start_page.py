"""The table of versions has those that the code asks for, and that the tests run."""

import re
import tomllib

import pytest

from tests.support.pages import read_section
from tests.support.paths import ROOT
from warren.components.state.deployed import MIN_CLI
from warren.lab import kubernetes_release

PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]


def find(pattern, file):
    return re.findall(pattern, (ROOT / file).read_text("utf-8"), re.M)[0]


@pytest.mark.parametrize(
    ("row", "version"),
    [
        ("Pulumi's CLI", MIN_CLI.removesuffix(".0")),
        ("Pulumi's CLI", find(r"pulumi-version: (\S+)", ".github/workflows/ci.yaml")),
        ("Pulumi's Python SDK", find(r'"pulumi>=([\d.]+)', "pyproject.toml")),
        ("Pulumi's Python SDK", find(r"^pulumi==(\S+)", "requirements.txt")),
        ("Python", PROJECT["requires-python"].removeprefix(">=")),
        ("Kubernetes", kubernetes_release.VERSION),
        ("Go", find(r"^go (\d+\.\d+)", "lab/go/go.mod")),
    ],
)
def test_the_table_has_a_version(row, version):
    lines = read_section("docs/start.md", "Versions").splitlines()
    (line,) = [line for line in lines if line.startswith(f"| {row}")]
    assert version in re.findall(r"\d[\d.]*\d", line)
