"""Converts Helm values of RabbitMQ charts with the keys that Bitnami's chart introduced."""

from __future__ import annotations

import json
import re
from typing import Any

from warren.importing import configuration, ingress, kubernetes_fields, scheduling
from warren.importing.kubernetes_fields import mapping
from warren.importing.notes import Notes
from warren.importing.source import Source

Item = dict[str, Any]

_INSTEAD = {
    **dict.fromkeys(
        (
            *("replicaCount", "auth", "persistence", "resources", "service", "nodeSelector"),
            *("tolerations", "priorityClassName", "plugins", "extraPlugins", "configuration"),
            *("extraConfiguration", "memoryHighWatermark", "extraSecrets", "storageClass"),
            *("commonAnnotations", "podAnnotations", "commonLabels", "podLabels", "extraEnvVars"),
            *("podSecurityContext", "containerSecurityContext", "ingress", "extraContainerPorts"),
            *("affinity", "topologySpreadConstraints", "podAffinityPreset"),
            *("podAntiAffinityPreset", "nodeAffinityPreset"),
        ),
        "",
    ),
    "image": "brokers run RabbitMQ's official image; for another one write broker.image",
    "metrics": "monitoring is under warren:monitoring: docs/alerts.md",
    "networkPolicy": "warren writes the network policies",
    "pdb": "warren makes a PodDisruptionBudget",
    "clustering": "warren sets how brokers find each other",
    "loadDefinition": "import the definitions that it names too: warren import FILE",
    "advancedConfiguration": "Erlang terms can't be imported; write them as keys of rabbitmq.conf",
    "ldap": "see broker.authentication in docs/configuration.md",
    "global": "nothing of it is needed",
    "tls": "for a certificate of your own write broker.certificate: docs/certificates.md",
    "extraEnvVarsCM": "name each variable under broker.pods.env: docs/pods.md",
    "extraEnvVarsSecret": "name each variable under broker.pods.env: docs/pods.md",
}


def is_helm(values: Item) -> bool:
    """Whether a YAML document has the keys of such a chart."""
    return bool(
        {"auth", "replicaCount", "persistence", "extraPlugins", "extraConfiguration", "clustering"}
        & values.keys()
    )


def convert(values: Item, name: str, source: Source, notes: Notes) -> None:
    """Adds the values to what was read.

    Args:
        values: of the chart.
        name: of the file.
        source: gets them.
        notes: gets what is changed or left out.
    """
    kubernetes_fields.replicas(values.get("replicaCount"), source.broker, notes)
    kubernetes_fields.resources(values.get("resources"), source.broker)
    kubernetes_fields.placement(values, source.broker)
    kubernetes_fields.service(values.get("service"), source.broker, notes)
    persistence: Item = values.get("persistence") or {}
    if persistence.get("size"):
        source.broker["storage"] = str(persistence["size"])
    source.storage_class = str(
        persistence.get("storageClass") or values.get("storageClass") or source.storage_class
    )
    known: dict[str, str] = dict.fromkeys(("enabled", "size", "storageClass"), "")
    kubernetes_fields.rest(persistence, known, "persistence.", notes)
    for key in ("plugins", "extraPlugins"):
        given = values.get(key)
        if isinstance(given, str):
            source.plugins += re.split(r"[\s,]+", given.strip())
    for key in ("configuration", "extraConfiguration"):
        text = values.get(key)
        if isinstance(text, str):
            if "{{" in text:
                # The chart's own default is a template, which only Helm can fill in.
                notes.left_out(key, "it is a template of Helm; import the file that it makes")
            else:
                source.configuration |= configuration.read(text, f"{name}: {key}")
    watermark: Item = values.get("memoryHighWatermark") or {}
    if watermark.get("value") and watermark.get("enabled") is not False:
        kind = watermark.get("type", "relative")
        source.configuration[f"vm_memory_high_watermark.{kind}"] = str(watermark["value"])
    _pods(values, source.broker, notes)
    _tls(mapping(values, "auth", "tls"), source.broker, notes)
    _user(values.get("auth") or {}, source, notes)
    _definitions(values.get("extraSecrets") or {}, source, notes)
    named = {
        item.get("name"): item.get("containerPort")
        for item in values.get("extraContainerPorts") or ()
    }
    for port in (values.get("service") or {}).get("extraPorts") or []:
        target = port.get("targetPort") or port["port"]
        source.extra_ports[str(port.get("name") or f"port-{port['port']}")] = {
            "port": port["port"],
            "target_port": named.get(target, target),
        }
    source.management = ingress.read(mapping(values, "ingress"), notes) or source.management
    scheduling.convert(
        values | {"affinity": values.get("affinity") or scheduling.presets(values)},
        [values.get("nameOverride"), values.get("fullnameOverride")],
        source.broker,
        notes,
    )
    kubernetes_fields.rest(values, _INSTEAD, "", notes)


def _pods(values: Item, broker: Item, notes: Notes) -> None:
    for key in ("annotations", "labels"):
        for where in (f"common{key.title()}", f"pod{key.title()}"):
            kubernetes_fields.pod_entries(key, values.get(where), where, broker, notes)
    kubernetes_fields.environment(values.get("extraEnvVars"), "extraEnvVars", broker, notes)
    contexts = [mapping(values, key) for key in ("podSecurityContext", "containerSecurityContext")]
    enabled = [item for item in contexts if item.get("enabled") is not False]
    openshift = mapping(values, "global", "compatibility", "openshift")
    # Older charts have the pod's context only, so switching that one off is enough.
    if openshift.get("adaptSecurityContext") == "force" or (
        contexts[0] not in enabled and not any(enabled)
    ):
        kubernetes_fields.platform_ids(broker, notes)
        return
    merged = {key: value for item in enabled for key, value in item.items()}
    kubernetes_fields.security_context(merged, "securityContext", broker, notes)


def _tls(tls: Item, broker: Item, notes: Notes) -> None:
    if not tls.get("enabled"):
        return
    kubernetes_fields.certificate(tls.get("existingSecret"), broker, notes)
    # The chart verifies clients by default. With a full chain its Secret has no ca.crt.
    if tls.get("sslOptionsVerify") != "verify_none" and not tls.get("existingSecretFullChain"):
        secret = tls.get("existingSecret") or ("client-ca" if tls.get("caCertificate") else "")
        kubernetes_fields.client_ca(secret, broker, notes)
    known = {
        **dict.fromkeys(
            ("enabled", "existingSecret", "existingSecretFullChain", "autoGenerated"), ""
        ),
        **dict.fromkeys(("caCertificate", "sslOptionsVerify"), ""),
        "failIfNoPeerCert": "clients may also log in with a password alone, as warren's commands do",
        **dict.fromkeys(
            ("serverCertificate", "serverKey"),
            "put it into a Secret, and write broker.certificate: docs/certificates.md",
        ),
    }
    kubernetes_fields.rest(tls, known, "auth.tls.", notes)


def _user(auth: Item, source: Source, notes: Notes) -> None:
    """The chart's one user, which applications use too."""
    name = auth.get("username")
    if name:
        user = {"name": name, "tags": "administrator"}
        if auth.get("password"):
            user["password"] = str(auth["password"])
        allowed = dict.fromkeys(("configure", "write", "read"), ".*")
        source.add_definitions(
            {"users": [user], "permissions": [{"user": name, "vhost": "/", **allowed}]}
        )
    known = {"username": "", "password": "", "tls": ""}
    kubernetes_fields.rest(
        {key: value for key, value in auth.items() if value is not True}, known, "auth.", notes
    )


def _definitions(secrets: Item, source: Source, notes: Notes) -> None:
    """Definitions that the chart puts into a Secret."""
    for name, content in secrets.items():
        for key, text in content.items() if isinstance(content, dict) else ():
            try:
                document = json.loads(text)
            except (TypeError, ValueError):
                document = None
            if isinstance(document, dict):
                source.add_export(document)
            else:
                notes.left_out(
                    f"extraSecrets.{name}.{key}",
                    "it is not JSON; if it is a template of definitions, import the file that it makes",
                )
