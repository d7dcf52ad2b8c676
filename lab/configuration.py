"""Renders the configuration files and flags of a region's processes.

lab/README.md has the reasons for the flags.
"""

from __future__ import annotations

import base64
import json
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from warren.lab.identity import ALL_PODS, NodeAddresses, RegionAddresses, read_cluster_domain

MAX_SOCKET_PATH_LENGTH = 107
"""The path of a Unix socket may have this many characters."""

VOLUMES_SUFFIX = ".volumes"
"""The suffix of a region's tmpfs directory. It can't clash, since no region's name has a dot."""


@dataclass(frozen=True)
class RegionPaths:
    """The directories and sockets of one region, or of one of its several nodes.

    Attributes:
        disk: what outlives a killed region: etcd, images, volumes, keys.
        run: what a machine loses when it restarts: sockets, containers' state, addresses.
    """

    disk: Path
    run: Path

    @property
    def containerd_socket(self) -> Path:
        """It is below `run`, whose path is short enough for a Unix socket."""
        return self.run / "containerd.sock"

    @property
    def cable_socket(self) -> Path:
        """The cable's control socket. It is not below `run`, since the cable outlives a restart of the
        node."""
        return self.run.with_name(f"{self.run.name}.cable")

    @property
    def images(self) -> Path:
        """containerd's root directory."""
        return self.disk / "containerd"

    @property
    def pki(self) -> Path:
        """The directory of keys and certificates."""
        return self.disk / "pki"

    @property
    def kubelet(self) -> Path:
        """The kubelet's directory on disk, or a short link to it if the path is too long for its socket."""
        place = self.disk / "kubelet"
        socket = place / "pod-resources" / "kubelet.sock"
        return place if len(str(socket)) <= MAX_SOCKET_PATH_LENGTH else self.run / "kubelet"

    @property
    def volumes(self) -> Path:
        """The directory of persistent volumes on disk."""
        return self.disk / "volumes"

    @property
    def memory_volumes(self) -> Path:
        """The tmpfs for persistent volumes. It is not below `run`, since it outlives a killed region."""
        return self.run.with_name(f"{self.run.name}{VOLUMES_SUFFIX}")


def containerd_config(paths: RegionPaths, cni_plugins: Path) -> str:
    """Returns containerd's configuration, in version 2, which both 1.6 and 2.x read."""
    return f"""version = 2
root = "{paths.images}"
state = "{paths.run}/containerd"
[grpc]
  address = "{paths.containerd_socket}"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "lab.local/pause:1"
  stream_server_address = "127.0.0.1"
  # Some machines may not lower a process's chance of being killed, and runc fails there without this.
  restrict_oom_score_adj = true
  netns_mounts_under_state_dir = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "{cni_plugins}"
    conf_dir = "{paths.run}/cni"
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "overlayfs"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
        SystemdCgroup = false
[plugins."io.containerd.internal.v1.opt"]
  path = "{paths.run}/opt"
"""


def cni_config(place: RegionAddresses, paths: RegionPaths) -> str:
    """Returns the pod network's configuration: a bridge in the region's namespace, with IPAM data in
    `run`."""
    return json.dumps(
        {
            "cniVersion": "0.4.0",
            "name": place.namespace_name,
            "plugins": [
                {
                    "type": "bridge",
                    "bridge": "cni0",
                    "isGateway": True,
                    "isDefaultGateway": True,
                    # Pods of several nodes see one another's addresses.
                    "ipMasq": not isinstance(place, NodeAddresses),
                    "hairpinMode": True,
                    "ipam": {
                        "type": "host-local",
                        "dataDir": f"{paths.run}/ipam",
                        "ranges": [[{"subnet": place.pod_network}]],
                    },
                },
                {"type": "portmap", "capabilities": {"portMappings": True}, "snat": True},
            ],
        }
    )


def kubelet_config(place: RegionAddresses, paths: RegionPaths) -> str:
    """Returns the KubeletConfiguration as JSON, which is valid YAML."""
    values: dict[str, Any] = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "failCgroupV1": False,
        "cgroupDriver": "cgroupfs",
        "cgroupRoot": f"/{place.cgroup}",
        "cgroupsPerQOS": True,
        "enforceNodeAllocatable": [],
        "failSwapOn": False,
        "containerRuntimeEndpoint": f"unix://{paths.containerd_socket}",
        "address": place.node_ip,
        "port": 10250,
        "readOnlyPort": 0,
        "clusterDNS": [place.dns_ip],
        "clusterDomain": read_cluster_domain(),
        "resolvConf": f"{paths.run}/resolv.conf",
        "authentication": {
            "anonymous": {"enabled": False},
            "x509": {"clientCAFile": f"{paths.pki}/ca.crt"},
            "webhook": {"enabled": True},
        },
        "authorization": {"mode": "Webhook"},
        "tlsCertFile": f"{paths.pki}/kubelet.crt",
        "tlsPrivateKeyFile": f"{paths.pki}/kubelet.key",
        # Images that were imported can't be pulled again.
        "imageGCHighThresholdPercent": 100,
        "imageGCLowThresholdPercent": 99,
        "evictionHard": {
            "memory.available": "200Mi",
            "nodefs.available": "1%",
            "imagefs.available": "1%",
        },
        "podLogsDir": f"{paths.disk}/pod-logs",
        "maxPods": 60,
        "nodeStatusUpdateFrequency": "5s",
        "serializeImagePulls": False,
        "registryPullQPS": 0,
        # A changed Secret or ConfigMap reaches pods within seconds.
        "syncFrequency": "10s",
        "fileCheckFrequency": "10s",
    }
    return json.dumps(values)


def build_kubeconfig(
    name: str, server: str, user: Mapping[str, str], ca_data: str
) -> dict[str, Any]:
    """Returns a self-contained kubeconfig with one context."""
    return {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [
            {"name": name, "cluster": {"server": server, "certificate-authority-data": ca_data}}
        ],
        "users": [{"name": name, "user": dict(user)}],
        "contexts": [{"name": name, "context": {"cluster": name, "user": name}}],
    }


def read_kubeconfig(place: RegionAddresses, pki: Path, user: str) -> dict[str, Any]:
    """Returns a kubeconfig with the context `lab-<region>`, from a user's files in the directory `pki`."""

    def encode(file: str) -> str:
        return base64.b64encode((pki / file).read_bytes()).decode()

    credentials = {
        "client-certificate-data": encode(f"{user}.crt"),
        "client-key-data": encode(f"{user}.key"),
    }
    server = f"https://{place.node_ip}:6443"
    return build_kubeconfig(f"lab-{place.region}", server, credentials, encode("ca.crt"))


def merge_kubeconfigs(parts: list[dict[str, Any]]) -> dict[str, Any]:
    """Merges kubeconfigs. The result has no current context, so every caller must name its region."""
    merged: dict[str, Any] = {"apiVersion": "v1", "kind": "Config"}
    for key in ("clusters", "users", "contexts"):
        merged[key] = [item for part in parts for item in part[key]]
    return merged


def apiserver_flags(place: RegionAddresses, paths: RegionPaths) -> list[str]:
    pki = paths.pki
    return [
        "--etcd-servers=http://127.0.0.1:2379",
        "--secure-port=6443",
        f"--bind-address={place.node_ip}",
        f"--advertise-address={place.node_ip}",
        f"--service-cluster-ip-range={place.service_network}",
        f"--client-ca-file={pki}/ca.crt",
        f"--tls-cert-file={pki}/apiserver.crt",
        f"--tls-private-key-file={pki}/apiserver.key",
        f"--kubelet-client-certificate={pki}/admin.crt",
        f"--kubelet-client-key={pki}/admin.key",
        f"--kubelet-certificate-authority={pki}/ca.crt",
        # The node's name is no DNS name, and must not be asked of the machine's resolver.
        "--kubelet-preferred-address-types=InternalIP",
        f"--service-account-key-file={pki}/service-accounts.key",
        f"--service-account-signing-key-file={pki}/service-accounts.key",
        "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
        "--authorization-mode=Node,RBAC",
        "--enable-admission-plugins=NodeRestriction",
        # Kubernetes 1.36 has these policies by default. Tests imitate OpenShift's user IDs with one.
        # From 1.35 on, a pod gets its node's zone as a label by default.
        "--feature-gates=MutatingAdmissionPolicy=true,PodTopologyLabelsAdmission=true",
        "--runtime-config=admissionregistration.k8s.io/v1beta1=true",
        # Nothing in the lab needs it: kube-proxy and the firewall are processes of the node.
        "--allow-privileged=false",
        "--profiling=false",
    ]


def etcd_flags(paths: RegionPaths) -> list[str]:
    """etcd runs without fsync: the lab's cluster state is disposable, and six brokers sync to the same
    disk."""
    return [
        f"--data-dir={paths.disk}/etcd",
        "--listen-client-urls=http://127.0.0.1:2379",
        "--advertise-client-urls=http://127.0.0.1:2379",
        "--listen-peer-urls=http://127.0.0.1:2380",
        "--initial-advertise-peer-urls=http://127.0.0.1:2380",
        "--initial-cluster=default=http://127.0.0.1:2380",
        "--unsafe-no-fsync",
    ]


def controller_manager_flags(paths: RegionPaths) -> list[str]:
    return [
        # One identity for all controllers: a service account for each takes seconds to create.
        f"--kubeconfig={paths.pki}/admin.kubeconfig",
        "--kube-api-qps=200",
        "--kube-api-burst=400",
        f"--service-account-private-key-file={paths.pki}/service-accounts.key",
        f"--root-ca-file={paths.pki}/ca.crt",
        "--leader-elect=false",
        "--bind-address=127.0.0.1",
        "--allocate-node-cidrs=false",
        # A lost pod is seen within seconds, since tests wait for it.
        "--node-monitor-grace-period=40s",
    ]


def scheduler_flags(paths: RegionPaths) -> list[str]:
    return [
        f"--kubeconfig={paths.pki}/kube-scheduler.kubeconfig",
        "--leader-elect=false",
        "--bind-address=127.0.0.1",
    ]


def kubelet_flags(place: RegionAddresses, paths: RegionPaths) -> list[str]:
    return [
        f"--config={paths.run}/kubelet.json",
        f"--kubeconfig={paths.pki}/kubelet.kubeconfig",
        f"--root-dir={paths.kubelet}",
        f"--cert-dir={paths.pki}",
        f"--hostname-override={place.node_name}",
        f"--node-ip={place.node_ip}",
        f"--node-labels=topology.kubernetes.io/region={place.region},"
        f"topology.kubernetes.io/zone={place.zone}",
    ]


def proxy_flags(place: RegionAddresses, paths: RegionPaths) -> list[str]:
    is_one_of_several = isinstance(place, NodeAddresses)
    return [
        f"--kubeconfig={paths.pki}/kube-proxy.kubeconfig",
        f"--hostname-override={place.node_name}",
        f"--cluster-cidr={ALL_PODS if is_one_of_several else place.pod_network}",
        "--proxy-mode=nftables",
        f"--healthz-bind-address={place.node_ip if is_one_of_several else '127.0.0.1'}:10256",
        "--metrics-bind-address=127.0.0.1:10249",
        "--conntrack-max-per-core=0",
        "--conntrack-min=0",
        f"--nodeport-addresses={place.node_ip}/32",
    ]
