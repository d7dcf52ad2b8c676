"""Checks names that are built from several settings and the stack's name against the length limits of
Kubernetes, DNS and RabbitMQ."""

from __future__ import annotations

import re
from collections.abc import Iterator

from warren.components.settings.models.clouds.hosted import HostedRegion
from warren.components.settings.models.links.base import enumerate_links
from warren.components.settings.models.stack import Settings
from warren.components.settings.rabbitmq.names import (
    MAX_PATTERN_BYTES,
    READ_NAMES_BYTES,
    build_name_pattern,
    stream_name_excess,
)
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.shared.argument_names import name_key

DEFAULT_PROJECT = "warren"
"""The project's name if none is given."""

MAX_LABEL_LENGTH = 63
"""Characters of a Kubernetes label's value (apimachinery, `LabelValueMaxLength`); brokers carry their
cluster's name as `app.kubernetes.io/instance`."""

MAX_DNS_NAME_LENGTH = 253
"""Characters of a DNS name (RFC 1035, 255 bytes with the first length and the root)."""

_CHAIN = len("-99")
"""The longest suffix of a global name."""


def validate_name_lengths(
    settings: Settings, stack: str, project: str = DEFAULT_PROJECT
) -> Iterator[Finding]:
    """Reports names that Kubernetes, a CA, DNS or a broker would refuse. `stack` is "" if it is unknown."""
    yield from _validate_cloud_resource_names(settings, stack, project)
    if not (project[:1].isalnum() and project[-1:].isalnum()):
        yield (
            (),
            f"the project's name '{project}' becomes a Kubernetes label; "
            "begin and end it with a letter or digit",
        )
    record = settings.naming.record if settings.naming else "amqp"
    for loc, name in (
        *((("regions", name), name) for name in settings.regions),
        (("naming", "record"), record + "-" * _CHAIN) if settings.naming else (("domain",), record),
    ):
        length = len(name) + 1 + len(settings.domain)
        if length > MAX_DNS_NAME_LENGTH:
            yield (
                loc,
                f"'{name.rstrip('-')}' under '{settings.domain[:40]}...' has {length} characters, and "
                f"DNS allows {MAX_DNS_NAME_LENGTH}; write a shorter {name_key('warren:domain')}",
            )
    for name in settings.regions:
        cluster = f"{project}-{stack}-{name}"
        if len(cluster) > MAX_LABEL_LENGTH:
            yield (
                ("regions", name),
                f"its cluster's name '{cluster}' would have {len(cluster)} characters, and a "
                f"Kubernetes label allows {MAX_LABEL_LENGTH}; shorten the name of the region or the stack",
            )
    yield from _validate_stream_names(settings)
    yield from _validate_permission_lengths(settings)
    for number, link in enumerate_links(settings.links):
        long = link.validate_name_lengths(
            link.find_vhost(settings.topology.vhosts), f"{project}-{stack}-{link.to}"
        )
        for loc, text in prefix_findings((), long):
            yield link.key_path(number, *loc), text


def _validate_stream_names(settings: Settings) -> Iterator[Finding]:
    """Reports streams whose directory, which is named after them, would have too long a name."""
    for name, vhost in settings.topology.vhosts.items():
        for queue, declared in vhost.queues.items():
            over = stream_name_excess(name, queue)
            if declared.type == "stream" and over > 0:
                yield (
                    ("topology", "vhosts", name, "queues", queue),
                    f"{over} characters too long: RabbitMQ names a stream's directory after vhost and "
                    "stream; shorten one of them",
                )


def _validate_permission_lengths(settings: Settings) -> Iterator[Finding]:
    """Reports permissions that would be too long. Links from one region to another share a user, which has
    one pattern per permission and vhost."""
    for pair in sorted({(link.from_, link.to, link.vhost) for link in settings.links}):
        together = [
            (number, link)
            for number, link in enumerate_links(settings.links)
            if (link.from_, link.to, link.vhost) == pair
        ]
        vhost = together[0][1].find_vhost(settings.topology.vhosts)
        names = {name for _, link in together for name in link.readable_names(vhost)}
        length = len(build_name_pattern(names).encode())
        if length > READ_NAMES_BYTES:
            number, link = max(together, key=lambda item: len(item[1].readable_names(vhost)))
            yield (
                link.key_path(number),
                f"links from {pair[0]} to {pair[1]} read {len(names)} names of vhost '{pair[2]}', "
                f"whose pattern has {length} bytes; {READ_NAMES_BYTES} of RabbitMQ's "
                f"{MAX_PATTERN_BYTES} bytes per "
                "permission are available. Give the names a common prefix, link fewer, or move some "
                "to another vhost",
            )


def _validate_cloud_resource_names(
    settings: Settings, stack: str, project: str
) -> Iterator[Finding]:
    """Reports names of stack and project that can't be part of a cloud resource's name."""
    on_clouds = [
        name
        for name, region in settings.regions.items()
        # A `Cluster` makes valid names of any project's and stack's.
        if region.cloud_location() is not None and not isinstance(region, HostedRegion)
    ]
    for whose, name, form in (
        ("stack", stack, r"[a-z0-9]([-a-z0-9]*[a-z0-9])?"),
        ("project", project, r"[a-z]([-a-z0-9]*[a-z0-9])?"),
    ):
        if name and on_clouds and re.fullmatch(form, name) is None:
            yield (
                ("regions", on_clouds[0]),
                f"names of cloud resources contain the {whose}'s, and '{name[:60]}' is not valid "
                f"there; rename the {whose}, with lower-case letters, digits and '-'",
            )
