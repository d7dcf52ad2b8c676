"""Converts objects of RabbitMQ's Kubernetes operators, such as RabbitmqCluster, Queue and Policy."""

from __future__ import annotations

import re
from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing import configuration, kubernetes_fields, scheduling
from warren.setup.importing.erlang_terms import ERLANG_TERMS_ADVICE
from warren.setup.importing.known_keys import (
    CARRIED,
    KnownKeys,
    mark_as_carried,
    note_unconverted_keys,
)
from warren.setup.importing.manifests import Manifests
from warren.setup.importing.notes import Notes
from warren.setup.importing.operator_topology import CONVERTERS, note_unconverted_spec_keys
from warren.setup.importing.operator_users import read_username
from warren.setup.importing.placeholders import drop_placeholders
from warren.setup.importing.source import ImportSource
from warren.values import mapping_at

GROUP = "rabbitmq.com/"

_CLAIMS = "volumeClaimTemplates"

_AS_IN_WARREN = [("accessModes", ["ReadWriteOnce"]), ("volumeMode", "Filesystem")]

_OBJECT_KEYS = mark_as_carried("apiVersion", "kind", "metadata", "spec", "status")

_SECRET_KEYS = ("username", "password", "passwordHash", "uri", "srcUri", "destUri")

_CLUSTER_KEYS: KnownKeys = {
    **dict.fromkeys(
        (
            *("replicas", "resources", "rabbitmq", "tolerations", "service"),
            *("tls", "override", "affinity"),
        ),
        "",
    ),
    "persistence": mark_as_carried("storage", "storageClassName"),
    **dict.fromkeys(
        ("skipPostDeploySteps", "autoEnableAllFeatureFlags"),
        "it is a setting of the operator itself",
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
    item: JsonObject, name: str, manifests: Manifests, source: ImportSource, notes: Notes
) -> None:
    """Adds an object, with the Secret that it refers to, to `source`; `name` is its file's."""

    def read_secret(of: JsonObject) -> JsonObject:
        return manifests.use_data("Secret", _secret_name(of), of, _SECRET_KEYS)

    manifests.mark_used(item)
    kind, spec = str(item.get("kind")), item.get("spec") or {}
    object_name = spec.get("name") or mapping_at(item, "metadata").get("name")
    if other := manifests.find_other_cluster(item):
        notes.add_omission(
            f"{kind} '{object_name}'",
            f"it is of another RabbitMQ, '{other}'; import that into its own stack",
        )
        return
    note_unconverted_keys(item, _OBJECT_KEYS, f"{kind} '{object_name}': ", notes)
    if kind == "RabbitmqCluster":
        spec = drop_placeholders(spec, ("additionalConfig", "override", "affinity"), notes)
        namespace = str(mapping_at(item, "metadata").get("namespace") or "")
        source.clusters.own.services |= {
            (f"{object_name}{end}", namespace) for end in ("", "-nodes")
        }
        with source.noting_replacements(notes):
            _convert_cluster(spec, name, source, notes)
        for pod in (spec, mapping_at(spec, "override", "statefulSet", "spec", "template", "spec")):
            with source.noting_replacements(notes):
                scheduling.convert_scheduling(pod, [object_name], source.broker, notes)
    elif kind in CONVERTERS:
        note_unconverted_spec_keys(kind, spec, f"{kind} '{object_name}': ", notes)
        if user := mapping_at(spec, "userReference").get("name"):
            spec = {
                **spec,
                "user": read_username(read_secret(manifests.find("User", user, item))) or user,
            }
        source.add_definitions(
            CONVERTERS[kind]({**spec, "name": object_name, "secret": read_secret(item)})
        )
    else:
        notes.add_omission(
            f"{kind} '{object_name}'", _LEFT_OUT_REASONS.get(kind, "warren does not know this kind")
        )


def _secret_name(item: JsonObject) -> str | None:
    """Returns the name of the Secret with an object's URIs, or with a user's name and password."""
    reference = mapping_at(item, "spec", "uriSecret") or mapping_at(
        item, "spec", "importCredentialsSecret"
    )
    return reference.get("name")


def _convert_cluster(spec: JsonObject, name: str, source: ImportSource, notes: Notes) -> None:
    broker = source.broker
    source.add_image_tag(str(spec.get("image", "")).partition("@")[0].rpartition(":")[2])
    # The operator's own default is one broker.
    kubernetes_fields.convert_replicas(
        spec.get("replicas", broker.get("replicas", 1)), broker, notes
    )
    kubernetes_fields.convert_resources(spec.get("resources"), broker, notes)
    kubernetes_fields.convert_placement(spec, broker)
    kubernetes_fields.convert_service(spec.get("service"), broker, notes, {})
    persistence = spec.get("persistence") or {}
    if persistence.get("storage"):
        broker["storage"] = str(persistence["storage"])
    source.storage_class = persistence.get("storageClassName") or source.storage_class
    rabbitmq = spec.get("rabbitmq") or {}
    source.plugins += rabbitmq.get("additionalPlugins") or []
    if rabbitmq.get("additionalConfig"):
        keys = configuration.parse_rabbitmq_conf(
            rabbitmq["additionalConfig"], f"{name}: additionalConfig", notes
        )
        source.add_configuration(keys, notes)
    reasons = {
        "additionalPlugins": "",
        "additionalConfig": "",
        "advancedConfig": ERLANG_TERMS_ADVICE,
    }
    note_unconverted_keys(rabbitmq, reasons, "rabbitmq.", notes)
    tls = mapping_at(spec, "tls")
    kubernetes_fields.convert_certificate(tls.get("secretName"), broker, notes)
    kubernetes_fields.convert_client_ca(tls.get("caSecretName"), broker, notes)
    reasons = mark_as_carried("secretName", "caSecretName")
    is_plain_off = tls.get("disableNonTLSListeners")
    reasons["disableNonTLSListeners"] = CARRIED if is_plain_off else "brokers listen by TLS only"
    note_unconverted_keys(tls, reasons, "tls.", notes)
    with source.noting_replacements(notes):
        _convert_override(mapping_at(spec, "override"), broker, notes)
        _convert_claim_templates(mapping_at(spec, "override", "statefulSet", "spec"), source, notes)
    note_unconverted_keys(spec, _CLUSTER_KEYS, "", notes)


def _convert_claim_templates(stateful_set: JsonObject, source: ImportSource, notes: Notes) -> None:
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
        given = {key: value for key, value in spec.items() if (key, value) not in _AS_IN_WARREN}
        known = {
            "resources": {"requests": mark_as_carried("storage")},
            **mark_as_carried("storageClassName"),
        }
        note_unconverted_keys(given, known, f"{path}.", notes)
        known = {
            **mark_as_carried("apiVersion", "kind", "spec"),
            "metadata": mark_as_carried("name", "namespace"),
        }
        note_unconverted_keys(claim, known, f"{path}.", notes)


def _convert_override(override: JsonObject, broker: JsonObject, notes: Notes) -> None:
    """Converts the pod template in `override`, and notes the keys that are not imported."""
    path = "override."
    for key in ("statefulSet", "spec", "template"):
        converted = {key: ""} | ({_CLAIMS: ""} if key == "template" else {})
        note_unconverted_keys(override, converted, path, notes)
        override, path = mapping_at(override, key), f"{path}{key}."
    known = {"metadata": mark_as_carried("annotations", "labels"), **mark_as_carried("spec")}
    note_unconverted_keys(override, known, path, notes)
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
        note_unconverted_keys(container, reasons, f"{container_path}.", notes)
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
    note_unconverted_keys(pod, dict.fromkeys(converted_keys, ""), path, notes)


_LEFT_OUT_REASONS = {
    "SchemaReplication": "the topology is the same in all regions: warren:topology",
    "SuperStream": "declare its streams and their bindings under topology.vhosts",
}
