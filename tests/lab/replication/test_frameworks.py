"""Real frameworks with their own declarations, through a lost region, a failover and a failback.

Each application in `frameworks/` publishes its arguments, or without any runs as a worker. It writes to a
ledger outside the brokers what was confirmed and what it has processed.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.lab.replication.estate import USER
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE
from warren.lab.parts import cache_root

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

SOURCE = Path(__file__).with_name("frameworks")
JAVA = ("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", "jars/*:.", "Applications")
COMMANDS = {
    "tutorial": ("venv/bin/python", "tutorial.py"),
    "celery": ("venv/bin/python", "celery_tasks.py", "quorum"),
    "celery-priorities": ("venv/bin/python", "celery_tasks.py", "priorities"),
    "dramatiq": ("venv/bin/python", "dramatiq_actors.py"),
    "faststream": ("venv/bin/python", "faststream_app.py"),
    "mqtt": ("venv/bin/python", "mqtt_device.py"),
    "node": ("node", "node_client.js"),
    "nest": ("node", "nest_service.mjs"),
    "spring": (*JAVA, "spring"),
    "amqp10": (*JAVA, "amqp10"),
    "symfony": ("php", "symfony_messenger.php"),
}
PHP_PACKAGES = ("php-cli", "php-amqp", "php-symfony-amqp-messenger", "php-symfony-event-dispatcher")
COUNT = 20


@pytest.fixture(scope="module")
def installed() -> Path:
    """A directory with the applications and their libraries from the registries, kept for the next run."""
    if missing := [tool for tool in ("npm", "mvn", "javac", "dpkg") if shutil.which(tool) is None]:
        pytest.skip(f"skipped: the frameworks need {', '.join(missing)} on PATH")
    if subprocess.run(
        ["dpkg", "--status", *PHP_PACKAGES], capture_output=True, check=False
    ).returncode:
        pytest.skip(f"skipped: the frameworks need Debian's {', '.join(PHP_PACKAGES)}")
    files = sorted(file for file in SOURCE.iterdir() if file.is_file())
    digest = hashlib.sha256(b"".join(file.read_bytes() for file in files)).hexdigest()[:16]
    directory = cache_root() / f"frameworks-{digest}"
    if not (directory / "Applications.class").exists():
        shutil.rmtree(directory, ignore_errors=True)
        shutil.copytree(SOURCE, directory)
        uv = str(Path(sys.executable).with_name("uv"))
        for command in (
            (uv, "venv", "--quiet", "--python", sys.executable, "venv"),
            (uv, "pip", "install", "--quiet", "--python", "venv", "-r", "requirements.txt"),
            ("npm", "install", "--silent", "--ignore-scripts"),
            (
                "mvn",
                "--quiet",
                "--batch-mode",
                "dependency:copy-dependencies",
                "-DoutputDirectory=jars",
            ),
            ("javac", "-cp", "jars/*", "Applications.java"),
        ):
            subprocess.run(command, cwd=directory, check=True)
    return directory


class Applications:
    def __init__(self, stack, installed, directory):
        self.stack, self.installed, self.directory = stack, installed, directory
        (directory / "ca.pem").write_text(stack.outputs.ca)
        for name in COMMANDS:
            (directory / name).touch()

    def start(self, name, region, *arguments):
        environment = {
            "HOST": self.stack.outputs.regions[region].host,
            "PASSWORD": self.stack.outputs.users[USER],
            "CA": str(self.directory / "ca.pem"),
            "LEDGER": str(self.directory / name),
            "C_FORCE_ROOT": "1",
        }
        return subprocess.Popen(
            [*COMMANDS[name], *arguments], cwd=self.installed, env=os.environ | environment
        )

    def publish(self, region, batch, names=tuple(COMMANDS)):
        identities = [f"{batch}-{number}" for number in range(COUNT)]
        for name in names:
            poll_until(lambda name=name: self.start(name, region, *identities).wait(PATIENCE) == 0)
            assert set(identities) <= self.read(name, "confirmed"), name

    @contextlib.contextmanager
    def working(self, region, names=tuple(COMMANDS)):
        """Runs workers, and yields a function that waits for a state and restarts those that end."""
        workers = {name: self.start(name, region) for name in names}

        def revive_workers():
            ended = [name for name, worker in workers.items() if worker.poll() is not None]
            workers.update({name: self.start(name, region) for name in ended})
            return self.list_missing()

        try:
            yield lambda state: poll_until(state, self.list_missing, revive_workers)
        finally:
            for worker in workers.values():
                worker.kill()
                worker.wait()

    def read(self, name, event):
        lines = (line.split() for line in (self.directory / name).read_text().splitlines())
        return {identity for kind, identity in lines if kind == event}

    def list_missing(self):
        missing = {
            name: self.read(name, "confirmed") - self.read(name, "processed") for name in COMMANDS
        }
        return {name: sorted(found) for name, found in missing.items() if found}

    def work_off(self, region):
        with self.working(region) as wait_until:
            wait_until(lambda: not self.list_missing())


def test_no_framework_loses_a_confirmed_message(stack, installed, tmp_path):
    applications = Applications(stack, installed, tmp_path)
    classic = ["celery-priorities", "dramatiq", "faststream", "nest", "symfony"]
    with applications.working("east", ["mqtt", "celery", *classic]) as wait_until:
        wait_until(lambda: applications.read("mqtt", "subscribed"))
        applications.publish("east", "steady", classic)
        wait_until(lambda: not applications.list_missing())
        applications.publish("east", "retried", ["celery"])
        wait_until(lambda: len(applications.read("celery", "failed")) == COUNT)
    applications.publish("east", "replicated")
    assert stack.wait_until_replicated("west", "east")["messages"] >= COUNT * len(COMMANDS)
    assert stack.status_now()["failover"]["west"]["ready"] is True

    stack.lab.cut("west")
    applications.publish("east", "tail", ["tutorial", "celery", "mqtt"])
    stack.lab.cut("east")
    stack.lab.heal("west")
    poll_until(lambda: not stack.hears("west", "east"))
    stack.failover("west", "east")

    def has_only_the_tail():
        missing = applications.list_missing().values()
        return all(identity.startswith("tail-") for found in missing for identity in found)

    with applications.working("west") as wait_until:
        wait_until(has_only_the_tail)
    applications.publish("west", "meanwhile")

    stack.lab.heal("east")
    assert "0 messages lost" in stack.switch_over("east", "failback")["summary"]
    applications.work_off("east")
    stack.wait_until_empty("west")
    queues = [*stack.count_messages("east"), *stack.count_messages("west")]
    assert [name for name in queues if name.startswith("warren.")] == [], "nothing is quarantined"
