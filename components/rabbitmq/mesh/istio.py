"""`warren:mesh:IstioMesh`: a region's objects for Istio.

Kinds and fields: Istio, "Traffic Management" reference (`networking.istio.io/v1`). The brokers terminate TLS,
since links log in with their certificate. So proxies forward plain TCP, and do not add TLS of their own.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import pulumi
from pulumi_kubernetes import apiextensions, meta

from warren.components.rabbitmq.broker.names import AMQPS_PORT, BROKER, BrokerNames
from warren.components.settings.models.mesh import Istio, Mesh
from warren.components.settings.values import duration_seconds
from warren.components.shared.context import Context

API = "networking.istio.io/v1"


@dataclass(frozen=True)
class DestinationRuleSpec:
    """How proxies reach a service of the brokers (`DestinationRule`).

    Attributes:
        host: the host name of the brokers' Service.
    """

    host: str
    settings: Istio

    def to_spec(self) -> dict[str, Any]:
        settings = self.settings
        return {
            "host": self.host,
            "trafficPolicy": {
                "connectionPool": {
                    "tcp": {
                        "maxConnections": settings.max_connections,
                        "connectTimeout": _format_seconds(settings.connect_timeout),
                        "tcpKeepalive": {
                            "time": _format_seconds(settings.keepalive_time),
                            "interval": _format_seconds(settings.keepalive_interval),
                            "probes": settings.keepalive_probes,
                        },
                    }
                },
                "outlierDetection": {
                    # For TCP, failed connections and timeouts count as these.
                    "consecutive5xxErrors": settings.failures,
                    "interval": _format_seconds(settings.failure_interval),
                    "baseEjectionTime": _format_seconds(settings.ejection_time),
                    "maxEjectionPercent": round(100 * settings.max_ejected),
                },
                # Forward the client's own TLS. A rule for the whole mesh may set ISTIO_MUTUAL, which brokers
                # without a sidecar do not support.
                "tls": {"mode": "DISABLE"},
            },
        }


@dataclass(frozen=True)
class VirtualServiceSpec:
    """Routes TLS connections of a gateway to the brokers (`VirtualService`).

    Attributes:
        gateway: namespace and name.
        names: host names that clients request (SNI).
        host: the host name of the brokers' Service.
    """

    gateway: str
    names: Sequence[str]
    host: str

    def to_spec(self) -> dict[str, Any]:
        destination = {"host": self.host, "port": {"number": AMQPS_PORT}}
        return {
            "gateways": [self.gateway],
            "hosts": list(self.names),
            "tls": [
                {
                    "match": [{"sniHosts": list(self.names)}],
                    "route": [{"destination": destination}],
                }
            ],
        }


@dataclass(frozen=True)
class IstioMeshArgs:
    """Arguments of the objects.

    Attributes:
        hosts: names that clients connect to besides the stack's own.
    """

    context: Context
    names: BrokerNames
    settings: Istio
    hosts: tuple[str, ...] = ()


class IstioMesh(pulumi.ComponentResource):
    def __init__(
        self, name: str, args: IstioMeshArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:mesh:IstioMesh", name, None, opts)
        self._region, self._args = name, args
        context, names, settings = args.context, args.names, args.settings
        for service in (names.client_service, names.load_balancer_service):
            rule = DestinationRuleSpec(self._service_host(service), settings)
            self._create_object("DestinationRule", service, rule.to_spec())
        if settings.gateway is not None:
            route = VirtualServiceSpec(
                settings.gateway,
                tuple(dict.fromkeys([context.host(name), context.global_name, *args.hosts])),
                self._service_host(names.client_service),
            )
            self._create_object("VirtualService", names.client_service, route.to_spec())
        self.register_outputs({})

    def _service_host(self, service: str) -> str:
        return self._args.names.qualify_service(service)

    def _create_object(self, kind: str, name: str, spec: dict[str, Any]) -> None:
        args = self._args
        apiextensions.CustomResource(
            f"{self._region}-{name}-{kind.lower()}",
            api_version=API,
            kind=kind,
            metadata=meta.v1.ObjectMetaArgs(
                name=name,
                namespace=args.names.namespace,
                labels=BROKER.labels(args.context, self._region.removeprefix(args.context.prefix)),
            ),
            spec=spec,
            opts=pulumi.ResourceOptions(parent=self),
        )


def mesh_namespace_labels(mesh: Mesh) -> Mapping[str, str]:
    """Returns the labels that disable sidecar injection in the brokers' namespace. Pod Security would
    refuse the sidecar, and it does not support the brokers' inter-node traffic.
    """
    return {} if mesh.istio is None else {"istio-injection": "disabled"}


def _format_seconds(duration: str) -> str:
    return f"{duration_seconds(duration)}s"
