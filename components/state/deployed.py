"""Reads the stack's state from the engine that runs the program.

Resource hooks see a single resource, when others have been changed already, and a hook on deletion makes
`pulumi destroy` fail without `--run-program`. So the guards compare the whole state before the first change.
"""

from __future__ import annotations

import functools
import json
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

import pulumi

from warren.components.shared import sdk_internals
from warren.components.shared.context import Context
from warren.components.shared.document_compression import unpacked
from warren.components.shared.engine_protocol import DOCUMENTS, READ_STATE, SKIPS_LOST, UNCHANGED
from warren.components.shared.kubernetes.workload import INSTANCE
from warren.components.state.application_objects import (
    ApplicationObject,
    OtherResources,
    is_kubernetes_object,
    parse_application_objects,
)
from warren.components.state.export import ExportError, export_deployment
from warren.components.state.format_check import check_state_format
from warren.components.state.ownership import is_own_resource, may_be_own
from warren.components.state.placeholders import (
    fill_placeholders,
    has_empty_placeholder,
    has_only_own_data,
    read_placeholder,
)
from warren.components.state.records import ResourceRecord, parse_records
from warren.components.state.resources import (
    BROKERS,
    CLUSTER,
    ESTATE,
    OWNED_DEFINITIONS,
    REGION,
    SECRET,
    STATEFUL_SET,
    TOPOLOGY,
    DeployedResources,
    ResourceKey,
    Urn,
    read_instance,
    read_property,
    read_texts,
)
from warren.components.state.unfinished import Unfinished, guess_unfinished, parse_unfinished

_DEFINITIONS = "definitions.json"
_PROVIDERS = "pulumi:providers:"
_EXPORT_SECONDS = 300
_UNFINISHED_SECONDS = 60
_REASONS_TO_EXPORT = (
    # The function is built into the engine, but no part of its documented interface.
    "unrecognized function name",
    # The engine saves the stack's own resource meanwhile, and a file:// backend is unreadable during a save.
    "failed to load checkpoint",
    # Somebody else's resource has a value that the engine sends only to those who ask for its kind.
    "failed to marshal",
)
MIN_CLI = "3.256.0"
"""The first with `--ignore-protect`, by which a stack with safeguards is destroyed."""


@dataclass(frozen=True)
class DeployedState:
    """warren's part of the stack's state.

    Attributes:
        outputs: the outputs of each resource, by its URN.
        skips_lost: whether the engine leaves lost regions alone by itself, as the embedded one does.
        unchanged: the URNs of the resources that this update is known not to change.
        unfinished: what earlier updates have left undone.
        records: how the providers' resources were registered, by URN; none if the export has failed.
        application_objects: how the Kubernetes objects of others were registered, likewise.
        others: those objects and their charts, with their outputs.
    """

    outputs: Mapping[str, Mapping[str, Any]]
    skips_lost: bool = False
    unchanged: Collection[str] = ()
    unfinished: Unfinished = field(default_factory=Unfinished)
    records: Mapping[str, ResourceRecord] = field(default_factory=dict[str, ResourceRecord])
    application_objects: Sequence[ApplicationObject] = field(default_factory=list)
    others: OtherResources = field(default_factory=OtherResources)

    @functools.cached_property
    def objects(self) -> Mapping[ResourceKey, str]:
        """The URN of each resource, by its short key."""
        return {Urn.parse(urn).short_key: urn for urn in self.outputs}

    @functools.cached_property
    def owners(self) -> Sequence[tuple[str, Mapping[str, Any]]]:
        """The key `owner` of each vhost's and link's document, after its region's instance label."""
        return [
            (read_property(outputs, "metadata", "labels", INSTANCE), document["owner"])
            for urn, outputs in self.outputs.items()
            if Urn.parse(urn).types[-2:] == (OWNED_DEFINITIONS, SECRET)
            and (document := _decode_document(outputs))
        ]

    @functools.cached_property
    def documents(self) -> Sequence[tuple[str, Mapping[str, Any]]]:
        """The definitions of all regions, vhosts and links, each after its region's instance label."""
        return [
            (read_property(outputs, "metadata", "labels", INSTANCE), document)
            for urn, outputs in self.outputs.items()
            if Urn.parse(urn).types[-2:] in ((OWNED_DEFINITIONS, SECRET), (TOPOLOGY, SECRET))
            and (document := _decode_document(outputs))
        ]

    @functools.cached_property
    def instances(self) -> Collection[str | None]:
        """The instance labels of the deployed regions."""
        return {read_instance(outputs) for outputs in self.outputs.values()}

    def find_outputs(self, key: ResourceKey) -> Mapping[str, Any]:
        """Returns the outputs of the resource with a short key; none if the state lacks it."""
        return self.outputs.get(self.objects.get(key, ""), {})

    def find_component(self, type_: str, name: str) -> Mapping[str, Any]:
        """Returns the outputs that a component has registered, whatever its parent."""
        return self._outputs_by_name.get((type_, name), {})

    @functools.cached_property
    def _outputs_by_name(self) -> Mapping[tuple[str, str], Mapping[str, Any]]:
        return {(key.type, key.name): self.outputs[urn] for key, urn in self.objects.items()}

    def find_application_object(self, urn: str) -> ApplicationObject | None:
        return self._application_objects_by_urn.get(urn)

    @functools.cached_property
    def _application_objects_by_urn(self) -> Mapping[str, ApplicationObject]:
        return {item.urn: item for item in self.application_objects}

    def find_inputs(self, key: ResourceKey) -> Mapping[str, Any]:
        """Returns its inputs likewise. The Kubernetes provider has a copy whose secrets can be read."""
        outputs = self.find_outputs(key)
        if read_placeholder(outputs):
            # A placeholder has no such copy and no kind, and its record's inputs are encrypted.
            kind = key.type.rpartition(":")[2]
            if kind.endswith("Patch") and not has_only_own_data(outputs):
                return {"metadata": outputs["metadata"]}
            return {**outputs, "kind": kind.removesuffix("Patch")}
        record = self.records.get(self.objects.get(key, ""))
        return outputs.get("__inputs") or (record.inputs if record else {})

    def find_instance(self, region: str) -> str | None:
        """Returns the instance label of a region, by its name in the state."""
        return read_instance(self.find_outputs(ResourceKey((BROKERS, STATEFUL_SET), region)))

    def has_succeeded(self, job: ResourceKey) -> bool:
        is_settled = self.objects.get(job) not in self.unfinished.unsettled
        return is_settled and bool(read_property(self.find_outputs(job), "status", "succeeded"))

    def read_document(self, secret: ResourceKey) -> Mapping[str, Any]:
        """Returns the definitions in a Secret; none if the state lacks it."""
        return _decode_document(self.find_outputs(secret))

    def read_region_document(self, region: str) -> Mapping[str, Any]:
        return self.read_document(ResourceKey((TOPOLOGY, SECRET), f"{region}-definitions"))

    def select_unchanged(self) -> DeployedState:
        """Returns the part of the state that this update is known not to change."""
        return DeployedState({urn: self.outputs[urn] for urn in self.unchanged})

    def select_below(self, types: Collection[str]) -> DeployedResources:
        """Returns the resources of these types and their descendants, by keys that begin with such a type."""
        selected: dict[ResourceKey, Mapping[str, Any]] = {}
        for urn, outputs in self.outputs.items():
            _, _, qualified, name = urn.split("::", 3)
            chain = qualified.split("$")
            starts = [index for index, type_ in enumerate(chain) if type_ in types]
            # A caller may make one cluster the parent of another.
            innermost = [index for index in starts if chain[index] in (CLUSTER, ESTATE)][-1:]
            start = next(iter(innermost or starts), None)
            if start is not None:
                selected[ResourceKey(tuple(chain[start:]), name)] = outputs
        return selected


def read_state_once() -> DeployedState | None:
    """Returns `read_state` as it was before the program's first component, which all later ones get too.

    Raises:
        RefusedError: this release can't take the state over.
    """
    values = sdk_internals.get_run_values()
    if "state" not in values:
        if sdk_internals.is_run_by_pulumi():
            _warn_of_old_cli()
        if (state := read_state()) is not None:
            check_state_format(state.outputs, (document for _, document in state.documents))
        values["state"] = state
    return values["state"]


def _warn_of_old_cli() -> None:
    """Refuses nothing, since the update may be a failover."""
    try:
        pulumi.require_pulumi_version(f">={MIN_CLI}")
    except Exception:  # the SDK raises this class
        pulumi.log.warn(
            f"warren needs Pulumi's CLI {MIN_CLI} or later, and this one is older; upgrade it"
        )


def keep_deployed_providers(context: Context, opts: pulumi.ResourceOptions | None) -> Context:
    """Returns the context with warren's own providers in the state, whose resources must stay with them."""
    may_have_providers = opts is not None and (opts.providers or opts.provider or opts.parent)
    state = read_state_once() if may_have_providers else None
    keys = state.select_below({ESTATE}) if state else {}
    own = {
        (key.type.removeprefix(_PROVIDERS), key.name)
        for key in keys
        if key.type.startswith(_PROVIDERS)
    }
    return replace(context, deployed_providers=frozenset(own))


def read_state() -> DeployedState | None:
    """Returns the state as it was before this run; None in offline plans and under mocks, which have none."""
    if not sdk_internals.has_engine():
        return None
    stack = f"{pulumi.get_organization()}/{pulumi.get_project()}/{pulumi.get_stack()}"
    if not sdk_internals.is_run_by_pulumi():
        return _ask_engine(stack)
    try:
        # First, since the engine saves the state, and drops pending operations, once the SDK's loop runs.
        deployment = export_deployment(stack, _UNFINISHED_SECONDS, with_secrets=False)
        failure = ""
    except ExportError as error:
        deployment = {}
        failure = str(error) or "it gave no reason"
    # The engine tells only outputs, and this export has the secrets among the inputs encrypted.
    state = None if fill_placeholders(deployment) else _ask_engine(stack)
    if state is None or (failure and has_empty_placeholder(state.outputs, state.others)):
        state = export_state(stack)
    if failure:
        return replace(state, unfinished=guess_unfinished(state.outputs, failure))
    unfinished = parse_unfinished(deployment, state.outputs)
    resources = {} if unfinished.failure else _index_resources(deployment)
    return replace(
        state,
        unfinished=unfinished,
        records=parse_records(resources),
        application_objects=parse_application_objects(resources, state.outputs),
    )


def _ask_engine(stack: str) -> DeployedState | None:
    try:
        answer = sdk_internals.wait_for(
            sdk_internals.invoke_engine(READ_STATE, {"stackName": stack})
        )
    except sdk_internals.InvokeError as error:
        if not any(reason in str(error) for reason in _REASONS_TO_EXPORT):
            raise
        return None
    if DOCUMENTS in answer:
        documents = _select_own(_decode_resources(answer[DOCUMENTS], may_be_own))
        sdk_internals.get_run_values()[DOCUMENTS] = DeployedState(documents)
    if "outputs" not in answer:
        return None
    resources = _decode_resources(answer["outputs"], may_be_own)
    outputs = _select_own(resources)
    others = _select_others(answer["outputs"].struct_value.fields, outputs)
    # Pulumi's own engine names no provider, so there the export has them.
    objects = {
        urn: sdk_internals.decode_marked_value(others[urn])
        for urn in (() if sdk_internals.is_run_by_pulumi() else others)
    }
    unchanged = sdk_internals.decode_value(answer[UNCHANGED]) if UNCHANGED in answer else ()
    return DeployedState(
        outputs,
        SKIPS_LOST in answer,
        tuple(outputs.keys() & {*unchanged}),
        records=parse_records(resources),
        application_objects=parse_application_objects(objects, outputs),
        others=OtherResources(
            {urn: functools.partial(sdk_internals.decode_value, others[urn]) for urn in others}
        ),
    )


def _decode_resources(
    resources: Any, is_wanted: Callable[[Urn], bool]
) -> dict[str, Mapping[str, Any]]:
    return {
        urn: sdk_internals.decode_value(item)
        for urn, item in sorted(resources.struct_value.fields.items())
        if is_wanted(Urn.parse(urn))
    }


def _select_own(resources: Mapping[str, Mapping[str, Any]]) -> dict[str, Mapping[str, Any]]:
    return {
        urn: item.get("outputs") or {}
        for urn, item in resources.items()
        if is_own_resource(Urn.parse(urn), item.get("outputs"), resources)
    }


def _select_others(resources: Mapping[str, Any], own: Collection[str]) -> dict[str, Any]:
    return {
        urn: resources[urn]
        for urn in sorted(resources)
        if urn not in own and is_kubernetes_object(Urn.parse(urn))
    }


def export_state(stack: str) -> DeployedState:
    """Returns the state as `pulumi stack export` prints it.

    Raises:
        RunError: that command failed, or did not end in time.
    """
    pulumi.log.info(f"Reading the state by `pulumi stack export`, for at most {_EXPORT_SECONDS} s")
    try:
        deployment = export_deployment(stack, _EXPORT_SECONDS, with_secrets=True)
    except ExportError as error:
        raise pulumi.RunError(
            f"Cannot check what this update deletes: {error}. Make sure that `pulumi stack export` works in "
            "this directory. Nothing was changed."
        ) from None
    fill_placeholders(deployment)
    resources = _index_resources(deployment)
    own = _select_own(resources)
    others = {urn: item.copy for urn, item in _select_others(resources, own).items()}
    return DeployedState(own, others=OtherResources(others))


def _index_resources(deployment: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    resources: list[dict[str, Any]] = deployment.get("resources") or []
    return {item["urn"]: item for item in resources if not item.get("delete")}


def read_deployed_definitions(deployed: DeployedResources) -> Iterator[Mapping[str, Any]]:
    """Yields the definitions document that each region was given last."""
    for outputs in deployed.values():
        is_regions = read_property(outputs, "metadata", "name") == "rabbitmq-definitions"
        if is_regions and (document := _decode_document(outputs)):
            yield document


def read_document_text(secret: Mapping[str, Any]) -> str:
    """Returns the definitions (JSON) in a Secret's outputs; "" if it has none."""
    return unpacked(read_texts(secret).get(_DEFINITIONS) or "")


def _decode_document(secret: Mapping[str, Any]) -> Mapping[str, Any]:
    return json.loads(read_document_text(secret) or "{}")


def get_known_state() -> DeployedState:
    """Returns the state if it has been read, or the part of it that a plan without guards is told."""
    values = sdk_internals.get_run_values()
    return values.get("state") or values.get(DOCUMENTS) or DeployedState({})


def read_broker_part(type_: str, name: str) -> Mapping[str, Any]:
    """Returns the deployed outputs of a child of a region's `Broker`; none if the state lacks it."""
    return get_known_state().find_outputs(ResourceKey((BROKERS, type_), name))


def read_region_documents(instances: Collection[str]) -> list[Mapping[str, Any]]:
    """Returns the documents that regions were given last, by the values of their instance labels."""
    own = {
        key: outputs
        for key, outputs in get_known_state().select_below({REGION, CLUSTER}).items()
        if read_property(outputs, "metadata", "labels", INSTANCE) in instances
    }
    return list(read_deployed_definitions(own))


def read_deployed_revisions(instances: Collection[str]) -> list[Mapping[str, Any]]:
    """Returns the key `revision` of those documents."""
    return [
        document["revision"]
        for document in read_region_documents(instances)
        if "revision" in document
    ]
