"""Replays the copies that a region has of another one. Contacts only the target, never the source.

The target's agents do the work; this writes the request and watches. So a replay goes on when the command
stops, and a command that is run again finds it.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from warren.clients.stack.region import (
    LiveRegion,
    SilentRegionError,
    read_parameter,
    refuse_long_silence,
    refuse_unknown_regions,
    set_parameter,
)
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.legacy.copies.replay.request import (
    ReplayProgress,
    ReplayQueue,
    encode_request,
    list_replay_queues,
    parse_identity,
    parse_progress,
    progress_parameter_name,
    request_parameter_name,
)
from warren.legacy.copies.reports import list_copy_gaps
from warren.project.polling import poll
from warren.project.suggestions import suggest_command
from warren.recover.detection.agent_reports import parse_agent_report
from warren.recover.detection.trouble import FRESH_SECONDS
from warren.recover.journal.journal import open_journals, record_tail_delivered

POLL_SECONDS = 0.5
TAKEN_SECONDS = 30.0
"""Time limit for the agents to start."""


@dataclass(frozen=True)
class ReplayPreflight:
    """The state before a replay.

    Attributes:
        queues: all queues with copies.
        under_way: identity of a running replay; "" if there is none.
        lacking: copies that may be incomplete, with the reasons.
        back: the source sends heartbeats again, and its copies are up to date.
    """

    queues: Sequence[ReplayQueue]
    under_way: str
    lacking: Sequence[str]
    back: bool = False


class ReplayTarget:
    """The region with the copies, into whose queues they are replayed.

    Args:
        source: region whose messages are replayed.
        target: region with the copies.
        directory: the project's directory, against which relative kubeconfigs are resolved.
        region: the target, if there is an object of it already.

    Raises:
        WarrenError: there are no such regions, no copies, or the target does not answer.
    """

    def __init__(
        self,
        outputs: StackOutputs[str],
        source: str,
        target: str,
        directory: Path,
        region: LiveRegion | None = None,
    ) -> None:
        check_has_copies(outputs, source, target)
        self.outputs, self.source, self.name = outputs, source, target
        self.directory = directory
        self.region = region or LiveRegion(outputs, target, directory)

    def with_source(self, source: str) -> ReplayTarget:
        """Returns the same region, with its copies of another one."""
        return ReplayTarget(self.outputs, source, self.name, self.directory, self.region)

    def run_preflight(self) -> ReplayPreflight:
        """Returns the queues that can be filled, and whether a replay is running."""
        state = self.region.require_agent_state()
        report = parse_agent_report(state)
        now = state.get("now")
        queues = list_replay_queues(
            self.outputs,
            self.source,
            self.name,
            report,
            now if isinstance(now, int) else time.time_ns() // 1_000_000,
        )
        with self.region.management() as management:
            ordered = parse_identity(
                read_parameter(management, request_parameter_name(self.source))
            )
            last = parse_progress(read_parameter(management, progress_parameter_name(self.source)))
        running = bool(ordered) and not (last.identity == ordered and last.is_done)
        return ReplayPreflight(
            queues,
            ordered if running else "",
            list_copy_gaps(report, self.source),
            report.peers.get(self.source, False)
            and report.late.get(self.source, 0.0) < FRESH_SECONDS,
        )

    def record_unreplicated_delivered(self) -> None:
        """Journals that the source's unreplicated messages were delivered."""
        record_tail_delivered(open_journals({self.name: self.region}), self.source)

    def request_replay(
        self,
        queues: Sequence[ReplayQueue],
        margin_ms: int,
        *,
        again: bool,
        identity: str | None = None,
    ) -> str:
        """Requests a replay, unless it was requested before. Returns its identity.

        Args:
            margin_ms: milliseconds before each watermark from which it starts.
            again: also deliver what an earlier replay delivered.
            identity: the identity of the replay; a new one by default.
        """
        identity = identity or time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        text = encode_request(identity, queues, margin_ms, again=again)
        with self.region.management() as management:
            if (
                parse_identity(read_parameter(management, request_parameter_name(self.source)))
                != identity
            ):
                set_parameter(management, request_parameter_name(self.source), text)
        return identity

    def wait_for_replay(
        self, identity: str, report_progress: Callable[[ReplayProgress], None]
    ) -> ReplayProgress:
        """Waits until a replay has finished.

        Raises:
            WarrenError: the target does not answer, or another replay has replaced this one.
        """
        began = silent = time.monotonic()
        for _ in poll(every=POLL_SECONDS):
            try:
                with self.region.management() as management:
                    for _ in poll(every=POLL_SECONDS):
                        current = parse_progress(
                            read_parameter(management, progress_parameter_name(self.source))
                        )
                        ordered = parse_identity(
                            read_parameter(management, request_parameter_name(self.source))
                        )
                        silent = time.monotonic()
                        if ordered != identity:
                            raise WarrenError(
                                "Another replay has replaced this one.",
                                "Run the command again to watch it.",
                            )
                        if current.identity == identity:
                            report_progress(current)
                            if current.is_done:
                                return current
                        elif silent - began > TAKEN_SECONDS:
                            raise WarrenError(
                                f"No agent of {self.name} has started the replay within "
                                f"{TAKEN_SECONDS:.0f} s.",
                                "It starts as soon as an agent is active. Check the log of the container "
                                f"'warden': {self.region.agent_log_command}.",
                            )
            except SilentRegionError as error:
                remedy = "The replay continues without this command. Run it again to watch."
                refuse_long_silence(error, silent, remedy)
        raise AssertionError("polling without a time limit never ends")


class ReplayGroup:
    """Several replays into one region, with one identity.

    Args:
        all_: the region with its copies of another one, and the queues to be filled; the lost primary last.
        margin_ms: milliseconds before each watermark from which messages are replayed.
        identity: the identity of the promotion.
    """

    def __init__(
        self,
        all_: Sequence[tuple[ReplayTarget, Sequence[ReplayQueue]]],
        margin_ms: int,
        identity: str,
    ) -> None:
        self._all, self._margin_ms, self._identity = all_, margin_ms, identity

    def request_replays(self, *, together: bool) -> str:
        """Starts all replays, which run in parallel, or only the first. Returns the step's output."""
        for target, queues in self._all if together else self._all[:1]:
            self._request_replay(target, queues)
        lost, queues = self._all[-1]
        others = ", ".join(target.source for target, _ in self._all[:-1])
        second = f"; with messages of {others} that {lost.source} had received" if others else ""
        return f"for {len(queues)} queues, from their watermarks on{second}"

    def wait_for_replays(
        self, report_progress: Callable[[ReplayProgress], None]
    ) -> dict[str, ReplayProgress]:
        """Waits until all have finished. The results by region, the lost one last."""
        return {
            target.source: target.wait_for_replay(self._identity, report_progress)
            for target, _ in self._all
        }

    def run_in_sequence(
        self, report_progress: Callable[[ReplayProgress], None]
    ) -> dict[str, ReplayProgress]:
        """Runs the replays one after the other, so that older messages come first."""
        found: dict[str, ReplayProgress] = {}
        for target, queues in self._all:
            self._request_replay(target, queues)
            found[target.source] = target.wait_for_replay(self._identity, report_progress)
        return found

    def _request_replay(self, target: ReplayTarget, queues: Sequence[ReplayQueue]) -> None:
        target.request_replay(queues, self._margin_ms, again=False, identity=self._identity)


def check_has_copies(outputs: StackOutputs[str], source: str, target: str) -> None:
    """Checks that a region has copies of another one.

    Raises:
        WarrenError: it has none, or there are no such regions.
    """
    refuse_unknown_regions(outputs, source, target)
    pairs = sorted(
        {(copy.source, copy.target) for link in outputs.links for copy in link.watch.copies}
    )
    if (source, target) not in pairs:
        kept = ", ".join(f"of {one} in {other}" for one, other in pairs) or "none"
        raise WarrenError(
            f"{target} has no copies of {source} to replay.",
            f"Existing copies: {kept}. Declare them with dr.shape, or as links of kind copy, and run "
            f"{suggest_command('warren up')}.",
            2,
        )
