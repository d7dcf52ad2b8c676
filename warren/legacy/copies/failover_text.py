"""The parts of a failover's dry run that are about standby copies."""

from __future__ import annotations

import shlex

from warren.legacy.copies.preflight import CopiesPreflight
from warren.legacy.copies.replay.request import ReplayQueue
from warren.project.suggestions import suggest_command
from warren.recover.detection.agent_reports import format_clock_time


def describe_repeats(to: str, lost: str, preflight: CopiesPreflight, margin_ms: int) -> list[str]:
    """Says which messages consumers get again."""
    lines = [
        "Delivered again:",
        f"  messages that consumers in {lost} acknowledged after the watermarks:",
    ]
    lines += [
        f"    {item.name}: {_describe_replay_span(item, preflight, margin_ms)}"
        for item in preflight.queues
    ]
    for one in preflight.earlier:
        lines.append(f"  messages of {one.source} that {lost} received by an earlier failover:")
        lines += [
            f"    {item.name}: {_describe_replay_span(item, preflight, margin_ms)}"
            for item in one.queues
        ]
    if held := [item for item in preflight.holds if item.messages]:
        lines.append(
            f"  messages still in the queues of {to}, which may have been delivered elsewhere since:"
        )
        lines += [f"    {item.name}: {item.messages} messages" for item in held]
    if preflight.clock_ahead_seconds:
        lines += [
            "",
            f"CAUTION: the clock of {lost} is {preflight.clock_ahead_seconds:.1f} s ahead of that of "
            f"{to}: the replay starts that much earlier, with more duplicates.",
        ]
    return lines


def describe_replay_delay(lost: str, preflight: CopiesPreflight, margin_ms: int) -> str:
    """Says how long `--order` keeps the region closed: a replay is at least as fast as publishers were."""
    queues = [*preflight.queues, *(item for one in preflight.earlier for item in one.queues)]
    watermark_ages = [item.since for item in queues if item.since is not None]
    duration = "how long that takes is unknown, since entire copies are replayed"
    if len(watermark_ages) == len(queues):
        span = max(watermark_ages, default=0.0) + margin_ms / 1000
        span -= preflight.silent_seconds + (preflight.behind_seconds or 0.0)
        duration = f"at most {max(span, 0.0):.0f} s, the traffic of {lost} that is replayed"
    return f"With --order nobody can publish until the replay has finished: {duration}."


def _describe_replay_span(item: ReplayQueue, preflight: CopiesPreflight, margin_ms: int) -> str:
    if item.since is None:
        return "everything in the copy, since the watermark is unknown"
    when = " before the last heartbeat" if preflight.silent_seconds else ""
    return f"the last {item.since - preflight.silent_seconds + margin_ms / 1000:.1f} s{when}"


def describe_copies_lag(lost: str, preflight: CopiesPreflight) -> str:
    """Says which messages the copies lack."""
    behind = f"messages that {lost} confirmed before its copies received them; how many is unknown"
    if preflight.copied_until is not None:
        late = "how far its copies were behind is unknown"
        if preflight.behind_seconds is not None:
            were = "were" if preflight.silent_seconds else "are"
            late = f"its copies {were} {preflight.behind_seconds:.1f} s behind"
            late += " at its last heartbeat" if preflight.silent_seconds else ""
        behind = (
            f"messages that {lost} confirmed after {format_clock_time(preflight.copied_until)}: "
            f"{late}. They are on its disks, and arrive when it is back"
        )
    return behind


def list_quarantined(to: str, lost: str, preflight: CopiesPreflight) -> list[str]:
    """Names the quarantined messages that no other region has."""
    return [
        f"{item.aside} quarantined messages of {item.name} in {to}: {lost} may not have acknowledged them "
        "all, and no other region has them. To restore them: "
        f"{suggest_command(f'warren leftovers --region {to} --bring-back --queue {shlex.quote(item.name)}')}"
        for item in preflight.holds
        if item.aside
    ]
