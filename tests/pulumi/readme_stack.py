"""The README's stack file and its commands, on a lab of their own."""

import contextlib
from collections.abc import Generator
from pathlib import Path

import yaml

from tests.lab.replication.estate import USER
from tests.pulumi import checkpoints
from tests.pulumi.conftest import REGIONS
from tests.pulumi.team import Team
from tests.support.pages import read_blocks
from tests.support.series import read_dev_stack
from warren.lab.api import Lab
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.monitoring import MONITORING

DEPLOY, PREVIEW, FAIL_OVER = read_blocks("README.md", "sh")[0].split("\n\n")
WAIT_FOR_HEALTH = ".venv/bin/warren status --stack shop --wait"


def build_stack_file(kubeconfig: Path) -> str:
    """Returns the README's stack file with the lab's clusters, addresses, images and small brokers."""
    config = yaml.safe_load(read_blocks("README.md", "yaml")[0])["config"]
    dev = read_dev_stack()["config"]
    config["warren:broker"] |= dev["warren:broker"] | {"replicas": 1}
    config["warren:naming"] = dev["warren:naming"] | config["warren:naming"]
    for name, region in config["warren:regions"].items():
        region.update(context=f"lab-{name}", kubeconfig=str(kubeconfig))
        del region["egress"]
    config["warren:monitoring"] = dev["warren:monitoring"]
    config["warren:topology"]["users"] = {
        USER: {"role": "producer"},
        "consumer": {"role": "consumer"},
    }
    return yaml.safe_dump({"config": config})


@contextlib.contextmanager
def start_team(directory: Path) -> Generator[Team]:
    """Yields a fresh clone with the stack file, which also has monitoring and a ledger's users."""
    lab = Lab(directory / "lab")
    try:
        lab.up(REGIONS, [DEFAULT_RABBITMQ, MONITORING])
        team = Team(directory, lab)
        team.environment |= {"PULUMI_SKIP_CONFIRMATIONS": "true", **checkpoints.AFTER_EACH_STEP}
        stack_file = build_stack_file(lab.kubeconfig)
        team.file = team.directory / "Pulumi.shop.yaml"
        team.file.write_text(stack_file)
        yield team
    finally:
        lab.down()
