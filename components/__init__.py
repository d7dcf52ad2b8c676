"""warren's ComponentResources and settings, with a folder for each topic.

The classes below, and those of the modules `aws`, `azure`, `gcp` and `coredns`, are for your own program:
docs/components.md teaches them. Each is imported on first use, so that commands load no SDK.
"""

from __future__ import annotations

import sys
from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from warren.components.estate import Estate
    from warren.components.external_broker import ExternalBroker
    from warren.components.failover.failover import Failover
    from warren.components.link import FederationLink, ShovelLink
    from warren.components.monitoring import Monitoring
    from warren.components.rabbitmq.certificates import CertificateAuthority
    from warren.components.rabbitmq.cluster_reference import ClusterReference
    from warren.components.rabbitmq_cluster import RabbitMQCluster
    from warren.components.settings.keywords.validation import ArgumentError
    from warren.components.virtual_host import VirtualHost

__all__ = [
    "ArgumentError",
    "CertificateAuthority",
    "ClusterReference",
    "Estate",
    "ExternalBroker",
    "Failover",
    "FederationLink",
    "Monitoring",
    "RabbitMQCluster",
    "ShovelLink",
    "VirtualHost",
]

__version__ = "0.12.0.dev0"
"""The version of warren. The package's metadata, `warren --version` and the outputs read it here."""

_MODULES = {
    "ArgumentError": "settings.keywords.validation",
    "CertificateAuthority": "rabbitmq.certificates",
    "ClusterReference": "rabbitmq.cluster_reference",
    "Estate": "estate",
    "ExternalBroker": "external_broker",
    "Failover": "failover.failover",
    "FederationLink": "link",
    "Monitoring": "monitoring",
    "RabbitMQCluster": "rabbitmq_cluster",
    "ShovelLink": "link",
    "VirtualHost": "virtual_host",
}

if "pulumi" in sys.modules:  # the program may fail before it uses a class
    from warren.components.shared import garbage_collection, sdk_internals

    if sdk_internals.is_run_by_pulumi():  # before the imports that create most objects
        garbage_collection.reduce_garbage_collection()

if not TYPE_CHECKING:  # a type checker would take any misspelt name for one of these

    def __getattr__(name: str) -> object:
        if name not in _MODULES:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module(f"warren.components.{_MODULES[name]}"), name)
