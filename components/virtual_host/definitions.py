"""Validates a `VirtualHost`, and adds its definitions to each of its clusters."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, cast

import pulumi

from warren.components.failover.group import FailoverGroup
from warren.components.failover.omitted_standbys import OmittedMembers, warn_of_omitted_regions
from warren.components.guards.in_effect import check_vhost_topology
from warren.components.guards.unsafe import refuse_unsafe
from warren.components.hold.held_changes import get_held_changes
from warren.components.hold.outage import get_outage
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.cluster_reference import (
    ClusterFacts,
)
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.region import RegionResources
from warren.components.regions.vhost_document import (
    add_conversion,
    build_vhost_document,
    describe_region,
)
from warren.components.roles.agent import build_agent_configuration
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.keywords.validation import (
    build_argument_error,
)
from warren.components.settings.models.arguments import VirtualHostArguments
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.dr import Dr, list_exclusions
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.models.topology.users import BUILT_IN_USERS
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rules.rights import find_overlong_roles
from warren.components.settings.rules.sizes import find_oversized_arguments
from warren.components.settings.rules.warnings import find_idle_producers
from warren.components.settings.validation.model import Finding, Loc
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.shared.internals import get_internals
from warren.components.shared.sdk_internals import list_children
from warren.components.state.claims import get_claims
from warren.components.state.identity import Identity
from warren.components.state.resources import OWNED_DEFINITIONS, SECRET, ResourceKey
from warren.components.topology.declared import render_declared
from warren.components.topology.given_passwords import check_passwords
from warren.components.topology.owned import OwnedDefinitions, OwnedDefinitionsArgs, OwnerName
from warren.components.topology.owner_revision import build_vhost_revision
from warren.components.topology.users import Users, UsersArgs
from warren.components.virtual_host.arguments import (
    Cluster,
    find_unreplicated,
    key_rights_by_vhost,
    list_brokers,
    mark_given_passwords,
    refer_to,
    validate_clusters,
    validate_users,
)
from warren.components.virtual_host.credentials import Login
from warren.components.virtual_host.logins import Logins
from warren.components.virtual_host.parameters import (
    Neighbour,
    add_parameters,
    confine_users,
    describe_roles,
    get_neighbours,
    select_neighbours,
    select_vhost,
)
from warren.components.virtual_host.stack_rules import check_by_stack_rules, list_vhost_changes

_CONVERSION = "convert_classic_queues"


class VhostDefinitions:
    """A valid vhost with its users. Nothing is registered before `create`.

    Args:
        lenders: the vhost that has declared a user first, by user; None where the caller gave no vhost.

    Attributes:
        vhost: its name in RabbitMQ.
        clusters: its clusters, by name.
        topology: it and its users.
        with_neighbours: also has the other vhosts that its shovels and upstreams name.
        regions: those of its clusters that are in this program.
        links: the links that the program has added so far, by name.
        roles: the roles that those links were validated with.
        parts: its resources, without those that a caller adds.
        logins: its users in its clusters, after `create`.

    Raises:
        ArgumentError: the arguments are wrong.
    """

    def __init__(
        self,
        identity: Identity,
        clusters: Sequence[Cluster],
        arguments: Mapping[str, Any],
        passwords: Mapping[str, pulumi.Input[str]],
        lenders: Mapping[str, VhostDefinitions | None],
    ) -> None:
        self._identity = identity
        self.vhost: str = arguments.get("vhost") or identity.name
        self.links: dict[str, LinkBase] = {}
        self.roles: Dr | None = None
        self.parts: list[pulumi.Resource] = []
        self._conversion: bool | None = arguments.get(_CONVERSION)
        self._accepted: Sequence[str] = arguments.get("accept_loss") or ()
        self._is_destroy_forced = bool(arguments.get("force_destroy"))
        self._lenders = {user: lender for user, lender in lenders.items() if lender}

        self._parser = self._describe_arguments(identity.given_name)
        self._parser.refuse(validate_clusters(clusters))
        refuse_unsafe(find_oversized_arguments(arguments), self._parser.refuse)
        self._index_clusters(clusters)
        keywords, implied = key_rights_by_vhost(
            mark_given_passwords(arguments, passwords), str(self._parser.root[-1])
        )
        self._parser = replace(self._parser, implied=implied)
        self._neighbours: list[Neighbour] = []
        self.with_neighbours, self._brokers = self._parse(self._parser, keywords)
        self.topology = select_vhost(self.with_neighbours, self.vhost)
        users = self.topology.users
        self._own_users = {name: user for name, user in users.items() if name not in lenders}
        self._validate(passwords, lenders)
        self._passwords = check_passwords(
            "VirtualHost", identity.given_name, passwords, users, list_brokers(clusters)
        )

    def check_effects(self) -> None:
        """Warns of the declarations that RabbitMQ ignores, and refuses limits that drop waiting messages."""
        known = {name: region.facts.broker for name, region in self.regions.items()}
        brokers = {name: known.get(name) for name in self.clusters}
        check_vhost_topology(
            self._identity.name, self.topology, brokers, self._parser.wording, self._accepted
        )

    def describe_inputs(self) -> dict[str, Any]:
        """The definitions are secret, so a preview shows what they are made from."""
        declared = {"vhost": self.topology.vhosts[self.vhost], "users": self.topology.users}
        inputs: dict[str, Any] = {"declared": render_declared(declared)}
        if self._conversion is not None:
            inputs[_CONVERSION] = self._conversion
        return inputs

    def list_needed_parts(self) -> list[pulumi.Resource]:
        """Returns the resources of the vhosts whose users, queues or exchanges it uses."""
        return [part for one in (*self._lenders.values(), *self._neighbours) for part in one.parts]

    def create(self, component: pulumi.Resource) -> None:
        self._users = Users(
            self._identity.name,
            UsersArgs(self._own_users, [], self._passwords, self.topology.password_generations),
            pulumi.ResourceOptions(parent=component),
        )
        self._component = component
        handles = {name: refer_to(cluster) for name, cluster in self.clusters.items()}
        lenders = {user: lender.logins for user, lender in self._lenders.items()}
        self.logins = Logins(
            self._identity.name, self.vhost, handles, self._describe_logins(), lenders
        )
        for name in self.clusters:
            self._tell_region(name)
            if name in self.logins.deployed or not get_outage().holds_definitions:
                self._add_to_cluster(name, Purpose.NONE)
            else:
                secret = ResourceKey((OWNED_DEFINITIONS, SECRET), f"{self._identity.name}-{name}")
                get_held_changes().add_resource(secret)
        self.parts = list_children(component)
        get_claims().additions += self.parts
        get_neighbours(self.clusters)[self.vhost] = Neighbour(
            self.with_neighbours.vhosts, self.parts
        )

    def request_login(self, user: str, cluster: str) -> None:
        """Has a failover create a login that the program hands out, with its vhost if that is new."""
        if user in self._lenders:
            self._lenders[user].request_login(user, cluster)
        self.logins.request_user(user)
        candidates = self.regions[cluster].facts.candidates if cluster in self.regions else ()
        for name in sorted(
            {cluster, *candidates} & (self.clusters.keys() - self.logins.applied.keys())
        ):
            self._add_to_cluster(name, Purpose.NEEDED)
            get_claims().additions.append(self.logins.applied[name])

    def log_warnings(self, component: pulumi.Resource) -> None:
        without_failover = [
            refer_to(cluster).facts
            for name, cluster in self.clusters.items()
            if name not in self.groups
        ]
        warn_of_omitted_regions(without_failover, component)
        for text in self._warnings:
            pulumi.log.warn(text, component)

    def build_credentials(self, user: str, cluster: Cluster) -> pulumi.Output[Mapping[str, str]]:
        """Returns a user's connection settings, which are known once the cluster has the user."""
        reference = refer_to(cluster)
        for key, value, known in (
            ("user", user, self.topology.users),
            ("cluster", reference.name, self.clusters),
        ):
            if value not in known:
                finding = (key, describe_undeclared(key, value, known))
                raise build_argument_error("VirtualHost.credentials", self.vhost, [finding])
        self.request_login(user, reference.name)
        return self.logins.build_credentials(user, reference.name)

    def _describe_logins(self) -> dict[str, Login]:
        return {
            user: Login(user, vhosts, self._lenders.get(user, self)._users.shared.get(user))
            for user, vhosts in self.topology.vhosts_by_application_user().items()
        }

    def _index_clusters(self, clusters: Sequence[Cluster]) -> None:
        self.clusters = {refer_to(cluster).name: cluster for cluster in clusters}
        self.regions: dict[str, RegionResources] = {}
        self.groups: dict[str, FailoverGroup] = {}
        for name, cluster in self.clusters.items():
            if isinstance(cluster, RabbitMQCluster):
                self.regions[name] = get_internals(cluster)
                if cluster.failover is not None:
                    self.groups[name] = get_internals(cluster.failover)

    def _validate(
        self, passwords: Mapping[str, object], lenders: Mapping[str, VhostDefinitions | None]
    ) -> None:
        if self._neighbours:  # in which its users must not have rights
            self._parser.refuse_keys(("topology",), self.topology.find_errors())
        omitted = OmittedMembers(self.vhost, self.clusters, self.groups.values())
        self._elsewhere = omitted.elsewhere
        self._parser.refuse(
            [
                *validate_users(self._own_users, passwords, self._elsewhere),
                *self._validate_lenders(lenders),
                *self._find_conflicts(),
                *omitted.find_errors(),
            ]
        )
        changes = list_vhost_changes(self.with_neighbours, self.vhost, self.clusters, self.regions)
        self._warnings = check_by_stack_rules(changes, self._parser)
        # A deployed vhost serves its other users, so it only gets a warning.
        if not self._identity.urns:
            self._parser.refuse(find_idle_producers(self.topology))

    def _describe_arguments(self, name: str) -> StackArguments:
        vhost = cast("object", self.vhost)  # not validated yet
        root: Loc = ("topology", "vhosts", vhost if isinstance(vhost, str) else name)
        places: dict[str, Loc] = {key: (*root, key) for key in Vhost.model_fields}
        del places[_CONVERSION]  # its rule needs the roles, which the clusters' facts stand for
        places |= {key: ("topology", key) for key in ("users", "password_generations")}
        names = {f"topology.vhosts.{root[-1]}.": "", "topology.": "", "broker.": "the cluster's "}
        return StackArguments(
            "VirtualHost", name, VirtualHostArguments, places, root=root, names=names
        )

    def _parse(
        self, parser: StackArguments, arguments: Mapping[str, Any]
    ) -> tuple[Topology, pulumi.Output[list[Broker]]]:
        """Returns the topology, and its clusters' brokers. They fail if it does not fit another stack's."""

        def parse(stack: Mapping[str, Any], *, with_rules: bool = True) -> Topology:
            vhosts = {key: one for other in self._neighbours for key, one in other.vhosts.items()}
            topology = {"vhosts": {**vhosts, parser.root[-1]: {}}, "users": {}}
            others = {**stack, "topology": topology}
            settings = replace(parser, others=others, with_rules=with_rules).parse(arguments)
            return confine_users(settings.topology, self.vhost)

        def parse_for_facts(facts: Mapping[str, ClusterFacts]) -> Topology:
            parser.refuse(find_unreplicated(facts, is_converting=bool(self._conversion)))
            stack = describe_clusters(
                {key: describe_region(key, one) for key, one in facts.items()}
            )
            if has_parameters:
                stack |= describe_roles(facts, self.regions, parser)
            topology = parse(stack)
            overlong = find_overlong_roles(topology, facts, [one.broker for one in facts.values()])
            refuse_unsafe(overlong, parser.refuse_paths)
            return topology

        def check_brokers(facts: Mapping[str, ClusterFacts]) -> list[Broker]:
            self.with_neighbours = parse_for_facts(
                facts
            )  # only now do its shovels follow the primary
            return [one.broker for one in facts.values()]

        dummy = ExistingRegion(cloud="existing", context="unknown")
        unknown = describe_clusters(dict.fromkeys(self.clusters, dummy))
        if has_parameters := bool(arguments.get("shovels") or arguments.get("upstreams")):
            vhost = parse(unknown, with_rules=False).vhosts[self.vhost]
            self._neighbours = select_neighbours(self.vhost, vhost, self.clusters, parser)
        if len(self.regions) == len(self.clusters):
            known = {name: region.facts for name, region in self.regions.items()}
            brokers = [one.broker for one in known.values()]
            return parse_for_facts(known), pulumi.Output.from_input(brokers)
        topology = parse(unknown, with_rules=False)
        facts = {key: refer_to(cluster).facts for key, cluster in self.clusters.items()}
        return topology, pulumi.Output.all(**facts).apply(check_brokers)

    def _validate_lenders(
        self, lenders: Mapping[str, VhostDefinitions | None]
    ) -> Iterator[Finding]:
        for name, lender in lenders.items():
            loc = ("users_from", name)
            user = self.topology.users.get(name)
            if user is None:
                yield loc, "is not in users; write its role in this vhost there"
            elif lender is None or name not in lender._own_users:
                yield loc, f"should be the VirtualHost that has declared {name} first"
            elif missing := sorted(self.clusters.keys() - lender.clusters.keys()):
                yield (
                    loc,
                    f"{lender.vhost} is not in {missing[0]}, so neither is the user; add that cluster there",
                )
            elif user.is_operator:
                yield (
                    ("users", name, "role"),
                    "is for the whole cluster; write another role",
                )
            elif (
                user.model_fields_set - {"role", "vhosts", "permissions", "topics"}
                or name in self.topology.password_generations
            ):
                yield (
                    ("users", name),
                    f"has its password, tags and limits from {lender.vhost}; write only its rights",
                )

    def _find_conflicts(self) -> Iterator[Finding]:
        """Reports what this program has declared in a cluster already. The Job finds that of others."""
        for key, cluster in self.regions.items():
            own = cluster.settings.topology
            if self.vhost in (*own.vhosts, *cluster.additions.vhosts):
                yield "vhost", f"'{self.vhost}' is already declared in {key}; write another name"
            for user in sorted(self._own_users.keys() & {*own.users, *cluster.additions.users}):
                yield (
                    ("users", user),
                    f"is already declared in {key}; write another name, or name its vhost in users_from",
                )

    def _tell_region(self, name: str) -> None:
        if region := self.regions.get(name):
            topology = topology_in_region(self.topology, name)
            region.additions.vhosts |= topology.vhosts
            region.additions.users |= set(topology.users)
            region.additions.warn_if_unwatched(self._component)

    def _add_to_cluster(self, name: str, purpose: Purpose) -> None:
        reference = refer_to(self.clusters[name])
        topology = topology_in_region(self.topology, name)
        known = pulumi.Output.all(
            reference.facts, self._users.shared, self._users.hashes, self._brokers
        )
        document = known.apply(lambda values: self._render_document(name, *values))
        applied = OwnedDefinitions(
            f"{self._identity.name}-{name}",
            OwnedDefinitionsArgs(
                owner=OwnerName("vhost", [self.vhost]),
                cluster=reference,
                document=document,
                agent_configuration=build_agent_configuration(reference.name, topology, []),
                has_given_password=bool(self._passwords),
                needed_users=self.logins.list_needed_users(name),
                always={
                    "operators": BUILT_IN_USERS,
                    **({"regional": True} if self._elsewhere else {}),
                },
                on_removal={
                    "fetched": {"vhost": self.vhost, "pattern": "^federation: "},
                    "force_destroy": [self.vhost] if self._is_destroy_forced else [],
                },
            ),
            add_purpose(reference.build_options(self._component), purpose),
        )
        self.logins.applied[name] = applied
        if name in self.regions:
            self.regions[name].additions.jobs.append(applied.job)

    def _render_document(
        self,
        cluster: str,
        facts: ClusterFacts,
        passwords: Mapping[str, str],
        hashes: Mapping[str, str],
        brokers: Sequence[Broker],
    ) -> dict[str, Any]:
        """Returns a cluster's definitions, with their revision if another of the clusters can replace it."""

        borrowed = {*self._lenders, *self.logins.read_moved_users(facts)}

        def build(name: str) -> dict[str, Any]:
            return build_vhost_document(
                topology_in_region(self.topology, name), facts, passwords, hashes, borrowed, brokers
            )

        candidates = self.clusters.keys() & {*facts.candidates}
        if not candidates > {cluster}:
            return self._complete_document(build(cluster), cluster, facts)
        documents = {name: build(name) for name in candidates}
        compared = {
            name: add_parameters(
                one, self.vhost, self.with_neighbours, name, facts, is_for_revision=True
            )
            for name, one in documents.items()
        }
        region = self.regions.get(cluster)
        exclusions = list_exclusions(region.settings.dr, Topology()) if region else {}
        excluded = [vhost for vhost, patterns in exclusions.items() if patterns is None]
        group = f"{facts.context.prefix}vhost/{self.vhost}"
        owner = {"revision": build_vhost_revision(group, compared, excluded)}
        return self._complete_document({**documents[cluster], "owner": owner}, cluster, facts)

    def _complete_document(
        self, document: dict[str, Any], cluster: str, facts: ClusterFacts
    ) -> dict[str, Any]:
        document = add_parameters(document, self.vhost, self.with_neighbours, cluster, facts)
        is_converting = self._conversion is not False and facts.failover == "replicated"
        return add_conversion(document, self.vhost) if is_converting else document
