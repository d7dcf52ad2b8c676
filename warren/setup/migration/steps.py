"""Plans the steps of a migration. Each can be interrupted and run again."""

from __future__ import annotations

import time
from collections.abc import Sequence

from warren.clients.stack.region import api_path, set_parameter
from warren.errors import WarrenError
from warren.project.listing import join_first
from warren.project.polling import poll
from warren.project.procedure import Step
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command
from warren.setup.migration import links
from warren.setup.migration.clusters import MigrationClusters, OldClusterError
from warren.setup.migration.state import (
    FINISHED_PARAMETER,
    MigratingQueue,
    MigrationState,
    fetch_migration_state,
)
from warren.setup.migration.text import warn_of_delays

POLL_SECONDS = 2.0
START_SECONDS = 150.0
"""Time for links to start. A kubelet may take two minutes to hand the brokers a new CA."""


def plan_start(clusters: MigrationClusters, state: MigrationState, progress: Progress) -> Step:
    """Lets consumers in the stack get the old cluster's messages."""
    if not state.vhosts:
        raise WarrenError(
            f"{state.old} has none of the stack's vhosts.",
            "Give them the same names on both sides.",
            2,
        )

    def run() -> None:
        # First, or messages would go round.
        links.remove_shovels_and_exchanges(clusters, "back")
        with clusters.old.management() as management:
            links.remove_exchanges(management, "back")
        _record_finished(clusters, finished=False)
        links.set_federated_vhosts(clusters, state.vhosts)
        _wait_for_links(clusters, progress)

    queues = (
        join_first([queue for queue in state.queues if queue.kind == "federated"]) or "no queue"
    )
    return Step(
        f"let consumers in {state.primary} take messages from {state.old}, with the queue's name as their "
        f"routing key: {queues}",
        run,
    )


def plan_drain(
    clusters: MigrationClusters, state: MigrationState, progress: Progress
) -> Step | None:
    """Moves the messages that federation does not; None if there are none."""
    if state.phase != "started":
        raise WarrenError(
            f"The migration is {state.phase}.",
            f"Run `{suggest_command('warren migrate start')}` first.",
            2,
        )
    queues = [queue for queue in state.queues if queue.needs_drain]
    _refuse_losses(queues, "in", state.old)

    def run() -> None:
        links.add_shovels_and_exchanges(
            clusters, "in", [(queue.vhost, queue.name) for queue in queues]
        )
        _wait_for_links(clusters, progress)

    description = (
        f"move messages from {state.old} to {state.primary}, now and as they come: "
        f"{join_first(queues)}"
    )
    return Step(description, run) if queues else None


def plan_move_back(clusters: MigrationClusters, state: MigrationState, progress: Progress) -> Step:
    """Turns the direction round, so that applications can return."""
    if state.phase == "finished":
        raise WarrenError(
            "The migration is finished.",
            f"To open it again, run `{suggest_command('warren migrate start')}`.",
            2,
        )
    clusters.old.require_impersonator()
    queues = [queue for queue in state.queues if queue.is_movable]
    _refuse_losses(queues, "back", state.primary)

    def run() -> None:
        links.set_federated_vhosts(clusters, ())
        links.remove_shovels_and_exchanges(clusters, "in")
        missing = [(queue.vhost, queue.name) for queue in queues if queue.link != "shovel back"]
        links.add_shovels_and_exchanges(clusters, "back", missing)
        _close_orphans(clusters, "in")
        _wait_for_links(clusters, progress)

    return Step(
        f"stop taking messages from {state.old}, and move those that no consumer in {state.primary} takes "
        f"back there, now and as they come: {join_first(queues)}",
        run,
    )


def plan_stop(clusters: MigrationClusters, progress: Progress) -> Step:
    """Separates the clusters. Works while the old one is gone."""

    def run() -> None:
        _remove_links(clusters)
        progress(f"no message moves from or to {clusters.old.name} any more")
        try:
            _clean_up_old_cluster(clusters)
        except OldClusterError as error:
            progress(
                f"{error} If it still exists, repeat this step to close the connections left there."
            )

    return Step(
        f"stop moving messages from and to {clusters.old.name}; each side keeps what it has", run
    )


def plan_finish(
    clusters: MigrationClusters, state: MigrationState, quiet_seconds: float, progress: Progress
) -> Step:
    """Separates the clusters once the old one has been empty and unused for `quiet_seconds` seconds.

    Raises:
        WarrenError: The old cluster is still needed.
    """
    if state.phase == "returning":
        raise WarrenError(
            f"Messages return to {state.old}.",
            f"End that with `{suggest_command('warren migrate stop')}`, or start again.",
            2,
        )
    _refuse_while_in_use(state, state)

    def run() -> None:
        progress(f"watching {state.old} for {quiet_seconds:.0f} s")
        for _ in poll(quiet_seconds, every=POLL_SECONDS, pause_first=True):
            _refuse_while_in_use(fetch_migration_state(clusters), state)
        _remove_links(clusters)
        _clean_up_old_cluster(clusters)
        _record_finished(clusters, finished=True)

    description = (
        f"disconnect from {state.old}, if it stays empty and unused for {quiet_seconds:.0f} s"
    )
    return Step(f"{description}. {warn_of_delays(state)}" if state.delayed else description, run)


def _refuse_losses(
    queues: Sequence[MigratingQueue], direction: links.Direction, source: str
) -> None:
    if lossy := [queue for queue in queues if direction in queue.lossy]:
        raise WarrenError(
            f"A shovel could lose messages of {join_first(lossy)}: the other side rejects them when it is "
            f"full, and {source} drops them at its delivery limit.",
            f"Nothing was changed. In {source}, give these queues a dead-letter exchange or no delivery "
            "limit (-1), by a policy.",
        )


def _refuse_while_in_use(now: MigrationState, before: MigrationState) -> None:
    reasons: Sequence[str] = list(now.describe_remaining_use())
    # Publishers that connect for each message are in no list of connections.
    if not reasons and now.published != before.published:
        reasons = ["messages are published to it"]
    if reasons:
        raise WarrenError(
            f"{now.old} is still in use: {join_first(reasons)}.",
            f"Nothing was changed. `{suggest_command('warren migrate')}` says what to do next.",
        )


def _remove_links(clusters: MigrationClusters) -> None:
    links.set_federated_vhosts(clusters, ())
    links.remove_shovels_and_exchanges(clusters, "in")
    links.remove_shovels_and_exchanges(clusters, "back")


def _clean_up_old_cluster(clusters: MigrationClusters) -> None:
    """Removes what the links left in the old cluster."""
    _close_orphans(clusters, "in", "back")
    with clusters.old.management() as management:
        links.remove_exchanges(management, "back")


def _close_orphans(clusters: MigrationClusters, *directions: links.Direction) -> None:
    for _ in range(3):  # management lists a connection up to five seconds late
        time.sleep(POLL_SECONDS)
        with clusters.old.management() as management:
            links.close_orphaned_connections(management, directions)


def _record_finished(clusters: MigrationClusters, *, finished: bool) -> None:
    for region in clusters.regions.values():
        with region.management() as management:
            if finished:
                set_parameter(management, FINISHED_PARAMETER, clusters.old.name)
            else:
                management.delete(api_path("global-parameters", FINISHED_PARAMETER))


def _wait_for_links(clusters: MigrationClusters, progress: Progress) -> None:
    """Waits until all links run, or the time is over: the survey after it says which don't."""
    said = set[str]()
    for _ in poll(START_SECONDS, every=POLL_SECONDS):
        waiting = [queue for queue in fetch_migration_state(clusters).queues if queue.fault]
        if not waiting:
            return
        line = f"waiting for the links of {join_first(waiting)} ({waiting[0].fault})"
        if line not in said:
            said.add(line)
            progress(line)
