"""What `status` asks of the deprecated standby copies."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Protocol

from warren.components.shared.json_types import JsonMapping
from warren.components.shared.link_monitoring import LinkMonitoring
from warren.components.shared.stack_outputs import LinkOutputs
from warren.components.shared.standby_copies import COPIES_COMMANDS, import_copies_hooks
from warren.recover.decision.readiness import Readiness
from warren.recover.detection.agent_reports import AgentReport, States
from warren.recover.journal.entry import Entry

Depths = Mapping[tuple[str, str, str], int | None]
"""Message counts by region, vhost and queue; None if unknown."""


class CopiesStatusHooks(Protocol):
    """The module `status` of the copies."""

    def list_counted_queues(self, watch: LinkMonitoring, region: str) -> Iterator[tuple[str, str]]:
        """Yields the vhost and name of a region's queues whose message counts the copies need."""
        ...

    def inspect_link(
        self, spec: LinkOutputs, depths: Depths, states: States
    ) -> tuple[Sequence[object], dict[str, bool]]:
        """Returns a link's details for `--json`, and its problems with whether each may go away by itself."""
        ...

    def list_starting_links(self, report: AgentReport) -> set[str]:
        """Returns the links that are too new to be judged."""
        ...

    def describe_undelivered_regions(
        self,
        primary: str,
        links: Sequence[LinkOutputs],
        journal: Sequence[Entry],
        state: JsonMapping | None,
    ) -> dict[str, str]:
        """Returns what to do about each lost region whose last messages need a command once it is back."""
        ...

    def describe_completeness(self, standby: str, primary: str, ready: Readiness) -> Iterator[str]:
        """Says until when a standby has the messages of a silent primary."""
        ...


def import_copies_status() -> CopiesStatusHooks:
    return import_copies_hooks(COPIES_COMMANDS, "status")
