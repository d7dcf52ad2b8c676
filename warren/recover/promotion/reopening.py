"""Opens a primary that is closed because too few other regions answer it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from warren.clients.stack.region import LiveRegion, retry_while_silent, set_parameter
from warren.project.progress import Progress
from warren.recover.detection.roles import Role, format_roles
from warren.recover.detection.voters import Voter
from warren.recover.journal.journal import create_entry
from warren.recover.journal.records import REQUEST_PARAMETER, format_request
from warren.recover.promotion import actions


@dataclass(frozen=True)
class Reopening:
    """Opens a region on a person's word that the silent regions serve no application.

    Attributes:
        role: The region's present role.
        lost: The regions that the person declares lost.
        epoch: The epoch at which the region opens.
    """

    region: LiveRegion
    role: Role
    lost: Sequence[str]
    epoch: int

    def format_plan(self) -> str:
        """Describes the present state, and the risk."""
        name, lost = self.region.name, " and ".join(self.lost)
        return "\n".join(
            [
                f"{name} opens at epoch {self.epoch} without an answer from {lost}.",
                "",
                *format_roles({name: self.role}),
                "",
                "CAUTION: if another region was promoted meanwhile, both regions are open until they hear "
                "each other.",
            ]
        )

    def run(self, progress: Progress) -> str:
        """Opens the region, and returns the summary.

        Raises:
            WarrenError: The region stays closed, or somebody else has raised the epoch.
        """
        region = self.region
        steps = [
            self._declare_lost,
            lambda: actions.wait_until_open(region, self.epoch, after_restart=True),
            lambda: actions.wait_until_serving(region, reopen_at=self.epoch),
        ]
        if self.epoch > self.role.epoch:
            new_role = actions.build_role(self.epoch, region.name, self.role.taken)
            steps.insert(1, lambda: actions.raise_epoch(region, new_role))
        for number, step in enumerate(steps, 1):
            progress(f"{number}. {retry_while_silent(step, progress)}")
        return f"{region.name} is open again at epoch {self.epoch}."

    def _declare_lost(self) -> str:
        """Writes a failover's request, by which the agents know whom not to wait for next time."""
        entry = create_entry(self.region.name, self.lost[0], self.epoch)
        with self.region.management() as management:
            set_parameter(management, REQUEST_PARAMETER, format_request(entry, lost=self.lost))
        return f"declared lost in {self.region.name}: {', '.join(self.lost)}"


def plan_reopening(
    region: LiveRegion, role: Role, voter: Voter | None, lost: Sequence[str], epoch: int
) -> Reopening | None:
    """Returns how to open the primary of `epoch`; None unless it is closed and waits for other regions."""
    lacks_lease = voter is not None and 2 * sum(voter.hears.values()) <= len(voter.hears)
    if role.open or (role.settled and not lacks_lease):
        return None
    # An epoch that has had a majority's lease needs one for good (`warren_agent_lease:is_enforced/3`).
    return Reopening(region, role, lost, epoch + 1 if lacks_lease else epoch)
