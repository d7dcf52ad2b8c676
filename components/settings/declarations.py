"""What the components of a program have declared, for tools that otherwise read it in a stack file."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from warren.components.settings.models.backup import Backup, BackupStorage
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.remote_write import RemoteWrite
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.shared.link_monitoring import WatchedLink

DECLARATIONS = "declarations"
"""The key among the values of a program's run."""

DeclaredLink = tuple[WatchedLink, LinkBase]


@dataclass(frozen=True)
class DeclaredCluster:
    """A `RabbitMQCluster`, or a region of an `Estate`.

    Attributes:
        prefix: what the names of its resources have before the region's name.
        settings: its own, and those of the regions that it shares its roles with.
        links: the links of those settings.
        vhosts: the vhosts that the program adds later.
    """

    region: str
    prefix: str
    cloud: str
    settings: Settings
    links: Sequence[DeclaredLink]
    vhosts: Mapping[str, Vhost]


@dataclass
class Declarations:
    """A program's clouds and clusters. Each mapping has the names that the regions' resources begin with.

    Attributes:
        regions: those whose cluster the program creates.
        remote_writes: the servers that each region's Prometheus writes to.
        links: the links that are components of their own.
    """

    regions: dict[str, RegionBase] = field(default_factory=dict[str, RegionBase])
    storage: dict[str, BackupStorage] = field(default_factory=dict[str, BackupStorage])
    remote_writes: dict[str, list[RemoteWrite]] = field(
        default_factory=dict[str, list[RemoteWrite]]
    )
    zones: list[NamingBase] = field(default_factory=list[NamingBase])
    clusters: dict[str, DeclaredCluster] = field(default_factory=dict[str, DeclaredCluster])
    links: list[DeclaredLink] = field(default_factory=list[DeclaredLink])
    has_lost_region: bool = False

    def add_settings(self, settings: Settings, prefix: str = "") -> Declarations:
        for name, region in settings.regions.items():
            if region.cloud_location() is not None:
                self.regions[prefix + name] = region
                self.remote_writes.setdefault(prefix + name, []).extend(
                    settings.monitoring.list_remote_writes(name)
                )
                if settings.backup:
                    self.storage[prefix + name] = settings.backup.storage_for_region(name)
        self.zones += [settings.naming] if settings.naming else []
        self.has_lost_region |= bool(settings.dr.lost)
        return self

    @property
    def backup(self) -> Backup:
        """The storage of all regions; none for those without backups."""
        return Backup.model_construct(to=BackupStorage.model_construct(), regions=self.storage)
