"""Converts rabbitmq.conf to the settings under `warren:broker`."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from warren.components.settings.rabbitmq.plugins import DEFAULT_PLUGINS, DEFAULT_PLUGINS_SINCE_4_1
from warren.components.settings.rabbitmq.releases import load_releases
from warren.components.shared.quantities import parse_quantity_or_zero
from warren.errors import WarrenError
from warren.setup.importing import kubernetes_fields, listeners
from warren.setup.importing.alarms import convert_alarms
from warren.setup.importing.default_user import drop_loopback_users, move_default_user
from warren.setup.importing.erlang_terms import ERLANG_TERMS_ADVICE
from warren.setup.importing.known_keys import note_replaced_values
from warren.setup.importing.logins import (
    FILE_KEY,
    convert_authentication,
    drop_unused_passwords,
    is_unresolved,
)
from warren.setup.importing.notes import Notes
from warren.setup.importing.sizes import to_quantity
from warren.setup.importing.source import ImportSource
from warren.setup.importing.variables import VARIABLE_REASON, is_variable

_LINE = re.compile(r"\s*+([A-Za-z0-9_.$-]++)\s*+=\s*+('[^']*+'|[^#]*+)\s*+(?:#.*)?$")
"""A setting, as RabbitMQ's parser reads it (cuttlefish, `conf_parse.peg`): `#` begins a comment anywhere."""

TYPED_SETTINGS = {
    "vm_memory_high_watermark.relative": "vm_memory_high_watermark",
    "disk_free_limit.absolute": "disk_free_limit",
    "heartbeat": "heartbeat",
    "channel_max": "channel_max",
    "max_channels_per_connection": "channel_max",
    "cluster_partition_handling": "partition_handling",
    "queue_leader_locator": "queue_leader_locator",
    "log.console.level": "log_level",
    "log.default.level": "log_level",
    "log.console.formatter": "log_format",
    "collect_statistics_interval": "collect_statistics_interval",
    "consumer_timeout": "consumer_timeout",
    "max_message_size": "max_message_size",
}
"""Keys of rabbitmq.conf that have a setting of their own under `configuration`."""

DEFINITIONS_PATH_KEYS = (
    "load_definitions",
    "management.load_definitions",
    "definitions.local.path",
)
"""Keys with the path of definitions, which `files.load_definitions` follows."""

_LEFT_OUT_REASONS: Mapping[str, str] = {
    "definitions": "import the file that it names too: warren import FILE",
    **dict.fromkeys(
        (
            "default_user",
            "default_pass",
            "default_vhost",
            "default_permissions",
            "default_user_tags",
        ),
        "RabbitMQ creates no default user or vhost where it loads definitions; declare them under topology",
    ),
    "loopback_users.guest": "there is no user guest",
    "loopback_users": "no user of the stack is kept to localhost",
    **dict.fromkeys(
        (
            "stream.advertised_host",
            "stream.advertised_tls_host",
            "stream.advertised_port",
            "stream.advertised_tls_port",
        ),
        "it would send the stream clients of all regions to the old cluster's address. Clients outside "
        "Kubernetes need their load balancer mode: docs/rabbitmq.md#mqtt-stomp-and-streams",
    ),
    **dict.fromkeys(
        (
            "mqtt.allow_anonymous",
            "anonymous_login_user",
            "anonymous_login_pass",
            "mqtt.default_user",
            "mqtt.default_pass",
            "amqp1_0.default_user",
            "stomp.default_user",
            "stomp.default_pass",
            "stomp.implicit_connect",
        ),
        "RabbitMQ logs anonymous clients in as guest or with a password in rabbitmq.conf, and the stack "
        "has neither. Give those clients a user under topology.users: "
        "docs/rabbitmq.md#mqtt-stomp-and-streams",
    ),
    "ssl_options.fail_if_no_peer_cert": kubernetes_fields.OPTIONAL_CERTIFICATES,
    "listeners": "clients connect by TLS, to port 5671: docs/security.md",
    "ssl_options": "warren makes the certificates and sets TLS: docs/security.md",
    "management.listener": "the management UI has TLS: docs/security.md",
    "management.ssl": "the management UI has TLS: docs/security.md",
    "management.tcp": "the management UI has TLS: docs/security.md",
    "prometheus.tcp": "metrics are served by TLS",
    "prometheus.ssl": "metrics are served by TLS",
    "cluster_formation": "warren sets how brokers find each other",
    "cluster_name": "warren names the clusters",
    "total_memory_available_override_value": "it follows from broker.resources.memory",
    "vm_memory_high_watermark.absolute": "write broker.configuration.vm_memory_high_watermark, a fraction",
    "disk_free_limit.relative": "write broker.configuration.disk_free_limit, a size such as 2G",
    "log.file": "brokers log to the console only",
    "log.dir": "brokers log to the console only",
    "log.console": "brokers always log to the console",
    "log.syslog": "brokers log to the console only",
    "log.exchange": "brokers log to the console only",
    "queue_master_locator": "it is deprecated; write broker.configuration.queue_leader_locator",
    "default_queue_type": "each vhost has its own default_queue_type under topology.vhosts",
}
"""Why a key and all keys below it are left out, and what to write instead."""

_MAX_KEYS = 1000
"""The maximum number of keys in one file."""

_PATH_KEY = re.compile(r"(file|dir|directory)$")

_NO_ANONYMOUS_LOGIN = (
    ("mqtt.allow_anonymous", "false"),
    ("anonymous_login_user", "none"),
    ("stomp.implicit_connect", "false"),
)
"""Values that are kept although their keys are in `_LEFT_OUT_REASONS`."""


_QUERY_BLOCK = re.compile(r"(?ms)^([ \t]*auth_ldap[.]queries[.]\w+[ \t]*=)[ \t]*'''(.*?)'''")
_STRING_OR_SPACE = re.compile(r'("(?:\\.|[^"\\])*")|(?:\s|%.*)+')


def _join_query(block: re.Match[str]) -> str:
    """Writes an LDAP query on its first line, without Erlang's comments. Later lines keep their numbers."""
    query = _STRING_OR_SPACE.sub(lambda found: found[1] or " ", block[2]).strip()
    if "#" in query:  # which begins a comment, except between quotes
        if "'" in query:
            return block[0]
        query = f"'{query}'"
    return f"{block[1]} {query}" + "\n" * block[0].count("\n")


def parse_rabbitmq_conf(text: str, name: str, notes: Notes) -> dict[str, str]:
    """Parses the text of a rabbitmq.conf; `name` is the file's name in errors.

    Raises:
        WarrenError: a line is no setting; exit code 2.
    """
    keys: dict[str, str] = {}
    for number, line in enumerate(_QUERY_BLOCK.sub(_join_query, text).splitlines(), 1):
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        match = _LINE.match(line)
        if match is None:
            raise WarrenError(
                f"{name}, line {number}: not a setting of rabbitmq.conf, which has the form key = value.",
                f"Correct the line. As for rabbitmq.config and advanced.config: {ERLANG_TERMS_ADVICE}.",
                2,
            )
        setting = {match[1]: match[2].strip().strip("'")}
        note_replaced_values(keys, setting, "", notes)
        keys |= setting
        if len(keys) > _MAX_KEYS:
            raise WarrenError(f"{name} has more than {_MAX_KEYS} keys.", "Name a rabbitmq.conf.", 2)
    return keys


def convert_rabbitmq_conf(source: ImportSource, notes: Notes) -> dict[str, Any]:
    """Returns the settings under `warren:broker`, and adds the default user to `source`."""
    settings: dict[str, Any] = {}
    additional: dict[str, Any] = {}
    keys = _usable_keys(source, notes)
    move_default_user(keys, source)
    drop_loopback_users(keys, source, notes)
    drop_unused_passwords(source, notes)
    keys = {key: text for key, text in keys.items() if key not in DEFINITIONS_PATH_KEYS}
    listeners.convert_listeners(keys, source, notes)
    broker: dict[str, Any] = dict(source.broker)
    if keys.get("ssl_options.verify") == "verify_peer" and keys.pop("ssl_options.cacertfile", ""):
        notes.add_change(("broker", "client_ca"), "in place of ssl_options.cacertfile")
        if "client_ca" not in broker:
            kubernetes_fields.convert_client_ca("client-ca", broker, notes)
    _replace_obsolete_keys(keys, notes)
    convert_alarms(keys, broker, notes, is_of_operator=source.is_of_operator)
    if logins := convert_authentication(keys, notes):
        broker["authentication"] = logins
    for key, text in keys.items():
        if key in TYPED_SETTINGS:
            name = TYPED_SETTINGS[key]
            value = to_quantity(text) if name == "disk_free_limit" else _parse_value(text)
            note_replaced_values(settings, {name: value}, "broker.configuration.", notes)
            settings[name] = value
            continue
        instead = next(
            (
                reason
                for prefix, reason in _LEFT_OUT_REASONS.items()
                if key == prefix or key.startswith(f"{prefix}.")
            ),
            None,
        )
        if instead is None and _PATH_KEY.search(key) and text.startswith("/"):
            instead = "the brokers don't have this path of the old ones"
        if (
            instead is None
            or (key, text) in _NO_ANONYMOUS_LOGIN
            or key.startswith("log.console.formatter")
        ):
            additional[key] = _parse_value(_quote_login_value(key, text))
        else:
            notes.add_omission(key, instead)
    if any(key.startswith("default_limits.vhosts.") for key in additional):
        notes.add_change(
            ("broker", "configuration", "additional"),
            "default_limits.vhosts applies only to vhosts that the stack file does not declare; for its "
            "own, write topology.limits.vhosts",
        )
    if additional:
        settings["additional"] = additional
    if settings:
        broker["configuration"] = {**broker.get("configuration", {}), **settings}
    # Those that come with RabbitMQ and read one of the keys.
    needed = {
        plugin for key in additional if (plugin := load_releases()[-1].find_plugin_of_key(key))
    }
    if plugins := sorted(
        {*filter(None, map(str, source.plugins)), *needed}
        - DEFAULT_PLUGINS
        - DEFAULT_PLUGINS_SINCE_4_1
    ):
        broker["plugins"] = plugins
    return broker


def _usable_keys(source: ImportSource, notes: Notes) -> dict[str, str]:
    """Returns the keys without those that refer to something which only the old brokers had."""
    keys = dict(source.configuration)
    for key, text in source.configuration.items():
        if "$(" in text:
            del keys[key]
            notes.add_omission(
                key, "it reads a variable of the old brokers' environment; write its value"
            )
        elif is_unresolved(text) if key.startswith("auth_ldap.") else is_variable(text):
            del keys[key]
            notes.add_omission(key, VARIABLE_REASON)
        elif FILE_KEY.search(key) and key.startswith("auth_"):
            del keys[key]
            notes.add_omission(
                key, "the brokers don't have this file; for a CA, write broker.authentication.ca"
            )
    return keys


def _replace_obsolete_keys(keys: dict[str, str], notes: Notes) -> None:
    """Replaces keys by others with the same effect, and removes those that say what warren sets anyway."""
    for key, text in (
        ("log.console", "true"),
        ("log.file", "false"),
        ("definitions.import_backend", "local_filesystem"),
        ("definitions.skip_if_unchanged", "true"),
        ("ssl_options.verify", "verify_peer"),
        ("ssl_options.fail_if_no_peer_cert", "false"),
        ("ssl_options.depth", "2"),
        ("ssl_cert_login_from", "common_name"),
    ):
        if keys.get(key) == text:
            del keys[key]
    old, new = "mqtt.subscription_ttl", "mqtt.max_session_expiry_interval_seconds"
    if new not in keys and (milliseconds := parse_quantity_or_zero(keys.get(old, ""))):
        keys[new] = f"{milliseconds / 1000:.0f}"
        notes.add_change(
            ("broker", "configuration", "additional", new), f"in place of {old} = {keys.pop(old)}"
        )


def _quote_login_value(key: str, text: str) -> str:
    """Returns the quotes to a value that RabbitMQ would read as another one without them."""
    return f"'{text}'" if key.startswith("auth_") and (not text or "#" in text) else text


def _parse_value(text: str) -> Any:
    if text in ("true", "false"):
        return text == "true"
    for kind in (int, float):
        try:
            value = kind(text)
        except ValueError:
            continue
        if str(value) == text:
            return value
    return text
