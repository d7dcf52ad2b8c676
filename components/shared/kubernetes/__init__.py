"""Common parts of all workloads: labels, security contexts, network rules.

Each workload describes itself by a `Workload`.
"""

from warren.components.shared.kubernetes.erlang_program import (
    ERLANG,
    LOW_CPU_FLAGS,
    pack_erlang_program,
    read_erlang_modules,
    render_restart_loop,
)
from warren.components.shared.kubernetes.load_balancer import (
    await_annotations,
    load_balancer_address,
)
from warren.components.shared.kubernetes.network_policy import (
    NetworkPolicyArgs,
    create_network_policy,
)
from warren.components.shared.kubernetes.secret_data import encode_secret_data
from warren.components.shared.kubernetes.security import container_security, pod_security
from warren.components.shared.kubernetes.sidecar import Sidecar
from warren.components.shared.kubernetes.source_plugin import SourcePlugin
from warren.components.shared.kubernetes.volumes import project_config_map
from warren.components.shared.kubernetes.workload import Workload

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
    "read_erlang_modules",
    "render_restart_loop",
]
