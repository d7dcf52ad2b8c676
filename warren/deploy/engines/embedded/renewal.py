"""Renews certificates from the embedded engine's state, without the program."""

from __future__ import annotations

from dataclasses import replace

from warren.deploy.engines.embedded import certificates
from warren.deploy.engines.embedded.apply import ApplyHandler
from warren.deploy.engines.embedded.clusters import Clusters
from warren.plan.lost import LostRegions
from warren.plan.model import Plan
from warren.plan.renewal import plan_renewal, read_pem, replace_certificates
from warren.plan.sdk.monitor import Registration
from warren.plan.state import StackState, StateEntry
from warren.project.progress import Progress
from warren.project.stopping import Stop


def renew_certificates(
    state: StackState, provider: str, clusters: Clusters, progress: Progress, stop: Stop
) -> None:
    """Carries out the renewal in one provider's cluster."""
    renewal = plan_renewal(list(state.entries.values()), provider)
    handler = ApplyHandler(clusters, state, progress, stop, LostRegions(), Plan("", [], {}))
    handler.register(_build_registration(state.entries[provider]))
    for entry in renewal.due:
        identity, outputs = certificates.create_resource(entry.type, entry.inputs)
        state.put(replace(entry, id=identity, outputs=outputs))
        handler.record_operation("replace", entry)
    pems = [read_pem(state.entries[entry.urn].outputs) for entry in renewal.certificates]
    for entry in renewal.secrets:
        inputs = replace_certificates(entry.inputs, pems)
        handler.register(_build_registration(replace(entry, inputs=inputs)))
    state.save_outputs_or_delete_files(state.outputs)


def _build_registration(entry: StateEntry) -> Registration:
    return Registration(
        urn=entry.urn,
        type=entry.type,
        name=entry.name,
        parent=entry.parent,
        custom=entry.custom,
        inputs=entry.inputs,
        provider=entry.provider,
        dependencies=entry.dependencies,
        protect=entry.protect,
        retain_on_delete=entry.retain_on_delete,
        delete_before_replace=False,
        ignore_changes=(),
        secret_outputs=(),
    )
