"""One cluster as a member of its `Failover`: its settings, the other members, and its record for them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

import pulumi

from warren.components.clouds.existing.given import GivenCluster, name_missing_context
from warren.components.failover import member_rules
from warren.components.failover.group import FailoverGroup, describe_dummy_region
from warren.components.guards.members import Membership
from warren.components.hold.outputs import hold_output
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq.certificates.authority import get_root
from warren.components.regions.peer import Peer, describe_peer
from warren.components.regions.region import RegionComponent, RegionResources
from warren.components.regions.running_context import build_context
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.models.region import PRIMARY_PORT
from warren.components.settings.rules.automatic import list_automatic_failover_warnings
from warren.components.settings.rules.external_dns import list_external_dns_warnings
from warren.components.settings.rules.load_balancers import list_obstacle_warnings
from warren.components.settings.rules.maintenance_windows import list_window_warnings
from warren.components.settings.rules.private_networks import (
    is_reached_privately,
    list_overlap_warnings,
    list_public_egress_warnings,
)
from warren.components.settings.rules.standby_limits import list_standby_warnings
from warren.components.settings.rules.synchronous import list_synchronous_warnings
from warren.components.settings.rules.tested_series import list_series_warnings
from warren.components.shared.argument_names import Wording, use_wording
from warren.components.shared.inputs import as_input_list
from warren.components.shared.internals import get_internals
from warren.components.shared.stack_outputs import RegionOutputs
from warren.components.state.claims import get_claims
from warren.components.state.deployed import read_state_once
from warren.components.state.identity import Identity

_Outputs = RegionOutputs[pulumi.Input[str]]


class Member:
    """A cluster that is about to be created with a `Failover`.

    Args:
        parser: that of the cluster's arguments.
        own: its settings as a cluster by itself.
        authority: the CA that the caller has given it.

    Attributes:
        settings: those of a stack file with all members, whose `dr` the `Failover` is.
        options: the caller's, with which the cluster waits for the other members.
        membership: what its guard needs to know.

    Raises:
        ArgumentError: the cluster can't be a member.
    """

    def __init__(
        self,
        failover: FailoverGroup,
        parser: StackArguments,
        identity: Identity,
        own: Settings,
        authority: CertificateAuthority | None,
        opts: pulumi.ResourceOptions | None,
    ) -> None:
        parser.refuse(member_rules.validate_member(failover, identity, own, authority, opts))
        self._failover = failover
        self._parser = parser
        self._region = identity.name
        peers = member_rules.select_peers(failover, identity.name)
        self._peers = peers
        # Without a state, a CA is always about to be made, though the stack may have it.
        self._checks_ca = bool(peers) and read_state_once() is not None
        if self._checks_ca and authority is None and not identity.urns:
            parser.refuse(member_rules.find_other_authorities(peers, None))
        self.settings = member_rules.add_members(failover, parser, own)
        names = tuple((name, peer.cluster_name) for name, peer in peers.items())
        self.context = replace(build_context(self.settings), peer_names=names)
        self._members = failover.gather_members()
        is_last = set(failover.missing) <= {identity.name}
        self.membership = Membership(identity.name, self._members.rollout, is_last, peers)
        self.options = pulumi.ResourceOptions.merge(opts, self._members.build_gate())
        if self._checks_ca and authority is not None:
            checked = pulumi.Output.from_input(self._check_authority(authority))
            self.options = self.options.merge(pulumi.ResourceOptions(depends_on=checked))

    def describe_peers(self) -> dict[str, Peer]:
        """Returns the other members."""
        own = self.settings.regions[self._region]
        peers: dict[str, Peer] = {}
        for name in self.settings.regions.keys() - {self._region}:
            server_name = self.context.host(name)
            if record := self._peers.get(name):
                spec = describe_dummy_region(name, own, record)
                cloud = GivenCluster(spec, None)
                peers[name] = describe_peer(server_name, spec, cloud, record.host, [record.host])
            else:
                peers[name] = self._members.describe_peer(name, server_name)
        return dict(sorted(peers.items()))

    def describe_outputs(self, own: _Outputs) -> dict[str, _Outputs]:
        """Returns what commands need to know of each member."""
        outputs = {self._region: own}
        for name in sorted(self.settings.regions.keys() - {self._region}):
            if record := self._peers.get(name):
                outputs[name] = replace(
                    own,
                    cloud="existing",
                    kubeconfig=None,
                    role=self.settings.dr.role(name),
                    context=name_missing_context(name),
                    cluster_name=record.cluster_name,
                    replicas=record.replicas,
                    host=record.host,
                    port=record.port,
                    server_name=self.context.host(name),
                    amqps=f"amqps://{record.host}:{record.port}",
                )
            else:
                outputs[name] = self._members.get_outputs(name)
        return outputs

    def list_local_members(self) -> list[RegionResources]:
        """Returns the created members that this one does not know by their records, itself last."""
        return [
            cluster for name, cluster in self._failover.regions.items() if name not in self._peers
        ]

    def complete(self, component: RegionComponent) -> None:
        """Adds the created cluster to its `Failover`."""
        settings = self.settings
        region = self._region
        cluster = get_internals(component)
        self._failover.clusters[region] = component
        if self._checks_ca and get_root(cluster.authority) is not None:
            # The cluster's own CA is its child, so the cluster can't wait for this check.
            pulumi.Output.from_input(self._check_authority(cluster.authority))
        if self.membership.is_last:
            _warn(list_automatic_failover_warnings, settings)
            _warn(list_window_warnings, settings)
            _warn(list_series_warnings, settings)
            _warn(list_standby_warnings, settings)
            _warn(list_obstacle_warnings, settings)
            _warn(list_external_dns_warnings, settings)
            _warn(partial(list_overlap_warnings, peers=self._peers.keys()), settings)
            local = settings.regions.keys() - self._peers.keys()
            _warn(partial(list_public_egress_warnings, regions=local), settings)
            get_claims().call_at_end(lambda: _warn_of_synchronous_queues(cluster))
        self._members.add(region, cluster.as_peer, cluster.outputs(settings.dr.role(region)))

    async def _check_authority(self, authority: CertificateAuthority) -> Sequence[pulumi.Resource]:
        if certificate := await authority.certificate.future():
            digest = member_rules.compute_ca_digest(certificate)
            self._parser.refuse(member_rules.find_other_authorities(self._peers, digest))
        return []


def _warn(list_warnings: Callable[[Settings], Iterable[str]], settings: Settings) -> None:
    names = {f"regions.{region}.broker.": f"{region}." for region in settings.regions}
    with use_wording(Wording("Failover", {"dr.": "", "regions.": "", **names})):
        for text in list_warnings(settings):
            pulumi.log.warn(f"Failover: {text}")


def _warn_of_synchronous_queues(cluster: RegionResources) -> None:
    """Compares them with the vhosts that the program has added."""
    topology = cluster.settings.topology.model_copy(update={"vhosts": cluster.additions.vhosts})
    _warn(list_synchronous_warnings, cluster.settings.model_copy(update={"topology": topology}))


def describe_peer_record(
    cluster: RegionResources, has_role: bool
) -> pulumi.Output[Mapping[str, Any]]:
    """Returns a cluster's `PeerRecord` as plain data."""
    settings = cluster.settings
    broker = cluster.broker
    spec = settings.regions[cluster.region]
    digest = cluster.authority.certificate.apply(member_rules.compute_ca_digest)
    # The members of a private cluster are taken to be private too.
    network = spec.list_new_network_ranges() if is_reached_privately(spec) else ()
    record: dict[str, Any] = {
        "host": broker.host,
        "cluster_name": cluster.context.cluster_name(cluster.region),
        "port": broker.port,
        "primary_port": PRIMARY_PORT if spec.advertise is None else spec.advertise.primary_port,
        "egress": as_input_list([*cluster.cloud.egress, *network]),
        "allowed_sources": as_input_list(cluster.admitted),
        "replicas": spec.broker.replicas,
        "domain": settings.domain,
        "namespace": settings.namespace,
        "ca_digest": pulumi.Output.unsecret(digest),
    }
    roles = {"primary": settings.dr.primary, "epoch": settings.dr.epoch if has_role else 0}
    return hold_output(cluster.component, "peer", record).apply(lambda known: {**known, **roles})
