"""A primary of three brokers and a standby of one, and the commands on them."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from examples.client import settings
from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED
from tests.lab.kube import region_cluster
from tests.lab.messaging import Estate
from tests.support.patience import PATIENCE
from warren.brokers.brokers import Brokers
from warren.brokers.cluster_state import broker_names
from warren.components.shared.stack_outputs import parse_stack_outputs

THREE = broker_names(3)


class Site(Estate):
    def __init__(self, directory: Path) -> None:
        self.directory, self.file = directory, directory / "Pulumi.dev.yaml"
        self.refresh()
        self.east, self.west = (
            Brokers(name, region_cluster(self, name), self.outputs.namespace, print, PATIENCE)
            for name in ("east", "west")
        )

    def refresh(self) -> None:
        self.outputs = parse_stack_outputs(self.ask("outputs", "--show-secrets"))
        self.clients = [
            settings.read(self.ask("client", "--user", user, "--region", "east", "--show-secrets"))
            for user in ("producer", "consumer")
        ]

    def ask(self, *command: str) -> dict[str, Any]:
        done = warren(*command, "--json", *EMBEDDED, cwd=self.directory)
        print(done.stderr, end="")
        assert done.returncode == 0, done.stderr[-3000:]
        return json.loads(done.stdout)

    def do(self, *command: str) -> dict[str, Any]:
        return self.ask(*command, "--yes", "--timeout", f"{PATIENCE:.0f}")

    def refused(self, *command: str) -> str:
        """The error of a command that leaves the stack file and the pods as they are."""
        before = self.file.read_text(), self.pods()
        done = warren(*command, "--yes", *EMBEDDED, cwd=self.directory)
        assert done.returncode in (1, 2), done.stderr
        assert (self.file.read_text(), self.pods()) == before
        return done.stderr

    def pods(self) -> set[str]:
        return {pod["metadata"]["uid"] for pod in self.east.fetch_pods().values()}

    def members(self) -> set[tuple[str, int]]:
        """The types of east's queues, with their numbers of members."""
        return {
            (queue.type, len(queue.members))
            for queue in self.east.fetch_cluster_state().replicated_queues
        }
