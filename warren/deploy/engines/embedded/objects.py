"""Applying and deleting Kubernetes objects, with their waits and replacements."""

from __future__ import annotations

import re
import shlex
import time
from collections.abc import Callable, Sequence
from typing import Any

from warren.clients.kubernetes import FIELD_MANAGER, ApiError, Cluster
from warren.clients.objects import ObjectRef, make_reference
from warren.components.shared.durations import parse_go_duration
from warren.deploy.engines.embedded.ignore_changes import fill_ignored_fields
from warren.deploy.engines.embedded.unchanged import is_same_generation, is_same_revision
from warren.deploy.engines.embedded.waiting import DEFAULT_SECONDS, job_failure, wait_until_ready
from warren.deploy.engines.missing_kinds import INSTALL_OPERATOR, OPERATOR_GROUP
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command, suggest_kubectl
from warren.values import Properties, mark_secret, reveal_secrets

NEVER_REPLACED_KINDS = ("PersistentVolumeClaim", "PersistentVolume", "Namespace")
"""Kinds that are never replaced: a replacement would delete what is in them."""

DELETE_SECONDS = 600

_SUPERSEDED_MANAGERS = ("kubectl", "before-first-apply", "pulumi-kubernetes", FIELD_MANAGER)
"""How the managers begin whose fields an update takes over unasked (the provider's `fixCSAFieldManagers`)."""


def build_body(type_: str, inputs: Properties) -> dict[str, Any]:
    """The object to apply: the inputs with API version and kind from the type token.

    Raises:
        WarrenError: it is not a plain object.
    """
    _, group_version, kind = type_.split(":")
    if kind.endswith(("List", "Patch")) or group_version.startswith(
        ("helm.sh", "yaml", "kustomize")
    ):
        raise WarrenError(
            f"The embedded engine does not support {type_}.",
            "Install the pulumi CLI and use --engine pulumi, or register plain objects.",
        )
    version = group_version.removeprefix("core/")
    body = reveal_secrets(inputs) | {"apiVersion": inputs.get("apiVersion", version), "kind": kind}
    if not (body.get("metadata") or {}).get("name"):
        raise WarrenError(
            f"A {kind} has no metadata.name.",
            "Set one: the embedded engine does not generate names.",
        )
    return body


def parse_timeout(text: str | None) -> float:
    """Seconds of a custom timeout such as `10m`, `90s` or `1h30m`."""
    return parse_go_duration(text or "") or DEFAULT_SECONDS


def apply_object(
    cluster: Cluster,
    body: dict[str, Any],
    *,
    replace: bool,
    seconds: float,
    progress: Progress,
    ignored: Sequence[str] = (),
    reruns: bool = False,
    force: bool = True,
    on_accepted: Callable[[], None] = lambda: None,
    last_applied: Properties | None = None,
) -> tuple[str, dict[str, Any]]:
    """Applies an object and waits until it is ready; what is ignored of it stays as it is.

    Args:
        replace: whether the object cannot be changed in place.
        seconds: time limit to become ready.
        progress: prints what it waits for.
        ignored: paths of ignored fields. A replacement ignores none.
        reruns: whether a Job that has failed is replaced.
        force: whether it takes over the fields of any other manager.
        on_accepted: is called once the API server has the change, before the wait.
        last_applied: the object after the last run, if its inputs are the same: if it has not changed since,
            there is nothing to apply. While its spec is the same, its pods are not awaited: as with Pulumi,
            a pod whose node is away must not stop an update of something else.

    Returns:
        What happened ("created", "updated", "replaced" or "unchanged") and the live object.
    """
    ref = make_reference(body)
    before = cluster.get(ref)
    replace = replace or (reruns and before is not None and bool(job_failure(before)))
    stored = (last_applied or {}).get("metadata") or {}

    def await_changes(live: dict[str, Any]) -> dict[str, Any]:
        if is_same_generation(live["metadata"], stored):
            return live
        return wait_until_ready(cluster, ref, live, seconds, progress)

    if before is not None and is_same_revision(before["metadata"], stored) and not replace:
        return "unchanged", await_changes(before)
    try:
        live = None
        if before is not None and not replace:
            live = _update_object(cluster, fill_ignored_fields(body, before, ignored), force=force)
            replace = live is None
        if before is not None and replace:
            _delete_for_replacement(cluster, ref, progress)
        live = live or cluster.apply(ref, body)
    except ApiError as error:
        raise _explain_rejection(cluster, ref, error) from None
    on_accepted()
    if before is None:
        outcome = "created"
    elif replace:
        outcome = "replaced"
    else:
        same = before["metadata"]["resourceVersion"] == live["metadata"]["resourceVersion"]
        outcome = "unchanged" if same else "updated"
    return outcome, await_changes(live)


def _update_object(cluster: Cluster, body: dict[str, Any], *, force: bool) -> dict[str, Any] | None:
    """Returns the updated object; None for a Job or an `immutable` object, which has to be replaced."""
    ref = make_reference(body)
    try:
        return cluster.apply(ref, body, force=force)
    except ApiError as error:
        is_immutable = error.status == 422 and "immutable" in error.message
        if is_immutable and (ref.kind == "Job" or body.get("immutable")):
            return None
        managers = re.findall(r'conflicts? with "([^"]+)"( with subresource)?', error.message)
        if not managers or any(
            subresource or not name.startswith(_SUPERSEDED_MANAGERS)
            for name, subresource in managers
        ):
            raise
    return cluster.apply(ref, body)


def _delete_for_replacement(cluster: Cluster, ref: ObjectRef, progress: Progress) -> None:
    """Deletes an object that cannot be changed in place, and a workload's pods with it."""
    if ref.kind in NEVER_REPLACED_KINDS:
        raise WarrenError(
            f"{ref} in context {cluster.context} cannot be changed in place, and replacing it would delete "
            "its contents.",
            "Undo the change, or move the contents and delete it by hand.",
        )
    progress(f"{ref}: replacing")
    cluster.delete(ref, "Foreground")
    wait_until_deleted(cluster, ref, DELETE_SECONDS, progress)


def _explain_rejection(cluster: Cluster, ref: ObjectRef, error: ApiError) -> WarrenError:
    remedy = {
        401: "The kubeconfig's credentials are invalid or have expired: log in again.",
        403: "Grant the kubeconfig's user this permission, or use another context.",
        404: "Check that the cluster supports this kind, and that the namespace exists.",
        409: "Undo the change, or remove that manager's entry from the object's managedFields.",
    }.get(error.status, f"Correct the settings, and run `{suggest_command('warren up')}` again.")
    if error.status == 403 and ref.kind == "Namespace":
        remedy += " If the namespace exists, write existing_namespace: true in its region."
    if error.status == 404 and ref.api_version.startswith(f"{OPERATOR_GROUP}/"):
        remedy = INSTALL_OPERATOR
    return WarrenError(f"{ref} in context {cluster.context} was rejected: {error}.", remedy)


def wait_until_deleted(
    cluster: Cluster, ref: ObjectRef, seconds: float, progress: Progress
) -> None:
    """Waits until an object that is being deleted is gone.

    Raises:
        WarrenError: it is still there when the time is over.
    """
    start, said = time.monotonic(), False
    while True:
        live = cluster.get(ref)
        if live is None:
            return
        waited = time.monotonic() - start
        if waited > 2 and not said:
            progress(f"{ref}: being deleted")
            said = True
        if waited > seconds:
            finalizers = live["metadata"].get("finalizers") or []
            describe = suggest_kubectl(
                cluster, ref.namespace, shlex.join(["describe", ref.kind, ref.name])
            )
            raise WarrenError(
                f"{ref} in context {cluster.context} was not deleted within {seconds:.0f} s "
                f"(finalizers: {', '.join(finalizers) or 'none'}).",
                f"Check what blocks it ({describe}), and run the command again.",
            )
        cluster.stop.sleep(0.3)


def delete_object(cluster: Cluster, body: dict[str, Any], progress: Progress) -> bool:
    """Deletes an object and waits until it is gone; False when it was gone already."""
    ref = make_reference(body)
    try:
        if not cluster.delete(ref):
            return False
    except ApiError as error:
        raise _explain_rejection(cluster, ref, error) from None
    wait_until_deleted(cluster, ref, DELETE_SECONDS, progress)
    return True


def object_outputs(live: dict[str, Any], inputs: Properties) -> Properties:
    """Returns the live object as outputs, without `managedFields` and with secrets marked."""
    outputs: Properties = {**live, "metadata": dict(live["metadata"])}
    outputs["metadata"].pop("managedFields", None)
    if live["kind"] == "Secret":
        for key in ("data", "stringData"):
            if key in outputs:
                outputs[key] = mark_secret(outputs[key])
        if "stringData" in inputs:
            outputs["stringData"] = mark_secret(reveal_secrets(inputs["stringData"]))
    return outputs


def unsupported_types(types: Sequence[str]) -> list[str]:
    """Returns the resource types that the embedded engine does not support."""
    prefixes = ("kubernetes:", "random:", "tls:", "pulumi:providers:kubernetes", "warren:")
    return sorted({item for item in types if not item.startswith(prefixes)})
