"""The clusters that imported shovels and upstreams connect to."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from warren.components.settings.models.broker.broker import DEFAULT_CLUSTER_DOMAIN
from warren.components.shared.json_types import JsonObject

_LOOPBACK = ("localhost", "127.0.0.1", "::1")


@dataclass
class OwnAddresses:
    """The addresses at which the imported cluster reaches itself.

    Attributes:
        services: name and namespace of its Kubernetes Services; "" for an unknown namespace.
        ports: the ports of its AMQP listeners.
        domain: the DNS domain of its Kubernetes cluster.
    """

    services: set[tuple[str, str]] = field(default_factory=set[tuple[str, str]])
    ports: set[str] = field(default_factory=lambda: {"5671", "5672"})
    domain: str = DEFAULT_CLUSTER_DOMAIN

    def has_host(self, host: str) -> bool:
        """Returns whether a host name leads to a broker of the imported cluster."""
        return is_loopback(host) or any(
            host == name
            or re.fullmatch(
                rf"({re.escape(name.rpartition('-')[0])}(-server)?-\d+\.)?"
                rf"{re.escape(name)}\.{re.escape(namespace)}"
                rf"(\.svc(\.{re.escape(self.domain)}\.?)?)?",
                host,
            )
            for name, namespace in self.services
        )


def is_loopback(host: str) -> bool:
    return host in _LOOPBACK


@dataclass
class ExternalClusters:
    """The external clusters, and what tells them from the imported one.

    Attributes:
        settings: the settings under `warren:external`, by cluster name.
        passwords: the password for each cluster that has a user, by its name.
    """

    settings: dict[str, JsonObject] = field(default_factory=dict[str, JsonObject])
    passwords: dict[str, str] = field(default_factory=dict[str, str])
    own: OwnAddresses = field(default_factory=OwnAddresses)
    _identities: dict[str, object] = field(default_factory=dict[str, object])

    def add(self, name: str, cluster: JsonObject, password: str | None, files: object = ()) -> str:
        """Adds a cluster unless it is there; returns its name, which has a number if `name` is taken.

        Another password, certificate or CA makes another cluster, since each cluster has one of each.

        Args:
            files: the paths of the certificates and keys that the old brokers used for it.
        """
        unique_name, number, identity = name, 1, (cluster, password, files)
        while self._identities.setdefault(unique_name, identity) != identity:
            number += 1
            unique_name = f"{name}-{number}"
        self.settings[unique_name] = cluster
        if password is not None:
            self.passwords[unique_name] = password
        return unique_name

    def remove(self, name: str) -> None:
        del self.settings[name], self._identities[name]
        self.passwords.pop(name, None)
