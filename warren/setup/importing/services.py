"""Converts the Service of a chart or of the cluster operator to `broker.service`."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.known_keys import KnownKeys, mark_as_carried, note_unconverted_keys
from warren.setup.importing.notes import Notes
from warren.setup.importing.scraping import drop_unserved_targets
from warren.setup.importing.source import ImportSource

PORT_KEYS: KnownKeys = {
    **mark_as_carried("name", "port", "targetPort", "containerPort"),
    "protocol": "all ports of the brokers are TCP",
    "appProtocol": "warren sets the protocols of its ports",
    "nodePort": "the old Service has this port; for AMQPS, write broker.service.node_port",
    **dict.fromkeys(("hostIP", "hostPort"), "Pod Security `restricted` refuses ports of the node"),
}

_SETTINGS = {
    "type": "type",
    "loadBalancerSourceRanges": "allowed_sources",
    "loadBalancerClass": "load_balancer_class",
    "ipFamilyPolicy": "ip_family_policy",
}

_KEYS: KnownKeys = {
    **mark_as_carried("annotations", *_SETTINGS),
    "externalTrafficPolicy": "write broker.service.external_traffic_policy",
    **dict.fromkeys(
        ("loadBalancerIP", "clusterIP", "clusterIPs", "externalIPs", "healthCheckNodePort"),
        "the old Service has this address; each region gets one of its own",
    ),
    "externalName": "for an address of your own, write regions.<name>.advertise",
    "ipFamilies": "the cluster's own family comes first; for both, write broker.service.ip_family_policy",
    **dict.fromkeys(
        ("labels", "selector", "publishNotReadyAddresses"),
        "warren labels its Services, which lead to the brokers that are ready",
    ),
    **dict.fromkeys(
        (
            "allocateLoadBalancerNodePorts",
            "internalTrafficPolicy",
            "trafficDistribution",
            "sessionAffinity",
            "sessionAffinityConfig",
        ),
        "warren's Services keep Kubernetes' default",
    ),
}


def convert_service(
    spec: Any, broker: JsonObject, notes: Notes, more: KnownKeys, path: str = "service."
) -> None:
    """Adds a Service's keys and annotations to `broker.service`.

    Args:
        more: the keys that the caller converts or explains.
        path: the prefix of the keys in the report.
    """
    if not isinstance(spec, dict):
        return
    settings = {setting: spec[key] for key, setting in _SETTINGS.items() if spec.get(key)}
    if annotations := drop_unserved_targets(spec.get("annotations"), "service.annotations", notes):
        earlier = broker.get("service", {}).get("annotations")
        settings["annotations"] = earlier | annotations if earlier else annotations
    if settings:
        broker["service"] = {**broker.get("service", {}), **settings}
    if name := spec.get("loadBalancerClass"):
        notes.add_change(
            ("broker", "service", "load_balancer_class"),
            f"{name} is the old cluster's class; a region without that class gets no load balancer",
        )
    if spec.get("ipFamilyPolicy") == "RequireDualStack":
        notes.add_change(
            ("broker", "service", "ip_family_policy"),
            "a region's cluster refuses the Service unless it has both IPv4 and IPv6",
        )
    note_unconverted_keys(spec, {**_KEYS, **more}, path, notes)


def convert_extra_ports(
    ports: Iterable[JsonObject],
    container_ports: Iterable[JsonObject],
    path: str,
    source: ImportSource,
    notes: Notes,
) -> None:
    """Adds a Service's further ports to `source`; `path` is that of the container's ports."""
    numbers = {item.get("name"): item.get("containerPort") for item in container_ports}
    for port in ports:
        target = port.get("targetPort") or port.get("containerPort") or port["port"]
        source.extra_ports[str(port.get("name") or f"port-{port['port']}")] = {
            "port": port["port"],
            "target_port": numbers.get(target, target),
        }
    targets = [item["target_port"] for item in source.extra_ports.values()]
    for name, number in numbers.items():
        if number not in targets:
            notes.add_omission(f"{path} '{name}'", "no port of the Service leads to it")
