"""Rules between the topology and the rest of a stack: regions, links, and RabbitMQ's versions."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator

from warren.components.settings.models.broker.broker import find_missing_exchange_plugin
from warren.components.settings.models.broker.plugins import suggest_plugin_remedy
from warren.components.settings.models.links.base import PARKING_QUEUE, PRIMARY
from warren.components.settings.models.links.replication import ReplicationLink
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.limits import UNLIMITED
from warren.components.settings.models.topology.parameters import VhostShovel, VhostUpstream
from warren.components.settings.models.topology.permissions import (
    find_matching_link_object,
    validate_permissions,
)
from warren.components.settings.models.topology.topology import is_in_region, vhost_limits
from warren.components.settings.models.topology.vhost import Vhost, VhostObject, list_references
from warren.components.settings.rabbitmq.arguments import POLICY_KEYS, QUEUE_ARGUMENTS
from warren.components.settings.validation.model import Finding, chain_findings, prefix_findings
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.settings.values import parse_major_minor
from warren.components.shared.argument_names import name_key


def validate_object_regions(settings: Settings) -> Iterator[Finding]:
    """Reports undeclared regions of objects, and references to objects that are not in the same regions."""
    for name, vhost in settings.topology.vhosts.items():
        for loc, item in vhost.list_objects():
            errors = chain_findings(_validate_regions_of_object(vhost, item, settings.regions))
            yield from prefix_findings(("topology", "vhosts", name, *loc), errors)


def _validate_regions_of_object(
    vhost: Vhost, item: VhostObject, regions: Collection[str]
) -> Iterator[Finding]:
    may_follow = isinstance(item, VhostShovel | VhostUpstream)
    for number, region in enumerate(item.regions or ()):
        if region in regions:
            continue
        if not may_follow or region != PRIMARY:
            yield ("regions", number), describe_undeclared("region", region, regions)
        elif item.regions != [PRIMARY]:
            yield ("regions", number), "stands alone; write [primary], or only regions' names"
    if item.regions == []:
        yield "regions", "empty; remove the key for all regions, or remove the object"
    for loc, section, name in list_references(item):
        target = getattr(vhost, section).get(name)
        if target is None or target.regions is None:
            continue
        for region in sorted(regions):
            if is_in_region(item, region) and not is_in_region(target, region):
                yield (
                    loc,
                    f"'{name}' is not declared in region '{region}' (its regions: "
                    f"{', '.join(target.regions)}); give both the same regions",
                )


def find_keys_too_new(settings: Settings) -> Iterator[Finding]:
    """Reports arguments and policy keys that a region's RabbitMQ does not support yet."""
    used = [
        (("topology", "vhosts", name, section, item, part, key), table[key].since)
        for name, vhost in settings.topology.vhosts.items()
        for section, part, table in (
            ("queues", "arguments", QUEUE_ARGUMENTS),
            ("policies", "definition", POLICY_KEYS),
            ("operator_policies", "definition", POLICY_KEYS),
        )
        for item, content in getattr(vhost, section).items()
        for key in getattr(content, part)
        if key in table
    ]
    for region, place in settings.regions.items():
        for loc, since in used:
            if parse_major_minor(place.broker.version) < since:
                yield (
                    loc,
                    f"needs RabbitMQ {since[0]}.{since[1]}, and region '{region}' runs "
                    f"{place.broker.version}; remove it, or upgrade",
                )


def find_missing_exchange_plugins(settings: Settings) -> Iterator[Finding]:
    """Reports exchanges of a type whose plugin a region does not enable."""
    for name, vhost in settings.topology.vhosts.items():
        for key, exchange in vhost.exchanges.items():
            for region, place in settings.regions.items():
                needed = (
                    {exchange.type, exchange.routing_type}
                    if is_in_region(exchange, region)
                    else set()
                )
                for kind in sorted(needed):
                    plugin = find_missing_exchange_plugin(kind, place.broker)
                    if plugin is not None:
                        yield (
                            ("topology", "vhosts", name, "exchanges", key, "type"),
                            f"{kind} needs the plugin {plugin}, which region '{region}' does not enable; "
                            f"{suggest_plugin_remedy(plugin, place.broker.version)}",
                        )


PERMIT = "deprecated_features.permit.transient_nonexcl_queues"
"""The key of rabbitmq.conf by which RabbitMQ 4.3 still accepts transient queues."""


def validate_transient_queues(settings: Settings) -> Iterator[Finding]:
    """Reports transient queues that a region's RabbitMQ refuses (`rabbit_amqqueue`,
    transient_nonexcl_queues). An import would leave them out without an error."""
    for name, vhost in settings.topology.vhosts.items():
        for key, queue in vhost.queues.items():
            for region, place in settings.regions.items():
                broker = place.broker
                permitted = str(broker.configuration.additional.get(PERMIT, "")).lower() == "true"
                if queue.durable or permitted or not broker.is_at_least(4, 3):
                    continue
                if is_in_region(queue, region):
                    yield (
                        ("topology", "vhosts", name, "queues", key, "durable"),
                        f"region '{region}' runs RabbitMQ {broker.version}, and since 4.3 it refuses "
                        "transient queues that several connections can use; remove the key. For a queue "
                        "that RabbitMQ deletes when it is unused, write auto_delete: true, or x-expires in "
                        "arguments",
                    )


def find_users_named_like_certificates(settings: Settings) -> Iterator[Finding]:
    """Reports declared users named like a host or a certificate of the stack.

    A client certificate of the stack's CA logs in as the user of its common name (`ssl_cert_login_from`).
    Those of servers are called `<what> of <region>`, and deployed ones may be named like their hosts.
    """
    domain = settings.domain
    for user in settings.topology.users:
        served = user.lower().rpartition(" of ")[2]
        if f".{user.lower()}".endswith(f".{domain}") or served in settings.regions:
            yield (
                ("topology", "users", user),
                f"this is the name of a region, a server or a host under {domain}, whose certificate could "
                "log in as this user; write another name",
            )


def find_users_without_login(settings: Settings) -> Iterator[Finding]:
    """Reports users without a password, if no region knows another way to log in."""
    brokers = [region.broker for region in settings.regions.values()]
    can_log_in = any(one.client_ca or one.authentication for one in brokers)
    for name, user in settings.topology.users.items():
        if user.password == "none" and not can_log_in:  # noqa: S105
            yield (
                ("topology", "users", name, "password"),
                f"is none, so nothing could log in as this user; write {name_key('broker.client_ca')} for "
                "clients' certificates, or remove the key",
            )


def find_patterns_matching_link_queues(settings: Settings) -> Iterator[Finding]:
    """Reports users and operator policies that match links' own queues."""
    # The replication of queues has a vhost of its own.
    if all(isinstance(link, ReplicationLink) for link in settings.message_links):
        return
    for name, vhost in settings.topology.vhosts.items():
        for key, policy in vhost.operator_policies.items():
            queue = find_matching_link_object(policy.pattern)
            if queue is not None:
                yield (
                    ("topology", "vhosts", name, "operator_policies", key, "pattern"),
                    f"'{policy.pattern}' also matches '{queue}', a queue of a link, whose messages "
                    "would be lost for the other region; write a narrower pattern, such as "
                    "^(orders|orders[.].*)$",
                )
    for name, user in settings.topology.users.items():
        yield from prefix_findings(
            ("topology", "users", name), validate_permissions(user.permissions)
        )


def validate_queue_limits(settings: Settings) -> Iterator[Finding]:
    """Reports vhosts with more queues than their limit allows, those that links need included."""
    vhosts, carried = settings.topology.vhosts, Counter[tuple[str, str]]()
    for link in settings.links:
        vhost = link.find_vhost(vhosts)
        carried[link.from_, link.vhost] += link.count_backlog_queues(
            vhost
        ) + link.count_auxiliary_queues(vhost)
    # Links may share a queue downstream.
    ends = {
        (link.to, link.vhost, end)
        for link in settings.links
        for end in link.own_downstream_queues(link.find_vhost(vhosts))
    }
    ends |= {
        (link.from_, link.vhost, PARKING_QUEUE)
        for link in settings.links
        if link.primary_end == "from"
    }
    carried.update((region, vhost) for region, vhost, _ in ends)
    for name, vhost in vhosts.items():
        limit = vhost_limits(settings.topology, name).max_queues
        needed = len(vhost.queues) + max(carried[region, name] for region in settings.regions)
        if needed > limit != UNLIMITED:
            yield (
                ("topology", "vhosts", name, "limits", "max_queues"),
                f"{limit} is less than the {needed} queues that are declared or that links need; "
                f"write {2 * needed} or more, or declare fewer",
            )
