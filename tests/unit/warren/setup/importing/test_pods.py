"""`warren import` takes over a chart's or an operator's TLS Secret and pod settings."""

import pytest
import yaml

from tests.unit.warren.setup.importing.command import REGIONS, imported, told

ENV = [
    {"name": "PORT", "value": 80},
    {"name": "API_TOKEN", "valueFrom": {"secretKeyRef": {"name": "s", "key": "k"}}},
    {"name": "NODE", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}},
    {"name": "DB_PASSWORD", "value": "hunter2"},
    {"name": "RABBITMQ_NODENAME", "value": "x"},
]
LABELS = {"team": "a", "app.kubernetes.io/name": "mq"}
ANNOTATIONS = {"backup": True, "release": "{{ .Release.Name }}"}


def operator(pod, metadata=None, **spec):
    override = {"statefulSet": {"spec": {"template": {"metadata": metadata, "spec": pod}}}}
    return {
        "apiVersion": "rabbitmq.com/v1beta1",
        "kind": "RabbitmqCluster",
        "spec": {"override": override, **spec},
    }


def broker_of(directory, values):
    (directory / "in.yaml").write_text(yaml.safe_dump({"replicaCount": 1, **values}))
    settings, answer = imported(directory, directory / "in.yaml", *REGIONS)
    return settings.broker, answer


CHART = {
    "auth": {"tls": {"enabled": True, "existingSecret": "mine"}},
    "podAnnotations": ANNOTATIONS,
    "commonLabels": LABELS,
    "extraEnvVars": ENV,
    "podSecurityContext": {"fsGroup": 8},
    "containerSecurityContext": {"runAsUser": 7},
}
OPERATOR = operator(
    {
        "securityContext": {"runAsUser": 7, "fsGroup": 8},
        "containers": [{"name": "rabbitmq", "env": ENV}],
    },
    {"labels": LABELS, "annotations": ANNOTATIONS},
    tls={"secretName": "rabbitmq-tls"},
)


@pytest.mark.parametrize(("values", "secret"), [(CHART, "mine"), (OPERATOR, "own-rabbitmq-tls")])
def test_pod_settings_are_imported_without_secrets_and_reserved_keys(tmp_path, values, secret):
    broker, answer = broker_of(tmp_path, values)
    assert broker.certificate.secret_name == secret
    assert broker.pods.model_dump(exclude_unset=True) == {
        "annotations": {"backup": "true"},
        "labels": {"team": "a"},
        "env": {
            "PORT": "80",
            "API_TOKEN": {"secret_name": "s", "key": "k"},
            "NODE": {"field": "spec.nodeName"},
        },
        "security_context": {"run_as_user": 7, "fs_group": 8},
    }
    for name in ("DB_PASSWORD", "RABBITMQ_NODENAME", "app.kubernetes.io/name", "release"):
        assert any(what.endswith(name) for what in told(answer, "left out"))
    assert "hunter2" not in str(answer)


@pytest.mark.parametrize(
    ("values", "context"),
    [
        (operator({"securityContext": {}, "containers": []}), "platform"),
        ({"podSecurityContext": {"enabled": False, "fsGroup": 1001}}, "platform"),
        (
            {"global": {"compatibility": {"openshift": {"adaptSecurityContext": "force"}}}},
            "platform",
        ),
        ({"containerSecurityContext": {"runAsUser": 0}}, "image"),
        (
            {"podSecurityContext": {"runAsUser": "x"}, "podLabels": "x", "extraEnvVars": [1]},
            "image",
        ),
        (operator({"containers": 1}, [], tls={"secretName": "{{ x }}"}), "image"),
    ],
)
def test_ids_are_left_to_the_platform_or_the_image(tmp_path, values, context):
    assert broker_of(tmp_path, values)[0].pods.security_context == context
