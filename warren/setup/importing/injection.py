"""Leaves out the labels and annotations by which admission webhooks add containers to a pod.

`broker.pods` applies to every pod of a region. A sidecar can keep a Job from ending, and the namespace's
network policies keep it from its control plane.
"""

from __future__ import annotations

import re

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes

_MESH = re.compile(
    r"(.+\.)?(istio\.io|linkerd\.io|kuma\.io|openservicemesh\.io|appmesh\.k8s\.aws|consul\.hashicorp\.com)/.+"
)
_AGENT = re.compile(
    r"(vault\.hashicorp\.com|vault\.security\.banzaicloud\.io|dapr\.io"
    r"|(sidecar|instrumentation)\.opentelemetry\.io)/.+"
)
_APP_ARMOR = "container.apparmor.security.beta.kubernetes.io/"

_SWITCH = re.compile(r"inject(ion)?$|/dataplane-mode$", re.IGNORECASE)
_OFF = ("false", "disabled", "none")

_NO_EVICTION = (
    ("karpenter.sh/do-not-disrupt", "true"),
    ("cluster-autoscaler.kubernetes.io/safe-to-evict", "false"),
)


def drop_injections(entries: JsonObject, key: str, path: str, notes: Notes) -> JsonObject:
    """Returns the entries that work on all of warren's pods, and notes the others.

    Args:
        key: annotations or labels.
        path: the entries' path in the imported file.
    """
    remaining: JsonObject = {}
    for name, value in entries.items():
        if reason := _find_obstacle(name, str(value).lower()):
            notes.add_omission(f"{path}: {name}", reason)
            continue
        remaining[name] = value
        if (name, value) in _NO_EVICTION:
            notes.add_change(
                ("broker", "pods", key, name),
                "is on every pod of the stack, so your autoscaler does not drain their nodes; without it, "
                "the brokers' disruption budget lets one broker go at a time",
            )
    return remaining


def _find_obstacle(name: str, value: str) -> str | None:
    if _SWITCH.search(name) and value in _OFF:
        return None
    if _MESH.fullmatch(name):
        return "brokers and warren's Jobs run outside the mesh: docs/rabbitmq.md#service-mesh"
    if _AGENT.fullmatch(name):
        return (
            "it would add an agent to every pod of the stack, whose network policies keep the agent from "
            "its server"
        )
    if name.startswith(_APP_ARMOR):
        return "Kubernetes would refuse the stack's pods that have no container of this name"
    return None
