"""`warren renew` with the real Pulumi.

Pulumi's TLS provider counts whole hours. So the tests sign a deployed certificate again with an end that is
minutes away, as on the last day of a stack that nobody has touched.
"""

from __future__ import annotations

import json
import logging
import subprocess
import time
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.lab.conftest import warren
from tests.lab.fenced import Roles
from tests.lab.kube import region_cluster, run_in_broker
from tests.lab.waiting import poll_until
from tests.pulumi.aging import deploy_aged_certificates
from tests.pulumi.conftest import ROOT, MakeProject, dev_settings, needs_pulumi, needs_root
from tests.pulumi.failures import shorten_output
from tests.support.projects import server
from warren.clients.stack.region import list_broker_pods
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.lab.api import Lab

__all__ = ["server"]

pytestmark = [pytest.mark.engine, needs_pulumi]

REGIONS = ("east", "west")

SMALL = """
import pulumi, pulumi_kubernetes as k
from warren.components.rabbitmq.certificates import Certificate, CertificateArgs, CertificateAuthority
config = pulumi.Config("warren")
ca = CertificateAuthority("ca")
# As with a provider of the user, the Secret is replaced; on the lab it changes in place.
provider = k.Provider("east", render_yaml_to_directory="rendered")
for name in ("link", "server"):
    hours = config.require_int("days") * 24
    made = Certificate(name, CertificateArgs(ca, name, ["client_auth"], hours, 90 * 24, keeps_validity=True))
    files = {"tls.crt": made.certificate, "tls.key": made.private_key, "note": config.require("note")}
    after = k.core.v1.Secret(name, metadata={"name": name, "namespace": "space"}, string_data=files,
                             opts=pulumi.ResourceOptions(provider=provider))
    for user in ("brokers", "job"):
        after = k.core.v1.ConfigMap(f"{name}-{user}", data={"note": config.require("note")},
                                    opts=pulumi.ResourceOptions(provider=provider, depends_on=[after]))
pulumi.export("mixed", {"note": config.require("note"), "key": ca.private_key, "none": [], "port": 5671})
"""


class Stack(Roles):
    """A project's stack `dev`, with its state in files."""

    def run_pulumi(self, *arguments: str, stdin: str | None = None) -> str:
        done = subprocess.run(
            ["pulumi", "--non-interactive", *arguments],
            cwd=self.directory,
            input=stdin,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, shorten_output(done.stdout + done.stderr)
        print(f"{datetime.now(UTC):%T} pulumi {' '.join(arguments)}")
        return done.stdout

    def run_warren(self, *arguments: str, code: int | None = 0) -> Any:
        done = warren(*arguments, "--json", cwd=self.directory)
        assert code in (None, done.returncode), (done.stdout + done.stderr)[-6000:]
        assert "Traceback" not in done.stderr, done.stderr
        print(f"{datetime.now(UTC):%T} warren {' '.join(arguments)}\n{done.stderr}")
        return json.loads(done.stdout)

    def status_now(self) -> dict[str, Any]:
        return self.run_warren("status", code=None)

    def export_state(self) -> dict[str, Any]:
        return json.loads(self.run_pulumi("stack", "export", "--show-secrets"))

    def read_resources(self) -> dict[str, Any]:
        """Returns what the state says of each resource, by its URN."""
        keys = ("id", "inputs", "outputs", "parent", "provider", "protect", "dependencies")
        return {
            item["urn"]: {key: item.get(key) for key in keys}
            for item in self.export_state()["deployment"]["resources"]
        }

    def age_certificates(self, prefix: str, left: timedelta) -> datetime:
        return deploy_aged_certificates(self.run_pulumi, prefix, left)

    def list_changes(self, before: dict[str, Any]) -> list[str]:
        after = self.read_resources()
        changed = {urn for urn in {*before, *after} if before.get(urn) != after.get(urn)}
        return sorted(" ".join(urn.split("::")[2:]).rpartition(":")[2] for urn in changed)


@pytest.fixture(autouse=True)
def state_in_files(own_pulumi_home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PULUMI_BACKEND_URL", f"file://{own_pulumi_home}")
    monkeypatch.setenv("PULUMI_CONFIG_PASSPHRASE", "of the test")
    monkeypatch.setenv("PULUMI_SKIP_UPDATE_CHECK", "true")
    monkeypatch.setenv("PYTHONPATH", str(ROOT))


def test_a_renewal_deploys_no_other_change_of_the_same_secret(
    make_project: MakeProject, server, monkeypatch: pytest.MonkeyPatch
) -> None:
    stack = Stack(make_project(SMALL, note="deployed", days=180).directory)
    # A provider that renders files takes no kubeconfig, and must not find the user's.
    (stack.directory / ".kube").mkdir()
    (stack.directory / ".kube" / "config").write_text(server.kubeconfig())
    monkeypatch.setenv("HOME", str(stack.directory))
    monkeypatch.delenv("KUBECONFIG", raising=False)
    stack.run_pulumi("stack", "init", "dev")
    stack.run_pulumi("up", "--yes", "--skip-preview")
    # As in an upgrade of warren: it replaces no certificate.
    stack.run_pulumi("config", "set", "days", "395")
    stack.run_pulumi("preview", "--expect-no-changes")
    stack.age_certificates("link", timedelta(minutes=5))
    stack.run_pulumi("config", "set", "note", "not deployed")

    before = stack.read_resources()
    # The first run fails after it has signed the certificate: a file is in the place of the folder.
    rendered = stack.directory / "rendered"
    aside = rendered.rename(rendered.with_name("aside"))
    rendered.touch()
    stack.run_warren("renew", "--yes", code=1)
    rendered.unlink()
    aside.rename(rendered)
    (region,) = stack.run_warren("renew", "--yes")["regions"]
    assert (region["certificates"], region["secrets"]) == ([], ["link"])
    assert stack.list_changes(before) == ["LocallySignedCert link", "Secret link"]
    assert stack.run_warren("renew", "--yes")["regions"] == []
    stack.run_pulumi("config", "set", "note", "deployed")
    stack.run_pulumi("preview", "--expect-no-changes")


@pytest.fixture
def lab(tmp_path: Path) -> Iterator[Lab]:
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    made = Lab(tmp_path / "lab")
    try:
        made.up(REGIONS)
        yield made
    finally:
        made.down()


def list_link_validities(stack: Stack, region: str) -> set[str]:
    """Returns the lifetimes of the certificates with which links are logged in to a region."""
    command = ("rabbitmqctl", "--quiet", "list_connections", "user", "peer_cert_validity")
    rows = (line.split("\t") for line in run_in_broker(stack, region, *command).splitlines())
    return {row[1] for row in rows if row[0].startswith("link:")}


def list_pods(stack: Stack) -> list[tuple[str, list[int]]]:
    return [
        (
            pod["metadata"]["uid"],
            [one["restartCount"] for one in pod["status"]["containerStatuses"]],
        )
        for region in REGIONS
        for pod in list_broker_pods(region_cluster(stack, region), stack.outputs.namespace)
    ]


@needs_root
def test_links_reconnect_with_certificates_that_were_renewed_minutes_before_their_end(
    make_project: MakeProject, lab: Lab
) -> None:
    config = dev_settings()
    del config["lab"], config["naming"]
    config["broker"]["replicas"] = 1
    for region in config["regions"].values():
        region["kubeconfig"] = str(lab.kubeconfig)
    stack = Stack(make_project((ROOT / "__main__.py").read_text(), **config).directory)
    stack.run_pulumi("stack", "init", "dev")
    stack.run_pulumi("up", "--yes", "--skip-preview")
    outputs = stack.run_pulumi("stack", "output", "--json", "--show-secrets")
    stack.outputs = parse_stack_outputs(json.loads(outputs))
    poll_until(lambda: stack.status_now()["verdict"] == "healthy", stack.status_now)
    pods = list_pods(stack)

    end = stack.age_certificates("links-", timedelta(minutes=4))
    status = stack.run_warren("status", code=1)
    for region, other in (REGIONS, REGIONS[::-1]):
        (problem,) = status["regions"][region]["problems"]
        assert problem.startswith(f"certificate `link {other}.{region}.1` expire")
        assert "warren renew" in problem

    # The stack file is now behind the running stack in its roles, and ahead of it in all else.
    stack.run_warren("switchover", "--to", "west", "--keep-file", "--yes")
    file = stack.directory / "Pulumi.dev.yaml"
    deployed = file.read_text()
    changed = yaml.safe_load(deployed)
    changed["config"]["warren:tls"] = {"link_generations": {"west": 2}}
    changed["config"]["warren:topology"]["vhosts"]["shop"]["queues"]["late"] = {"type": "quorum"}
    file.write_text(yaml.safe_dump(changed))
    renewed_at = datetime.now(UTC) - timedelta(seconds=1)
    before = stack.read_resources()
    lab.cut("east")
    regions = stack.run_warren("renew", "--yes", code=1)["regions"]
    assert {item["region"]: bool(item["error"]) for item in regions} == {
        "east": True,
        "west": False,
    }
    lab.heal("east")
    assert [item["region"] for item in stack.run_warren("renew", "--yes")["regions"]] == ["east"]
    assert stack.list_changes(before) == [
        "LocallySignedCert links-east.west-1",
        "LocallySignedCert links-west.east-1",
        "Secret east-links",
        "Secret west-links",
    ]
    file.write_text(deployed)
    assert stack.run_warren("renew", "--yes")["regions"] == []

    time.sleep(max(0.0, (end - datetime.now(UTC)).total_seconds()))
    for region, other in (REGIONS, REGIONS[::-1]):
        user = f"link:{region}.{other}:1"

        def has_reconnected(region: str = region, user: str = user) -> bool:
            """Erlang reads a changed file within two minutes."""
            starts = [text.partition(" - ")[0] for text in list_link_validities(stack, region)]
            if starts and min(map(datetime.fromisoformat, starts)) >= renewed_at:
                return True
            if starts:
                run_in_broker(
                    stack, region, "rabbitmqctl", "close_all_user_connections", user, "test"
                )
            time.sleep(5)
            return False

        poll_until(has_reconnected, lambda region=region: list_link_validities(stack, region))
    stack.publish_to("west", 20)
    assert stack.wait_until_replicated("east", "west")["messages"] >= 20
    status = stack.status_now()
    assert status["primary"] == "west"
    assert "certificate `" not in str([item["problems"] for item in status["regions"].values()])
    assert list_pods(stack) == pods
