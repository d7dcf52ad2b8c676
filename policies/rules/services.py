"""Access from outside: Kubernetes Services and Ingresses, and the clouds' firewalls."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from warren.policies.inputs import (
    as_integer,
    as_mappings,
    as_strings,
    find_public_ranges,
    is_unknown,
    value_at,
)
from warren.policies.model import RegisteredResource, Rule

PRIVATE_PORTS = {
    1883: "MQTT without TLS",
    4369: "epmd",
    5552: "streams without TLS",
    5672: "AMQP without TLS",
    15671: "management",
    15672: "management without TLS",
    15691: "metrics",
    15681: "the agent",
    15692: "metrics without TLS",
    25672: "node to node traffic",
    61613: "STOMP without TLS",
}
_PRIMARY = 15682
PUBLIC_PORTS = (5671, _PRIMARY)
"""AMQPS, and the page /primary of a fenced region."""

_NGINX = "nginx.ingress.kubernetes.io"


def _check_exposed_ports(resource: RegisteredResource, _: bool) -> Iterator[str]:
    if value_at(resource.inputs, "spec.type") not in {"LoadBalancer", "NodePort"}:
        return
    for port in as_mappings(value_at(resource.inputs, "spec.ports")):
        for number in {as_integer(port.get("port")), as_integer(port.get("targetPort"))}:
            if number in PRIVATE_PORTS:
                yield f"port {number} ({PRIVATE_PORTS[number]}) is exposed outside the cluster"
        if port.get("targetPort") in {"management", "amqp", "epmd", "distribution", "metrics"}:
            yield f"port {port.get('port')} exposes '{port['targetPort']}' outside the cluster"


def _check_source_ranges(resource: RegisteredResource, _: bool) -> Iterator[str]:
    if value_at(resource.inputs, "spec.type") != "LoadBalancer":
        return
    ranges = value_at(resource.inputs, "spec.loadBalancerSourceRanges")
    ports = as_mappings(value_at(resource.inputs, "spec.ports"))
    if is_unknown(ranges) or {as_integer(port.get("targetPort")) for port in ports} == {_PRIMARY}:
        return
    if not as_strings(ranges):
        yield "the load balancer has no source ranges, so it is open to the public internet"
    if public := find_public_ranges(as_strings(ranges)):
        yield f"the load balancer is open to {', '.join(public)}"


def _check_ingress_sources(resource: RegisteredResource, _: bool) -> Iterator[str]:
    labels = as_mappings(value_at(resource.inputs, "metadata.labels"))
    if not any(item.get("app.kubernetes.io/component") == "broker" for item in labels):
        return  # A program's other Ingresses have no `allowed_sources`.
    given = value_at(resource.inputs, "metadata.annotations")
    ingress_class = value_at(resource.inputs, "spec.ingressClassName")
    if is_unknown(given) or is_unknown(ingress_class):
        return
    annotations = next(iter(as_mappings(given)), {})
    enforcer = annotations.get("warren.dev/sources-enforced-by")
    if enforcer == "own":
        return
    if enforcer is None and "nginx" not in str(ingress_class):
        yield f"the ingress class {ingress_class} is not known to enforce the source ranges"
        return
    keys = (f"{_NGINX}/{name}-source-range" for name in ("whitelist", "allowlist"))
    lists = [str(annotations[key]).replace(",", " ").split() for key in keys if key in annotations]
    if not lists or not all(lists):
        yield "the Ingress has no source ranges"
    for public in filter(None, map(find_public_ranges, lists)):
        yield f"the Ingress is open to {', '.join(public)}"
    if annotations.get(f"{_NGINX}/satisfy") == "any":
        yield "with satisfy: any, the Ingress admits clients from outside its source ranges"


def _is_single_public_port(first: int | None, last: int | None) -> bool:
    return first == last and first in PUBLIC_PORTS


def _parse_port_range(text: Any) -> tuple[int | None, int | None]:
    first, _, last = str(text).partition("-")
    return as_integer(first), as_integer(last or first)


def _check_aws_security_group(resource: RegisteredResource, _: bool) -> Iterator[str]:
    rules = (
        [resource.inputs]
        if "Rule" in resource.type
        else as_mappings(resource.inputs.get("ingress"))
    )
    if resource.type.endswith(":SecurityGroupRule") and resource.inputs.get("type") != "ingress":
        return
    for rule in rules:
        sources: set[str] = set()
        for key in ("cidrBlocks", "ipv6CidrBlocks", "cidrIpv4", "cidrIpv6"):
            sources |= set(as_strings(rule.get(key)))
        if find_public_ranges(sources) and not _is_single_public_port(
            as_integer(rule.get("fromPort")), as_integer(rule.get("toPort"))
        ):
            yield f"ports {rule.get('fromPort')}-{rule.get('toPort')} are open to the public internet"


def _check_azure_security_group(resource: RegisteredResource, _: bool) -> Iterator[str]:
    is_single_rule = resource.type.endswith(":SecurityRule")
    for rule in (
        [resource.inputs] if is_single_rule else as_mappings(resource.inputs.get("securityRules"))
    ):
        if rule.get("direction") != "Inbound" or rule.get("access") != "Allow":
            continue
        sources = {
            *as_strings(rule.get("sourceAddressPrefix")),
            *as_strings(rule.get("sourceAddressPrefixes")),
        }
        if not find_public_ranges(sources):
            continue
        ports = as_strings(rule.get("destinationPortRange")) + as_strings(
            rule.get("destinationPortRanges")
        )
        for port in ports:
            if not _is_single_public_port(*_parse_port_range(port)):
                yield f"rule '{rule.get('name')}' opens port {port} to the public internet"


def _check_gcp_firewall(resource: RegisteredResource, _: bool) -> Iterator[str]:
    if resource.inputs.get("direction", "INGRESS") != "INGRESS":
        return
    if not find_public_ranges(as_strings(resource.inputs.get("sourceRanges"))):
        return
    for allow in as_mappings(resource.inputs.get("allows")):
        for port in as_strings(allow.get("ports")) or ["all"]:
            if not _is_single_public_port(*_parse_port_range(port)):
                yield f"{allow.get('protocol')} port {port} is open to the public internet"


_FIREWALL_REMEDY = (
    "Restrict the source ranges. Only AMQPS (5671) and the page /primary (15682) may be open, "
    "since the load balancer filters them."
)

RULES = (
    Rule(
        "port-not-public",
        "mandatory",
        "Services expose only AMQPS and the page /primary: not management, plain AMQP, metrics or "
        "inter-node traffic.",
        "Use kubectl port-forward for management, and AMQPS (5671) for clients.",
        ("kubernetes:core/v1:Service",),
        _check_exposed_ports,
    ),
    Rule(
        "sources-named",
        "mandatory",
        "Load balancers have source ranges, unless they serve only the page /primary.",
        "Set broker.service.allowed_sources to the clients' ranges.",
        ("kubernetes:core/v1:Service",),
        _check_source_ranges,
    ),
    Rule(
        "sources-enforced",
        "mandatory",
        "Something enforces the source ranges of the management UI's Ingress.",
        "Use ingress-nginx without annotations that widen allowed_sources, or give the ranges to your "
        "controller and set management.sources_enforced_by: own.",
        ("kubernetes:networking.k8s.io/v1:Ingress",),
        _check_ingress_sources,
    ),
    Rule(
        "aws-security-group-closed",
        "mandatory",
        "Security groups open only AMQPS and the page /primary to the public internet.",
        _FIREWALL_REMEDY,
        (
            "aws:ec2/securityGroup:SecurityGroup",
            "aws:ec2/defaultSecurityGroup:DefaultSecurityGroup",
            "aws:ec2/securityGroupRule:SecurityGroupRule",
            "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
        ),
        _check_aws_security_group,
    ),
    Rule(
        "azure-security-group-closed",
        "mandatory",
        "Network security groups open only AMQPS and the page /primary to the public internet.",
        _FIREWALL_REMEDY,
        ("azure-native:network:NetworkSecurityGroup", "azure-native:network:SecurityRule"),
        _check_azure_security_group,
    ),
    Rule(
        "gcp-firewall-closed",
        "mandatory",
        "Firewalls open only AMQPS and the page /primary to the public internet.",
        _FIREWALL_REMEDY,
        ("gcp:compute/firewall:Firewall",),
        _check_gcp_firewall,
    ),
)
