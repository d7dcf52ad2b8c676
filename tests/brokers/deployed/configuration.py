"""Gives a bare broker the files of a pod's ConfigMap, with the directories and ports of the test bed."""

import re

from tests.brokers.broker import HOST, LISTENERS, find_free_port
from tests.brokers.links.linked import CONTEXT
from warren.components.rabbitmq.broker.configuration import render_config_files
from warren.components.rabbitmq.broker.names import HOME_DIRECTORY, BrokerNames
from warren.components.shared.client_settings import ClientOutputs, Endpoint, build_client_document

_KEYS_FOR_A_POD = ("cluster_formation.", "definitions.")
_KEYS_OF_THE_BED = ("management.tcp.", "distribution.")
"""Tests administer a broker without TLS."""
_TLS_LISTENERS = {
    f"{kind}s": key.replace("tcp.1", "ssl.default") for kind, key in LISTENERS.items()
}


def relocate_paths(text):
    """Moves /etc/rabbitmq to /mnt, and a directory such as /etc/rabbitmq-tls to /mnt/tls."""
    return re.sub("/etc/rabbitmq[/-]", "/mnt/", text).replace(HOME_DIRECTORY, "/mnt")


def deploy_configuration(cluster, settings, authority, host, **options):
    """Prepares the cluster's one broker, whose certificate names `host`."""
    broker = cluster.broker
    _write_certificate(cluster, authority, host)
    names = BrokerNames(CONTEXT.namespace)
    files = render_config_files(settings, names, CONTEXT.cluster_name(cluster.name), **options)
    for name, text in files.items():
        (broker.directory / name).write_text(relocate_paths(text))
    plugins = re.findall(r"\w+", files["enabled_plugins"])
    broker.plugins = [name for name in plugins if name != "rabbitmq_peer_discovery_k8s"]
    broker.environment = {
        "ERL_AFLAGS": "-s file eval /mnt/preload.eval",
        "RABBITMQ_ADVANCED_CONFIG_FILE": "/mnt/advanced.config",
    }
    lines = relocate_paths(files["rabbitmq.conf"]).splitlines()
    keys = dict(line.split(" = ", 1) for line in lines if not line.startswith(_KEYS_FOR_A_POD))
    own = {key: value for key, value in broker.settings.items() if key.startswith(_KEYS_OF_THE_BED)}
    for key in LISTENERS.values():
        if keys.pop(key.removesuffix(".1"), None):
            own[key] = broker.settings[key]
    broker.settings = keys | own
    _listen_on_loopback(broker)


def add_stock_tls(cluster, authority, host):
    """Gives a stock broker listeners with TLS."""
    _write_certificate(cluster, authority, host)
    for option, file in (("cacertfile", "ca.crt"), ("certfile", "tls.crt"), ("keyfile", "tls.key")):
        cluster.broker.settings[f"ssl_options.{option}"] = f"/mnt/tls/{file}"
    for kind in _TLS_LISTENERS:
        _add_tls_listener(cluster.broker, kind)


def find_ca_file(cluster):
    return cluster.broker.directory / "tls/ca.crt"


def build_uri(cluster, protocol, user, vhost):
    """Returns the URI that `warren client` would print. A password is its user's name."""
    ports = {kind: port for kind, port in cluster.broker.ports.items() if kind in _TLS_LISTENERS}
    amqps = ports.pop("amqps")
    endpoint = Endpoint("localhost", amqps, "localhost", 60, ports)
    document = build_client_document(ClientOutputs(endpoint, {}, {user: [vhost]}), user, user, "")
    return document["uri"] if protocol == "amqps" else document["protocols"][protocol]["uri"]


def _write_certificate(cluster, authority, host):
    ca_file = find_ca_file(cluster)
    ca_file.parent.mkdir(parents=True)
    ca_file.write_bytes(authority.pem)
    authority.write_certificate(ca_file.with_name("tls"), host)


def _add_tls_listener(broker, kind):
    broker.ports[kind] = find_free_port()
    broker.settings[_TLS_LISTENERS[kind]] = f"{HOST}:{broker.ports[kind]}"


def _listen_on_loopback(broker):
    for kind, key in _TLS_LISTENERS.items():
        if key in broker.settings:
            _add_tls_listener(broker, kind)
    for plugin in ("management", "prometheus"):
        broker.ports[plugin] = find_free_port()
        broker.settings[f"{plugin}.ssl.ip"] = HOST
        broker.settings[f"{plugin}.ssl.port"] = str(broker.ports[plugin])
    broker.settings["prometheus.tcp.ip"] = HOST
    broker.settings["prometheus.tcp.port"] = str(find_free_port())
