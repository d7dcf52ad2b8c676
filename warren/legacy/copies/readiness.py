"""Whether a standby could take over from its copies. Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from warren.components.shared.stack_outputs import LinkOutputs
from warren.legacy.copies.reports import (
    list_copies,
    list_copy_gaps,
    read_copy_progress,
    select_watermarks,
)
from warren.recover.decision.readiness import MARGIN_SECONDS, UNFENCED, Readiness
from warren.recover.detection import roles
from warren.recover.detection.agent_reports import States, parse_agent_report, read_link_lag
from warren.recover.detection.replicas import is_replicated
from warren.recover.detection.unprotected import find_inventory, list_obstacles

MAX_LAG_SECONDS = 10.0
"""Lag of copies, or age of a watermark, above which a standby is not ready."""


def assess_copies_readiness(
    region: str,
    primary: str,
    links: Sequence[LinkOutputs],
    states: States,
    accepted: Collection[str],
) -> Readiness:
    """Assesses whether a standby can replace the primary by a replay."""
    declared_copies = list_copies(links, primary, region)
    state = states.get(region)
    if state is None:
        return Readiness(False, ["its agents do not answer, so the state of its copies is unknown"])
    own = {primary: states.get(primary)}
    lags = [
        item.seconds
        for name in {link.name for link, _ in declared_copies}
        if (item := read_link_lag(name, primary, region, own)) is not None
    ]
    copy_progress = read_copy_progress(links, primary, region, state)
    if copy_progress is not None and copy_progress.behind is not None:
        lags.append(copy_progress.behind)
    silent = 0.0 if copy_progress is None else copy_progress.silent
    measurements = parse_agent_report(state)
    watermarks = select_watermarks(measurements, primary)
    queues = sorted({(copy.vhost, queue) for _, copy in declared_copies for queue in copy.queues})
    lost = max(lags, default=None)
    reasons: list[str] = []
    if roles.parse_role(state) is None:
        reasons.append(UNFENCED)
    reasons += [
        *list_copy_gaps(measurements, primary),
        *_describe_missing_watermarks(queues, watermarks, silent),
    ]
    if lost is not None and lost > MAX_LAG_SECONDS:
        reasons.append(f"its copies are {lost:.0f} s behind")
    now = state.get("now")
    oldest = [watermarks[queue][0] for queue in queues if queue in watermarks]
    duplicate_seconds = None
    if isinstance(now, int) and len(oldest) == len(queues) > 0:
        duplicate_seconds = round((now - min(oldest)) / 1000 - silent + MARGIN_SECONDS, 3)
    until = None if copy_progress is None else copy_progress.until
    inventory = find_inventory(primary, region, states)
    copies_ready = not reasons
    reasons += list_obstacles(inventory, primary, accepted)
    if is_replicated(links, primary, region):  # the primary counts as if the replica were complete
        reasons.append(
            f"its replica of {primary} is not complete yet, so it has only what is copied"
        )
        inventory = None
    unprotected = None if inventory is None else inventory.queues
    return Readiness(
        not reasons, reasons, lost, duplicate_seconds, until, silent, unprotected, copies_ready
    )


def _describe_missing_watermarks(
    queues: Sequence[tuple[str, str]],
    watermarks: Mapping[tuple[str, str], tuple[int, float]],
    silent: float,
) -> Iterator[str]:
    for vhost, queue in queues:
        watermark, age = watermarks.get((vhost, queue), (None, 0.0))
        if watermark is None:
            yield (
                f"the watermark of queue {vhost}/{queue} is unknown: everything in the copies would be "
                "delivered again"
            )
        elif age - silent > MAX_LAG_SECONDS:
            when = "before the primary's last heartbeat" if silent else "ago"
            yield f"the last watermark of queue {vhost}/{queue} arrived {age - silent:.0f} s {when}"
