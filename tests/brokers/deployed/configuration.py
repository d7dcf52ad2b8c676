"""Gives a bare broker the files of a pod's ConfigMap, with the directories and ports of the test bed."""

import re

from tests.brokers.broker import HOST, find_free_port
from tests.brokers.links.linked import CONTEXT
from warren.components.rabbitmq.broker.configuration import render_config_files
from warren.components.rabbitmq.broker.names import HOME_DIRECTORY, BrokerNames

_KEYS_FOR_A_POD = ("cluster_formation.", "definitions.", "listeners.tcp")
_KEYS_OF_THE_BED = ("listeners.tcp.", "management.tcp.", "distribution.")
"""Tests administer a broker without TLS."""


def relocate_paths(text):
    """Moves /etc/rabbitmq to /mnt, and a directory such as /etc/rabbitmq-tls to /mnt/tls."""
    return re.sub("/etc/rabbitmq[/-]", "/mnt/", text).replace(HOME_DIRECTORY, "/mnt")


def deploy_configuration(cluster, settings, authority, host, **options):
    """Prepares the cluster's one broker, whose certificate names `host`."""
    broker = cluster.broker
    (broker.directory / "tls").mkdir(parents=True)
    (broker.directory / "tls/ca.crt").write_bytes(authority.pem)
    authority.write_certificate(broker.directory / "tls/tls", host)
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
    broker.settings = keys | own
    _listen_on_loopback(broker)


def _listen_on_loopback(broker):
    for kind, key in (("amqps", "listeners.ssl.default"), ("mqtts", "mqtt.listeners.ssl.default")):
        if key in broker.settings:
            broker.ports[kind] = find_free_port()
            broker.settings[key] = f"{HOST}:{broker.ports[kind]}"
    for plugin in ("management", "prometheus"):
        broker.ports[plugin] = find_free_port()
        broker.settings[f"{plugin}.ssl.ip"] = HOST
        broker.settings[f"{plugin}.ssl.port"] = str(broker.ports[plugin])
    broker.settings["prometheus.tcp.ip"] = HOST
    broker.settings["prometheus.tcp.port"] = str(find_free_port())
