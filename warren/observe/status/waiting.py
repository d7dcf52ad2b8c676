"""Repairs live brokers and links after a deployment, and waits until the stack is healthy."""

from __future__ import annotations

import time
from collections.abc import Callable

from warren.clients.stack.outputs import parse_outputs
from warren.components.shared.stack_outputs import StackOutputs
from warren.observe.status import link_repairs
from warren.observe.status.link_repairs import OrphanCloser
from warren.observe.status.status import fetch_status
from warren.observe.status.status_model import StackStatus
from warren.project.declared_roles import read_declared_roles
from warren.project.polling import poll, skip_repeats
from warren.project.progress import Progress
from warren.project.project import Project
from warren.values import Properties

SETTLE_SECONDS = 180
"""Time limit for the stack to become healthy."""

LINK_START_SECONDS = 10
"""Seconds that a link needs to start. If it takes longer, orphaned connections may block it."""

ORPHAN_SEARCH_SECONDS = 5
"""Seconds between two searches for orphaned connections."""

LINK_VISIBLE_SECONDS = 6
"""Seconds after which orphaned connections of a restarted link are visible: management caches its numbers
for 5 s."""


def repair_and_wait(
    project: Project,
    exported: Properties,
    progress: Progress,
    repair: Callable[[StackStatus, StackOutputs[str]], list[str]],
    *,
    wait: bool = True,
) -> tuple[list[str], StackStatus | None]:
    """Repairs live brokers and links, and waits until the stack is healthy or the time is over.

    Does not wait for problems that waiting does not solve, such as a certificate that ends soon.

    Returns:
        What was repaired, and the last status; None without `wait`.

    Raises:
        WarrenError: drift could not be repaired.
    """
    outputs, declared = parse_outputs(project.stack, exported), read_declared_roles(project)

    def query_status() -> StackStatus:
        return fetch_status(project.stack, outputs, project.directory, declared, returned=False)

    status = query_status()
    healed = repair(status, outputs)
    relinked = link_repairs.restart_silent_links(status, outputs, project.directory, progress)
    repairs = [*healed, *relinked]
    if not wait:
        return repairs, None
    orphans = OrphanCloser(outputs, project.directory, progress)
    next_look = time.monotonic() + LINK_START_SECONDS

    def close_orphans(last: StackStatus) -> None:
        nonlocal next_look
        if time.monotonic() > next_look:
            orphans.close_orphans(last)
            next_look = time.monotonic() + ORPHAN_SEARCH_SECONDS

    shown = time.monotonic() + LINK_VISIBLE_SECONDS if relinked else 0
    status = query_status() if repairs else status
    return repairs, wait_until_healthy(status, query_status, progress, close_orphans, shown)


def wait_until_healthy(
    status: StackStatus,
    query_status: Callable[[], StackStatus],
    progress: Progress,
    repair: Callable[[StackStatus], None] = lambda _status: None,
    links_visible_at: float = 0,
) -> StackStatus:
    """Returns the status once it has no problem that waiting may solve, or the time is over.

    Args:
        status: the present one.
        query_status: returns a new one.
        progress: prints what it waits for.
        repair: is called with each status that still has something to wait for.
        links_visible_at: the `time.monotonic` at which restarted links show their new state.
    """
    report = skip_repeats(progress)
    for attempt, _ in enumerate(poll(SETTLE_SECONDS, every=1)):
        status = query_status() if attempt else status
        if status.transient_problems:
            what = "; ".join(status.transient_problems)
        elif time.monotonic() < links_visible_at:
            what = "restarted links"
        else:
            break
        report(f"waiting for: {what}")
        repair(status)
    return status
