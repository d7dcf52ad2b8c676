"""rabbitmq.conf, advanced.config and the plugin list, rendered from settings.

Keys: RabbitMQ configuration guide, and `deps/rabbit/priv/schema/rabbit.schema` of the series.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from warren.components.rabbitmq.broker import client_ca
from warren.components.rabbitmq.broker.names import (
    AMQPS_PORT,
    CONFIG_DIRECTORY,
    DIST_DIRECTORY,
    LINKS_DIRECTORY,
    MANAGEMENT_PORT,
    METRICS_PORT,
    OWN_TLS_DIRECTORY,
    TLS_DIRECTORY,
    BrokerNames,
)
from warren.components.rabbitmq.broker.preload import render_preload_files
from warren.components.rabbitmq.broker.wal import wal_conf_keys
from warren.components.settings.models.broker.authentication import API_BACKENDS, LDAP_QUERY_TERMS
from warren.components.settings.models.broker.autoscaling import RECONCILIATION
from warren.components.settings.models.broker.broker import (
    QUORUM_GROUP_SIZE,
    Broker,
    choose_leader_locator,
    enabled_plugins,
    enabled_protocols,
)
from warren.components.settings.models.broker.configuration import Configuration
from warren.components.settings.models.broker.resources import memory_for_rabbitmq
from warren.components.settings.rabbitmq.plugins import MQTT, WEB_MQTT, WEB_STOMP, Protocol
from warren.components.settings.values import parse_quantity


def render_enabled_plugins(broker: Broker, own_plugins: Sequence[str] = ()) -> str:
    """Returns the file `enabled_plugins`: an Erlang list."""
    return f"[{','.join(sorted({*enabled_plugins(broker), *own_plugins}))}].\n"


MAX_MQTT_PACKET_BYTES = 2**28 - 1
"""Bytes of the largest MQTT packet (MQTT 5.0, 2.1.4)."""

_LOGIN_CA = "authentication-ca.crt"
"""The file with the CA that verifies the authentication servers."""

_OLDER_NAMES = {"max_channels_per_connection": "channel_max"}
"""Maps a key's new name to its old one, which warren sets since all releases accept it."""

FAILURE_DETECTION = {"net_ticktime": "5", "raft.adaptive_failure_detector.poll_interval": "2000"}
"""How soon brokers give up a silent one, unless `additional` has the key.

Until `net_ticktime` (seconds; RabbitMQ's is 60) ends its connections, all that asks every node waits for it:
limits of connections and channels, declarations, the management API. Raft elects other leaders after one to
two poll intervals (milliseconds; RabbitMQ's is 5000). Not before 4.3, where the metadata may be in Mnesia,
which takes a short pause for a partition."""


def render_rabbitmq_conf(
    broker: Broker,
    names: BrokerNames,
    cluster_name: str,
    *,
    fenced: bool = False,
    classic_queues: bool = True,
) -> str:
    """Returns the file rabbitmq.conf.

    Args:
        fenced: whether a broker refuses connections when it starts, until its agent has applied the
            region's role to the users' limits.
        classic_queues: whether the region's topology may have any.

    Raises:
        ValueError: `additional` names a key that warren sets.
    """
    keys = _build_conf_keys(
        broker, names, cluster_name, choose_leader_locator(broker, classic_queues=classic_queues)
    )
    if fenced:
        # `max_connections` since 4.3.1, where this is another name of it (rabbit.schema).
        keys["connection_max"] = "0"
        keys |= {
            protocol.connection_limit_key: "0"
            for protocol in enabled_protocols(broker)
            if protocol.connection_limit_key
        }
    queries = _select_advanced_queries(broker)
    for key, value in broker.configuration.additional.items():
        if key in queries:
            continue
        if key in keys:
            raise ValueError(
                f"broker.configuration.additional: warren sets '{key}' (to {keys[key]}); remove the key"
            )
        keys.pop(_OLDER_NAMES.get(key, ""), None)
        keys[key] = _format_value(value)
    return "".join(f"{key} = {value}\n" for key, value in keys.items())


def _build_conf_keys(
    broker: Broker, names: BrokerNames, cluster_name: str, locator: str
) -> dict[str, str]:
    settings = broker.configuration
    keys: dict[str, str] = {
        "cluster_name": cluster_name,
        "cluster_formation.peer_discovery_backend": "k8s",
        # With fewer members than this, RabbitMQ imports no queue and no binding, and says so only in its log.
        # Brokers do not restart when five become three.
        "cluster_formation.target_cluster_size_hint": str(min(broker.replicas, QUORUM_GROUP_SIZE)),
        "queue_leader_locator": locator,
        # MQTT gives the node's default to the exclusive queue of a clean session, which can't be a quorum
        # queue (`rabbit_mqtt_processor:queue_type/3`). Each declared vhost has a default of its own.
        "default_queue_type": "classic" if MQTT in enabled_protocols(broker) else "quorum",
        "definitions.import_backend": "local_filesystem",
        "definitions.local.path": "/etc/rabbitmq/boot/definitions.json",
        # Skip an unchanged file, so that a restarting node does not overwrite later changes of the topology
        # Job.
        "definitions.skip_if_unchanged": "true",
    }
    if not broker.is_at_least(4, 1):
        # Since 4.1 the pod with ordinal 0 is the seed and none of these is needed (release notes 4.1.0).
        keys |= {
            "cluster_formation.k8s.host": f"kubernetes.default.svc.{names.cluster_domain}",
            "cluster_formation.k8s.address_type": "hostname",
            "cluster_formation.k8s.service_name": names.nodes_service,
            "cluster_formation.k8s.hostname_suffix": f".{names.nodes_domain}",
        }
    if not broker.is_at_least(4, 3):
        keys["cluster_partition_handling"] = settings.partition_handling
    keys |= {
        "total_memory_available_override_value": str(memory_for_rabbitmq(broker.resources.memory)),
        "vm_memory_high_watermark.relative": str(settings.vm_memory_high_watermark),
        **wal_conf_keys(broker),
        "disk_free_limit.absolute": str(int(parse_quantity(settings.disk_free_limit))),
        "heartbeat": str(settings.heartbeat),
        "channel_max": str(settings.channel_max),
        "collect_statistics_interval": str(settings.collect_statistics_interval),
        "consumer_timeout": str(settings.consumer_timeout),
        "max_message_size": str(settings.max_message_size),
        "log.console": "true",
        "log.console.level": settings.log_level,
        "log.file": "false",
    }
    if broker.is_at_least(4, 3):
        keys |= {
            key: value for key, value in FAILURE_DETECTION.items() if key not in settings.additional
        }
    if settings.log_format == "json":
        keys["log.console.formatter"] = "json"
    if broker.autoscaling is not None:
        keys |= _build_reconciliation_keys()
    keys |= _build_listener_keys()
    for protocol in enabled_protocols(broker):
        keys |= _build_protocol_keys(protocol, settings)
    if broker.authentication is not None:
        keys |= broker.authentication.build_conf_keys(f"{CONFIG_DIRECTORY}/{_LOGIN_CA}")
        keys |= broker.authentication.build_ldap_tls_keys(settings.additional)
        if not broker.is_at_least(4, 3):
            keys |= broker.authentication.build_ldap_verification_keys(settings.additional)
    return keys


def _build_reconciliation_keys() -> dict[str, str]:
    """Returns the keys that add members of quorum queues on new brokers, up to the usual number.

    More members would make a busy cluster slower: "the more replicas a quorum queue has, the lower its
    throughput". No member is removed. RabbitMQ, "Quorum Queues", on Continuous Membership Reconciliation.
    """
    return {
        f"{RECONCILIATION}.enabled": "true",
        f"{RECONCILIATION}.target_group_size": str(QUORUM_GROUP_SIZE),
        f"{RECONCILIATION}.auto_remove": "false",
    }


_TLS_FILES = {
    "cacertfile": f"{TLS_DIRECTORY}/ca.crt",
    "certfile": f"{TLS_DIRECTORY}/tls.crt",
    "keyfile": f"{TLS_DIRECTORY}/tls.key",
}


def _build_protocol_keys(protocol: Protocol, settings: Configuration) -> dict[str, str]:
    """Returns the listener keys of a plugin's protocol. All but websockets use `ssl_options`."""
    if protocol in (WEB_MQTT, WEB_STOMP):
        plain, tls = protocol.listeners
        return {
            f"{plain}.listener": "none",
            f"{tls}.port": str(protocol.port),
            f"{tls}.versions.1": "tlsv1.3",
            f"{tls}.versions.2": "tlsv1.2",
            **{f"{tls}.{key}": path for key, path in _TLS_FILES.items()},
        }
    (listeners,) = protocol.listeners
    keys = {f"{listeners}.tcp": "none", f"{listeners}.ssl.default": str(protocol.port)}
    if protocol is MQTT:
        if "mqtt.allow_anonymous" not in settings.additional:
            keys["mqtt.allow_anonymous"] = "false"
        if "mqtt.durable_queue_type" not in settings.additional:
            keys["mqtt.durable_queue_type"] = "quorum"
        # The plugin does not start with a higher limit than RabbitMQ's own (`rabbit_mqtt.erl`).
        if "mqtt.max_packet_size_authenticated" not in settings.additional:
            keys["mqtt.max_packet_size_authenticated"] = str(
                min(settings.max_message_size, MAX_MQTT_PACKET_BYTES)
            )
    return keys


def _build_listener_keys() -> dict[str, str]:
    """Returns the keys of the listeners, which accept only TLS, even inside the pod."""
    keys = {
        "listeners.tcp": "none",
        "listeners.ssl.default": str(AMQPS_PORT),
        # Clients log in with a password; links' users have none, and need their certificate.
        "ssl_options.verify": "verify_peer",
        "ssl_options.fail_if_no_peer_cert": "false",
        "ssl_options.depth": "2",
        "ssl_options.versions.1": "tlsv1.3",
        "ssl_options.versions.2": "tlsv1.2",
        "ssl_cert_login_from": "common_name",
        "auth_mechanisms.1": "PLAIN",
        # `warren_broker_external.erl` offers it only to a peer with a certificate.
        "auth_mechanisms.2": "EXTERNAL",
        "auth_mechanisms.3": "AMQPLAIN",
        "management.ssl.port": str(MANAGEMENT_PORT),
        "management.ssl.versions.1": "tlsv1.3",
        "management.ssl.versions.2": "tlsv1.2",
        "prometheus.ssl.port": str(METRICS_PORT),
        "prometheus.ssl.versions.1": "tlsv1.3",
        "prometheus.ssl.versions.2": "tlsv1.2",
    }
    for prefix in ("ssl_options", "management.ssl", "prometheus.ssl"):
        keys |= {f"{prefix}.{key}": path for key, path in _TLS_FILES.items()}
    return keys


def render_advanced_config(broker: Broker, hosts: Sequence[str]) -> str:
    """Returns the file advanced.config, with what rabbitmq.conf has no keys for; empty if there is none."""
    entries = _render_listeners(broker, hosts) if hosts or broker.client_ca else []
    if queries := _select_advanced_queries(broker):
        terms = ",".join(f"{{{LDAP_QUERY_TERMS[key]},{query}}}" for key, query in queries.items())
        entries.append(f"{{rabbitmq_auth_backend_ldap,[{terms}]}}")
    return f"[{',\n '.join(entries)}].\n" if entries else ""


def _select_advanced_queries(broker: Broker) -> dict[str, str]:
    """Returns LDAP's queries as Erlang terms, unless each release of the series has keys for them."""
    return {
        key: str(query).strip().removesuffix(".")
        for key, query in broker.configuration.additional.items()
        if key in LDAP_QUERY_TERMS and not broker.is_at_least(4, 3)
    }


def _render_listeners(broker: Broker, hosts: Sequence[str]) -> list[str]:
    """Returns the entries for `broker.client_ca`, and for `broker.certificate` under `hosts` (SNI).

    rabbitmq.conf has no key for Erlang's `sni_hosts`. RabbitMQ replaces a listener's options with those of
    this file (`cuttlefish_advanced:overlay/2`), so it repeats the others. A host overrides certificate and
    key only: client certificates are verified alike under every name.
    """
    certificate_options = (
        f'{{certfile,"{OWN_TLS_DIRECTORY}/tls.crt"}},{{keyfile,"{OWN_TLS_DIRECTORY}/tls.key"}}'
    )
    by_name = ",".join(f'{{"{host}",[{certificate_options}]}}' for host in hosts)
    common = _build_listener_keys() | (client_ca.SSL_OPTIONS if broker.client_ca else {})
    listeners = [("rabbit", "ssl_options", _render_tls_options(common, "ssl_options"))]
    for protocol in enabled_protocols(broker):
        if protocol in (WEB_MQTT, WEB_STOMP):
            keys = _build_protocol_keys(protocol, broker.configuration)
            listeners.append(
                (protocol.plugin, "ssl_config", _render_tls_options(keys, protocol.listeners[1]))
            )
    return [
        f"{{{application},[{{{key},[{options},{{sni_hosts,[{by_name}]}}]}}]}}"
        for application, key, options in listeners
    ]


def _render_tls_options(keys: Mapping[str, str], prefix: str) -> str:
    """Returns the keys of rabbitmq.conf under a prefix, as the items of an Erlang list."""
    terms: list[str] = []
    versions: list[str] = []
    for key, value in keys.items():
        option = key.removeprefix(f"{prefix}.")
        if option.startswith("versions."):
            versions.append(f"'{value}'")
        elif option != key:
            terms.append(
                f'{{{option},"{value}"}}' if option in _TLS_FILES else f"{{{option},{value}}}"
            )
    return ",".join([*terms, f"{{versions,[{','.join(versions)}]}}"])


def render_inter_node_tls() -> str:
    """Returns the options of inter-node TLS, in which both sides verify their peer (RabbitMQ, "Securing
    Cluster Communication").

    Each collection of a connection's two processes is a major one. Their heaps are small, but all messages
    between two brokers pass them, and after a burst they would keep hundreds of MiB of dead ones.
    """
    options = (
        f'{{cacertfile,"{DIST_DIRECTORY}/ca.crt"}},'
        f'{{certfile,"{DIST_DIRECTORY}/tls.crt"}},'
        f'{{keyfile,"{DIST_DIRECTORY}/tls.key"}},'
        "{secure_renegotiate,true},{verify,verify_peer},"
        "{sender_spawn_opts,[{fullsweep_after,0}]},{receiver_spawn_opts,[{fullsweep_after,0}]}"
    )
    return f"[{{server,[{options},{{fail_if_no_peer_cert,true}}]}},{{client,[{options}]}}].\n"


def link_file_path(link: str, kind: str) -> str:
    """Returns the path of a link's certificate or key in the pod."""
    return f"{LINKS_DIRECTORY}/{link}.{kind}"


def render_config_files(
    broker: Broker,
    names: BrokerNames,
    cluster_name: str,
    *,
    fenced: bool = False,
    hosts: Sequence[str] = (),
    classic_queues: bool = True,
    own_plugins: Sequence[str] = (),
) -> Mapping[str, str]:
    """Returns all files of the broker's ConfigMap; `hosts` are the names of `broker.certificate`."""
    ca = None if broker.authentication is None else broker.authentication.ca
    advanced = render_advanced_config(broker, hosts)
    return {
        **({} if ca is None else {_LOGIN_CA: ca}),
        **({"advanced.config": advanced} if advanced else {}),
        "enabled_plugins": render_enabled_plugins(broker, own_plugins),
        "rabbitmq.conf": render_rabbitmq_conf(
            broker, names, cluster_name, fenced=fenced, classic_queues=classic_queues
        ),
        "inter_node_tls.config": render_inter_node_tls(),
        **render_preload_files(
            trusts_client_ca=broker.client_ca is not None,
            guards_vhosts=_needs_vhost_guard(broker),
            awaits_links=broker.is_at_least(4, 3),
            shares_retained=_shares_retained(broker),
        ),
    }


def _shares_retained(broker: Broker) -> bool:
    """Returns whether the brokers have MQTT, and the stack names no other store for its retained messages."""
    has_other = "mqtt.retained_message_store" in broker.configuration.additional
    return MQTT in enabled_protocols(broker) and not has_other


def _needs_vhost_guard(broker: Broker) -> bool:
    """Returns whether logins from outside have to be kept out of warren's vhost.

    No region with an earlier series has that vhost.
    """
    has_api_backends = any(key.startswith(API_BACKENDS) for key in broker.configuration.additional)
    return broker.is_at_least(4, 3) and (broker.authentication is not None or has_api_backends)


def render_secret_conf(secrets: Mapping[str, str]) -> str:
    """Returns a second file in the format of rabbitmq.conf, for the keys that hold a secret.

    Raises:
        ValueError: a value is not a single line.
    """
    for key, value in secrets.items():
        if not value.isprintable() or "'" in value:
            raise ValueError(f"the secret of {key} has a line break, a control character or a '")
    # In quotes, since `#` would begin a comment.
    return "".join(f"{key} = '{value}'\n" for key, value in secrets.items())


def _format_value(value: str | int | float | bool) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)
