"""A team whose stack the last release has deployed, with backups and a ledger's users."""

from __future__ import annotations

import contextlib
import logging
import re
from collections.abc import Generator, Sequence
from datetime import UTC, datetime

import yaml

from tests.lab.kube import region_cluster
from tests.lab.replication.estate import BACKUPS, USER, consume_all, create_volumes
from tests.lab.waiting import poll_until
from tests.pulumi.team import STACK, Team
from tests.releases import BASELINE, COMMITS
from tests.support.dev import skip_deregistration
from warren.clients.objects import ObjectRef
from warren.lab.images import DEBIAN_SERIES
from warren.lab.restic import RESTIC

UP = "pulumi up --yes --skip-preview"
WARREN = ".venv/bin/warren {} --stack " + STACK
STATUS = WARREN.format("status")

_DISPOSABLE = r":Job::|:ConfigMap::\w+-(plugin-\w+|backup-copies|promotion)$|::\(kept [^:]*\)$"
"""Jobs, the programs' source and settings, and the empty components under which a failover has kept them."""


class ReleasedTeam(Team):
    """Each region has one broker. `confirmed` is the ledger."""

    def __init__(self, base, lab) -> None:
        logging.getLogger("pika").setLevel(logging.CRITICAL)
        super().__init__(base, lab)
        self.confirmed: set[str] = set()
        with self.edit_config() as config:
            del config["warren:naming"]
            skip_deregistration(config)
            config["warren:broker"]["replicas"] = 1
            config["warren:topology"]["users"] = {
                USER: {"role": "producer"},
                "consumer": {"role": "consumer"},
            }
            config["warren:backup"] = {
                "to": {"volume": {"claim": BACKUPS}},
                "schedule": None,
                "image": "lab.local/restic:1",
                "image_pull_policy": "Never",
            }

    def deploy_release(self, regions: Sequence[str]) -> None:
        """Starts the lab and deploys the stack. The clone has the release's code afterwards."""
        self.run(
            "git -c user.name=Test -c user.email=test@example.com commit -qam Today --allow-empty"
        )
        self.run(f"git checkout -q {COMMITS[BASELINE]} && pulumi stack init {STACK}")
        self.run("pulumi config set --secret warren:backup-password 'of the test'")
        self.lab.up(regions, [DEBIAN_SERIES, RESTIC.tag])
        self.run(f"{UP} && {STATUS} --wait")
        self.read_outputs()
        create_volumes(self)

    def switch_code(self) -> None:
        """Goes from the release's code to today's, or back."""
        self.run("git checkout -q -")

    def back_up(self, source: str, standby: str) -> str:
        """Takes a backup of the source's queues, and returns a time that it holds."""
        self.wait_until_replicated(standby, source)
        self.run(WARREN.format(f"backup --region {standby}"))
        moment = datetime.now(UTC).isoformat()
        self.wait_until_replicated(standby, source)
        self.run(WARREN.format(f"backup --region {standby}"))
        return moment

    def list_deletions(self) -> list[str]:
        """Returns the URNs that an update would delete or replace, and that may hold data."""
        steps = self.read_json("pulumi preview --json")["steps"]
        gone = [step["urn"] for step in steps if re.search("delete|replace", step["op"])]
        return [urn for urn in gone if not re.search(_DISPOSABLE, urn)]

    @contextlib.contextmanager
    def edit_config(self) -> Generator[dict]:
        content = yaml.safe_load(self.file.read_text())
        yield content["config"]
        self.file.write_text(yaml.safe_dump(content))

    @contextlib.contextmanager
    def open_channel(self, region: str, user: str):
        with poll_until(lambda: self.connect(region, user)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            yield channel

    def read_broker_uid(self, region: str) -> str:
        pod = ObjectRef("v1", "Pod", self.outputs.namespace, "rabbitmq-0")
        return region_cluster(self, region).get(pod)["metadata"]["uid"]


def consume_names(channel, queue: str) -> set[str]:
    return {body.decode() for _, _, body in consume_all(channel, queue)}
