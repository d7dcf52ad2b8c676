"""Keeps, or reports, the defaults that RabbitMQ changed between the imported release and the stack's.

Sources: `PROJECT_ENV` in the Makefiles of rabbit and its plugins, and the release notes.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from warren.components.settings.models.broker.broker import (
    GLOBAL_QOS_HAZARD,
    PERMIT_GLOBAL_QOS,
)
from warren.components.settings.rabbitmq.tested_series import choose_series
from warren.components.settings.values import parse_major_minor
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes


@dataclass(frozen=True)
class _ChangedDefault:
    """A default that changed.

    Attributes:
        since: the first release with the new default.
        key: the setting under `broker.configuration`, or the key of rabbitmq.conf, that overrides it.
        old_value: the setting's value that keeps the old behaviour; None if it is only reported.
        plugin: without this plugin, the change has no effect.
        backend: likewise, without this backend of logins.
    """

    since: tuple[int, ...]
    text: str
    key: str = ""
    old_value: int | None = None
    plugin: str = ""
    backend: str = ""


_PERMIT = "deprecated_features.permit"

_CHANGES = (
    _ChangedDefault(
        (3, 7, 5), "a connection may open 2047 channels, not any number", "channel_max", 0
    ),
    _ChangedDefault(
        (3, 8, 15),
        "consumers have to acknowledge within 30 minutes; to allow more, write "
        "broker.configuration.consumer_timeout",
        "consumer_timeout",
    ),
    _ChangedDefault((4, 0), "messages may have 16 MiB, not 128", "max_message_size", 128 * 2**20),
    _ChangedDefault(
        (4, 0),
        "the memory alarm begins at 0.6 of the memory, not 0.4",
        "vm_memory_high_watermark",
    ),
    _ChangedDefault(
        (4, 0),
        "quorum queues drop or dead-letter a message after 20 redeliveries, unless a policy sets "
        "delivery-limit",
    ),
    _ChangedDefault(
        (4, 0), "RabbitMQ ignores the x-death header of a message that a client publishes again"
    ),
    _ChangedDefault(
        (4, 0),
        "MQTT clients have to log in, as mqtt.default_user is gone",
        plugin="rabbitmq_mqtt",
    ),
    _ChangedDefault(
        (4, 1),
        "clients with a frame_max below 8192 can't connect, such as amqplib for Node.js before 0.10.7",
    ),
    _ChangedDefault(
        (4, 1),
        "an MQTT packet may be as large as max_message_size, not 256 MiB",
        "mqtt.max_packet_size_authenticated",
        plugin="rabbitmq_mqtt",
    ),
    _ChangedDefault((4, 2), "a message of AMQP 1.0 without a header section is not durable"),
    *(
        _ChangedDefault(
            (4, 3),
            f"{what} refused; if applications need that, write {_PERMIT}.{feature}: true under "
            "broker.configuration.additional",
            f"{_PERMIT}.{feature}",
        )
        for feature, what in (
            ("transient_nonexcl_queues", "queues that are neither durable nor exclusive are"),
            ("amqp_address_v1", "addresses of AMQP 1.0 in the first format are"),
            ("queue_master_locator", "the argument x-queue-master-locator is"),
        )
    ),
    _ChangedDefault(
        (4, 3),
        "a prefetch for a whole channel (global QoS) applies to each consumer, so a channel with several "
        "gets more messages at once. Do not permit global QoS: quorum queues would refuse these consumers",
        PERMIT_GLOBAL_QOS,
    ),
    _ChangedDefault((4, 3), "consumer_timeout no longer applies to classic queues and streams"),
    _ChangedDefault(
        (4, 4),
        "OAuth 2 logins fail if the provider's discovery names another issuer, or an endpoint without HTTPS; "
        "to allow that, write auth_oauth2.discovery.verify_issuer or verify_https_endpoints: false under "
        "broker.configuration.additional",
        "auth_oauth2.discovery.verify_issuer",
        backend="oauth2",
    ),
)


def keep_old_defaults(version: str, broker: JsonObject, notes: Notes) -> None:
    """Sets the old defaults that applications depend on, and notes the other changed defaults.

    Args:
        version: the imported RabbitMQ's version; empty if no file says it.
        broker: the settings under `warren:broker`.
    """
    release = re.match(r"(\d{1,3})\.(\d{1,3})(?:\.(\d{1,3}))?", version)
    if release is None:
        notes.add_change(
            ("broker",),
            "no file says which RabbitMQ you have. Since 4.0, messages may have 16 MiB, not 128; import "
            "an export of its definitions too, to have such defaults kept or listed",
        )
        return
    # A tag such as 3.8 is the series' latest release.
    old = tuple(int(part or 999) for part in release.groups())
    new = parse_major_minor(broker.get("version") or choose_series(broker.get("image")))
    backends = broker.get("authentication", {}).get("backends", ())
    for change in _CHANGES:
        configuration = broker.get("configuration", {})
        if (
            not old < change.since <= new
            or change.key in (*configuration, *configuration.get("additional", ()))
            or (change.plugin and change.plugin not in broker.get("plugins", ()))
            or (change.backend and change.backend not in backends)
        ):
            continue
        text = f"since RabbitMQ {'.'.join(map(str, change.since))}, {change.text}"
        if change.old_value is None:
            notes.add_change(("broker", "version"), text)
        else:
            broker.setdefault("configuration", {})[change.key] = change.old_value
            notes.add_change(
                ("broker", "configuration", change.key),
                f"keeps the default of {release[0]}: {text}",
            )


def drop_global_qos_permit(broker: JsonObject, notes: Notes) -> None:
    """Leaves out a permit for global QoS, and warns of a series that needs none."""
    additional = broker.get("configuration", {}).get("additional", {})
    if additional.get(PERMIT_GLOBAL_QOS) is True:
        del additional[PERMIT_GLOBAL_QOS]
        notes.add_omission(PERMIT_GLOBAL_QOS, GLOBAL_QOS_HAZARD)
    series = parse_major_minor(broker.get("version") or choose_series(broker.get("image")))
    if series < (4, 3) and PERMIT_GLOBAL_QOS not in additional:
        notes.add_change(
            ("broker", "version"),
            f"{GLOBAL_QOS_HAZARD}. Before RabbitMQ 4.3 that is the default; for such consumers, write "
            f"{PERMIT_GLOBAL_QOS}: false under broker.configuration.additional",
        )
