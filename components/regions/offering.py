"""Makes a complete region known to vhosts, links, other stacks and the offline plan."""

from __future__ import annotations

from dataclasses import replace

import pulumi

from warren.components.clouds.existing.given import GivenCluster
from warren.components.guards.rendering import refuse_rendered_address
from warren.components.hold.outputs import read_held_outputs
from warren.components.rabbitmq.cluster_reference import (
    ClusterFacts,
    ClusterHandle,
    FailoverKind,
)
from warren.components.regions.region import RegionResources
from warren.components.settings import Settings
from warren.components.settings.declarations import DeclaredCluster
from warren.components.settings.models.clouds.hosted import HostedRegion
from warren.components.settings.models.fence import fenced_regions
from warren.components.settings.models.region import RegionBase
from warren.components.shared.client_settings import ClientOutputs
from warren.components.shared.kubernetes.uid import read_uid
from warren.components.shared.sdk_internals import list_children
from warren.components.shared.stack_outputs import serialize_outputs
from warren.components.state.claims import get_declarations

FACTS = "facts"
"""The output of a cluster with the entry `cluster` of its reference, which a failover holds."""


def offer_region(region: RegionResources, client: ClientOutputs[pulumi.Input[str]]) -> None:
    """Sets the region's `facts` and `as_reference`, and adds the region to the program's declarations."""
    settings = region.settings
    spec = settings.regions[region.region]
    kind = _name_failover(settings, region.region)
    candidates = settings.dr.candidates if kind == "replicated" else ()
    region.facts = ClusterFacts(region.context, region.region, kind, spec.broker, candidates)
    region.as_reference = _build_handle(region, spec, client)
    if spec.broker.service.type == "LoadBalancer" and spec.advertise is None:
        names = region.broker.names
        own = names.qualify_service(names.load_balancer_service)
        refuse_rendered_address(region.region, region.cloud.provider, region.broker.host, own)
    prefix = region.context.prefix
    get_declarations().clusters[prefix + region.region] = DeclaredCluster(
        region=region.region,
        prefix=prefix,
        cloud=(region.additions.cloud_region or spec).cloud,
        settings=settings,
        links=list(zip(region.stack.watched_links, settings.message_links, strict=True)),
        vhosts=region.additions.vhosts,
    )


def _build_handle(
    region: RegionResources, spec: RegionBase, client: ClientOutputs[pulumi.Input[str]]
) -> ClusterHandle:
    without_vhosts = serialize_outputs(replace(client, vhosts={}))
    entries: dict[str, pulumi.Input[str]] = {
        "cluster": read_held_outputs(region.component).get(FACTS) or region.facts.encode(),
        "ca": region.authority.certificate,
        "client": pulumi.Output.json_dumps(without_vhosts, sort_keys=True),
    }
    if isinstance(region.cloud, GivenCluster) or isinstance(spec, HostedRegion):
        # The caller's provider may replace the ConfigMap when it changes, without what others have added.
        entries["agent_config"] = region.agent.configuration.metadata.apply(read_uid)
    handle = ClusterHandle(region.region, entries, region.cloud.provider)
    handle.resource = region.component
    handle.held_client = region.stack.held_client
    handle.options = region.added_options
    handle.parts = list_children(region.component)
    if spec.has_existing_namespace():
        handle.guest_uid = region.broker.cluster.metadata.apply(read_uid)
    # The encoded facts are unknown while an Output among the brokers' settings is.
    handle.facts = pulumi.Output.from_input(region.facts)
    return handle


def _name_failover(settings: Settings, region: str) -> FailoverKind:
    return "replicated" if region in fenced_regions(settings.dr) else "none"
