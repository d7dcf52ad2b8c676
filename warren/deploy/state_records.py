"""Finds the clusters of a program in its state: their records, and the way to each by its provider."""

from __future__ import annotations

import base64
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from warren.clients.kubernetes import Cluster
from warren.clients.stack.records import Record, has_context, parse_record, read_records
from warren.components.shared.engine_protocol import LOST_CONTEXT
from warren.components.shared.stack_outputs import OUTPUTS_KEY, OUTPUTS_SECRET, OutputsError
from warren.errors import WarrenError
from warren.plan.state import StateEntry
from warren.values import mapping_at, reveal_secrets, value_at


def list_state_records(entries: Sequence[StateEntry]) -> list[Record]:
    """Returns the records among a state's resources.

    Raises:
        WarrenError: one has another format.
    """
    providers = {entry.urn: entry for entry in entries}
    records: list[Record] = []
    for entry in entries:
        inputs = reveal_secrets(entry.inputs) if entry.type == "kubernetes:core/v1:Secret" else {}
        if value_at(inputs, "metadata", "name") != OUTPUTS_SECRET:
            continue
        # Pulumi's Kubernetes provider may store `stringData` as `data`.
        stored = base64.b64decode(value_at(inputs, "data", OUTPUTS_KEY) or "").decode()
        if not (encoded := value_at(inputs, "stringData", OUTPUTS_KEY) or stored):
            continue
        try:
            record = parse_record(mapping_at(inputs, "metadata"), encoded)
        except OutputsError as error:
            raise WarrenError(
                f"{entry.name} in the state is from another version of warren ({error}).",
                error.remedy or "Use the version that deployed it.",
            ) from None
        records.append(_locate_by_provider(replace(record, provider=entry.provider), providers))
    return records


def _locate_by_provider(record: Record, providers: Mapping[str, StateEntry]) -> Record:
    provider = providers.get(record.provider)
    if provider and provider.inputs.get("context") == LOST_CONTEXT:
        # A stand-in leads nowhere, and depends on the caller's provider.
        needed = (providers[urn] for urn in provider.dependencies if urn in providers)
        provider = next((one for one in needed if one.type == provider.type), None)
    inputs = reveal_secrets(provider.inputs) if provider else {}
    context, kubeconfig = inputs.get("context") or "", inputs.get("kubeconfig") or None
    if not _lacks_context(record) or not (context or kubeconfig):
        return record
    return record.locate(context, kubeconfig)


def _lacks_context(record: Record) -> bool:
    return bool(record.region) and not has_context(record.outputs.regions[record.region])


def locate_in_current_context(record: Record, kubeconfig: str | None, directory: Path) -> Record:
    """Looks for a cluster whose provider names no context where that provider would: in the current one."""
    if _lacks_context(record):
        with suppress(WarrenError):
            cluster = Cluster(kubeconfig, "", directory)
            for found in read_records(cluster, record.outputs.namespace):
                if found.region == record.region and found.cluster_names & record.cluster_names:
                    return record.locate(cluster.context, kubeconfig)
    return record


def list_generated_passwords(entries: Sequence[StateEntry]) -> list[str]:
    """Returns the passwords that a program has generated, for any purpose."""
    return [
        str(reveal_secrets(entry.outputs).get("result"))
        for entry in entries
        if entry.type == "random:index/randomPassword:RandomPassword"
    ]
