"""What commands print about a replay."""

from __future__ import annotations

from collections.abc import Sequence
from time import monotonic

from warren.legacy.copies.replay.request import ReplayProgress, ReplayQueue
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command


def format_replay_plan(
    source: str, target: str, queues: Sequence[ReplayQueue], margin_ms: int, lacking: Sequence[str]
) -> str:
    """Returns what would be delivered, and which copies may be incomplete."""
    lines = [
        f"Messages of {source} to deliver in {target}:",
        "",
        f"{'queue':<32}{'from':<34}copies of exchanges",
    ]
    for item in queues:
        if item.mark is None or item.since is None:
            begins = "the start: watermark unknown"
        else:
            begins = f"{item.since + margin_ms / 1000:.1f} s ago"
        lines.append(f"{item.name:<32}{begins:<34}{', '.join(item.exchanges)}")
    lines += [
        "",
        f"Older messages were acknowledged in {source}. Messages that were acknowledged just before {source} "
        "was lost are delivered again.",
    ]
    if lacking:
        lines += ["", "May be incomplete:", *(f"  {text}" for text in lacking)]
    return "\n".join(lines)


def format_replay_result(replay: ReplayProgress) -> str:
    lines = [f"{'queue':<32}{'copy of':<20}{'read':>10}{'delivered':>12}"]
    lines += [
        f"{job.name:<32}{job.exchange:<20}{job.read:>10}{job.delivered:>12}" for job in replay.jobs
    ]
    lines += warn_of_short_copies(replay)
    for job in replay.jobs:
        if job.why:
            lines.append(
                f"{job.name}: the replay was restarted, with duplicates; the agent's log has the reason"
            )
    return "\n".join(lines)


def warn_of_short_copies(replay: ReplayProgress) -> list[str]:
    """Returns warnings about copies that start too late."""
    return [
        f"INCOMPLETE: {job.name} lacks {job.short_ms / 1000:.1f} s of messages, since the copy of "
        f"{job.exchange} starts too late"
        for job in replay.jobs
        if job.short_ms is not None
    ]


def format_progress(replay: ReplayProgress) -> str:
    """Returns the progress in one line."""
    done = sum(job.state == "done" for job in replay.jobs)
    text = f"{replay.delivered} delivered, {done} of {len(replay.jobs)} copies done"
    under_way = [job for job in replay.jobs if job.state != "done"]
    if full := [job.name for job in under_way if job.refused]:
        text += f"; full, retrying: {', '.join(full)}"
    if again := [job.name for job in under_way if job.why]:
        text += f"; restarted after an error, see the agent's log: {', '.join(again)}"
    return text


def warn_of_stall(replay: ReplayProgress, seconds: float, logs: str, health: str) -> str:
    """Returns the warning about a replay without progress, with the commands for its agent's log and its
    region."""
    waiting = dict.fromkeys(job.name for job in replay.jobs if job.state != "done")
    return (
        f"no progress for {seconds:.0f} s, still waiting for: {', '.join(waiting)}. "
        f"Read the agent's log: {logs}. Check the brokers and the queues' leaders: {health}"
    )


def describe_replayed(*replays: ReplayProgress) -> str:
    """Returns the output of a replay step. Earlier releases read the count from it, so its form stays."""
    return f"{sum(one.delivered for one in replays)} messages replayed"


def list_replayed_queues(result: ReplayProgress) -> list[str]:
    """Returns a line for each queue that got replayed messages."""
    return [
        *(f"replayed into {job.name}: {job.delivered}" for job in result.jobs),
        *warn_of_short_copies(result),
    ]


def summarize_replay(lost: str, duplicates: int, since: str) -> str:
    """Summarizes a promotion from copies; `since` says who serves applications, and since when."""
    again = f"at most {duplicates} delivered again" if duplicates else "none delivered again"
    return f"{lost[0].upper()}{lost[1:]}; {again}; {since}."


STALLED_SECONDS = 60.0
"""Time without progress after which a replay is reported as stalled."""


class ReplayProgressPrinter:
    """Prints the progress of a replay when it changes, and a warning for each minute without any.

    Args:
        logs: the command that shows the log of the region's agent.
    """

    def __init__(self, region: str, logs: str, progress: Progress) -> None:
        self._health = suggest_command(f"warren health --region {region}")
        self._logs, self._print = logs, progress
        self._found: ReplayProgress | None = None
        self._last = ""
        self._moved = self._warned = monotonic()

    def __call__(self, progress: ReplayProgress) -> None:
        now = monotonic()
        if progress != self._found:
            self._found, self._moved, self._warned = progress, now, now
        elif now - self._warned >= STALLED_SECONDS:
            self._warned = now
            self._print(warn_of_stall(progress, now - self._moved, self._logs, self._health))
        line = format_progress(progress)
        if line != self._last:
            self._last = line
            self._print(line)
