"""Settings for an existing service mesh."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from pydantic import Field

from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import Seconds, StringFormat, duration_seconds

_DURATIONS = (
    "connect_timeout",
    "keepalive_time",
    "keepalive_interval",
    "failure_interval",
    "ejection_time",
)


class Istio(Model):
    """DestinationRule and VirtualService for Istio 1.22 or later, by which its sidecars and gateways reach
    the brokers.

    The brokers stay outside the mesh and terminate TLS themselves.
    """

    # These are Istio's keys, not RabbitMQ's. The maxima of the three counts only catch typing errors.
    max_connections: Annotated[int, Field(ge=1, le=1_000_000)] = Field(
        default=1000,
        description="`maxConnections`: connections that one proxy opens to a region's brokers.",
    )
    connect_timeout: Seconds = Field(
        default="5s", description="`connectTimeout` of a TCP connection to a broker."
    )
    keepalive_time: Seconds = Field(
        default="60s",
        description="`tcpKeepalive.time`: idle time before the first keepalive probe.",
    )
    keepalive_interval: Seconds = Field(
        default="10s", description="`tcpKeepalive.interval`: time between probes."
    )
    keepalive_probes: Annotated[int, Field(ge=1, le=100)] = Field(
        default=3,
        description="`tcpKeepalive.probes`: unanswered probes after which a connection is closed.",
    )
    failures: Annotated[int, Field(ge=1, le=1000)] = Field(
        default=3,
        description="`consecutive5xxErrors`: refused connections in a row after which a proxy ejects a "
        "broker.",
    )
    failure_interval: Seconds = Field(default="10s", description="`interval` of outlier detection.")
    ejection_time: Seconds = Field(
        default="30s",
        description="`baseEjectionTime`: how long a broker is ejected; longer each time.",
    )
    max_ejected: Annotated[float, Field(ge=0.0, le=1.0)] = Field(
        default=0.33,
        description="`maxEjectionPercent` as a fraction: brokers that may be ejected at the same time.",
    )
    gateway: (
        Annotated[
            str,
            StringFormat(
                r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$",
                "a Gateway; write namespace/name, for example istio-ingress/amqps",
            ),
        ]
        | None
    ) = Field(
        default=None,
        description="An existing Gateway as namespace/name, with a server of TLS mode PASSTHROUGH. It "
        "routes the regions' host names to the brokers. `allowed_sources` does not apply to "
        "connections by it.",
    )

    def find_errors(self) -> Iterator[Finding]:
        for key in _DURATIONS:
            if duration_seconds(getattr(self, key)) < 1:
                yield key, f"{getattr(self, key)} is too short; write 1s or more"


class Mesh(Model):
    """An existing service mesh."""

    istio: Istio | None = Field(
        default=None,
        description="Istio; `{}` for all defaults. See docs/rabbitmq.md#service-mesh.",
    )
