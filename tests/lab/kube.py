"""What the tests do to Kubernetes behind warren's back."""

from __future__ import annotations

import time
from typing import Any

from tests.lab.messaging import VHOST, Estate
from tests.support.patience import PATIENCE
from warren.clients.kubernetes import Cluster
from warren.clients.objects import ObjectRef
from warren.clients.streams import exec_in_pod


def region_cluster(estate: Estate, region: str) -> Cluster:
    """The region's API server."""
    spec = estate.outputs.regions[region]
    return Cluster(spec.kubeconfig, spec.context, estate.directory)


def stateful_set_ref(estate: Estate) -> ObjectRef:
    """The StatefulSet."""
    return ObjectRef("apps/v1", "StatefulSet", estate.outputs.namespace, "rabbitmq")


def delete_pod(estate: Estate, region: str, name: str, grace: int) -> None:
    """Deletes a broker's pod and waits until all brokers are ready again."""
    api = region_cluster(estate, region)
    pod = ObjectRef("v1", "Pod", estate.outputs.namespace, name)
    before = api.get(pod)
    assert before is not None
    api.request("DELETE", pod.path(), {"gracePeriodSeconds": grace})
    # The StatefulSet's status still counts the old pod for a moment after the new one exists.
    wait_for_ready_brokers(api, estate, lambda: _is_ready_successor(api.get(pod), before))


def restart_brokers(estate: Estate, region: str) -> None:
    """Restarts the brokers from the last to the first, each when all are ready."""
    live = region_cluster(estate, region).request("GET", stateful_set_ref(estate).path())
    grace = live["spec"]["template"]["spec"]["terminationGracePeriodSeconds"]
    for ordinal in reversed(range(live["spec"]["replicas"])):
        delete_pod(estate, region, f"rabbitmq-{ordinal}", grace)


def run_in_broker(estate: Estate, region: str, *command: str) -> str:
    """What a command prints that is run in the container of the region's first broker."""
    namespace = estate.outputs.namespace
    api = region_cluster(estate, region)
    done = exec_in_pod(
        api, namespace, "rabbitmq-0", command, container="rabbitmq", seconds=PATIENCE
    )
    return done.stdout + done.stderr


def messages_in(estate: Estate, region: str, queue: str) -> int:
    """Of a queue or stream, as its broker says.

    Raises:
        OSError: it does not; `until` asks again.
    """
    arguments = ("list_queues", "--vhost", VHOST, "name", "messages")
    for line in run_in_broker(estate, region, "rabbitmqctl", "-q", *arguments).splitlines():
        if line.startswith(f"{queue}\t"):
            return int(line.split("\t")[1])
    raise OSError(f"{region} says nothing of {queue}")


def wait_for_ready_brokers(api: Cluster, estate: Estate, also: Any = lambda: True) -> None:
    """Waits until the rollout is complete and every broker is ready."""
    end = time.monotonic() + PATIENCE
    while time.monotonic() < end:
        live = api.get(stateful_set_ref(estate))
        assert live is not None
        status, wanted = live["status"], live["spec"]["replicas"]
        if (
            status.get("observedGeneration") == live["metadata"]["generation"]
            and status.get("readyReplicas") == wanted
            and status.get("updatedReplicas") == wanted
            and also()
        ):
            return
        time.sleep(0.5)
    raise AssertionError(f"the brokers were not all ready within {PATIENCE} s")


def _is_ready_successor(pod: dict[str, Any] | None, before: dict[str, Any]) -> bool:
    if pod is None or pod["metadata"]["uid"] == before["metadata"]["uid"]:
        return False
    conditions = pod.get("status", {}).get("conditions", [])
    return any((one["type"], one["status"]) == ("Ready", "True") for one in conditions)


def kill_agent_in_pod(estate: Estate, region: str, pod: str) -> None:
    """Kills the agent beside a broker; its container begins it again."""
    kill = (
        'for p in /proc/[0-9]*; do [ "$(cat $p/comm)" = beam.smp ] && kill -KILL ${p#/proc/}; done'
    )
    namespace = estate.outputs.namespace
    exec_in_pod(
        region_cluster(estate, region), namespace, pod, ["sh", "-c", kill], container="warden"
    )
