"""The load client: its own tests, and how it is built and spoken to. No broker is there."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from benchmarks import client
from benchmarks.client import LoadClient, QueueReader
from warren.components.shared.stack_outputs import RegionOutputs, StackOutputs

GO = pytest.mark.skipif(shutil.which("go") is None, reason="skipped: no `go` on PATH")
PASSWORD = "se/cr et"


def _outputs() -> StackOutputs[str]:
    regions = {
        name: RegionOutputs(
            cloud="existing",
            role="active",
            context=name,
            kubeconfig=None,
            cluster_name=name,
            replicas=3,
            host="127.0.0.1",
            port=1,
            server_name=name,
            amqps="",
            management="",
        )
        for name in ("east", "west")
    }
    return StackOutputs(
        domain="d",
        namespace="n",
        primary="east",
        epoch=1,
        regions=regions,
        links=[],
        names=None,
        ca="no certificate",
        users={"producer": PASSWORD, "consumer": PASSWORD},
        operators={},
    )


@GO
@pytest.mark.soak
@pytest.mark.parametrize("command", [["go", "test", "."], ["go", "vet", "."], ["gofmt", "-l", "."]])
def test_go_client_passes_its_own_checks(command: list[str]) -> None:
    done = subprocess.run(
        command,
        cwd=client.SOURCE,
        env={**os.environ, "CGO_ENABLED": "0"},
        capture_output=True,
        text=True,
        check=False,
        timeout=600,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert ("ok " in done.stdout) == (command[1] == "test"), done.stdout


@GO
@pytest.mark.soak
def test_load_client_is_built_once_and_accepts_its_arguments(tmp_path: Path) -> None:
    """Orders that it does not know would be refused before anything is dialled."""
    said: list[str] = []
    binary = client.build_client(said.append, tmp_path)
    assert client.build_client(said.append, tmp_path) == binary
    assert len(said) == 1, "it was built again"
    reading = QueueReader("west", "q", "consumer", PASSWORD, stream=True)
    load = LoadClient(binary, _outputs())
    with pytest.raises(SystemExit, match="reading q: the CA has no certificate"):
        load.publish("alone", 1, 10, reading)
    with pytest.raises(SystemExit, match="publishing to alone: the CA has no certificate"):
        load.publish("alone", 1)
    with pytest.raises(SystemExit, match="the load client failed: the CA has no certificate"):
        load.purge("west", "q")


def test_password_is_not_passed_as_an_argument(tmp_path: Path) -> None:
    """Everybody on the machine can see those."""
    program = tmp_path / "load"
    answer = json.dumps(
        {
            "published": dict.fromkeys(
                ("count", "rate", "p50_ms", "p95_ms", "p99_ms", "max_ms"), 2
            ),
            "refused": 1,
            "arrived": None,
        }
    )
    program.write_text(
        f"#!/bin/sh\necho \"$@\" >{tmp_path}/arguments\ncat >{tmp_path}/orders\necho '{answer}'\n"
    )
    program.chmod(0o755)
    found = LoadClient(program, _outputs()).publish("alone", 1)
    assert (found.published.rate, found.refused, found.arrived) == (2, 1, None)
    assert (tmp_path / "arguments").read_text() == "\n"
    orders = json.loads((tmp_path / "orders").read_text())
    assert orders["url"] == "amqps://producer:se%2Fcr%20et@127.0.0.1:1/shop"
    assert orders["publish"]["window"] == client.WINDOW
