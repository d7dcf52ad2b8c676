"""Checks and plans a switchover: the old primary closes, and the new one receives all its messages."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from warren.components.outputs import StackOutputs
from warren.errors import WarrenError
from warren.recovery.decision import blocking
from warren.recovery.decision.readiness import assess_readiness
from warren.recovery.decision.unfinished import describe_running
from warren.recovery.detection import roles
from warren.recovery.detection.replicas import Replica, select_replica
from warren.recovery.detection.roles import Role
from warren.recovery.detection.unprotected import (
    LEFT_OUT,
    STREAM,
    find_inventory,
    list_obstacles,
    read_own_inventory,
)
from warren.recovery.journal.entry import PLANNED_KINDS, Entry
from warren.recovery.journal.journal import (
    Journal,
    create_entry,
    has_unfinished_entry,
    open_journals,
    read_merged_entries,
)
from warren.recovery.promotion.closed_region import describe_undelivered
from warren.recovery.promotion.preflight import SwitchoverPreflight
from warren.recovery.promotion.switchover_steps import SwitchoverProcedure
from warren.recovery.replay.target import ReplayTarget
from warren.running.region import LiveRegion, ask_regions, refuse_unknown_regions
from warren.runtime.suggestions import suggest_command

NON_BLOCKING_REASONS = (LEFT_OUT, STREAM)
"""Messages without a copy that are named, and do not block: nobody can empty a stream by consuming it."""


class Switchover:
    """Checks and plans a switchover to the region `to`.

    It does not contact the regions in `without` or in `dr.lost`. With `keep_leftovers` it quarantines
    nothing.

    Raises:
        WarrenError: There is no such region, or it does not answer.
    """

    _procedure: type[SwitchoverProcedure] = SwitchoverProcedure

    def __init__(
        self,
        outputs: StackOutputs[str],
        to: str,
        directory: Path,
        without: Sequence[str] = (),
        *,
        keep_leftovers: bool = False,
    ) -> None:
        refuse_unknown_regions(outputs, to, *without)
        self._outputs, self._to, self._directory = outputs, to, directory
        self._without, self._keeps_leftovers = without, keep_leftovers
        self._regions: dict[str, LiveRegion] = {}
        self._silent: dict[str, WarrenError] = {}
        excluded = {*without, *outputs.lost} - {to}
        self._connect_regions([name for name in outputs.regions if name not in excluded])
        if to in self._silent:
            raise self._silent[to]

    @property
    def log_command(self) -> str:
        """The command that shows the log of the new primary's agent."""
        return self._regions[self._to].agent_log_command

    def _connect_regions(self, names: Sequence[str]) -> None:
        regions, silent = ask_regions(
            names, lambda name: LiveRegion(self._outputs, name, self._directory)
        )
        self._regions |= regions
        self._silent |= silent

    def run_preflight(self) -> SwitchoverPreflight:
        """Checks the regions, and what a switchover would do.

        Raises:
            WarrenError: This switchover is not possible.
        """
        states = {name: region.fetch_agent_state() for name, region in self._regions.items()}
        region_roles = {name: roles.parse_role(state) for name, state in states.items()}
        if region_roles[self._to] is None:
            raise WarrenError(
                f"Fencing is inactive in {self._to}, which a switchover needs.",
                "If dr.fence is on, its agent has just started: try again in a few seconds. Otherwise change "
                f"dr.primary, raise dr.epoch, and run {suggest_command('warren up')}.",
            )
        primary, epoch = roles.find_current_primary(
            region_roles, self._outputs.primary, self._outputs.epoch
        )
        taken = roles.find_takeovers(region_roles)
        if taken is not None:
            return self._check_active_active(region_roles, taken, epoch)
        if primary == self._to:
            source = self._find_old_primary(epoch)
            left = find_inventory(source, self._to, states)
            return SwitchoverPreflight(
                source,
                region_roles,
                epoch,
                True,
                [],
                unprotected=left and left.nonempty_queues,
                replica=self._select_replica(source, states[self._to]),
            )
        if primary not in {*self._regions, *self._silent, *self._without}:
            # In dr.lost, but primary according to the regions, which are right.
            self._connect_regions([primary])
            return self.run_preflight()
        if primary not in self._regions:
            why = self._silent.get(primary)
            raise WarrenError(
                why.message if why else f"{primary} is primary, and excluded by --without.",
                f"A switchover needs the old primary. If {primary} is lost: "
                f"{suggest_command(f'warren failover --to {self._to} --lost {primary}')}.",
            )
        ready = assess_readiness(
            self._to, primary, self._outputs.links, states, NON_BLOCKING_REASONS
        )
        if ready is None:
            raise WarrenError(
                f"{self._to} has no copies of {primary}.",
                "Declare them with dr.shape, or as links of kind copy.",
                2,
            )
        entries, unread = self._read_entries()
        inventory = find_inventory(primary, self._to, states)
        own = read_own_inventory(states[self._to], primary)
        waiting = [item for item in own.nonempty_queues if item.messages] if own else []
        reasons = [
            *ready.reasons,
            *(
                []
                if ready.replica
                else self._describe_stale_queues(entries, {item.name for item in waiting})
            ),
            *describe_running(entries),
            *(
                []
                if ready.replica
                else blocking.describe_unacknowledged_replays(self._open_copies(primary), entries)
            ),
            *(error.message for error in self._silent.values()),
            *unread,
        ]
        next_epoch = roles.next_epoch(region_roles, self._outputs.epoch)
        return SwitchoverPreflight(
            primary,
            region_roles,
            next_epoch,
            False,
            reasons,
            notes=describe_undelivered(own, self._to),
            unprotected=None if inventory is None else inventory.nonempty_queues,
            unprotected_reasons=list_obstacles(inventory, primary, NON_BLOCKING_REASONS),
            replica=ready.replica,
        )

    def _select_replica(self, source: str, state: Mapping[str, Any] | None) -> Replica | None:
        return select_replica(self._outputs.links, source, self._to, state)

    def _check_active_active(
        self, region_roles: Mapping[str, Role | None], taken: Mapping[str, str], epoch: int
    ) -> SwitchoverPreflight:
        """Checks the change in an active-active stack, where only a failback is possible.

        Raises:
            WarrenError: There is no primary to change.
        """
        del region_roles, taken, epoch
        raise WarrenError(
            "An active-active estate has no primary to change: each region serves its own traffic.",
            f"To make {self._to} take over another region's traffic: "
            f"{suggest_command(f'warren failover --to {self._to} --lost REGION')}. To return it: "
            f"{suggest_command('warren failback --to REGION')}.",
            2,
        )

    def has_unfinished_run(self, preflight: SwitchoverPreflight) -> bool:
        """Whether an earlier run of this switchover is unfinished."""
        return has_unfinished_entry(
            self._open_journals(), create_entry(self._to, preflight.source, 0, self._procedure.kind)
        )

    def plan(
        self, preflight: SwitchoverPreflight, margin_ms: int, *, force: bool = False
    ) -> SwitchoverProcedure:
        """Returns the steps; `margin_ms` is how long before each watermark the replay starts.

        With `force`, the new primary opens even if it still holds messages that the old one has restored.
        """
        return self._procedure(
            self._outputs,
            self._directory,
            self._to,
            self._regions,
            preflight,
            margin_ms,
            keep_leftovers=self._keeps_leftovers,
            force=force,
        )

    def _open_copies(self, source: str) -> ReplayTarget:
        """The new primary, with its copies of another region."""
        return ReplayTarget(
            self._outputs, source, self._to, self._directory, self._regions[self._to]
        )

    def _open_journals(self) -> list[Journal]:
        return open_journals(self._regions)

    def _read_entries(self) -> tuple[list[Entry], list[str]]:
        return read_merged_entries(self._open_journals(), self._to)

    def _has_been_primary(self, entries: Sequence[Entry]) -> bool:
        """Whether the region was primary before, and so may have unreplicated messages."""
        declared = (self._outputs.primary, *self._outputs.lost)
        return self._to in declared or any(one.lost == self._to for one in entries)

    def _find_old_primary(self, epoch: int) -> str:
        """The old primary of the switchover to this epoch; the declared primary if unknown."""
        for one in reversed(self._read_entries()[0]):
            if (one.to, one.epoch) == (self._to, epoch) and one.kind in (*PLANNED_KINDS, "up"):
                return one.lost
        return self._outputs.primary

    def _describe_stale_queues(
        self, entries: Sequence[Entry], waiting: Collection[str]
    ) -> list[str]:
        """Describes old messages in the new primary, but not those in `waiting`, which only it has."""
        full = blocking.list_nonempty_queues(self._outputs, self._to, self._directory)
        full = [item for item in full if item.name not in waiting]
        return blocking.describe_stale_queues(
            full, self._to, was_primary=self._has_been_primary(entries)
        )
