"""The commands for an incident load neither Pulumi, nor a provider's SDK, nor a component."""

import json
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path

from tests.support.api_server import ApiServer
from tests.support.paths import ROOT
from tests.support.patience import PATIENCE
from tests.unit.warren.cli.deployed import write_deployed_project

LIGHT = [
    "warren.cli.status",
    "warren.cli.outputs",
    "warren.cli.client",
    "warren.cli.app",
    "warren.cli.failover",
    "warren.cli.switchover",
    "warren.cli.history",
    "warren.cli.failback",
    "warren.cli.drill",
    "warren.cli.dashboard",
    "warren.cli.disconnect",
    "warren.observe.status.status",
]

SCRIPT = """
import importlib, json, sys
for name in sys.argv[1].split():
    importlib.import_module(name)
print(json.dumps(sorted(sys.modules)))
"""

STATUS = """
import json, sys
from warren.cli.app import app
try:
    app(["status", "--cwd", sys.argv[1], "--stack", "test"])
except SystemExit as end:
    assert end.code == 1, end.code
print(json.dumps(sorted(sys.modules)))
"""


def loaded(script: str, argument: str) -> list[str]:
    command = [sys.executable, "-c", script, argument]
    done = subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, check=True, timeout=PATIENCE
    )
    return json.loads(done.stdout.splitlines()[-1])


def heavy(modules: list[str]) -> list[str]:
    """Modules that have no business in a command that only looks."""
    small = (
        "client_settings", "converted_queues", "document_compression", "durations", "quantities",
        "engine_protocol", "json_types", "link_monitoring", "stack_outputs",
        "names", "names.backup", "names.external", "names.link_templates",
        "argument_names", "kubeconfig", "state_format", "utf8",
    )  # fmt: skip
    allowed = {
        "warren.components",
        "warren.components.shared",
        *(f"warren.components.shared.{name}" for name in small),
    }
    # pydantic is not among them: the command line's own library loads it to read arguments.
    roots = ["pulumi", "kubernetes", "google", "grpc", "cryptography", "grafana"]
    found = [name for name in modules if name.split(".")[0].partition("_")[0] in roots]
    found += [name for name in modules if name.startswith("warren.components")]
    return [name for name in found if name not in allowed]


def packages(modules: list[str]) -> set[str]:
    """Installed packages among them, our own left out."""
    roots = {name.partition(".")[0] for name in modules}
    own = {"warren", "__main__"}
    return {
        root
        for root in roots - own - sys.stdlib_module_names
        # What Cython shares between modules has no file.
        if not root.startswith(("_cython_", "cython_runtime"))
        and (spec := find_spec(root))
        and "site-packages" in (spec.origin or "")
        # What `.pth` files of the environment load, whatever is run.
        and not root.startswith(("__editable__", "_distutils_hack"))
    }


def test_read_only_commands_import_no_sdk_or_component() -> None:
    found = loaded(SCRIPT, " ".join(LIGHT))
    assert set(LIGHT) <= set(found)
    assert heavy(found) == []


class Answering(ApiServer):
    """A region whose brokers run; their management API can't be reached, as no stream is upgraded."""

    def handle(self, method, path, body):
        if path.endswith("/pods"):
            status = {"conditions": [{"type": "Ready", "status": "True"}]}
            return 200, {"items": [{"metadata": {"name": "rabbitmq-0"}, "status": status}]}
        if path.endswith("/statefulsets/rabbitmq"):
            return 200, {"status": {"readyReplicas": 3}}
        return super().handle(method, path, body)


def test_querying_a_stack_imports_no_sdk(tmp_path: Path) -> None:
    write_deployed_project(tmp_path)
    server = Answering()
    (tmp_path / "kubeconfig").write_text(server.kubeconfig())
    try:
        found = loaded(STATUS, str(tmp_path))
    finally:
        server.close()
    assert "warren.clients.streams" in found, "it asked the brokers, too"
    assert heavy(found) == []
    assert packages(found) <= {
        "annotated_doc", "annotated_types", "pydantic", "pydantic_core", "shellingham", "typer",
        "typing_extensions", "typing_inspection", "urllib3", "websocket", "yaml",
    }  # fmt: skip


def test_import_check_detects_heavy_modules() -> None:
    assert "pulumi" in heavy(loaded(SCRIPT, "warren.plan.sdk.program"))
    assert heavy(["warren.components.link_definitions", "pulumi_aws.ec2", "kubernetes.client"])


def test_python_of_windows_gets_a_plain_message() -> None:
    script = "import runpy, sys; sys.modules['fcntl'] = None; runpy.run_module('warren', run_name='__main__')"
    done = subprocess.run([sys.executable, "-c", script, "plan"], capture_output=True, check=False)
    assert done.returncode == 2
    assert done.stderr == b"warren: the command needs Linux or macOS. On Windows, run it in WSL.\n"
