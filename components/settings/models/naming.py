"""Settings of DNS: the zone, a name for each region, and a global name that follows the primary."""

from __future__ import annotations

import ipaddress
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Annotated, ClassVar, Literal, Self

from pydantic import Field

from warren.components.settings.models.region import (
    AMQPS_PORT,
    PRIMARY_PORT,
    AddressType,
    RegionBase,
)
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import Ipv4Cidr, Label, StringFormat
from warren.components.shared.pending import Pending

# With more than an hour, clients would keep the address of a lost region for that long.
Ttl = Annotated[int, Field(ge=1, le=3600)]
"""TTL in seconds. All services accept 1: Azure DNS and Cloud DNS no less ("DNS zones and records"; "Configure
DNS routing policies": a positive integer), Route 53 and Traffic Manager 0 too (API reference,
`ResourceRecordSet`; "Traffic Manager Frequently Asked Questions")."""

Path = Annotated[
    str,
    StringFormat(
        r"^/[A-Za-z0-9/_.-]*$",
        "a path of letters, digits, '/', '_', '.' and '-'; write for example /primary",
    ),
]

FAST_TTL = 5
FAST_FAILURES = 2
"""The lowest threshold that outlasts one silent broker of three. Until the load balancer drops it, a third of
the checks fail: a checker sees two in a row one time in nine, and each service asks several checkers."""


class HealthCheck(Model):
    """The DNS service's health check of each region, which decides where the global name points.

    `https` requests a page that only the primary answers with 200, so the records follow the role and never
    change. `tcp` tests only whether a region is reachable, so the records have the order of `dr`, and another
    primary changes them.
    """

    enabled: bool | None = Field(
        default=None,
        description="Whether the DNS service checks the regions. Without checks, each update points the "
        "global name to the primary. By default false if the primary and all standbys have an internal load "
        "balancer or advertise a private IP address.",
    )
    kind: Literal["tcp", "https"] | None = Field(
        default=None,
        description="Protocol; by default https with a standby, otherwise tcp.",
    )
    port: Annotated[int, Field(ge=1, le=65535)] | None = Field(
        default=None,
        description="Port; by default 15682 for https, 5671 for tcp. Cloud DNS reaches 15682 by port 61682.",
    )
    path: Path = Field(default="/primary", description="Path of the page; https only.")
    interval: Literal[10, 30] = Field(default=10, description="Interval in seconds.")
    # Route 53 takes up to 10; Azure's Traffic Manager tolerates up to 9.
    failures: Annotated[int, Field(ge=1, le=9)] = Field(
        default=3,
        description="Failed checks in a row after which the global name leaves a region; with https and "
        "dr.automatic the default is 2. With 1, a single silent broker can move the name.",
    )

    def with_defaults(self, fenced: bool, is_private: bool) -> HealthCheck:
        """Fills in the defaults, which depend on fencing and on the regions' addresses."""
        enabled = not is_private if self.enabled is None else self.enabled
        kind = self.kind or ("https" if fenced else "tcp")
        port = self.port or (PRIMARY_PORT if kind == "https" else AMQPS_PORT)
        return self.model_copy(update={"enabled": enabled, "kind": kind, "port": port})


class NamingBase(Model):
    """Settings of the zone on every cloud."""

    CHECK_TIMEOUT: ClassVar[int] = 5
    """Seconds that a health check waits for an answer. Traffic Manager accepts no less."""

    cloud: str = Field(description="Where the zone is served; the other keys depend on it.")
    record: Label = Field(default="amqp", description="The global name is <record>.<domain>.")
    ttl: Ttl = Field(
        default=30,
        description="TTL of the records in seconds: clients may find a new primary that much later. A "
        "shorter TTL causes more queries, which clouds charge for. With dr.automatic the default is 5.",
    )
    health_check: HealthCheck = Field(
        default_factory=HealthCheck,
        description="Health check that decides where the global name points.",
    )
    checker_ranges: list[Ipv4Cidr] = Field(
        default_factory=list,
        description="Address ranges that the health checks come from, which every region's load balancer "
        "allows. Known for Route 53, and required for Traffic Manager. Cloud DNS has none.",
    )

    def with_defaults(self, fenced: bool, is_private: bool) -> Self:
        """Fills in the default health check."""
        check = self.health_check.with_defaults(fenced, is_private)
        return self.model_copy(update={"health_check": check})

    def is_moved_by_updates(self) -> bool:
        """Returns whether the global name needs an update to follow a promotion."""
        return self.health_check.enabled is False or self.health_check.kind == "tcp"

    def find_check_errors(self) -> Iterator[Finding]:
        """Reports what the service's health checks lack, if they are enabled."""
        yield from ()

    def with_fast_defaults(self) -> Self:
        """Fills in the defaults of `dr.automatic`, where DNS would be most of an outage."""
        update: dict[str, object] = {} if "ttl" in self.model_fields_set else {"ttl": FAST_TTL}
        check = self.health_check
        if check.kind == "https" and "failures" not in check.model_fields_set:
            update["health_check"] = check.model_copy(update={"failures": FAST_FAILURES})
        return self.model_copy(update=update)

    def compute_seconds_to_fail(self) -> int:
        """Returns the longest time until the service finds a silent region unhealthy."""
        return self.health_check.failures * self.health_check.interval + self.CHECK_TIMEOUT

    def compute_seconds_to_pass(self) -> int:
        """Returns the longest time until the service finds a region healthy that has just opened."""
        return self.health_check.interval

    def fixed_checker_ranges(self) -> Sequence[str]:
        """Returns the address ranges of this cloud's health checks, if they are fixed."""
        return ()

    def name_server_labels(self, regions: Collection[str]) -> Sequence[str]:
        """Returns other names that the zone needs, relative to the domain."""
        del regions
        return ()

    def name_server_annotations(self) -> Mapping[str, str] | None:
        """Returns the annotations of the name servers' load balancer in each region; None without one."""
        return None

    def can_be_queried_directly(self) -> bool:
        """Returns whether clients can query the zone's name servers directly, without a delegation."""
        return False

    def find_record_obstacle(
        self, address: AddressType | None, reserved_addresses: int, is_only_candidate: bool
    ) -> tuple[str, str] | None:
        """Returns why the global name can't point to a region: a key of these settings, and a message with
        the field `{region}`. None if it can.

        Args:
            address: its record type; None if only its cluster knows.
            reserved_addresses: how many addresses the program reserves for it (`RegionBase.fixed_addresses`).
            is_only_candidate: whether it is the only region that can become primary.
        """
        del address, reserved_addresses, is_only_candidate
        return None


def validate_checker_ranges(naming: NamingBase, checkers: str) -> Iterator[Finding]:
    """Reports missing ranges of health checks, on clouds where they change."""
    if not naming.checker_ranges:
        yield (
            "checker_ranges",
            f"missing; write the address ranges of {checkers}, or every health check fails",
        )


def health_checker_ranges(naming: NamingBase | None) -> tuple[str, ...]:
    """Returns the address ranges of health checks, which every region's load balancer must allow."""
    if naming is None or naming.health_check.enabled is False:
        return ()
    return (*naming.fixed_checker_ranges(), *naming.checker_ranges)


def record_type_of_host(host: str) -> AddressType:
    """Returns the record type: A for an IPv4 address, AAAA for IPv6, CNAME for a name."""
    try:
        return "A" if ipaddress.ip_address(host).version == 4 else "AAAA"
    except ValueError:
        return "CNAME"


def record_type_of_region(region: RegionBase) -> AddressType | None:
    """Returns the record type of a region's address; None if only its cluster knows."""
    if region.advertise is None:
        return region.load_balancer_record_type()
    host = region.advertise.host
    return None if isinstance(host, Pending) else record_type_of_host(host)


def global_names(naming: NamingBase | None, candidate_count: int) -> list[str]:
    """Returns the global name and its chain, relative to the domain: Route 53 needs one more name for each
    further region. Without a zone there is only the global name, which certificates contain anyway.

    Args:
        candidate_count: how many regions can become primary.
    """
    if naming is None:
        return [str(NamingBase.model_fields["record"].default)]
    return [
        naming.record,
        *(f"{naming.record}-{number}" for number in range(2, max(candidate_count, 2))),
    ]
