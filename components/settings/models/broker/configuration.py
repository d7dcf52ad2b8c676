"""Settings of rabbitmq.conf, and the validation of its additional keys against the brokers' release."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterable, Iterator
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from warren.components.settings.models.broker.authentication import LDAP_QUERY_TERMS
from warren.components.settings.rabbitmq.images import parse_image_release
from warren.components.settings.rabbitmq.releases import load_releases, releases_since
from warren.components.settings.validation.credentials import is_credential
from warren.components.settings.validation.model import Finding, Model, raise_findings
from warren.components.settings.validation.suggestions import suggest_similar
from warren.components.settings.values import Bytes, Scalar, parse_major_minor
from warren.components.shared.argument_names import name_key
from warren.components.shared.pending import Pending

OWN_KEYS = (
    "auth_backends",
    "auth_mechanisms",
    "channel_max",
    "cluster_formation",
    "cluster_name",
    "cluster_partition_handling",
    "collect_statistics_interval",
    "consumer_timeout",
    "default_permissions",
    "default_policies.operator",
    "default_queue_type",
    "default_user",
    "default_user_tags",
    "default_users",
    "default_vhost",
    "definitions",
    "disk_free_limit",
    "distribution",
    "heartbeat",
    "listeners",
    "load_definitions",
    "log.console.level",
    "log",
    "loopback_users",
    "management.disable_basic_auth",
    "management.disable_stats",
    "management.listener",
    "management.listeners",
    "management.load_definitions",
    "management.oauth_disable_basic_auth",
    "management.path_prefix",
    "management.ssl",
    "management.tcp",
    "management_agent.disable_metrics_collector",
    "max_message_size",
    "prometheus.authentication",
    "prometheus.listeners",
    "prometheus.path",
    "prometheus.ssl",
    "prometheus.tcp",
    "proxy_protocol",
    "queue_leader_locator",
    "queue_master_locator",
    "queue_types",
    "raft.data_dir",
    "runtime_parameters.global.max_value_size",
    "ssl_allow_poodle_attack",
    "ssl_cert_login_from",
    "ssl_options",
    "stream.data_dir",
    "stream.replication",
    "total_memory_available_override_value",
    "vm_memory_high_watermark",
)
"""Keys of rabbitmq.conf that only warren may set, with all keys below them, even where it keeps RabbitMQ's
default. Another listener or an older TLS version would open what warren closes. The network policies allow
the usual ports only, the volume is at the usual directory, and status, topology and monitoring use the usual
paths with a password."""

_REFUSAL_REASONS = {
    "auth_backends": "warren's own users need RabbitMQ's internal backend first; write others under "
    "the brokers' `authentication`",
    "default_policies.operator": "RabbitMQ would apply it to the queues of links too; write "
    "operator_policies for each vhost under topology.vhosts",
    **dict.fromkeys(
        ("default_permissions", "default_user", "default_user_tags", "default_users"),
        "the stack declares all users; write them under topology.users",
    ),
    "default_vhost": "the stack declares all vhosts; write them under topology.vhosts",
    "default_queue_type": "write default_queue_type for each vhost under topology.vhosts",
    **dict.fromkeys(
        (
            "management.disable_basic_auth",
            "management.oauth_disable_basic_auth",
            "management.disable_stats",
            "management_agent.disable_metrics_collector",
            "management.path_prefix",
            "prometheus.authentication",
            "prometheus.path",
        ),
        "warren's commands and monitoring need RabbitMQ's default here; remove the key",
    ),
    "proxy_protocol": "links and warren's own pods connect without the proxy protocol; remove the key",
    **dict.fromkeys(
        ("raft.data_dir", "stream.data_dir"),
        "the brokers' volume is at RabbitMQ's default directory; remove the key",
    ),
    "runtime_parameters.global.max_value_size": "warren keeps its declarations in global parameters, and "
    "sets this limit to fit them; remove the key",
    "log": "warren sets where brokers log: to the console alone, which Kubernetes collects; remove the key",
}
"""Why some of `OWN_KEYS` are refused."""

_SETTINGS_OF_KEYS = {
    **{
        key: f"broker.configuration.{key}"
        for key in (
            "channel_max",
            "collect_statistics_interval",
            "consumer_timeout",
            "disk_free_limit",
            "heartbeat",
            "max_message_size",
            "queue_leader_locator",
            "vm_memory_high_watermark",
        )
    },
    "cluster_partition_handling": "broker.configuration.partition_handling",
    "log.console.level": "broker.configuration.log_level",
    "queue_master_locator": "broker.configuration.queue_leader_locator",
    "total_memory_available_override_value": "broker.resources.memory",
}
"""The settings that take the place of some of `OWN_KEYS`."""

_KEYS_OF_CERTIFICATES = ("auth_mechanisms", "ssl_cert_login_from", "ssl_options")

_ALLOWED_SUBKEYS = re.compile(
    r"log\.console\.formatter(\..+)?|log\.(?!console|exchange|file|journald|syslog)\w+\.level"
)
"""Keys below `OWN_KEYS` that may be set: the log's format, and the levels of its categories."""


def _validate_additional_keys(value: dict[str, Scalar]) -> dict[str, Scalar]:
    raise_findings(
        (key, fault) if _KEY.match(key) else ((), f"'{key[:60]}': {fault}")
        for key, content in value.items()
        if (fault := _find_key_error(key, content))
    )
    return value


class Configuration(Model):
    """Settings of rabbitmq.conf, with RabbitMQ's names and units."""

    # RabbitMQ takes any fraction. At 0 it blocks all publishers; above 0.9 Kubernetes kills the pod before
    # the alarm can help.
    vm_memory_high_watermark: Annotated[float, Field(gt=0.0, le=0.9)] = Field(
        default=0.6,
        description="Fraction of the pod's memory at which the memory alarm blocks publishers.",
    )
    disk_free_limit: Bytes = Field(
        default="2G", description="Free disk space below which the disk alarm blocks publishers."
    )
    # AMQP has 16 bits for it. RabbitMQ also takes 0 (off), with which clients would not notice a lost
    # region, and 1 to 4, which end healthy connections under load.
    heartbeat: Annotated[int, Field(ge=5, le=65535)] = Field(
        default=60, description="AMQP heartbeat timeout in seconds."
    )
    # AMQP has 16 bits for it.
    channel_max: Annotated[int, Field(ge=0, le=65535)] = Field(
        default=2047, description="Channels that one connection may open; 0 for no limit."
    )
    queue_leader_locator: Literal["balanced", "client-local"] | None = Field(
        default=None,
        description="Where new queues get their leaders. By default `balanced` in a region with classic "
        "queues or more than three brokers, and otherwise `client-local`, which needs less CPU.",
    )
    partition_handling: Literal["pause_minority", "autoheal", "ignore"] = Field(
        default="pause_minority",
        description="`cluster_partition_handling`, for RabbitMQ before 4.3. Later versions use Khepri, "
        "which needs none.",
    )
    log_level: Literal["debug", "info", "warning", "error", "critical", "none"] = Field(
        default="info", description="Level of the console log."
    )
    log_format: Literal["text", "json"] = Field(
        default="text",
        description="Format of the console log: lines of text, or one JSON object a line. The keys "
        "`log.console.formatter.*` in `additional` change its details.",
    )
    # RabbitMQ takes any interval. A shorter one costs CPU for each connection and queue; with a longer one,
    # `warren status` would show numbers that are older than five minutes.
    collect_statistics_interval: Annotated[int, Field(ge=1000, le=300_000)] = Field(
        default=10_000, description="Interval of connection and queue statistics in milliseconds."
    )
    # RabbitMQ takes any positive number, but before 4.3 checks once a minute, and links' own consumers must
    # outlast a slow network. A hundred years is safely within the range of Erlang's timers.
    consumer_timeout: Annotated[int, Field(ge=60_000, le=3_153_600_000_000)] = Field(
        default=1_800_000,
        description="Delivery acknowledgement timeout in milliseconds: then the message is requeued and "
        "the consumer is cancelled. Since RabbitMQ 4.3 for quorum queues only, and not for converted ones.",
    )
    # The maximum is RabbitMQ's. It takes 1 byte, but the agents' own messages have to fit.
    max_message_size: Annotated[int, Field(ge=1024, le=536_870_912)] = Field(
        default=16_777_216, description="Maximum message size in bytes."
    )
    additional: Annotated[dict[str, Scalar], AfterValidator(_validate_additional_keys)] = Field(
        default_factory=dict,
        # Far more than a real file has; each is compared with all of RabbitMQ's keys.
        max_length=200,
        description="Other rabbitmq.conf keys. Those that warren sets itself are refused, and those that "
        "RabbitMQ does not have.",
    )


def _explain_own_key(own: str) -> str:
    if own in _KEYS_OF_CERTIFICATES:
        return (
            "warren sets TLS, and its commands log in by password. To let an application in only by a "
            f"certificate with its user's name as the common name, write {name_key('broker.client_ca')}, "
            "and password: none for that user. Remove the key"
        )
    if own in _SETTINGS_OF_KEYS:
        return f"warren sets this key; write {name_key(_SETTINGS_OF_KEYS[own])} instead"
    return _REFUSAL_REASONS.get(
        own, "warren sets this key, and has no setting for it; remove the key"
    )


def _find_key_error(key: str, content: Scalar) -> str | None:
    """Returns why an additional key of rabbitmq.conf is refused, or None."""
    # RabbitMQ's parser strips spaces, so a key with one could bypass the check below.
    if _KEY.match(key) is None:
        return (
            "is not a rabbitmq.conf key; write words of letters, digits, '_' and '-', joined by '.'"
        )
    own = next((own for own in OWN_KEYS if f"{key.lower()}.".startswith(f"{own}.")), None)
    if own is not None and _ALLOWED_SUBKEYS.fullmatch(key) is None:
        return _explain_own_key(own)
    if is_credential(key.rpartition(".")[2], "text") or key.startswith("default_pass"):
        return (
            "rabbitmq.conf is a ConfigMap, which is no place for a secret; remove it, or, for a login, name "
            "the key under authentication.secrets"
        )
    if not str(content).isprintable():
        return "contains a line break or control character; remove it"
    if not str(content).strip():
        return "empty, so RabbitMQ would not start; write a value, or remove the key"
    return None


_KEY = re.compile(r"^[A-Za-z0-9_$-]+(\.[A-Za-z0-9_$-]+)*\Z")


_RETIRED = {"mqtt.subscription_ttl": "mqtt.max_session_expiry_interval_seconds, in seconds"}
"""Keys that RabbitMQ 4 declares only to refuse them, and what replaces each."""

_MISSPELLING_CUTOFF = 0.9
"""Similarity of two keys, by difflib, from which one is the other misspelt."""


def validate_keys_for_release(
    additional: Collection[str], version: str, image: str
) -> Iterator[Finding]:
    """Reports keys with which the brokers would not start."""
    for key, certain, hint in _find_unknown_keys(additional, version, image):
        if certain:
            yield (
                ("configuration", "additional", key),
                f"RabbitMQ {version} has no such key, and would not start{hint or '; remove it'}",
            )
    for key in _RETIRED.keys() & set(additional):
        yield (
            ("configuration", "additional", key),
            f"RabbitMQ {version} refuses this key, and would not start; write {_RETIRED[key]}",
        )


def find_key_warnings(
    additional: Collection[str], version: str, image: str, plugins: Iterable[str]
) -> Iterator[Finding]:
    """Reports keys that may be unknown to the brokers, and those of plugins that are off."""
    for key, certain, hint in _find_unknown_keys(additional, version, image):
        if not certain:
            yield (
                ("configuration", "additional", key),
                f"warren does not know this key. If RabbitMQ {version} does not either, its brokers "
                f"will not start{hint}",
            )
    candidates = releases_since(parse_major_minor(version))
    active_plugins = candidates[0].with_dependencies(plugins)
    for key in additional:
        plugin = next(
            (owner for release in candidates if (owner := release.find_plugin_of_key(key))), None
        )
        if plugin is not None and plugin not in active_plugins:
            yield (
                ("configuration", "additional", key),
                f"has no effect, since the plugin {plugin} is off; add it to {name_key('broker.plugins')}, "
                "or remove the key",
            )


def _find_unknown_keys(
    additional: Collection[str], version: str, image: str
) -> Iterator[tuple[str, bool, str]]:
    """Yields each unknown key, whether it is certain that the brokers don't have it, and a similar key.

    warren knows the keys of one release of some series. It is certain if the key is unknown in the brokers'
    series or, in a series between two known ones, if it is a known key misspelt.
    """
    series = parse_major_minor(version)
    candidates = releases_since(series)
    newest = candidates[-1]
    later = isinstance(image, Pending) or (parse_image_release(image) or series) > newest.version
    covered = candidates[0].version[:2] == series
    for key in additional:
        if key in LDAP_QUERY_TERMS or any(release.find_key(key) for release in candidates):
            continue
        names = [
            name
            for release in candidates
            for declared in release.keys.values()
            for name in declared
        ]
        alike = [name for name in names if name.count(".") == key.count(".")]
        misspelt = bool(difflib.get_close_matches(key, alike, n=1, cutoff=_MISSPELLING_CUTOFF))
        hint = suggest_similar(key, names)
        for release in load_releases():
            if release.version > newest.version and release.find_key(key):
                hint = f"; it came with {release.series}, so upgrade or remove it"
                break
        yield key, not later and (covered or misspelt), hint
