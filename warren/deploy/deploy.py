"""Deploys a stack file: checks for losses, runs the engine and waits for health."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from pathlib import Path

from warren.brokers.brokers import Brokers
from warren.clients.stack.outputs import apply_declared_roles, parse_outputs_or_none
from warren.clients.stack.region import ACCESS_ERRORS, open_cluster
from warren.components.settings import Settings
from warren.components.shared.garbage_collection import reduce_garbage_collection
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.engines import select
from warren.deploy.engines.base import Engine, EngineOptions, EngineResult
from warren.deploy.live_role import fetch_live_role
from warren.deploy.losses import check_losses
from warren.deploy.repair import BrokerRepair
from warren.errors import WarrenError
from warren.observe.status import reconcile, waiting
from warren.observe.status.job_notes import read_job_notes
from warren.observe.status.status_model import StackStatus
from warren.project import labs, settings
from warren.project.declared_roles import read_declared_roles, read_lost_regions
from warren.project.progress import Progress
from warren.project.project import Project, read_project
from warren.project.suggestions import suggest_command
from warren.project.timing import Stopwatch
from warren.recover.promotion import by_update
from warren.values import Properties


@dataclass(frozen=True)
class UpReport:
    """What `warren up` has done.

    Attributes:
        notes: the notes of the topology jobs.
        repairs: the drift and the links that were repaired, one line each.
        status: the last status; None if the command did not wait.
        promotion: the summary of a promotion by the stack file; "" if the primary is the same.
        region_to_cut: a region of the lab with which the user can try a failover; "" if there is none.
    """

    result: EngineResult
    lab_changed: bool
    notes: Sequence[str]
    repairs: Sequence[str]
    status: StackStatus | None
    promotion: str
    region_to_cut: str


@dataclass(frozen=True)
class Deployment:
    """Deploys one stack. Each method reads the stack file again, since maintenance edits it.

    Attributes:
        engine: the `--engine` option.
        timeout: the seconds that queues may take to get missing members.
    """

    directory: Path
    stack: str
    engine: str
    progress: Progress
    timeout: float

    def bring_up(
        self, watch: Stopwatch, *, wait: bool, rebuilt: bool, delete_messages_of: Collection[str]
    ) -> UpReport:
        """Starts the stack's lab if it has one, deploys the stack file, and repairs drift."""
        reduce_garbage_collection()
        project = self._read_project()
        declared = settings.validate_settings(project)
        engine = select.select_engine(project, self.engine)
        self.progress(f"stack {self.stack}, engine {engine.name}")
        before = parse_outputs_or_none(engine.outputs())
        losses = check_losses(before, project, declared, delete_messages_of)
        with watch.measure_part("lab"):
            lab_changed = labs.ensure_lab(project, self.progress)
        # A lab that was just started may be a new one under the old name, and is ours to fill.
        options = EngineOptions(rebuilt=rebuilt or lab_changed)
        role = fetch_live_role(before, declared, self.directory)
        checked = project.accept_losses(losses).add_live_role(role)
        engine = select.select_engine(checked, self.engine, options)
        with watch.measure_part("resources"):
            result = self._run_engine(engine, project)
        notes = read_job_notes(result.changed, result.outputs, project.directory)
        for note in notes:
            self.progress(note)
        with watch.measure_part("health"):
            wait = wait and not self._report_degraded_promotion(result)
            repairs, status = self._repair_and_wait(project, result.outputs, wait=wait)
        promotion = self._report_promotion(result, declared)
        region_to_cut = _choose_region_to_cut(project, status) if status else ""
        return UpReport(result, lab_changed, notes, repairs, status, promotion, region_to_cut)

    def apply(self, accepted: Collection[str] = ()) -> None:
        """Deploys the file of a running stack with the checks of `bring_up`, and does not wait for health."""
        reduce_garbage_collection()
        project = self._read_project()
        declared = settings.validate_settings(project)
        before = parse_outputs_or_none(select.select_engine(project, self.engine).outputs())
        losses = check_losses(before, project, declared, ())
        losses += accepted
        role = fetch_live_role(before, declared, self.directory)
        checked = project.accept_losses(losses).add_live_role(role)
        engine = select.select_engine(checked, self.engine)
        result = self._run_engine(engine, project)
        if promotion := self._report_promotion(result, declared):
            self.progress(promotion)
        # A failover's update postpones maintenance, and an accepted loss is part of the Jobs until the next.
        if accepted or (promotion and read_lost_regions(project)):
            self.apply()

    def read_outputs(self) -> StackOutputs[str]:
        """Returns the outputs of the last deployment, with the roles of the stack file."""
        project = self._read_project()
        outputs = parse_outputs_or_none(select.read_stack_outputs(project, self.engine))
        if outputs is None:
            raise WarrenError(
                f"The outputs of stack '{self.stack}' are from another version of warren.",
                f"Run {suggest_command('warren up')}",
            )
        return apply_declared_roles(outputs, read_declared_roles(project))

    def wait_until_healthy(self) -> None:
        """Repairs drift and waits for brokers and links; raises a `WarrenError` if they stay unhealthy."""
        project = self._read_project()
        _, status = self._repair_and_wait(project, select.read_stack_outputs(project, self.engine))
        if status is not None and status.transient_problems:
            raise WarrenError(
                f"The stack is not healthy: {'; '.join(status.transient_problems)}.",
                f"See {suggest_command('warren status')}",
            )

    def _repair_and_wait(
        self, project: Project, exported: Properties, *, wait: bool = True
    ) -> tuple[list[str], StackStatus | None]:
        repair = BrokerRepair(self.directory, self.progress, self.timeout)
        return waiting.repair_and_wait(
            project, exported, self.progress, repair.repair_stack, wait=wait
        )

    def _read_project(self) -> Project:
        return read_project(self.directory, self.stack)

    def _run_engine(self, engine: Engine, project: Project) -> EngineResult:
        """If a topology job may have failed to log in, restores its user and runs the engine again."""
        try:
            return engine.up(self.progress)
        except WarrenError:
            outputs, lost = engine.outputs(), read_lost_regions(project)
            if not outputs or not reconcile.restore_administrators(
                outputs, project.directory, self.progress, lost
            ):
                raise
        return engine.up(self.progress)

    def _report_degraded_promotion(self, result: EngineResult) -> bool:
        """Returns whether a new primary runs on a majority of its brokers only, and says so.

        That is enough for its role, so a wait for all of them would turn a failover into a failure.
        """
        outputs = parse_outputs_or_none(result.outputs) if result.previous_primary else None
        if outputs is None or result.previous_primary == outputs.primary:
            return False
        region = outputs.primary
        try:
            cluster = open_cluster(outputs, region, self.directory)
            brokers = Brokers(region, cluster, outputs.namespace, self.progress, self.timeout)
            ready, wanted = len(brokers.list_ready()), brokers.fetch_replica_count()
        except (WarrenError, *ACCESS_ERRORS):
            return False  # the wait for health reports it
        if not wanted / 2 < ready < wanted:
            return False
        self.progress(
            f"warning: {region} is primary with {ready} of {wanted} brokers, so `up` does not wait until "
            f"the stack is healthy: {suggest_command('warren status')}"
        )
        return True

    def _report_promotion(self, result: EngineResult, declared: Settings | None) -> str:
        """Returns the summary of a promotion by the stack file; "" if the primary is the same."""
        outputs = parse_outputs_or_none(result.outputs) if result.previous_primary else None
        if outputs is None or result.previous_primary == outputs.primary:
            return ""
        fenced = declared is None or declared.dr.shape == "active-passive"
        return by_update.ensure_promotion_journaled(
            result.previous_primary, outputs, self.directory, self.progress, fenced=fenced
        )


def _choose_region_to_cut(project: Project, status: StackStatus) -> str:
    ready = [name for name, region in status.regions.items() if region.nodes_ready]
    can_fail_over = len(status.regions) == len(ready) > 1
    return ready[0] if can_fail_over and labs.read_lab_settings(project) is not None else ""
