"""The class `VirtualHost`, with its arguments and outputs."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import ClassVar, Unpack

import pulumi

from warren.components.guards.objects import build_object_options
from warren.components.guards.protection import allow_renewals
from warren.components.rabbitmq.cluster_reference import ClusterReference
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.models.arguments import VirtualHostArguments
from warren.components.settings.validation.model import Model
from warren.components.shared.internals import HasInternals, get_internals
from warren.components.shared.sdk_internals import has_stack_resource
from warren.components.state.identity import claim_identity
from warren.components.state.resources import USERS
from warren.components.types import Input, VirtualHostKeywords
from warren.components.virtual_host.definitions import VhostDefinitions

_TYPE = "warren:index:VirtualHost"


class VirtualHost(pulumi.ComponentResource, HasInternals[VhostDefinitions]):
    """A vhost with its exchanges, queues, bindings, policies and users, the same in each of its clusters.

    It changes and deletes only its own objects. A queue with messages or consumers stays when it is no longer
    declared, and when the component is deleted without `force_destroy`.

        shop = VirtualHost("shop", clusters=[east], queues={"work": {}}, users={"app": {"role": "consumer"}})
        Secret("mq", string_data=shop.credentials("app", east), opts=east.resource_options())

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
    """

    _ARGUMENTS: ClassVar[type[Model]] = VirtualHostArguments

    name: pulumi.Output[str]
    """The vhost's name in RabbitMQ."""
    user_credentials: pulumi.Output[Mapping[str, Mapping[str, Mapping[str, str]]]]
    """What `credentials` returns, by cluster and user; secret."""

    def __init__(
        self,
        name: str,
        *,
        clusters: Sequence[RabbitMQCluster | ClusterReference],
        passwords: Mapping[str, Input[str]] | None = None,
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
        identity = claim_identity(_TYPE, name, opts, (USERS, ""))
        lenders = {user: _find_definitions(vhost) for user, vhost in (users_from or {}).items()}
        definitions = VhostDefinitions(identity, clusters, arguments, passwords or {}, lenders)
        definitions.check_effects()
        self._internals = definitions

        if needed := definitions.list_needed_parts():
            opts = pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(depends_on=needed))
        opts = identity.extend_options(build_object_options(allow_renewals(opts)))
        super().__init__(_TYPE, name, definitions.describe_inputs(), opts)
        definitions.create(self)
        definitions.log_warnings(self)

        # Another language has only `user_credentials`, so its program may hand out any of them.
        for cluster in () if has_stack_resource() else definitions.clusters:
            for user in definitions.topology.users:
                definitions.request_login(user, cluster)
        deployed = (vhost.name for vhost in definitions.logins.deployed.values())
        self.name = pulumi.Output.from_input(next(deployed, definitions.vhost))
        self.user_credentials = definitions.logins.build_all_credentials()
        self.register_outputs({"name": self.name, **identity.outputs})

    def credentials(
        self, user: str, cluster: RabbitMQCluster | ClusterReference
    ) -> pulumi.Output[Mapping[str, str]]:
        """Returns a user's connection settings as the content of a Secret, in Service Binding's form; secret.

        `uri`, `host` and `port` are for pods in that cluster, whose namespace needs the label
        `warren/client: "true"`. `global-uri` is for applications outside it.

        A failover returns the deployed settings, and creates the login if the brokers lack it.

        Raises:
            ArgumentError: the vhost has no such user or cluster.
        """
        return self._internals.build_credentials(user, cluster)


def _find_definitions(vhost: object) -> VhostDefinitions | None:
    return get_internals(vhost) if isinstance(vhost, VirtualHost) else None
