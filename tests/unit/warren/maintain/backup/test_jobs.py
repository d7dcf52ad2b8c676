"""The Jobs that the commands start: where, and that none is left."""

import json
import shutil
import subprocess
import sys
from types import SimpleNamespace

import pytest
from typer.testing import CliRunner

import warren.components as mq
from tests.support.patience import PATIENCE
from warren import testing
from warren.cli.app import app
from warren.clients.streams import ExecResult
from warren.errors import WarrenError
from warren.maintain.backup.jobs import IDLE_SCRIPT
from warren.maintain.backup.storage import open_storage


class Cluster:
    """Has the CronJob, and runs each Job at once."""

    def __init__(self):
        self.phase, self.log, self.jobs, self.gone = "Succeeded", "stored", [], False
        self.storage = {
            name: {"environment": {"RESTIC_REPOSITORY": name}, "volume": False}
            for name in ("east", "west")
        }

    def get(self, _ref):
        if self.gone:
            raise ConnectionRefusedError
        spec = {"selector": {"matchLabels": {"a": "b"}}, "template": {"spec": {"containers": [{}]}}}
        return {
            "spec": {"jobTemplate": {"metadata": {"name": "job"}, "spec": spec}},
            "data": {"storage.json": json.dumps(self.storage)},
        }

    def request(self, method, _path, body=None):
        if method == "POST":
            self.jobs.append(body)
            return body
        status = {"phase": self.phase, "containerStatuses": [{"state": {}}]}
        return {"status": status, "items": [{"metadata": {"name": "pod"}, "status": status}]}

    def request_text(self, *_):
        return self.log

    def delete(self, _ref):
        self.jobs.pop()


@pytest.fixture
def stack_outputs(monkeypatch):
    regions = {"east": Cluster(), "west": Cluster()}
    found = SimpleNamespace(regions=regions, lost=[], primary="west", namespace="rabbitmq")
    monkeypatch.setattr("warren.cli.backup.load_outputs", lambda *_: found)
    monkeypatch.setattr("warren.maintain.backup.jobs.POLL_SECONDS", 0)
    for module in ("cli.backup", "maintain.backup.storage"):
        monkeypatch.setattr(f"warren.{module}.open_cluster", lambda _, name, __: regions[name])
    yield found
    assert [job for cluster in regions.values() for job in cluster.jobs] == []


def backup(*arguments):
    return CliRunner().invoke(app, ["backup", *arguments], catch_exceptions=False)


@pytest.mark.parametrize(
    ("state", "said"),
    [
        ({"gone": True}, "Cannot access east"),
        ({"phase": "Failed", "log": "FAILED: no room"}, "The backup of east failed: no room."),
    ],
)
def test_failed_backup_of_one_region_does_not_stop_the_other(stack_outputs, state, said):
    vars(stack_outputs.regions["east"]).update(state)
    done = backup()
    assert (done.exit_code, done.stdout) == (1, "Backed up: west.\n")
    assert said in done.stderr


@pytest.mark.skipif(sys.platform != "linux", reason="the script reads Linux's /proc")
def test_a_reading_pod_that_is_deleted_ends_restic_and_removes_its_lock(tmp_path):
    restic = shutil.copy("/bin/sh", tmp_path / "restic")
    (tmp_path / "unlock").write_text("echo unlocked")
    piped = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True, "cwd": tmp_path}
    with (
        subprocess.Popen(["sh", "-c", IDLE_SCRIPT, restic], **piped) as pod,
        subprocess.Popen(
            ["sh", "-c", "echo checking; read line"], executable=restic, **piped
        ) as check,
    ):
        assert (pod.stdout.readline(), check.stdout.readline()) == ("waiting\n", "checking\n")
        pod.terminate()
        assert pod.communicate(timeout=PATIENCE)[0] == "unlocked\n"
        assert check.poll() is not None


def test_a_lost_regions_backups_are_read_in_another_unless_they_are_on_its_volume(
    stack_outputs, monkeypatch
):
    def execute(cluster, _namespace, _pod, command, **_):
        assert (cluster, command[1]) == (stack_outputs.regions["west"], "RESTIC_REPOSITORY=east")
        return ExecResult(0, '[{"id": "1a2b", "tags": ["time=0", "messages=1200", "gap=1"]}]', "")

    monkeypatch.setattr("warren.maintain.backup.storage.exec_in_pod", execute)
    stack_outputs.lost, stack_outputs.regions["east"].gone = ["east"], True
    listed = backup("list", "--region", "east").stdout
    assert "1a2b  definitions, 1,200 messages of other regions; GAP" in listed
    stack_outputs.regions["west"].storage["east"]["volume"] = True
    with pytest.raises(WarrenError, match="on a volume there"):
        backup("list", "--region", "east")


def read_deployed_storage(stack):
    def program():
        mq.RabbitMQCluster(
            "east",
            allowed_sources=["10.0.0.0/8"],
            backup={"to": {"s3": {"bucket": "made-up-backups"}}, "queues": None},
            backup_password="made-up-backup-password",
        )

    resources = testing.run_program(program, project="shop", stack=stack).find("ConfigMap")
    (files,) = (item.inputs["data"] for item in resources if item.name == "east-backup")
    return json.loads(files["storage.json"])


def test_a_drill_reads_the_repository_of_prod_without_a_lock(stack_outputs, monkeypatch):
    stack_outputs.regions["east"].storage = read_deployed_storage("drill")
    written = read_deployed_storage("prod")["east"]["environment"]["RESTIC_REPOSITORY"]

    def execute(_cluster, _namespace, _pod, command, **_):
        assert command[-1] == "--no-lock"
        if f"RESTIC_REPOSITORY={written}" not in command:
            return ExecResult(10, "", "")
        return ExecResult(0, '[{"id": "1a2b", "tags": ["time=0", "messages=0"]}]', "")

    def list_snapshots(repository):
        with open_storage(stack_outputs, None, "east", print, repository) as storage:
            return storage.open_repository("east").snapshots

    monkeypatch.setattr("warren.maintain.backup.storage.exec_in_pod", execute)
    assert len(list_snapshots("shop-prod")) == 1
    with pytest.raises(WarrenError, match=r"made-up-backups/prod-east.*PROJECT-STACK"):
        list_snapshots("prod")
