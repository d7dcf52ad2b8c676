"""Settings of the links that replicate queues. `dr.standby` makes them; nobody declares one."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Literal

from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.shared.link_monitoring import REPLICATION

VHOST = "warren.replication"
"""The vhost of these links and of roles. It is warren's own, so no application's permission reaches it."""

PARAMETER = "warren_replication"
"""The global parameter that configures the replication's plugin."""


def has_replication(document: Mapping[str, Any]) -> bool:
    """Returns whether a region's definitions configure the replication's plugin."""
    return any(item["name"] == PARAMETER for item in document.get("global_parameters", ()))


class ReplicationLink(LinkBase):
    """Keeps in `to` a replica of the quorum queues of `from`, in all vhosts."""

    kind: Literal["replication"] = REPLICATION  # pyright: ignore[reportIncompatibleVariableOverride]
    backed_up: str | None = None
    """The pattern of the queues that `to` backs up, for which it keeps a history."""

    @classmethod
    def from_regions(
        cls, source: str, target: str, backed_up: str | None = None
    ) -> ReplicationLink:
        """Makes a link without validation, which refuses the reserved name of its vhost."""
        link = cls.model_construct(from_=source, to=target, vhost=VHOST, backed_up=backed_up)
        return link.with_origin(("dr", "standby"))

    @property
    def name(self) -> str:
        """Identity of the link, which is for no single vhost."""
        return f"{self.pair}:*:{self.kind}"

    def find_vhost(self, vhosts: Mapping[str, Vhost]) -> Vhost:
        """Returns an empty vhost: the stack declares nothing in this link's own."""
        del vhosts
        return Vhost()

    def count_connections(self, vhost: Vhost) -> int:
        """Counts two, since the connection of a former store leader may not be closed yet."""
        del vhost
        return 2

    def count_streams(self, vhost: Vhost) -> int:
        """Counts the history."""
        del vhost
        return int(self.backed_up is not None)

    def max_disk_bytes(self, vhost: Vhost, region: str, backlog: int, stream: int) -> int:
        """Counts the history. The replica is as large as the applications' queues."""
        del backlog
        return self.count_streams(vhost) * stream if region == self.to else 0
