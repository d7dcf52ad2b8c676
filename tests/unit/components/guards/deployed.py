"""The stack `dev`, deployed by the embedded engine to API servers of the tests."""

import copy
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from tests.support.api_server import ApiServer
from tests.support.changes import copy_with_value
from tests.support.paths import DEV_FILE
from tests.support.projects import ignore_progress
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.project.project import read_project


class ReadyServer(ApiServer):
    """Workloads are ready at once."""

    def status(self, body):
        if body["kind"] in ("StatefulSet", "Deployment"):
            count = body["spec"].get("replicas", 1)
            return {"readyReplicas": count, "updatedReplicas": count}
        return super().status(body)


class Stack:
    """A deployed stack.

    Attributes:
        config: that it was deployed with.
        servers: of its regions.
    """

    def __init__(self, directory: Path, config: dict, servers: dict[str, ApiServer]) -> None:
        self.directory, self.config, self.servers = directory, config, servers

    def engine(self, changes: dict) -> EmbeddedEngine:
        """Returns the engine for a stack file with values at dotted paths."""
        config = copy.deepcopy(self.config)
        for path, value in changes.items():
            config = copy_with_value(config, f"warren:{path}", value)
        (self.directory / "Pulumi.dev.yaml").write_text(yaml.safe_dump({"config": config}))
        return EmbeddedEngine(read_project(self.directory, "dev"))

    def list_warnings(self, changes: dict) -> str:
        said: list[str] = []
        self.engine(changes).preview(said.append)
        return "\n".join(said)


@pytest.fixture(scope="module")
def deployed_stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """With a second vhost, a user, and secrets of the second generation."""
    directory = tmp_path_factory.mktemp("deployed")
    for name in ("__main__.py", "Pulumi.yaml"):
        shutil.copy(DEV_FILE.with_name(name), directory)
    config = yaml.safe_load(DEV_FILE.read_text("utf-8"))["config"]
    del config["warren:lab"]
    del config["warren:dr"]["replicate"]  # so that a change may end the replication
    config["warren:broker"]["cookie_generation"] = 2
    config["warren:tls"] = {"link_generations": {"west": 2}}
    config["warren:topology"]["vhosts"]["audit"] = {}
    config["warren:topology"]["users"] = {"till": {"role": "producer", "vhosts": ["shop"]}}
    config["warren:topology"]["password_generations"] = {"till": 2}
    servers: dict[str, ApiServer] = {region: ReadyServer() for region in config["warren:regions"]}
    for region, server in servers.items():
        server.identity = region
        (directory / region).write_text(server.kubeconfig())
        config["warren:regions"][region] |= {"context": "test", "kubeconfig": region}
    stack = Stack(directory, config, servers)
    try:
        stack.engine({}).up(ignore_progress)
        yield stack
    finally:
        for server in servers.values():
            server.close()
