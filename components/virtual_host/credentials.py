"""The content of a Secret for a user of a `VirtualHost`."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, replace

import pulumi

from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.rabbitmq.cluster_reference import ClusterFacts, ClusterHandle
from warren.components.shared.large_outputs import gather_secret
from warren.components.shared.stack_outputs import parse_client_outputs
from warren.components.topology.user_secrets import (
    UserSecretsArgs,
    build_secret_entries,
    hold_brokers_settings,
)


@dataclass(frozen=True)
class Login:
    """A user of a vhost.

    Attributes:
        vhosts: the vhost, if the user has permissions there.
        password: None if only the user's applications know it.
    """

    user: str
    vhosts: list[str]
    password: pulumi.Output[str] | None


class ClusterCredentials:
    """Builds the connection settings of a vhost's users in one cluster."""

    def __init__(self, cluster: ClusterHandle) -> None:
        self._cluster = cluster
        self._facts = pulumi.Output.secret(cluster.facts)
        self._ca = cluster.read("ca")
        self._client = cluster.read("client").apply(
            lambda client: parse_client_outputs({**json.loads(client), "vhosts": {}})
        )

    def build_entries(self, login: Login) -> pulumi.Output[Mapping[str, str]]:
        """Returns the content of a user's Secret; secret."""
        return self._facts.apply(lambda facts: self._gather_entries(login, facts))

    def _gather_entries(
        self, login: Login, facts: ClusterFacts
    ) -> pulumi.Output[Mapping[str, str]]:
        names = BrokerNames(facts.context.namespace)
        applications = {login.user: login.vhosts}
        certificate = facts.broker.certificate
        args = UserSecretsArgs(
            namespace=names.namespace,
            labels={},
            host=f"{names.client_service}.{names.namespace}.svc",
            heartbeat=facts.broker.configuration.heartbeat,
            passwords={} if login.password is None else {login.user: login.password},
            certificate_authority=self._ca,
            vhosts=(),
            applications=applications,
            client=self._client.apply(lambda client: replace(client, vhosts=applications)),
            hashed=[login.user] if login.password is None else [],
            global_ca=certificate.ca if certificate else None,
        )
        held = hold_brokers_settings(args, self._cluster.held_client, facts.region)
        return gather_secret(build_secret_entries(held)[login.user])
