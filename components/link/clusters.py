"""The ends of a link object: which clusters they stand for, and whether those can be linked."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, cast

import pulumi

from warren.components.external_broker import ExternalBroker
from warren.components.failover.failover import Failover
from warren.components.failover.group import FailoverGroup, describe_dummy_region
from warren.components.guards.unsafe import refuse_unsafe
from warren.components.link_definitions.external_login import ExternalLogin
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.link_pair import LinkPair
from warren.components.regions.peer import list_private_sources
from warren.components.regions.region import RegionResources
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.links.base import PRIMARY
from warren.components.settings.models.region import RegionBase
from warren.components.settings.rules.primary_links import can_follow_primary
from warren.components.settings.rules.private_networks import is_reached_privately
from warren.components.settings.validation.model import Finding
from warren.components.settings.validation.open_ranges import has_overlap, list_uncovered_ranges
from warren.components.shared.inputs import apply_inputs
from warren.components.shared.internals import HasInternals, get_internals
from warren.components.virtual_host import VirtualHost
from warren.components.virtual_host.definitions import VhostDefinitions

End = RegionResources | FailoverGroup


def unwrap_argument(given: object) -> Any:
    """Returns the internals of a link's end or vhost. Anything else stays, for `validate_ends` to report."""
    if isinstance(given, RabbitMQCluster | Failover | ExternalBroker | VirtualHost):
        return get_internals(cast("HasInternals[Any]", given))
    return given


def list_clusters(end: End) -> list[RegionResources]:
    """Returns the clusters that an end stands for."""
    if isinstance(end, RegionResources):
        return [end]
    return [end.regions[name] for name in sorted(end.dr.candidates)]


def has_standby(source: End, target: End) -> bool:
    """Returns whether the source is one cluster that has or is a standby, and the target is none of those."""
    return (
        isinstance(source, RegionResources)
        and can_follow_primary(source.settings)
        and source.region in source.facts.candidates
        and not any(one.region in source.facts.candidates for one in list_clusters(target))
    )


def find_failover(
    source: RegionResources, target: End, vhost: VhostDefinitions
) -> FailoverGroup | None:
    """Returns the Failover of a link's source; None if it could not be the source in its place."""
    group = vhost.groups.get(source.region)
    if group is None:  # an estate's region
        dr = source.settings.dr
        group = FailoverGroup({"primary": dr.primary, "standby": dr.standby, "exclude": dr.exclude})
        members = {name: vhost.clusters.get(name) for name in dr.candidates}
        group.clusters |= {
            key: one for key, one in members.items() if isinstance(one, RabbitMQCluster)
        }
    if any(validate_ends(group, target, vhost)):
        return None
    return None if any(validate_roles(find_roles(group, target), target, vhost)) else group


def find_roles(source: End, target: End) -> Dr | None:
    """Returns the roles that the link's rules need: of an end that follows, or of a replicated target."""
    if isinstance(source, FailoverGroup):
        dr = source.dr
    elif isinstance(target, FailoverGroup):
        dr = target.dr
    elif target.region in target.facts.candidates:
        dr = target.settings.dr
    else:
        return None
    return Dr(primary=dr.primary, standby=dr.standby, exclude=dr.exclude)


def validate_roles(roles: Dr | None, target: End, vhost: VhostDefinitions) -> Iterator[Finding]:
    if roles is None:
        return
    if isinstance(target, RegionResources) and (
        target.region in {*target.facts.candidates} - {*roles.candidates}
    ):
        yield "target", "has a standby of its own, and a link can involve only one Failover"
    if vhost.roles is not None and roles != vhost.roles:
        yield (
            "vhost",
            f"its links already depend on the roles of {' and '.join(vhost.roles.candidates)}, and the links "
            "of a vhost can involve only one Failover",
        )


def restore_primary(link: LinkBase) -> LinkBase:
    """Returns a link as a stack file would declare it."""
    field = {"from": "from_", "to": "to"}.get(link.primary_end)
    return link if field is None else link.model_copy(update={field: PRIMARY})


def describe_region(name: str, cluster: RegionResources | None) -> RegionBase:
    """Returns a cluster as the rules between regions need it; a dummy value for one of another stack."""
    if cluster is None:
        return describe_dummy_region(name)
    spec = cluster.settings.regions[name]
    if not cluster.is_in_estate:
        return spec
    # The estate has checked its cloud and its load balancer.
    service = describe_dummy_region(name).broker.service
    broker = spec.broker.model_copy(update={"service": service})
    is_reachable = spec.broker.service.type == "LoadBalancer" or spec.advertise is not None
    unreachable = {} if is_reachable else {"advertise": None}
    return describe_dummy_region(name).model_copy(update={"broker": broker, **unreachable})


def check_admission(pair: LinkPair, parser: StackArguments) -> pulumi.Output[object]:
    """Refuses a target that the source does not let in. For Outputs, the result fails once they are known."""
    source = pair.source
    target = pair.target
    firewall = source.additions.firewall
    spec = source.settings.regions[source.region]
    network = list(target.as_peer.network) if is_reached_privately(spec) else []
    sources = [*target.cloud.egress, *list_private_sources(spec, network)]
    if firewall and (target.region in source.settings.regions or firewall.admit_ranges(sources)):
        return pulumi.Output.from_input(None)
    owner = f"RabbitMQCluster({source.region!r})"
    if source.is_in_estate:
        owner = f"the estate's region {source.region}"

    def check(allowed: Sequence[str], egress: Sequence[str], network: Sequence[str]) -> None:
        uncovered = list_uncovered_ranges(egress, allowed)
        kind, missing = "egress", uncovered
        if network:
            # The target's nodes may use only a part of its network.
            kind, missing = "network", [] if has_overlap(network, allowed) else network
        texts = [
            f"{source.region} does not let in {cidr}, the {kind} of {target.region}; add that range "
            f"to the allowed_sources of {owner}"
            for cidr in missing
        ]
        if uncovered:
            refuse_unsafe((("source", text) for text in texts), parser.refuse)
        # The target may arrive from its egress, if the advertised host leads through a firewall.
        for text in texts:
            pulumi.log.warn(f"{parser.component}({parser.name!r}): source: {text}")

    ranges = (list(source.admitted), list(target.cloud.egress), network)
    return pulumi.Output.from_input(apply_inputs(check, *ranges))


def validate_ends(source: object, target: object, vhost: object) -> Iterator[Finding]:
    if not isinstance(vhost, VhostDefinitions):
        yield "vhost", "should be a VirtualHost of both clusters"
        return
    ends = {"source": source, "target": target}
    if unusable := [item for key, end in ends.items() for item in _validate_end(key, end)]:
        yield from unusable
        return
    if isinstance(source, ExternalLogin) and isinstance(target, ExternalLogin):
        yield "target", "one end has to run the link; pass a RabbitMQCluster or a Failover"
        return
    if isinstance(source, FailoverGroup) and isinstance(target, FailoverGroup):
        yield "target", "only one end can follow a primary; pass a RabbitMQCluster as the other"
        return
    sources, targets = (
        [] if isinstance(end, ExternalLogin) else list_clusters(cast("End", end))
        for end in (source, target)
    )
    for key, clusters in (("source", sources), ("target", targets)):
        for cluster in clusters:
            if cluster not in vhost.regions.values():
                yield (
                    key,
                    f"{cluster.region} lacks the vhost '{vhost.vhost}'; add it to the vhost's `clusters`",
                )
    if not (sources and targets):
        key, own = ("source", source) if sources else ("target", target)
        if isinstance(own, RegionResources) and own.region in own.facts.candidates:
            yield key, f"{own.region} would run the link as a standby too; pass its Failover"
    elif sources[0].authority is not targets[0].authority:
        yield "target", _describe_other_authority(sources[0], targets[0])


def _validate_end(key: str, end: object) -> Iterator[Finding]:
    if isinstance(end, FailoverGroup):
        for name in end.dr.candidates:
            if name not in end.clusters:
                yield (
                    key,
                    f"the member {name} is not in this program so far, and a link that follows the primary "
                    "needs all members; create them first, and in this stack",
                )
    elif not isinstance(end, RegionResources | ExternalLogin):
        yield (
            key,
            "should be a RabbitMQCluster or a Failover of this program, whose CA signs the link's "
            "certificate. An Estate has both, as `regions` and `failover`. Another stack's cluster is an "
            "ExternalBroker",
        )


def _describe_other_authority(source: RegionResources, target: RegionResources) -> str:
    # A running cluster has to keep its CA, which its clients trust.
    kept, other = sorted(
        (source, target), key=lambda end: not (end.is_deployed or end.is_in_estate)
    )
    variable = (
        "estate" if kept.is_in_estate else kept.component.pulumi_resource_name.replace("-", "_")
    )
    taker = f"RabbitMQCluster({other.component.pulumi_resource_name!r})"
    if other.is_in_estate:
        taker = "the other Estate"
    advice = f"pass authority={variable}.authority to {taker}"
    if other.is_deployed:
        advice += f". The clients of {other.region} then need the CA certificate of {kept.region}"
    return f"{target.region} and {source.region} have different CAs; {advice}"
