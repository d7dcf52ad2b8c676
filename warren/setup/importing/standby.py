"""Chooses what the standby of an imported stack gets, and whether regions are fenced."""

from __future__ import annotations

import zlib
from collections.abc import Mapping, Sequence
from typing import Any

from warren.components.settings import Settings
from warren.components.settings.errors import escape_control_characters
from warren.components.settings.load import find_settings_errors
from warren.components.settings.models.broker.broker import enabled_protocols
from warren.components.settings.models.links.base import PRIMARY
from warren.components.settings.rules.fence import MIN_FENCING_SERIES
from warren.components.settings.rules.protection import (
    UNDECLARED,
    Protection,
    describe_unlinked_standbys,
    format_names,
)
from warren.components.settings.rules.replication import (
    list_duplicating_shovels,
    list_duplicating_upstreams,
)
from warren.components.settings.validation.model import format_key_path
from warren.components.shared.document_compression import (
    MAX_AGENT_CONFIGURATION_BYTES,
    MAX_OBJECT_BYTES,
)
from warren.components.shared.standby_copies import COPIES_COMMANDS, import_copies_hooks
from warren.errors import WarrenError
from warren.setup.importing.notes import Notes

_REPLICATED = {"shape": "active-passive", "replicate": "queues"}

_RETAINED = "retained MQTT messages, which stay on the broker that got them: publish them again"

_CLASSIC = (
    "classic queues that applications declare as exclusive or auto-delete (docs/replication.md)"
)


def restrict_feeders_to_primary(
    values: dict[str, Any], settings: Settings, notes: Notes, *, has_plugin: bool
) -> None:
    """Writes `regions` for the shovels and upstreams that would duplicate replicated messages.

    Args:
        has_plugin: whether the brokers will have the plugin that lets them follow a promotion.
    """
    if not settings.broker.is_at_least(*MIN_FENCING_SERIES):
        return
    dr = settings.dr
    region, advice = PRIMARY, "It follows a failover by itself"
    if PRIMARY in settings.regions:
        region = dr.primary
        advice = "After a promotion, write the new primary under regions and run `warren up`"
    elif not has_plugin:
        advice = "After a promotion, run `warren up`"
    for name, vhost in settings.topology.vhosts.items():
        feeders = {("shovels", key) for key in list_duplicating_shovels(settings, vhost)}
        for policy in vhost.policies.values():
            feeders |= {("upstreams", key) for key in list_duplicating_upstreams(dr, vhost, policy)}
        for section, key in sorted(feeders):
            values["topology"]["vhosts"][name][section][key]["regions"] = [region]
            notes.add_change(
                ("topology", "vhosts", name, section, key),
                f"moves messages in the primary alone, since a standby would move them again. {advice}",
            )


def find_replication_obstacles(
    values: Mapping[str, Any], settings: Settings, stack: str
) -> list[str]:
    """Returns why a stack without a shape can't replicate to its standbys, each with a key and a remedy."""
    if not settings.dr.standby:
        return []
    if not settings.broker.is_at_least(*MIN_FENCING_SERIES):
        return [
            f"broker.version: {settings.broker.version} is too old; use an image of RabbitMQ 4.3 or later"
        ]
    errors = find_settings_errors({**values, "dr": {**values["dr"], **_REPLICATED}}, stack)
    return [f"{format_key_path(loc)}: {text}" for loc, text in errors]


def choose_dr_settings(settings: Settings, notes: Notes, *, replicated: bool) -> dict[str, Any]:
    """Returns the keys of `warren:dr` other than the roles.

    Args:
        settings: the imported settings, without `dr.shape`.
        replicated: whether the queues can be replicated; otherwise the exchanges are copied.

    Raises:
        WarrenError: there are more quorum queues than an agent can watch; exit code 2.
    """
    vhosts = settings.topology.vhosts
    # Estimates, a little too high, of what components/roles/agent/configuration.py writes. A plan has the
    # exact check, but takes longer than the whole import.
    sizes = [
        30 + len(name) + len(key)
        for name, vhost in vhosts.items()
        for key, queue in vhost.queues.items()
        if queue.type == "quorum"
    ]
    size = sum(sizes)
    if size > _max_agent_configuration_bytes(settings, 1):
        raise too_large_error(
            f"The names of {len(sizes)} quorum queues exceed the agent configuration."
        )
    if not settings.dr.standby:
        return {}
    if replicated:
        return dict(_REPLICATED)
    largest = _max_agent_configuration_bytes(settings, 3 * len(settings.dr.standby))
    copies = import_copies_hooks(COPIES_COMMANDS, "importing")
    if not copies.check_size(settings, largest - size, notes):
        return {"shape": "none"}
    return {
        "shape": "active-passive",
        **copies.choose_copies(settings, notes),
        **_choose_fencing(settings, notes),
    }


def describe_protection(settings: Settings, verdict: Protection, obstacles: Sequence[str]) -> str:
    """Returns the end of an import's report: what a failover would protect, and what not."""
    dr, links = settings.dr, settings.links
    lines = ["What a failover would protect:"]
    if not dr.standby:
        lines.append(
            "  Nothing: the stack has one region. Name a second --region to get a standby."
        )
        return "\n".join([*lines, ""])
    which = "all messages of" if dr.replicates_queues else "messages that exchanges route to"
    sentences = [
        f"{which} {format_names('queue', queues)} in vhost '{vhost}'"
        for vhost, queues in verdict.protected.items()
    ]
    if dr.replicates_queues:
        sentences.append("durable queues and streams that applications declare")
    lines += [f"  {_format_sentence(text)}" for text in sentences or ["no queue"]]
    sentences = [
        *(gap.describe() for gap in verdict.gaps),
        *describe_unlinked_standbys(dr, links),
        _CLASSIC
        if dr.replicates_queues
        else f"{UNDECLARED}. Before that, correct {'; '.join(obstacles)}",
    ]
    if any(item.plugin == "rabbitmq_mqtt" for item in enabled_protocols(settings.broker)):
        sentences.append(_RETAINED)
    lines += ["What it would not:", *(f"  {_format_sentence(text)}" for text in sentences)]
    return "\n".join([*lines, ""])


def _format_sentence(text: str) -> str:
    return escape_control_characters(f"{text[0].upper()}{text[1:]}.")


def _max_agent_configuration_bytes(settings: Settings, repeats: int) -> int:
    """Returns the largest agent configuration, in bytes, that fits a ConfigMap when it is packed and has
    each name `repeats` times.

    Names may be random, so they are compressed here. The rest packs to less than an eighth.
    """
    vhosts = settings.topology.vhosts.values()
    names = [name for vhost in vhosts for name in vhost.queues]
    names += [f"{x.routing_key}{x.arguments}" for vhost in vhosts for x in vhost.bindings]
    packed = len(zlib.compress("".join(names).encode())) * 4 // 3
    return max(
        MAX_OBJECT_BYTES,
        min(8 * (MAX_OBJECT_BYTES - repeats * packed), MAX_AGENT_CONFIGURATION_BYTES),
    )


def too_large_error(cause: str) -> WarrenError:
    """Returns the error for a topology that one stack can't hold."""
    return WarrenError(
        cause,
        "Remove the queues that applications declare themselves, or import each vhost into a stack of its "
        "own. Nothing was written.",
        2,
    )


def _choose_fencing(settings: Settings, notes: Notes) -> dict[str, Any]:
    causes = [
        protocol.plugin
        for protocol in enabled_protocols(settings.broker)
        if protocol.connection_limit_key is None
    ]
    causes += ["broker.authentication"] if settings.broker.authentication else []
    if not causes:
        return {}
    notes.add_change(
        ("dr", "fence"),
        f"off, since a standby could not refuse the clients of {', '.join(causes)}. `warren failover` "
        "needs fencing: docs/roles.md",
    )
    return {"fence": False}
