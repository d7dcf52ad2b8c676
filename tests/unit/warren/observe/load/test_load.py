"""`warren load` without a broker."""

import json
from dataclasses import asdict, replace
from pathlib import Path
from unittest import mock

import pytest
from typer.testing import CliRunner

from warren.cli.app import app
from warren.errors import WarrenError
from warren.observe.charts.load import render_load_page
from warren.observe.load import binary
from warren.observe.load.profiles import PROFILES
from warren.observe.load.results import LatencySummary
from warren.observe.load.run import ClientMonitor
from warren.observe.load.scratch import create_scratch_vhost
from warren.project.stopping import Stop

ORDERS = PROFILES["orders"]
FIGURES = dict.fromkeys(("published", "arrived"), asdict(LatencySummary(200, 200, 1, 2, 3, 5, 4)))
SAMPLE = json.dumps({"second": 1, **FIGURES}).encode() + b"\n"


def report(profile=ORDERS, **result):
    follower = ClientMonitor(print, Stop())
    output = (
        SAMPLE + json.dumps({"refused": 0, "failure": "", **FIGURES, **result}).encode() + b"\n"
    )
    for byte in output:
        assert follower(bytes([byte])) == b""
    return follower.build_report("east", "region", profile, "")


def test_refused_messages_and_a_low_rate_are_problems():
    assert report().problems == []
    assert "refused 3 messages" in str(report(refused=3))
    assert "Only 200 of 300" in str(report(replace(ORDERS, rate=300)))


def test_client_is_stopped_once_and_its_error_is_shown():
    follower = ClientMonitor(print, stop := Stop())
    stop.set()
    assert [follower(SAMPLE), follower(SAMPLE)] == [b"stop\n", b""]
    with pytest.raises(WarrenError, match=r"timeout.*allowed_sources"):
        follower.build_report("east", "outside", ORDERS, "timeout")


def test_report_escapes_html():
    found = report(failure="<script>")
    assert "&lt;script&gt;" in (made := render_load_page(found))
    assert made.count("<svg") == 4
    assert "<svg" not in render_load_page(replace(found, samples=[]))


def test_only_own_and_abandoned_vhosts_and_users_are_deleted():
    region, old = mock.MagicMock(), "warren-load-1000000000-00000000"
    api = region.management().__enter__()
    api.get.return_value = [
        {"name": name} for name in ("shop", old, f"{old}x", "warren-load-9000000000-00000000")
    ]
    api.run_health_check.return_value = {"status": "ok"}
    with pytest.raises(KeyError), create_scratch_vhost(region, ORDERS, print) as made:
        raise KeyError
    wanted = [f"/api/{kind}/{name}" for name in (old, made.name) for kind in ("users", "vhosts")]
    assert [call.args[0] for call in api.delete.call_args_list] == wanted
    assert {call.args[0].split("/")[3] for call in api.put.call_args_list} == {made.name}


@pytest.mark.parametrize(
    ("option", "said"),
    [
        ("--profile=x", "Choose one of"),
        ("--duration=0s", "Use 1s or more"),
        ("--duration=25h", "Use 1s to 1d"),
        ("--report=.", "Cannot write"),
        ("--rate=0", "Add --yes"),
    ],
)
def test_invalid_arguments_are_refused_before_contacting_a_region(option, said):
    with mock.patch("warren.cli.load.load_outputs"):
        done = CliRunner().invoke(app, ["load", "--region", "east", option])
    assert done.exit_code == 2
    assert said in done.output


def test_binary_is_cached_by_source_and_platform(tmp_path, monkeypatch):
    monkeypatch.setattr(binary, "SOURCE", tmp_path)
    monkeypatch.setattr(binary.shutil, "which", str)
    monkeypatch.setattr(
        binary.subprocess, "run", lambda line, env, **_: Path(line[-1]).write_text(env["GOARCH"])
    )
    first = binary.build_client(print, cache=tmp_path)
    assert binary.build_client(print, "arm64", tmp_path).read_text() == "arm64"
    monkeypatch.setattr(binary.shutil, "which", lambda _: None)
    assert binary.build_client(print, cache=tmp_path) == first
    (tmp_path / "main.go").write_text("changed")
    with pytest.raises(WarrenError, match="--client"):
        binary.build_client(print, cache=tmp_path)
