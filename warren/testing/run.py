"""Runs a program under mocks, and returns what it has registered."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextvars
import json
import runpy
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, cast

import pulumi
from pulumi.output import Unknown
from pulumi.runtime import rpc
from pulumi.runtime.mocks import MockMonitor

from warren.components.shared.document_compression import unpacked
from warren.project.passwords import replace_encrypted
from warren.testing.mocks import Mocks

UNKNOWN = "(known after up)"
"""Stands for a value that a preview does not know."""


@dataclass(frozen=True)
class Resource:
    """A registered resource.

    Attributes:
        type: its type token, such as `kubernetes:apps/v1:StatefulSet`.
        name: its logical name.
        inputs: its inputs, with the provider's keys in camelCase. Secrets are plain.
        provider: the logical name of its provider; "" for the default one.
        protect: whether it is protected.
    """

    type: str
    name: str
    inputs: Mapping[str, Any]
    provider: str
    protect: bool


@dataclass(frozen=True)
class Stack:
    """What a program has registered and exported."""

    resources: Sequence[Resource]
    outputs: Mapping[str, Any]

    def find(self, type_: str, name: str | None = None) -> list[Resource]:
        """Returns the resources of a type, sorted by name. The type's last part is enough: `Secret`."""
        found = (item for item in self.resources if f":{item.type}".endswith(f":{type_}"))
        return sorted(
            (item for item in found if name in (None, item.name)), key=lambda item: item.name
        )

    def find_one(self, type_: str, name: str | None = None) -> Resource:
        """Returns the only such resource.

        Raises:
            LookupError: there is none, or there are several.
        """
        found = self.find(type_, name)
        if len(found) != 1:
            names = ", ".join(item.name for item in self.find(type_)) or "none"
            raise LookupError(
                f"{len(found)} resources match {type_} {name or ''}; of that type: {names}"
            )
        return found[0]

    def read_definitions(self, cluster: str) -> dict[str, list[dict[str, Any]]]:
        """Returns all that a cluster's brokers would get, in RabbitMQ's definitions format.

        Args:
            cluster: the name of a `RabbitMQCluster`; for a region of an `Estate`, with the estate's prefix.

        Raises:
            LookupError: there is no such cluster, or a preview does not know its definitions.
        """
        labels = self.find_one("StatefulSet", cluster).inputs["metadata"]["labels"]
        merged: dict[str, list[dict[str, Any]]] = {}
        for secret in self.find("kubernetes:core/v1:Secret"):
            data, metadata = secret.inputs.get("stringData"), secret.inputs.get("metadata", {})
            own: Mapping[str, str] = metadata.get("labels") or {}
            if own.get(_COMPONENT) != "topology" or own[_INSTANCE] != labels[_INSTANCE]:
                continue
            text = data.get("definitions.json", "{}") if isinstance(data, dict) else UNKNOWN
            if text == UNKNOWN:
                raise LookupError(
                    f"a preview does not know {secret.name}; run it with preview=False"
                )
            for section, objects in json.loads(unpacked(str(text))).items():
                merged.setdefault(section, []).extend(objects)
        for key in ("owner", "revision"):  # instructions for the Job
            merged.pop(key, None)
        return merged


_COMPONENT, _INSTANCE = "app.kubernetes.io/component", "app.kubernetes.io/instance"


def run_program(
    program: str | Path | Callable[[], object],
    *,
    preview: bool = False,
    config: Mapping[str, object] | None = None,
    stacks: Mapping[str, Mapping[str, Any]] | None = None,
    mocks: pulumi.runtime.Mocks | None = None,
    project: str = "project",
    stack: str = "test",
) -> Stack:
    """Runs a program as the first update of a stack.

    Args:
        program: its file, or a function.
        preview: whether the values that providers compute are unknown, as in `pulumi preview`.
        config: the stack's config. A key without a colon is the project's. An encrypted value of a stack
            file, `{"secure": ...}`, becomes a secret with a dummy value.
        stacks: the outputs of other stacks, by the names in `StackReference`.
        mocks: your own, such as a subclass of `Mocks`. They replace `stacks`.

    Raises:
        Exception: whatever the program raises, such as an `ArgumentError`.
    """
    given = {
        key if ":" in key else f"{project}:{key}": value for key, value in (config or {}).items()
    }
    plain = {key: replace_encrypted(key, value) for key, value in given.items()}
    secret_keys = [key for key in given if plain[key] != given[key]]
    values = {
        key: value if isinstance(value, str) else json.dumps(value) for key, value in plain.items()
    }
    monitor = _Monitor(mocks or Mocks(stacks or {}, preview=preview))
    outputs: dict[str, Any] = {}

    def run_and_export() -> pulumi.Output[None]:
        pulumi.runtime.set_all_config(values, secret_keys)
        program() if callable(program) else _run_file(Path(program))
        exported = cast("Any", pulumi.runtime.get_root_resource()).outputs
        outputs.update(dict.fromkeys(exported, UNKNOWN))
        stored = (
            pulumi.Output.from_input(value).apply(
                lambda known, key=key: outputs.update({key: known})
            )
            for key, value in exported.items()
        )
        return pulumi.Output.all(*stored).apply(lambda _: None)

    def run_in_own_loop() -> None:
        with asyncio.Runner() as runner:
            asyncio.set_event_loop(runner.get_loop())
            pulumi.runtime.set_mocks(
                monitor.mocks, project, stack, preview=preview, monitor=monitor
            )
            pulumi.runtime.test(run_and_export)()

    # The SDK keeps its state in context variables and in the thread's event loop: the caller's stay intact.
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        thread.submit(contextvars.Context().run, run_in_own_loop).result()
    return Stack(monitor.registered, outputs)


def _run_file(file: Path) -> None:
    """Runs a file as Python does, which finds the modules beside it. They run anew each time."""
    folder, before = file.resolve().parent, set(sys.modules)
    sys.path.insert(0, str(folder))
    try:
        runpy.run_path(str(file), run_name="__main__")
    finally:
        sys.path.remove(str(folder))
        for name in set(sys.modules) - before:
            if Path(getattr(sys.modules[name], "__file__", None) or "/").parent == folder:
                del sys.modules[name]


class _Monitor(MockMonitor):
    """Records each registration with its options, which the SDK's mocks don't get."""

    def __init__(self, answers: pulumi.runtime.Mocks) -> None:
        super().__init__(answers)
        self.registered: list[Resource] = []

    def RegisterResource(self, request: Any) -> Any:  # noqa: N802 - the SDK's name
        if request.type != "pulumi:pulumi:Stack":
            inputs = unwrap_values(rpc.deserialize_properties(request.object, keep_unknowns=True))
            provider = request.provider.split("::")[-2] if request.provider else ""
            self.registered.append(
                Resource(request.type, request.name, inputs, provider, request.protect)
            )
        return super().RegisterResource(request)


def unwrap_values(value: Any, mask: str | None = None) -> Any:
    """Returns the SDK's values as plain ones. `mask` stands for each secret, if it is given."""
    if isinstance(value, Unknown):
        return UNKNOWN
    if rpc.is_rpc_secret(value):
        return mask or unwrap_values(rpc.unwrap_rpc_secret(value))
    if isinstance(value, dict):
        return {
            key: unwrap_values(item, mask) for key, item in cast("dict[str, Any]", value).items()
        }
    return (
        [unwrap_values(item, mask) for item in cast("list[Any]", value)]
        if isinstance(value, list)
        else value
    )
