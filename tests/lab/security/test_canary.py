"""No generated value is printed, given to a process, or in an object that is no Secret, plain or base64.

The values are the state's own: every password, key and cookie that was generated, and the hashes that
are made of them. Where they belong they are found, so that a search that finds nothing proves something.
"""

from __future__ import annotations

import base64
import json
import secrets
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import pytest

from tests.lab.conftest import ROOT, warren
from tests.lab.dev_stack import write_changed_project
from tests.lab.kube import region_cluster
from tests.lab.messaging import VHOST, Estate
from tests.lab.processes import process_arguments_and_environments, watching_processes

pytestmark = pytest.mark.lab

EMBEDDED = ("--stack", "dev", "--engine", "embedded")
REGIONS = ("east", "west")
PRINTED = {
    "plan": ("plan", "--stack", "dev"),
    "plan, all of it": ("plan", "--stack", "dev", "--json", "--all"),
    "plan against": ("plan", "--stack", "dev", "--against", "HEAD", "--markdown"),
    "preview": ("preview", *EMBEDDED),
    "preview, all of it": ("preview", "--json", "--all", *EMBEDDED),
    "status": ("status", *EMBEDDED),
    "status for machines": ("status", "--json", *EMBEDDED),
    "outputs": ("outputs", "--json", *EMBEDDED),
    "outputs for people": ("outputs", *EMBEDDED),
    "client": ("client", "--user", "producer", *EMBEDDED),
    "client for machines": ("client", "--user", "consumer", "--json", *EMBEDDED),
    "up": ("up", *EMBEDDED),
}
KINDS = {
    "api/v1": ("configmaps", "endpoints", "events", "persistentvolumeclaims", "pods", "services"),
    "apis/apps/v1": ("statefulsets", "controllerrevisions"),
    "apis/batch/v1": ("jobs",),
    "apis/networking.k8s.io/v1": ("networkpolicies", "ingresses"),
    "apis/policy/v1": ("poddisruptionbudgets",),
    "apis/rbac.authorization.k8s.io/v1": ("roles", "rolebindings"),
    "apis/discovery.k8s.io/v1": ("endpointslices",),
}


@pytest.fixture(scope="module")
def generated_secrets(estate: Estate) -> dict[str, str]:
    """Every generated value by the name of what it is of."""
    del estate
    state: dict[str, Any] = json.loads((ROOT / ".warren" / "dev" / "state.json").read_text())
    found = {
        f"{entry['name']}.{key}": value
        for entry in state["resources"]
        if entry["type"].startswith(("random:", "tls:index/privateKey"))
        for key, value in _texts(entry["outputs"])
        if "public" not in key.lower() and len(value) >= 20
    }
    assert len([name for name in found if name.endswith("result")]) >= 7, "passwords and cookies"
    assert any("PRIVATE KEY" in value for value in found.values())
    return found


def _texts(value: Any, path: str = "") -> Iterator[tuple[str, str]]:
    if isinstance(value, dict):
        for key, item in value.items():
            yield from _texts(item, str(key) if key != "value" else path)
    elif isinstance(value, str) and path != "4dabf18193072939515e22adb298388d":
        yield path, value


def forms(value: str) -> list[str]:
    """The value as it may appear: a line of a key, and base64 wherever in a longer text it begins."""
    lines = [line for line in value.splitlines() if line and "-----" not in line]
    found = [max(lines, key=len)]
    for offset in range(3):
        coded = base64.b64encode(b"x" * offset + value.encode()).decode()
        found.append(coded[8:-8] if len(coded) > 48 else coded[4:-4])
    return found


def leaked(generated: dict[str, str], text: str) -> set[str]:
    return {name for name, value in generated.items() if any(form in text for form in forms(value))}


@pytest.mark.parametrize("name", PRINTED)
def test_commands_print_no_generated_secret(generated_secrets: dict[str, str], name: str) -> None:
    # Only the checkout has other versions to compare with.
    done = warren(*PRINTED[name], cwd=ROOT if "--against" in PRINTED[name] else None)
    assert done.stdout, done.stderr
    assert leaked(generated_secrets, done.stdout + done.stderr) == set()


@dataclass(frozen=True)
class Change:
    """An `up` that changes what brokers hold, and the one that takes it back.

    Attributes:
        printed: by each, both streams.
        processes: what any process was given meanwhile.
    """

    printed: list[str]
    processes: str


@pytest.fixture(scope="module")
def change(generated_secrets: dict[str, str], tmp_path_factory: pytest.TempPathFactory) -> Change:
    """A queue more, so that the document with all passwords is another, and a job applies it."""
    del generated_secrets

    def more(config: dict[str, Any]) -> None:
        config["warren:topology"]["vhosts"][VHOST]["queues"]["canary"] = {}

    there = write_changed_project(tmp_path_factory.mktemp("canary"), more)
    with watching_processes() as seen:
        try:
            done = [warren("up", *EMBEDDED, cwd=there)]
        finally:
            back = warren("up", *EMBEDDED)
    for one in (*done, back):
        assert one.returncode == 0, one.stderr[-2000:]
        assert "Done: " in one.stdout, "something was changed"
    return Change([one.stdout + one.stderr for one in (*done, back)], "\n".join(seen))


def test_an_up_that_changes_something_prints_nothing_generated(
    generated_secrets: dict[str, str], change: Change
) -> None:
    for text in change.printed:
        assert leaked(generated_secrets, text) == set()


def test_no_process_is_given_a_generated_value(
    generated_secrets: dict[str, str], change: Change
) -> None:
    """Neither brokers and agents nor the command and the job, which come and go."""
    for program in ("-s rabbit boot", "-m warren up", "reconcile.escript"):
        assert program in change.processes
    assert leaked(generated_secrets, change.processes) == set()


@pytest.mark.parametrize("way", ["argument", "environment"])
def test_leak_search_finds_a_secret_in_arguments_and_environment(way: str) -> None:
    """The search itself."""
    value = {"made up": secrets.token_urlsafe(24)}
    held = value["made up"]
    # Waits for its input, and has no child that would have the environment too. `-e`: a value may begin
    # with a dash.
    command = ["grep", "--line-buffered", "-e", "ready", "-e", held if way == "argument" else "x"]
    environment = {"HELD": held} if way == "environment" else {}
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, env=environment) as process:
        assert process.stdin and process.stdout
        try:
            # Linux may show neither arguments nor environment yet when Popen returns.
            process.stdin.write(b"ready\n")
            process.stdin.flush()
            assert process.stdout.readline() == b"ready\n"
            assert leaked(value, "\n".join(process_arguments_and_environments())) == {"made up"}
        finally:
            process.kill()
    assert leaked(value, "\n".join(process_arguments_and_environments())) == set()


def test_leak_search_finds_secrets_in_outputs_and_secret_objects(
    estate: Estate, generated_secrets: dict[str, str]
) -> None:
    """The search itself: outputs with secrets hold passwords, Secrets hold them and keys in base64."""
    shown = warren("outputs", "--json", "--show-secrets", *EMBEDDED)
    assert len(leaked(generated_secrets, shown.stdout)) >= 4
    namespace = estate.outputs.namespace
    held = region_cluster(estate, "east").request_text(
        "GET", f"/api/v1/namespaces/{namespace}/secrets"
    )
    names = leaked(generated_secrets, held)
    assert any(generated_secrets[name].startswith("-----") for name in names)
    assert any(len(generated_secrets[name]) == 32 for name in names)


@pytest.mark.parametrize("region", REGIONS)
def test_no_object_but_a_secret_holds_a_generated_value(
    estate: Estate, generated_secrets: dict[str, str], region: str
) -> None:
    api, namespace = region_cluster(estate, region), estate.outputs.namespace
    for group, kinds in KINDS.items():
        for kind in kinds:
            text = api.request_text("GET", f"/{group}/namespaces/{namespace}/{kind}")
            assert leaked(generated_secrets, text) == set(), kind


@pytest.mark.parametrize("region", REGIONS)
def test_no_log_holds_a_generated_value(
    estate: Estate, generated_secrets: dict[str, str], region: str
) -> None:
    api, namespace = region_cluster(estate, region), estate.outputs.namespace
    path = f"/api/v1/namespaces/{namespace}/pods"
    containers = [
        (item["metadata"]["name"], container["name"])
        for item in api.request("GET", path)["items"]
        for container in item["spec"]["containers"]
    ]
    assert any(pod.startswith("rabbitmq-topology") for pod, _ in containers)
    assert {"rabbitmq", "warden"} <= {container for _, container in containers}
    for pod, container in containers:
        log = api.request_text("GET", f"{path}/{pod}/log?container={container}")
        assert leaked(generated_secrets, log) == set(), (pod, container)
