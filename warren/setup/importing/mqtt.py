"""Leaves the sessions of MQTT clients to RabbitMQ, which creates and deletes their queues."""

from __future__ import annotations

import re
from collections import Counter

from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource

_SESSION_QUEUE = re.compile(r"mqtt-subscription-.*qos[01]|mqtt-will-.+")
"""Matches the names that `rabbit_mqtt_util:queue_name_bin/2` makes."""

_QUEUE_TYPE_KEY = "mqtt.durable_queue_type"


def drop_sessions(source: ImportSource, notes: Notes) -> None:
    """Removes the queues and bindings of sessions, and has the brokers keep new ones in quorum queues."""
    definitions = source.definitions
    queues = definitions.get("queues", ())
    counts = Counter(
        item.get("vhost", "/") for item in queues if _SESSION_QUEUE.fullmatch(item["name"])
    )
    if not counts:
        return
    definitions["queues"] = [item for item in queues if not _SESSION_QUEUE.fullmatch(item["name"])]
    definitions["bindings"] = [
        item
        for item in definitions["bindings"]
        if item.get("destination_type") == "exchange"
        or not _SESSION_QUEUE.fullmatch(item["destination"])
    ]
    for vhost, count in counts.items():
        if all(item["name"] != vhost for item in definitions["vhosts"]):
            definitions["vhosts"].append({"name": vhost})
        notes.add_omission(
            f"{count} {'queue' if count == 1 else 'queues'} of MQTT sessions in vhost '{vhost}'",
            "RabbitMQ creates them and their bindings. Clients have to subscribe again in the new cluster, "
            "which keeps no messages for them until then",
        )
    if "rabbitmq_mqtt" not in source.plugins:
        source.plugins.append("rabbitmq_mqtt")
        notes.add_change(("broker", "plugins"), "with rabbitmq_mqtt, since there are MQTT sessions")
    if _QUEUE_TYPE_KEY not in source.configuration:
        source.configuration[_QUEUE_TYPE_KEY] = "quorum"
        notes.add_change(
            ("broker", "configuration", "additional", _QUEUE_TYPE_KEY),
            "persistent sessions with QoS 1 get quorum queues, which are replicated",
        )
