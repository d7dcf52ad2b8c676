"""A program of the user's own with the real Pulumi, and the time of its failover."""

from __future__ import annotations

import json
import os
import ssl
import subprocess
import sys
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pika
import pika.exceptions
import yaml

from benchmarks.pipeline import CONFIRM_SECONDS, PipelineError
from benchmarks.testbed import REGIONS
from tests.support.series import read_dev_stack
from warren.lab.api import Lab

_PROGRAM = """
import pulumi
from pulumi_kubernetes import Provider
from pulumi_kubernetes.core.v1 import Namespace, Secret

import warren.components as mq

config = pulumi.Config()
peers, names = config.get_object("peers"), config.require_object("regions")
dr = mq.Failover(**config.require_object("dr"), peers=peers) if peers or names[1:] else None
ca = mq.CertificateAuthority("ca", certificate=config.require("ca"), private_key=config.require("key"))
clusters = [
    mq.RabbitMQCluster(
        name,
        failover=dr,
        authority=ca,
        opts=pulumi.ResourceOptions(provider=Provider(name, context=f"lab-{name}")),
        **config.require_object("broker"),
    )
    for name in names
]
routes = {
    "exchanges": {"orders": {"type": "fanout"}}, "queues": {"work": {}},
    "bindings": [{"exchange": "orders", "queue": "work"}],
}
for name in config.get_object("teams", []):
    mq.VirtualHost(name, clusters=clusters, users={name: {"role": "producer"}}, **routes)
shop = mq.VirtualHost(
    "shop", clusters=clusters, users={"shop": {"role": "producer"}}, passwords={"shop": "of the benchmark"},
    **routes,
)
for name, cluster in zip(names, clusters) if config.get_bool("applications") else ():
    opts = cluster.resource_options()
    namespace = Namespace(f"orders-{name}", metadata={"labels": {"warren/client": "true"}}, opts=opts)
    inside = {"namespace": namespace.metadata.name}
    Secret(f"login-{name}", metadata=inside, string_data=shop.credentials("shop", cluster), opts=opts)
pulumi.export("peers", {name: cluster.peer for name, cluster in zip(names, clusters)})
pulumi.export("client", shop.credentials("shop", clusters[0])["client.json"])
"""
_MAKE_CA = (
    "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=benchmark "
    "-addext keyUsage=critical,keyCertSign,cRLSign -keyout ca.key -out ca.crt"
)
_UP = ("up", "--yes", "--skip-preview")
_FAILED_OVER = {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]}


@dataclass(frozen=True)
class UpFailover:
    """A failover by `pulumi up --skip-preview`. Times are in seconds.

    Attributes:
        preview: the time of a `pulumi preview` of the failover, while the primary's packets vanish.
        first_confirm: from the start of `pulumi up` to the new primary's first confirm.
        update: the time of that whole update.
        lines: how many lines that update has printed.
    """

    preview: float
    first_confirm: float
    update: float
    lines: int

    def describe(self, layout: str, aim: int) -> str:
        return (
            f"{layout}: first confirm {self.first_confirm:.1f} s after pulumi up (aim: {aim} s); the whole "
            f"update took {self.update:.1f} s, and a preview before it {self.preview:.1f} s"
        )


class OwnProject:
    """A project with the program, a backend in files, and a CA for all its stacks.

    Args:
        release: the checkout whose components the program uses; by default this one.
    """

    def __init__(self, directory: Path, lab: Lab, release: Path | None = None) -> None:
        self._directory = directory
        runtime = {"name": "python", "options": {"virtualenv": sys.prefix}}
        (directory / "Pulumi.yaml").write_text(yaml.safe_dump({"name": "shop", "runtime": runtime}))
        first = f"import sys\nsys.path.insert(0, {str(release)!r})\n" if release else ""
        (directory / "__main__.py").write_text(first + _PROGRAM)
        subprocess.run(_MAKE_CA.split(), cwd=directory, capture_output=True, check=True)
        self._environment = {
            **os.environ,
            "KUBECONFIG": str(lab.kubeconfig),
            "PULUMI_BACKEND_URL": f"file://{directory}",
            "PULUMI_CONFIG_PASSPHRASE": "of the benchmark",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
        }

    def create_stack(self, stack: str, regions: list[str]) -> None:
        dev = read_dev_stack()["config"]
        self.finish(self.start(stack, "stack", "init"))
        self.configure(
            stack,
            regions=regions,
            dr={"primary": "east", "standby": ["west"]},
            broker={**dev["warren:broker"], "replicas": 1},
            ca=(self._directory / "ca.crt").read_text(),
            key=(self._directory / "ca.key").read_text(),
        )

    def configure(self, stack: str, **values: object) -> None:
        file = self._directory / f"Pulumi.{stack}.yaml"
        settings = yaml.safe_load(file.read_text())
        config = {f"shop:{key}": value for key, value in values.items()}
        file.write_text(yaml.safe_dump({**settings, "config": settings.get("config", {}) | config}))

    def start(self, stack: str, *arguments: str) -> subprocess.Popen[bytes]:
        with (self._directory / "said").open("wb") as said:
            command = ["pulumi", *arguments, "--stack", stack, "--non-interactive"]
            return subprocess.Popen(
                command, cwd=self._directory, env=self._environment, stdout=said, stderr=said
            )

    def finish(self, process: subprocess.Popen[bytes]) -> str:
        """Waits for a command that has to succeed, and returns what it has printed."""
        code, said = process.wait(), (self._directory / "said").read_text()
        if code:
            raise PipelineError(f"{process.args!r}\n{said[-4000:]}")
        return said

    def deploy(self, stack: str, **values: object) -> dict[str, Any]:
        """Updates a stack with more config, and returns its outputs."""
        self.configure(stack, **values)
        self.finish(self.start(stack, *_UP))
        printed = self.finish(self.start(stack, "stack", "output", "--json", "--show-secrets"))
        return json.loads(printed)

    def await_healthy(self, stack: str) -> None:
        contexts = [f"--context={name}=lab-{name}" for name in REGIONS]
        command = [sys.executable, "-m", "warren", "status", "--wait", "--stack", stack, *contexts]
        done = subprocess.run(
            command, cwd=self._directory, env=self._environment, capture_output=True, check=False
        )
        if done.returncode:
            raise PipelineError((done.stdout + done.stderr).decode())


def measure_up_failover(directory: Path, lab: Lab, *, has_two_stacks: bool) -> UpFailover:
    """Deploys a primary and a standby with one broker each, cuts the primary off, and fails over."""
    project = OwnProject(directory, lab)
    if has_two_stacks:
        for name in REGIONS:
            project.create_stack(name, [name])
        outputs = project.deploy("west", peers=project.deploy("east")["peers"])
        project.deploy("east", peers=outputs["peers"])
    else:
        project.create_stack("west", list(REGIONS))
        outputs = project.deploy("west")
    return time_failover(project, lab, outputs)


def time_failover(project: OwnProject, lab: Lab, outputs: dict[str, Any]) -> UpFailover:
    """Cuts east off, and fails the deployed stack `west` over."""
    project.await_healthy("west")
    lab.cut("east")
    project.configure("west", dr=_FAILED_OVER)
    began = time.monotonic()
    project.finish(project.start("west", "preview"))
    preview, began = time.monotonic() - began, time.monotonic()
    update, ended = project.start("west", *_UP), None
    while not _publish_in_west(json.loads(outputs["client"])):
        if ended is None and update.poll() is not None:
            project.finish(update)
            ended = time.monotonic()
        if ended is not None and time.monotonic() > ended + CONFIRM_SECONDS:
            raise PipelineError(f"west has not confirmed within {CONFIRM_SECONDS} s of the update")
        time.sleep(0.25)
    confirmed = time.monotonic()
    lines = len(project.finish(update).splitlines())
    return UpFailover(preview, confirmed - began, (ended or time.monotonic()) - began, lines)


def _publish_in_west(client: dict[str, Any]) -> bool:
    """Returns whether a new connection has got a confirm."""
    west = client["regions"]["west"]
    parameters = pika.ConnectionParameters(
        west["host"],
        west["port"],
        client["virtual_host"],
        pika.PlainCredentials(client["user"], client["password"]),
        ssl_options=pika.SSLOptions(
            ssl.create_default_context(cadata=client["ca"]), west["server_name"]
        ),
    )
    with (
        suppress(pika.exceptions.AMQPError, OSError),
        pika.BlockingConnection(parameters) as connection,
    ):
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("orders", "", b"first", mandatory=True)
        return True
    return False
