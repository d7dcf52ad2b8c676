"""Rules on restrictions that are missing, or that nothing enforces."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from warren.components.settings.models.broker.authentication import (
    find_missing_ldap_ca,
    find_open_logins,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.region import ManagementIngress
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.users import User
from warren.components.settings.rabbitmq.patterns import find_escaped_variable
from warren.components.settings.validation.model import Finding, format_warnings, prefix_findings
from warren.components.settings.validation.open_ranges import is_public

_NGINX = "nginx.ingress.kubernetes.io"

_SECURITY_GROUPS = "service.beta.kubernetes.io/aws-load-balancer-security-groups"
"""Replaces the security group that the AWS Load Balancer Controller makes of the source ranges."""


def list_restriction_warnings(settings: Settings) -> Iterator[str]:
    """Yields the warnings about the regions' address ranges."""
    for name, region in settings.regions.items():
        loc = ("regions", name, "broker", "service")
        yield from format_warnings(loc, _find_open_service(region.broker))


def find_unsafe_logins(settings: Settings) -> Iterator[Finding]:
    """Reports login backends with an unsafe default, in the common settings if they have that default."""

    def find(broker: Broker) -> list[Finding]:
        logins, additional = broker.authentication, broker.configuration.additional
        missing_ca = () if broker.is_at_least(4, 1) else find_missing_ldap_ca(logins, additional)
        return [*find_open_logins(logins, additional), *missing_ca]

    common = find(settings.broker)
    for name, region in settings.regions.items():
        for finding in find(region.broker):
            if finding not in common:
                yield from prefix_findings(("regions", name, "broker"), [finding])
    in_effect = [item for region in settings.regions.values() for item in find(region.broker)]
    yield from prefix_findings(("broker",), (item for item in common if item in in_effect))


def find_unsafe_ingresses(settings: Settings) -> Iterator[Finding]:
    """Reports each Ingress of the management UI that admits others than its `allowed_sources`."""
    for name, region in settings.regions.items():
        if region.management is not None:
            loc = ("regions", name, "management")
            yield from prefix_findings(loc, find_open_ingress(region.management))


def list_user_warnings(users: Mapping[str, User]) -> Iterator[str]:
    """Yields the warnings about users' rights."""
    for name, user in users.items():
        yield from format_warnings(("topology", "users", name), _find_void_rights(user))


def _find_open_service(broker: Broker) -> Iterator[Finding]:
    service = broker.service
    is_balanced = service.type == "LoadBalancer"
    if (
        not service.allowed_sources
        or is_public(service.allowed_sources)
        or (is_balanced and _SECURITY_GROUPS not in service.annotations)
        or (broker.network_policies and service.external_traffic_policy == "Local")
    ):
        return
    why = (
        f"the load balancer ignores the ranges beside the annotation {_SECURITY_GROUPS}"
        if is_balanced
        else f"a Service of type {service.type} has no source ranges"
    )
    yield (
        "allowed_sources",
        f"nothing enforces these ranges: {why}, and network policies check them only with "
        "network_policies: true and external_traffic_policy: Local. Write both, or give the ranges to "
        "your firewall",
    )


def find_open_ingress(ingress: ManagementIngress) -> Iterator[Finding]:
    """Reports why an Ingress would admit others than its `allowed_sources`."""
    if ingress.enforcer is None:
        yield (
            "allowed_sources",
            "nothing enforces these ranges: only ingress-nginx reads warren's annotations, and the class "
            f"{ingress.ingress_class} in the namespace {ingress.controller_namespace} may be another "
            "controller's, such as F5's NGINX Ingress Controller. Give the ranges to your controller, and "
            "write sources_enforced_by: own. If the controller is ingress-nginx, write sources_enforced_by: "
            "ingress-nginx",
        )
    elif ingress.enforcer == "ingress-nginx":
        for key in (f"{_NGINX}/whitelist-source-range", f"{_NGINX}/allowlist-source-range"):
            if key in ingress.annotations:
                yield (
                    ("annotations", key),
                    "competes with allowed_sources; remove it, and write its ranges there",
                )
        if ingress.annotations.get(f"{_NGINX}/satisfy") == "any":
            yield (
                ("annotations", f"{_NGINX}/satisfy"),
                "lets clients from outside allowed_sources in if they pass another check; write all, "
                "or sources_enforced_by: own",
            )


def _find_void_rights(user: User) -> Iterator[Finding]:
    for vhost, topics in user.topics.items():
        for exchange, permission in topics.items():
            for key, pattern in (("write", permission.write), ("read", permission.read)):
                if variable := find_escaped_variable(pattern):
                    yield (
                        ("topics", vhost, exchange, key),
                        f"with a backslash, {variable} does not match the connection's value; write "
                        f"{variable} without backslashes",
                    )
