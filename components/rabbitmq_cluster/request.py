"""Validates what a program asks of a `RabbitMQCluster`, before anything is registered."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any

import pulumi

from warren.components.clouds.clusters.cluster_base import ManagedCluster
from warren.components.clouds.clusters.host import get_hosts
from warren.components.failover.failover import Failover
from warren.components.failover.lost_clusters import mark_if_lost
from warren.components.failover.member import Member
from warren.components.guards import Owner
from warren.components.guards.load_balancers import find_replaced_load_balancer
from warren.components.guards.sample_values import check_sample_values
from warren.components.guards.unsafe import refuse_unsafe
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq_cluster.arguments import (
    describe_arguments,
    validate_kubernetes,
    validate_shape,
)
from warren.components.regions.backups import validate_password
from warren.components.regions.deployed_series import read_deployed_series
from warren.components.regions.hosting import Hosting
from warren.components.regions.running_context import build_context
from warren.components.settings import Settings
from warren.components.settings.keywords.validation import validate_secret_names
from warren.components.settings.rules.unsafe import find_unsafe
from warren.components.settings.rules.warnings import list_warnings
from warren.components.settings.series import keep_broker_series
from warren.components.settings.validation.model import Finding
from warren.components.shared.argument_names import use_wording
from warren.components.shared.internals import get_internals
from warren.components.shared.providers import find_provider_in_options
from warren.components.state.identity import claim_identity
from warren.components.state.namespaces import claim_namespace
from warren.components.state.resources import CLUSTER, CONFIG_MAP, NAMESPACE


@dataclass(frozen=True)
class ClusterObjects:
    """The arguments that are no settings: other components, and secrets."""

    kubernetes: ManagedCluster | None
    authority: CertificateAuthority | None
    failover: Failover | None
    logins: Mapping[str, pulumi.Input[str]]
    backup_password: pulumi.Input[str] | None


class ClusterRequest:
    """A cluster that is valid, and about to be created.

    Attributes:
        identity: its first name, and what the stack's state has of it.
        provider: the Kubernetes provider that the caller has chosen.
        hosting: its place in a cloud's `Cluster`, if that provider leads to one.
        own_settings: its settings as a cluster by itself.
        group: the members of its `Failover`.
        member: its place among those.
        settings: its settings with the other members as regions.
        owner: what its guard needs to know.
        options: those of its component.

    Raises:
        ArgumentError: the arguments are wrong.
    """

    def __init__(
        self,
        name: str,
        objects: ClusterObjects,
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
    ) -> None:
        self.objects = objects
        first_child = CONFIG_MAP if arguments.get("existing_namespace") else NAMESPACE
        self.identity = claim_identity(CLUSTER, name, opts, (first_child, ""))
        self._parser = replace(describe_arguments(self.identity.name), name=name)
        self._parser.refuse(validate_shape(arguments, objects.authority, objects.failover))
        self._parser.refuse(validate_password(arguments, objects.backup_password))
        self._parser.refuse(validate_kubernetes(objects.kubernetes, arguments, opts))

        if objects.kubernetes is not None:
            on_kubernetes = pulumi.ResourceOptions(providers=[objects.kubernetes.provider])
            opts = pulumi.ResourceOptions.merge(opts, on_kubernetes)
        self.provider = find_provider_in_options(opts, "kubernetes")
        self.own_settings = self._parse_settings(arguments)
        needed = dict.fromkeys(self.own_settings.login_secrets, "authentication.secrets lists it")
        self._parser.refuse(validate_secret_names("logins", objects.logins, needed))
        self._parser.refuse(claim_namespace(name, self.own_settings.namespace, self.provider))
        refuse_unsafe(self._find_unsafe(), self._parser.refuse_paths)

        self._take_role(opts)
        membership = self.member.membership if self.member else None
        self.owner = Owner("RabbitMQCluster", name, objects.authority, membership)

    def _parse_settings(self, arguments: Mapping[str, Any]) -> Settings:
        given = {key: value for key, value in arguments.items() if value is not None}
        failover = self.objects.failover
        primary = None if failover is None else get_internals(failover).dr.primary
        given |= keep_broker_series(given, self.identity.name, primary, read_deployed_series)
        # The rules for backups depend on the cloud.
        for_cloud = {"backup": given.pop("backup", None)} if self.objects.kubernetes else {}
        settings = self._parser.parse(given)
        check_sample_values("RabbitMQCluster", self._parser.name, arguments)
        self.hosting = None
        if host := get_hosts().get(self.provider):
            is_member = self.objects.failover is not None
            self.hosting = Hosting(host, self._parser, settings, is_member=is_member)
            if self.objects.kubernetes:
                self._parser = self.hosting.parser
                return self.hosting.parse_settings(for_cloud)
        return settings

    def _find_unsafe(self) -> Iterator[Finding]:
        # A member's own settings lack the standby that backs up its messages.
        unjudged = {"backup": None} if self.objects.failover else {}
        yield from find_unsafe(self.own_settings.model_copy(update=unjudged))
        for name, region in self.own_settings.regions.items():
            yield from find_replaced_load_balancer(name, region, name)
        if self.hosting and not self.objects.kubernetes:
            yield from self.hosting.find_public_load_balancer()

    def _take_role(self, opts: pulumi.ResourceOptions | None) -> None:
        if self.objects.failover is None:
            self.group = None
            self.member = None
            self.settings = mark_if_lost(self.own_settings)
            self.context = build_context(self.settings)
        else:
            self.group = get_internals(self.objects.failover)
            self.member = Member(
                self.group,
                self._parser,
                self.identity,
                self.own_settings,
                self.objects.authority,
                opts,
            )
            self.settings = self.member.settings
            self.context = self.member.context
            opts = self.member.options
        self.options = self.identity.extend_options(opts)

    def list_warnings(self) -> list[str]:
        with use_wording(describe_arguments(self.identity.name).wording):
            warnings = list_warnings(self.own_settings)
        if self.hosting and not self.objects.kubernetes:
            warnings += self.hosting.list_warnings()
        return warnings
