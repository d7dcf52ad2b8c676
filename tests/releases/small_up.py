"""Brings a small project up by a release's own embedded engine, against an API server of the tests, and keeps
its program and state: `python -P small_up.py CHECKOUT TARGET`."""

from __future__ import annotations

import shutil
import sys
import tempfile
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[2]
PROGRAM = """
import pulumi, pulumi_kubernetes as k, pulumi_random as random
provider = k.Provider("east", kubeconfig="kubeconfig", context="test")
inside = pulumi.ResourceOptions(provider=provider)
password = random.RandomPassword("users-producer", length=32, special=False)
space = k.core.v1.Namespace("rabbitmq", metadata={"name": "rabbitmq"}, opts=inside)
secret = k.core.v1.Secret("users", metadata={"name": "users", "namespace": "rabbitmq"},
                          string_data={"password": password.result}, opts=inside)
entry = k.core.v1.Service("amqps", metadata={"name": "amqps", "namespace": "rabbitmq"},
                          spec={"type": "LoadBalancer"}, opts=inside)
pulumi.export("address", entry.status.load_balancer.ingress[0].ip)
pulumi.export("password", password.result)
"""
FILES = {
    "Pulumi.yaml": "name: small\nruntime: python\n",
    "Pulumi.test.yaml": "config: {}\n",
    "__main__.py": PROGRAM.lstrip(),
}


def _start_api_server() -> Any:
    """Starts today's server, which has no part in what is kept, without importing today's `warren`."""
    sys.path.insert(0, str(ROOT))
    try:
        from tests.support.api_server import ApiServer
    finally:
        sys.path.remove(str(ROOT))
    return ApiServer()


def main(checkout: str, target: str) -> None:
    """Writes `small/` into the target."""
    server = _start_api_server()
    sys.path.insert(0, checkout)
    from warren.deploy.engines.embedded.engine import EmbeddedEngine
    from warren.project.project import read_project

    assert Path(sys.modules["warren"].__file__ or "").is_relative_to(checkout)
    with tempfile.TemporaryDirectory() as work:
        project = Path(work)
        for name, text in FILES.items():
            (project / name).write_text(text)
        (project / "kubeconfig").write_text(server.kubeconfig())
        EmbeddedEngine(read_project(project, "test")).up(lambda _text: None)
        small = Path(target) / "small"
        small.mkdir(parents=True)
        for name in FILES:
            shutil.copy(project / name, small)
        shutil.copy(project / ".warren" / "test" / "state.json", small)
    server.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
