"""Names the Helm release that removes an owner's objects.

A release that goes with its cluster is not uninstalled, so an existing namespace keeps Helm's record, and
Helm refuses that name from then on. So a release in such a namespace is also named after its brokers.
"""

from __future__ import annotations

import hashlib
import re

import pulumi

from warren.components.rabbitmq.cluster_reference import ClusterHandle
from warren.components.shared.inputs import drop_dependencies
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import RELEASE, read_property


def choose_release_name(usual: str, cluster: ClusterHandle) -> pulumi.Input[str]:
    """Returns the name. A deployed release keeps its own, since a replacement would remove the objects.

    Args:
        usual: the name of the owner's other objects.
    """
    state = get_known_state()
    # Helm allows 53 characters, and an adoption adds some.
    start = f"{usual[:28].rstrip('-')}-{_hash_text(f'{usual} {cluster.name}')}-"
    deployed = [
        outputs.get("name") or read_property(outputs, "metadata", "name") or ""
        for urn, outputs in state.outputs.items()
        if f"{RELEASE}::" in urn
    ]
    for name in deployed:
        if name.startswith(start):
            return re.sub(r"-r\d+$", "", name)
    if cluster.guest_uid is None or any(name.startswith(usual) for name in deployed):
        return usual
    return drop_dependencies(cluster.guest_uid.apply(lambda uid: f"{start}{_hash_text(uid)}"))


def _hash_text(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:8]
