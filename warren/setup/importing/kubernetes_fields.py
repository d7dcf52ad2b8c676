"""Converts the Kubernetes fields that Helm values and operator objects share: resources, placement, pods."""

from __future__ import annotations

import json
from typing import Any

from warren.components.settings.models.broker.certificates import is_own_secret
from warren.components.settings.validation.credentials import is_credential
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.injection import drop_injections
from warren.setup.importing.known_keys import (
    KnownKeys,
    mark_as_carried,
    note_replaced_values,
    note_unconverted_keys,
)
from warren.setup.importing.notes import Notes
from warren.setup.importing.scraping import drop_unserved_targets
from warren.setup.importing.variables import is_variable
from warren.values import mapping_at

_IDS = {
    "runAsUser": "run_as_user",
    "runAsGroup": "run_as_group",
    "fsGroup": "fs_group",
    "supplementalGroups": "supplemental_groups",
}
_AMOUNT_KEYS: KnownKeys = {
    **mark_as_carried("cpu", "memory"),
    "ephemeral-storage": "brokers keep their data on their volume: broker.storage",
}
_RESOURCE_KEYS: KnownKeys = {
    "requests": _AMOUNT_KEYS,
    "limits": _AMOUNT_KEYS,
    "claims": "brokers claim no devices",
}
_REFERENCE_KEYS: KnownKeys = {
    **mark_as_carried("name", "key"),
    "optional": "pods do not start without the Secret or ConfigMap of a variable",
}
VARIABLE_KEYS: KnownKeys = {
    **mark_as_carried("name", "value"),
    "valueFrom": {
        "fieldRef": mark_as_carried("fieldPath", "apiVersion"),
        **dict.fromkeys(("secretKeyRef", "configMapKeyRef"), _REFERENCE_KEYS),
        # `convert_environment` reports these.
        **mark_as_carried("fileKeyRef", "resourceFieldRef"),
    },
}

SHARED_REASONS = {
    "image": "brokers run RabbitMQ's official image, and Bitnami's can't run here. For a copy of the "
    "official image, or one built from it, write broker.image",
    "livenessProbe": "write broker.liveness_probe",
    "terminationGracePeriodSeconds": "write broker.drain_timeout",
    "updateStrategy": "write broker.update_strategy",
    "envFrom": "name each variable under broker.pods.env: docs/rabbitmq.md",
}
"""Why keys are left out that both charts and the cluster operator have."""

OPTIONAL_CERTIFICATES = (
    "clients may also log in with a password alone, as warren's commands do. A user with password: none "
    "needs its certificate: docs/applications.md#client-certificates"
)

_IMAGE_USER = 999
"""The user of RabbitMQ's official image."""


def convert_resources(requirements: Any, broker: JsonObject, notes: Notes) -> None:
    """Sets the CPU and memory of `broker`."""
    note_unconverted_keys(requirements, _RESOURCE_KEYS, "resources.", notes)
    if not isinstance(requirements, dict):
        return
    requests, limits = requirements.get("requests") or {}, requirements.get("limits") or {}
    wanted = {
        "cpu_request": requests.get("cpu"),
        "cpu_limit": limits.get("cpu"),
        "memory": limits.get("memory") or requests.get("memory"),
    }
    if settings := {key: str(value) for key, value in wanted.items() if value is not None}:
        broker["resources"] = {**broker.get("resources", {}), **settings}
    if requests.get("memory") not in (None, wanted["memory"]):
        notes.add_change(
            ("broker", "resources", "memory"),
            f"a broker requests its limit, instead of resources.requests.memory {requests['memory']}",
        )


def convert_replicas(count: Any, broker: JsonObject, notes: Notes) -> None:
    """Sets the number of brokers, rounded up to an odd one."""
    if count is None:
        return
    if not str(count).isdecimal() or int(count) < 1:
        notes.add_omission(
            "the number of brokers", "it is no number of 1 or more; write broker.replicas"
        )
        return
    count = int(count)
    broker["replicas"] = count + 1 if count % 2 == 0 else count
    if count % 2 == 0:
        notes.add_change(
            ("broker", "replicas"),
            f"{count + 1} instead of {count}: with an even number of brokers, the loss of half of them stops "
            "quorum queues",
        )


def convert_placement(pod: JsonObject, broker: JsonObject, notes: Notes) -> None:
    """Sets the node selector, tolerations and priority class of `broker`."""
    settings = {
        "node_selector": pod.get("nodeSelector"),
        "tolerations": pod.get("tolerations"),
        "priority_class": pod.get("priorityClassName"),
    }
    if settings := {key: value for key, value in settings.items() if value}:
        broker["placement"] = {**broker.get("placement", {}), **settings}
    if "priority_class" in settings:
        notes.add_change(
            ("broker", "placement", "priority_class"),
            "each region's cluster needs this PriorityClass, or it refuses the pods",
        )
    if "node_selector" in settings:
        notes.add_change(
            ("broker", "placement", "node_selector"), "each region needs nodes with these labels"
        )


def convert_pull_secrets(secrets: Any, broker: JsonObject, notes: Notes) -> None:
    """Adds pull secrets to `broker`. Charts list names, and Kubernetes lists references."""
    if not secrets:
        return
    items = secrets if isinstance(secrets, list) else [secrets]
    names = [item.get("name") if isinstance(item, dict) else item for item in items]
    earlier = broker.get("image_pull_secrets", ())
    broker["image_pull_secrets"] = list(dict.fromkeys([*earlier, *filter(None, names)]))
    notes.add_change(
        ("broker", "image_pull_secrets"),
        "before the first `up`, create the brokers' namespace with these Secrets in each "
        "region, and write regions.<name>.existing_namespace: true",
    )


def convert_pull_policy(policy: Any, path: str, broker: JsonObject, notes: Notes) -> None:
    """Sets the pull policy, unless it relies on the old image being on the nodes."""
    if policy == "Never":
        notes.add_omission(path, "the nodes may not have the brokers' new image")
    elif policy:
        broker["image_pull_policy"] = policy


def add_pod_entries(key: str, values: Any, path: str, broker: JsonObject, notes: Notes) -> None:
    """Adds entries to `broker.pods`, without secrets and templates.

    Args:
        key: annotations, labels or env.
        path: the entries' path in the imported file.
    """
    if key == "annotations":
        values = drop_unserved_targets(values, path, notes)
    usable = usable_entries(values, path, f"broker.pods.{key}", notes)
    if key != "env":
        usable = drop_injections(usable, key, path, notes)
    if usable:
        entries = broker.setdefault("pods", {}).setdefault(key, {})
        note_replaced_values(entries, usable, f"{path}: ", notes)
        entries.update(usable)


def usable_entries(values: Any, path: str, setting: str, notes: Notes) -> JsonObject:
    """Returns the entries that are neither secrets nor templates, and notes the others.

    `path` is their path in the imported file, and `setting` the one in the stack file.
    """
    usable: JsonObject = {}
    if values and not isinstance(values, dict):
        notes.add_omission(path, f"it is not a mapping; write {setting}")
    for name, given in mapping_at(values).items():
        value = json.dumps(given) if isinstance(given, bool | int | float) else given
        if is_credential(str(name), value):
            reason = (
                "it looks like a secret; put it into a Kubernetes Secret: docs/rabbitmq.md#pods"
            )
        elif "{{" in str(value) or (is_variable(value) and "$(" not in value):
            # Kubernetes itself expands $(NAME) in variables.
            reason = f"it is a template; write its value under {setting}"
        elif str(name).startswith("prometheus.io/"):
            reason = "monitoring is under warren:monitoring: docs/monitoring.md"
        else:
            usable[str(name)] = value
            continue
        notes.add_omission(f"{path}: {name}", reason)
    return usable


def convert_environment(variables: Any, path: str, broker: JsonObject, notes: Notes) -> None:
    """Converts a container's `env` to `broker.pods.env`."""
    if not isinstance(variables, list):
        if variables:
            notes.add_omission(path, "it is not a list; write broker.pods.env")
        return
    values: JsonObject = {}
    for item in map(mapping_at, variables):
        name, source = str(item.get("name", "")), mapping_at(item, "valueFrom")
        note_unconverted_keys(item, VARIABLE_KEYS, f"{path}: {name}.", notes)
        if name in values:
            notes.add_omission(f"{path}: the first {name}", "a later one of this name replaces it")
        if not source:
            values[name] = item.get("value", "")
        elif field := mapping_at(source, "fieldRef"):
            values[name] = {"field": field.get("fieldPath")}
        elif reference := mapping_at(source, "secretKeyRef") or mapping_at(
            source, "configMapKeyRef"
        ):
            kind = "secret_name" if "secretKeyRef" in source else "config_map"
            values[name] = {kind: reference.get("name"), "key": reference.get("key")}
            notes.add_change(
                ("broker", "pods", "env"),
                "copy the Secrets and ConfigMaps of these variables to the brokers' namespace in each region",
            )
        else:
            notes.add_omission(
                f"{path}: {name}", "warren has no such source of variables: docs/rabbitmq.md#pods"
            )
    add_pod_entries("env", values, path, broker, notes)


def convert_security_context(
    context: JsonObject, path: str, broker: JsonObject, notes: Notes
) -> None:
    """Sets user and groups from the merged security contexts of a pod and its container."""
    ids = {ours: context[key] for key, ours in _IDS.items() if context.get(key) not in (None, [])}
    if ids.get("run_as_user") == 0:
        notes.add_omission(
            path, "Pod Security `restricted` refuses root; pods run as their image's user"
        )
        return
    if ids:
        broker.setdefault("pods", {})["security_context"] = {"run_as_user": _IMAGE_USER, **ids}
    fixed = dict.fromkeys(context, "warren sets this for Pod Security `restricted`")
    note_unconverted_keys(context, fixed | dict.fromkeys(("enabled", *_IDS), ""), f"{path}.", notes)


def use_platform_ids(broker: JsonObject, notes: Notes) -> None:
    """Leaves user and groups to the cluster."""
    broker.setdefault("pods", {})["security_context"] = "platform"
    notes.add_change(
        ("broker", "pods", "security_context"),
        "the cluster must assign user and fsGroup, as OpenShift does; elsewhere remove this key",
    )


def convert_certificate(secret: Any, broker: JsonObject, notes: Notes) -> None:
    """Sets the Secret with the server certificate, if one is named."""
    if not secret:
        return
    name = unreserved_secret_name(secret)
    broker["certificate"] = {"secret_name": name}
    notes.add_change(
        ("broker", "certificate"),
        f"copy the Secret to the brokers' namespace in each region, as {name}; add the host names that "
        "applications use as names, and a private CA as ca: docs/applications.md#your-own-certificate",
    )


def convert_client_ca(secret: Any, broker: JsonObject, notes: Notes) -> None:
    """Sets the Secret with the CA of client certificates, if one is named."""
    if not secret:
        return
    broker["client_ca"] = {"secret_name": unreserved_secret_name(secret)}
    notes.add_change(
        ("broker", "client_ca"),
        f"put the CA as ca.crt into the Secret {unreserved_secret_name(secret)} in the brokers' "
        "namespace in each "
        "region. Its certificates are optional, and log in without a password as the application user of "
        "their common name: docs/applications.md#your-own-certificate",
    )


def unreserved_secret_name(given: Any) -> str:
    """Returns a Secret's name, or another one if warren writes a Secret of this name."""
    return f"own-{given}" if is_own_secret(str(given)) else str(given)
