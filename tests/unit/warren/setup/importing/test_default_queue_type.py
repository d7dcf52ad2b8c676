"""A comparison warns when a vhost's default queue type changes."""

import yaml

from tests.support.paths import ROOT
from tests.unit.warren.setup.importing.brought_files import BROUGHT
from warren.plan.comparison.compare import compare_descriptions
from warren.plan.comparison.description import describe_project
from warren.project.project import Project


def collect_dangers(before, after):
    differences = compare_descriptions("shop", "main", before, after).differences
    return {text for item in differences if item.dangerous for text in item.consequences}


def test_another_default_queue_type_is_a_danger():
    config = yaml.safe_load((BROUGHT / "stack-with-quorum-default.yaml").read_text())["config"]
    quorum = describe_project(Project(ROOT, "warren", "shop", config), "salt", {})
    config["warren:topology"]["vhosts"]["shop"]["default_queue_type"] = "classic"
    classic = describe_project(Project(ROOT, "warren", "shop", config), "salt", {})
    (danger,) = collect_dangers(quorum, classic)
    assert "default_queue_type quorum -> classic" in danger
    assert "not replicated" in danger
    (danger,) = collect_dangers(classic, quorum)
    assert "PRECONDITION_FAILED" in danger
    assert "not replicated" not in danger
