"""Kubernetes objects that every region starts with: cluster DNS, storage class, rights of kube-proxy."""

from __future__ import annotations

from typing import Any

from warren.lab.identity import RegionAddresses, read_cluster_domain

COREFILE = """.:53 {
  errors
  health :8080
  ready :8181
  kubernetes DOMAIN in-addr.arpa {
    pods insecure
    ttl 5
  }
  prometheus :9153
  cache {
    success 1000 5
    denial 1000 2
  }
}
"""

USUAL_COREFILE = """.:53 {
  errors
  health :8080 {
    lameduck 5s
  }
  ready :8181
  kubernetes DOMAIN in-addr.arpa {
    pods insecure
    ttl 30
  }
  prometheus :9153
  cache 30
}
"""
"""A region of several nodes keeps answers for 30 s, so a pod's old address outlives the pod."""

STORAGE_CLASS = "lab-local"


def base_objects(place: RegionAddresses, *, has_node_pool: bool = False) -> list[dict[str, Any]]:
    dns = _dns_objects(place, has_node_pool)
    return [*_storage_objects(), *_kube_proxy_objects(), *dns]


def _storage_objects() -> list[dict[str, Any]]:
    return [
        {
            "apiVersion": "storage.k8s.io/v1",
            "kind": "StorageClass",
            "metadata": {
                "name": STORAGE_CLASS,
                "annotations": {"storageclass.kubernetes.io/is-default-class": "true"},
            },
            "provisioner": "lab.warren.dev/local-path",
            "volumeBindingMode": "WaitForFirstConsumer",
            "reclaimPolicy": "Delete",
            "allowVolumeExpansion": True,
        }
    ]


def _kube_proxy_objects() -> list[dict[str, Any]]:
    rbac = "rbac.authorization.k8s.io"
    return [
        {
            "apiVersion": f"{rbac}/v1",
            "kind": "ClusterRoleBinding",
            "metadata": {"name": "lab:kube-proxy"},
            "roleRef": {"apiGroup": rbac, "kind": "ClusterRole", "name": "system:node-proxier"},
            "subjects": [{"apiGroup": rbac, "kind": "User", "name": "system:kube-proxy"}],
        }
    ]


def _dns_objects(place: RegionAddresses, has_node_pool: bool) -> list[dict[str, Any]]:
    rbac = "rbac.authorization.k8s.io"
    labels = {"k8s-app": "kube-dns"}
    ports = [
        {"name": "dns", "port": 53, "protocol": "UDP"},
        {"name": "dns-tcp", "port": 53, "protocol": "TCP"},
    ]
    container = {
        "name": "coredns",
        "image": "lab.local/coredns:1",
        "imagePullPolicy": "Never",
        "args": ["-conf", "/etc/coredns/Corefile"],
        "command": ["/coredns"],
        "ports": [
            {"containerPort": 53, "protocol": "UDP"},
            {"containerPort": 53, "protocol": "TCP"},
        ],
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 8181}, "periodSeconds": 1},
        "resources": {"requests": {"cpu": "20m", "memory": "40Mi"}, "limits": {"memory": "170Mi"}},
        "volumeMounts": [{"name": "config", "mountPath": "/etc/coredns"}],
    }

    corefile = USUAL_COREFILE if has_node_pool else COREFILE
    by_node = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": labels}}
    apart = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [by_node]}}
    budget = {"spec": {"maxUnavailable": 1, "selector": {"matchLabels": labels}}}

    def coredns_object(kind: str, version: str = "v1") -> dict[str, Any]:
        return {
            "apiVersion": version,
            "kind": kind,
            "metadata": {"name": "coredns", "namespace": "kube-system"},
        }

    return [
        coredns_object("ServiceAccount"),
        *([coredns_object("PodDisruptionBudget", "policy/v1") | budget] if has_node_pool else []),
        {
            "apiVersion": f"{rbac}/v1",
            "kind": "ClusterRole",
            "metadata": {"name": "lab:coredns"},
            "rules": [
                {
                    "apiGroups": [""],
                    "resources": ["endpoints", "services", "pods", "namespaces"],
                    "verbs": ["list", "watch"],
                },
                {
                    "apiGroups": ["discovery.k8s.io"],
                    "resources": ["endpointslices"],
                    "verbs": ["list", "watch"],
                },
            ],
        },
        {
            "apiVersion": f"{rbac}/v1",
            "kind": "ClusterRoleBinding",
            "metadata": {"name": "lab:coredns"},
            "roleRef": {"apiGroup": rbac, "kind": "ClusterRole", "name": "lab:coredns"},
            "subjects": [{"kind": "ServiceAccount", "name": "coredns", "namespace": "kube-system"}],
        },
        coredns_object("ConfigMap")
        | {"data": {"Corefile": corefile.replace("DOMAIN", read_cluster_domain())}},
        coredns_object("Deployment", "apps/v1")
        | {
            "spec": {
                "replicas": 2 if has_node_pool else 1,
                "selector": {"matchLabels": labels},
                "template": {
                    "metadata": {"labels": labels},
                    "spec": {
                        "serviceAccountName": "coredns",
                        "dnsPolicy": "Default",
                        "priorityClassName": "system-cluster-critical",
                        "containers": [container],
                        **({"affinity": apart} if has_node_pool else {}),
                        "volumes": [{"name": "config", "configMap": {"name": "coredns"}}],
                    },
                },
            }
        },
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"name": "kube-dns", "namespace": "kube-system", "labels": labels},
            "spec": {"clusterIP": place.dns_ip, "selector": labels, "ports": ports},
        },
    ]
