"""What a region has besides its brokers: its definitions, backups, monitoring and service mesh."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.backup import Backup
from warren.components.clouds import Cloud
from warren.components.hold.documents import hold_region_document
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.link_definitions import (
    Upstream,
    build_link_definitions,
    list_upstream_regions,
)
from warren.components.link_definitions.external import add_external_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.prometheus.build import build_monitoring
from warren.components.prometheus.contract import build_monitoring_args
from warren.components.rabbitmq.broker import Broker
from warren.components.rabbitmq.mesh import IstioMesh, IstioMeshArgs
from warren.components.regions.peer import Peer
from warren.components.regions.shared_parts import SharedParts
from warren.components.roles.fence import build_declared_fence
from warren.components.roles.revision import build_region_revision
from warren.components.settings.models.topology.topology import (
    topology_in_region,
)
from warren.components.shared.kubernetes import Workload
from warren.components.shared.stack_outputs import (
    OUTPUTS_COMPONENT,
    OUTPUTS_KEY,
    OUTPUTS_SECRET,
    parse_client_outputs,
    serialize_outputs,
)
from warren.components.state.deployed import read_deployed_revisions
from warren.components.topology import (
    Topology,
    TopologyArgs,
    build_definitions,
)
from warren.components.topology.owner_revision import must_await_owners
from warren.components.topology.revision import add_serial


@dataclass(frozen=True)
class RegionServices:
    """The services that further resources can depend on.

    Attributes:
        topology: the applied definitions.
    """

    topology: Topology


def create_services(
    region: str,
    stack: SharedParts,
    peers: Mapping[str, Peer],
    cloud: Cloud,
    broker: Broker,
    opts: pulumi.ResourceOptions,
) -> RegionServices:
    """Creates a region's services. `peers` has all regions, this one too."""
    context = stack.context
    settings = stack.settings.narrow_to_region(region)
    own = settings.regions[region].broker
    name = context.resource_name(region)
    client = stack.build_client_outputs(peers)
    # A failover leaves out the Secret of a new user, but computes it too.
    applications = {**settings.topology.vhosts_by_application_user(), **client.vhosts}
    client = serialize_outputs(replace(client, vhosts=applications))
    topology = Topology(
        name,
        TopologyArgs(
            context=context,
            region=region,
            settings=own,
            broker=broker,
            document=_render_definitions(region, stack, peers),
            passwords=_select_users(stack.users.passwords_in(region), region, stack),
            certificate_authority=stack.authority.certificate,
            vhosts=tuple(settings.topology.vhosts),
            applications=applications,
            client=pulumi.Output.from_input(client).apply(parse_client_outputs),
            hashed=tuple(_select_users(stack.users.hashes, region, stack)),
            held_client=stack.held_client,
        ),
        opts,
    )
    # A `RabbitMQCluster` gets its backups later, by `create_backups`.
    if stack.has_topology and (backup := stack.build_backup_args(region)) is not None:
        Backup(name, backup, opts.merge(pulumi.ResourceOptions(depends_on=[topology])))
    if settings.monitoring.kind != "none":
        links = stack.watched_links
        authority = stack.authority
        monitoring = build_monitoring_args(
            region, context, stack.settings, links, cloud, authority, stack.receivers
        )
        build_monitoring(name, monitoring, opts)
    if settings.mesh.istio is not None:
        hosts = tuple(own.certificate.names) if own.certificate else ()
        IstioMesh(name, IstioMeshArgs(context, broker.names, settings.mesh.istio, hosts), opts)
    if stack.outputs_copy is not None:
        core.v1.Secret(
            f"{name}-estate",
            metadata=meta.v1.ObjectMetaArgs(
                name=OUTPUTS_SECRET,
                namespace=context.namespace,
                labels=Workload("rabbitmq", OUTPUTS_COMPONENT).labels(context, region),
            ),
            string_data={OUTPUTS_KEY: stack.outputs_copy},
            opts=add_purpose(opts, Purpose.NEEDED),
        )
    return RegionServices(topology)


def _select_users[Value](
    by_user: Mapping[str, Value], region: str, stack: SharedParts
) -> dict[str, Value]:
    """Returns the entries of the users that a region has: a bare witness has none of an application."""
    is_witness = region == stack.settings.bare_witness
    return {
        user: value
        for user, value in by_user.items()
        if not is_witness or stack.users.roles[user].is_operator
    }


def _render_definitions(
    name: str, stack: SharedParts, peers: Mapping[str, Peer]
) -> pulumi.Output[str]:
    """Returns the region's definitions document (JSON, secret)."""
    context = stack.context
    settings = stack.settings.narrow_to_region(name)
    sources = {
        region: peers[region] for region in list_upstream_regions(name, stack.settings.links)
    }
    known = stack.users.passwords_in(name)
    users = sorted(known)
    hashed = sorted(stack.users.hashes)
    deployed = read_deployed_revisions(
        {context.cluster_name(region) for region in stack.settings.regions}
    )
    awaits_owners = must_await_owners(name, context, stack.settings.dr)
    fence = build_declared_fence(name, settings, awaits_owners=awaits_owners)

    def render(values: list[Any]) -> str:
        addresses, passwords, hashes, external = values
        upstreams = {
            source: Upstream(tuple(hosts), port, peer.endpoint.server_name)
            for (source, peer), (hosts, port) in zip(sources.items(), addresses, strict=True)
        }
        link_context = build_link_context(context, settings, upstreams)
        passwords = dict(zip(users, passwords, strict=True))
        hashes = dict(zip(hashed, hashes, strict=True))
        links = build_link_definitions(name, settings.links, link_context)
        document: dict[str, Any] = build_definitions(
            topology_in_region(settings.topology, name),
            _select_users(stack.users.roles, name, stack),
            passwords,
            add_external_definitions(links, name, settings, external),
            fence,
            hashes,
            settings.brokers,
        )
        if stack.has_topology and (
            revision := build_region_revision(name, context, settings, passwords, hashes)
        ):
            document["revision"] = add_serial(revision, deployed)
        return json.dumps(document, sort_keys=True)

    hosts = pulumi.Output.all(*([peer.hosts, peer.port] for peer in sources.values()))
    passwords = pulumi.Output.all(*(known[user] for user in users))
    hashes = pulumi.Output.all(*(stack.users.hashes[user] for user in hashed))
    external = pulumi.Output.from_input(dict(stack.external_passwords))
    wanted = pulumi.Output.secret(
        pulumi.Output.all(hosts, passwords, hashes, external).apply(render)
    )
    roles = fence.describe_roles() if fence else None
    return hold_region_document(context.resource_name(name), wanted, roles)
