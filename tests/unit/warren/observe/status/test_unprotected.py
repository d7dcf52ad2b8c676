"""A standby that protects nothing is reported by `plan`, `up` and `status`."""

from dataclasses import replace

import pytest

from tests.support.dev_values import dev
from tests.unit.warren.observe.status.regions import estate
from warren.components.settings import parse
from warren.components.settings.rules.warnings import list_warnings
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.errors import WarrenError
from warren.observe.status.text import format_status
from warren.project.project import read_project
from warren.setup.new_project import project

__all__ = ["estate"]


def values():
    vhost = {"queues": {"jobs": {}}}
    roles = {"primary": "east", "standby": ["west"], "shape": "none"}
    return dev() | {"links": [], "topology": {"vhosts": {"shop": vhost}}, "dr": roles}


def test_settings_warn_of_a_standby_that_protects_nothing():
    assert "'west' protects nothing" in list_warnings(parse(values()))[-1]


def test_plan_and_up_warn_before_contacting_a_cluster(tmp_path):
    project.write_project(tmp_path, "dev", "config: {}")
    config = {f"warren:{key}": value for key, value in values().items()}
    engine, said = EmbeddedEngine(replace(read_project(tmp_path, "dev"), config=config)), []
    engine.preview(said.append)
    with pytest.raises(WarrenError, match="Cannot read the kubeconfig"):
        engine.up(said.append)
    assert sum("'west' protects nothing" in line for line in said) == 2


def test_status_notes_a_standby_that_protects_nothing(estate):
    text = format_status(estate.status())
    assert "NOTE: standby west protects nothing" in text
