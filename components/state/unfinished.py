"""What failed, interrupted and killed updates have left undone. Only an export of the state tells that."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from warren.components.state.resources import JOB, ResourceKey, Urn, read_property


@dataclass(frozen=True)
class Unfinished:
    """The unfinished operations of a stack.

    Attributes:
        unsettled: the URNs for which Pulumi would call their provider, whatever the program says.
        deleted: those of them whose object was deleted, and not yet replaced.
        creations: the inputs of each creation whose outcome is unknown. Pulumi keeps these until a refresh
            clears them, also after a later creation has succeeded.
        deletions: the URNs that have a replaced object which is not deleted yet.
        failure: why the export could not be read. Then only failed Jobs are known.
    """

    unsettled: Collection[str] = frozenset()
    deleted: Collection[str] = frozenset()
    creations: Mapping[ResourceKey, Sequence[Mapping[str, Any]]] = field(default_factory=dict)
    deletions: Collection[str] = frozenset()
    failure: str = ""


def parse_unfinished(
    deployment: Mapping[str, Any], outputs: Mapping[str, Mapping[str, Any]]
) -> Unfinished:
    """Reads an export. `outputs` are from the engine, by URN, and show whether it is of the same stack."""
    exported: Sequence[Mapping[str, Any]] = deployment.get("resources") or ()
    uids = {read_property(values, "metadata", "uid") for values in outputs.values()} - {None}
    if uids and uids.isdisjoint(
        read_property(resource, "outputs", "metadata", "uid") for resource in exported
    ):
        return guess_unfinished(outputs, "it has found a stack of the same name in another backend")
    present = [resource for resource in exported if not resource.get("delete")]
    deleted = {resource["urn"] for resource in present if resource.get("pendingReplacement")}
    unsettled = deleted | {
        resource["urn"]
        for resource in present
        if resource.get("initErrors") or resource.get("taint")
    }
    creations: dict[ResourceKey, list[Mapping[str, Any]]] = {}
    for operation in deployment.get("pending_operations") or ():
        resource = operation["resource"]
        if operation["type"] == "creating":
            creations.setdefault(Urn.parse(resource["urn"]).short_key, []).append(
                resource.get("inputs") or {}
            )
        elif operation["type"] != "reading":
            unsettled.add(resource["urn"])
    deletions = {
        resource["urn"]
        for resource in exported
        if resource.get("delete") and not resource.get("external")
    }
    return Unfinished(unsettled, deleted, creations, deletions)


def guess_unfinished(outputs: Mapping[str, Mapping[str, Any]], failure: str) -> Unfinished:
    """Returns what the resources' outputs alone tell."""
    jobs = (urn for urn in outputs if Urn.parse(urn).types[-1] == JOB)
    failed = {urn for urn in jobs if not read_property(outputs[urn], "status", "succeeded")}
    return Unfinished(failed, failure=failure)
