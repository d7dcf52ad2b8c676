"""Runs one program after another on the same state, with Pulumi's URNs and mocks for the providers.

Reads are those of Pulumi's CLI 3.271.0 to 3.274.0: a placeholder gets no outputs, and only an export of the
state has its inputs.
"""

from __future__ import annotations

import difflib
import functools
import json
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from unittest import mock

from pulumi.runtime import MockCallArgs, MockResourceArgs
from pulumi.runtime.proto import resource_pb2

from tests.support.refactorings import PRELUDE
from warren.components.shared import sdk_internals
from warren.components.shared.document_compression import unpacked
from warren.components.shared.engine_protocol import LOST_CONTEXT, READ_STATE
from warren.components.state import deployed
from warren.components.state.export import ExportError
from warren.components.state.placeholders import read_placeholder
from warren.components.state.resources import Urn
from warren.plan.comparison.ignore_changes import apply_ignore_changes
from warren.plan.sdk import program as runner
from warren.plan.sdk.monitor import Monitor, Registration, RegistrationResult
from warren.plan.sdk.structs import from_struct, to_struct
from warren.project.project import read_project
from warren.testing.mocks import Mocks
from warren.values import SECRET_SIGNATURE, SIGNATURE, is_secret, reveal_secrets, value_at


@dataclass
class Update:
    """An update, and the state that it leaves.

    Attributes:
        before: the outputs that the last update has left, by URN; of a placeholder, its inputs.
        earlier: the last update's registrations, by URN.
        stacks: the outputs of other stacks.
        failing: the names of the Jobs that fail.
        failing_exports: how many calls of `pulumi stack export` fail before one works.
        renewed: the text of each certificate that the update does not hold; by default the mocks'.
        aliases: the deployed URN that each resource names as an alias.
        hooked: the URNs of the resources with a hook before their creation, which only Pulumi runs.
        read: the names of the resources that were only read.
        asked: the providers' functions that were called.
        external: the ID and the provider of each resource that was only read, by URN.
        earlier_external: the same of the last update.
    """

    before: dict = field(default_factory=dict)
    earlier: dict[str, Registration] = field(default_factory=dict)
    stacks: dict = field(default_factory=dict)
    failing: tuple[str, ...] = ()
    failing_exports: int = 0
    renewed: str = ""
    is_preview: bool = False
    exported: dict = field(default_factory=dict)
    registered: dict[str, Registration] = field(default_factory=dict)
    outputs: dict = field(default_factory=dict)
    aliases: dict[str, str] = field(default_factory=dict)
    hooked: list[str] = field(default_factory=list)
    read: list[str] = field(default_factory=list)
    asked: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    external: dict[str, dict] = field(default_factory=dict)
    earlier_external: dict[str, dict] = field(default_factory=dict)

    def prepare_next(self, **more) -> Update:
        return Update(
            self.outputs, dict(self.registered), self.stacks, earlier_external=self.external, **more
        )

    def register(self, registration):
        old = self.earlier.get(registration.urn)
        if old and "*" in registration.ignore_changes:
            self.registered[registration.urn] = replace(registration, inputs=old.inputs)
            self.outputs[registration.urn] = self.before[old.urn]
            return RegistrationResult(Mocks().make_id(old.type, old.name), self.before[old.urn])
        inputs = registration.inputs
        if old and registration.type.startswith("random:"):
            inputs = apply_ignore_changes(old.inputs, inputs, registration.ignore_changes)
        given = MockResourceArgs(registration.type, registration.name, inputs, custom=True)
        outputs = Mocks().new_resource(given)[1] if registration.custom else {}
        if "name" in registration.inputs and registration.custom:
            outputs["name"] = registration.inputs["name"]  # the mocks invent one
        if self.renewed and registration.type.endswith(":LocallySignedCert"):
            outputs["certPem"] = self.renewed
        if registration.type.endswith(":Job"):
            outputs["status"] = {"failed" if registration.name in self.failing else "succeeded": 1}
            if self.is_preview and not (old and old.inputs == inputs):
                outputs["status"] = {}  # a preview runs no Job
        self.registered[registration.urn], self.outputs[registration.urn] = registration, outputs
        return RegistrationResult(Mocks().make_id(registration.type, registration.name), outputs)

    def invoke(self, token, arguments):
        if token == "pulumi:pulumi:getResource":
            urn = arguments["urn"]
            if urn not in self.outputs:
                return {}
            found = self.registered.get(urn)
            id_ = Mocks().make_id(found.type, found.name) if found and found.custom else ""
            state = {} if urn in self.external else self.outputs[urn]
            return {"urn": urn, "id": id_, "state": state} | self.external.get(urn, {})
        if token != READ_STATE:
            self.asked.append(token)
            return Mocks().call(MockCallArgs(token, arguments, ""))[0]
        resources = {urn: self.describe_deployed(urn) for urn in self.before}
        if sdk_internals.is_run_by_pulumi():
            resources = {urn: {"outputs": one["outputs"]} for urn, one in resources.items()}
        return {"outputs": resources}

    def export_deployment(self, _stack: str, _seconds: int, *, with_secrets: bool) -> dict:
        if self.failing_exports:
            self.failing_exports -= 1
            raise ExportError("no login")
        resources = [
            {"urn": urn, "type": Urn.parse(urn).types[-1], **self.describe_deployed(urn)}
            for urn in self.before
        ]
        text = json.dumps({"resources": resources})
        return (
            reveal_secrets(json.loads(text))
            if with_secrets
            else json.loads(text, object_hook=_encrypt)
        )

    @contextmanager
    def _choose_engine(self) -> Iterator[None]:
        """Reads the state as under Pulumi, which alone has placeholders and exports, if those matter."""
        read = deployed.read_state

        def read_state() -> deployed.DeployedState | None:
            with mock.patch.object(sdk_internals, "is_run_by_pulumi", lambda: True):
                return read()

        if self.failing_exports or any(map(self._is_placeholder, self.before)):
            with mock.patch.multiple(
                deployed, read_state=read_state, export_deployment=self.export_deployment
            ):
                yield
        else:
            yield

    def _is_placeholder(self, urn: str) -> bool:
        metadata = reveal_secrets(self.before[urn].get("metadata"))
        return urn not in self.earlier and bool(read_placeholder({"metadata": metadata}))

    def describe_deployed(self, urn):
        if (old := self.earlier.get(urn)) is None:
            read = self.earlier_external.get(urn, {})
            if self._is_placeholder(urn):
                inputs = self.before[urn]
                return {"custom": True, "external": True, "inputs": inputs, "outputs": {}, **read}
            return {"outputs": self.before[urn]} | (
                {"custom": True, "external": True, **read} if read else {}
            )
        # Pulumi's Kubernetes provider keeps a copy of the inputs among the outputs.
        has_copy = (
            old.custom and old.type.startswith("kubernetes:") and sdk_internals.is_run_by_pulumi()
        )
        return {
            "outputs": self.before[urn] | ({"__inputs": old.inputs} if has_copy else {}),
            "custom": old.custom,
            "id": Mocks().make_id(old.type, old.name),
            "inputs": old.inputs,
            "parent": old.parent,
            "provider": old.provider,
            "dependencies": list(old.dependencies),
            "protect": old.protect,
            "retainOnDelete": old.retain_on_delete,
        }

    def list_changes(self) -> set[str]:
        """Returns the type and name of each resource that a provider would create, change or delete."""
        changes = set()
        for urn in {*self.earlier, *self.registered}:
            old = self.earlier.get(urn)
            new = self.registered.get(urn)
            if old and new:
                inputs = reveal_secrets(old.inputs)
                wanted = reveal_secrets(new.inputs)
                if inputs == apply_ignore_changes(inputs, wanted, new.ignore_changes):
                    continue
            resource = new or old
            is_read = new is None and urn in self.outputs
            if resource.custom and not is_read and not resource.type.startswith("pulumi:"):
                changes.add(f"{resource.type.rpartition(':')[2]} {resource.name}")
        return changes

    def list_differences(self, other: Update) -> dict[str, str]:
        """Returns how the providers' resources differ from those after another update, by type and name."""
        own, theirs = self._list_effective_inputs(), other._list_effective_inputs()
        return {
            name: "\n".join(difflib.unified_diff(theirs.get(name, ()), own.get(name, ()), n=1))[
                :1500
            ]
            for name in {*own, *theirs}
            if own.get(name) != theirs.get(name)
        }

    def _list_effective_inputs(self) -> dict[str, list[str]]:
        lines: dict[str, list[str]] = {}
        for urn, new in sorted(self.registered.items()):
            if new.custom and not new.type.startswith("pulumi:"):
                inputs = reveal_secrets(new.inputs)
                if old := self.earlier.get(urn):
                    inputs = apply_ignore_changes(
                        reveal_secrets(old.inputs), inputs, new.ignore_changes
                    )
                text = json.dumps(inputs, indent=1, sort_keys=True, default=str)
                lines.setdefault(f"{new.type.rpartition(':')[2]} {new.name}", []).extend(
                    text.splitlines()
                )
        return lines

    def find_inputs(self, kind: str, name: str) -> dict:
        (found,) = (
            one
            for urn, one in self.registered.items()
            if urn.endswith(f":{kind}::{name}") and one.custom
        )
        return reveal_secrets(found.inputs)

    def read_document(self, secret: str) -> dict:
        return json.loads(
            unpacked(self.find_inputs("Secret", secret)["stringData"]["definitions.json"])
        )

    def read_summary(self) -> str:
        return " ".join(self.exported.get("warren_failover", ()))

    def list_inputs(self) -> dict:
        """Returns the inputs of the providers' resources, by the URNs that they had before."""
        custom = (item for item in self.registered.values() if item.custom)
        return {self.aliases.get(item.urn, item.urn): item.inputs for item in custom}

    def run(
        self, text: str, *, dry_run: bool = False, project="warren", stack="dev", config=None
    ) -> Update:
        with tempfile.TemporaryDirectory() as name:
            directory = Path(name)
            (directory / "Pulumi.yaml").write_text(f"name: {project}\nruntime: python\n")
            (directory / f"Pulumi.{stack}.yaml").write_text(json.dumps({"config": config or {}}))
            (directory / "__main__.py").write_text(PRELUDE + text)
            return self.run_project(read_project(directory, stack), dry_run=dry_run)

    def run_project(self, project, *, dry_run: bool = False) -> Update:
        update, self.is_preview = self, dry_run

        class Recorder(Monitor):
            def RegisterResource(self, request):  # noqa: N802
                own = self._build_urn(request.parent, request.type, request.name)
                for alias in request.aliases:  # tests/support/overhead.py sends a former name alone
                    former = self._build_urn(request.parent, request.type, alias.urn)
                    if former in update.earlier:
                        update.earlier[own] = update.earlier.pop(former)
                answer = super().RegisterResource(request)
                for urn in (*request.aliasURNs, *(alias.urn for alias in request.aliases)):
                    if urn in update.before:
                        update.aliases[answer.urn] = urn
                if request.hooks.before_create:
                    update.hooked.append(answer.urn)
                if request.remote:
                    self.render_chart(update.registered[answer.urn], request.provider)
                return answer

            def render_chart(self, chart, provider):
                """Each chart has the volume claims that its value `claims` names."""
                if value_at(update.outputs.get(chart.provider), "context") == LOST_CONTEXT:
                    raise RuntimeError("configured Kubernetes cluster is unreachable")
                prefix = chart.inputs.get("resourcePrefix", chart.name)
                for name in value_at(chart.inputs, "values", "claims") or ():
                    claim = resource_pb2.RegisterResourceRequest(
                        type="kubernetes:core/v1:PersistentVolumeClaim",
                        name=f"{prefix}:{name}" if prefix else name,
                        parent=chart.urn,
                        custom=True,
                        provider=provider,
                        object=to_struct({"metadata": {"name": name}}),
                    )
                    super().RegisterResource(claim)

            def ReadResource(self, request):  # noqa: N802
                update.read.append(request.name)
                urn = self._build_urn(request.parent, request.type, request.name)
                if request.type == "pulumi:pulumi:StackReference":
                    other = {"name": request.name, "outputs": update.stacks[request.name]}
                    return resource_pb2.ReadResourceResponse(urn=urn, properties=to_struct(other))
                if urn in update.outputs:
                    raise RuntimeError(f"Duplicate resource URN {urn}")
                provider = request.provider.rpartition("::")[0]
                update.external[urn] = {"id": request.id, "provider": provider}
                update.outputs[urn] = from_struct(request.properties)
                return resource_pb2.ReadResourceResponse(urn=urn)

            def RegisterResourceOutputs(self, request):  # noqa: N802
                update.outputs[request.urn] = from_struct(request.outputs)
                return super().RegisterResourceOutputs(request)

        with mock.patch.object(runner, "Monitor", Recorder), self._choose_engine():
            ran = runner.run_program(project, self, dry_run=dry_run)
        self.exported = ran.outputs
        self.warnings = list(ran.warnings)
        return self


def _encrypt(value: dict) -> dict:
    return {SIGNATURE: SECRET_SIGNATURE, "ciphertext": "v1:"} if is_secret(value) else value


@functools.cache
def deploy(*programs: str) -> Update:
    """Returns the last of these updates of a new stack."""
    update = deploy(*programs[:-1]).prepare_next() if programs[1:] else Update()
    return update.run(programs[-1])
