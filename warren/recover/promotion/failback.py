"""Checks and plans a failback, which makes a former primary that is back the primary again."""

from __future__ import annotations

from collections.abc import Mapping

from warren.errors import WarrenError
from warren.project.suggestions import name_setting, suggest_command
from warren.recover.detection import roles
from warren.recover.detection.replicas import read_replica
from warren.recover.detection.revisions import list_outdated_reasons
from warren.recover.detection.roles import Role
from warren.recover.detection.unprotected import read_own_inventory
from warren.recover.journal.entry import PromotionKind
from warren.recover.promotion.closed_region import describe_undelivered
from warren.recover.promotion.preflight import SwitchoverPreflight
from warren.recover.promotion.standby import refuse_standby_copies, refuse_unprotected_region
from warren.recover.promotion.switchover import Switchover


class Failback(Switchover):
    """Checks and plans a failback."""

    _kind: PromotionKind = "failback"

    def run_preflight(self) -> SwitchoverPreflight:
        """Checks the regions, and what a failback would do.

        Raises:
            WarrenError: This failback is not possible.
        """
        preflight = super().run_preflight()
        if preflight.done:
            return preflight
        scope = self._build_scope(preflight.source)
        if preflight.taken is None and not scope.has_been_primary(self._read_entries()[0]):
            raise WarrenError(
                f"{self._to} never was primary: it is neither in {name_setting('dr.primary')}, "
                f"{name_setting('dr.lost')} nor a journal.",
                f"To make it primary instead of {preflight.source}: "
                f"{suggest_command(f'warren switchover --to {self._to}')}.",
                2,
            )
        own = preflight.roles[self._to]
        if own is None or own.open or own.reachable:
            raise WarrenError(
                f"{self._to} is not closed to applications: "
                f"{'its agents do not report a role' if own is None else own.why}.",
                f"It closes by itself when it receives heartbeats from {preflight.source}. Check "
                f"{suggest_command('warren status')}.",
            )
        return preflight

    def _check_active_active(
        self, region_roles: Mapping[str, Role | None], taken: Mapping[str, str], epoch: int
    ) -> SwitchoverPreflight:
        by = taken.get(self._to)
        if by is None:
            source = self._find_old_primary(epoch)
            return SwitchoverPreflight(source, region_roles, epoch, True, [], taken=taken)
        if by not in self._regions:
            raise WarrenError(
                f"{by} has taken over the traffic of {self._to}, and does not answer.",
                f"Run the command again when it does. If {by} is lost: "
                f"{suggest_command(f'warren failover --to {self._to} --lost {by}')}.",
            )
        state = self._regions[by].require_agent_state()
        refuse_unprotected_region(self._outputs.links, self._to, by)
        refuse_standby_copies(self._outputs.links, self._to, by, state)
        rest = {lost: other for lost, other in taken.items() if lost != self._to}
        states = {by: state, self._to: self._regions[self._to].fetch_agent_state()}
        reasons = [
            *list_outdated_reasons(self._to, by, states, self._outputs),
            *(error.message for error in self._silent.values()),
        ]
        notes = describe_undelivered(read_own_inventory(states[self._to], by), self._to)
        replica = read_replica(state, self._to)
        epoch = roles.next_epoch(region_roles, self._outputs.epoch)
        return SwitchoverPreflight(
            by, region_roles, epoch, False, reasons, notes, taken=rest, replica=replica
        )
