"""What a Job has done, kept as an output of its component.

Cleaners delete finished Jobs, and a refresh then takes them out of the state. A component's outputs stay.
"""

from __future__ import annotations

from typing import Any, cast

import pulumi
from pulumi_kubernetes import batch, core

from warren.components.shared.erlang_archive import compute_digest
from warren.components.shared.inputs import replace_unknown
from warren.components.state.deployed import DeployedState, read_document_text
from warren.components.state.placeholders import is_postponed, read_placeholder
from warren.components.state.resources import (
    DIGEST_ANNOTATION,
    JOB,
    OWNED_DEFINITIONS,
    SECRET,
    ResourceKey,
    read_instance,
    read_property,
)

RECEIPT = "applied"
"""The name of the output."""


def build_receipt(
    job: batch.v1.Job, done: pulumi.Input[str | None], earlier: pulumi.Input[str]
) -> pulumi.Output[str]:
    """Returns `done` once the Job has succeeded; `earlier` if it fails, is left out, or `done` is None.

    In a preview, the receipt of a Job that has yet to succeed is unknown. Pulumi fails an update whose
    outputs differ from those of its saved plan.
    """
    is_preview = pulumi.runtime.is_dry_run()

    def choose(values: list[Any]) -> str:
        status, new, old = values
        if read_property(status, "succeeded"):
            return new or old
        return cast("str", pulumi.UNKNOWN) if is_preview else old

    receipt = pulumi.Output.all(job.status, done, earlier).apply(choose)
    return receipt if is_preview else replace_unknown(receipt, earlier)


def void_receipt_if_postponed(receipt: str, document: core.v1.Secret) -> pulumi.Output[str]:
    """Returns "" if this update leaves a placeholder for the document, since its cluster is given up.

    The refill can't be relied on for that: Pulumi writes no outputs of a component whose Job fails.
    """
    voided = document.metadata.apply(lambda it: "" if is_postponed({"metadata": it}) else receipt)
    return pulumi.Output.unsecret(replace_unknown(voided, receipt))


def read_receipt(state: DeployedState, type_: str, name: str) -> str | None:
    """Returns a component's receipt; None if no update has completed the component yet."""
    return state.find_component(type_, name).get(RECEIPT)


def read_pod_annotation(spec: object, key: str) -> str | None:
    return read_property(spec, "template", "metadata", "annotations", key)


def read_applied_digest(state: DeployedState, owner: str) -> str:
    """Returns the digest of the document that a vhost's or link's Job has applied last; "" if of none."""
    secret = state.find_outputs(ResourceKey((OWNED_DEFINITIONS, SECRET), owner))
    if is_postponed(secret):
        # A receipt would be that of a cluster that was given up.
        return ""
    place = (read_instance(secret), read_property(secret, "metadata", "name"))
    for key, urn in state.objects.items():
        if key.types == (OWNED_DEFINITIONS, JOB):
            job = state.outputs[urn]
            volume = read_property(job, "spec", "template", "spec", "volumes", 0)
            # The placeholder of a Job has no volume, and so is no match for a Secret that the state lacks.
            mounted = read_property(volume, "secret", "secretName")
            if mounted and (read_instance(job), mounted) == place:
                digest = read_pod_annotation(job["spec"], DIGEST_ANNOTATION)
                return (state.has_succeeded(key) and digest) or ""
    if (receipt := read_receipt(state, OWNED_DEFINITIONS, owner)) is not None:
        return receipt
    # This patch is made after the Job.
    patch = ResourceKey((OWNED_DEFINITIONS, "kubernetes:core/v1:ConfigMapPatch"), owner)
    has_run = patch in state.objects and read_placeholder(state.find_outputs(patch)) is None
    return compute_digest(read_document_text(secret)) if has_run else ""
