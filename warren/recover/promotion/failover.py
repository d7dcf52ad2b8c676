"""Checks and plans the promotion of a standby when the primary is lost. Contacts only surviving regions."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from pathlib import Path

from warren.clients.stack.region import LiveRegion, ask_regions, refuse_unknown_regions
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.polling import poll
from warren.project.suggestions import name_setting, suggest_command
from warren.recover.detection import roles
from warren.recover.detection.clients import list_client_losses
from warren.recover.detection.replicas import read_replica
from warren.recover.detection.synchronous import assess_synchronous_standby
from warren.recover.detection.unprotected import read_received_inventory
from warren.recover.detection.voters import parse_voter
from warren.recover.journal.journal import (
    create_entry,
    has_unfinished_entry,
)
from warren.recover.promotion import actions
from warren.recover.promotion.failover_steps import FailoverProcedure
from warren.recover.promotion.handover import find_promotion
from warren.recover.promotion.preflight import FailoverPreflight, PromotionScope
from warren.recover.promotion.reopening import Reopening, plan_reopening
from warren.recover.promotion.standby import (
    needs_replay,
    refuse_standby_copies,
    refuse_unprotected_region,
)

HEARTBEAT_SILENCE_SECONDS = 2.5
"""Time without heartbeats, which are sent each second, after which a region counts as silent."""
ALIVE_MS = 2000
"""A region is alive if the time of its last heartbeat advances by more than this. One that was just lost may
still have a heartbeat in flight."""


class Failover:
    """Checks and plans a failover from `lost` to `to`.

    It contacts neither `lost`, nor the regions in `without` or in `dr.lost`.

    Raises:
        WarrenError: There are no such regions, `to` keeps no messages of `lost`, or it does not answer.
    """

    def __init__(
        self,
        outputs: StackOutputs[str],
        to: str,
        lost: str,
        directory: Path,
        without: Sequence[str] = (),
    ) -> None:
        refuse_unknown_regions(outputs, to, lost, *without)
        if to == lost or to in without:
            raise WarrenError(
                f"'{to}' cannot be both lost and promoted.", "Correct --to or --lost.", 2
            )
        if to != outputs.primary:  # which may only have to be opened again
            refuse_unprotected_region(outputs.links, lost, to)
        self._outputs, self._to, self._lost = outputs, to, lost
        gone = [name for name in dict.fromkeys([lost, *without, *outputs.lost]) if name != to]
        names = [to, *(name for name in outputs.regions if name not in (to, *gone))]
        self._regions, silent = ask_regions(
            names, lambda name: LiveRegion(outputs, name, directory)
        )
        if to in silent:
            raise silent[to]
        self._silent = [f"{name}: {error.message}" for name, error in silent.items()]
        self._region = self._regions[to]
        self._scope = PromotionScope("failover", outputs, to, lost, self._regions, lost=gone)

    def run_preflight(self, declared_choice: str | None = None) -> FailoverPreflight:
        """Checks the regions, and what a failover would do.

        `declared_choice` is the stack file's `dr.synchronous.without_standby`.

        Raises:
            WarrenError: This failover is not possible.
        """
        region = self._region
        state = region.require_agent_state()
        own_role = roles.parse_role(state)
        if own_role is None:
            raise WarrenError(
                f"Fencing is inactive in {self._to}, so applications could still connect to "
                f"{self._lost} when it comes back.",
                "If it keeps a replica, its agent has just started: try again in a few seconds.",
            )
        others = {name: region for name, region in self._regions.items() if name != self._to}
        region_roles = {self._to: own_role, **actions.fetch_roles(others)}
        primary, epoch = roles.find_current_primary(
            region_roles, self._outputs.primary, self._outputs.epoch
        )
        taken = roles.find_takeovers(region_roles)
        if taken is not None:
            self._refuse_conflicting_takeover(taken)
            primary = taken.get(self._lost, self._lost)
        if primary not in (self._lost, self._to):
            raise WarrenError(
                f"{primary} is primary at epoch {epoch}, not {self._lost}. A lost standby needs no failover.",
                f"If {primary} is lost, use --lost {primary}. Otherwise add {self._lost} to "
                f"{name_setting('dr.lost')}.",
                2,
            )
        links = self._outputs.links
        if primary != self._to:
            refuse_unprotected_region(links, self._lost, self._to)
        # To open a primary again delivers nothing.
        if needs_replay(links, self._lost, self._to, state) and (
            primary != self._to or self.has_unfinished_run()
        ):
            refuse_standby_copies(links, self._lost, self._to, state)
        replica = read_replica(state, self._lost)
        inventory = read_received_inventory(state, self._lost)
        # An old count that names nothing says nothing.
        is_counted = inventory is not None and bool(
            inventory.nonempty_queues or not inventory.is_stale
        )
        return FailoverPreflight(
            role=own_role,
            epoch=epoch
            if primary == self._to
            else roles.next_epoch(region_roles, self._outputs.epoch),
            done=primary == self._to,
            heard=own_role.heard.get(self._lost, False),
            silent=self._silent,
            lacking=list(replica.list_gaps(self._lost)),
            replica=replica,
            taken=None if taken is None else self._add_takeover(taken),
            unprotected=inventory.nonempty_queues if inventory and is_counted else None,
            counted_at=None if inventory is None else inventory.at,
            synchronous=assess_synchronous_standby(
                self._to, self._lost, {self._to: state}, declared_choice
            ),
            client_losses=list_client_losses(
                self._lost, self._to, {self._to: state}, is_active_active=taken is not None
            ),
        )

    def _refuse_conflicting_takeover(self, taken: Mapping[str, str]) -> None:
        """Refuses a region that is closed itself, and traffic that another region has taken over."""
        if taken.get(self._to, self._lost) != self._lost:
            raise WarrenError(
                f"{self._to} is closed: {taken[self._to]} has taken over its traffic.",
                f"Choose another region with --to, or first run "
                f"{suggest_command(f'warren failback --to {self._to}')}.",
                2,
            )
        by = taken.get(self._lost, self._to)
        if by != self._to:
            raise WarrenError(
                f"{by} has taken over the traffic of {self._lost} already.",
                f"If {by} is lost too, use --lost {by}.",
                2,
            )

    def _add_takeover(self, taken: Mapping[str, str]) -> dict[str, str]:
        """Returns who serves whose traffic afterwards: `to` also gets what the lost region served."""
        inherited = {lost: self._to if by == self._lost else by for lost, by in taken.items()}
        return {lost: by for lost, by in {**inherited, self._lost: self._to}.items() if lost != by}

    def wait_for_source_heartbeats(self) -> bool:
        """Whether the region to promote still receives heartbeats from the region that is called lost.

        Waits for new heartbeats, since the last ones may have arrived just before the region was lost.
        """
        quiet, first, last = time.monotonic(), 0, 0
        for _ in poll(every=actions.POLL_SECONDS):
            if time.monotonic() - quiet >= HEARTBEAT_SILENCE_SECONDS:
                break
            state = self._region.fetch_agent_state() or {}
            role = roles.parse_role(state)
            if role is not None and not role.heard.get(self._lost, False):
                return False
            sign_of_life = (state.get("told") or {}).get(self._lost, 0)
            if sign_of_life > last:
                quiet, first, last = time.monotonic(), first or sign_of_life, sign_of_life
            if last - first > ALIVE_MS:
                return True
        return False

    def has_unfinished_run(self) -> bool:
        """Whether an earlier run of this failover is unfinished."""
        return has_unfinished_entry(
            self._scope.open_journals(), create_entry(self._to, self._lost, 0)
        )

    def is_switchover_waiting(self, preflight: FailoverPreflight) -> bool:
        """Whether a switchover has promoted the region, which still waits for the old primary."""
        if not preflight.done or preflight.role.open or not preflight.role.settled:
            return False
        record = find_promotion(self._region.require_agent_state(), self._lost, preflight.epoch)
        return record.get("kind") == "planned" and record["state"] in ("waiting", "replaying")

    def plan_reopening(self, preflight: FailoverPreflight) -> Reopening | None:
        """Returns how to open a region that is primary already; None unless it waits for other regions."""
        voter = parse_voter(self._region.require_agent_state())
        return plan_reopening(
            self._region, preflight.role, voter, self._scope.lost, preflight.epoch
        )

    def plan(self, preflight: FailoverPreflight, *, order: bool) -> FailoverProcedure:
        """Returns the steps of the failover.

        Args:
            preflight: The result of `run_preflight`.
            order: Deliver old messages before the region opens to new ones.
        """
        return FailoverProcedure(self._scope, preflight, order=order)
