"""Decides whether the deployed definitions will do for a failover."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from warren.components.hold.outage import Outage
from warren.components.settings.models.dr import Dr
from warren.components.shared.context import Context
from warren.components.shared.erlang_archive import compute_digest
from warren.components.shared.names.external import OWN_PARAMETERS_KEY
from warren.components.state.deployed import DeployedState, read_document_text
from warren.components.state.ownership import STAND_IN
from warren.components.state.receipts import read_applied_digest, read_receipt
from warren.components.state.resources import (
    JOB,
    OWNED_DEFINITIONS,
    SECRET,
    TOPOLOGY,
    ResourceKey,
    read_instance,
    read_property,
)


def choose_definitions(
    outage: Outage, state: DeployedState, context: Context, dr: Dr, *, awaits_owners: bool
) -> None:
    """Lets a failover apply the program's definitions if a survivor needs them.

    That is so if the new primary has missed a change that another region has, if a survivor has not taken
    the definitions of the last update, and if links from external clusters move only by an update.

    Args:
        awaits_owners: whether the new primary has missed a change of a vhost or a link.
    """
    documents = {
        name: state.read_region_document(context.resource_name(name)) for name in dr.candidates
    }
    serials = {
        name: read_property(document, "revision", "serial") or 0
        for name, document in documents.items()
    }
    lost = {state.find_instance(name) for name in outage.lost}
    unfinished = set(_list_unfinished_instances(state)) - lost
    is_outdated = (
        serials[dr.primary] < max(serials.values())
        or awaits_owners
        or context.cluster_name(dr.primary) in unfinished
    )
    moves_links = any(
        item["name"] == OWN_PARAMETERS_KEY and item["value"]["primary"] not in ("", dr.primary)
        for item in documents[dr.primary].get("global_parameters", ())
    )
    if is_outdated:
        outage.outdated.add(context.resource_name(dr.primary))
    outage.applies_definitions |= is_outdated or moves_links or bool(unfinished)


def _list_unfinished_instances(state: DeployedState) -> Iterator[str | None]:
    """Yields the regions with a document whose Job has failed or has not run."""
    for key, urn in state.objects.items():
        outputs = state.outputs[urn]
        if key.types == (OWNED_DEFINITIONS, SECRET):
            text = read_document_text(outputs)
            is_applied = bool(text) and read_applied_digest(state, key.name) == compute_digest(text)
        elif key.types == (TOPOLOGY, SECRET) and key.name.endswith("-definitions"):
            is_applied = _has_applied_region(state, key.name.removesuffix("-definitions"), outputs)
        else:
            continue
        if not is_applied:
            yield read_instance(outputs) or _find_instance_by_provider(state, urn)


def _find_instance_by_provider(state: DeployedState, urn: str) -> str | None:
    """Returns the region of a placeholder without a label, by the name of its provider.

    The state has such placeholders for a region that has been lost since 0.10.0.
    """
    record = state.records.get(urn)
    return state.find_instance(record.provider.removesuffix(STAND_IN)) if record else None


def _has_applied_region(state: DeployedState, region: str, secret: Mapping[str, Any]) -> bool:
    # A refused epoch may have ended the last try just after it had deleted a Job that had succeeded.
    if job := state.find_outputs(ResourceKey((TOPOLOGY, JOB), f"{region}-topology")):
        return bool(read_property(job, "status", "succeeded"))
    return read_receipt(state, TOPOLOGY, region) in (
        None,
        compute_digest(read_document_text(secret)),
    )
