"""Keeps a broker away, as a lost zone does: its pod is there, and has no node."""

from __future__ import annotations

import contextlib
from collections.abc import Generator
from typing import Any

from tests.lab.kube import region_cluster
from tests.lab.messaging import Estate
from tests.lab.waiting import poll_until
from warren.clients.objects import ObjectRef
from warren.clients.stack.region import list_broker_pods

REPAIRED = "repaired"
"""A pod that gains this label gets its node all the same."""


def read_pods(estate: Estate, region: str) -> dict[str, dict[str, Any]]:
    pods = list_broker_pods(region_cluster(estate, region), estate.outputs.namespace)
    return {pod["metadata"]["name"]: pod for pod in pods}


def read_running_uids(estate: Estate, region: str) -> dict[str, str]:
    """Returns the UIDs of the brokers' pods that are ready, and not being deleted."""
    return {
        name: pod["metadata"]["uid"]
        for name, pod in read_pods(estate, region).items()
        if "deletionTimestamp" not in pod["metadata"] and _read_condition(pod, "Ready") == "True"
    }


def wait_until_unschedulable(estate: Estate, region: str, name: str) -> None:
    poll_until(
        lambda: _read_condition(read_pods(estate, region).get(name, {}), "PodScheduled") == "False"
    )


def _read_condition(pod: dict[str, Any], kind: str) -> str | None:
    conditions = pod.get("status", {}).get("conditions", ())
    return next((one["status"] for one in conditions if one["type"] == kind), None)


@contextlib.contextmanager
def denying_a_node(estate: Estate, region: str, name: str) -> Generator[None]:
    """Lets no new pod of this broker onto the region's only node, by another pod's anti-affinity."""
    api, pod = region_cluster(estate, region), read_pods(estate, region)[name]
    broker, label = pod["spec"], pod["metadata"]["labels"].get(REPAIRED)
    unchanged = {"operator": "In", "values": [label]} if label else {"operator": "DoesNotExist"}
    selector = {
        "matchLabels": {"statefulset.kubernetes.io/pod-name": name},
        "matchExpressions": [{"key": REPAIRED, **unchanged}],
    }
    term = {
        "labelSelector": selector,
        "namespaces": [estate.outputs.namespace],
        "topologyKey": "kubernetes.io/hostname",
    }
    ref = ObjectRef("v1", "Pod", "kube-system", f"keeps-{name}-away")
    sleeper = {
        "name": "sleep",
        "image": broker["containers"][0]["image"],
        "imagePullPolicy": "Never",
    }
    spec = {
        "nodeName": broker["nodeName"],
        "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}},
        "terminationGracePeriodSeconds": 0,
        "containers": [sleeper | {"command": ["sleep", "infinity"]}],
    }
    api.apply(
        ref, {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": ref.name}, "spec": spec}
    )
    try:
        poll_until(lambda: _read_condition(api.get(ref) or {}, "Ready") == "True")
        yield
    finally:
        api.delete(ref)
    poll_until(lambda: api.get(ref) is None)
    # The scheduler retries at once for a node that returns, but only after five minutes for this.
    if _read_condition(read_pods(estate, region).get(name, {}), "PodScheduled") == "False":
        api.delete(ObjectRef("v1", "Pod", estate.outputs.namespace, name))


@contextlib.contextmanager
def keeping_away(estate: Estate, region: str, name: str) -> Generator[None]:
    """Kills a broker, which comes back only after the block."""
    with denying_a_node(estate, region, name):
        pod = ObjectRef("v1", "Pod", estate.outputs.namespace, name)
        region_cluster(estate, region).request("DELETE", pod.path(), {"gracePeriodSeconds": 1})
        wait_until_unschedulable(estate, region, name)
        yield
    poll_until(lambda: name in read_running_uids(estate, region))
