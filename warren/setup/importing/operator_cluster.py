"""Converts a RabbitmqCluster of RabbitMQ's cluster operator to the brokers' settings."""

from __future__ import annotations

from warren.components.shared.json_types import JsonObject
from warren.setup.importing import configuration, kubernetes_fields, scheduling, services
from warren.setup.importing.default_user import take_default_user
from warren.setup.importing.known_keys import note_replaced_values, note_unconverted_keys
from warren.setup.importing.manifests import Manifests
from warren.setup.importing.notes import Notes
from warren.setup.importing.operator_cluster_keys import CLAIM_KEYS, CLUSTER_KEYS, CONTAINER_KEYS
from warren.setup.importing.releases import merge_values
from warren.setup.importing.source import ImportSource
from warren.setup.importing.variables import drop_variables
from warren.values import mapping_at

_SET = "override.statefulSet.spec"
_CONTAINER = f"{_SET}.template.spec.containers.rabbitmq"

_AS_IN_WARREN = [("accessModes", ["ReadWriteOnce"]), ("volumeMode", "Filesystem")]

_NAMED_PORTS = {
    "amqp": 5672,
    "amqps": 5671,
    "management": 15672,
    "management-tls": 15671,
    "prometheus": 15692,
    "prometheus-tls": 15691,
}
"""Ports that the operator gives the container, and a Service can name."""


def convert_cluster(
    cluster: JsonObject, file: str, manifests: Manifests, source: ImportSource, notes: Notes
) -> None:
    """Adds a RabbitmqCluster to `source`; `file` is its file's name in errors."""
    source.is_of_operator = True
    metadata = mapping_at(cluster, "metadata")
    spec = drop_variables(
        cluster.get("spec") or {}, ("additionalConfig", "override", "affinity"), notes
    )
    source.advanced_config += str(
        mapping_at(cluster, "spec", "rabbitmq").get("advancedConfig") or ""
    )
    name, namespace = metadata.get("name"), str(metadata.get("namespace") or "")
    source.clusters.own.services |= {(f"{name}{end}", namespace) for end in ("", "-nodes")}
    stateful_set = mapping_at(spec, "override", "statefulSet", "spec")
    pod = mapping_at(stateful_set, "template", "spec")
    container = _select_container(pod, notes)
    earlier_user = source.configuration.get("default_user")
    with source.noting_replacements(notes):
        _convert_size(spec, stateful_set, container, source, notes)
        _convert_spec(spec, file, source, notes)
    with source.noting_replacements(notes):
        _convert_service_override(spec, container, source, notes)
        _convert_claim_templates(stateful_set, source, notes)
        _convert_pod(mapping_at(stateful_set, "template"), container, source.broker, notes)
        path = f"{_CONTAINER}.env"
        variables = take_default_user(container.get("env"), path, manifests, cluster, source, notes)
        kubernetes_fields.convert_environment(variables, path, source.broker, notes)
    source.has_cluster_user |= source.configuration.get("default_user") != earlier_user
    for item in (spec, pod):
        with source.noting_replacements(notes):
            scheduling.convert_scheduling(item, [name], source.broker, notes)
    note_unconverted_keys(spec, CLUSTER_KEYS, "", notes)


def _select_container(pod: JsonObject, notes: Notes) -> JsonObject:
    """Returns the broker's container, and notes its keys that are left out and all other containers."""
    containers = pod.get("containers")
    selected: JsonObject = {}
    for container in map(mapping_at, containers if isinstance(containers, list) else ()):
        path = f"{_SET}.template.spec.containers.{container.get('name')}"
        if container.get("name") == "rabbitmq":
            note_unconverted_keys(container, CONTAINER_KEYS, f"{path}.", notes)
            note_replaced_values(selected, container, f"{path}.", notes)
            selected = selected | container
        else:
            notes.add_omission(path, "warren runs no other containers")
    return selected


def _convert_size(
    spec: JsonObject,
    stateful_set: JsonObject,
    container: JsonObject,
    source: ImportSource,
    notes: Notes,
) -> None:
    """Converts the number and resources of brokers, of which the override has the last word."""
    own = {key: spec[key] for key in ("replicas", "resources") if key in spec}
    override = {"replicas": stateful_set.get("replicas"), "resources": container.get("resources")}
    override = {key: value for key, value in override.items() if value is not None}
    note_replaced_values(own, override, "", notes)
    size = merge_values(own, override)
    # The operator's own default is one broker.
    count = size.get("replicas", source.broker.get("replicas", 1))
    kubernetes_fields.convert_replicas(count, source.broker, notes)
    kubernetes_fields.convert_resources(size.get("resources"), source.broker, notes)


def _convert_spec(spec: JsonObject, file: str, source: ImportSource, notes: Notes) -> None:
    broker = source.broker
    source.add_image_tag(str(spec.get("image", "")).partition("@")[0].rpartition(":")[2])
    kubernetes_fields.convert_pull_secrets(spec.get("imagePullSecrets"), broker, notes)
    kubernetes_fields.convert_placement(spec, broker, notes)
    services.convert_service(spec.get("service"), broker, notes, {})
    persistence = spec.get("persistence") or {}
    if persistence.get("storage") not in (None, ""):
        broker["storage"] = str(persistence["storage"])
    source.storage_class = persistence.get("storageClassName") or source.storage_class
    rabbitmq = spec.get("rabbitmq") or {}
    source.plugins += rabbitmq.get("additionalPlugins") or []
    if text := rabbitmq.get("additionalConfig"):
        keys = configuration.parse_rabbitmq_conf(text, f"{file}: additionalConfig", notes)
        source.add_configuration(keys, notes)
    tls = mapping_at(spec, "tls")
    kubernetes_fields.convert_certificate(tls.get("secretName"), broker, notes)
    kubernetes_fields.convert_client_ca(tls.get("caSecretName"), broker, notes)
    if tls.get("disableNonTLSListeners") is False:
        notes.add_omission("tls.disableNonTLSListeners", "brokers listen by TLS only")


def _convert_service_override(
    spec: JsonObject, container: JsonObject, source: ImportSource, notes: Notes
) -> None:
    service = mapping_at(spec, "override", "service")
    path = "override.service.spec."
    given = drop_variables(mapping_at(service, "spec"), (), notes, path)
    annotations = mapping_at(service, "metadata", "annotations")
    given["annotations"] = drop_variables(
        annotations, (), notes, "override.service.metadata.annotations."
    )
    services.convert_service(given, source.broker, notes, {"ports": services.PORT_KEYS}, path)
    ports = [
        port | {"targetPort": _NAMED_PORTS.get(port.get("targetPort"), port.get("targetPort"))}
        for port in given.get("ports") or ()
    ]
    services.convert_extra_ports(
        ports, container.get("ports") or (), f"{_CONTAINER}.ports", source, notes
    )


def _convert_claim_templates(stateful_set: JsonObject, source: ImportSource, notes: Notes) -> None:
    """Takes size and class from the claim `persistence`, which replaces the operator's own."""
    for claim in stateful_set.get("volumeClaimTemplates") or ():
        name = mapping_at(claim, "metadata").get("name")
        path = f"{_SET}.volumeClaimTemplates.{name}"
        if name != "persistence":
            notes.add_omission(
                path, "a broker has one volume; add this one's size to broker.storage"
            )
            continue
        spec = drop_variables(mapping_at(claim, "spec"), (), notes, f"{path}.spec.")
        if size := mapping_at(spec, "resources", "requests").get("storage"):
            source.broker["storage"] = str(size)
        source.storage_class = spec.get("storageClassName") or source.storage_class
        given = {key: value for key, value in spec.items() if (key, value) not in _AS_IN_WARREN}
        note_unconverted_keys(claim | {"spec": given}, CLAIM_KEYS, f"{path}.", notes)


def _convert_pod(
    template: JsonObject, container: JsonObject, broker: JsonObject, notes: Notes
) -> None:
    for key in ("annotations", "labels"):
        entries, path = mapping_at(template, "metadata").get(key), f"{_SET}.template.metadata.{key}"
        kubernetes_fields.add_pod_entries(key, entries, path, broker, notes)
    pod = mapping_at(template, "spec")
    kubernetes_fields.convert_placement(pod, broker, notes)
    kubernetes_fields.convert_pull_secrets(pod.get("imagePullSecrets"), broker, notes)
    key = "imagePullPolicy"
    kubernetes_fields.convert_pull_policy(container.get(key), f"{_CONTAINER}.{key}", broker, notes)
    security = mapping_at(pod, "securityContext") | mapping_at(container, "securityContext")
    # An empty context is how the operator is told to leave the IDs to OpenShift.
    if pod.get("securityContext") == {} and "runAsUser" not in security:
        kubernetes_fields.use_platform_ids(broker, notes)
    else:
        path = f"{_SET}.template.spec.securityContext"
        kubernetes_fields.convert_security_context(security, path, broker, notes)
