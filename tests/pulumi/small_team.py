"""A team with as few brokers as a test needs."""

from __future__ import annotations

import sys
from collections.abc import Generator
from contextlib import contextmanager
from typing import Self

import yaml

from tests.lab.replication.estate import USER
from tests.pulumi.team import STACK, Team

UP = "pulumi up --yes --skip-preview"


class SmallTeam(Team):
    """Has the tests' own virtual environment, and no name servers."""

    def create_venv(self) -> None:
        (self.directory / ".venv").symlink_to(sys.prefix)

    @contextmanager
    def running(self, replicas: dict[str, int]) -> Generator[Self]:
        """Deploys east and its standby, if any, with these numbers of brokers."""
        config = yaml.safe_load(self.file.read_text())["config"]
        del config["warren:naming"]
        config["warren:topology"]["users"][USER] = {"role": "producer"}
        config["warren:regions"] = {
            name: config["warren:regions"][name] | {"broker": {"replicas": count}}
            for name, count in replicas.items()
        }
        if len(replicas) == 1:
            config["warren:dr"] = {"primary": "east"}
        self.file.write_text(yaml.safe_dump({"config": config}))
        self.run(f"pulumi stack init {STACK}")
        try:
            self.lab.up(list(replicas))
            self.run(UP)
            self.read_outputs()
            yield self
        finally:
            self.lab.down()
