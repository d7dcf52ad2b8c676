"""A stack of two regions, each of which keeps a replica of the other."""

from __future__ import annotations

import itertools
from dataclasses import replace

from warren.components.shared.link_monitoring import LinkMonitoring
from warren.components.shared.stack_outputs import LinkOutputs, RegionOutputs, StackOutputs


def _region(name: str, role: str) -> RegionOutputs[str]:
    return RegionOutputs(
        cloud="existing",
        role=role,
        context=name,
        kubeconfig=None,
        cluster_name=f"warren-{name}",
        replicas=3,
        host="192.0.2.1",
        port=5671,
        server_name=f"{name}.rabbit.lab",
        amqps="amqps://192.0.2.1:5671",
        management="https://rabbitmq",
    )


def link_regions(*names: str, kind: str = "replication") -> list[LinkOutputs]:
    """A link from each of the regions to each other one."""
    return [
        LinkOutputs(f"{one}.{other}:*:{kind}", kind, one, other, "w", LinkMonitoring("queues"))
        for one, other in itertools.permutations(names, 2)
    ]


KNOWN: StackOutputs[str] = StackOutputs(
    domain="rabbit.lab",
    namespace="rabbitmq",
    primary="east",
    epoch=1,
    regions={"east": _region("east", "primary"), "west": _region("west", "standby")},
    links=link_regions("east", "west"),
    names=None,
    ca="",
    users={},
    operators={},
)


def with_north(known: StackOutputs[str]) -> StackOutputs[str]:
    """A third region."""
    return replace(known, regions={**known.regions, "north": _region("north", "standby")})
