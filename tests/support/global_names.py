"""Three regions with a global name, in a DNS zone of each cloud."""

import pulumi

from tests.support.cloud_regions import CONTEXT, region, values
from tests.support.recorder import record
from warren.components.clouds import build_naming
from warren.components.clouds.dns import NamingArgs, RegionAddress, order_regions
from warren.components.settings import parse
from warren.components.settings.models.naming import record_type_of_host

NAMING = {
    "aws": {"cloud": "aws", "account": "123456789012"},
    "azure": {
        "cloud": "azure",
        "subscription": "00000000-0000-4000-8000-000000000001",
        "tenant": "00000000-0000-4000-8000-000000000002",
        "checker_ranges": ["192.0.2.0/24"],
    },
    "gcp": {
        "cloud": "gcp",
        "project": "example-messaging",
        "checker_ranges": ["192.0.2.0/24"],
        "health_check": {"interval": 30},
    },
}
BINDINGS = [{"exchange": "e", "queue": "q", "routing_key": ""}]
TOPOLOGY = {"vhosts": {"v": {"exchanges": {"e": {}}, "queues": {"q": {}}, "bindings": BINDINGS}}}
HOSTS = {"east": "192.0.2.1", "north": "192.0.2.2", "west": "192.0.2.3"}


def stack(cloud, roles=(), epoch=1, **changes):
    """Three regions, `north` primary; `cloud` hosts the zone.

    Args:
        cloud: of the zone.
        roles: of regions that know their role, the primary first.
        epoch: theirs.
        changes: of the zone's settings.
    """
    known = {
        "north": region("gcp", network={"cidr": "10.1.0.0/16"}),
        "east": region("existing"),
        "west": region("azure", network={"cidr": "10.2.0.0/16"}),
    }
    whole = values(known, naming={**NAMING[cloud], **changes}, topology=TOPOLOGY)
    if roles:
        primary, *standby = roles
        dr = {"primary": primary, "standby": standby, "epoch": epoch}
        whole["dr"] = {**dr, "shape": "active-passive", "fence": True}
    return parse(whole)


FENCED = ("north", "east", "west")


def names(settings, hosts, *, preview=False):
    addresses = {
        name: RegionAddress(
            # The type of a foreign cluster's address is known only when the address is.
            host=(host := pulumi.Output.from_input(address)),
            type=host.apply(record_type_of_host)
            if name == "east"
            else record_type_of_host(address),
            location="asia-northeast1" if name == "north" else None,
        )
        for name, address in hosts.items()
    }

    def program() -> None:
        ordered = order_regions(settings.naming, settings.dr)
        args = NamingArgs(context=CONTEXT, regions=addresses, order=ordered)
        build_naming("names", settings.naming, args)

    return record(program, preview=preview)
