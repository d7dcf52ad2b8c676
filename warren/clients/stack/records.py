"""The record that each cluster keeps in its namespace, and the stacks that several records make up."""

from __future__ import annotations

import base64
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from urllib.parse import quote

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.reasons import NoAccessError, UnansweredError
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import (
    OUTPUTS_COMPONENT,
    OUTPUTS_KEY,
    OutputsError,
    RegionOutputs,
    StackOutputs,
    decode_outputs_copy,
)
from warren.errors import WarrenError
from warren.values import value_at

DEFAULT_NAMESPACE = "rabbitmq"

_SELECTOR = f"app.kubernetes.io/name=rabbitmq,app.kubernetes.io/component={OUTPUTS_COMPONENT}"
_NO_CONTEXT = "(the provider of "
"""Begins the context of a region that has only a provider (`name_missing_context`)."""


@dataclass(frozen=True)
class Access:
    """The options that say how regions are reached.

    Attributes:
        break_glass: the context of any one region.
        kubeconfig: the kubeconfig with the contexts; None for the user's.
        contexts: the Kubernetes contexts, by region.
        namespace: the brokers' namespace; None for any.
    """

    break_glass: str | None = None
    kubeconfig: str | None = None
    contexts: Mapping[str, str] = field(default_factory=dict[str, str])
    namespace: str | None = None


@dataclass(frozen=True)
class Record:
    """What one cluster knows of its stack.

    Attributes:
        region: the cluster's own region; "" if the record does not tell.
        provider: the URN of its Kubernetes provider, if the record is from a state.
    """

    region: str
    outputs: StackOutputs[str]
    provider: str = ""

    @property
    def cluster_names(self) -> set[str]:
        """The names of all its regions' clusters, which no other stack has."""
        return {region.cluster_name for region in self.outputs.regions.values()}

    def locate(self, context: str, kubeconfig: str | None) -> Record:
        """Returns the record with the way to its own region."""
        regions = {
            name: replace(region, context=context, kubeconfig=kubeconfig)
            if name == self.region
            else region
            for name, region in self.outputs.regions.items()
        }
        return replace(self, outputs=replace(self.outputs, regions=regions))


def has_context(region: RegionOutputs[str]) -> bool:
    """Returns whether the outputs say how a region is reached."""
    return not region.context.startswith(_NO_CONTEXT)


def parse_record(metadata: JsonMapping, encoded: str) -> Record:
    """Reads a record from its Secret's metadata and entry.

    Raises:
        OutputsError: it has another format.
    """
    outputs = decode_outputs_copy(encoded)
    instance = value_at(metadata, "labels", "app.kubernetes.io/instance")
    own = (name for name, region in outputs.regions.items() if region.cluster_name == instance)
    return Record(next(own, ""), outputs)


def read_records(cluster: Cluster, namespace: str | None) -> list[Record]:
    """Reads the records in a namespace, or in all.

    Raises:
        WarrenError: the cluster does not answer or denies access, or a record has another format.
    """
    try:
        secrets = _list_secrets(cluster, namespace)
    except ApiError as error:
        where = f"in namespace {namespace}" if namespace else "in all namespaces"
        hint = "" if namespace else "Name the brokers' namespace with --namespace. Or: "
        failure = NoAccessError if error.status in (401, 403) else WarrenError
        raise failure(
            f"Cannot list Secrets {where} with context '{cluster.context}': {error}.",
            f"{hint}Log in again, or use a context that has this permission.",
            2,
        ) from None
    except UnansweredError as error:
        raise WarrenError(f"{error.summary}.", error.reason.remedy) from None
    try:
        return [
            parse_record(item["metadata"], base64.b64decode(item["data"][OUTPUTS_KEY]).decode())
            for item in secrets
        ]
    except OutputsError as error:
        raise WarrenError(
            f"The stack in context '{cluster.context}' is from another version of warren ({error}).",
            error.remedy or "Use the version that deployed it.",
        ) from None
    except KeyError, ValueError:
        raise WarrenError(
            f"The stack in context '{cluster.context}' is from another version of warren.",
            "Use the version that deployed it.",
        ) from None


def _list_secrets(cluster: Cluster, namespace: str | None) -> list[JsonMapping]:
    scope = f"/namespaces/{quote(namespace, safe='')}" if namespace else ""
    path = f"/api/v1{scope}/secrets?labelSelector={quote(_SELECTOR, safe='')}"
    try:
        return cluster.request("GET", path).get("items") or []
    except ApiError as error:
        # Rights in the brokers' namespace alone are usual.
        if namespace or error.status != 403:
            raise
        try:
            found = _list_secrets(cluster, DEFAULT_NAMESPACE)
        except ApiError:
            raise error from None
        if not found:
            raise
        return found


def group_records(records: Sequence[Record]) -> list[list[Record]]:
    """Groups the records that share a cluster, and keeps their order within a group."""
    groups: list[list[Record]] = []
    for record in records:
        related = [
            group
            for group in groups
            if any(record.cluster_names & other.cluster_names for other in group)
        ]
        joined = [*(other for group in related for other in group), record]
        groups = [*(group for group in groups if group not in related), joined]
    return groups


def merge_records(group: Sequence[Record]) -> StackOutputs[str]:
    """Returns one stack's outputs: the roles of its newest record, and each region as it describes itself.

    Records differ where each region has a stack of its own, and where an update has skipped a lost region.
    """
    newest = max(
        group,
        key=lambda record: (
            record.outputs.epoch,
            len(record.outputs.regions),
            record.region == record.outputs.primary,
        ),
    ).outputs
    regions = dict(newest.regions)
    for name, region in newest.regions.items():
        own = [record.outputs.regions[name] for record in group if record.region == name]
        if own:
            way = next(filter(has_context, [*own, region]), region)
            regions[name] = replace(
                own[0], role=region.role, context=way.context, kubeconfig=way.kubeconfig
            )
    return replace(newest, regions=regions)


def assign_contexts(outputs: StackOutputs[str], access: Access) -> StackOutputs[str]:
    """Returns the outputs with the contexts of `--context`. A region without any gets that of its name."""
    regions = {
        name: region
        if has_context(region) and name not in access.contexts
        else replace(region, context=access.contexts.get(name, name), kubeconfig=access.kubeconfig)
        for name, region in outputs.regions.items()
    }
    return replace(outputs, regions=regions)
