"""Stacks of the example programs, which plain `pulumi` deploys to the lab."""

from __future__ import annotations

import contextlib
import io
import json
import os
import re
import shutil
import ssl
import subprocess
import sys
import tarfile
from pathlib import Path

import pika
import yaml

from tests.lab.waiting import poll_until
from tests.pulumi import checkpoints, lab_defaults
from tests.pulumi.failures import shorten_output
from tests.support.paths import ROOT
from warren.lab.parts import fetch_kubernetes

EXAMPLES = ROOT / "examples" / "components"
_MAIN = "import lab_defaults\n\nlab_defaults.fit_to_lab()\nimport program\n"
_PRECIOUS = "StatefulSet|Namespace|RandomPassword|CertificateAuthority"


class Site:
    """A backend in files, and the lab's clusters under their regions' names as contexts."""

    def __init__(self, directory: Path, lab_kubeconfig: Path) -> None:
        self.directory, self._kubectl = directory, fetch_kubernetes(print) / "kubectl"
        self.copy_kubeconfig(lab_kubeconfig)
        (directory / "state").mkdir()
        self.environment = {
            **os.environ,
            "KUBECONFIG": str(directory / "kubeconfig"),
            "PULUMI_BACKEND_URL": f"file://{directory / 'state'}",
            "PULUMI_CONFIG_PASSPHRASE": "of the test",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
            **checkpoints.AT_THE_END,
        }

    def copy_kubeconfig(self, lab_kubeconfig: Path) -> None:
        config = yaml.safe_load(lab_kubeconfig.read_text())
        for context in config["contexts"]:
            context["name"] = context["name"].removeprefix("lab-")
        (self.directory / "kubeconfig").write_text(yaml.safe_dump(config))

    def run(self, *command, cwd=None, fails=False, stdin=None) -> str:
        """Returns what a command prints; of one that is to fail, also its errors.

        With `fails=None`, both ends will do.
        """
        done = subprocess.run(
            command,
            cwd=cwd,
            input=stdin,
            env=self.environment,
            capture_output=True,
            text=True,
            check=False,
        )
        said = done.stdout + done.stderr
        if command[0] == "pulumi" and not {"--json", "export"} & {*command}:
            print(f"$ {' '.join(command)}\n{shorten_output(said)}", flush=True)
        assert fails in (None, bool(done.returncode)), shorten_output(said)
        return said if fails else done.stdout

    def export_release(self, commit: str) -> Path:
        archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
        with tarfile.open(fileobj=io.BytesIO(archive)) as files:
            files.extractall(self.directory / commit)  # noqa: S202 - this repository's own
        return self.directory / commit

    def kubectl(self, context, *arguments, namespace="rabbitmq") -> str:
        return self.run(self._kubectl, "--context", context, "--namespace", namespace, *arguments)

    def await_unschedulable(self, context, namespace="rabbitmq") -> None:
        reasons = ("get", "pods", "-o", "jsonpath={..conditions[*].reason}")
        poll_until(lambda: "Unschedulable" in self.kubectl(context, *reasons, namespace=namespace))

    def list_objects(self, context, *command) -> list[dict]:
        """Returns what a listing of rabbitmqctl has in a cluster."""
        inside = ("exec", "rabbitmq-0", "--container", "rabbitmq", "--", "rabbitmqctl")
        return json.loads(self.kubectl(context, *inside, *command, "--formatter", "json"))

    def list_names(self, context, *command) -> set[str]:
        return {item.get("name") or item["user"] for item in self.list_objects(context, *command)}


class OwnStack:
    """A project with one stack."""

    def __init__(
        self, site: Site, name: str, project: dict | None = None, *, has_stack: bool = True
    ) -> None:
        self.site, self.directory = site, site.directory / name
        self.directory.mkdir()
        runtime = {"name": "python", "options": {"virtualenv": sys.prefix}}
        self.write_project(project or {"name": name, "runtime": runtime})
        if has_stack:
            self.pulumi("stack", "init", "dev")

    def write_project(self, project: dict) -> None:
        (self.directory / "Pulumi.yaml").write_text(yaml.safe_dump(project, sort_keys=False))

    def write_program(self, example: str, *changes: tuple[str, str], more: str = "") -> None:
        """Writes an example as the program, with each first text replaced by its second."""
        text = (EXAMPLES / f"{example}.py").read_text("utf-8")
        for old, new in changes:
            assert old in text
            text = text.replace(old, new)
        self.write_text(f"{text}{more}\n")

    def write_text(self, text: str, release: Path | None = None) -> None:
        """Writes a program that is fitted to the lab, for this checkout or that of a release."""
        (self.directory / "program.py").write_text(text)
        first = f"import sys\n\nsys.path.insert(0, {str(release)!r})\n" if release else ""
        (self.directory / "__main__.py").write_text(first + _MAIN)
        shutil.copy(lab_defaults.__file__, self.directory)

    def pulumi(self, *arguments, fails=False, stdin=None) -> str:
        return self.site.run(
            "pulumi", *arguments, "--non-interactive", cwd=self.directory, fails=fails, stdin=stdin
        )

    def up(self, *, fails=False) -> str:
        return self.pulumi("up", "--yes", "--skip-preview", fails=fails)

    def update_without_loss(self) -> None:
        """Updates the stack, after a preview that deletes and replaces no brokers, CA or password."""
        steps = json.loads(self.pulumi("preview", "--json"))["steps"]
        destroyed = [
            (step["op"], step["urn"])
            for step in steps
            if re.search("delete|replace", step["op"]) and re.search(_PRECIOUS, step["urn"])
        ]
        assert destroyed == []
        self.up()

    def warren(self, *arguments, fails=False) -> str:
        said = self.site.run(
            Path(sys.prefix, "bin", "warren"), *arguments, cwd=self.directory, fails=fails
        )
        if "--json" not in arguments:
            print(f"$ warren {' '.join(arguments)}\n{said}", flush=True)
        return said

    def await_healthy(self, *arguments) -> None:
        assert "HEALTHY" in self.warren("status", "--wait", *arguments)

    def await_replica(self, count, *arguments) -> None:
        self.await_healthy(*arguments)
        await_replicated(lambda: self.warren("status", "--json", *arguments), count)

    def assert_no_difference(self, *arguments) -> None:
        self.pulumi("preview", "--expect-no-changes", "--diff", *arguments)

    def destroy(self) -> None:
        self.pulumi("destroy", "--yes", "--skip-preview", "--ignore-protect")

    def read_outputs(self) -> dict:
        return json.loads(self.pulumi("stack", "output", "--json", "--show-secrets"))


@contextlib.contextmanager
def open_channel(credentials: dict, region: str):
    """Connects to a region's load balancer with nothing but the content of a user's Secret."""
    client = json.loads(credentials["client.json"])
    endpoint = client["regions"][region]
    tls = pika.SSLOptions(ssl.create_default_context(cadata=client["ca"]), endpoint["server_name"])
    login = pika.PlainCredentials(client["user"], client["password"])
    parameters = pika.ConnectionParameters(
        endpoint["host"],
        endpoint["port"],
        client["virtual_host"],
        login,
        ssl_options=tls,
        heartbeat=5,
        socket_timeout=3,
    )
    with pika.BlockingConnection(parameters) as connection:
        yield connection.channel()


def publish(credentials: dict, region: str, exchange: str, key: str, bodies: set[str]) -> None:
    """Publishes with confirms, as soon as the region lets the user in."""

    def try_once() -> bool:
        with open_channel(credentials, region) as channel:
            channel.confirm_delivery()
            for body in bodies:
                channel.basic_publish(exchange, key, body, pika.BasicProperties(delivery_mode=2))
        return True

    poll_until(try_once)


def consume(credentials: dict, region: str, queue: str, bodies: set[str]) -> None:
    """Consumes until all these messages have come."""
    missing = set(bodies)

    def has_all() -> bool:
        with open_channel(credentials, region) as channel:
            channel.basic_qos(prefetch_count=500)
            for delivery, _, body in channel.consume(queue, inactivity_timeout=0.5):
                if delivery is None:
                    break
                missing.discard(body.decode())
                channel.basic_ack(delivery.delivery_tag)
        return not missing

    poll_until(has_all, lambda: f"{queue} in {region} lacks {len(missing)}: {sorted(missing)[:20]}")


def await_replicated(print_status, count: int) -> None:
    """Waits until each standby's replica has so many messages, by the text of `warren status --json`."""

    def count_replicated():
        standbys = json.loads(print_status())["failover"].values()
        return min(standby["replica"]["messages"] for standby in standbys)

    poll_until(lambda: count_replicated() >= count, count_replicated)


def name_messages(prefix: str) -> set[str]:
    return {f"{prefix} {number}" for number in range(20)}
