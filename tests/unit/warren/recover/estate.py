"""An estate of two regions, of which west keeps copies of east."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from warren.components.shared.link_monitoring import CopiedExchange, LinkMonitoring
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


def copied(source: str, target: str, **exchanges: Sequence[str]) -> LinkOutputs:
    """The link by which one region keeps copies of another one's exchanges, each with its queues."""
    copies = tuple(
        CopiedExchange(
            source, target, "shop", name, f"tee.{name}", f"stream.{name}", f"holes.{name}",
            3600, tuple(queues),
        )
        for name, queues in exchanges.items()
    )  # fmt: skip
    name = f"{source}.{target}:shop:copy"
    return LinkOutputs(
        name, "copy", source, target, "shop", LinkMonitoring("exchanges", copies=copies)
    )


KNOWN: StackOutputs[str] = StackOutputs(
    domain="rabbit.lab",
    namespace="rabbitmq",
    primary="east",
    epoch=1,
    regions={"east": _region("east", "primary"), "west": _region("west", "standby")},
    links=[copied("east", "west", orders=["work", "audit"], returns=["work"])],
    names=None,
    ca="",
    users={},
    operators={},
)

BOTH = replace(KNOWN, links=[*KNOWN.links, copied("west", "east", orders=["work"])])
"""East keeps copies of west, too."""


def with_north(known: StackOutputs[str]) -> StackOutputs[str]:
    """A third region."""
    return replace(known, regions={**known.regions, "north": _region("north", "standby")})
