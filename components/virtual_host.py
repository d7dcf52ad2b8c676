"""`VirtualHost`: a vhost with its queues, policies and users, in one or more clusters."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, ClassVar, Unpack, cast

import pulumi

from warren.components.failover.omitted_standbys import OmittedMembers, warn_of_omitted_regions
from warren.components.guards.objects import build_object_options
from warren.components.guards.protection import allow_renewals
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.rabbitmq.cluster_reference import ClusterFacts, ClusterReference
from warren.components.rabbitmq_cluster import RabbitMQCluster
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
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.dr import Dr, list_exclusions
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.models.topology.users import BUILT_IN_USERS
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rules.warnings import find_idle_producers, list_topology_warnings
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.shared.argument_names import use_wording
from warren.components.shared.inputs import resolve_mapping
from warren.components.shared.sdk_internals import list_children
from warren.components.shared.stack_outputs import parse_client_outputs
from warren.components.state.claims import get_claims
from warren.components.state.identity import claim_identity
from warren.components.topology.declared import render_declared
from warren.components.topology.given_passwords import check_passwords
from warren.components.topology.owned import OwnedDefinitions, OwnedDefinitionsArgs, OwnerName
from warren.components.topology.owner_revision import build_vhost_revision
from warren.components.topology.user_secrets import UserSecretsArgs, build_secret_entries
from warren.components.topology.users import Users, UsersArgs
from warren.components.types import VirtualHostKeywords
from warren.components.vhosts.arguments import (
    Cluster,
    find_unreplicated,
    list_brokers,
    mark_given_passwords,
    refer_to,
    validate_clusters,
    validate_users,
)

_TYPE = "warren:index:VirtualHost"
_CONVERSION = "convert_classic_queues"


class VirtualHost(pulumi.ComponentResource):
    """A vhost with its exchanges, queues, bindings, policies and users, the same in each of its clusters.

    It changes and deletes only its own objects. A queue with messages or consumers stays when it is no longer
    declared, and when the component is deleted without `force_destroy`.

        shop = VirtualHost("shop", clusters=[east], queues={"work": {}}, users={"app": {"role": "consumer"}})
        Secret("mq", string_data=shop.credentials("app", east))

    Attributes:
        name: the vhost's name in RabbitMQ.
        user_credentials: what `credentials` returns, by cluster and user; secret.

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
    """

    ARGUMENTS: ClassVar[type[Model]] = VirtualHostArguments

    name: pulumi.Output[str]
    user_credentials: pulumi.Output[Mapping[str, Mapping[str, Mapping[str, str]]]]

    def __init__(
        self,
        name: str,
        *,
        clusters: Sequence[RabbitMQCluster | ClusterReference],
        passwords: Mapping[str, pulumi.Input[str]] | None = None,
        users_from: Mapping[str, VirtualHost] | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[VirtualHostKeywords],
    ) -> None:
        """Creates the vhost in each cluster.

        Args:
            clusters: clusters of this program, or references to those of another stack. Name all that
                can become primary, except for a `Failover`'s `peers`.
            passwords: your own passwords, by user; the others are generated. A user with `password: hashed`
                has its hash here.
            users_from: the vhost that has declared a user first, by user. Such an entry of `users` adds only
                rights, and the user keeps its password and limits.
        """
        identity = claim_identity(_TYPE, name, opts, ("warren:topology:Users", ""))
        self.vhost: str = arguments.get("vhost") or identity.name
        parser = self._describe_arguments(name)
        parser.refuse(validate_clusters(clusters))
        self.clusters = {refer_to(cluster).name: cluster for cluster in clusters}
        keywords = mark_given_passwords(arguments, passwords or {})
        self._is_converting, self._lenders = bool(keywords.get(_CONVERSION)), users_from or {}
        self.topology, checked = self._parse(parser, keywords)
        self._own_users = {
            key: one for key, one in self.topology.users.items() if key not in self._lenders
        }
        self.links: dict[str, LinkBase] = {}
        self.roles: Dr | None = None  # those that its links were validated with
        failovers = [getattr(cluster, "failover", None) for cluster in clusters]
        omitted = OmittedMembers(self.vhost, self.clusters, failovers)
        self._elsewhere = omitted.elsewhere
        parser.refuse(
            [
                *validate_users(self._own_users, passwords or {}, self._elsewhere),
                *self._validate_lenders(),
                *self._find_conflicts(),
                *omitted.find_errors(),
            ]
        )
        # A deployed vhost serves its other users, so it only gets a warning.
        parser.refuse(() if identity.urns else find_idle_producers(self.topology))
        passwords = check_passwords(
            "VirtualHost", name, passwords or {}, self.topology.users, list_brokers(clusters)
        )
        # The definitions are secret, so a preview shows what they are made from.
        declared = {"vhost": self.topology.vhosts[self.vhost], "users": self.topology.users}
        inputs = {
            "declared": render_declared(declared),
            **({_CONVERSION: True} if self._is_converting else {}),
        }
        if lent := [part for lender in self._lenders.values() for part in lender.parts]:
            opts = pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(depends_on=lent))
        super().__init__(
            _TYPE, name, inputs, identity.extend_options(build_object_options(allow_renewals(opts)))
        )
        generations = self.topology.password_generations
        self._users = Users(
            identity.name,
            UsersArgs(self._own_users, [], passwords, generations),
            pulumi.ResourceOptions(parent=self),
        )
        forced = bool(arguments.get("force_destroy"))
        self._applied = {
            key: self._add_to_cluster(f"{identity.name}-{key}", cluster, checked, forced=forced)
            for key, cluster in self.clusters.items()
        }
        self.parts = list_children(self)
        get_claims().additions += self.parts
        others = (one for one, dr in zip(clusters, failovers, strict=True) if dr is None)
        warn_of_omitted_regions([refer_to(cluster).facts for cluster in others], self)
        with use_wording(parser.wording):
            for text in list_topology_warnings(self.topology):
                pulumi.log.warn(text, self)
        self.name = pulumi.Output.from_input(self.vhost)
        credentials = {
            key: {user: self.credentials(user, cluster) for user in self.topology.users}
            for key, cluster in self.clusters.items()
        }
        self.user_credentials = pulumi.Output.secret(resolve_mapping(credentials))
        self.register_outputs({"name": self.name, **identity.outputs})

    def credentials(
        self, user: str, cluster: RabbitMQCluster | ClusterReference
    ) -> pulumi.Output[Mapping[str, str]]:
        """Returns a user's connection settings as the content of a Secret, in Service Binding's form; secret.

        `uri`, `host` and `port` are for pods in that cluster, whose namespace needs the label
        `warren/client: "true"`. `global-uri` is for applications outside it.

        Raises:
            ArgumentError: the vhost has no such user or cluster.
        """
        reference = refer_to(cluster)
        for key, value, known in (
            ("user", user, self.topology.users),
            ("cluster", reference.name, self.clusters),
        ):
            if value not in known:
                finding = (key, describe_undeclared(key, value, known))
                raise build_argument_error("VirtualHost.credentials", self.vhost, [finding])
        entries = reference.facts.apply(
            lambda facts: self._build_credentials(user, reference, facts)
        )
        applied = self._applied[reference.name].applied
        return pulumi.Output.secret(applied.apply(lambda _: entries))

    def _describe_arguments(self, name: str) -> StackArguments:
        vhost = cast("object", self.vhost)  # not validated yet
        root: Loc = ("topology", "vhosts", vhost if isinstance(vhost, str) else name)
        places: dict[str, Loc] = {key: (*root, key) for key in Vhost.model_fields}
        del places[_CONVERSION]  # its rule needs the roles, which the clusters' facts stand for
        places |= {key: ("topology", key) for key in ("users", "password_generations")}
        others = {"topology": {"vhosts": {root[-1]: {}}, "users": {}}}
        names = {f"topology.vhosts.{root[-1]}.": "", "topology.": "", "broker.": "the cluster's "}
        return StackArguments(
            "VirtualHost", name, VirtualHostArguments, places, others, root, names=names
        )

    def _parse(
        self, parser: StackArguments, arguments: Mapping[str, Any]
    ) -> tuple[Topology, pulumi.Output[object]]:
        """Returns the topology, and an Output that fails if it does not fit another stack's brokers."""

        def parse(regions: Mapping[str, RegionBase], *, with_rules: bool = True) -> Topology:
            others = {**parser.others, **describe_clusters(regions)}
            return replace(parser, others=others, with_rules=with_rules).parse(arguments).topology

        def parse_for_facts(facts: Mapping[str, ClusterFacts]) -> Topology:
            parser.refuse(find_unreplicated(facts, is_converting=self._is_converting))
            return parse({key: describe_region(key, known) for key, known in facts.items()})

        local = {key: one for key, one in self.clusters.items() if isinstance(one, RabbitMQCluster)}
        if len(local) == len(self.clusters):
            return parse_for_facts(
                {key: one.facts for key, one in local.items()}
            ), pulumi.Output.from_input(None)
        unknown = ExistingRegion(cloud="existing", context="unknown")
        topology = parse(dict.fromkeys(self.clusters, unknown), with_rules=False)
        facts = {key: refer_to(cluster).facts for key, cluster in self.clusters.items()}
        return topology, pulumi.Output.all(**facts).apply(parse_for_facts)

    def _validate_lenders(self) -> Iterator[Finding]:
        for name, lender in cast("Mapping[str, object]", self._lenders).items():
            loc, user = ("users_from", name), self.topology.users.get(name)
            if user is None:
                yield loc, "is not in users; write its role in this vhost there"
            elif not isinstance(lender, VirtualHost) or name not in lender._own_users:
                yield loc, f"should be the VirtualHost that has declared {name} first"
            elif missing := sorted(self.clusters.keys() - lender.clusters.keys()):
                yield (
                    loc,
                    f"{lender.vhost} is not in {missing[0]}, so neither is the user; add that cluster there",
                )
            elif user.is_operator:
                yield (
                    ("users", name, "role"),
                    "is for the whole cluster; write producer, consumer or application",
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
        for key, cluster in self.clusters.items():
            if not isinstance(cluster, RabbitMQCluster):
                continue
            own = cluster.settings.topology
            if self.vhost in (*own.vhosts, *cluster.additions.vhosts):
                yield "vhost", f"'{self.vhost}' is already declared in {key}; write another name"
            for user in sorted(self._own_users.keys() & {*own.users, *cluster.additions.users}):
                yield (
                    ("users", user),
                    f"is already declared in {key}; write another name, or name its vhost in users_from",
                )

    def _add_to_cluster(
        self, name: str, cluster: Cluster, checked: pulumi.Output[object], *, forced: bool
    ) -> OwnedDefinitions:
        reference = refer_to(cluster)
        topology = topology_in_region(self.topology, reference.name)
        if isinstance(cluster, RabbitMQCluster):
            cluster.additions.vhosts |= topology.vhosts
            cluster.additions.users |= set(topology.users)
            cluster.additions.warn_if_unwatched(self)
        known = pulumi.Output.all(reference.facts, self._users.shared, self._users.hashes, checked)
        document = known.apply(lambda values: self._render_document(cluster, *values[:3]))
        if self._is_converting:
            document = document.apply(lambda plain: add_conversion(plain, self.vhost))
        applied = OwnedDefinitions(
            name,
            OwnedDefinitionsArgs(
                owner=OwnerName("vhost", [self.vhost]),
                cluster=reference,
                document=document,
                agent_configuration=build_agent_configuration(reference.name, topology, []),
                always={
                    "operators": BUILT_IN_USERS,
                    **({"regional": True} if self._elsewhere else {}),
                },
                on_removal={
                    "fetched": {"vhost": self.vhost, "pattern": "^federation: "},
                    "force_destroy": [self.vhost] if forced else [],
                },
            ),
            reference.build_options(self),
        )
        if isinstance(cluster, RabbitMQCluster):
            cluster.additions.jobs.append(applied.job)
        return applied

    def _render_document(
        self,
        cluster: Cluster,
        facts: ClusterFacts,
        passwords: Mapping[str, str],
        hashes: Mapping[str, str],
    ) -> dict[str, Any]:
        """Returns a cluster's definitions, with their revision if another of the clusters can replace it."""

        def build(name: str) -> dict[str, Any]:
            return build_vhost_document(
                topology_in_region(self.topology, name), facts, passwords, hashes, self._lenders
            )

        own, candidates = refer_to(cluster).name, self.clusters.keys() & {*facts.candidates}
        if not candidates > {own}:
            return build(own)
        documents = {name: build(name) for name in candidates}
        is_local = isinstance(cluster, RabbitMQCluster)
        exclusions = list_exclusions(cluster.settings.dr, Topology()) if is_local else {}
        excluded = [vhost for vhost, patterns in exclusions.items() if patterns is None]
        group = f"{facts.context.prefix}vhost/{self.vhost}"
        return {
            **documents[own],
            "owner": {"revision": build_vhost_revision(group, documents, excluded)},
        }

    def _build_credentials(
        self, user: str, reference: ClusterReference, facts: ClusterFacts
    ) -> pulumi.Output[Mapping[str, str]]:
        names, applications = (
            BrokerNames(facts.context.namespace),
            self.topology.vhosts_by_application_user(),
        )
        certificate, users = facts.broker.certificate, self._lenders.get(user, self)._users
        args = UserSecretsArgs(
            namespace=names.namespace,
            labels={},
            host=f"{names.client_service}.{names.namespace}.svc",
            heartbeat=facts.broker.configuration.heartbeat,
            passwords={key: value for key, value in users.shared.items() if key == user},
            certificate_authority=reference.read("ca"),
            vhosts=(self.vhost,),
            applications=applications,
            client=reference.read("client").apply(
                lambda client: parse_client_outputs({**json.loads(client), "vhosts": applications})
            ),
            hashed=[user] if user in users.hashes else [],
            global_ca=certificate.ca if certificate else None,
        )
        return pulumi.Output.from_input(cast("Mapping[str, str]", build_secret_entries(args)[user]))
