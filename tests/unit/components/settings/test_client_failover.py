"""The time that clients need to reach a new primary, and the settings of DNS that decide it."""

import json
import shutil
from pathlib import Path

import pytest
import yaml
from typer.testing import CliRunner

from tests.support.dev import config_without_monitoring
from tests.support.global_names import NAMING
from tests.support.paths import DEV_FILE
from warren.cli.app import app
from warren.components.settings import parse
from warren.components.settings.rules.client_failover import compute_client_failover
from warren.components.settings.rules.warnings import list_warnings
from warren.plan.client_failover import describe_client_failover
from warren.plan.comparison.consequences import describe_stack_changes
from warren.plan.comparison.description import describe_project
from warren.project.project import read_project

ZONES = {**NAMING, "coredns": {"cloud": "coredns"}}
TCP = {**NAMING["aws"], "health_check": {"kind": "tcp"}}
UNFENCED = {"shape": "none", "replicate": None}


def build_config(naming, lease=None, **dr):
    config = config_without_monitoring() | {"warren:naming": naming}
    del config["warren:lab"]
    config["warren:dr"] |= dr
    if lease:
        config["warren:regions"]["north"] = {"cloud": "existing", "context": "north"}
        config["warren:dr"]["automatic"] = {"witness": "north", "lease": lease}
    return config


def build_settings(naming, lease=None, **dr):
    config = build_config(naming, lease, **dr)
    return parse({key.removeprefix("warren:"): value for key, value in config.items() if value})


def write_project(directory: Path, config) -> Path:
    for name in ("__main__.py", "Pulumi.yaml"):
        shutil.copy(DEV_FILE.with_name(name), directory)
    (directory / DEV_FILE.name).write_text(yaml.safe_dump({"config": config}))
    return directory


@pytest.mark.parametrize(
    ("cloud", "seconds"),
    [
        ("aws", [66, 37, 42]),
        ("azure", [65, 30, 32]),
        ("gcp", [130, 75, 75]),
        ("coredns", [9, 21, 26]),
    ],
)
def test_time_by_the_global_name_counts_the_lease_the_checks_and_the_ttl(cloud, seconds):
    times = [
        compute_client_failover(build_settings(ZONES[cloud], lease))
        for lease in (None, "10s", "15s")
    ]
    assert [one.global_name_seconds for one in times] == seconds
    assert [one.host_list_seconds for one in times] == [0, 12, 17]


def test_written_ttl_and_threshold_stay_in_force():
    slow = {**ZONES["aws"], "ttl": 30, "health_check": {"failures": 3}}
    assert compute_client_failover(build_settings(slow, "10s")).global_name_seconds == 72


@pytest.mark.parametrize("cloud", NAMING)
def test_automatic_failover_lowers_the_ttl_and_the_threshold(cloud):
    zones = [build_settings(ZONES[cloud], lease).naming for lease in (None, "10s")]
    assert [(zone.ttl, zone.health_check.failures) for zone in zones] == [(30, 3), (5, 2)]


@pytest.mark.parametrize(
    ("naming", "dr", "said", "unsaid"),
    [
        (TCP, {}, "only after an `up`", "up to"),
        (ZONES["coredns"], UNFENCED, "only after an `up`", "recommended"),
        (None, {}, "(recommended): at once", "global name"),
        (None, UNFENCED, "when you give them its address", "recommended"),
    ],
)
def test_no_time_is_promised_for_a_way_that_does_not_follow_the_role(naming, dr, said, unsaid):
    text = "\n".join(
        describe_client_failover(compute_client_failover(build_settings(naming, **dr)))
    )
    assert said in text
    assert unsaid not in text


def test_stack_without_a_standby_has_no_failover_time():
    assert (
        compute_client_failover(build_settings(None, standby=[], shape="none", replicate=None))
        is None
    )


def test_plan_tells_the_time_and_names_the_list_of_hosts_first(tmp_path):
    command = ["plan", "--cwd", str(write_project(tmp_path, build_config(ZONES["coredns"], "20s")))]
    text = CliRunner().invoke(app, command).stdout
    assert text.index("hosts (recommended): about 22 s") < text.index("global name: up to 31 s")
    assert json.loads(CliRunner().invoke(app, [*command, "--json"]).stdout)["client_failover"] == {
        "since": "loss",
        "host_list_seconds": 22,
        "global_name_seconds": 31,
        "ttl_seconds": 5,
        "heartbeat_seconds": 30,
    }


@pytest.mark.parametrize(
    ("naming", "lease", "is_warned"),
    [
        (TCP, "10s", True),
        (TCP, None, False),
        (ZONES["aws"], "10s", False),
        (ZONES["coredns"], "10s", False),
    ],
)
def test_automatic_failover_with_tcp_checks_is_warned_of(naming, lease, is_warned):
    warnings = list_warnings(build_settings(naming, lease))
    assert any(text.startswith("naming.health_check.kind: ") for text in warnings) is is_warned


def test_comparison_calls_new_tcp_checks_with_automatic_failover_a_danger(tmp_path):
    safe, unsafe = (
        describe_project(
            read_project(write_project(tmp_path, build_config(naming, "10s")), "dev"), "salt", {}
        )
        for naming in (ZONES["aws"], TCP)
    )
    (danger,) = describe_stack_changes(safe, unsafe)
    assert danger.is_dangerous
    assert "naming.health_check.kind" in danger.text
    assert not [*describe_stack_changes(unsafe, unsafe), *describe_stack_changes(unsafe, safe)]
