"""The public components by name, for what is generated from them and for other languages."""

from __future__ import annotations

from importlib import import_module
from typing import Any

from warren.components.settings.models.clouds import registry

CLASSES = (
    "CertificateAuthority", "RabbitMQCluster", "VirtualHost", "FederationLink", "ShovelLink",
    "Monitoring", "Estate", "coredns.Dns",
    *(
        f"{cloud.key}.{name}"
        for cloud in registry.list_clouds()
        if "cluster" in cloud.holding.values()
        for name in ("Cluster", "StorageClass", "Dns")
    ),
)  # fmt: skip
"""As programs write them, after `from warren.components import ...`."""

VALUES = ("Failover", "ExternalBroker")
"""The public classes that are no resources. Other languages pass a `Failover`'s arguments as an object."""


def import_component(name: str) -> Any:
    """Returns a class of `CLASSES` or `VALUES`."""
    module, _, own = f"warren.components.{name}".rpartition(".")
    return getattr(import_module(module), own)


def name_type_token(name: str) -> str:
    """Returns the type of a class of `CLASSES` in Pulumi's schema, such as `warren:aws:Cluster`."""
    module, _, own = name.rpartition(".")
    return f"warren:{module or 'index'}:{own}"
