"""Shovels and federation upstreams as RabbitMQ's runtime parameters, and where to query their states.

Keys: `rabbit_shovel_parameters.erl`, `rabbit_federation_parameters.erl` (4.0 to 4.3). Every key with a wrong
or disputed default is set. A parameter that changes restarts its link.
"""

from __future__ import annotations

from collections.abc import Sequence
from urllib.parse import quote

from warren.components.link_definitions.contract import choose_component
from warren.components.settings.models.link_options import FederationOptions, LinkOptions
from warren.components.settings.models.links.declared import DeclaredLink
from warren.components.settings.models.links.shovel import ShovelLink
from warren.components.settings.models.links.transports import SHOVEL, UPSTREAM
from warren.components.settings.models.topology.parameters import (
    UPSTREAM_KEY,
    VhostShovel,
    VhostUpstream,
)
from warren.components.settings.values import duration_ms, duration_seconds
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import LinkStateProbe

Uris = str | list[str]
"""A broker's URI, or one for each of its addresses."""


def local_uri(vhost: str) -> str:
    """Returns the URI of the local node: without a host, network, password or certificate.

    Such a direct connection has all permissions in the vhost, and can publish messages with any `user-id`
    (`rabbit_direct`, `rabbit_auth_backend_dummy`); it counts against the vhost's `max-connections`.
    """
    return f"amqp:///{quote(vhost, safe='')}"


def build_shovel_end(
    uri: Uris, queue: str | None = None, exchange: str | None = None, routing_key: str | None = None
) -> Definition:
    """Returns an existing queue or exchange as an end for `define_shovel`, by AMQP 0-9-1.

    Args:
        routing_key: the binding key of a source; for a destination, None keeps that of each message.
    """
    return {
        "protocol": "amqp091",
        "uri": uri,
        "queue": queue,
        "exchange": exchange,
        "exchange-key": routing_key,
        # Otherwise it would declare a missing queue as classic, without permission for it.
        "predeclared": True,
    }


def define_shovel(
    vhost: str, name: str, source: Definition, destination: Definition, options: LinkOptions
) -> Definition:
    """Returns the parameter of a shovel. Its ends have RabbitMQ's keys without `src-` and `dest-`."""
    value: Definition = {
        **{f"src-{key}": item for key, item in source.items()},
        **{f"dest-{key}": item for key, item in destination.items()},
        "src-prefetch-count": options.prefetch,
        # These would change each message.
        "dest-add-forward-headers": False,
        "dest-add-timestamp-header": False,
    }
    if isinstance(options, VhostShovel):
        value |= {
            "src-consumer-args": options.consumer_arguments or None,
            "dest-publish-properties": options.publish_properties or None,
            "dest-properties": options.properties or None,
            "dest-application-properties": options.application_properties or None,
            "dest-message-annotations": options.message_annotations or None,
            "dest-add-forward-headers": options.forward_headers,
            "dest-add-timestamp-header": options.timestamp_header,
        }
    elif isinstance(options, ShovelLink):
        value["src-delete-after"] = options.delete_after
        if options.source.offset is not None:
            value["src-consumer-args"] = {"x-stream-offset": options.source.offset}
    else:
        value["src-delete-after"] = "never"
    return _define_parameter(vhost, "shovel", name, value, options)


def define_upstream(
    vhost: str, name: str, uri: Uris, options: LinkOptions, overrides: Definition | None = None
) -> Definition:
    """Returns the parameter of a federation upstream.

    Args:
        overrides: further keys, by RabbitMQ's names; None leaves a key out.
    """
    value: Definition = {"uri": uri, "prefetch-count": options.prefetch, "trust-user-id": False}
    if isinstance(options, FederationOptions):
        value |= {
            "max-hops": options.max_hops,
            # The default, classic, is not replicated, so the loss of its node would stop the link.
            "queue-type": "quorum",
            # The default deletes the upstream queue with all waiting messages when the link stops.
            "resource-cleanup-mode": "never",
        }
    # Between regions a policy sets the TTL: as an argument of the queue, its change would break the link.
    if isinstance(options, VhostUpstream):
        value |= {
            "exchange": options.exchange,
            "queue": options.queue,
            "expires": duration_ms(options.expires) if options.expires else None,
            "message-ttl": duration_ms(options.message_ttl) if options.message_ttl else None,
            "queue-type": options.with_link_defaults().queue_type,
            "trust-user-id": options.trust_user_id,
        }
    return _define_parameter(vhost, UPSTREAM_KEY, name, value | (overrides or {}), options)


def _define_parameter(
    vhost: str, component: str, name: str, value: Definition, options: LinkOptions
) -> Definition:
    given = {key: item for key, item in value.items() if item is not None}
    given["ack-mode"] = "on-confirm"
    # The server's default is 5, and the documentation says 1.
    given["reconnect-delay"] = duration_seconds(options.reconnect_delay)
    if isinstance(options, DeclaredLink):
        given["ack-mode"] = options.ack_mode
        component = choose_component(options, component)
    return {"vhost": vhost, "component": component, "name": name, "value": given}


def define_upstream_set(vhost: str, name: str, upstreams: Sequence[str]) -> Definition:
    members = [{"upstream": upstream} for upstream in upstreams]
    return {"vhost": vhost, "component": "federation-upstream-set", "name": name, "value": members}


def build_shovel_probe(
    region: str, vhost: str, name: str, label: str, *, ends: bool = False
) -> LinkStateProbe:
    """Returns where to query the state of a shovel (`rabbit_shovel_mgmt_util.erl`).

    `flow` is a normal state, in which the destination is slower than the source; `blocked` is an alarm there.
    """
    return LinkStateProbe(
        region=region,
        path=SHOVEL.status_path,
        match={"vhost": vhost, "name": name},
        field="state",
        good="running",
        thing=label,
        also_good=("flow",),
        ends=ends,
    )


def build_upstream_probe(
    region: str, vhost: str, upstream: str, kind: str, name: str
) -> LinkStateProbe:
    """Returns where to query the state of the link of a federated object, whose kind is exchange or queue."""
    return LinkStateProbe(
        region=region,
        path=UPSTREAM.status_path,
        match={"upstream": upstream, "vhost": vhost, kind: name},
        field="status",
        good="running",
        thing=f"{kind} {name}",
    )
