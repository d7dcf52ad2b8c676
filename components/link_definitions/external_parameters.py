"""The parameters of the vhosts' own shovels and upstreams, and of a migration's upstreams."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from urllib.parse import quote, urlsplit

from warren.components.link_definitions.parameters import (
    Uris,
    build_shovel_end,
    define_shovel,
    define_upstream,
    local_uri,
)
from warren.components.rabbitmq.broker.names import (
    LINKS_DIRECTORY,
    external_ca_file,
    external_client_file,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.external import External
from warren.components.settings.models.link_options import LinkOptions
from warren.components.settings.models.topology.parameters import (
    ShovelEnd,
    VhostShovel,
    VhostUpstream,
)
from warren.components.shared.json_types import Definition
from warren.components.shared.names.external import MIGRATION_UPSTREAM, fenced_local_uri

_PUBLIC_CAS = "/etc/ssl/certs/ca-certificates.crt"
"""The public CAs in RabbitMQ's official images."""


@dataclass(frozen=True)
class ExternalParameters:
    """Defines the parameters for one region.

    Attributes:
        clusters: the external clusters, by name.
        passwords: the passwords for those clusters that have a user.
        broker: the settings of the region's brokers.
        has_shovel_user: whether the region has `SHOVEL_USER`.
        remote_vhost: the vhost in the external cluster, if the cluster decides it and not each link.
    """

    clusters: Mapping[str, External]
    passwords: Mapping[str, str]
    broker: Broker
    has_shovel_user: bool = True
    remote_vhost: str | None = None

    def define(self, vhost: str, name: str, item: VhostShovel | VhostUpstream) -> Definition:
        """Returns the parameter of a vhost's shovel or upstream."""
        if isinstance(item, VhostShovel):
            return self._define_shovel(vhost, name, item)
        remote = item.vhost or vhost
        uri = (
            local_uri(remote) if item.external is None else self._build_uris(item.external, remote)
        )
        return define_upstream(vhost, name, uri, item)

    def define_migration_upstream(self, vhost: str, cluster: str) -> Definition:
        """Returns the upstream through which a vhost's queues fetch from the old cluster."""
        keys = {"consumer-tag": MIGRATION_UPSTREAM, "trust-user-id": True, "prefetch-count": None}
        uri, options = self._build_uris(cluster, vhost), LinkOptions(reconnect_delay="1s")
        return define_upstream(vhost, MIGRATION_UPSTREAM, uri, options, keys)

    def _define_shovel(self, vhost: str, name: str, shovel: VhostShovel) -> Definition:
        # A closed region must not take messages that the primary's consumers wait for.
        local = (
            fenced_local_uri if shovel.has_external_source and self.has_shovel_user else local_uri
        )

        def build_end(end: ShovelEnd) -> Definition:
            if end.external is not None and end.address is not None:
                return {
                    "protocol": "amqp10",
                    "uri": self._build_amqp_1_0_uri(end.external, end.vhost),
                    "address": end.address,
                    # RabbitMQ before 4.2 declares nothing by AMQP 1.0, and refuses the key.
                    "predeclared": self.broker.is_at_least(4, 2) or None,
                }
            remote = end.vhost or vhost
            uri = local(remote) if end.external is None else self._build_uris(end.external, remote)
            return build_shovel_end(uri, end.queue, end.exchange, end.routing_key)

        source = shovel.source
        if queue := shovel.name_outbound_queue(vhost, name):
            source = ShovelEnd.model_construct(vhost=source.vhost, queue=queue)
        elif source.exchange is not None and source.routing_key is None:
            source = source.model_copy(update={"routing_key": "#"})
        return define_shovel(vhost, name, build_end(source), build_end(shovel.destination), shovel)

    def _build_uris(self, name: str, vhost: str) -> Uris:
        """Returns the AMQP 0-9-1 URI of a vhost in an external cluster, or a list if it has several."""
        cluster = self.clusters[name]
        query = [f"heartbeat={cluster.heartbeat}", "connection_timeout=10000"]
        if cluster.user is None:
            query.append("auth_mechanism=external")
        path = quote(self.remote_vhost or vhost, safe="")
        uris = [self._join_uri(name, uri, path, query) for uri in cluster.all_uris]
        return uris[0] if len(uris) == 1 else uris

    def _build_amqp_1_0_uri(self, name: str, vhost: str | None) -> str:
        """Returns the first URI alone, since RabbitMQ tries no other (`rabbit_amqp10_shovel`)."""
        cluster = self.clusters[name]
        without_user = "anon" if cluster.sasl == "anonymous" else "external"
        query = [f"sasl={without_user if cluster.user is None else 'plain'}"]
        if vhost:
            # Its URIs have no path; the host name carries the vhost (`amqp10_client:parse_uri`).
            query.append(f"hostname=vhost:{quote(vhost, safe='')}")
        if cluster.tls_versions:
            query.append(f"versions={','.join(cluster.tls_versions)}")
        return self._join_uri(name, cluster.all_uris[0], "", query)

    def _join_uri(self, name: str, address: str, path: str, query: list[str]) -> str:
        cluster, parts, login = self.clusters[name], urlsplit(address), ""
        if cluster.user is not None:
            login = f"{quote(cluster.user, safe='')}:{quote(self.passwords[name], safe='')}@"
        options = "&".join([*query, *_list_tls_options(name, cluster)])
        return f"{parts.scheme}://{login}{parts.netloc}/{path}?{options}"


def _list_tls_options(name: str, cluster: External) -> list[str]:
    if not cluster.is_encrypted:
        return []
    ca = _PUBLIC_CAS if cluster.ca is None else f"{LINKS_DIRECTORY}/{external_ca_file(name)}"
    # The last one accepts wildcard certificates, which hosted brokers have; since RabbitMQ 4.3.6.
    options = [f"cacertfile={ca}", "verify=verify_peer", "customize_hostname_check=https"]
    if cluster.server_name is not None:
        options.append(f"server_name_indication={cluster.server_name}")
    if cluster.client_certificate:
        file = f"{LINKS_DIRECTORY}/{external_client_file(name)}"
        options += [f"certfile={file}", f"keyfile={file}"]
    return options
