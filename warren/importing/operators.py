"""Converts objects of RabbitMQ's Kubernetes operators, such as RabbitmqCluster, Queue and Policy."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from warren.importing import configuration, kubernetes_fields, scheduling
from warren.importing.manifests import Manifests
from warren.importing.notes import Notes
from warren.importing.operator_users import read_username
from warren.importing.placeholders import drop_placeholders
from warren.importing.source import ImportSource
from warren.values import mapping_at

Item = dict[str, Any]

GROUP = "rabbitmq.com/"

_CLAIMS = "volumeClaimTemplates"

_CLUSTER_KEY_REASONS = {
    **dict.fromkeys(
        (
            *("replicas", "resources", "persistence", "rabbitmq", "tolerations", "service"),
            *("skipPostDeploySteps", "autoEnableAllFeatureFlags", "tls", "override", "affinity"),
        ),
        "",
    ),
    "image": "brokers run RabbitMQ's official image; for another one write broker.image",
    "secretBackend": "warren makes the passwords",
    "terminationGracePeriodSeconds": "write broker.drain_timeout",
}


def is_operator_object(document: Any) -> bool:
    return isinstance(document, dict) and str(document.get("apiVersion", "")).startswith(GROUP)


def separate_documents(text: str) -> str:
    """Inserts missing `---` between objects; without it, YAML lets each object replace the one before."""
    lines: list[str] = []
    begun = False
    for line in text.splitlines():
        if line.startswith("---"):
            begun = False
        elif re.match(r"apiVersion\s*:", line):
            if begun:
                lines.append("---")
            begun = True
        lines.append(line)
    return "\n".join(lines)


def convert_object(
    item: Item, name: str, manifests: Manifests, source: ImportSource, notes: Notes
) -> None:
    """Adds an object, with the Secret that it refers to, to `source`; `name` is its file's."""

    def read_secret(of: Item) -> Item:
        return manifests.use_data("Secret", _secret_name(of))

    manifests.mark_used(item)
    kind, spec = str(item.get("kind")), item.get("spec") or {}
    object_name = spec.get("name") or mapping_at(item, "metadata").get("name")
    if kind == "RabbitmqCluster":
        spec = drop_placeholders(spec, ("additionalConfig", "override", "affinity"), notes)
        _convert_cluster(spec, name, source, notes)
        for pod in (spec, mapping_at(spec, "override", "statefulSet", "spec", "template", "spec")):
            scheduling.convert_scheduling(pod, [object_name], source.broker, notes)
    elif kind in _CONVERTERS:
        if user := mapping_at(spec, "userReference").get("name"):
            spec = {
                **spec,
                "user": read_username(read_secret(manifests.find("User", user))) or user,
            }
        source.add_definitions(
            _CONVERTERS[kind]({**spec, "name": object_name, "secret": read_secret(item)})
        )
    else:
        notes.add_omission(
            f"{kind} '{object_name}'", _LEFT_OUT_REASONS.get(kind, "warren does not know this kind")
        )


def _secret_name(item: Item) -> str | None:
    """Returns the name of the Secret with an object's URIs, or with a user's name and password."""
    reference = mapping_at(item, "spec", "uriSecret") or mapping_at(
        item, "spec", "importCredentialsSecret"
    )
    return reference.get("name")


def _convert_cluster(spec: Item, name: str, source: ImportSource, notes: Notes) -> None:
    broker = source.broker
    source.add_image_tag(str(spec.get("image", "")).partition("@")[0].rpartition(":")[2])
    # The operator's own default is one broker.
    kubernetes_fields.convert_replicas(spec.get("replicas", 1), broker, notes)
    kubernetes_fields.convert_resources(spec.get("resources"), broker)
    kubernetes_fields.convert_placement(spec, broker)
    kubernetes_fields.convert_service(spec.get("service"), broker, notes)
    persistence = spec.get("persistence") or {}
    if persistence.get("storage"):
        broker["storage"] = str(persistence["storage"])
    source.storage_class = persistence.get("storageClassName") or source.storage_class
    rabbitmq = spec.get("rabbitmq") or {}
    source.plugins += rabbitmq.get("additionalPlugins") or []
    if rabbitmq.get("additionalConfig"):
        source.configuration |= configuration.parse_rabbitmq_conf(
            rabbitmq["additionalConfig"], f"{name}: additionalConfig"
        )
    reasons = {
        "additionalPlugins": "",
        "additionalConfig": "",
        "advancedConfig": "Erlang terms can't be imported; write them as keys of rabbitmq.conf",
    }
    kubernetes_fields.note_unconverted_keys(rabbitmq, reasons, "rabbitmq.", notes)
    tls = mapping_at(spec, "tls")
    kubernetes_fields.convert_certificate(tls.get("secretName"), broker, notes)
    kubernetes_fields.convert_client_ca(tls.get("caSecretName"), broker, notes)
    reasons = {"secretName": "", "disableNonTLSListeners": "", "caSecretName": ""}
    kubernetes_fields.note_unconverted_keys(tls, reasons, "tls.", notes)
    _convert_override(mapping_at(spec, "override"), broker, notes)
    _convert_claim_templates(mapping_at(spec, "override", "statefulSet", "spec"), source, notes)
    kubernetes_fields.note_unconverted_keys(spec, _CLUSTER_KEY_REASONS, "", notes)


def _convert_claim_templates(stateful_set: Item, source: ImportSource, notes: Notes) -> None:
    """Takes size and class from the claim `persistence`, which replaces the operator's own."""
    for claim in stateful_set.get(_CLAIMS) or ():
        name = mapping_at(claim, "metadata").get("name")
        path = f"override.statefulSet.spec.{_CLAIMS}.{name}"
        if name != "persistence":
            notes.add_omission(
                path, "a broker has one volume; add this one's size to broker.storage"
            )
            continue
        spec = drop_placeholders(mapping_at(claim, "spec"), (), notes, f"{path}.")
        if size := mapping_at(spec, "resources", "requests").get("storage"):
            source.broker["storage"] = str(size)
        source.storage_class = spec.get("storageClassName") or source.storage_class
        reasons = {"resources": "", "storageClassName": "", "accessModes": "", "volumeMode": ""}
        kubernetes_fields.note_unconverted_keys(spec, reasons, f"{path}.", notes)


def _convert_override(override: Item, broker: Item, notes: Notes) -> None:
    """Converts the pod template in `override`, and notes the keys that are not imported."""
    path = "override."
    for key in ("statefulSet", "spec", "template"):
        converted = {key: ""} | ({_CLAIMS: ""} if key == "template" else {})
        kubernetes_fields.note_unconverted_keys(override, converted, path, notes)
        override, path = mapping_at(override, key), f"{path}{key}."
    for key in ("annotations", "labels"):
        entries = mapping_at(override, "metadata").get(key)
        kubernetes_fields.add_pod_entries(key, entries, f"{path}metadata.{key}", broker, notes)
    pod, path = mapping_at(override, "spec"), f"{path}spec."
    kubernetes_fields.convert_placement(pod, broker)
    security, containers = mapping_at(pod, "securityContext"), pod.get("containers")
    for container in map(mapping_at, containers if isinstance(containers, list) else ()):
        container_path = f"{path}containers.{container.get('name')}"
        if container.get("name") != "rabbitmq":
            notes.add_omission(container_path, "warren runs no other containers")
            continue
        kubernetes_fields.convert_environment(
            container.get("env"), f"{container_path}.env", broker, notes
        )
        security = security | mapping_at(container, "securityContext")
        reasons = {"name": "", "env": "", "securityContext": ""}
        kubernetes_fields.note_unconverted_keys(container, reasons, f"{container_path}.", notes)
    # An empty context is how the operator is told to leave the IDs to OpenShift.
    if pod.get("securityContext") == {} and "runAsUser" not in security:
        kubernetes_fields.use_platform_ids(broker, notes)
    else:
        kubernetes_fields.convert_security_context(
            security, f"{path}securityContext", broker, notes
        )
    converted_keys = (
        "containers",
        "securityContext",
        "nodeSelector",
        "tolerations",
        "priorityClassName",
    )
    converted_keys += ("affinity", "topologySpreadConstraints")
    kubernetes_fields.note_unconverted_keys(pod, dict.fromkeys(converted_keys, ""), path, notes)


def _vhost_definitions(spec: Item) -> Item:
    limits = spec.get("limits") or {}
    value = {f"max-{key}": count for key, count in limits.items()}
    document: Item = {
        "vhosts": [
            {
                "name": spec["name"],
                "metadata": {
                    "tags": spec.get("tags"),
                    "default_queue_type": spec.get("defaultQueueType"),
                },
            }
        ]
    }
    if value:
        document["parameters"] = [
            {"component": "vhost-limits", "name": "limits", "vhost": spec["name"], "value": value}
        ]
    return document


def _queue_definitions(spec: Item) -> Item:
    arguments = {**(spec.get("arguments") or {})}
    if spec.get("type"):
        arguments["x-queue-type"] = spec["type"]
    # The operator's defaults.
    return {
        "queues": [_common_fields(spec, durable=spec.get("durable", False), arguments=arguments)]
    }


def _exchange_definitions(spec: Item) -> Item:
    exchange = _common_fields(
        spec,
        type=spec.get("type", "direct"),
        durable=spec.get("durable", False),
        arguments=spec.get("arguments"),
    )
    return {"exchanges": [exchange]}


def _common_fields(spec: Item, **more: Any) -> Item:
    return {
        "name": spec["name"],
        "vhost": spec.get("vhost", "/"),
        "auto_delete": spec.get("autoDelete", False),
        **more,
    }


def _binding_definitions(spec: Item) -> Item:
    return {
        "bindings": [
            {
                "vhost": spec.get("vhost", "/"),
                "source": spec.get("source"),
                "destination": spec.get("destination"),
                "destination_type": spec.get("destinationType", "queue"),
                "routing_key": spec.get("routingKey", ""),
                "arguments": spec.get("arguments"),
            }
        ]
    }


def _policy_definitions(spec: Item) -> Item:
    return {
        "policies": [
            {
                **{key: spec.get(key) for key in ("name", "pattern", "definition")},
                "vhost": spec.get("vhost", "/"),
                "apply-to": spec.get("applyTo", "all"),
                "priority": spec.get("priority", 0),
            }
        ]
    }


def _operator_policy_definitions(spec: Item) -> Item:
    value = {
        "pattern": spec.get("pattern"),
        "definition": spec.get("definition"),
        "apply-to": spec.get("applyTo", "queues"),
        "priority": spec.get("priority", 0),
    }
    return {
        "parameters": [
            {
                "component": "operator_policy",
                "name": spec["name"],
                "vhost": spec.get("vhost", "/"),
                "value": value,
            }
        ]
    }


def _user_definitions(spec: Item) -> Item:
    limits = {f"max-{key}": count for key, count in mapping_at(spec, "userLimits").items()}
    secret = spec["secret"]
    login = {"password": secret.get("password"), "password_hash": secret.get("passwordHash")}
    user = {
        "name": read_username(secret) or spec["name"],
        "tags": spec.get("tags"),
        "limits": limits,
    }
    return {"users": [user | {key: value for key, value in login.items() if value}]}


def _permission_converter(section: str) -> Callable[[Item], Item]:
    def to_definitions(spec: Item) -> Item:
        # The operator sends a missing pattern as an empty one, which allows nothing.
        given = {"write": "", "read": "", **mapping_at(spec, "permissions")}
        return {section: [{"user": spec["user"], "vhost": spec.get("vhost", "/"), **given}]}

    return to_definitions


def _parameter_converter(component: str) -> Callable[[Item], Item]:
    def to_definitions(spec: Item) -> Item:
        # RabbitMQ's keys, in camel case.
        uris = {key: spec["secret"][key].split(",") for key in _URIS if key in spec["secret"]}
        value = {
            re.sub(r"(?<=[a-z])(?=[A-Z])", "-", key).lower(): given
            for key, given in (spec | uris).items()
            if key not in _NO_VALUE
        }
        item = {"component": component, "name": spec["name"], "vhost": spec.get("vhost", "/")}
        return {"parameters": [{**item, "value": value}]}

    return to_definitions


_URIS = ("uri", "srcUri", "destUri")
_NO_VALUE = ("name", "vhost", "secret", "uriSecret", "deletionPolicy", "rabbitmqClusterReference")

_CONVERTERS: Mapping[str, Callable[[Item], Item]] = {
    "Vhost": _vhost_definitions,
    "Queue": _queue_definitions,
    "Exchange": _exchange_definitions,
    "Binding": _binding_definitions,
    "Policy": _policy_definitions,
    "OperatorPolicy": _operator_policy_definitions,
    "User": _user_definitions,
    "Permission": _permission_converter("permissions"),
    "TopicPermission": _permission_converter("topic_permissions"),
    "Federation": _parameter_converter("federation-upstream"),
    "Shovel": _parameter_converter("shovel"),
}

_LEFT_OUT_REASONS = {
    "SchemaReplication": "the topology is the same in all regions: warren:topology",
    "SuperStream": "declare its streams and their bindings under topology.vhosts",
}
