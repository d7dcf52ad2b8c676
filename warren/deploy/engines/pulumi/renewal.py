"""Renews certificates by a targeted update whose program repeats what is in Pulumi's state.

The project's own program would bring in whatever has changed since the last deployment: a target gets all
its new inputs, and the stack its new outputs.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Callable, Collection, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

from warren.deploy.engines.pulumi.events import ROOT_TYPE, EventCollector
from warren.plan.renewal import Renewal, plan_renewal, read_pem, replace_certificates
from warren.plan.state import StateEntry
from warren.values import Properties, is_secret, mark_secret, reveal_secrets, value_at

if TYPE_CHECKING:
    from pulumi import automation

Resource = dict[str, Any]
"""A resource as `pulumi stack export` has it, but with secrets marked as in `warren.values`."""


def export_resources(stack: automation.Stack) -> list[Resource]:
    """Returns the state's resources, each after those that it needs."""
    deployment = stack.export_stack().deployment or {}
    return _parse_secrets(deployment.get("resources") or [])


def _is_managed(resource: Resource) -> bool:
    """Returns whether a resource is neither only read, nor replaced and waiting for its deletion."""
    return not resource.get("external") and not resource.get("delete")


def list_entries(resources: Sequence[Resource]) -> list[StateEntry]:
    """Converts the resources that the stack manages."""
    return [
        StateEntry(
            urn=item["urn"],
            type=item["type"],
            name=_read_name(item),
            parent=item.get("parent", ""),
            custom=item.get("custom", False),
            id=item.get("id", ""),
            inputs=item.get("inputs", {}),
            outputs=item.get("outputs", {}),
            provider=_read_provider(item),
            dependencies=sorted(item.get("dependencies") or ()),
            intent="update" if item.get("initErrors") or item.get("pendingReplacement") else "",
        )
        for item in resources
        if _is_managed(item)
    ]


def renew_certificates(
    stack: automation.Stack, provider: str, settings: Path, collector: EventCollector
) -> None:
    """Carries out the renewal in one provider's cluster."""
    resources = export_resources(stack)
    renewal = plan_renewal(list_entries(resources), provider)
    if not renewal.secrets:
        return  # without a target, the update would delete what its program leaves out
    # A run that failed has left its old certificates in the state, and only a target's are deleted.
    replaced = {item["urn"] for item in resources if item.get("delete")}
    unfinished = [item for item in renewal.certificates if item.urn in replaced]
    targets = sorted({item.urn for item in (*renewal.due, *unfinished, *renewal.secrets)})
    _silence_abandoned_program()
    stack.up(
        program=lambda: _run_program(resources, export_resources(stack), renewal, targets),
        target=targets,
        replace=[item.urn for item in renewal.due],
        message=f"Renew the certificates of {renewal.cluster}",
        on_event=collector,
        show_secrets=False,
        config_file=str(settings),
    )


def _silence_abandoned_program() -> None:
    """Keeps Python from printing a traceback for a program that the SDK has left unfinished.

    The SDK may stop its event loop when Pulumi ends after a failed step. Python then closes the program's
    coroutine, as late as at exit, and the SDK's clean-up fails for want of a loop. The step's own error says
    what went wrong.
    """
    report = sys.unraisablehook

    def report_others(error: sys.UnraisableHookArgs) -> None:
        # The garbage collector chooses which of the nested coroutines it closes first.
        # Python 3.14 names the coroutine only in the message.
        names = [getattr(error.object, "__qualname__", ""), *(error.err_msg or "").split()]
        if {"run_in_stack", "run_pulumi_func"}.isdisjoint(names):
            report(error)

    sys.unraisablehook = report_others


def _run_program(
    planned: list[Resource], locked: list[Resource], renewal: Renewal, targets: Collection[str]
) -> None:
    """Runs while Pulumi holds the stack's lock; `planned` was read before that, and `locked` since."""
    import pulumi

    (root,) = [item for item in locked if item["type"] == ROOT_TYPE]
    for name, value in root.get("outputs", {}).items():
        pulumi.export(name, _convert_secrets(value, pulumi.Output.secret))
    if list_entries(planned) != list_entries(locked):
        raise pulumi.RunError("another update has changed the stack meanwhile")
    stack = cast("pulumi.Resource", pulumi.runtime.get_root_resource())
    stack.urn.apply(lambda _: _register_renewal(_select_needed(locked, targets), renewal))


def _register_renewal(needed: Sequence[Resource], renewal: Renewal) -> None:
    secrets = {item.urn for item in renewal.secrets}
    pems = {item.urn: read_pem(item.outputs) for item in renewal.certificates}
    known = {item["urn"] for item in needed}
    new_uids: dict[str, str] = {}
    for resource in needed:
        urn, inputs = resource["urn"], resource.get("inputs", {})
        if urn in secrets:
            inputs = _replace_texts(replace_certificates(inputs, pems.values()), new_uids)
        outputs = _register_resource(resource, inputs, known)
        if urn in pems:
            pems[urn] = read_pem(outputs)
        if urn in secrets and (uid := _read_uid(resource.get("outputs"))):
            # A patch has its Secret's UID among its inputs.
            new_uids[uid] = _read_uid(outputs)


def _select_needed(resources: Sequence[Resource], targets: Collection[str]) -> list[Resource]:
    """Returns the targets, what they depend on, what depends on them, and the parents and providers of all.

    Pulumi leaves other resources alone, but refuses an update without a target's dependents.
    """
    urns = set(targets)
    for item in resources:
        needs = (*item.get("dependencies", ()), item.get("parent"), item.get("deletedWith"))
        if not urns.isdisjoint((*needs, _read_provider(item))):
            urns.add(item["urn"])
    for item in reversed(resources):
        if item["urn"] in targets:
            urns |= {*item.get("dependencies", ()), item.get("deletedWith", "")}
        if item["urn"] in urns:
            urns |= {item.get("parent", ""), _read_provider(item)}
    return [
        item
        for item in resources
        if item["urn"] in urns and item["type"] != ROOT_TYPE and _is_managed(item)
    ]


def _register_resource(
    resource: Resource, inputs: Properties, known: Collection[str]
) -> Properties:
    """Registers a resource with the options that the state has, and returns its outputs."""
    from pulumi.runtime.proto import resource_pb2
    from pulumi.runtime.settings import get_monitor

    from warren.plan.sdk.structs import from_struct, to_struct

    def select_known(urns: Sequence[str] | None) -> list[str]:
        return [urn for urn in urns or () if urn in known]

    request_type = resource_pb2.RegisterResourceRequest
    request = request_type(
        type=resource["type"],
        name=_read_name(resource),
        parent=resource.get("parent", ""),
        custom=resource.get("custom", False),
        object=to_struct(inputs),
        provider=resource.get("provider", ""),
        dependencies=select_known(resource.get("dependencies")),
        propertyDependencies={
            key: request_type.PropertyDependencies(urns=select_known(urns))
            for key, urns in resource.get("propertyDependencies", {}).items()
        },
        protect=resource.get("protect", False),
        retainOnDelete=resource.get("retainOnDelete", False),
        deletedWith=resource.get("deletedWith", ""),
        ignoreChanges=resource.get("ignoreChanges", ()),
        additionalSecretOutputs=resource.get("additionalSecretOutputs", ()),
        acceptSecrets=True,
        acceptResources=True,
    )
    return from_struct(cast("Any", get_monitor()).RegisterResource(request).object)


def _read_name(resource: Resource) -> str:
    return resource["urn"].split("::", 3)[3]


def _read_provider(resource: Resource) -> str:
    """Returns the provider's URN; the state has its ID after it."""
    return resource.get("provider", "").rpartition("::")[0]


def _read_uid(outputs: object) -> str:
    return str(value_at(reveal_secrets(outputs), "metadata", "uid") or "")


def _map_children(value: Any, convert: Callable[[Any], Any]) -> Any:
    if isinstance(value, dict):
        return {key: convert(item) for key, item in cast("Properties", value).items()}
    if isinstance(value, list):
        return [convert(item) for item in cast("list[Any]", value)]
    return value


def _parse_secrets(value: Any) -> Any:
    if is_secret(value):
        return mark_secret(_parse_secrets(json.loads(value["plaintext"])))
    return _map_children(value, _parse_secrets)


def _convert_secrets(value: Any, wrap: Callable[[Any], Any]) -> Any:
    if is_secret(value):
        return wrap(reveal_secrets(value))
    return _map_children(value, lambda item: _convert_secrets(item, wrap))


def _replace_texts(value: Any, texts: dict[str, str]) -> Any:
    if isinstance(value, str):
        return texts.get(value, value)
    return _map_children(value, lambda item: _replace_texts(item, texts))
