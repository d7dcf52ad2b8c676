"""Removes a broker whose data is lost or damaged from its cluster, and lets an empty one take its place."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from warren.brokers import members, rolling
from warren.brokers.brokers import Brokers
from warren.brokers.checkpoints import DAY, FORGET
from warren.brokers.cluster_state import ClusterState, broker_names
from warren.brokers.refusal import refuse_if_any
from warren.maintain import restart
from warren.maintain.stack import MaintainedStack
from warren.project.procedure import Procedure


def plan_forget(
    stack: MaintainedStack, region: str, broker: str, *, delete_classic: bool
) -> Procedure:
    """Plans the removal of a broker from its cluster, and its replacement if the StatefulSet has it.

    Raises:
        WarrenError: The other brokers do not have all messages, or no quorum.
    """
    brokers = stack.connect_brokers(*stack.select_regions([region]))
    everyone, state = broker_names(brokers.fetch_replica_count()), brokers.wait_for_settled_state()
    restart.refuse_unknown_broker(region, broker, state.members | {*everyone})
    staying = [name for name in everyone if name != broker]
    if broker not in state.running:
        # Its removal costs no vote, so others may be down too, to be forgotten next.
        staying = [name for name in staying if name in state.running]
    operation = f"forget {broker} of {region}"
    refuse_if_any(
        operation, [] if staying else ["no other broker runs"], "All messages would be lost."
    )
    members.refuse_minority(operation, region, state, everyone)
    is_renewed = broker in everyone and _has_new_volume(brokers, state, broker)
    if broker in everyone and not is_renewed:
        members.refuse_foreign_volumes(operation, brokers, state, [broker])
    procedure = Procedure()
    if is_renewed:
        procedure.add(
            f"{region}: wait for {broker}, whose volume an interrupted run has replaced",
            partial(_join_cluster, brokers, broker, staying),
        )
    else:
        members.refuse_leaving(operation, state, staying, delete_classic=delete_classic)
        procedure.add(
            f"{region}: remove {broker} from its queues and from the cluster",
            partial(members.remove_broker, brokers, broker, staying, delete_classic=delete_classic),
        )
        if broker not in everyone:
            return procedure
        procedure.add(
            f"{region}: delete the volume of {broker}, and start it empty",
            partial(_replace_volume, brokers, broker, staying),
        )
    procedure.add(
        f"{region}: give queues that lack a member one on {broker}",
        partial(_refill_queue_members, brokers, [*staying, broker]),
    )
    return procedure


def _has_new_volume(brokers: Brokers, state: ClusterState, broker: str) -> bool:
    """Whether an interrupted run has replaced the volume, and the broker runs or will join by itself."""
    earlier = brokers.checkpoints.read(FORGET, DAY)
    if earlier is None or earlier["broker"] != broker:
        return False
    claim = rolling.object_uid(brokers.cluster.get(brokers.claim_ref(broker)))
    is_joining = broker not in state.members and broker != members.SEED
    return claim not in ("", earlier["claim"]) and (broker in state.running or is_joining)


def _refill_queue_members(brokers: Brokers, onto: Sequence[str]) -> None:
    brokers.repeat_step(onto[0], "grow_members", onto, 0)
    brokers.checkpoints.delete(FORGET)


def _replace_volume(brokers: Brokers, broker: str, staying: Sequence[str]) -> None:
    claim = brokers.claim_ref(broker)
    old = rolling.object_uid(brokers.cluster.get(claim))
    brokers.checkpoints.write(FORGET, {"broker": broker, "claim": old})
    brokers.cluster.delete(claim)
    rolling.replace_pod(brokers, broker)
    _join_cluster(brokers, broker, staying)


def _join_cluster(brokers: Brokers, broker: str, staying: Sequence[str]) -> None:
    def describe_boot_wait() -> list[str]:
        rolling.describe_startup_wait(brokers, broker)
        status = brokers.fetch_pods().get(broker, {}).get("status", {})
        ready = {item["name"] for item in status.get("containerStatuses", ()) if item["ready"]}
        return [] if "rabbitmq" in ready else [f"{broker} is starting"]

    brokers.wait_while_pending(describe_boot_wait)
    if broker not in brokers.fetch_cluster_state().members:
        # rabbitmq-0 is the seed of peer discovery, and so joins nobody.
        brokers.report_progress(f"joining {broker} to the cluster")
        for command in (
            ["stop_app"],
            ["join_cluster", brokers.node_name(staying[0])],
            ["start_app"],
        ):
            brokers.run_command(broker, "rabbitmqctl", *command)
    brokers.wait_while_pending(partial(rolling.describe_startup_wait, brokers, broker))
