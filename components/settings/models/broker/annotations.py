"""Annotations of the brokers' Service with which its load balancer can't carry their connections.

Brokers end TLS themselves and expect no proxy protocol, so a load balancer has to pass TCP through.
Sources: cloud-provider-aws ("The Service Controller"), the AWS Load Balancer Controller ("Service
annotations"), and cloud-provider-azure ("Azure LoadBalancer"). GKE's load balancers always pass TCP through.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from warren.components.settings.models.broker.service import OWN_PORTS, Service
from warren.components.settings.rabbitmq.plugins import PROTOCOLS
from warren.components.settings.validation.model import Finding
from warren.components.shared.argument_names import name_key
from warren.components.shared.pending import Pending

_AWS = "service.beta.kubernetes.io/aws-load-balancer"

AWS_CERTIFICATE = f"{_AWS}-ssl-cert"
_AWS_BACKEND = f"{_AWS}-backend-protocol"

_PROXY_PROTOCOL = re.compile(r"proxy-?protocol(-v[12]|-version)?$")
"""The end of the key that turns the proxy protocol on, at AWS, Azure and most other providers."""

_OFF = ("", "false", "none", "off", "0")

_PROXY_REFUSAL = (
    "makes the load balancer send the proxy protocol, which brokers take for a wrong TLS handshake; remove "
    "it. With external_traffic_policy: Local, a passthrough load balancer keeps clients' addresses"
)


def validate_annotations(
    service: Service, protocol_ports: Mapping[str, int], configuration: Mapping[str, object]
) -> Iterator[Finding]:
    """Reports annotations with which no client could connect to one of the ports that warren configures.

    Args:
        configuration: the additional keys of rabbitmq.conf.
    """
    if service.type != "LoadBalancer":
        return
    ports = {name: OWN_PORTS[name] for name in ("amqps", "primary")} | dict(protocol_ports)
    # A plugin may have a key of its own for the proxy protocol.
    proxied = {
        protocol.name
        for protocol in PROTOCOLS
        if str(configuration.get(f"{protocol.plugin.removeprefix('rabbitmq_')}.proxy_protocol"))
        in ("True", "true")
    }
    direct = {name: port for name, port in ports.items() if name not in proxied}
    for key, value in service.annotations.items():
        # The rules run again when an Output is known.
        if not isinstance(value, Pending) and (why := _find_obstacle(key, value, direct)):
            yield ("service", "annotations", key), why
    if _has_tls_listener(service, ports) and not _is_backend_encrypted(service):
        yield (
            ("service", "annotations", AWS_CERTIFICATE),
            "makes the load balancer end TLS, and brokers accept only TLS; remove it. To show clients a "
            f"certificate of your own, write {name_key('broker.certificate')}",
        )


def has_reencrypted_amqps(service: Service) -> bool:
    """Returns whether the load balancer ends the TLS of AMQPS, and connects to brokers by TLS again. Logins
    by password work that way, and those by certificate do not."""
    return (
        service.type == "LoadBalancer"
        and _has_tls_listener(service, {"amqps": OWN_PORTS["amqps"]})
        and service.annotations.get(_AWS_BACKEND, "").lower() == "ssl"
    )


def find_annotation_warnings(service: Service) -> Iterator[Finding]:
    if has_reencrypted_amqps(service):
        yield (
            ("service", "annotations", AWS_CERTIFICATE),
            "makes the load balancer end TLS, so clients see its certificate instead of the stack's, and "
            f"can't log in by their own. Remove it, and write {name_key('broker.certificate')}",
        )


def _find_obstacle(key: str, value: str, ports: Mapping[str, int]) -> str | None:
    text = value.strip().lower()
    if (
        (_PROXY_PROTOCOL.search(key) and text not in _OFF)
        or (key == f"{_AWS}-proxy-protocol-per-target-group" and _is_any_port_listed(text, ports))
        or (
            key == f"{_AWS}-target-group-attributes"
            and re.search(r"proxy_protocol_v2\.enabled\s*=\s*true", text)
        )
    ):
        return _PROXY_REFUSAL
    if key == _AWS_BACKEND and text in ("http", "https"):
        return "makes the load balancer speak HTTP, and clients speak AMQP; write tcp, or remove it"
    if key == f"service.beta.kubernetes.io/port_{OWN_PORTS['amqps']}_no_lb_rule" and text == "true":
        return "leaves the load balancer without a rule for AMQPS; remove it"
    return None


def _has_tls_listener(service: Service, ports: Mapping[str, int]) -> bool:
    listed = service.annotations.get(f"{_AWS}-ssl-ports") or "*"
    return bool(service.annotations.get(AWS_CERTIFICATE)) and _is_any_port_listed(listed, ports)


def _is_backend_encrypted(service: Service) -> bool:
    protocol = service.annotations.get(_AWS_BACKEND, "")
    return isinstance(protocol, Pending) or protocol.lower() in ("ssl", "https")


def _is_any_port_listed(listed: str, ports: Mapping[str, int]) -> bool:
    """AWS takes ports by number or by name, joined by commas."""
    items = {item.strip() for item in listed.split(",")}
    return not items.isdisjoint({"*", *ports, *map(str, ports.values())})
