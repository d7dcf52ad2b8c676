"""Repairs what differs inside running brokers, which no engine compares: definitions and queues' members."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from warren.brokers.brokers import Brokers
from warren.brokers.cluster_state import broker_names
from warren.clients.stack.region import open_cluster
from warren.components.shared.stack_outputs import StackOutputs
from warren.observe.status import reconcile
from warren.observe.status.capacity import USUAL_MEMBERS
from warren.observe.status.status import fetch_status
from warren.observe.status.status_model import StackStatus
from warren.project.progress import Progress


@dataclass(frozen=True)
class BrokerRepair:
    """Each method returns a line for each repair, or raises a `WarrenError`.

    Attributes:
        timeout: the seconds that a region's queues may take to get their members.
    """

    directory: Path
    progress: Progress
    timeout: float = 1800

    def repair_program(self, stacks: Sequence[StackOutputs[str]]) -> list[str]:
        return [
            line
            for outputs in stacks
            for line in self.repair_stack(
                fetch_status("", outputs, self.directory, returned=False), outputs
            )
        ]

    def repair_stack(self, status: StackStatus, outputs: StackOutputs[str]) -> list[str]:
        lines = reconcile.repair_drift(status, outputs, self.directory, self.progress)
        for name, region in status.regions.items():
            if region.short_queues and region.nodes_ready >= region.nodes_wanted:
                cluster, onto = (
                    open_cluster(outputs, name, self.directory),
                    broker_names(region.nodes_wanted),
                )
                brokers = Brokers(name, cluster, outputs.namespace, self.progress, self.timeout)
                brokers.repeat_step(onto[-1], "grow_members", onto, USUAL_MEMBERS)
                lines += [f"{name}: {queue}" for queue in region.short_queues]
        return lines
