"""Converts Helm values of RabbitMQ charts with the keys that Bitnami's chart introduced."""

from __future__ import annotations

import json
import re

from warren.components.settings.models.broker.broker import DEFAULT_CLUSTER_DOMAIN
from warren.components.shared.json_types import JsonObject
from warren.setup.importing import (
    cloudpirates,
    configuration,
    ingress,
    kubernetes_fields,
    scheduling,
    services,
)
from warren.setup.importing.default_user import take_default_user
from warren.setup.importing.definitions import SECTIONS
from warren.setup.importing.erlang_terms import ERLANG_TERMS_ADVICE
from warren.setup.importing.known_keys import (
    KnownKeys,
    mark_as_carried,
    note_disabled_keys,
    note_unconverted_keys,
)
from warren.setup.importing.manifests import Manifests
from warren.setup.importing.notes import Notes
from warren.setup.importing.parsing import refuse_deep_nesting
from warren.setup.importing.releases import Release, is_unknown_chart, merge_values
from warren.setup.importing.source import ImportSource
from warren.setup.importing.templates import render_configuration, render_values
from warren.setup.importing.variables import drop_variables
from warren.values import mapping_at, value_at

_MIRROR = (
    "brokers run RabbitMQ's official image, not the chart's; copy that image to your registry, and write "
    "broker.image"
)

KNOWN_KEYS: KnownKeys = {
    **dict.fromkeys(
        (
            "replicaCount",
            "auth",
            "resources",
            "service",
            "nodeSelector",
            "tolerations",
            "priorityClassName",
            "plugins",
            "extraPlugins",
            "configuration",
            "extraConfiguration",
            "memoryHighWatermark",
            "extraSecrets",
            "storageClass",
            "commonAnnotations",
            "podAnnotations",
            "commonLabels",
            "podLabels",
            "extraEnvVars",
            "podSecurityContext",
            "containerSecurityContext",
            "ingress",
            "affinity",
            "topologySpreadConstraints",
            "podAffinityPreset",
            "podAntiAffinityPreset",
            "loadDefinition",
            "definitions",
            "queue_leader_locator",
        ),
        "",
    ),
    "persistence": mark_as_carried("enabled", "size", "storageClass", "storageClassName"),
    "nodeAffinityPreset": mark_as_carried("type", "key", "values"),
    "extraContainerPorts": services.PORT_KEYS,
    "imagePullSecrets": "",
    "clusterDomain": "",
    **kubernetes_fields.SHARED_REASONS,
    **dict.fromkeys(
        ("nameOverride", "fullnameOverride", "namespaceOverride"), "warren names its objects"
    ),
    **dict.fromkeys(("rbac", "serviceAccount"), "warren makes the brokers' ServiceAccount"),
    **dict.fromkeys(("sidecars", "initContainers"), "warren runs no other containers"),
    "config": {},
    "queueBalancing": {},
    "metrics": "monitoring is under warren:monitoring: docs/monitoring.md",
    "networkPolicy": "warren writes the network policies",
    "pdb": "warren makes a PodDisruptionBudget",
    "clustering": "warren sets how brokers find each other",
    "peerDiscoveryK8sPlugin": "warren sets how brokers find each other",
    "managementPlugin": "the management plugin is always on",
    "resourcesPreset": "presets differ between the chart's versions; write broker.resources",
    **dict.fromkeys(
        ("communityPlugins", "installPlugins"),
        "brokers download no plugins; build them into broker.image: docs/rabbitmq.md",
    ),
    "advancedConfiguration": ERLANG_TERMS_ADVICE,
    "ldap": "see broker.authentication in docs/configuration.md",
    "global": {
        **mark_as_carried("storageClass", "defaultStorageClass", "imagePullSecrets"),
        "imageRegistry": _MIRROR,
        "compatibility": {"openshift": mark_as_carried("adaptSecurityContext")},
    },
    "tls": "for a certificate of your own write broker.certificate: docs/applications.md",
    "extraEnvVarsCM": "name each variable under broker.pods.env: docs/rabbitmq.md",
    "extraEnvVarsSecret": "name each variable under broker.pods.env: docs/rabbitmq.md",
}


TEMPLATED = (
    "configuration", "extraConfiguration", "extraSecrets", "definitions", "loadDefinition",
    "affinity", "topologySpreadConstraints", "extraEnvVars", "username", "password",
    "commonAnnotations", "podAnnotations", "commonLabels", "podLabels",
)  # fmt: skip
"""Keys whose variables are handled where they are converted."""

_SWITCHED_OFF = [(key, {"enabled": False}) for key in ("metrics", "ldap", "tls")]

_STORAGE_CLASS_PATHS = (
    "persistence.storageClass",
    "persistence.storageClassName",
    "storageClass",
    "global.storageClass",
    "global.defaultStorageClass",
)
"""The first one that has a value counts."""

_NO_CLASS = "-"

USERNAME = "user"
"""The default user of Bitnami's chart."""

_DEFAULTS = {"replicaCount": 1, "persistence": {"size": "8Gi"}}
"""Defaults of both charts that differ from warren's."""


def convert_release(
    release: Release, name: str, manifests: Manifests, source: ImportSource, notes: Notes
) -> None:
    """Adds a release's values, with its chart's defaults, to `source`.

    Args:
        name: the names of the values files, for messages.
        manifests: searched for the Secrets that the values name.
    """
    given, username = with_bitnami_keys(release)
    # Templates refer to the chart's own keys.
    context = merge_values({**_DEFAULTS, "auth": {"username": username}}, release.values)
    values = drop_variables(given, TEMPLATED, notes)
    source.advanced_config += str(given.get("advancedConfiguration") or "")
    if is_unknown_chart(release):
        context = release.values
        if values.pop("definitions", None):
            notes.add_omission(
                "definitions", "this chart's format is unknown; import an export of them"
            )
        notes.add_change(
            ("broker",),
            "the chart seems to be neither Bitnami's nor CloudPirates', so its defaults and users are "
            "unknown, and only keys that those have too are read; check broker.replicas and broker.storage",
        )
    else:
        _apply_chart_defaults(given, source.broker, notes)
    source.add_image_tag(mapping_at(values, "image").get("tag"))
    if service := values.get("fullnameOverride"):
        namespace = str(values.get("namespaceOverride") or "")
        source.clusters.own.services |= {
            (f"{service}{end}", namespace) for end in ("", "-headless")
        }
    kubernetes_fields.convert_replicas(values.get("replicaCount"), source.broker, notes)
    kubernetes_fields.convert_resources(values.get("resources"), source.broker, notes)
    kubernetes_fields.convert_placement(values, source.broker, notes)
    services.convert_service(
        values.get("service"), source.broker, notes, {"extraPorts": services.PORT_KEYS}
    )
    values = _take_pull_settings(values, source.broker, notes)
    _convert_cluster_domain(values.get("clusterDomain"), source, notes)
    _convert_storage(values, source, notes)
    for key in ("plugins", "extraPlugins"):
        plugins = values.get(key) or []
        source.plugins += (
            re.split(r"[\s,]+", plugins.strip()) if isinstance(plugins, str) else plugins
        )
    if locator := values.get("queue_leader_locator"):
        source.add_configuration({"queue_leader_locator": str(locator)}, notes)
    for key in ("configuration", "extraConfiguration"):
        if isinstance(text := values.get(key), str):
            text = render_configuration(text, context, key, notes)
            keys = configuration.parse_rabbitmq_conf(text, f"{name}: {key}", notes)
            source.add_configuration(keys, notes)
        elif text:
            notes.add_omission(key, "it is not the text of a rabbitmq.conf")
    _convert_memory_watermark(mapping_at(values, "memoryHighWatermark"), source, notes)
    _convert_pod_values(values, source.broker, notes)
    path = "extraEnvVars"
    variables = take_default_user(values.get(path), path, manifests, None, source, notes)
    kubernetes_fields.convert_environment(variables, path, source.broker, notes)
    _convert_tls(mapping_at(values, "auth", "tls"), source.broker, notes)
    _add_definitions(values, context, manifests, source, notes)
    services.convert_extra_ports(
        (values.get("service") or {}).get("extraPorts") or (),
        values.get("extraContainerPorts") or (),
        "extraContainerPorts",
        source,
        notes,
    )
    source.management = (
        ingress.convert_ingress(mapping_at(values, "ingress"), notes) or source.management
    )
    names = [values.get("nameOverride"), values.get("fullnameOverride")]
    affinity = scheduling.choose_chart_affinity(values, notes)
    scheduling.convert_scheduling(values | {"affinity": affinity}, names, source.broker, notes)
    # What is switched off in the chart, and off by default in a stack, stays as it was.
    active = {key: value for key, value in values.items() if (key, value) not in _SWITCHED_OFF}
    note_unconverted_keys(active, KNOWN_KEYS, "", notes)


def _convert_storage(values: JsonObject, source: ImportSource, notes: Notes) -> None:
    persistence: JsonObject = values.get("persistence") or {}
    if persistence.get("size"):
        source.broker["storage"] = str(persistence["size"])
    if persistence.get("enabled") is False:
        notes.add_omission("persistence.enabled", "each broker has a persistent volume")
    classes = {
        path: str(name)
        for path in _STORAGE_CLASS_PATHS
        if (name := value_at(values, *path.split(".")))
    }
    first = next(iter(classes.values()), source.storage_class)
    source.storage_class = "" if first == _NO_CLASS else first
    for path, name in classes.items():
        if first == _NO_CLASS:
            text = "'-' means no storage class; the brokers' volumes get the cluster's default one"
            notes.add_omission(path, text)
        elif name != first:
            notes.add_omission(path, f"the storage class is {first}")


def _convert_memory_watermark(watermark: JsonObject, source: ImportSource, notes: Notes) -> None:
    if not watermark.get("enabled", "value" in watermark):
        note_disabled_keys(watermark, "memoryHighWatermark", notes)
        return
    key = f"vm_memory_high_watermark.{watermark.get('type', 'relative')}"
    source.add_configuration({key: str(watermark.get("value", 0.4))}, notes)
    known = mark_as_carried("enabled", "type", "value")
    note_unconverted_keys(watermark, known, "memoryHighWatermark.", notes)


def _take_pull_settings(values: JsonObject, broker: JsonObject, notes: Notes) -> JsonObject:
    """Converts how images are pulled, and returns the values without those keys of `image`."""
    image = dict(mapping_at(values, "image"))
    for secrets in (
        mapping_at(values, "global").get("imagePullSecrets"),
        values.get("imagePullSecrets"),
        image.pop("pullSecrets", None),
    ):
        kubernetes_fields.convert_pull_secrets(secrets, broker, notes)
    policy = image.pop("pullPolicy", None)
    kubernetes_fields.convert_pull_policy(policy, "image.pullPolicy", broker, notes)
    return values | {"image": image} if mapping_at(values, "image") else values


def _convert_cluster_domain(domain: object, source: ImportSource, notes: Notes) -> None:
    if domain and domain != DEFAULT_CLUSTER_DOMAIN:
        source.broker["cluster_domain"] = source.clusters.own.domain = str(domain)
        notes.add_change(
            ("broker", "cluster_domain"),
            "the old cluster's domain; for a region with another one, write "
            "regions.<name>.broker.cluster_domain before the first `up`",
        )


def with_bitnami_keys(release: Release) -> tuple[JsonObject, str]:
    """Returns the values with Bitnami's keys, and the default user of their chart."""
    given = {key: value for key, value in release.values.items() if key != "sops"}
    if cloudpirates.is_cloudpirates(given, release.chart):
        return cloudpirates.to_bitnami_values(given), cloudpirates.USERNAME
    return given, USERNAME


def _apply_chart_defaults(values: JsonObject, broker: JsonObject, notes: Notes) -> None:
    if values.get("replicaCount") is None and "replicas" not in broker:
        broker["replicas"] = _DEFAULTS["replicaCount"]
        notes.add_change(("broker", "replicas"), "the chart's default; write 3 for production")
    if not mapping_at(values, "persistence").get("size") and "storage" not in broker:
        broker["storage"] = mapping_at(_DEFAULTS, "persistence")["size"]
        notes.add_change(("broker", "storage"), "the chart's default")


def _convert_pod_values(values: JsonObject, broker: JsonObject, notes: Notes) -> None:
    for key in ("annotations", "labels"):
        for values_key in (f"common{key.title()}", f"pod{key.title()}"):
            kubernetes_fields.add_pod_entries(
                key, values.get(values_key), values_key, broker, notes
            )
    keys = ("podSecurityContext", "containerSecurityContext")
    contexts = [mapping_at(values, key) for key in keys]
    enabled = [item for item in contexts if item.get("enabled") is not False]
    openshift = mapping_at(values, "global", "compatibility", "openshift")
    # Older charts have the pod's context only, so switching that one off is enough.
    is_left_to_platform = openshift.get("adaptSecurityContext") == "force" or (
        contexts[0] not in enabled and not any(enabled)
    )
    for key, context in zip(keys, contexts, strict=True):
        if context not in enabled:
            note_disabled_keys(context, key, notes)
        elif context and is_left_to_platform:
            notes.add_omission(key, "the cluster assigns user and groups")
    if is_left_to_platform:
        kubernetes_fields.use_platform_ids(broker, notes)
        return
    merged = {key: value for item in enabled for key, value in item.items()}
    kubernetes_fields.convert_security_context(merged, "securityContext", broker, notes)


def _convert_tls(tls: JsonObject, broker: JsonObject, notes: Notes) -> None:
    if not tls.get("enabled"):
        if tls:
            notes.add_omission("auth.tls", "clients always connect by TLS: docs/security.md")
        return
    kubernetes_fields.convert_certificate(tls.get("existingSecret"), broker, notes)
    # The chart verifies clients by default. With a full chain its Secret has no ca.crt.
    if tls.get("sslOptionsVerify") != "verify_none" and not tls.get("existingSecretFullChain"):
        secret = tls.get("existingSecret") or ("client-ca" if tls.get("caCertificate") else "")
        kubernetes_fields.convert_client_ca(secret, broker, notes)
    reasons = {
        **dict.fromkeys(
            ("enabled", "existingSecret", "existingSecretFullChain", "autoGenerated"), ""
        ),
        "sslOptionsVerify": "",
        "caCertificate": "put it into a Secret, and write broker.client_ca: docs/applications.md",
        "failIfNoPeerCert": kubernetes_fields.OPTIONAL_CERTIFICATES,
        **dict.fromkeys(
            ("serverCertificate", "serverKey"),
            "put it into a Secret, and write broker.certificate: docs/applications.md",
        ),
    }
    note_unconverted_keys(tls, reasons, "auth.tls.", notes)


def _add_definitions(
    values: JsonObject,
    context: JsonObject,
    manifests: Manifests,
    source: ImportSource,
    notes: Notes,
) -> None:
    """Adds the definitions in the values, and in the Secrets and ConfigMaps that these create or name."""
    texts = {
        f"extraSecrets.{name}.{key}": text
        for name, content in (values.get("extraSecrets") or {}).items()
        for key, text in mapping_at(content).items()
    }
    for key in ("loadDefinition", "definitions"):
        given = mapping_at(values, key)
        if not given.get("enabled"):
            note_disabled_keys(given, key, notes)
            continue
        known = mark_as_carried("enabled", "existingSecret", "existingConfigMap", *SECTIONS)
        note_unconverted_keys(given, known, f"{key}.", notes)
        stored = {
            **manifests.use_data("Secret", given.get("existingSecret")),
            **manifests.use_data("ConfigMap", given.get("existingConfigMap")),
        }
        for name in ("existingSecret", "existingConfigMap"):
            is_created = str(given.get(name)) in mapping_at(values, "extraSecrets")
            if given.get(name) and not stored and not is_created:
                notes.add_omission(f"{key}.{name}", "no imported file has this object")
        texts |= {f"{key}: {name}": text for name, text in stored.items()}
        if sections := {name: given[name] for name in SECTIONS if given.get(name)}:
            source.add_export(sections)
        elif not texts and not source.has_export:
            notes.add_omission(key, "name the file with the definitions too")
    for origin, text in texts.items():
        try:
            document = json.loads(render_values(text, context))
        except TypeError, ValueError:
            document = None
        if isinstance(document, dict):
            refuse_deep_nesting([document], origin)
            source.add_export(document)
        else:
            notes.add_omission(
                origin,
                "it is not JSON; if it is a template of definitions, import the file that it makes",
            )
