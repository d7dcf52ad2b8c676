"""Backups on a real S3 server and on a volume, and restores to a point in time."""

import contextlib
import json
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime

import pytest

from tests.lab.fenced import running_stack
from tests.lab.kube import delete_pod, region_cluster
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.replication_shapes.backups import (
    BY_HAND,
    UNACKNOWLEDGED,
    URGENT,
    BackedUp,
    build_message,
)
from tests.lab.waiting import poll_until
from warren.clients.objects import ObjectRef
from warren.clients.stack.region import api_path
from warren.clients.streams import exec_in_pod
from warren.components.shared.names.backup import BACKUP_OBJECT_NAME, RESTIC_PATH
from warren.maintain.backup.jobs import CONTAINER, BackupJobs

pytestmark = pytest.mark.own_lab


@pytest.fixture(scope="module")
def stack(tmp_path_factory):
    with contextlib.ExitStack() as cleanup:
        cleanup.enter_context(pytest.MonkeyPatch.context()).setenv(
            "WARREN_BACKUP_PASSWORD", "a é $b"
        )
        directory = tmp_path_factory.mktemp("backup")
        stack = cleanup.enter_context(running_stack(directory, lambda at: BackedUp(at, cleanup)))
        for region in stack.outputs.regions:
            stack.apply(region, "Secret", "s3", stringData=stack.keys)
        with stack.management() as management:
            management.post("/api/definitions", BY_HAND)
        stack.send(range(2000))
        stack.take(QUEUE, 2000)
        stack.send(range(2000, 6000))
        stack.wait_until_replicated("west", "east")
        stack.answer("backup")
        stack.send(range(6000, 10_000))
        stack.take(QUEUE, 2000, lambda number: number not in UNACKNOWLEDGED)
        poll_until(lambda: stack.held()[QUEUE] == len(UNACKNOWLEDGED), stack.held)
        stack.wait_until_replicated("west", "east")
        stack.moment, stack.definitions = datetime.now(UTC).isoformat(), stack.exported()
        stack.wait_until_replicated("west", "east")
        stack.send(range(10_000, 10_100))
        stack.wait_until_replicated("west", "east")
        stack.answer("backup", "--region", "west")
        yield stack


def counts(answer):
    return {item["queues"][0]: item for item in answer["queues"]}


def numbers(messages):
    """Of messages that are as they were published."""
    found = []
    for key, properties, body in messages:
        found.append(int(properties.message_id))
        assert (key, properties, body) == build_message(found[-1])
    return found


def files(stack, folder):
    return [file for file in stack.bucket.glob(f"*-west/{folder}/**/*") if file.is_file()]


@contextlib.contextmanager
def in_the_pod(stack):
    """Runs shell scripts with west's repository."""
    api = region_cluster(stack, "west")
    with BackupJobs("west", api, stack.outputs.namespace, print).start_idle_pod() as pod:

        def run(script):
            command = ["sh", "-ec", f"mkdir -p /tmp/x; cd /tmp/x; {script}"]
            done = exec_in_pod(
                api, pod.namespace, pod.name, command, container=CONTAINER, seconds=600
            )
            assert done.code == 0, done.stderr
            return done.stdout

        yield run


def read_refusal(stack, *options):
    """Why a restore that would purge the queues does not happen."""
    before = stack.held()
    done = stack.run("restore", "--at", stack.moment, "--no-definitions", "--yes", *options)
    assert done.returncode == 1, done.stdout + done.stderr
    assert "Nothing was changed" in done.stderr
    assert stack.held()[QUEUE] == before[QUEUE] > 0
    return done.stdout + done.stderr


def test_backups_hold_each_waiting_message_encrypted(stack):
    listed = stack.answer("backup", "list", "--region", "west")["backups"]["west"]
    assert [item["messages"] for item in listed[:2]] == [
        4000 + 600,
        len(UNACKNOWLEDGED) + 100 + 1010,
    ]
    stored = b"".join(file.read_bytes() for file in files(stack, "data"))
    assert stored
    assert b"confidential" not in stored


def test_verify_restores_into_a_scratch_vhost_and_leaves_nothing(stack):
    before = stack.exported("west")
    found = stack.answer("backup", "verify", "--at", stack.moment)
    assert found["differences"] == []
    assert counts(found)[URGENT]["restored"] == 1000
    assert stack.exported("west") == before


def test_restore_into_another_queue_leaves_the_original(stack):
    before = stack.held()[URGENT]
    stack.answer("restore", "--at", stack.moment, "--queue", URGENT, "--into", "beside", "--yes")
    assert numbers(stack.take("beside", 1000)) == list(range(0, 10_000, 10))
    assert stack.held()[URGENT] == before
    with stack.management() as management:
        management.delete(api_path("queues", VHOST, "beside"))


def test_queues_that_hold_messages_need_replace(stack):
    assert f"Queue {QUEUE} in vhost {VHOST} holds" in read_refusal(stack)
    stack.answer("restore", "--at", stack.moment, "--queue", URGENT, "--replace", "--yes")
    poll_until(lambda: stack.held()[URGENT] == 1000, stack.held)


@pytest.mark.parametrize(
    ("folder", "damage"),
    [
        ("data", lambda content: content[: len(content) // 2]),
        ("data", lambda content: bytes(b ^ (at % 999 == 500) for at, b in enumerate(content))),
        ("snapshots", lambda content: content[::-1]),
    ],
    ids=["truncated", "tampered", "tampered snapshot"],
)
def test_a_damaged_backup_is_refused(stack, folder, damage):
    file = max(files(stack, folder), key=lambda file: file.stat().st_size)
    content = file.read_bytes()
    file.write_bytes(damage(content))
    try:
        assert "damaged" in read_refusal(stack, "--replace")
    finally:
        file.write_bytes(content)


def test_a_backup_of_a_newer_warren_is_refused(stack):
    with in_the_pod(stack) as run:
        tags = f"warren,time={time.time() * 1000:.0f},needs=0,messages=0"
        run(f"""echo '{{"format": 3}}' > manifest.json; {RESTIC_PATH} backup . --tag {tags}""")
        try:
            assert "too new" in read_refusal(stack, "--replace", "--at", "latest")
        finally:
            run(f"{RESTIC_PATH} forget latest")


def test_a_stack_that_lost_all_its_volumes_comes_back_as_it_was(stack):
    claim = ObjectRef("v1", "PersistentVolumeClaim", stack.outputs.namespace, "data-rabbitmq-0")
    regions = list(stack.outputs.regions)
    assert all(region_cluster(stack, region).delete(claim) for region in regions)
    # At once, or the region that still runs would fill the other one again.
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda region: delete_pod(stack, region, "rabbitmq-0", 1), regions))
    stack.up("east", 1)
    poll_until(lambda: stack.fence("east")["open"] and stack.held()[QUEUE] == 0, stack.held)
    assert "by hand" not in json.dumps(stack.exported())

    before = counts(stack.answer("restore", "--at", stack.moment, "--dry-run"))[QUEUE]
    assert stack.held()[QUEUE] == 0
    after = counts(stack.answer("restore", "--at", stack.moment, "--yes"))[QUEUE]

    assert stack.exported() == stack.definitions
    poll_until(lambda: stack.held()[QUEUE] == after["restored"], stack.held)
    restored = numbers(stack.take(QUEUE, after["restored"]))
    assert restored == sorted(UNACKNOWLEDGED)
    assert before["unacknowledged"] == len(UNACKNOWLEDGED)
    assert before["besides"] == after["besides"] == 0


def test_the_cron_job_backs_up_to_a_volume_and_deletes_old_backups(stack):
    spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    stack.apply("west", "PersistentVolumeClaim", "backups", spec=spec)
    stack.backup |= {"regions": {"west": {"volume": {"claim": "backups"}}}}
    stack.up("east", 1)
    with in_the_pod(stack) as run:
        run(f"""{RESTIC_PATH} init; echo '{{"format": 1, "copies": []}}' > manifest.json""")
        for old in (3_600_000, 7_200_000, 10_800_000):
            run(f"{RESTIC_PATH} backup . --tag warren,time={old},needs={old},messages=0")
    stack.backup["schedule"] = "* * * * *"
    stack.up("east", 1)
    cron_job = ObjectRef("batch/v1", "CronJob", stack.outputs.namespace, BACKUP_OBJECT_NAME)
    poll_until(
        lambda: (
            region_cluster(stack, "west").get(cron_job).get("status", {}).get("lastSuccessfulTime")
        )
    )
    listed = stack.answer("backup", "list", "--region", "west")["backups"]["west"]
    # The last of the old ones has the state of 14 days ago, and may need the one before it.
    assert [item["time"] for item in listed[:2]] == ["1970-01-01T02:00:00Z", "1970-01-01T03:00:00Z"]
    assert listed[2]["messages"] >= stack.held()[URGENT] > 0
    poll_until(lambda: "\nwarren_backup_timestamp_seconds 1" in stack.page("west", "/metrics")[1])
