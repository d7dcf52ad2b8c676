"""Converts listeners and a Service's extra ports. One without TLS becomes its protocol's TLS listener."""

from __future__ import annotations

import re
from typing import NamedTuple

from warren.components.settings.models.broker.service import OWN_PORTS
from warren.components.settings.rabbitmq.plugins import MQTT, STOMP, STREAM, WEB_MQTT, WEB_STOMP
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource


class _Listener(NamedTuple):
    """A protocol's usual ports without and with TLS, and its plugin unless that is always enabled."""

    title: str
    plain: int
    tls: int
    plugin: str = ""


_BY_PREFIX = {
    "": _Listener("AMQP", 5672, OWN_PORTS["amqps"]),
    "management.": _Listener("the management API", 15672, OWN_PORTS["management"]),
    "prometheus.": _Listener("the metrics", 15692, OWN_PORTS["metrics"]),
    "mqtt.": _Listener("MQTT", 1883, MQTT.port, MQTT.plugin),
    "web_mqtt.": _Listener("Web MQTT", 15675, WEB_MQTT.port, WEB_MQTT.plugin),
    "stomp.": _Listener("STOMP", 61613, STOMP.port, STOMP.plugin),
    "web_stomp.": _Listener("Web STOMP", 15674, WEB_STOMP.port, WEB_STOMP.plugin),
    "stream.": _Listener("streams", 5552, STREAM.port, STREAM.plugin),
}

_KEY = re.compile(
    r"(\w+\.|)(?:listeners\.(?:tcp|ssl)(?:\.[\w-]+)?|(?:tcp|ssl|listener)\.(?:port|listener))"
)


def convert_listeners(keys: dict[str, str], source: ImportSource, notes: Notes) -> None:
    """Removes the listeners from `keys`, and adds their plugins and `service.extra_ports` to `source`."""
    listener_by_port = {
        str(port): (item, port == item.tls)
        for item in _BY_PREFIX.values()
        for port in (item.plain, item.tls)
    }
    for key in list(keys):
        match = _KEY.fullmatch(key)
        if match is None or match[1] not in _BY_PREFIX:
            continue
        listener, port = _BY_PREFIX[match[1]], keys.pop(key).rpartition(":")[2]
        if port != "none":
            listener_by_port[port] = listener, ".ssl." in key
            source.plugins.append(listener.plugin)
            if not match[1]:
                source.clusters.own.ports.add(port)
            if listener_by_port[port] != (listener, True) or port != str(listener.tls):
                _note_moved_port(listener, f"{key} = {port}", notes)
    for name, item in source.extra_ports.items():
        port, target = item["port"], item["target_port"]
        if str(target) in listener_by_port:
            listener, encrypted = listener_by_port[str(target)]
            source.plugins.append(listener.plugin)
            target = listener.tls
            if not encrypted:
                _note_moved_port(listener, f"the Service's port {port} ({name})", notes)
            if not encrypted or port == target:
                continue
        extra = source.broker.setdefault("service", {}).setdefault("extra_ports", {})
        extra[name] = {"port": port} | ({} if target == port else {"target_port": target})


def _note_moved_port(listener: _Listener, old: str, notes: Notes) -> None:
    notes.add_change(
        ("broker", "plugins" if listener.plugin else "service"),
        f"TLS on port {listener.tls} in place of {old}; change that in the clients of {listener.title}",
    )
