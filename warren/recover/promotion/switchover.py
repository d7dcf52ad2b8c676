"""Checks and plans a switchover: the old primary closes, and the new one receives all its messages."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

from warren.clients.reasons import NoAccessError
from warren.clients.stack.region import LiveRegion, ask_regions, refuse_unknown_regions
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.suggestions import suggest_command
from warren.recover.decision.readiness import assess_replica
from warren.recover.decision.unfinished import describe_running
from warren.recover.detection import roles
from warren.recover.detection.clients import list_client_losses
from warren.recover.detection.replicas import read_replica
from warren.recover.detection.revisions import list_outdated_reasons
from warren.recover.detection.roles import Role
from warren.recover.detection.unprotected import find_inventory, read_own_inventory
from warren.recover.journal.entry import PLANNED_KINDS, Entry, PromotionKind
from warren.recover.journal.journal import (
    Journal,
    create_entry,
    has_unfinished_entry,
    open_journals,
    read_merged_entries,
)
from warren.recover.promotion.closed_region import describe_undelivered
from warren.recover.promotion.preflight import PromotionScope, SwitchoverPreflight
from warren.recover.promotion.standby import refuse_standby_copies, refuse_unprotected_region
from warren.recover.promotion.switchover_steps import SwitchoverProcedure


class Switchover:
    """Checks and plans a switchover to the region `to`.

    It does not contact the regions in `without` or in `dr.lost`.

    Raises:
        WarrenError: There is no such region, or it does not answer.
    """

    _kind: PromotionKind = "switchover"

    def __init__(
        self,
        outputs: StackOutputs[str],
        to: str,
        directory: Path,
        without: Sequence[str] = (),
    ) -> None:
        refuse_unknown_regions(outputs, to, *without)
        self._outputs, self._to, self._directory = outputs, to, directory
        self._without = without
        self._regions: dict[str, LiveRegion] = {}
        self._silent: dict[str, WarrenError] = {}
        excluded = {*without, *outputs.lost} - {to}
        self._connect_regions([name for name in outputs.regions if name not in excluded])
        if to in self._silent:
            raise self._silent[to]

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
        links, state = self._outputs.links, states[self._to]
        if state is None or region_roles[self._to] is None:
            if state is not None:
                refuse_standby_copies(links, self._outputs.primary, self._to, state)
            raise WarrenError(
                f"Fencing is inactive in {self._to}, which a switchover needs.",
                "If it keeps a replica, its agent has just started: try again in a few seconds. Otherwise "
                f"change dr.primary, raise dr.epoch, and run {suggest_command('warren up')}.",
            )
        primary, epoch = roles.find_current_primary(
            region_roles, self._outputs.primary, self._outputs.epoch
        )
        taken = roles.find_takeovers(region_roles)
        if taken is not None:
            return self._check_active_active(region_roles, taken, epoch)
        if primary == self._to:
            source = self._find_old_primary(epoch)
            refuse_standby_copies(links, source, self._to, state)
            left = find_inventory(source, self._to, states)
            return SwitchoverPreflight(
                source,
                region_roles,
                epoch,
                True,
                [],
                unprotected=left and left.nonempty_queues,
                replica=read_replica(state, source),
            )
        if primary not in {*self._regions, *self._silent, *self._without}:
            # In dr.lost, but primary according to the regions, which are right.
            self._connect_regions([primary])
            return self.run_preflight()
        if primary not in self._regions:
            why = self._silent.get(primary)
            if isinstance(why, NoAccessError):
                raise why
            raise WarrenError(
                why.message if why else f"{primary} is primary, and excluded by --without.",
                f"A switchover needs the old primary. If {primary} is lost: "
                f"{suggest_command(f'warren failover --to {self._to} --lost {primary}')}.",
            )
        refuse_unprotected_region(links, primary, self._to)
        refuse_standby_copies(links, primary, self._to, state)
        ready = assess_replica(self._to, primary, states)
        entries, unread = self._read_entries()
        inventory = find_inventory(primary, self._to, states)
        own = read_own_inventory(states[self._to], primary)
        reasons = [
            *ready.reasons,
            *list_outdated_reasons(self._to, primary, states, self._outputs),
            *describe_running(entries),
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
            replica=ready.replica,
            client_losses=list_client_losses(primary, self._to, states),
        )

    def _check_active_active(
        self, region_roles: Mapping[str, Role | None], taken: Mapping[str, str], epoch: int
    ) -> SwitchoverPreflight:
        """Checks the change in an active-active stack, where only a failback is possible.

        Raises:
            WarrenError: There is no primary to change.
        """
        del region_roles, taken, epoch
        raise WarrenError(
            "An active-active stack has no primary to change: each region serves its own traffic.",
            f"To make {self._to} take over another region's traffic: "
            f"{suggest_command(f'warren failover --to {self._to} --lost REGION')}. To return it: "
            f"{suggest_command('warren failback --to REGION')}.",
            2,
        )

    def has_unfinished_run(self, preflight: SwitchoverPreflight) -> bool:
        """Whether an earlier run of this switchover is unfinished."""
        return has_unfinished_entry(
            self._open_journals(), create_entry(self._to, preflight.source, 0, self._kind)
        )

    def plan(self, preflight: SwitchoverPreflight, *, force: bool = False) -> SwitchoverProcedure:
        """Returns the steps.

        With `force`, the new primary opens even if it still holds messages that the old one has restored.
        """
        return SwitchoverProcedure(self._build_scope(preflight.source), preflight, force=force)

    def _build_scope(self, source: str) -> PromotionScope:
        return PromotionScope(self._kind, self._outputs, self._to, source, self._regions)

    def _open_journals(self) -> list[Journal]:
        return open_journals(self._regions)

    def _read_entries(self) -> tuple[list[Entry], list[str]]:
        return read_merged_entries(self._open_journals(), self._to)

    def _find_old_primary(self, epoch: int) -> str:
        """The old primary of the switchover to this epoch; the declared primary if unknown."""
        for one in reversed(self._read_entries()[0]):
            if (one.to, one.epoch) == (self._to, epoch) and one.kind in (*PLANNED_KINDS, "up"):
                return one.lost
        return self._outputs.primary
