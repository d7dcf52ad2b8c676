"""A project that looks deployed to the commands."""

import json
from pathlib import Path

REGION = {
    "cloud": "existing",
    "role": "primary",
    "context": "test",
    "kubeconfig": "kubeconfig",
    "cluster_name": "c",
    "replicas": 3,
    "host": "127.0.0.1",
    "port": 5671,
    "server_name": "east.test",
    "amqps": "amqps://127.0.0.1:5671",
    "management": "https://m",
}
OUTPUTS = {
    "domain": "test",
    "namespace": "rabbitmq",
    "primary": "east",
    "epoch": 1,
    "regions": {"east": REGION},
    "links": [],
    "names": None,
    "ca": "",
    "users": {},
    "operators": {"east": {"monitoring": "x"}},
    "version": "0.11.0",
}


def write_deployed_project(directory: Path) -> None:
    (directory / "Pulumi.yaml").write_text("name: warren\nruntime: python\n")
    (directory / "Pulumi.test.yaml").write_text("config: {}\n")
    state = directory / ".warren" / "test"
    state.mkdir(parents=True, mode=0o700)
    (state / "state.json").write_text(
        json.dumps({"version": 1, "outputs": OUTPUTS, "resources": []})
    )
    (state / "state.json").chmod(0o600)
