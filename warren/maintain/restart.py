"""Restarts brokers one by one, each only while all others are in sync."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from functools import partial

from warren.brokers.brokers import Brokers
from warren.brokers.checkpoints import DAY, RESTART
from warren.brokers.cluster_state import ClusterState, broker_names, join_first_reasons
from warren.brokers.refusal import refuse_if_any
from warren.brokers.rolling import object_uid, restart_one_by_one
from warren.errors import WarrenError
from warren.maintain.rotate import list_brokers_with_old_cookie
from warren.maintain.stack import MaintainedStack
from warren.project.procedure import Procedure
from warren.project.suggestions import suggest_command


def plan_restart(
    stack: MaintainedStack, regions: Sequence[str], broker: str | None, *, force: bool
) -> Procedure:
    """Plans the restart of one broker, of those that an interrupted restart has left, or of all.

    Raises:
        WarrenError: A region is not healthy, unless `force`.
    """
    procedure = Procedure()
    region_brokers = [stack.connect_brokers(region) for region in stack.select_regions(regions)]
    beginning: list[Brokers] = []
    for brokers in region_brokers:
        region, everyone = brokers.region, broker_names(brokers.fetch_replica_count())
        done: set[str] = set()
        if broker is not None:
            refuse_unknown_broker(region, broker, everyone)
        elif (before := brokers.checkpoints.read(RESTART, DAY)) is None:
            beginning.append(brokers)
        else:
            replaced = {
                name for name, now in _read_uids(brokers).items() if before.get(name) != now
            }
            done = replaced - {*brokers.list_unavailable()}
        if done:
            procedure.notes.append(
                f"{region}: an interrupted restart has already replaced {', '.join(sorted(done))}."
            )
        names = sort_for_restart(brokers, [broker] if broker else {*everyone} - done)
        # An only broker that is down has nothing to lose, and nobody to ask.
        if not force and (len(everyone) > 1 or brokers.list_ready()):
            state = settle_and_check_restart(brokers, "restart", {*names[:1], *done})
            procedure.notes += describe_interruptions(region, state) if names else ()
        what = f"drain and restart {', then '.join(names)}" if names else "wait for its brokers"
        procedure.add(f"{region}: {what}", partial(restart_one_by_one, brokers, names, force=force))
    if broker is None:
        procedure.enclose(
            lambda: [one.checkpoints.write(RESTART, _read_uids(one)) for one in beginning],
            lambda: [one.checkpoints.delete(RESTART) for one in region_brokers],
        )
    return procedure


def _read_uids(brokers: Brokers) -> dict[str, str]:
    return {name: object_uid(pod) for name, pod in brokers.fetch_pods().items()}


def refuse_unknown_broker(region: str, broker: str, names: Collection[str]) -> None:
    """Raises a `WarrenError` for a broker that is none of `names`."""
    if broker not in names:
        raise WarrenError(
            f"{region} has no broker '{broker}'.", f"Brokers: {', '.join(sorted(names))}.", 2
        )


def sort_for_restart(brokers: Brokers, names: Collection[str]) -> list[str]:
    """Sorts brokers that are not ready first, and the others from the last to the first."""
    available = {*brokers.list_ready()} - {*brokers.list_unavailable()}
    return sorted(sorted(names, reverse=True), key=lambda name: name in available)


def settle_and_check_restart(
    brokers: Brokers, verb: str, excused: Collection[str] = ()
) -> ClusterState:
    """Refuses alarms, and brokers that are down or behind, except for those that restart first."""
    state, what = brokers.wait_for_settled_state(), f"{verb} {brokers.region}"
    needed = (state.members | {*broker_names(brokers.fetch_replica_count())}) - {*excused}
    refuse_if_any(what, [*state.describe_alarms(), *state.describe_unreliable_brokers(needed)])
    refuse_if_any(
        what,
        (f"{name} has an old Erlang cookie" for name in list_brokers_with_old_cookie(brokers)),
        f"Finish the rotation first: `{suggest_command('warren up')}`.",
    )
    return state


def describe_interruptions(region: str, state: ClusterState) -> Iterator[str]:
    if len(state.members) == 1:
        yield f"{region} has one broker, and is down while that restarts."
    elif few := [queue for queue in state.queues if len(queue.members) < 3]:
        yield (
            f"{region}: queues with fewer than three members pause while one restarts: "
            f"{join_first_reasons(few)}."
        )
