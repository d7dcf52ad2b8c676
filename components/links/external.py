"""What the vhosts' own shovels and upstreams, and a migration, add to a region's definitions.

Keys: RabbitMQ, "Configuring Dynamic Shovels" and "Federation Reference".
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from urllib.parse import quote, urlsplit

from warren.components.broker.names import LINKS_DIRECTORY, external_ca_file
from warren.components.external_names import (
    MIGRATION_KEY,
    MIGRATION_UPSTREAM,
    OWN_PARAMETERS_KEY,
    SHOVEL_USER,
    fenced_local_uri,
)
from warren.components.links.shovel_parameters import local_uri
from warren.components.settings import Settings
from warren.components.settings.models.external import External
from warren.components.settings.models.topology.parameters import (
    UPSTREAM_KEY,
    ShovelEnd,
    VhostShovel,
    VhostUpstream,
)
from warren.components.settings.models.topology.topology import (
    list_parameters_in_region,
    topology_in_region,
)
from warren.components.settings.values import duration_ms
from warren.components.topology.definitions import Item, LinkDefinitions, QueuePolicy
from warren.components.topology.passwords import ALGORITHM

_PUBLIC_CAS = "/etc/ssl/certs/ca-certificates.crt"
"""The public CAs in RabbitMQ's official images."""

_SAFE_DEFAULTS = {"ack-mode": "on-confirm", "reconnect-delay": 5}

_Uri = Callable[[str, str], str]
"""The URI of a vhost in an external cluster, by their names."""


def add_external_definitions(
    links: LinkDefinitions, region: str, settings: Settings, passwords: Mapping[str, str]
) -> LinkDefinitions:
    """Adds the definitions for external clusters and a migration to those of a region's links."""

    def uri(name: str, vhost: str) -> str:
        return _build_external_uri(name, settings.external[name], passwords[name], vhost)

    def uri_1_0(name: str, vhost: str) -> str:
        return _build_external_uri(
            name, settings.external[name], passwords[name], vhost, amqp_1_0=True
        )

    topology, primary = settings.topology, settings.dr.primary
    parameters = [
        _define_shovel(vhost, name, item, uri, uri_1_0)
        if isinstance(item, VhostShovel)
        else _define_upstream(vhost, name, item, uri)
        for vhost, name, item in list_parameters_in_region(topology, region, primary)
    ]
    follows_primary = any(
        item.has_external_source and item.regions is None
        for _, _, item in list_parameters_in_region(topology, primary, primary)
    )
    global_values: dict[str, Item] = {}
    if parameters or follows_primary:
        names = [{key: item[key] for key in ("vhost", "component", "name")} for item in parameters]
        global_values[OWN_PARAMETERS_KEY] = {
            "primary": primary if follows_primary else "",
            "declared": names,
        }
    policies: list[QueuePolicy] = []
    if (migration := settings.migration) is not None:
        old = settings.external[migration.from_]
        global_values[MIGRATION_KEY] = {
            "from": migration.from_,
            "management": old.management,
            "ca": old.ca or "",
        }
        parameters += [
            _define_migration_upstream(vhost, uri(migration.from_, vhost))
            for vhost in topology.vhosts
        ]
        here = topology_in_region(topology, region).vhosts
        # The set does not exist until `warren migrate start` creates it.
        policies = [
            QueuePolicy(vhost, queue, {"federation-upstream-set": MIGRATION_UPSTREAM})
            for vhost, queue in migration.list_federated_queues(topology, settings.links)
            if queue in here[vhost].queues
        ]
    links = replace(
        links,
        parameters=[*links.parameters, *parameters],
        queue_policies=[*links.queue_policies, *policies],
        global_parameters=[
            *links.global_parameters,
            *({"name": name, "value": value} for name, value in global_values.items()),
        ],
    )
    return _add_shovel_user(links, settings) if settings.external else links


def _add_shovel_user(links: LinkDefinitions, settings: Settings) -> LinkDefinitions:
    user = {
        "name": SHOVEL_USER,
        "password_hash": "",
        "hashing_algorithm": ALGORITHM,
        "tags": ["impersonator"],  # messages keep their user-id
        "limits": {"max-connections": -1, "max-channels": -1},
    }
    rights = [
        {"user": SHOVEL_USER, "vhost": vhost, "configure": "^$", "write": ".+", "read": ".+"}
        for vhost in settings.topology.vhosts
    ]
    return replace(
        links,
        users=[*links.users, user],
        permissions=[*links.permissions, *rights],
        fenced_users=[user],
    )


def _build_external_uri(
    name: str, external: External, password: str, vhost: str, *, amqp_1_0: bool = False
) -> str:
    path, query = quote(vhost, safe=""), ["heartbeat=30", "connection_timeout=10000"]
    if amqp_1_0:
        # Its URIs have no path, and RabbitMQ reads the vhost from the host name (`amqp10_client:parse_uri`).
        path, query = "", ["sasl=plain", *([f"hostname=vhost:{path}"] if vhost else [])]
    if external.is_encrypted:
        ca = _PUBLIC_CAS if external.ca is None else f"{LINKS_DIRECTORY}/{external_ca_file(name)}"
        # The last one accepts wildcard certificates, which hosted brokers have; since RabbitMQ 4.3.6.
        query += [f"cacertfile={ca}", "verify=verify_peer", "customize_hostname_check=https"]
        if external.server_name is not None:
            query.append(f"server_name_indication={external.server_name}")
    parts = urlsplit(external.uri)
    login = f"{quote(external.user, safe='')}:{quote(password, safe='')}"
    return f"{parts.scheme}://{login}@{parts.netloc}/{path}?{'&'.join(query)}"


def _define_parameter(vhost: str, component: str, name: str, value: Item) -> Item:
    given = {key: item for key, item in value.items() if item is not None}
    return {"vhost": vhost, "component": component, "name": name, "value": _SAFE_DEFAULTS | given}


def _define_shovel(vhost: str, name: str, shovel: VhostShovel, uri: _Uri, uri_1_0: _Uri) -> Item:
    # A closed region must not take messages that the primary's consumers wait for.
    local = fenced_local_uri if shovel.has_external_source else local_uri

    def endpoint_keys(side: str, end: ShovelEnd) -> Item:
        if end.external is not None and end.address is not None:
            return {
                f"{side}-protocol": "amqp10",
                f"{side}-uri": uri_1_0(end.external, end.vhost or ""),
                f"{side}-address": end.address,
                f"{side}-predeclared": True,
            }
        remote_vhost = end.vhost or vhost
        return {
            f"{side}-protocol": "amqp091",
            f"{side}-uri": local(remote_vhost)
            if end.external is None
            else uri(end.external, remote_vhost),
            f"{side}-queue": end.queue,
            f"{side}-exchange": end.exchange,
            f"{side}-exchange-key": end.routing_key,
            f"{side}-predeclared": True,
        }

    value = endpoint_keys("src", shovel.source) | endpoint_keys("dest", shovel.destination)
    if shovel.source.exchange is not None and shovel.source.routing_key is None:
        value["src-exchange-key"] = "#"
    value |= {
        "src-prefetch-count": shovel.prefetch,
        "src-consumer-args": shovel.consumer_arguments or None,
        "dest-publish-properties": shovel.publish_properties or None,
        "dest-add-forward-headers": shovel.forward_headers,
        "dest-add-timestamp-header": shovel.timestamp_header,
    }
    return _define_parameter(vhost, "shovel", name, value)


def _define_upstream(vhost: str, name: str, upstream: VhostUpstream, uri: _Uri) -> Item:
    remote_vhost = upstream.vhost or vhost
    value = {
        "uri": local_uri(remote_vhost)
        if upstream.external is None
        else uri(upstream.external, remote_vhost),
        "exchange": upstream.exchange,
        "queue": upstream.queue,
        "prefetch-count": upstream.prefetch,
        "max-hops": upstream.max_hops,
        "expires": duration_ms(upstream.expires) if upstream.expires else None,
        "trust-user-id": upstream.trust_user_id,
        # Otherwise a link that restarts deletes its queue there, with all messages.
        "resource-cleanup-mode": "never",
    }
    return _define_parameter(vhost, UPSTREAM_KEY, name, value)


def _define_migration_upstream(vhost: str, uri: str) -> Item:
    value = {
        "uri": uri,
        "consumer-tag": MIGRATION_UPSTREAM,
        "trust-user-id": True,
        "reconnect-delay": 1,
    }
    return _define_parameter(vhost, UPSTREAM_KEY, MIGRATION_UPSTREAM, value)
