"""The README's program, stack file and three jobs run as written, with the real `pulumi` on a lab."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from tests.pulumi.conftest import REGIONS, ROOT, needs_pulumi, needs_root
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import OwnStack
from tests.pulumi.team import Team, list_preview_lines
from tests.support.dev import config_without_monitoring
from tests.support.pages import read_blocks
from tests.support.patience import PATIENCE
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

CLIENT = f"timeout {PATIENCE} .venv/bin/python -m examples.client"


def build_stack_file(kubeconfig: Path) -> str:
    """Returns the README's stack file with the lab's clusters, addresses, images and small brokers."""
    config = yaml.safe_load(read_blocks("README.md", "yaml")[0])["config"]
    dev = config_without_monitoring()
    config["warren:broker"] |= dev["warren:broker"] | {"replicas": 1}
    config["warren:naming"] = dev["warren:naming"] | config["warren:naming"]
    for name, region in config["warren:regions"].items():
        region.update(context=f"lab-{name}", kubeconfig=str(kubeconfig))
        del region["egress"]
    return yaml.safe_dump({"config": config})


@pytest.fixture
def team(tmp_path: Path) -> Iterator[Team]:
    # The test ends with a region cut off, so it can't share the other tests' lab.
    lab = Lab(tmp_path / "lab")
    try:
        lab.up(REGIONS)
        team = Team(tmp_path, lab)
        team.environment["PULUMI_SKIP_CONFIRMATIONS"] = "true"
        (team.directory / "Pulumi.shop.yaml").write_text(build_stack_file(lab.kubeconfig))
        yield team
    finally:
        lab.down()


def test_the_readmes_stack_file_deploys_previews_and_fails_over(team: Team) -> None:
    deploy, preview, fail_over = read_blocks("README.md", "sh")[0].split("\n\n")

    team.run(deploy)
    team.run(".venv/bin/warren status --stack shop --wait")
    team.read_outputs()
    for user in ("producer", "consumer"):
        team.run(
            f".venv/bin/warren client --stack shop --user {user} --json --show-secrets > {user}.json"
        )
    assert "amqp.rabbit.example.com" in (team.directory / "consumer.json").read_text()
    team.run(f"{CLIENT} publish --settings producer.json --count 3")

    team.set_config({"topology.vhosts.shop.queues.invoices.type": "quorum"})
    previewed = team.run(preview)
    assert 'queues.invoices {"type": "quorum"}' in previewed
    assert len(list_preview_lines(previewed)) < 60

    team.wait_until_replicated("west", "east")
    team.lab.cut("east")
    team.run(fail_over)
    consumed = team.run(f"{CLIENT} consume --settings consumer.json --count 3")
    assert f"connected to {team.outputs.regions['west'].host}" in consumed
    assert re.findall(r"^\S+ message (\d)$", consumed, re.M) == ["1", "2", "3"]


def test_the_readmes_commands_fail_its_program_over_and_no_confirmed_message_is_missing(start_site):  # noqa: F811
    lab, site = start_site(*REGIONS)
    (program,) = read_blocks("README.md", "python")
    deploy, preview, fail_over = read_blocks("README.md", "sh")[0].split("\n\n")
    stack = OwnStack(site, "shop", has_stack=False)
    site.environment |= {"PULUMI_SKIP_CONFIRMATIONS": "true", "PULUMI_SKIP_CHECKPOINTS": "true"}

    def run(script):
        return site.run("bash", "-e", "-c", script, cwd=stack.directory)

    def run_client(action, user, *arguments):
        """The client asks the program's name servers, since nobody has delegated the domain."""
        file = stack.directory / f"{user}.json"
        file.write_text(outputs["credentials"]["east"][user]["client.json"])
        assert json.loads(file.read_text())["host"] == "amqp.rabbit.example.com"
        servers = [f"--dns={address}" for address in outputs["name_servers"]]
        command = [
            sys.executable,
            "-m",
            "examples.client",
            action,
            f"--settings={file}",
            *servers,
            *arguments,
        ]
        return site.run("bash", "-c", 'timeout "$@" 2>&1', "-", str(PATIENCE), *command, cwd=ROOT)

    stack.write_text(program)
    run(deploy)
    outputs = stack.read_outputs()
    assert "100 confirmed" in run_client("publish", "shop", "--count", "100")
    stack.await_replica(100)

    stack.write_text(program.replace("queues={", 'queues={"invoices": {}, '))
    assert "queues.invoices" in run(preview)

    lab.cut("east")
    assert "west has opened to applications" in run(fail_over)
    assert "10 confirmed" in run_client("publish", "shop", "--count", "10")
    consumed = run_client("consume", "worker", "--count", "110")
    assert len(set(re.findall(r"^(\S+) message \d+$", consumed, re.M))) == 110
