"""`warren:clouds:CorednsNames`: the stack's zone, served by CoreDNS in each region.

Every region's servers have the whole zone in a ConfigMap: they work while all other regions are down. Running
servers reload it when it changes.

With a standby the global name follows the primary: a sidecar of each server asks the regions
(`follower.py`). Otherwise it points to the declared primary.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from typing import Any

import pulumi
from pulumi_kubernetes import apps, core, meta, policy

from warren.components.clouds.coredns import follower, server
from warren.components.clouds.coredns import zone_file as zone
from warren.components.clouds.dns.contract import NamingArgs, RegionCluster
from warren.components.hold.held_changes import get_held_changes
from warren.components.hold.outage import get_outage
from warren.components.hold.purposes import DECLARED_METADATA, Purpose, add_purpose
from warren.components.settings.models.clouds.coredns import CorednsNaming
from warren.components.shared.inputs import as_input_list, as_input_map, resolve_mapping
from warren.components.shared.kubernetes import (
    NetworkPolicyArgs,
    Workload,
    await_annotations,
    create_network_policy,
    load_balancer_address,
)
from warren.components.shared.kubernetes.load_balancer import build_replacement_options
from warren.components.shared.kubernetes.network_rules import (
    CLIENT_NAMESPACE,
    METADATA_SERVICE,
    METRICS_NAMESPACE,
    Egress,
    allow_from,
    allow_to,
    select_ip_blocks,
    select_namespaces,
    select_ports,
)
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import CONFIG_MAP, ResourceKey, read_texts

SERVERS = Workload("coredns", "names")


class CoreDnsZone(pulumi.ComponentResource):
    """The zone, a record for each region, and the global name; implements `Naming`."""

    global_name: str
    name_servers: pulumi.Output[Sequence[str]]

    def __init__(
        self,
        name: str,
        settings: CorednsNaming,
        args: NamingArgs,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("warren:clouds:CorednsNames", name, None, opts)
        self._settings, self._args = settings, args
        services = {
            region: self._create_service(region, item) for region, item in args.clusters.items()
        }
        servers = pulumi.Output.all(
            **{region: _service_address(service) for region, service in services.items()}
        )
        for region, cluster in args.clusters.items():
            self._create_servers(region, cluster, self._render_files(region, servers))
        self.global_name = args.context.global_name
        self.name_servers = servers.apply(lambda addresses: list(addresses.values()))
        self.register_outputs({"name": self.global_name, "name_servers": self.name_servers})

    def _render_files(
        self, region: str, servers: pulumi.Output[dict[str, str]]
    ) -> Mapping[str, pulumi.Input[str]]:
        """Returns a region's zone file and, if the name follows the primary, the sidecar's files."""
        following = self._args.following
        if following is None:
            return {zone.ZONE_FILE: self._render_zone(self._args.order[0], servers)}
        zones = {name: self._render_zone(name, servers) for name in following.endpoints}
        return {
            zone.ZONE_FILE: zones[following.primary],
            **follower.render_follower_files(region, zones, following),
        }

    def _render_zone(
        self, primary: str, servers: pulumi.Output[dict[str, str]]
    ) -> pulumi.Output[str]:
        """Returns the zone file in which the global name points to `primary`."""
        args = self._args
        hosts = pulumi.Output.all(**{name: item.host for name, item in args.regions.items()})

        def render(values: list[Any]) -> str:
            regions, server_addresses = values
            return zone.Zone(
                domain=args.context.domain,
                record=self._settings.record,
                ttl=self._settings.ttl,
                regions=regions,
                servers=server_addresses,
                primary=primary,
            ).render()

        return pulumi.Output.all(hosts, servers).apply(render)

    def _name_of(self, region: str) -> str:
        """Returns what the names of a region's resources begin with."""
        return self._args.context.resource_name(f"{region}-names")

    def _find_namespace(self, region: str) -> str:
        return self._args.clusters[region].namespace or self._args.context.namespace

    def _cluster_options(self, cluster: RegionCluster) -> pulumi.ResourceOptions:
        return pulumi.ResourceOptions.merge(cluster.inside, pulumi.ResourceOptions(parent=self))

    def _build_metadata(
        self, region: str, name: str, annotations: Mapping[str, str] | None = None
    ) -> meta.v1.ObjectMetaArgs:
        return meta.v1.ObjectMetaArgs(
            name=name,
            namespace=self._find_namespace(region),
            labels=SERVERS.labels(self._args.context, region),
            annotations=as_input_map(annotations) if annotations else None,
        )

    def _allowed_sources(self, cluster: RegionCluster) -> list[pulumi.Input[str]]:
        return [*(self._settings.service.allowed_sources or cluster.allowed_sources)]

    def _create_service(self, region: str, cluster: RegionCluster) -> core.v1.Service:
        service = self._settings.service
        is_load_balancer = service.type == "LoadBalancer"
        return core.v1.Service(
            self._name_of(region),
            metadata=self._build_metadata(
                region, "coredns", await_annotations(service.type) | service.annotations
            ),
            spec=core.v1.ServiceSpecArgs(
                type=service.type,
                load_balancer_class=cluster.service.load_balancer_class
                if is_load_balancer
                else None,
                ip_family_policy=cluster.service.ip_family_policy,
                # Without it nodes rewrite clients' addresses, and no rule on addresses would match.
                external_traffic_policy="Local" if is_load_balancer else None,
                selector=SERVERS.selector(),
                ports=[
                    core.v1.ServicePortArgs(name=name, port=53, target_port=name, protocol=protocol)
                    for name, protocol in (("dns", "UDP"), ("dns-tcp", "TCP"))
                ],
                load_balancer_source_ranges=as_input_list(self._allowed_sources(cluster))
                if is_load_balancer
                else None,
            ),
            opts=self._cluster_options(cluster).merge(build_replacement_options()),
        )

    def _create_records(
        self, region: str, files: Mapping[str, pulumi.Input[str]], opts: pulumi.ResourceOptions
    ) -> core.v1.ConfigMap:
        """Creates the zone files. A failover points the deployed ones to the new primary."""
        key = ResourceKey((self.pulumi_resource_type, CONFIG_MAP), f"{self._name_of(region)}-zone")
        following = self._args.following
        if following and get_outage().is_failover:
            deployed = read_texts(get_known_state().find_inputs(key))
            if moved := follower.move_primary(deployed, following.primary):
                get_held_changes().compare_documents(
                    key, resolve_mapping(moved), resolve_mapping(files)
                )
                files = moved
                opts = add_purpose(opts, Purpose.FOLLOWS_ROLES, held=DECLARED_METADATA)
        return core.v1.ConfigMap(
            key.name,
            metadata=self._build_metadata(region, follower.ZONE_CONFIG_MAP),
            data=dict(files),
            opts=opts,
        )

    def _create_servers(
        self, region: str, cluster: RegionCluster, files: Mapping[str, pulumi.Input[str]]
    ) -> None:
        context, inside = self._args.context, self._cluster_options(cluster)
        config = zone.render_corefile(context.domain)
        core.v1.ConfigMap(
            f"{self._name_of(region)}-config",
            metadata=self._build_metadata(region, server.CONFIG_MAP),
            data={"Corefile": config},
            opts=inside,
        )
        records = self._create_records(region, files, inside)
        dependencies: list[pulumi.Resource] = [records]
        read_once = config
        following = self._args.following is not None
        if following:
            code = follower.read_follower_program()
            dependencies.append(
                core.v1.ConfigMap(
                    f"{self._name_of(region)}-follower",
                    metadata=self._build_metadata(region, follower.CODE_CONFIG_MAP),
                    data=code,
                    opts=inside,
                )
            )
            read_once += "".join(code.values())
        labels = SERVERS.labels(context, region)
        if cluster.network_policies:
            self._create_network_policy(region, cluster, inside)
        apps.v1.Deployment(
            self._name_of(region),
            metadata=self._build_metadata(region, "coredns"),
            spec=server.deployment_spec(
                self._settings,
                labels,
                SERVERS.selector(),
                hashlib.sha256(read_once.encode()).hexdigest()[:16],
                cluster.tolerations,
                cluster if following else None,
                cluster.pods,
            ),
            # A server that starts without a zone file answers nothing until its next reload.
            opts=pulumi.ResourceOptions.merge(
                inside, pulumi.ResourceOptions(depends_on=dependencies)
            ),
        )
        if self._settings.replicas > 1:
            policy.v1.PodDisruptionBudget(
                self._name_of(region),
                metadata=self._build_metadata(region, "coredns"),
                spec=policy.v1.PodDisruptionBudgetSpecArgs(
                    max_unavailable=1,
                    selector=meta.v1.LabelSelectorArgs(match_labels=SERVERS.selector()),
                ),
                opts=inside,
            )

    def _create_network_policy(
        self, region: str, cluster: RegionCluster, inside: pulumi.ResourceOptions
    ) -> None:
        """Allows DNS queries from clients, scrapes of metrics, and requests to other regions' `/primary`."""
        dns_ports = [*select_ports(zone.DNS_PORT, protocol="UDP"), *select_ports(zone.DNS_PORT)]
        create_network_policy(
            self._name_of(region),
            NetworkPolicyArgs(
                name="coredns",
                namespace=self._find_namespace(region),
                labels=SERVERS.labels(self._args.context, region),
                pods=meta.v1.LabelSelectorArgs(match_labels=SERVERS.selector()),
                ingress=[
                    allow_from(
                        [
                            *select_ip_blocks(self._allowed_sources(cluster)),
                            select_namespaces({CLIENT_NAMESPACE: "true"}),
                        ],
                        dns_ports,
                    ),
                    allow_from(
                        [select_namespaces({METRICS_NAMESPACE: "true"})],
                        select_ports(zone.METRICS_PORT),
                    ),
                ],
                egress=self._build_egress_rules(region),
            ),
            inside,
        )

    def _build_egress_rules(self, region: str) -> list[Egress]:
        """Allows requests to other regions' `/primary`. The policy of warren's tools allows the region's
        own.
        """
        pages = self._args.following.endpoints if self._args.following else {}
        others = [page for name, page in pages.items() if name != region]
        return [
            allow_to(
                select_ip_blocks(page.ranges, without=[METADATA_SERVICE]),
                select_ports(page.external.port),
            )
            for page in others
        ]


def _service_address(service: core.v1.Service) -> pulumi.Output[str]:
    """Returns the address of a region's name servers: the load balancer's, or else the cluster IP."""
    return pulumi.Output.all(load_balancer_address(service), service.spec).apply(
        lambda values: values[0] or values[1].cluster_ip
    )
