"""Checks the size of a region's documents before anything is created: the definitions have to fit into a
Secret, and the agent configuration into a ConfigMap."""

from __future__ import annotations

import base64
import hashlib
import json
from collections.abc import Mapping, Sequence
from typing import Any

from warren.components.link_definitions import (
    Upstream,
    build_link_definitions,
    list_upstream_regions,
)
from warren.components.link_definitions.external import add_external_definitions
from warren.components.link_definitions.stack import build_link_context, list_watched_links
from warren.components.roles.agent import build_agent_configuration
from warren.components.roles.fence import build_declared_fence
from warren.components.roles.revision import build_region_revision
from warren.components.settings import Settings
from warren.components.settings.errors import PREFIX, build_settings_error
from warren.components.settings.models.topology.topology import topology_in_region
from warren.components.shared.context import Context
from warren.components.shared.document_compression import (
    MAX_AGENT_CONFIGURATION_BYTES,
    MAX_OBJECT_BYTES,
    pack_document,
)
from warren.components.topology import LinkDefinitions, add_builtin_users, build_definitions

_HOSTS = ("255.255.255.255",) * 3
"""Dummy values for unknown addresses. A link has a URI for each, and three take more space than a DNS
name."""

_HASH = base64.b64encode(bytes(68)).decode()
"""Dummy value for a given hash, of the longest kind."""

_VHOST_SECTIONS = ("exchanges", "queues", "bindings", "policies")


def refuse_large(context: Context, settings: Settings) -> None:
    """Refuses settings whose documents would be too large for the Kubernetes API.

    Raises:
        SettingsError: with the size, and the largest part.
    """
    sizes = {
        name: _measure_packed_definitions(name, context, settings) for name in settings.regions
    }
    region = max(sizes, key=lambda name: sizes[name])
    if sizes[region] <= MAX_OBJECT_BYTES:
        _refuse_large_agent_configuration(context, settings)
        return
    parts = measure_size_by_setting(region, context, settings)
    largest_path = max(parts, key=lambda path: parts[path])
    raise build_settings_error(
        f"Pulumi.{context.stack}.yaml",
        [
            f"  {PREFIX}:{largest_path}: the definitions of region '{region}' have {sizes[region]} "
            "bytes when "
            f"compressed, {parts[largest_path] * 100 // sum(parts.values())} % of them from this key, "
            f"and a Secret allows {MAX_OBJECT_BYTES}. {_suggest_remedy(largest_path)}"
        ],
    )


def find_oversized_agent_configuration(context: Context, settings: Settings) -> str | None:
    """Describes the first agent configuration that is too large; returns None if all fit."""
    links = list_watched_links(context, settings)
    for region in settings.regions:
        configuration = build_agent_configuration(
            region, topology_in_region(settings.topology, region), links
        )
        text = json.dumps(configuration, sort_keys=True)
        subject = f"the agent configuration of region '{region}'"
        if len(text) > MAX_AGENT_CONFIGURATION_BYTES:
            return f"{subject} has {len(text)} bytes, and an agent takes {MAX_AGENT_CONFIGURATION_BYTES}"
        if (size := len(pack_document(text))) > MAX_OBJECT_BYTES:
            return f"{subject} has {size} bytes when compressed, and a ConfigMap allows {MAX_OBJECT_BYTES}"
    return None


def _refuse_large_agent_configuration(context: Context, settings: Settings) -> None:
    if (excess := find_oversized_agent_configuration(context, settings)) is not None:
        raise build_settings_error(
            f"Pulumi.{context.stack}.yaml",
            [f"  {PREFIX}:topology: {excess}. Split the vhosts among several stacks"],
        )


def _measure_packed_definitions(region: str, context: Context, settings: Settings) -> int:
    """Returns the size in bytes of a region's definitions in their Secret."""
    document, _ = _build_dummy_definitions(region, context, settings)
    size = len(pack_document(json.dumps(document, sort_keys=True)))
    # The revision names a part of the objects once more, and takes long to build for a large topology.
    if MAX_OBJECT_BYTES // 2 < size <= MAX_OBJECT_BYTES:
        passwords = dict.fromkeys(settings.topology.users, "")
        revision = build_region_revision(region, context, settings, passwords, {})
        size = len(pack_document(json.dumps({**document, "revision": revision}, sort_keys=True)))
    return size


def _build_dummy_definitions(
    region: str, context: Context, settings: Settings
) -> tuple[Mapping[str, Sequence[Mapping[str, Any]]], LinkDefinitions]:
    """Returns a region's definitions with dummy values for unknown values, and the links' part of them."""
    settings = settings.narrow_to_region(region)
    upstreams: dict[str, Upstream] = {}
    for source in list_upstream_regions(region, settings.links):
        advertise = settings.regions[source].advertise
        upstreams[source] = Upstream(
            (advertise.host,) if advertise else _HOSTS, 65535, context.host(source)
        )
    roles = add_builtin_users(settings.topology.users)
    links = build_link_definitions(
        region, settings.links, build_link_context(context, settings, upstreams)
    )
    links = add_external_definitions(
        links, region, settings, dict.fromkeys(settings.external, _HASH)
    )
    document = build_definitions(
        topology_in_region(settings.topology, region),
        roles,
        # Different ones, since hashes can't be compressed.
        {name: hashlib.sha256(name.encode()).hexdigest()[:32] for name in roles},
        links,
        build_declared_fence(region, settings),
        {name: _HASH for name, user in roles.items() if user.password == "hashed"},  # noqa: S105
        settings.brokers,
    )
    return document, links


def measure_size_by_setting(region: str, context: Context, settings: Settings) -> Mapping[str, int]:
    """Returns how many bytes each path of the settings adds to a region's uncompressed definitions."""
    document, links = _build_dummy_definitions(region, context, settings)
    sizes: dict[str, int] = {"topology": len(json.dumps({section: [] for section in document}))}
    link_items = {id(item) for section in document for item in getattr(links, section, ())}
    for section, items in document.items():
        for item in items:
            path = "links" if id(item) in link_items else _setting_path(section, item)
            # With the separator.
            sizes[path] = sizes.get(path, 0) + len(json.dumps(item, sort_keys=True)) + 2
    return sizes


def _setting_path(section: str, item: Mapping[str, Any]) -> str:
    if section in _VHOST_SECTIONS:
        return f"topology.vhosts.{item['vhost']}.{section}"
    users = ("users", "permissions", "global_parameters")
    return "topology.users" if section in users else "topology.vhosts"


def _suggest_remedy(path: str) -> str:
    if path == "topology.users":
        return (
            "Each user has permissions in each of its vhosts: limit their vhosts "
            "(users.<name>.vhosts), or declare fewer users"
        )
    if path == "links":
        return "Link fewer exchanges, or split the vhost among several stacks"
    return "Declare fewer of them, shorten their names, or split them among several stacks"
