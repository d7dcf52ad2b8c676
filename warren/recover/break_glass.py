"""Reads the stack's outputs from a region (`--break-glass`), without the stack's state."""

from __future__ import annotations

import base64
import json
from dataclasses import replace
from pathlib import Path
from urllib.parse import quote

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.reasons import UnansweredError
from warren.clients.stack.region import NotDeclaredError, read_secret
from warren.components.shared.client_settings import CLIENT_KEY, parse_client_document
from warren.components.shared.stack_outputs import (
    OUTPUTS_COMPONENT,
    OUTPUTS_KEY,
    OUTPUTS_SECRET,
    OutputsError,
    RegionOutputs,
    StackOutputs,
    decode_outputs_copy,
)
from warren.errors import WarrenError
from warren.project.suggestions import suggest_command

_SELECTOR = f"app.kubernetes.io/name=rabbitmq,app.kubernetes.io/component={OUTPUTS_COMPONENT}"


def read_outputs_from_region(
    context: str, kubeconfig: str | None, directory: Path, user: str | None = None
) -> StackOutputs[str]:
    """Returns the outputs that a region stores.

    Args:
        context: the Kubernetes context of its cluster.
        kubeconfig: the kubeconfig with the context; None for the user's.
        directory: to which a path is relative.
        user: of an application, whose password and client settings are read too.

    Raises:
        WarrenError: the cluster does not answer, has no stack or several, or there is no such user.
    """
    cluster = Cluster(kubeconfig, context, directory)
    cluster.check_reachable(attempts=2)
    try:
        records = cluster.request(
            "GET", f"/api/v1/secrets?labelSelector={quote(_SELECTOR, safe='')}"
        )["items"]
    except (ApiError, UnansweredError) as error:
        raise WarrenError(
            f"Cannot list Secrets with context '{context}': {error}.",
            "Use a context that has this permission.",
        ) from None
    if len(records) != 1:
        namespaces = ", ".join(item["metadata"]["namespace"] for item in records) or "none"
        raise WarrenError(
            f"The cluster of context '{context}' has {len(records)} estates instead of one (Secrets "
            f"{OUTPUTS_SECRET} in the namespaces: {namespaces}).",
            f"If there is none, check the context, or run `{suggest_command('warren up')}` once with this "
            "version. If there are "
            "several, run the command in the stack's project.",
        )
    try:
        record = base64.b64decode(records[0]["data"][OUTPUTS_KEY]).decode()
        outputs = decode_outputs_copy(record)
    except (KeyError, ValueError, OutputsError):
        raise WarrenError(
            f"The stack in context '{context}' is from another version of warren.",
            "Use the version that deployed it.",
        ) from None
    if user is not None:
        outputs = _add_user(outputs, cluster, user)
    return replace(
        outputs,
        regions={
            name: _substitute_kubeconfig(region, kubeconfig, directory)
            for name, region in outputs.regions.items()
        },
    )


def _add_user(outputs: StackOutputs[str], cluster: Cluster, user: str) -> StackOutputs[str]:
    # Imported late: loading the settings takes half a second.
    from warren.components.settings.models.topology.users import user_secret_name

    try:
        document = json.loads(
            read_secret(cluster, outputs.namespace, user_secret_name(user), CLIENT_KEY)
        )
        client = parse_client_document(document)
        password = document["password"]  # None if only the application knows it
        return replace(
            outputs, client=client, users={} if password is None else {user: str(password)}
        )
    except (NotDeclaredError, KeyError, ValueError, TypeError):
        raise WarrenError(
            f"There is no application user '{user}' in the region.", "Choose a declared user.", 2
        ) from None
    except (ApiError, UnansweredError) as error:
        raise WarrenError(
            f"Cannot read the Secret of user '{user}': {error}.",
            "Use a context that has this permission.",
        ) from None


def _substitute_kubeconfig(
    region: RegionOutputs[str], kubeconfig: str | None, directory: Path
) -> RegionOutputs[str]:
    """Returns the region with the given kubeconfig, if its own is a file that does not exist here."""
    own = region.kubeconfig
    if own is None or "\n" in own or (directory / own).exists():
        return region
    return replace(region, kubeconfig=kubeconfig)
