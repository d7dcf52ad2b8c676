"""Checks whether an imported stack can replicate to a standby, and reports what a failover would protect."""

from __future__ import annotations

import zlib
from collections.abc import Mapping, Sequence
from typing import Any

from warren.components.settings import Settings
from warren.components.settings.errors import escape_control_characters
from warren.components.settings.load import find_settings_errors
from warren.components.settings.models.fence import MIN_FENCING_SERIES
from warren.components.settings.models.links.base import PRIMARY
from warren.components.settings.rules.protection import (
    Protection,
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
from warren.errors import WarrenError
from warren.setup.importing.notes import Notes

_CLASSIC = (
    "classic queues that applications declare as exclusive or auto-delete (docs/replication.md)"
)


def restrict_feeders_to_primary(values: dict[str, Any], settings: Settings, notes: Notes) -> None:
    """Writes `regions` for the shovels and upstreams that would duplicate replicated messages."""
    if not settings.broker.is_at_least(*MIN_FENCING_SERIES):
        return
    dr = settings.dr
    region, advice = PRIMARY, "It follows a failover by itself"
    if PRIMARY in settings.regions:
        region = dr.primary
        advice = "After a promotion, write the new primary under regions and run `warren up`"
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
    """Returns why the stack of `values` can't replicate to a standby, each with a key and a remedy.

    Args:
        settings: the same stack with `dr.shape: none`.
    """
    if not settings.broker.is_at_least(*MIN_FENCING_SERIES):
        return [
            f"broker.version: {settings.broker.version} is too old; use an image of RabbitMQ 4.3 or later"
        ]
    errors = find_settings_errors(values, stack)
    return [f"{format_key_path(loc)}: {text}" for loc, text in errors]


def refuse_too_many_queues(settings: Settings) -> None:
    """Checks that the agents' configuration has room for the queues.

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
    if sum(sizes) > _max_agent_configuration_bytes(settings):
        raise too_large_error(
            f"The names of {len(sizes)} quorum queues exceed the agent configuration."
        )


def describe_protection(settings: Settings, verdict: Protection, obstacles: Sequence[str]) -> str:
    """Returns the end of an import's report: what a failover would protect, and what not."""
    lines = ["What a failover would protect:"]
    if obstacles:
        lines.append("  Nothing: the stack has no standby, since its queues can't be replicated.")
        lines.append("  To get a standby, correct the following and import again:")
        return "\n".join(
            [*lines, *(f"    {escape_control_characters(text)}" for text in obstacles), ""]
        )
    if not settings.dr.standby:
        lines.append(
            "  Nothing: the stack has one region. Name a second --region to get a standby."
        )
        return "\n".join([*lines, ""])
    sentences = [
        f"all messages of {format_names('queue', queues)} in vhost '{vhost}'"
        for vhost, queues in verdict.protected.items()
    ]
    sentences.append("durable queues and streams that applications declare")
    lines += [f"  {_format_sentence(text)}" for text in sentences]
    sentences = [*(gap.describe() for gap in verdict.gaps), _CLASSIC]
    lines += ["What it would not:", *(f"  {_format_sentence(text)}" for text in sentences)]
    return "\n".join([*lines, ""])


def _format_sentence(text: str) -> str:
    return escape_control_characters(f"{text[0].upper()}{text[1:]}.")


def _max_agent_configuration_bytes(settings: Settings) -> int:
    """Returns the largest agent configuration, in bytes, that fits a ConfigMap when it is packed.

    Names may be random, so they are compressed here. The rest packs to less than an eighth.
    """
    vhosts = settings.topology.vhosts.values()
    names = [name for vhost in vhosts for name in vhost.queues]
    names += [f"{x.routing_key}{x.arguments}" for vhost in vhosts for x in vhost.bindings]
    packed = len(zlib.compress("".join(names).encode())) * 4 // 3
    return max(
        MAX_OBJECT_BYTES,
        min(8 * (MAX_OBJECT_BYTES - packed), MAX_AGENT_CONFIGURATION_BYTES),
    )


def too_large_error(cause: str) -> WarrenError:
    """Returns the error for a topology that one stack can't hold."""
    return WarrenError(
        cause,
        "Remove the queues that applications declare themselves, or import each vhost into a stack of its "
        "own. Nothing was written.",
        2,
    )
