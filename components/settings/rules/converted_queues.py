"""Rules of converted queues: quorum queues that applications declare as classic ones."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.dr import NEEDS_STANDBY
from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.model import Finding

_NO_PLUGIN = f"{NEEDS_STANDBY}, or remove this key"


def validate_conversion(settings: Settings) -> Iterator[Finding]:
    """Refuses the keys that only brokers with the replication's plugin understand."""
    if settings.dr.replicates_queues:
        return
    for name, vhost in settings.topology.vhosts.items():
        loc = ("topology", "vhosts", name)
        if vhost.convert_classic_queues:
            yield (*loc, "convert_classic_queues"), _NO_PLUGIN
        for key, queue in vhost.queues.items():
            if queue.converted:
                yield (*loc, "queues", key, "converted"), _NO_PLUGIN
