"""Warnings about external clusters: what is unsafe, and what the brokers' release of RabbitMQ can't do."""

from __future__ import annotations

from collections.abc import Iterator
from urllib.parse import urlsplit

from warren.components.settings.models.external import External
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.parameters import AMQP_1_0_SECTIONS, VhostShovel
from warren.components.settings.values import is_ip_address
from warren.components.shared.argument_names import name_key
from warren.components.shared.pending import Pending

_WILDCARDS_SINCE = (4, 3, 6)
"""The first release whose URIs have `customize_hostname_check`."""

_SASL_EXTERNAL_SINCE = (4, 2, 1)
"""The first release whose URIs of AMQP 1.0 have `sasl=external`."""


def list_external_warnings(settings: Settings) -> Iterator[str]:
    """Yields the warnings as messages that begin with the key's path."""
    for name, cluster in settings.external.items():
        key = name_key("external", name, "uris" if cluster.uris else "uri")
        if not cluster.is_encrypted:
            yield (
                f"{key}: the password and all messages cross the network unencrypted; write "
                "amqps:// if that cluster has TLS"
            )
        elif _may_have_wildcard(cluster) and (old := _find_older_image(settings, _WILDCARDS_SINCE)):
            yield (
                f"{key}: brokers with the image {old} refuse a wildcard certificate, which hosted brokers "
                f"usually have. If that cluster has one, write a {name_key('broker.image')} of RabbitMQ "
                "4.3.6 or later"
            )
    for vhost, declared in settings.topology.vhosts.items():
        for name, shovel in declared.shovels.items():
            for key, text in _list_amqp_1_0_warnings(settings, shovel):
                yield f"{name_key('topology.vhosts', vhost, 'shovels', name, key)}: {text}"


def _list_amqp_1_0_warnings(settings: Settings, shovel: VhostShovel) -> Iterator[tuple[str, str]]:
    for side, end in (("source", shovel.source), ("destination", shovel.destination)):
        if end.external is None or end.address is None:
            continue
        cluster = settings.external[end.external]
        if len(cluster.uris) > 1:
            yield (
                f"{side}.address",
                "by AMQP 1.0, RabbitMQ only connects to the first of "
                f"{name_key('external', end.external, 'uris')}; write an address there that all of that "
                "cluster's brokers serve",
            )
        needs_mechanism = cluster.user is None and cluster.sasl == "external"
        if needs_mechanism and (old := _find_older_image(settings, _SASL_EXTERNAL_SINCE)):
            yield (
                f"{side}.address",
                f"by AMQP 1.0, brokers with the image {old} log in anonymously, not by their certificate; "
                f"write a {name_key('broker.image')} of RabbitMQ 4.2.1 or later",
            )
    regions = shovel.regions or settings.regions
    if any(settings.regions[region].broker.is_at_least(4, 2) for region in regions):
        for key in AMQP_1_0_SECTIONS:
            if getattr(shovel, key):
                yield (
                    key,
                    "has no effect, since shovels of RabbitMQ 4.2 and later do not change AMQP 1.0 "
                    "messages; let the publisher set them, and remove the key",
                )


def _may_have_wildcard(cluster: External) -> bool:
    """Returns whether a public CA vouches for a DNS name, as for hosted brokers."""
    hosts = [cluster.server_name or urlsplit(uri).hostname or "" for uri in cluster.all_uris]
    return cluster.ca is None and not all(map(is_ip_address, hosts))


def _find_older_image(settings: Settings, release: tuple[int, int, int]) -> str | None:
    """Returns a region's image that is known to be older than a release, without its digest."""
    brokers = (region.broker for region in settings.regions.values())
    old = next((x for x in brokers if x.is_older_than(release)), None)
    if old is not None and isinstance(old.image, Pending):
        return f"of RabbitMQ {old.version}"
    return None if old is None else old.image.partition("@")[0]
