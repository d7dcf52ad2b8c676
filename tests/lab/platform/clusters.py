"""What users' clusters have before warren comes: a TLS Secret, assigned user IDs, cert-manager's API."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from tests.lab.waiting import poll_until
from warren.clients.kubernetes import Cluster
from warren.clients.objects import ObjectRef
from warren.lab.pki import CertificateAuthority

NAMESPACE = "rabbitmq"
PODS = f"/api/v1/namespaces/{NAMESPACE}/pods"
SECRET = "company-tls"
CLIENT_CA = "clients-ca"
ASSIGNED_ID = 1_000_680_000


def _apply(api: Cluster, ref: ObjectRef, **content: Any) -> None:
    api.apply(
        ref,
        {
            "apiVersion": ref.api_version,
            "kind": ref.kind,
            "metadata": {"name": ref.name},
            **content,
        },
    )


def put_certificate(
    api: Cluster, authority: CertificateAuthority, common_name: str, names: Sequence[str]
) -> None:
    """Writes the Secret. Its CA is in the chain and in `ca.crt`, where brokers might pick it up."""
    namespace = ObjectRef("v1", "Namespace", "", NAMESPACE)
    if api.get(namespace) is None:
        _apply(api, namespace)
    certificate, key = authority.issue(common_name, common_name, names=names)
    ca = authority.certificate_file.read_text()
    files = {"tls.crt": certificate.read_text() + ca, "tls.key": key.read_text(), "ca.crt": ca}
    _apply(
        api,
        ObjectRef("v1", "Secret", NAMESPACE, SECRET),
        type="kubernetes.io/tls",
        stringData=files,
    )


def put_client_ca(api: Cluster, authority: CertificateAuthority) -> None:
    """Writes the Secret of `broker.client_ca` into the namespace that `put_certificate` makes."""
    files = {"ca.crt": authority.certificate_file.read_text()}
    _apply(api, ObjectRef("v1", "Secret", NAMESPACE, CLIENT_CA), stringData=files)


def assign_ids(api: Cluster) -> None:
    """Gives pods without a user one and an fsGroup, and leaves them group 0, as OpenShift does."""
    version = "admissionregistration.k8s.io/v1beta1"
    ids = f"Object.spec.securityContext{{runAsUser: {ASSIGNED_ID}, fsGroup: {ASSIGNED_ID}}}"
    patch = {"expression": f"Object{{spec: Object.spec{{securityContext: {ids}}}}}"}
    pods = {
        "apiGroups": [""],
        "apiVersions": ["v1"],
        "resources": ["pods"],
        "operations": ["CREATE"],
    }
    unset = f"request.namespace == '{NAMESPACE}' && !has(object.spec.securityContext.runAsUser)"
    policy = {
        "matchConstraints": {"resourceRules": [pods]},
        "matchConditions": [{"name": "unset", "expression": unset}],
        "reinvocationPolicy": "Never",
        "mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": patch}],
    }
    _apply(api, ObjectRef(version, "MutatingAdmissionPolicy", "", "ids"), spec=policy)
    _apply(
        api,
        ObjectRef(version, "MutatingAdmissionPolicyBinding", "", "ids"),
        spec={"policyName": "ids"},
    )
    pod = {"metadata": {"name": "any"}, "spec": {"containers": [{"name": "any", "image": "any"}]}}
    poll_until(lambda: api.request("POST", f"{PODS}?dryRun=All", pod)["spec"]["securityContext"])


def accept_certificates(api: Cluster) -> None:
    """Lets the API server store cert-manager's Certificates. Nothing issues them."""
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    spec = {
        "group": "cert-manager.io",
        "scope": "Namespaced",
        "names": {"kind": "Certificate", "plural": "certificates"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
    }
    name = "certificates.cert-manager.io"
    _apply(
        api, ObjectRef("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", name), spec=spec
    )
    poll_until(lambda: api.request("GET", "/apis/cert-manager.io/v1/certificates"))
