"""The members of a `Failover`, with their roles."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, cast

import pulumi

from warren.components.clouds.existing.given import name_missing_context
from warren.components.failover.lost_clusters import check_lost_clusters, list_earlier_clusters
from warren.components.failover.members import Members
from warren.components.guards.unsafe import refuse_unsafe
from warren.components.hold.config_roles import check_config_roles
from warren.components.hold.outage import declare_roles
from warren.components.regions.region import RegionComponent, RegionResources
from warren.components.settings.keywords.as_stack_file import DEFAULT_DOMAIN, StackArguments
from warren.components.settings.keywords.validation import (
    find_unknown_arguments,
    parse_arguments,
    refuse_arguments,
    validate_by_model,
)
from warren.components.settings.models.arguments import FailoverArguments
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.peer_record import PeerRecord
from warren.components.settings.models.region import Advertise, RegionBase
from warren.components.settings.rules.replication import find_unsafe_exclusions
from warren.components.settings.validation.model import Finding, Loc
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.shared.internals import get_internals
from warren.components.state.claims import get_declarations

KEY_NAMES = {"tls.link_generations": "link_generations", "dr.": ""}
"""What messages say in place of the stack file's keys."""


class FailoverGroup:
    """The validated roles, and the members that the program has created so far.

    Attributes:
        dr: the roles, as a stack file has them.
        peers: the members that other stacks deploy.
        clusters: the members of this program.
        is_from_config: whether commands can write the roles.
    """

    is_from_config = False

    def __init__(self, arguments: Mapping[str, Any]) -> None:
        values = {key: value for key, value in arguments.items() if value is not None}
        refuse_arguments("Failover", "", _validate_shape(values))
        given: Any = parse_arguments("Failover", "", values, validate_by_model(FailoverArguments))
        self.peers: Mapping[str, PeerRecord] = given.peers
        self.link_generations: Mapping[str, int] = given.link_generations
        self.clusters: dict[str, RegionComponent] = {}
        self._members: Members | None = None
        witness = given.automatic and given.automatic.witness
        self._names = [given.primary, *given.standby, *filter(None, [witness])]
        refuse_arguments("Failover", "", self._validate_names(given.standby))
        others = [name for name in given.lost if name not in self._names]
        if others:
            values["lost"] = [name for name in given.lost if name in self._names]
        parser = self._build_parser()
        settings = parser.parse(values)
        self.dr = settings.dr
        get_declarations().has_lost_region |= bool(given.lost)
        self._earlier_clusters = list_earlier_clusters()
        check_lost_clusters(others, self._names)
        check_config_roles(self.dr)
        declare_roles(self.dr, peers=self.peers).lost.update(others)
        refuse_unsafe(find_unsafe_exclusions(settings), parser.refuse_paths)

    @property
    def regions(self) -> dict[str, RegionResources]:
        """The resources of each of `clusters`."""
        return {name: get_internals(cluster) for name, cluster in self.clusters.items()}

    @property
    def missing(self) -> list[str]:
        """The members that are neither in `peers` nor created yet."""
        return [name for name in self.dr.voters if name not in {*self.peers, *self.clusters}]

    def describe_regions(self, model: RegionBase | None = None) -> dict[str, RegionBase]:
        """Returns the members as a stack file's regions.

        Args:
            model: the settings to assume for a member that this program has not created.
        """
        return {
            name: cluster.settings.regions[name]
            if (cluster := self.regions.get(name))
            else describe_dummy_region(name, model, self.peers.get(name))
            for name in self._names
        }

    def gather_members(self) -> Members:
        """Returns the members that wait for one another. With all others in `peers`, each is alone."""
        if self._members is not None:
            self._members.raise_failure()
        elif self._earlier_clusters and not self.is_from_config:
            pulumi.log.warn(
                f"Failover: comes after {', '.join(self._earlier_clusters)} in the program, so a failover "
                "could neither hold their changes nor skip them when lost. Create the Failover first"
            )
        if self._members is None or self._members.is_complete:
            self._members = Members(self.missing)
        return self._members

    def abandon(self, error: BaseException) -> None:
        """Lets the members that wait for a failed one fail too."""
        if self._members is not None:
            self._members.abandon(error)

    def _validate_names(self, standby: list[str]) -> Iterator[Finding]:
        if not standby:
            yield "standby", 'missing; name the cluster that takes over, such as standby=["west"]'
        for name in self.peers:
            if name not in self._names:
                yield ("peers", name), describe_undeclared("member", name, self._names)

    def _build_parser(self) -> StackArguments:
        places: dict[str, Loc] = {key: ("dr", key) for key in Dr.model_fields}
        places["link_generations"] = ("tls", "link_generations")
        others = {"domain": DEFAULT_DOMAIN, "regions": self.describe_regions()}
        return StackArguments(
            "Failover", "", FailoverArguments, places, others, ("dr",), names=KEY_NAMES
        )


def describe_dummy_region(
    name: str, model: RegionBase | None = None, peer: PeerRecord | None = None
) -> ExistingRegion:
    """Returns a region for the rules between regions, with the brokers of `model` and a peer's address."""
    advertise = Advertise(host=f"{name}.invalid")
    if peer is not None:
        advertise = Advertise(host=peer.host, port=peer.port, primary_port=peer.primary_port)
    region = ExistingRegion(
        cloud="existing",
        context=name_missing_context(name),
        advertise=advertise,
        egress=peer.egress if peer else [],
        broker=cast("Any", {"service": {"type": "ClusterIP"}}),
    )
    return region if model is None else region.model_copy(update={"broker": model.broker})


def _validate_shape(arguments: Mapping[str, Any]) -> Iterator[Finding]:
    yield from find_unknown_arguments(arguments, FailoverArguments.model_fields)
    peers: object = arguments.get("peers")
    records = (
        cast("Mapping[str, object]", peers).values() if isinstance(peers, Mapping) else [peers]
    )
    if any(isinstance(record, pulumi.Output) for record in records):
        yield (
            "peers",
            "has to be plain values, since a StackReference would make a failover depend on the lost "
            "region's state. Copy the other stack's output into this stack's config, and pass "
            'config.require_object("peers")',
        )
