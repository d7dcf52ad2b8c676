"""Settings that AWS would refuse."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Sequence

from warren.components.settings.models.clouds.aws.facts import (
    WITHOUT_CONTROL_PLANES,
    default_zone_ids,
)
from warren.components.settings.models.clouds.tags import TagRules
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.shared.argument_names import name_key

TAGS = TagRules(
    max_tags=30,
    key=(r"[\w .:/+@-]{1,128}", "1 to 128 letters, digits, spaces and _.:/+@-"),
    value=(r"[\w .:/+@-]{0,256}", "up to 256 letters, digits, spaces and _.:/+@-"),
    reserved=r"aws:|eks:|kubernetes\.io|k8s\.io/|ebs\.csi\.aws\.com/"
    r"|(Name|KubernetesCluster|CSIVolumeName|CSIVolumeSnapshotName)$",
)
"""A resource takes 50 tags, some of which EKS and its drivers set. IAM ignores the case of keys. AWS allows
'=', but the load balancer's annotation would end a value there (cloud-provider-aws,
`getKeyValuePropertiesFromAnnotation`)."""

RULES_QUOTA = 60
"""Inbound rules of a security group by default (VPC quotas, L-0EA8095F); an account may have more."""

OWN_RULES = 4
"""Rules of the nodes' security group that are not for source ranges: one for the group itself, and three for
the load balancer's health checks."""

RULES_BESIDE_PORTS = 1
"""Rules of each source range in addition to one for each port: ICMP 3:4 for path MTU discovery
(cloud-provider-aws, `updateInstanceSecurityGroupsForNLB`)."""

_MIB_A_SECOND_AN_IOPS = 0.25
_IOPS_A_GIB = {"gp3": 500, "io2": 1000}
_BASELINE_IOPS = 3000
"""EBS volume types, "General Purpose SSD" and "Provisioned IOPS SSD" (Block Express)."""


def max_source_ranges(quota: int, ports: int) -> int:
    """Returns how many source ranges a load balancer with so many ports may have under a quota of rules."""
    return max((quota - OWN_RULES) // (ports + RULES_BESIDE_PORTS), 0)


def count_security_group_rules(ranges: int, ports: int) -> int:
    """Returns the rules of the nodes' security group for so many source ranges and ports."""
    return OWN_RULES + (ports + RULES_BESIDE_PORTS) * ranges


def validate_zone_ids(region: str, chosen: Sequence[str]) -> Iterator[Finding]:
    """Reports zones that are not valid for an EKS cluster of the region."""
    prefix = default_zone_ids(region)[0].rpartition("-az")[0]
    for number, zone in enumerate(chosen):
        here = ("zones", number)
        if zone in chosen[:number]:
            yield here, f"{zone} is listed twice; write three different zones"
        elif zone in WITHOUT_CONTROL_PLANES:
            yield here, f"EKS does not support {zone}; remove zones, or write another"
        elif zone.startswith(region):
            yield (
                here,
                f"{zone} is a zone name, which differs between accounts; write zone IDs such as "
                f"{default_zone_ids(region)[0]}",
            )
        elif not zone.startswith(f"{prefix}-az"):
            yield here, f"{zone} is not in {region}; write {prefix}-az<number>"


def validate_ebs_volume(
    kind: str, iops: int, throughput: int | None, size_gib: float
) -> Iterator[Finding]:
    """Reports what EBS refuses of a volume: throughput for its IOPS, IOPS for its size."""
    most = int(_IOPS_A_GIB[kind] * size_gib)
    if iops > max(most, _BASELINE_IOPS if kind == "gp3" else 0):
        yield (
            ("storage", "iops"),
            f"{kind} allows {_IOPS_A_GIB[kind]} IOPS per GiB, so {most} for {name_key('broker.storage')} of "
            f"{size_gib:g}Gi; write {most} or less, or raise {name_key('broker.storage')}",
        )
    yield from prefix_findings(
        ("storage",), validate_ebs_throughput(kind, iops, throughput, "storage.")
    )


def validate_ebs_throughput(
    kind: str, iops: int, throughput: int | None, prefix: str = ""
) -> Iterator[Finding]:
    """Reports more throughput than EBS allows for the IOPS. `prefix` begins the keys in the remedy."""
    if kind == "gp3" and throughput is not None and throughput > iops * _MIB_A_SECOND_AN_IOPS:
        yield (
            "throughput",
            f"gp3 allows {_MIB_A_SECOND_AN_IOPS} MiB/s per IOPS; write {int(iops / 4)} or less, or "
            f"{prefix}iops: {throughput * 4}",
        )


_SERVICES = ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")


def validate_eks_service_cidr(services: str) -> Iterator[Finding]:
    """Requires a private range of /12 to /24 (EKS API, KubernetesNetworkConfigRequest.serviceIpv4Cidr)."""
    given = ipaddress.IPv4Network(services)
    if not any(given.subnet_of(ipaddress.IPv4Network(item)) for item in _SERVICES):
        yield (
            ("network", "services"),
            f"not a range that EKS accepts; write one within {', '.join(_SERVICES)}",
        )
    elif not 12 <= given.prefixlen <= 24:
        yield (
            ("network", "services"),
            f"{services} is not a size that EKS accepts; write /12 to /24",
        )
