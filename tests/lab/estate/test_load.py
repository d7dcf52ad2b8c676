"""`warren load` on real brokers: from a pod and from outside, and what it leaves behind."""

import json
import signal
import subprocess
import sys

import pytest

from tests.lab.conftest import shared_project_directory, warren
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE
from warren.clients.stack.region import LiveRegion, api_path, list_queues

LOAD = ("load", "--json", "--engine", "embedded", "--rate", "100")


@pytest.fixture
def east(estate):
    return LiveRegion(estate.outputs, "east", estate.directory)


def left(region):
    pods = region.cluster.list_metadata(f"/api/v1/namespaces/{region.namespace}/pods")
    with region.management() as api:
        names = [item["name"] for kind in ("vhosts", "users") for item in api.get(api_path(kind))]
    return [name for name in (*pods, *names) if name.startswith("warren-load")]


def waiting(region):
    with region.management() as api:
        return next(
            item.get("messages") for item in list_queues(api) if item["name"] == "orders.work"
        )


def test_load_from_outside_delivers_all_and_cleans_up_a_killed_run(drained_stack, east, tmp_path):
    with east.management() as api:
        api.put(api_path("vhosts", "warren-load-1000000000-00000000"), {})
    page = tmp_path / "load.html"
    done = warren(
        *LOAD,
        "--outside",
        "--profile=finance",
        "--consumers=2",
        "--duration=3s",
        f"--report={page}",
    )
    assert done.stdout, done.stderr
    found = json.loads(done.stdout)
    assert (found["failure"], found["refused"], done.returncode) == ("", 0, bool(found["problems"]))
    assert 0 < found["confirmed"]["count"] <= 300
    assert found["delivered"]["count"] == 3 * found["confirmed"]["count"]
    assert 0 < found["delivered"]["p50_ms"] <= found["delivered"]["p999_ms"]
    assert page.read_text().count("<svg") == 4
    assert left(east) == []
    poll_until(lambda: waiting(east) == 0)


def test_load_from_a_pod_is_confined_to_its_vhost_and_cleans_up_on_ctrl_c(east):
    command = [sys.executable, "-m", "warren", *LOAD, "--duration=5m"]
    with subprocess.Popen(
        command,
        cwd=shared_project_directory(),
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            said = ""
            for line in process.stderr:
                said += line
                if line.count("p99") == 2:
                    break
            assert len(names := left(east)) == 3, said
            with east.management() as api:
                assert [
                    item["vhost"] for item in api.get(api_path("users", names[0], "permissions"))
                ] == names[:1]
                assert names[0] not in json.dumps(api.get("/api/parameters"))
        finally:
            process.send_signal(signal.SIGINT)
        output, errors = process.communicate(timeout=PATIENCE)
    assert process.returncode == 130, errors
    found = json.loads(output)
    assert (found["interrupted"], found["client"], found["problems"]) == (True, "region", [])
    assert found["delivered"]["count"] > 0
    poll_until(lambda: not left(east))
