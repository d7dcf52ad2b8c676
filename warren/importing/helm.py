"""Converts Helm values of RabbitMQ charts with the keys that Bitnami's chart introduced."""

from __future__ import annotations

import json
import re
from typing import Any

from warren.importing import cloudpirates, configuration, ingress, kubernetes_fields, scheduling
from warren.importing.definitions import SECTIONS
from warren.importing.manifests import Manifests
from warren.importing.notes import Notes
from warren.importing.placeholders import PLACEHOLDER_REASON, drop_placeholders
from warren.importing.releases import Release, is_unknown_chart, merge_values
from warren.importing.source import ImportSource
from warren.importing.templates import render_configuration, render_values
from warren.values import mapping_at

Item = dict[str, Any]

_LEFT_OUT_REASONS = {
    **dict.fromkeys(
        (
            *("replicaCount", "auth", "persistence", "resources", "service", "nodeSelector"),
            *("tolerations", "priorityClassName", "plugins", "extraPlugins", "configuration"),
            *("extraConfiguration", "memoryHighWatermark", "extraSecrets", "storageClass"),
            *("commonAnnotations", "podAnnotations", "commonLabels", "podLabels", "extraEnvVars"),
            *("podSecurityContext", "containerSecurityContext", "ingress", "extraContainerPorts"),
            *("affinity", "topologySpreadConstraints", "podAffinityPreset"),
            *("podAntiAffinityPreset", "nodeAffinityPreset", "loadDefinition", "definitions"),
            *("config", "queueBalancing", "queue_leader_locator"),
        ),
        "",
    ),
    "image": "brokers run RabbitMQ's official image; for another one write broker.image",
    "metrics": "monitoring is under warren:monitoring: docs/monitoring.md",
    "networkPolicy": "warren writes the network policies",
    "pdb": "warren makes a PodDisruptionBudget",
    "clustering": "warren sets how brokers find each other",
    "peerDiscoveryK8sPlugin": "warren sets how brokers find each other",
    "managementPlugin": "the management plugin is always on",
    "resourcesPreset": "presets differ between the chart's versions; write broker.resources",
    "livenessProbe": "write broker.liveness_probe",
    "terminationGracePeriodSeconds": "write broker.drain_timeout",
    "updateStrategy": "write broker.update_strategy",
    **dict.fromkeys(
        ("communityPlugins", "installPlugins"),
        "brokers download no plugins; build them into broker.image: docs/rabbitmq.md",
    ),
    "advancedConfiguration": "Erlang terms can't be imported; write them as keys of rabbitmq.conf",
    "ldap": "see broker.authentication in docs/configuration.md",
    "global": "only its storage class is needed",
    "tls": "for a certificate of your own write broker.certificate: docs/applications.md",
    "extraEnvVarsCM": "name each variable under broker.pods.env: docs/rabbitmq.md",
    "extraEnvVarsSecret": "name each variable under broker.pods.env: docs/rabbitmq.md",
}


_TEMPLATED = (
    *("configuration", "extraConfiguration", "extraSecrets", "definitions", "loadDefinition"),
    *("affinity", "topologySpreadConstraints", "extraEnvVars", "username", "password"),
    *("commonAnnotations", "podAnnotations", "commonLabels", "podLabels"),
)
"""Keys whose placeholders are handled where they are converted."""

_USERNAME = "user"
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
    given, username = _with_bitnami_keys(release)
    # Templates refer to the chart's own keys.
    context = merge_values({**_DEFAULTS, "auth": {"username": username}}, release.values)
    values = drop_placeholders(given, _TEMPLATED, notes)
    if is_unknown_chart(release):
        context = release.values
        notes.add_change(
            ("broker",),
            "the chart seems to be neither Bitnami's nor CloudPirates', so its defaults and users are "
            "unknown, and only keys that those have too are read; check broker.replicas and broker.storage",
        )
    else:
        _apply_chart_defaults(given, source.broker, notes)
    source.add_image_tag(mapping_at(values, "image").get("tag"))
    kubernetes_fields.convert_replicas(values.get("replicaCount"), source.broker, notes)
    kubernetes_fields.convert_resources(values.get("resources"), source.broker)
    kubernetes_fields.convert_placement(values, source.broker)
    kubernetes_fields.convert_service(values.get("service"), source.broker, notes)
    persistence: Item = values.get("persistence") or {}
    if persistence.get("size"):
        source.broker["storage"] = str(persistence["size"])
    source.storage_class = str(
        persistence.get("storageClass")
        or values.get("storageClass")
        or mapping_at(values, "global").get("storageClass")
        or mapping_at(values, "global").get("defaultStorageClass")
        or source.storage_class
    )
    reasons: dict[str, str] = dict.fromkeys(("enabled", "size", "storageClass"), "")
    kubernetes_fields.note_unconverted_keys(persistence, reasons, "persistence.", notes)
    for key in ("plugins", "extraPlugins"):
        plugins = values.get(key) or []
        source.plugins += (
            re.split(r"[\s,]+", plugins.strip()) if isinstance(plugins, str) else plugins
        )
    for key in ("configuration", "extraConfiguration"):
        if isinstance(text := values.get(key), str):
            text = render_configuration(text, context, key, notes)
            source.configuration |= configuration.parse_rabbitmq_conf(text, f"{name}: {key}")
    if locator := values.get("queue_leader_locator"):
        source.configuration.setdefault("queue_leader_locator", str(locator))
    watermark: Item = values.get("memoryHighWatermark") or {}
    if watermark.get("enabled", "value" in watermark):
        kind = watermark.get("type", "relative")
        source.configuration[f"vm_memory_high_watermark.{kind}"] = str(watermark.get("value", 0.4))
    _convert_pod_values(values, source.broker, notes)
    _convert_tls(mapping_at(values, "auth", "tls"), source.broker, notes)
    _add_definitions(values, context, manifests, source, notes)
    container_ports = {
        item.get("name"): item.get("containerPort")
        for item in values.get("extraContainerPorts") or ()
    }
    for port in (values.get("service") or {}).get("extraPorts") or []:
        target = port.get("targetPort") or port["port"]
        source.extra_ports[str(port.get("name") or f"port-{port['port']}")] = {
            "port": port["port"],
            "target_port": container_ports.get(target, target),
        }
    source.management = (
        ingress.convert_ingress(mapping_at(values, "ingress"), notes) or source.management
    )
    scheduling.convert_scheduling(
        values | {"affinity": values.get("affinity") or scheduling.affinity_from_presets(values)},
        [values.get("nameOverride"), values.get("fullnameOverride")],
        source.broker,
        notes,
    )
    for key in ("config", "queueBalancing"):
        kubernetes_fields.note_unconverted_keys(mapping_at(values, key), {}, f"{key}.", notes)
    kubernetes_fields.note_unconverted_keys(values, _LEFT_OUT_REASONS, "", notes)


def _with_bitnami_keys(release: Release) -> tuple[Item, str]:
    """Returns the values with Bitnami's keys, and the default user of their chart."""
    given = {key: value for key, value in release.values.items() if key != "sops"}
    if cloudpirates.is_cloudpirates(given, release.chart):
        return cloudpirates.to_bitnami_values(given), cloudpirates.USERNAME
    return given, _USERNAME


def _apply_chart_defaults(values: Item, broker: Item, notes: Notes) -> None:
    if values.get("replicaCount") is None and "replicas" not in broker:
        broker["replicas"] = _DEFAULTS["replicaCount"]
        notes.add_change(("broker", "replicas"), "the chart's default; write 3 for production")
    if not mapping_at(values, "persistence").get("size") and "storage" not in broker:
        broker["storage"] = mapping_at(_DEFAULTS, "persistence")["size"]
        notes.add_change(("broker", "storage"), "the chart's default")


def _convert_pod_values(values: Item, broker: Item, notes: Notes) -> None:
    for key in ("annotations", "labels"):
        for values_key in (f"common{key.title()}", f"pod{key.title()}"):
            kubernetes_fields.add_pod_entries(
                key, values.get(values_key), values_key, broker, notes
            )
    kubernetes_fields.convert_environment(values.get("extraEnvVars"), "extraEnvVars", broker, notes)
    contexts = [
        mapping_at(values, key) for key in ("podSecurityContext", "containerSecurityContext")
    ]
    enabled = [item for item in contexts if item.get("enabled") is not False]
    openshift = mapping_at(values, "global", "compatibility", "openshift")
    # Older charts have the pod's context only, so switching that one off is enough.
    if openshift.get("adaptSecurityContext") == "force" or (
        contexts[0] not in enabled and not any(enabled)
    ):
        kubernetes_fields.use_platform_ids(broker, notes)
        return
    merged = {key: value for item in enabled for key, value in item.items()}
    kubernetes_fields.convert_security_context(merged, "securityContext", broker, notes)


def _convert_tls(tls: Item, broker: Item, notes: Notes) -> None:
    if not tls.get("enabled"):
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
        **dict.fromkeys(("caCertificate", "sslOptionsVerify"), ""),
        "failIfNoPeerCert": "clients may also log in with a password alone, as warren's commands do",
        **dict.fromkeys(
            ("serverCertificate", "serverKey"),
            "put it into a Secret, and write broker.certificate: docs/applications.md",
        ),
    }
    kubernetes_fields.note_unconverted_keys(tls, reasons, "auth.tls.", notes)


def add_chart_user(
    release: Release, manifests: Manifests, source: ImportSource, notes: Notes
) -> None:
    """Adds the chart's one user, which applications use too. Call it after all definitions are read."""
    if is_unknown_chart(release):
        kubernetes_fields.note_unconverted_keys(
            mapping_at(release.values, "auth"), {"tls": ""}, "auth.", notes
        )
        return
    values, default = _with_bitnami_keys(release)
    # `convert` has noted the placeholders.
    auth = drop_placeholders(values.get("auth") or {}, _TEMPLATED, Notes())
    name = str(auth.get("username") or default)
    secret = manifests.use_data("Secret", auth.get("existingPasswordSecret"))
    password = secret.get(auth.get("existingSecretPasswordKey") or "rabbitmq-password")
    login = {"password": str(given)} if (given := password or auth.get("password")) else {}
    if isinstance(auth.get("password"), dict | list):
        notes.add_omission("auth.password", PLACEHOLDER_REASON)
        login = {}
    users: list[Item] = source.definitions.get("users", [])
    if declared := [user for user in users if user["name"] == name]:
        # RabbitMQ creates no default user where it loads definitions, and an export has the present password.
        if not declared[-1].get("password_hash") and not declared[-1].get("password"):
            declared[-1].update(login)
    elif not users and _is_user_in_rabbitmq_conf(auth.get("username"), source):
        # The chart's configuration has RabbitMQ's own keys for this user, which are converted later.
        default_user_keys = {"default_user": name} | (
            {"default_pass": login["password"]} if login else {}
        )
        source.configuration = default_user_keys | source.configuration
    elif auth.get("enabled") is not False and (auth.get("username") or login or not users):
        if not auth.get("username"):
            owner = "Bitnami's" if default == _USERNAME else "CloudPirates'"
            notes.add_change(
                ("topology", "users"),
                f"user '{name}' is the default of {owner} chart, with all permissions in vhost '/'; "
                "remove it if your chart is another",
            )
        allowed = dict.fromkeys(("configure", "write", "read"), ".*")
        source.add_definitions(
            {
                "users": [{"name": name, "tags": "administrator", **login}],
                "permissions": [{"user": name, "vhost": "/", **allowed}],
            }
        )
    reasons = {
        **dict.fromkeys(("username", "password", "tls", "existingSecretPasswordKey"), ""),
        "existingPasswordSecret": "" if password else "name the file with this Secret too",
        **dict.fromkeys(("erlangCookie", "existingErlangSecret"), "warren makes the Erlang cookie"),
    }
    kubernetes_fields.note_unconverted_keys(
        {key: value for key, value in auth.items() if value is not True}, reasons, "auth.", notes
    )


def _is_user_in_rabbitmq_conf(username: Any, source: ImportSource) -> bool:
    """Returns whether rabbitmq.conf says more about the chart's user, or names one where the values do
    not."""
    keys = source.configuration
    if "default_user" in keys:
        return not username or keys["default_user"] == str(username)
    return "default_vhost" in keys


def _add_definitions(
    values: Item, context: Item, manifests: Manifests, source: ImportSource, notes: Notes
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
            if any(given.get(name) for name in SECTIONS):
                notes.add_omission(key, "the chart does not load them without enabled: true")
            continue
        stored = {
            **manifests.use_data("Secret", given.get("existingSecret")),
            **manifests.use_data("ConfigMap", given.get("existingConfigMap")),
        }
        texts |= {f"{key}: {name}": text for name, text in stored.items()}
        if sections := {name: given[name] for name in SECTIONS if given.get(name)}:
            source.add_export(sections)
        elif not texts and not source.has_export:
            notes.add_omission(key, "name the file with the definitions too")
    for origin, text in texts.items():
        try:
            document = json.loads(render_values(text, context))
        except (TypeError, ValueError):
            document = None
        if isinstance(document, dict):
            source.add_export(document)
        else:
            notes.add_omission(
                origin,
                "it is not JSON; if it is a template of definitions, import the file that it makes",
            )
