"""All that the components use of Pulumi's SDK beyond its documented interface.

The guards rest on these. If a later SDK lacks one, the program fails with `UnsupportedSdkError`, and does not
go on with weaker guards.
"""

from __future__ import annotations

import asyncio
import functools
import inspect
import traceback
from collections.abc import Awaitable, Callable, Mapping, Sequence
from importlib import import_module, metadata
from typing import Any, cast

import grpc
import pulumi
from google.protobuf import json_format

TESTED_SDK = "3.272"
SIGNATURE_KEY = "4dabf18193072939515e22adb298388d"
"""The key by which Pulumi marks a special value, such as a secret (`SigKey` of its Go SDK)."""

_SECRET = "1b47061264138c4ac30d75fd1eb44270"  # noqa: S105
_PAUSE_SECONDS = 0.2


class UnsupportedSdkError(pulumi.RunError):
    """The installed SDK lacks something that warren's guards need."""

    def __init__(self, missing: str) -> None:
        super().__init__(
            f"warren can't guard this update: the package pulumi {metadata.version('pulumi')} has no "
            f"{missing}. Upgrade warren, or install 'pulumi=={TESTED_SDK}.*'."
        )


class InvokeError(pulumi.RunError):
    """The engine has refused one of its own functions."""


def _import_name(module: str, name: str) -> Any:
    try:
        return getattr(import_module(f"pulumi.{module}"), name)
    except ImportError, AttributeError:
        raise UnsupportedSdkError(f"{module}.{name}") from None


# The CLI runs a program with a script that is written for the SDK of its own version. From 3.279 on, that
# script looks this class up at any error, and without it buries the error in tracebacks of its own.
vars(import_module("pulumi.runtime.settings")).setdefault(
    "_ErrorAlreadyReported", type("_ErrorAlreadyReported", (pulumi.RunError,), {})
)


def _read_attribute(owner: object, name: str) -> Any:
    try:
        return getattr(owner, name)
    except AttributeError:
        raise UnsupportedSdkError(f"{type(owner).__name__}.{name}") from None


def _get_monitor() -> Any:
    return _import_name("runtime.settings", "get_monitor")()


def has_engine() -> bool:
    """Returns whether Pulumi's engine or warren's own runs the program, and not a test's mocks."""
    monitor = _get_monitor()
    return monitor is not None and not isinstance(
        monitor, _import_name("runtime.mocks", "MockMonitor")
    )


def is_run_by_pulumi() -> bool:
    """Returns whether the engine is Pulumi's, which alone is reached by gRPC."""
    stub = _import_name("runtime.proto.resource_pb2_grpc", "ResourceMonitorStub")
    return isinstance(_get_monitor(), stub)


def get_run_values() -> dict[str, Any]:
    """Returns a place for values that belong to this run of the program, and are freed with it."""
    monitor = _get_monitor()
    # A table with weak keys would keep them for ever: resources refer to their monitor.
    return {} if monitor is None else vars(monitor).setdefault("_warren", {})


def wait_for[Value](value: Awaitable[Value]) -> Value:
    """Waits as a provider's function does, while the SDK goes on registering resources."""
    return _import_name("runtime.sync_await", "_sync_await")(value)


async def invoke_engine(token: str, arguments: Mapping[str, str]) -> Mapping[str, Any]:
    """Calls one of the engine's own functions, and returns fields for `decode_value`.

    The SDK's `invoke` would decode everything, and rebuild each resource and asset in the answer.

    Raises:
        InvokeError: the function has failed.
    """
    request = _import_name("runtime.proto.resource_pb2", "ResourceInvokeRequest")(tok=token)
    request.args.update(arguments)
    try:
        # In a thread, since the engine may call the program's transforms meanwhile.
        answer = await asyncio.to_thread(_get_monitor().Invoke, request)
    except grpc.RpcError as error:
        raise InvokeError(f"{token} failed: {error.details()}") from None
    return dict(_read_attribute(answer, "return").fields)


def decode_marked_value(value: Any) -> Any:
    """Returns a value of the engine's protocol as JSON's data, in which secrets keep their marks."""
    return json_format.MessageToDict(value)


def decode_value(value: Any) -> Any:
    """Returns a value of the engine's protocol as plain data, with its secrets revealed."""
    unknown = _import_name("runtime.rpc", "UNKNOWN")

    def reveal(item: object) -> Any:
        if isinstance(item, list):
            return [reveal(inner) for inner in cast("list[object]", item)]
        if not isinstance(item, dict):
            return pulumi.UNKNOWN if item == unknown else item
        fields = cast("dict[str, object]", item)
        if fields.get(SIGNATURE_KEY) == _SECRET:
            return reveal(fields.get("value"))
        return {key: reveal(inner) for key, inner in fields.items()}

    return reveal(decode_marked_value(value))


async def fetch_resource_state(urn: str) -> Mapping[str, Any]:
    """Returns the outputs of a resource that this run has registered; none in an offline plan."""
    answer = await invoke_engine("pulumi:pulumi:getResource", {"urn": urn})
    return decode_value(answer["state"]) if "state" in answer else {}


async def is_registered(urn: str) -> bool:
    """Returns whether this run has registered a resource so far."""
    try:
        return "state" in await invoke_engine("pulumi:pulumi:getResource", {"urn": urn})
    except InvokeError as error:
        if "unknown resource" in str(error):
            return False
        raise


def watch_resources(watch: Callable[[pulumi.ResourceTransformationArgs], None]) -> None:
    """Shows a function each later resource, except for the children of components that exist already."""
    _import_name("runtime", "register_stack_transformation")(watch)


def has_stack_resource() -> bool:
    """Returns False in a component that a program in another language has asked for."""
    return _get_stack_resource() is not None


def _get_stack_resource() -> Any:
    return _import_name("runtime", "get_root_resource")()


def has_program_ended() -> bool:
    return has_stack_resource() and _read_attribute(_get_stack_resource(), "_outputs_registered")


def call_at_program_end(ending: Callable[[], None]) -> None:
    """Calls a function when the program has ended, also by an error.

    Pulumi has no event for that, but registers the stack's outputs then. It deletes resources only
    afterwards, and not at all if the function raises. The function may export further outputs.
    """
    stack = _get_stack_resource()
    if "register_outputs" not in _read_attribute(stack, "_finish").__code__.co_names:
        raise UnsupportedSdkError("call of Stack.register_outputs at a program's end")
    register_outputs = stack.register_outputs

    def end_and_register(outputs: pulumi.Inputs) -> None:
        ending()
        register_outputs({**_read_attribute(stack, "outputs"), **outputs})

    stack.register_outputs = end_and_register


def is_registering_transform() -> bool:
    """Returns whether the program is in a call that first waits for all its resources so far."""
    names = ("register_resource_transform", "register_invoke_transform")
    codes = [inspect.unwrap(_import_name("runtime", name)).__code__ for name in names]
    # The SDK runs the event loop inside that call.
    return any(frame.f_code in codes for frame, _ in traceback.walk_stack(inspect.currentframe()))


def is_invoking() -> bool:
    """Returns whether the program waits for a provider's function."""
    module = _import_name("runtime", "invoke").__module__
    frames = (frame for frame, _ in traceback.walk_stack(inspect.currentframe()))
    return any(frame.f_globals.get("__name__") == module for frame in frames)


async def wait_for_registrations() -> None:
    """Waits until the engine has answered for all resources, also those that an `apply` creates."""
    wrapper = _import_name("runtime.rpc_manager", "RPCManager")().do_rpc("", asyncio.sleep).__code__
    while True:
        await asyncio.sleep(_PAUSE_SECONDS)
        tasks = asyncio.all_tasks()
        pending = [one for one in tasks if getattr(one.get_coro(), "cr_code", None) is wrapper]
        if not pending:
            return
        await asyncio.wait(pending)


def list_children(component: pulumi.Resource) -> list[pulumi.Resource]:
    """Returns a component's children so far. `depends_on=[component]` would also cover later ones."""
    return list(_read_attribute(component, "_childResources"))


def list_aliases(resource: pulumi.Resource) -> Sequence[object]:
    return () if is_remote(resource) else _read_attribute(resource, "_aliases")


def is_remote(resource: pulumi.Resource) -> bool:
    """Returns whether a resource is of a program in another language, and has only a URN here."""
    return isinstance(resource, _import_name("resource", "DependencyResource"))


@functools.cache
def list_arguments(resource: type) -> frozenset[str]:
    """Returns the arguments of a provider's class. Its `props` would not do: they have its outputs too."""
    return frozenset(inspect.signature(_read_attribute(resource, "_internal_init")).parameters)


def read_raw_config() -> dict[str, str]:
    """Returns all keys of the stack's config. `pulumi.Config` only answers for known keys."""
    from_cli = _import_name("runtime.config", "get_config_env")()
    return {**from_cli, **_import_name("runtime.config", "CONFIG").get()}


def is_secret_config(key: str) -> bool:
    return _import_name("runtime.config", "is_config_secret")(key)
