"""A switchover and back, with a probe that measures what applications notice.

Both are made as by `warren switchover`, with a journal entry each. If the drill stops during one of them,
`warren switchover` finishes it.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from warren.clients.stack.region import LiveRegion, api_path, set_parameter
from warren.components.shared.client_settings import build_client_document
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.passwords import password_variable
from warren.project.polling import poll
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command
from warren.recover.drill.measurements import DrillFigures, ProbeLog, TimelineStep, compute_figures
from warren.recover.drill.probe import Probe, ProbeRoute
from warren.recover.journal.journal import create_entry, format_utc_now, open_journals
from warren.recover.journal.run import acquire_promotion
from warren.recover.promotion.preflight import SwitchoverPreflight
from warren.recover.promotion.standby import refuse_standby_copies, refuse_unprotected_region
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.switchover_steps import SwitchoverProcedure

DRILLED_PARAMETER = "warren_drilled"
"""The global parameter with the time of the last successful drill
(`warren_agent_broker_store.erl`)."""
START_SECONDS = 20.0
"""Time limit for the probe's first message."""
SETTLE_SECONDS = 120.0
"""Time limit until the switchover back is possible."""
END_SECONDS = 30.0
"""Time limit for the probe's last messages."""
POLL_SECONDS = 0.5


@dataclass(frozen=True)
class DrillOptions:
    """The options of a drill.

    Attributes:
        to: Region that becomes primary.
        place: The probe's vhost, exchange, queue and user.
        rate: The probe's messages per second.
        seconds: How long traffic runs before and after each switchover.
        stay: Do not switch back.
        max_pause: Seconds for which publishing may be interrupted.
        max_lost: Messages that may be lost.
        lose: The primary is cut off and replaced automatically, instead of the first switchover.
    """

    to: str
    place: ProbeRoute
    rate: float
    seconds: float
    stay: bool
    max_pause: float
    max_lost: int = 0
    lose: bool = False


@dataclass
class DrillOutcome:
    """The result of a drill, which is filled in while it runs.

    Attributes:
        source: The primary at the start.
        began: The time of the start in UTC.
        switchovers: The target, start and end of each switchover.
        epoch: The epoch of the last switchover; 0 before one is done.
        primary: The current primary.
        unfinished_target: Target of an unfinished switchover; "" for none.
        stopped: Why the drill stopped early; "" if it did not.
        journal_errors: Journals that lack the drill, with the reason.
        synchronous: Whether it is proven that synchronous queues lost nothing with the primary; None without
            them, or if no primary was lost.
    """

    source: str
    options: DrillOptions
    began: str
    primary: str
    ledger: ProbeLog
    finished_steps: list[TimelineStep] = field(default_factory=list[TimelineStep])
    switchovers: list[tuple[str, float, float]] = field(
        default_factory=list[tuple[str, float, float]]
    )
    epoch: int = 0
    seconds: float = 0.0
    unfinished_target: str = ""
    stopped: str = ""
    journal_errors: Sequence[str] = ()
    synchronous: bool | None = None

    @cached_property
    def figures(self) -> DrillFigures:
        """The measurements, once the drill has ended."""
        return compute_figures(self.ledger, self.switchovers, self.seconds)

    @property
    def failures(self) -> Sequence[str]:
        """Reasons why the drill failed."""
        return self.figures.list_failures(self.options.max_pause, self.options.max_lost)

    @property
    def reasons(self) -> Sequence[str]:
        """Why it stopped early, and why it failed."""
        return [*([self.stopped] if self.stopped else []), *self.failures]

    @property
    def verdict(self) -> str:
        if self.stopped:
            return "stopped"
        return "failed" if self.failures else "passed"


class Drill:
    """Checks and runs a drill.

    Raises:
        WarrenError: There is no such region, user or place, or a region can't be asked.
    """

    def __init__(self, outputs: StackOutputs[str], options: DrillOptions, directory: Path) -> None:
        self._outputs, self._options, self._directory = outputs, options, directory
        client, user = outputs.client, options.place.user
        if client is not None and user in client.vhosts and user not in outputs.users:
            raise WarrenError(
                f"The probe can't log in as '{user}': the stack only has the hash of its password, or none.",
                "Declare a user for the drill only, with the role application (docs/drills.md). "
                f"For a user of a VirtualHost, set {password_variable(user)}.",
                2,
            )
        if client is None or user not in client.vhosts:
            user_names = ", ".join(sorted(client.vhosts)) if client else "unknown"
            raise WarrenError(
                f"There is no user '{user}' for the probe.",
                "Declare one for the drill only, with the role application (docs/drills.md). "
                f"Users: {user_names}.",
                2,
            )
        self._switchover = Switchover(outputs, options.to, directory)
        self._client = client

    def run_preflight(self) -> SwitchoverPreflight:
        """Checks the regions and the probe's queue.

        Raises:
            WarrenError: This drill can't be made, and why.
        """
        preflight = self._switchover.run_preflight()
        if preflight.done:
            raise WarrenError(
                f"{self._options.to} is primary already.", "Name a standby: --to REGION.", 2
            )
        if not self._options.stay or self._options.lose:
            self._refuse_impossible_return(preflight.source)
        self._check_probe_queue(preflight.source)
        return preflight

    def plan(self, preflight: SwitchoverPreflight) -> SwitchoverProcedure:
        """Returns the steps of the first switchover."""
        return self._switchover.plan(preflight)

    def list_cautions(self) -> list[str]:
        """Says what applications notice beyond the change of the primary."""
        return []

    def _refuse_impossible_return(self, source: str) -> None:
        """Refuses a primary that could not take its role back."""
        links, to = self._outputs.links, self._options.to
        refuse_unprotected_region(links, to, source)
        state = LiveRegion(self._outputs, source, self._directory).require_agent_state()
        refuse_standby_copies(links, to, source, state)

    def _check_probe_queue(self, source: str) -> None:
        """Refuses a queue that is missing, or that an application uses."""
        place, to = self._options.place, self._options.to
        for name in (source, to):
            with LiveRegion(self._outputs, name, self._directory).management() as management:
                queue: JsonMapping | None = management.get(
                    api_path("queues", place.vhost, place.queue)
                )
            if queue is None:
                raise WarrenError(
                    f"{name} has no queue {place.queue} in vhost {place.vhost}.",
                    f"Check what differs from the declaration: {suggest_command('warren status')}.",
                )
            if queue.get("consumers"):
                raise WarrenError(
                    f"Queue {place.queue} of {name} has {queue['consumers']} consumers: the application and "
                    "the probe would get each other's messages.",
                    "Choose a queue without consumers with --queue.",
                    2,
                )
            if queue.get("messages"):
                raise WarrenError(
                    f"Queue {place.queue} of {name} holds {queue['messages']} messages, which the probe "
                    "would consume.",
                    "Choose another queue with --queue, or purge this one.",
                    2,
                )

    def run(self, preflight: SwitchoverPreflight, progress: Progress) -> DrillOutcome:
        """Runs the drill. If it stops early, `stopped` in the result has the reason.

        Raises:
            WarrenError: The probe receives no messages; nothing was changed.
        """
        options, began = self._options, time.monotonic()
        client_settings = build_client_document(
            self._client,
            options.place.user,
            self._outputs.users[options.place.user],
            self._outputs.ca,
            vhost=options.place.vhost,
        )
        regions = [client_settings["regions"][name] for name in (preflight.source, options.to)]
        places = [client_settings] if self._outputs.names else regions
        prefix = time.strftime("drill%Y%m%dT%H%M%SZ", time.gmtime())
        probe = Probe(
            options.place,
            {**client_settings, "places": places},
            options.rate,
            prefix,
            began,
            impatient=options.lose,
        )
        outcome = DrillOutcome(
            preflight.source, options, format_utc_now(), preflight.source, probe.ledger
        )
        probe.start()
        try:
            self._wait_for_first_message(probe)
            change = "cut" if options.lose else "switchover"
            progress(f"the probe is running; {options.seconds:g} s of traffic before the {change}")
            time.sleep(options.seconds)
            self._replace_primary(preflight, outcome, began, progress)
            time.sleep(options.seconds)
            if not options.stay:
                back, again = self._wait_until_switch_back_is_possible(preflight.source, progress)
                self._switch_over(back, again, outcome, began, progress)
                time.sleep(options.seconds)
        except KeyboardInterrupt:
            self._record_early_stop(probe, outcome, "interrupted")
        except WarrenError as error:
            self._record_early_stop(probe, outcome, str(error))
        probe.stop_publishing()
        for _ in poll(END_SECONDS, every=POLL_SECONDS):
            if outcome.stopped or not probe.ledger.list_unconsumed():
                break
        outcome.seconds = time.monotonic() - began
        probe.stop()
        outcome.journal_errors = self._write_journals(outcome)
        return outcome

    def _replace_primary(
        self,
        preflight: SwitchoverPreflight,
        outcome: DrillOutcome,
        began: float,
        progress: Progress,
    ) -> None:
        self._switch_over(self._switchover, preflight, outcome, began, progress)

    def _record_early_stop(self, probe: Probe, outcome: DrillOutcome, reason: str) -> None:
        """Notes why the drill stopped. If nothing was changed, it raises the caller's exception again."""
        if not outcome.finished_steps:
            probe.stop()
            raise  # noqa: PLE0704 - what its caller caught
        outcome.stopped = reason
        self._refresh_primary(outcome)

    def _refresh_primary(self, outcome: DrillOutcome) -> None:
        """Finds out who is primary after an unfinished switchover; keeps the known one if no region
        answers."""
        try:
            preflight = Switchover(self._outputs, self._options.to, self._directory).run_preflight()
        except WarrenError:
            return
        primary = self._options.to if preflight.done else preflight.source
        if primary != outcome.primary:
            outcome.primary = primary
            outputs = [role.epoch for role in preflight.roles.values() if role is not None]
            outcome.epoch = preflight.epoch if preflight.done else max(outputs)

    @staticmethod
    def _wait_for_first_message(probe: Probe) -> None:
        for _ in poll(START_SECONDS, every=POLL_SECONDS):
            if probe.ledger.consumed:
                break
        else:
            raise WarrenError(
                f"The probe received no message within {START_SECONDS:.0f} s: "
                f"{len(probe.ledger.confirmed)} confirmed, {len(probe.ledger.refused)} refused. Nothing "
                "was changed.",
                "Check that its user may publish and consume, that its exchange is bound to its queue, "
                "and that this machine can resolve and reach the global name.",
            )

    def _switch_over(
        self,
        switchover: Switchover,
        preflight: SwitchoverPreflight,
        outcome: DrillOutcome,
        began: float,
        progress: Progress,
    ) -> None:
        to = self._options.to if outcome.primary == outcome.source else outcome.source

        def record_step(text: str) -> None:
            outcome.unfinished_target = to
            outcome.finished_steps.append(TimelineStep(time.monotonic() - began, to, text))
            progress(f"to {to}: {text}")

        start = time.monotonic() - began
        try:
            switchover.plan(preflight).run(record_step)
        finally:
            if any(step.change == to for step in outcome.finished_steps):
                outcome.switchovers.append((to, start, time.monotonic() - began))
        outcome.primary, outcome.epoch, outcome.unfinished_target = to, preflight.epoch, ""

    def _wait_until_switch_back_is_possible(
        self, source: str, progress: Progress
    ) -> tuple[Switchover, SwitchoverPreflight]:
        """Waits until nothing blocks the switchover back, and returns it with its preflight."""
        last = ""
        for _ in poll(SETTLE_SECONDS, every=POLL_SECONDS):
            back = Switchover(self._outputs, source, self._directory)
            preflight = back.run_preflight()
            if not preflight.reasons:
                return back, preflight
            if last != (last := "; ".join(preflight.reasons)):
                progress(f"waiting to switch back: {last}")
        raise WarrenError(
            f"The switchover back is blocked for {SETTLE_SECONDS:.0f} s: {last}.",
            f"{self._options.to} stays primary. When this is fixed: "
            f"{suggest_command(f'warren switchover --to {source}')}.",
        )

    def _write_journals(self, outcome: DrillOutcome) -> Sequence[str]:
        """Writes the drill into the journals of both regions. Returns those that lack it, with the reason."""
        if outcome.unfinished_target:
            # A newer entry would close the unfinished one, by which the switchover is resumed.
            return [f"the drill, since the switchover to {outcome.unfinished_target} is unfinished"]
        try:
            regions = {
                name: LiveRegion(self._outputs, name, self._directory)
                for name in (outcome.source, self._options.to)
            }
            drill_entry = create_entry(self._options.to, outcome.source, outcome.epoch, "drill")
            with acquire_promotion(open_journals(regions), drill_entry, lambda _text: None) as run:
                unwritten = run.close(summarize_drill(outcome))
            if outcome.verdict == "passed":
                for region in regions.values():
                    with region.management() as management:
                        set_parameter(management, DRILLED_PARAMETER, {"time": int(time.time())})
        except WarrenError as error:
            return [error.message]
        return unwritten


def summarize_drill(outcome: DrillOutcome) -> str:
    """Summarizes a drill in one line, for the journals."""
    measured = outcome.figures
    why = f": {'; '.join(outcome.reasons)}" if outcome.reasons else ""
    return (
        f"{outcome.verdict}{why}; rto_s={measured.rto:.2f} rpo_messages={measured.lost} "
        f"duplicates={measured.twice} out_of_order={measured.order} of {measured.confirmed} messages; "
        f"{outcome.primary} is primary"
    )
