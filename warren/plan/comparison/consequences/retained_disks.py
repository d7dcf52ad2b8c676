"""The disks that a removed region leaves in its cloud, which no resource of the stack stands for."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.components.settings.models.clouds import registry
from warren.plan.comparison.consequences.model import Consequence

Resource = Mapping[str, Any]


def describe_retained_disks(
    before: Sequence[Resource], after: Sequence[Resource]
) -> Iterator[Consequence]:
    """Names the claims whose disks stay when their storage class and their StatefulSet are removed."""
    remaining = {item["urn"] for item in after}
    removed = [item for item in before if item["urn"] not in remaining]
    for item in removed:
        inputs = item["inputs"]
        if not registry.has_lasting_disks(inputs):
            continue
        claims = [
            claim
            for other in removed
            if other["type"].endswith(":StatefulSet") and other["provider"] == item["provider"]
            for claim in _list_claims(other["inputs"], inputs["metadata"]["name"])
        ]
        if claims:
            yield Consequence(
                f"{item['name']} leaves the disks of {', '.join(claims)} in its cloud (reclaim policy "
                "Retain). They are billed until you delete them, and can't be read once the region's key "
                "is deleted. Note their IDs first: docs/clouds.md#disks-of-a-removed-region."
            )


def _list_claims(stateful_set: Mapping[str, Any], storage_class: str) -> Iterator[str]:
    name, spec = stateful_set["metadata"]["name"], stateful_set["spec"]
    count = int(spec.get("replicas") or 0)
    for template in spec.get("volumeClaimTemplates") or ():
        if template["spec"].get("storageClassName") == storage_class:
            size = template["spec"]["resources"]["requests"]["storage"]
            prefix = f"{template['metadata']['name']}-{name}"
            # An autoscaled StatefulSet has no fixed number.
            for ordinal in range(count) or ["*"]:
                yield f"{prefix}-{ordinal} ({size})"
