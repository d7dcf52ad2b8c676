"""Settings of RabbitMQ clusters outside the stack, and of a migration from one of them."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterable, Iterator
from typing import Annotated, Literal
from urllib.parse import urlsplit

from pydantic import AfterValidator, Field

from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.topology.deployed_policies import (
    compute_queue_settings,
    effective_policy,
)
from warren.components.settings.models.topology.parameters import UPSTREAM_KEY, UPSTREAM_PATTERN_KEY
from warren.components.settings.models.topology.routing import bindings_from
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.models.topology.vhost import Vhost, exchange_type
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.settings.validation.model import (
    Finding,
    Model,
    chain_findings,
    find_duplicates,
)
from warren.components.settings.values import (
    CaCertificates,
    Cidr,
    DnsName,
    Label,
    ObjectName,
    Regex,
)
from warren.components.shared.argument_names import is_stack_shaped
from warren.components.shared.pending import Pending

PORTS = {"amqp": 5672, "amqps": 5671}
"""Default ports, by a URI's scheme."""

_HOST = r"([A-Za-z0-9_.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]+)?"


def _require_uri_format(pattern: str, expected: str) -> AfterValidator:
    """Checks a URI. The error does not repeat it, since it may have a password."""

    def check(value: str) -> str:
        try:
            valid = re.fullmatch(pattern, value) and urlsplit(value).port != 0
        except ValueError:
            valid = False
        if not valid:
            raise ValueError(f"write {expected}")
        return value.removesuffix("/")

    return AfterValidator(check)


AmqpUri = Annotated[
    str,
    _require_uri_format(
        f"amqps?://{_HOST}/?",
        "scheme, host and port alone, such as amqps://rabbit.example.com:5671; user and vhost have keys "
        "of their own",
    ),
]


class External(Model):
    """A RabbitMQ cluster outside the stack. The stack's brokers connect to it, never the other way round."""

    uri: AmqpUri | None = Field(
        default=None,
        description="Its address as brokers reach it: amqps://host:port, or amqp:// without TLS.",
    )
    uris: list[AmqpUri] = Field(
        default_factory=list[str],
        description="In place of `uri`: the addresses of several of its brokers. Each connection takes one "
        "at random. Shovels of AMQP 1.0 only use the first.",
    )
    user: ObjectName | None = Field(
        default=None,
        description="The user to log in as. Its password is in the stack's secret `warren:external-<name>` "
        "(pulumi config set --secret).",
    )
    client_certificate: bool = Field(
        default=False,
        description="Brokers present the certificate and private key (PEM) in the stack's secret "
        "`warren:external-<name>.pem`. Without `user`, they log in by that certificate.",
    )
    sasl: Literal["external", "anonymous"] = Field(
        default="external",
        description="SASL mechanism of AMQP 1.0 shovels that have a client certificate and no `user`.",
    )
    ca: CaCertificates | None = Field(
        default=None,
        description="CA certificates (PEM) that it is verified with; the public ones by default.",
    )
    server_name: DnsName | None = Field(
        default=None, description="Name in its certificate for AMQPS; the host of `uri` by default."
    )
    tls_versions: list[Literal["tlsv1.2", "tlsv1.3"]] = Field(
        default_factory=list[Literal["tlsv1.2", "tlsv1.3"]],
        description="TLS versions that shovels of AMQP 1.0 offer; both by default.",
    )
    heartbeat: Annotated[int, Field(ge=1, le=65535)] = Field(
        default=30, description="Heartbeat timeout of AMQP 0-9-1 connections, in seconds."
    )
    management: (
        Annotated[
            str,
            _require_uri_format(
                f"https?://{_HOST}(/[A-Za-z0-9_.~/-]*)?",
                "a URL without user and password, such as https://rabbit.example.com:15671",
            ),
        ]
        | None
    ) = Field(default=None, description="URL of its management API, for `warren migrate`.")
    addresses: list[Cidr] = Field(
        default_factory=list[str],
        description="Address ranges (CIDR) in which network policies let brokers connect to its port. By "
        "default the host of `uri` if that is an address, otherwise all.",
    )
    namespace: Label | None = Field(
        default=None,
        description="Its namespace, if it runs in a region's Kubernetes cluster: network policies then let "
        "brokers connect to the pods there too.",
    )

    def find_errors(self) -> Iterator[Finding]:
        yield from chain_findings(self._find_address_errors(), self._find_login_errors())

    def _find_address_errors(self) -> Iterator[Finding]:
        if self.uri is not None and self.uris:
            yield "uris", "takes the place of uri; remove one of them"
        elif not self.all_uris:
            yield "uri", "missing; write its address, such as amqps://rabbit.example.com:5671"
        elif len({urlsplit(uri).scheme for uri in self.all_uris}) > 1:
            yield "uris", "mixes amqp:// and amqps://; write the same scheme in all"
        elif not self.is_encrypted:
            for key in ("server_name", "client_certificate", "tls_versions"):
                if getattr(self, key):
                    yield key, "has no effect without TLS; write amqps:// in uri, or remove it"
        yield from find_duplicates("uris", self.uris)

    def _find_login_errors(self) -> Iterator[Finding]:
        if self.user is None and not self.client_certificate:
            other = "client_certificate: true" if is_stack_shaped() else "pass client_certificate"
            yield "user", f"missing; write the user to log in as, or {other}"
        elif self.user is not None and self.sasl != "external":
            yield "sasl", "has no effect with user, who logs in by password; remove one of them"

    @property
    def all_uris(self) -> list[str]:
        """Its addresses, whichever of `uri` and `uris` has them."""
        return self.uris if self.uri is None else [self.uri]

    def locate_vhost(self, name: str, vhost: str) -> str:
        """Returns what tells one of its vhosts from any other, even if two names stand for one broker."""
        uri = min(self.all_uris)
        if isinstance(vhost, Pending):
            return f"the vhost of {name}"
        if isinstance(uri, Pending):
            return f"{name}/{vhost}"
        return f"{urlsplit(uri).hostname}:{self.ports[0]}/{vhost}"

    @property
    def is_encrypted(self) -> bool:
        """Whether brokers connect by TLS."""
        return all(uri.startswith("amqps:") for uri in self.all_uris)

    @property
    def ports(self) -> list[int]:
        """The ports that brokers connect to."""
        return sorted({parts.port or PORTS[parts.scheme] for parts in map(urlsplit, self.all_uris)})

    @property
    def egress_ranges(self) -> list[str]:
        """Address ranges that brokers may connect to."""
        hosts = dict.fromkeys(urlsplit(uri).hostname or "" for uri in self.all_uris)
        try:
            return self.addresses or [str(ipaddress.ip_network(host)) for host in hosts]
        except ValueError:
            return ["0.0.0.0/0"]


MAX_FEDERATED_QUEUES = 1000
"""Federated queues of a migration; each has a connection from every region."""


class Migration(Model):
    """Prepares `warren migrate`. No message moves before `warren migrate start`."""

    from_: Label = Field(alias="from", description="The old cluster, of `warren:external`.")
    federated: Regex = Field(
        default=".*",
        description="Regular expression on the queues whose messages follow their consumers by queue "
        "federation, which replaces their routing keys. `warren migrate drain` moves those of the others, "
        "with their routing keys.",
    )

    def list_federated_queues(
        self, topology: Topology, links: Iterable[LinkBase]
    ) -> Iterator[tuple[str, str]]:
        """Yields the vhost and name of the queues to federate.

        Not those that are federated already, since a policy has one choice of upstreams.
        """
        linked = {
            (link.vhost, way.target[1])
            for link in links
            for way in link.list_routes(link.find_vhost(topology.vhosts))
            if way.on_demand
        }
        for name, vhost in topology.vhosts.items():
            bound = {binding.queue for binding in vhost.bindings}
            for queue, declared in vhost.queues.items():
                if (
                    declared.type != "stream"
                    and not declared.auto_delete
                    and matches_pattern(self.federated, queue)
                    and (name, queue) not in linked
                    and not {UPSTREAM_KEY, UPSTREAM_PATTERN_KEY}
                    & effective_policy(vhost, queue).keys()
                    and not _needs_routing_key(vhost, queue, bound)
                ):
                    yield name, queue


def _needs_routing_key(vhost: Vhost, name: str, bound: Collection[str | None]) -> bool:
    """Returns whether the queue's dead letters could be dropped if their routing key were the queue's
    name."""
    in_effect = compute_queue_settings(vhost, name)
    exchange, key = in_effect.get("dead-letter-exchange"), in_effect.get("dead-letter-routing-key")
    if exchange is None or key is not None or name not in bound:
        return False
    kind = exchange_type(vhost, str(exchange))
    keys = {binding.routing_key for binding in bindings_from(vhost, str(exchange))}
    return kind not in ("fanout", "headers") and (kind, keys) != ("topic", {"#"})
