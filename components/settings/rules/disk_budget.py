"""How much disk space links may use on the brokers' volumes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.topology import Topology, list_local_backlogs
from warren.components.settings.validation.model import Finding
from warren.components.settings.values import parse_quantity
from warren.components.shared.quantities import format_size


def usable_disk_bytes(region: RegionBase) -> int:
    """Returns the disk space of a broker above `disk_free_limit`, in bytes. All brokers of a region have a
    member of each queue, so it is the same for all."""
    broker = region.broker
    return int(
        parse_quantity(broker.storage) - parse_quantity(broker.configuration.disk_free_limit)
    )


def default_backlog_bytes(
    regions: Mapping[str, RegionBase], links: Sequence[LinkBase], topology: Topology
) -> dict[str, int]:
    """Returns the default maximum size of each link's queue, by region, in bytes.

    An eighth of the free disk space. More than four such queues share one half, since the rest is for
    applications and replicas. So adding up to four links does not change the others.
    """
    queues = Counter({name: len([*list_local_backlogs(topology, name)]) for name in regions})
    for link in links:
        queues[link.from_] += link.count_backlog_queues(link.find_vhost(topology.vhosts))
    return {
        name: int(usable_disk_bytes(region) / 2) // max(queues[name], 4)
        for name, region in regions.items()
    }


def default_stream_bytes(
    regions: Mapping[str, RegionBase], links: Sequence[LinkBase], topology: Topology
) -> dict[str, int]:
    """Returns the maximum size of each history that a standby keeps for backups, by region, in bytes.

    An eighth of the free disk space; more than two share a quarter.
    """
    streams: Counter[str] = Counter()
    for link in links:
        streams[link.to] += link.count_streams(link.find_vhost(topology.vhosts))
    return {
        name: int(usable_disk_bytes(region) / 4) // max(streams[name], 2)
        for name, region in regions.items()
    }


def validate_disk_budget(settings: Settings) -> Iterator[Finding]:
    """Reports regions with such histories whose disks the links could fill."""
    regions, links, topology = settings.regions, settings.links, settings.topology
    backlog, stream = (
        default_backlog_bytes(regions, links, topology),
        default_stream_bytes(regions, links, topology),
    )
    for name, region in regions.items():
        here = [link for link in links if name in (link.from_, link.to)]
        if not any(link.count_streams(link.find_vhost(topology.vhosts)) for link in here):
            continue
        needed = sum(
            link.max_disk_bytes(link.find_vhost(topology.vhosts), name, backlog[name], stream[name])
            for link in here
        )
        most = usable_disk_bytes(region) * 8 // 10
        if needed > most:
            yield (
                ("regions", name, "broker", "storage"),
                f"links may use {format_size(needed)} on each broker, and {format_size(most)} are "
                "available (80 % "
                f"of {region.broker.storage} less disk_free_limit); more could cause a disk alarm. "
                "Lower max_backlog of the region's links, or raise storage",
            )
