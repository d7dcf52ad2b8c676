"""Extends `warren.testing` by all options of a resource, and by what is secret in its inputs."""

import base64
import json
from dataclasses import dataclass
from typing import Any

import pulumi
from pulumi.runtime import mocks, rpc
from pulumi.runtime.proto import resource_pb2

from tests.support.event_loop import ensure_event_loop
from warren.components.shared.engine_protocol import READ_STATE
from warren.plan.model import Step
from warren.testing.mocks import IDENTITIES, Mocks
from warren.testing.run import Resource, Stack, unwrap_values

PROJECT, STACK = "warren", "test"
SECRET = "(secret)"


@dataclass(frozen=True)
class Recorded(Resource):
    """One registration.

    Attributes:
        provider_reference: the URN and ID of its provider.
        seen: the inputs, with `SECRET` in the place of secrets: what logs and previews show.
        replace_on: inputs whose change makes it anew, whatever its provider could do in place.
        delete_before_replace: whether the old one goes first.
        on_error: names of the hooks that may have a failed operation tried again.
        before: names of the hooks that run before it is made or changed.
        deleted_with: URN of the resource that takes it along when it is deleted.
        secrets: top-level inputs that hold a secret.
        aliases: its former names.
        hidden: the properties whose changes a preview does not print.
    """

    urn: str
    parent: str
    provider_reference: str
    retain: bool
    ignored: tuple[str, ...]
    replace_on: tuple[str, ...]
    delete_before_replace: bool
    on_error: tuple[str, ...]
    before: tuple[str, ...]
    deleted_with: str
    depends_on: tuple[str, ...]
    seen: dict[str, Any]
    secrets: frozenset[str]
    custom: bool
    aliases: tuple[str, ...] = ()
    hidden: tuple[str, ...] = ()


class Recording(Stack):
    def definitions(self, region: str):
        """What a region's brokers import."""
        secret = self.find_one("Secret", f"{region}-definitions")
        assert "stringData" in secret.secrets
        return parse_json_document(secret.inputs["stringData"]["definitions.json"])

    def custom(self):
        """Registrations that a provider would make, providers themselves left out."""
        for item in self.resources:
            if item.custom and not item.type.startswith("pulumi:providers:"):
                yield item

    def steps(self):
        """All of it as the plan of a new stack has it."""
        return [
            Step(
                "create", x.urn, x.type, x.name, "", x.custom, x.inputs,
                provider=x.provider_reference.rpartition("::")[0],
            )
            for x in self.resources
        ]  # fmt: skip

    def by_urn(self) -> dict[str, Recorded]:
        return {item.urn: item for item in self.resources}


class Monitor(mocks.MockMonitor):
    def __init__(self, *, preview: bool, lookup=None) -> None:
        super().__init__(Answers(preview=preview, lookup=lookup))
        self.recording = Recording([], {})

    def RegisterResource(self, request: Any) -> Any:  # noqa: N802 - the SDK's name
        urn = self.make_urn(request.parent, request.type, request.name)
        response = resource_pb2.RegisterResourceResponse(urn=urn)
        if request.type != "pulumi:pulumi:Stack":
            raw = rpc.deserialize_properties(request.object, keep_unknowns=True)
            # The SDK's own method would read the request again, and run an event loop to write the answer.
            asked = mocks.MockResourceArgs(request.type, request.name, raw, custom=request.custom)
            identifier, state = self.mocks.new_resource(asked)
            response.id = identifier or ""
            response.object.update(_to_wire_format(state))
            if request.type.startswith("pulumi:providers:"):
                # For `pulumi:pulumi:getResource`, by which a component reads a provider's settings.
                self.resources[urn] = self.ResourceRegistration(urn, response.id, state)
            self.recording.resources.append(
                Recorded(
                    type=request.type,
                    name=request.name,
                    urn=response.urn,
                    parent=request.parent,
                    provider=request.provider and request.provider.split("::")[-2],
                    provider_reference=request.provider,
                    protect=request.protect,
                    retain=request.retainOnDelete,
                    ignored=tuple(request.ignoreChanges),
                    replace_on=tuple(request.replaceOnChanges),
                    delete_before_replace=request.deleteBeforeReplace,
                    on_error=tuple(request.hooks.on_error),
                    before=(*request.hooks.before_create, *request.hooks.before_update),
                    deleted_with=request.deletedWith,
                    depends_on=tuple(request.dependencies),
                    inputs=unwrap_values(raw),
                    seen=unwrap_values(raw, SECRET),
                    secrets=frozenset(
                        key for key, value in raw.items() if rpc.is_rpc_secret(value)
                    ),
                    custom=request.custom,
                    aliases=(*request.aliasURNs, *(alias.urn for alias in request.aliases)),
                    hidden=tuple(request.hideDiffs),
                )
            )
        return response


class Answers(Mocks):
    """The mocks that users get, but they fail a call that the program should not make."""

    def __init__(self, *, preview: bool, lookup=None) -> None:
        super().__init__(preview=preview)
        self._lookup = lookup

    def call(self, args):
        if args.token in (READ_STATE, *IDENTITIES) or args.token.endswith(":getAddonVersion"):
            return super().call(args)
        if self._lookup and ":get" in args.token:
            return self._lookup(args), []
        assert not self._preview, f"{args.token} is asked of a cluster that is not there yet"
        assert args.token.endswith(":listManagedClusterUserCredentials"), f"unexpected {args.token}"
        return super().call(args)

    def make_id(self, type_, name):
        return f"{name}-id"

    def make_arn(self, service, name):
        return f"arn:aws:{service}:::{name}"


def record(program, *, preview=False, lookup=None):
    """Runs `program` and gives what it registered. `lookup` answers calls for existing resources."""
    monitor = Monitor(preview=preview, lookup=lookup)
    ensure_event_loop()
    mocks.set_mocks(monitor.mocks, project=PROJECT, stack=STACK, preview=preview, monitor=monitor)

    @mocks.test
    def run() -> None:
        program()

    try:
        run()
    finally:
        # The mocks keep their root, and it would keep every resource of every test.
        pulumi.runtime.get_root_resource()._childResources.clear()
    return monitor.recording


def parse_json_document(text: object) -> Any:
    assert isinstance(text, str), text
    return json.loads(text)


def secret_content(secret: Recorded) -> dict[str, str]:
    """What a Kubernetes Secret holds, as text."""
    plain = secret.inputs.get("stringData", {})
    encoded = secret.inputs.get("data", {})
    return {**plain, **{key: base64.b64decode(value).decode() for key, value in encoded.items()}}


def _to_wire_format(value: Any) -> Any:
    """As Pulumi's protocol has it; secrets are in that form already."""
    if isinstance(value, pulumi.output.Unknown):
        return rpc.UNKNOWN
    if isinstance(value, dict):
        return {key: _to_wire_format(item) for key, item in value.items()}
    return [_to_wire_format(item) for item in value] if isinstance(value, list) else value
