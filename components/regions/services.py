"""A region's services that need the addresses of all regions: topology, links, backups, monitoring, mesh."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, TypeVar

import pulumi

from warren.components.backup import Backup, BackupArgs
from warren.components.links import LinkContext, Upstream, build_link_definitions
from warren.components.links.external import add_external_definitions
from warren.components.prometheus.build import build_monitoring
from warren.components.prometheus.contract import MonitoringArgs
from warren.components.rabbitmq.broker import Broker
from warren.components.rabbitmq.mesh import IstioMesh, IstioMeshArgs
from warren.components.settings import Settings
from warren.components.settings.models.dr import group_queue_patterns, list_exclusions
from warren.components.settings.models.fence import build_fence, fenced_regions, fenced_users
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.links.federation import UNFETCHED_POLICY
from warren.components.settings.models.topology.topology import topology_in_region
from warren.components.settings.rules.disk_budget import default_backlog_bytes, default_stream_bytes
from warren.components.shared.client_settings import ClientOutputs
from warren.components.shared.context import Context
from warren.components.shared.stack_outputs import parse_client_outputs, serialize_outputs
from warren.components.topology import (
    DeclaredFence,
    Topology,
    TopologyArgs,
    Users,
    build_definitions,
)
from warren.components.topology.definitions import Item
from warren.components.topology.revision import build_revision
from warren.components.topology.users import add_builtin_users

_Value = TypeVar("_Value")


@dataclass(frozen=True)
class RegionServicesArgs:
    """Arguments of the services.

    Attributes:
        dialled: the brokers of the regions that this one's links connect to.
        certificate_authority: the stack's CA certificate (PEM).
        client: connection settings for clients (`CrossRegion.client_outputs`).
        monitoring: the region's monitoring, or None.
        external_passwords: the passwords for the clusters of `settings.external`, by cluster.
        backup: the region's backups, or None.
    """

    settings: Settings
    dialled: Mapping[str, Broker]
    users: Users
    certificate_authority: pulumi.Output[str]
    client: ClientOutputs[pulumi.Input[str]]
    monitoring: MonitoringArgs | None = None
    external_passwords: Mapping[str, pulumi.Output[str]] = field(
        default_factory=dict[str, pulumi.Output[str]]
    )
    backup: BackupArgs | None = None


class RegionServices:
    """A region's services. This is not a resource; its resources are children of the region.

    Args:
        args: arguments from the rest of the stack.
        inside: options of the region's resources.

    Attributes:
        topology: the applied definitions.
    """

    topology: Topology

    def __init__(
        self,
        name: str,
        context: Context,
        broker: Broker,
        args: RegionServicesArgs,
        inside: pulumi.ResourceOptions,
    ) -> None:
        settings = args.settings
        own_certificate = settings.regions[name].broker.certificate
        resource = context.resource_name(name)
        self.topology = Topology(
            resource,
            TopologyArgs(
                context=context,
                region=name,
                settings=settings.regions[name].broker,
                broker=broker,
                document=_render_definitions(name, context, args),
                passwords=_select_users(args.users.passwords_in(name), name, args),
                certificate_authority=args.certificate_authority,
                vhosts=tuple(settings.topology.vhosts),
                applications=settings.topology.vhosts_by_application_user(),
                client=pulumi.Output.from_input(serialize_outputs(args.client)).apply(
                    parse_client_outputs
                ),
                hashed=tuple(_select_users(args.users.hashes, name, args)),
            ),
            inside,
        )
        if args.backup is not None:
            after = pulumi.ResourceOptions(depends_on=[self.topology])
            Backup(resource, args.backup, pulumi.ResourceOptions.merge(inside, after))
        if args.monitoring is not None:
            build_monitoring(resource, args.monitoring, inside)
        if settings.mesh.istio is not None:
            hosts = tuple(own_certificate.names) if own_certificate else ()
            IstioMesh(
                resource, IstioMeshArgs(context, broker.names, settings.mesh.istio, hosts), inside
            )


def build_link_context(
    context: Context, settings: Settings, upstreams: Mapping[str, Upstream] | None = None
) -> LinkContext:
    """Returns what links need to know about the stack. `upstreams` may be left out if no URI is needed."""
    links: Sequence[LinkBase] = settings.links
    return LinkContext(
        topology=settings.topology,
        upstreams=upstreams or {},
        cluster_names={name: context.cluster_name(name) for name in settings.regions},
        max_backlog_bytes=default_backlog_bytes(settings.regions, links, settings.topology),
        max_stream_bytes=default_stream_bytes(settings.regions, links, settings.topology),
        generations=settings.tls.link_generations,
        fence=build_fence(settings.dr, links, settings.regions),
        exclusions=list_exclusions(settings.dr, settings.topology),
        ordered=group_queue_patterns(settings.dr.ordered),
        synchronous=settings.dr.synchronous,
    )


def build_declared_fence(region: str, settings: Settings) -> DeclaredFence | None:
    """Returns the declared roles for a region's agents; None without fencing."""
    dr = settings.dr
    if region not in fenced_regions(dr):
        return None
    taken = dict.fromkeys(dr.lost, dr.primary) if dr.shape == "active-active" else None
    # A witness is never primary, and its applications go on whoever is.
    users = {} if region == dr.witness else fenced_users(settings.topology.users)
    return DeclaredFence(dr.primary, dr.epoch, users, taken, dr.lost)


def build_region_revision(
    region: str,
    context: Context,
    settings: Settings,
    passwords: Mapping[str, str],
    hashes: Mapping[str, str],
) -> dict[str, Any] | None:
    """Returns the key `revision` of a region's document; None unless it and another can be primary.

    Args:
        passwords: those of applications' users, except for the users in `hashes`.
    """
    candidates = settings.dr.candidates
    if region not in candidates or len(candidates) == 1:
        return None
    documents = {
        name: _build_comparable_document(name, context, settings, passwords, hashes)
        for name in candidates
    }
    exclusions = list_exclusions(settings.dr, settings.topology)
    excluded = [vhost for vhost, patterns in exclusions.items() if patterns is None]
    vhosts = settings.topology.vhosts
    converting = sorted(name for name, vhost in vhosts.items() if vhost.convert_classic_queues)
    return build_revision(region, documents, excluded, converting)


def _build_comparable_document(
    region: str,
    context: Context,
    settings: Settings,
    passwords: Mapping[str, str],
    hashes: Mapping[str, str],
) -> dict[str, list[Item]]:
    """Returns a region's document as the primary, without what does not route messages: addresses,
    sizes of links' queues, operators' passwords, and the limit for the queues of removed links.
    """
    as_primary = settings.model_copy(
        update={"dr": settings.dr.model_copy(update={"primary": region})}
    )
    sizes = dict.fromkeys(settings.regions, 1)
    upstreams = {name: Upstream((name,), 0, name) for name in settings.regions}
    link_context = replace(
        build_link_context(context, settings, upstreams),
        max_backlog_bytes=sizes,
        max_stream_bytes=sizes,
    )
    links = build_link_definitions(region, settings.links, link_context)
    users = add_builtin_users(settings.topology.users)
    operators = {name: region for name, user in users.items() if user.is_operator}
    document = build_definitions(
        topology_in_region(settings.topology, region),
        users,
        {**passwords, **operators},
        add_external_definitions(links, region, as_primary, dict.fromkeys(settings.external, "")),
        hashes=hashes,
    )
    document.pop("global_parameters", None)
    policies = [item for item in document["policies"] if item["name"] != UNFETCHED_POLICY]
    return {**document, "policies": policies}


def _select_users(
    by_user: Mapping[str, _Value], region: str, args: RegionServicesArgs
) -> dict[str, _Value]:
    """Returns the entries of the users that a region has: a bare witness has none of an application."""
    is_witness = region == args.settings.bare_witness
    return {
        user: value
        for user, value in by_user.items()
        if not is_witness or args.users.roles[user].is_operator
    }


def _render_definitions(
    name: str, context: Context, args: RegionServicesArgs
) -> pulumi.Output[str]:
    """Returns the region's definitions document (JSON, secret)."""
    settings = args.settings
    known = args.users.passwords_in(name)
    users, hashed = sorted(known), sorted(args.users.hashes)

    def render(values: list[Any]) -> str:
        hosts, passwords, hashes, external = values
        upstreams = {
            source: Upstream(tuple(known), broker.port, broker.server_name)
            for (source, broker), known in zip(args.dialled.items(), hosts, strict=True)
        }
        link_context = build_link_context(context, settings, upstreams)
        passwords = dict(zip(users, passwords, strict=True))
        hashes = dict(zip(hashed, hashes, strict=True))
        links = build_link_definitions(name, settings.links, link_context)
        document: dict[str, Any] = build_definitions(
            topology_in_region(settings.topology, name),
            _select_users(args.users.roles, name, args),
            passwords,
            add_external_definitions(links, name, settings, external),
            build_declared_fence(name, settings),
            hashes,
        )
        if revision := build_region_revision(name, context, settings, passwords, hashes):
            document["revision"] = revision
        return json.dumps(document, sort_keys=True)

    hosts = pulumi.Output.all(*(broker.hosts for broker in args.dialled.values()))
    passwords = pulumi.Output.all(*(known[user] for user in users))
    hashes = pulumi.Output.all(*(args.users.hashes[user] for user in hashed))
    external = pulumi.Output.from_input(dict(args.external_passwords))
    return pulumi.Output.secret(pulumi.Output.all(hosts, passwords, hashes, external).apply(render))
