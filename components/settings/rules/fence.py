"""Rules of `dr.fence`: whether a stack supports fencing, and which users have to be fenced."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import permutations

from warren.components.settings.models.broker.broker import Broker, enabled_protocols
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.fence import MIN_FENCING_SERIES, choose_heartbeat_links
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.permissions import NOTHING
from warren.components.settings.rabbitmq.plugins import MQTT
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.shared.argument_names import name_key


def is_fenced_by_default(
    dr: Dr, regions: Mapping[str, RegionBase], links: Sequence[LinkBase]
) -> bool:
    """Returns the default of `dr.fence`: on if the stack supports it.

    Errors in users' `fenced` do not turn it off: whoever wrote that key expects fencing.
    """
    return dr.shape == "active-passive" and not any(
        (
            *_find_missing_heartbeat_links(dr.candidates, links),
            *_find_unsupported_regions(dr.voters, regions),
        )
    )


def validate_fence(settings: Settings) -> Iterator[Finding]:
    """Reports why the stack does not support `dr.fence`, and users that have to be fenced."""
    dr, regions, users = settings.dr, settings.regions, settings.topology.users
    if not dr.fence:
        return
    if dr.shape == "none":
        yield (
            ("dr", "fence"),
            "not possible with dr.shape: none, since no region could take over; write dr.shape: "
            "active-passive or active-active, or dr.fence: false",
        )
    elif dr.shape == "active-active" and (left := sorted(set(regions) - set(dr.candidates))):
        yield (
            ("dr", "fence"),
            "with active-active every region needs to be in dr.primary or dr.standby; add "
            f"{', '.join(left)} to dr.standby, or write dr.fence: false",
        )
    else:
        yield from _find_missing_heartbeat_links(dr.candidates, settings.links)
    yield from _find_unsupported_regions(dr.voters, regions)
    for name in dr.voters:
        broker, place = regions[name].broker, ("regions", name, "broker")
        yield from prefix_findings(place, _find_overridden_gates(broker))
        if not dr.replicates_queues:
            yield from prefix_findings(place, _find_unfenced_clients(broker))
    for name, user in users.items():
        writes = user.role == "producer" or any(
            permission.write != NOTHING for permission in user.permissions.values()
        )
        if writes and not user.fenced and not user.is_operator:
            yield (
                ("topology", "users", name, "fenced"),
                "has to be true for a user that may publish, or it could write to a closed region; "
                "write true, or create another user for readers",
            )


def list_fence_warnings(settings: Settings) -> Iterator[str]:
    """Warns if a closed region refuses MQTT clients, as it does without the plugin of the replication."""
    dr = settings.dr
    if not dr.fence or dr.replicates_queues:
        return
    if any(MQTT in enabled_protocols(settings.regions[name].broker) for name in dr.candidates):
        yield (
            f"{name_key('dr.replicate')}: without replicated queues, a closed region refuses MQTT clients, "
            "and some never reconnect after a promotion. Write dr.replicate: queues, or let the clients try "
            "again after a refusal (MQTT.js: reconnectOnConnackError)"
        )


def _find_unsupported_regions(
    candidates: Sequence[str], regions: Mapping[str, RegionBase]
) -> Iterator[Finding]:
    """Reports why these regions do not support fencing."""
    for name in candidates:
        broker = regions[name].broker
        if not broker.is_at_least(*MIN_FENCING_SERIES):
            yield (
                ("dr", "fence"),
                f"region '{name}' runs RabbitMQ {broker.version}, and fencing needs {MIN_FENCING_SERIES[0]}."
                f"{MIN_FENCING_SERIES[1]} or later; upgrade it, or write dr.fence: false",
            )
        for key in ("max_connections", "connection_max"):
            if key in broker.configuration.additional:
                yield (
                    ("regions", name, "broker", "configuration", "additional", key),
                    "fencing sets this key; remove it",
                )


def _find_missing_heartbeat_links(
    candidates: Sequence[str], links: Sequence[LinkBase]
) -> Iterator[Finding]:
    heartbeat_links = choose_heartbeat_links(candidates, links)
    for source, target in permutations(candidates, 2):
        if (source, target) not in heartbeat_links:
            yield (
                ("dr", "fence"),
                f"no link leads from '{source}' to '{target}', so '{target}' would receive no "
                f"heartbeats from '{source}'; declare an exchange to copy, or a link",
            )


def _find_unfenced_clients(broker: Broker) -> Iterator[Finding]:
    """Reports protocols and logins that only the plugin of the replication can fence."""
    remedy = "Write dr.replicate: queues, whose plugin fences all clients, or dr.fence: false"
    for protocol in enabled_protocols(broker):
        if protocol.connection_limit_key is None:
            listed = protocol.plugin in broker.plugins
            yield (
                ("plugins", broker.plugins.index(protocol.plugin)) if listed else "plugins",
                f"{protocol.plugin} does not work with fencing alone: RabbitMQ has no limit of STOMP "
                "connections to a broker, so one that restarts in a region that was replaced could accept "
                f"messages. {remedy}",
            )
    if broker.authentication is not None:
        yield (
            ("authentication", "backends"),
            "does not work with fencing alone: a closed region refuses users by their limits, which RabbitMQ "
            f"has for its own users only, so others could go on publishing there. {remedy}",
        )


def _find_overridden_gates(broker: Broker) -> Iterator[Finding]:
    """Reports the limits of connections by which a broker that starts refuses a plugin's clients."""
    gates = {protocol.connection_limit_key for protocol in enabled_protocols(broker)}
    for key in broker.configuration.additional:
        if key in gates:
            yield ("configuration", "additional", key), "fencing sets this key; remove it"
