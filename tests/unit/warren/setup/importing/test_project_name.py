"""The name of a new project is a string, whatever its folder is called."""

import pytest
import yaml
from typer.testing import CliRunner

from tests.unit.warren.setup.importing.brought_files import BROUGHT
from tests.unit.warren.setup.importing.command import imported
from warren.cli.app import app


@pytest.mark.parametrize("name", ["52", "1.10", "no", "null", "2026-01-31"])
def test_a_folders_name_is_not_read_as_another_type(tmp_path, name):
    imported(tmp_path / name, BROUGHT / "consumer-timeout.conf")
    assert yaml.safe_load((tmp_path / name / "Pulumi.yaml").read_text())["name"] == name


def test_a_project_in_a_folder_named_by_a_number_plans(tmp_path):
    imported(tmp_path / "52", BROUGHT / "consumer-timeout.conf")
    result = CliRunner().invoke(app, ["plan", "--cwd", str(tmp_path / "52")])
    assert result.exit_code == 0, (result.output, result.exception)
