"""What a program registers, and the monitor that takes it: Pulumi's protocol, answered by a handler.

The Pulumi engine is a `ResourceMonitor` to the programs that it runs. This one keeps the whole of each
registration and lets a handler answer: the offline plan with what would be, the embedded engine with
what it has just made.
"""

from __future__ import annotations

import threading
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from google.protobuf import empty_pb2
from pulumi.runtime.proto import engine_pb2, resource_pb2

from warren.errors import WarrenError
from warren.plan.sdk.structs import from_struct, to_struct
from warren.values import Properties, mark_secret

ROOT_TYPE = "pulumi:pulumi:Stack"

_FEATURES = (
    # Not OUTPUT_VALUES: with it, inputs would hold marks of what they were made from.
    "SECRETS",
    "RESOURCE_REFERENCES",
    "ALIAS_SPECS",
    "REPLACEMENT_TRIGGER",
    "DELETED_WITH",
    "REPLACE_WITH",
    "TRANSFORMS",
    "INVOKE_TRANSFORMS",
    "PARAMETERIZATION",
    "RESOURCE_HOOKS",
    "ERROR_HOOKS",
)


@dataclass(frozen=True)
class Registration:
    """A resource as the program registered it."""

    urn: str
    type: str
    name: str
    parent: str
    custom: bool
    inputs: Properties
    provider: str
    dependencies: Sequence[str]
    protect: bool
    retain_on_delete: bool
    delete_before_replace: bool
    ignore_changes: Sequence[str]
    secret_outputs: Sequence[str]
    replace_on_changes: Sequence[str] = ()
    timeouts: Mapping[str, str] = field(default_factory=dict)
    property_dependencies: Mapping[str, Sequence[str]] = field(default_factory=dict)


@dataclass(frozen=True)
class RegistrationResult:
    """The answer to a registration: `id` is "" while it is not known."""

    id: str
    outputs: Properties


class Handler(Protocol):
    """Answers registrations. Called on several threads at once."""

    def register(self, registration: Registration) -> RegistrationResult:
        """Makes the resource, or says what would be made."""
        ...

    def invoke(self, token: str, arguments: Properties) -> Properties:
        """Answers a provider's function."""
        ...


class Monitor:
    """A `ResourceMonitor` of Pulumi's protocol. Methods may be called on several threads at once.

    Args:
        handler: answers registrations and function calls.
        project: the project's name, as it is in URNs.

    Attributes:
        failure: the error of the first registration that failed, which causes the later ones.
        refusals: the errors of refused requests, which the program may have caught.
        registrations: the resources registered so far, by URN.
        outputs: the stack's outputs, once the program has ended.
    """

    # The methods are named by Pulumi's protocol.
    def __init__(self, handler: Handler, project: str, stack: str) -> None:
        self._handler = handler
        self._place = f"urn:pulumi:{stack}::{project}::"
        self._lock = threading.Lock()
        self._root = ""
        self.failure: BaseException | None = None
        self.refusals: list[WarrenError] = []
        self.registrations: dict[str, Registration] = {}
        self.outputs: Properties = {}
        self.is_preview = False
        self.warnings: list[str] = []

    def Log(self, request: Any) -> Any:  # noqa: N802
        """Collects warnings. Errors reach the caller as exceptions, and other messages are dropped."""
        if request.severity == engine_pb2.WARNING and request.message not in self.warnings:
            self.warnings.append(request.message)
        return empty_pb2.Empty()

    def GetDeploymentInfo(self, request: Any) -> Any:  # noqa: N802
        """Returns the protocol features that this monitor supports."""
        del request
        values = [
            value
            for name, value in resource_pb2.ResourceMonitorFeature.items()
            if name.removeprefix("RESOURCE_MONITOR_FEATURE_") in _FEATURES
        ]
        return resource_pb2.DeploymentInfo(supportedFeatures=values)

    def RegisterResource(self, request: Any) -> Any:  # noqa: N802
        """Takes a resource, and answers when the handler has."""
        urn = self._build_urn(request.parent, request.type, request.name)
        if request.type == ROOT_TYPE:
            self._root = urn
            return resource_pb2.RegisterResourceResponse(urn=urn)
        registration = _parse_registration(urn, request)
        with self._lock:
            if self.failure is not None:
                raise WarrenError("Not started, since another resource failed.", "")
            if urn in self.registrations:
                raise self._record_refusal(
                    f"Two resources are called {urn}.", "Give one of them another logical name."
                )
            self.registrations[urn] = registration
        try:
            answer = self._handler.register(registration)
        except BaseException as error:
            self.failure = self.failure or error
            raise
        outputs = dict(answer.outputs)
        for key in registration.secret_outputs:
            if key in outputs:
                outputs[key] = mark_secret(outputs[key])
        return resource_pb2.RegisterResourceResponse(
            urn=urn, id=answer.id, object=to_struct(outputs)
        )

    def RegisterResourceOutputs(self, request: Any) -> Any:  # noqa: N802
        """Stores the stack's outputs, and ignores those of components."""
        if request.urn == self._root:
            self.outputs = from_struct(request.outputs)
        return empty_pb2.Empty()

    def Invoke(self, request: Any) -> Any:  # noqa: N802
        """Answers a provider's function, or the look-up of the stack by which a failover skips a resource."""
        arguments = from_struct(request.args)
        try:
            if request.tok == "pulumi:pulumi:getResource" and arguments["urn"] == self._root:
                answer: Properties = {"urn": self._root, "id": "", "state": {}}
            else:
                answer = self._handler.invoke(request.tok, arguments)
        except WarrenError as error:
            self.refusals.append(error)
            raise
        fields: dict[str, Any] = {"return": to_struct(answer)}
        return resource_pb2.ResourceInvokeResponse(**fields)

    def ReadResource(self, request: Any) -> Any:  # noqa: N802
        """Refuses to read an existing resource, which needs a provider. A plan knows no other stack."""
        if self.is_preview and request.type == "pulumi:pulumi:StackReference":
            self.warnings.append(
                f"the plan does not read the stack {request.name}, nor show what depends on it"
            )
            return resource_pb2.ReadResourceResponse(
                urn=f"urn:pulumi:::::{request.type}::{request.name}"
            )
        raise self._record_refusal(
            f"The program reads an existing {request.type} ('{request.name}').",
            "Only the pulumi CLI can do that; install it and use --engine pulumi.",
        )

    def RegisterResourceHook(self, request: Any) -> Any:  # noqa: N802
        """Ignores the hook: no provider runs here."""
        del request
        return empty_pb2.Empty()

    RegisterErrorHook = RegisterResourceHook
    RegisterStackTransform = RegisterResourceHook
    RegisterStackInvokeTransform = RegisterResourceHook
    SignalAndWaitForShutdown = RegisterResourceHook

    def RegisterPackage(self, request: Any) -> Any:  # noqa: N802
        """Accepts any package."""
        del request
        return resource_pb2.RegisterPackageResponse(ref="package")

    def _record_refusal(self, message: str, remedy: str) -> WarrenError:
        self.refusals.append(WarrenError(message, remedy))
        return self.refusals[-1]

    def _build_urn(self, parent: str, type_: str, name: str) -> str:
        # As the engine makes them: with the types of all parents but the stack's.
        if parent and parent.split("::")[2] != ROOT_TYPE:
            type_ = f"{parent.split('::')[2]}${type_}"
        return f"{self._place}{type_}::{name}"


def _parse_registration(urn: str, request: Any) -> Registration:
    return Registration(
        urn=urn,
        type=request.type,
        name=request.name,
        parent=request.parent,
        custom=bool(request.custom),
        inputs=from_struct(request.object),
        provider=request.provider.rpartition("::")[0] if request.provider else "",
        dependencies=sorted(
            {
                *request.dependencies,
                *(urn for item in request.propertyDependencies.values() for urn in item.urns),
            }
        ),
        protect=bool(request.protect),
        retain_on_delete=bool(request.retainOnDelete),
        delete_before_replace=bool(request.deleteBeforeReplace),
        ignore_changes=list(request.ignoreChanges),
        secret_outputs=list(request.additionalSecretOutputs),
        replace_on_changes=list(request.replaceOnChanges),
        timeouts={
            key: getattr(request.customTimeouts, key)
            for key in ("create", "update", "delete")
            if getattr(request.customTimeouts, key)
        },
        property_dependencies={
            key: list(item.urns) for key, item in request.propertyDependencies.items() if item.urns
        },
    )
