"""An object's UID, which tells a replaced object from its predecessor of the same name."""

from __future__ import annotations

from pulumi_kubernetes import meta


def read_uid(metadata: meta.v1.outputs.ObjectMeta) -> str:
    """Returns the UID; "" under mocks that give none."""
    return metadata.uid or ""
