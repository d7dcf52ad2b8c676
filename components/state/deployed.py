"""Reads the stack's state from the engine that runs the program.

Resource hooks see a single resource, when others have been changed already, and a hook on deletion makes
`pulumi destroy` fail without `--run-program`. So the guards compare the whole state before the first change.
"""

from __future__ import annotations

import base64
import json
import subprocess
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any, cast
from weakref import WeakKeyDictionary

import pulumi
from pulumi.runtime.proto.resource_pb2_grpc import ResourceMonitorStub
from pulumi.runtime.settings import get_monitor

from warren.components.shared.context import Context
from warren.components.shared.document_compression import unpacked
from warren.components.shared.engine_protocol import DOCUMENTS, READ_STATE, SKIPS_LOST, UNCHANGED
from warren.components.shared.kubernetes.workload import INSTANCE
from warren.components.state.resources import (
    ESTATE,
    REGION,
    DeployedResources,
    ResourceKey,
    read_property,
)

_DEFINITIONS = "definitions.json"
_PROVIDERS = "pulumi:providers:"
_CLOUDS = {f"warren:clouds:{name}Cloud" for name in ("Aws", "Azure", "Gcp")}
"""The components that had providers of their own in releases up to 0.5.0, if not below an estate."""
_EXPORT_SECONDS = 300
_REASONS_TO_EXPORT = (
    # The function is built into the engine, but no part of its documented interface.
    "unrecognized function name",
    # The engine saves the stack's own resource meanwhile, and a file:// backend is unreadable during a save.
    "failed to load checkpoint",
)
_SIGNATURE_KEY = "4dabf18193072939515e22adb298388d"
"""The key by which Pulumi marks a special value, such as a secret (`SigKey` of its Go SDK)."""


@dataclass(frozen=True)
class DeployedState:
    """The stack's state.

    Attributes:
        outputs: the outputs of each resource, by its URN.
        skips_lost: whether the engine leaves lost regions alone by itself, as the embedded one does.
        unchanged: the URNs of the resources that this update is known not to change.
    """

    outputs: Mapping[str, Mapping[str, Any]]
    skips_lost: bool = False
    unchanged: Collection[str] = ()

    def select_unchanged(self) -> DeployedState:
        """Returns the part of the state that this update is known not to change."""
        return DeployedState({urn: self.outputs[urn] for urn in self.unchanged})

    def select_below(self, types: Collection[str]) -> DeployedResources:
        """Returns the resources of these types and their descendants, by keys that begin with such a type."""
        selected: dict[ResourceKey, Mapping[str, Any]] = {}
        for urn, outputs in self.outputs.items():
            _, _, qualified, name = urn.split("::", 3)
            chain = qualified.split("$")
            start = next((index for index, one in enumerate(chain) if one in types), None)
            if start is not None:
                selected[ResourceKey(tuple(chain[start:]), name)] = outputs
        return selected


_states: WeakKeyDictionary[object, DeployedState | None] = WeakKeyDictionary()
"""By the connection to the engine, of which each run of a program has its own."""

_documents: WeakKeyDictionary[object, DeployedState] = WeakKeyDictionary()
"""Likewise, the part of the state that a plan without guards is told."""


def read_state_once() -> DeployedState | None:
    """Returns `read_state` as it was before the program's first component, which all later ones get too."""
    monitor = get_monitor()
    if monitor is None:
        return None
    if monitor not in _states:
        _states[monitor] = read_state()
    return _states[monitor]


def keep_deployed_providers(context: Context, opts: pulumi.ResourceOptions | None) -> Context:
    """Returns the context for a program of a release that ignored the caller's providers."""
    may_have_providers = opts is not None and (opts.providers or opts.provider or opts.parent)
    state = read_state_once() if may_have_providers else None
    keys = state.select_below({ESTATE, *_CLOUDS}) if state else {}
    own = {
        (key.type.removeprefix(_PROVIDERS), key.name)
        for key in keys
        if key.type.startswith(_PROVIDERS)
    }
    return replace(context, deployed_providers=frozenset(own))


def is_run_by_pulumi() -> bool:
    # Only Pulumi's engine is reached by gRPC; mocks and warren's own monitor run in this process.
    return isinstance(get_monitor(), ResourceMonitorStub)


def read_state() -> DeployedState | None:
    """Returns the state as it was before this run; None in offline plans and under mocks, which have none."""
    stack = f"{pulumi.get_organization()}/{pulumi.get_project()}/{pulumi.get_stack()}"
    try:
        answer = pulumi.runtime.invoke(READ_STATE, {"stackName": stack}).value
    except Exception as error:
        if not any(reason in str(part) for part in error.args for reason in _REASONS_TO_EXPORT):
            raise
        return export_state(stack)
    resources = cast("dict[str, dict[str, Any]] | None", read_property(answer, "outputs"))
    if documents := read_property(answer, DOCUMENTS):
        _documents[get_monitor()] = DeployedState(_select_outputs(documents))
    if resources is None:
        return export_state(stack) if is_run_by_pulumi() else None
    return DeployedState(
        _select_outputs(resources),
        bool(read_property(answer, SKIPS_LOST)),
        read_property(answer, UNCHANGED) or (),
    )


def _select_outputs(resources: Mapping[str, Mapping[str, Any]]) -> dict[str, Mapping[str, Any]]:
    return {urn: item.get("outputs") or {} for urn, item in resources.items()}


def export_state(stack: str) -> DeployedState:
    """Returns the state as `pulumi stack export` prints it.

    Raises:
        RunError: that command failed, or did not end in time.
    """
    command = ["pulumi", "stack", "export", "--show-secrets", "--non-interactive", "--stack", stack]
    pulumi.log.info(f"Reading the state by `pulumi stack export`, for at most {_EXPORT_SECONDS} s")
    try:
        done = subprocess.run(
            command, capture_output=True, text=True, check=True, timeout=_EXPORT_SECONDS
        )
    except subprocess.TimeoutExpired:
        raise _explain_failure(f"the export has not ended within {_EXPORT_SECONDS} s") from None
    except OSError as error:
        raise _explain_failure(f"pulumi: {error.strerror}") from None
    except subprocess.CalledProcessError as error:
        raise _explain_failure(error.stderr.strip()) from None
    exported = json.loads(done.stdout, object_hook=_reveal_secret)
    resources: list[dict[str, Any]] = read_property(exported, "deployment", "resources") or []
    return DeployedState(
        {item["urn"]: item.get("outputs") or {} for item in resources if not item.get("delete")}
    )


def _explain_failure(reason: str) -> pulumi.RunError:
    return pulumi.RunError(
        f"Cannot check what this update deletes: {reason}. Make sure that `pulumi stack export` works in "
        "this directory. Nothing was changed."
    )


def _reveal_secret(item: dict[str, Any]) -> Any:
    """Replaces a secret of an exported state, which holds JSON text, by its value."""
    if "plaintext" in item and _SIGNATURE_KEY in item:
        return json.loads(item["plaintext"], object_hook=_reveal_secret)
    return item


def read_deployed_definitions(deployed: DeployedResources) -> Iterator[Mapping[str, Any]]:
    """Yields the definitions document that each region was given last."""
    for outputs in deployed.values():
        if read_property(outputs, "metadata", "name") != "rabbitmq-definitions":
            continue
        text = read_property(outputs, "stringData", _DEFINITIONS)
        if text is None and (encoded := read_property(outputs, "data", _DEFINITIONS)):
            text = base64.b64decode(encoded).decode()
        if text:
            yield json.loads(unpacked(text))


def read_deployed_revisions(instances: Collection[str]) -> list[Mapping[str, Any]]:
    """Returns the key `revision` of the documents that these regions were given last."""
    monitor = get_monitor()
    state = None if monitor is None else _states.get(monitor) or _documents.get(monitor)
    own = {
        key: outputs
        for key, outputs in (state.select_below({REGION}) if state else {}).items()
        if read_property(outputs, "metadata", "labels", INSTANCE) in instances
    }
    return [one["revision"] for one in read_deployed_definitions(own) if "revision" in one]
