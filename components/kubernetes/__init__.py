"""Common parts of all workloads: labels, security contexts, network rules.

Each workload describes itself by a `Workload`.
"""

from warren.components.kubernetes.erlang_program import (
    ERLANG,
    LOW_CPU_FLAGS,
    pack_erlang_program,
    read_copies_modules,
    read_erlang_modules,
    render_restart_loop,
)
from warren.components.kubernetes.load_balancer import await_annotations, load_balancer_address
from warren.components.kubernetes.network_policy import NetworkPolicyArgs, create_network_policy
from warren.components.kubernetes.secret_data import encode_secret_data
from warren.components.kubernetes.security import container_security, pod_security
from warren.components.kubernetes.sidecar import Sidecar
from warren.components.kubernetes.source_plugin import SourcePlugin
from warren.components.kubernetes.volumes import project_config_map
from warren.components.kubernetes.workload import Workload

__all__ = [
    "ERLANG",
    "LOW_CPU_FLAGS",
    "NetworkPolicyArgs",
    "Sidecar",
    "SourcePlugin",
    "Workload",
    "await_annotations",
    "container_security",
    "create_network_policy",
    "encode_secret_data",
    "load_balancer_address",
    "pack_erlang_program",
    "pod_security",
    "project_config_map",
    "read_copies_modules",
    "read_erlang_modules",
    "render_restart_loop",
]
