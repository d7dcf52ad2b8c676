"""Rules of fencing: whether a stack supports fencing, and which users have to be fenced."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from warren.components.settings.models.broker.broker import Broker, enabled_protocols
from warren.components.settings.models.fence import MIN_FENCING_SERIES
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.permissions import NOTHING
from warren.components.settings.validation.model import Finding, prefix_findings


def validate_fence(settings: Settings) -> Iterator[Finding]:
    """Reports why the stack does not support fencing, and users that have to be fenced."""
    dr, regions, users = settings.dr, settings.regions, settings.topology.users
    if not dr.replicates_queues:
        return
    if dr.shape == "active-active" and (left := sorted(set(regions) - set(dr.candidates))):
        yield (
            ("dr", "standby"),
            f"with active-active every region needs to be in dr.primary or dr.standby; add {', '.join(left)}",
        )
    yield from _find_unsupported_regions(dr.voters, regions)
    for name in dr.voters:
        broker, place = regions[name].broker, ("regions", name, "broker")
        yield from prefix_findings(place, _find_overridden_gates(broker))
    for name, user in users.items():
        writes = user.role in ("producer", "service", "framework") or any(
            permission.write != NOTHING for permission in user.permissions.values()
        )
        if writes and not user.fenced and not user.is_operator:
            yield (
                ("topology", "users", name, "fenced"),
                "has to be true for a user that may publish, or it could write to a closed region; "
                "write true, or create another user for readers",
            )


def _find_unsupported_regions(
    candidates: Sequence[str], regions: Mapping[str, RegionBase]
) -> Iterator[Finding]:
    """Reports why these regions do not support fencing."""
    for name in candidates:
        broker = regions[name].broker
        if not broker.is_at_least(*MIN_FENCING_SERIES):
            yield (
                ("dr", "standby"),
                f"'{name}' runs RabbitMQ {broker.version}, and a standby's replica and fence need "
                f"{MIN_FENCING_SERIES[0]}.{MIN_FENCING_SERIES[1]} or later; upgrade it first, without a "
                "standby",
            )
        for key in ("max_connections", "connection_max"):
            if key in broker.configuration.additional:
                yield (
                    ("regions", name, "broker", "configuration", "additional", key),
                    "fencing sets this key; remove it",
                )


def _find_overridden_gates(broker: Broker) -> Iterator[Finding]:
    """Reports the limits of connections by which a broker that starts refuses a plugin's clients."""
    gates = {protocol.connection_limit_key for protocol in enabled_protocols(broker)}
    for key in broker.configuration.additional:
        if key in gates:
            yield ("configuration", "additional", key), "fencing sets this key; remove it"
