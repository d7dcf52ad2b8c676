"""The parameters of the vhosts' own shovels and upstreams, and of a migration's upstreams.

Keys: RabbitMQ, "Configuring Dynamic Shovels" and "Federation Reference".
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from urllib.parse import quote, urlsplit

from warren.components.link_definitions.shovel_parameters import local_uri
from warren.components.rabbitmq.broker.names import (
    LINKS_DIRECTORY,
    external_ca_file,
    external_client_file,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.external import External
from warren.components.settings.models.topology.parameters import (
    UPSTREAM_KEY,
    ShovelEnd,
    VhostShovel,
    VhostUpstream,
)
from warren.components.settings.values import duration_ms, duration_seconds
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
            if queue := item.name_outbound_queue(vhost, name):
                source = ShovelEnd.model_construct(vhost=item.source.vhost, queue=queue)
                item = item.model_copy(update={"source": source})
            return _define_parameter(vhost, "shovel", name, self._build_shovel(vhost, item))
        value = self._build_upstream(vhost, item.with_link_defaults())
        return _define_parameter(vhost, UPSTREAM_KEY, name, value)

    def define_migration_upstream(self, vhost: str, cluster: str) -> Definition:
        """Returns the upstream through which a vhost's queues fetch from the old cluster."""
        value = {
            "uri": self._build_uris(cluster, vhost),
            "consumer-tag": MIGRATION_UPSTREAM,
            "trust-user-id": True,
            "reconnect-delay": 1,
        }
        return _define_parameter(vhost, UPSTREAM_KEY, MIGRATION_UPSTREAM, value)

    def _build_shovel(self, vhost: str, shovel: VhostShovel) -> Definition:
        # A closed region must not take messages that the primary's consumers wait for.
        local = (
            fenced_local_uri if shovel.has_external_source and self.has_shovel_user else local_uri
        )

        def build_end(side: str, end: ShovelEnd) -> Definition:
            if end.external is not None and end.address is not None:
                return {
                    f"{side}-protocol": "amqp10",
                    f"{side}-uri": self._build_amqp_1_0_uri(end.external, end.vhost),
                    f"{side}-address": end.address,
                    # Earlier releases of RabbitMQ declare nothing by AMQP 1.0, and refuse the key.
                    f"{side}-predeclared": self.broker.is_at_least(4, 2) or None,
                }
            remote_vhost = end.vhost or vhost
            return {
                f"{side}-protocol": "amqp091",
                f"{side}-uri": local(remote_vhost)
                if end.external is None
                else self._build_uris(end.external, remote_vhost),
                f"{side}-queue": end.queue,
                f"{side}-exchange": end.exchange,
                f"{side}-exchange-key": end.routing_key,
                f"{side}-predeclared": True,
            }

        value = build_end("src", shovel.source) | build_end("dest", shovel.destination)
        if shovel.source.exchange is not None and shovel.source.routing_key is None:
            value["src-exchange-key"] = "#"
        return value | {
            "src-prefetch-count": shovel.prefetch,
            "src-consumer-args": shovel.consumer_arguments or None,
            "dest-publish-properties": shovel.publish_properties or None,
            "dest-properties": shovel.properties or None,
            "dest-application-properties": shovel.application_properties or None,
            "dest-message-annotations": shovel.message_annotations or None,
            "dest-add-forward-headers": shovel.forward_headers,
            "dest-add-timestamp-header": shovel.timestamp_header,
            "reconnect-delay": duration_seconds(shovel.reconnect_delay),
        }

    def _build_upstream(self, vhost: str, upstream: VhostUpstream) -> Definition:
        remote_vhost = upstream.vhost or vhost
        return {
            "uri": local_uri(remote_vhost)
            if upstream.external is None
            else self._build_uris(upstream.external, remote_vhost),
            "exchange": upstream.exchange,
            "queue": upstream.queue,
            "prefetch-count": upstream.prefetch,
            "max-hops": upstream.max_hops,
            "expires": duration_ms(upstream.expires) if upstream.expires else None,
            "message-ttl": duration_ms(upstream.message_ttl) if upstream.message_ttl else None,
            "queue-type": upstream.queue_type,
            "trust-user-id": upstream.trust_user_id,
            # Otherwise a link that restarts deletes its queue there, with all messages.
            "resource-cleanup-mode": "never",
            "reconnect-delay": duration_seconds(upstream.reconnect_delay),
        }

    def _build_uris(self, name: str, vhost: str) -> str | list[str]:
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


def _define_parameter(vhost: str, component: str, name: str, value: Definition) -> Definition:
    given = {key: item for key, item in value.items() if item is not None}
    value = {"ack-mode": "on-confirm", **given}
    return {"vhost": vhost, "component": component, "name": name, "value": value}
