"""Two regions that keep standby copies of each other."""

from __future__ import annotations

import subprocess
import time
from typing import Any

from tests.lab.conftest import warren
from tests.lab.fenced import ARGUMENTS, Roles
from tests.lab.kube import messages_in, run_in_broker
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST
from tests.lab.waiting import poll_until


class Copied(Roles):
    """Fenced, with one broker each."""

    def up(self, primary: str, epoch: int, **dr: Any) -> dict[str, Any]:
        return super().up(primary, epoch, replicate="exchanges", **dr)

    def run(self, *command: str) -> subprocess.CompletedProcess[str]:
        return warren(*command, *ARGUMENTS, cwd=self.directory)

    def purge(self) -> None:
        """Empties the queue in both regions; in a closed one no application can."""
        for region in self.outputs.regions:
            run_in_broker(self, region, "rabbitmqctl", "-q", "purge_queue", "-p", VHOST, QUEUE)

    def copied(self, region: str, source: str) -> int:
        """Messages in the region's copy of another's exchange."""
        return messages_in(self, region, f"warren.copy.{source}.{EXCHANGE}")

    def copy_backlog(self, region: str, to: str) -> int:
        """Messages of the region's exchange that another one has still to fetch for its copy."""
        return messages_in(self, region, f"warren.tee.{to}.{EXCHANGE}")

    def ready_to_lose(self, lost: str, to: str, count: int) -> int:
        """Leaves messages in the primary's queue that are in the other's copy too; the epoch then."""
        self.purge()
        poll_until(lambda: self.hears(to, lost) and self.fence(lost)["open"])
        before = self.copied(to, lost)
        self.publish_to(lost, count)
        poll_until(lambda: self.copied(to, lost) >= before + count)
        time.sleep(2)  # a watermark of after that is told
        return int(self.fence(to)["epoch"])


class Unfenced(Copied):
    """Open to applications in both regions, with three brokers each."""

    def adapt(self, config: dict[str, Any]) -> None:
        config["warren:broker"]["replicas"] = 3
        config["warren:dr"]["fence"] = False
        del config["warren:topology"]["users"]["reader"]
