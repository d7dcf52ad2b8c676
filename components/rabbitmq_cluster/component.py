"""The class `RabbitMQCluster`, with its arguments and outputs."""

from __future__ import annotations

from collections.abc import Generator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Any, ClassVar, Unpack

import pulumi

from warren.components.clouds.clusters.cluster_base import ManagedCluster
from warren.components.failover.failover import Failover
from warren.components.failover.member import describe_peer_record
from warren.components.guards import guard_component
from warren.components.hold.outputs import hold_output
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq_cluster.creation import (
    Creation,
    complete_cluster,
    create_region,
)
from warren.components.rabbitmq_cluster.request import ClusterObjects, ClusterRequest
from warren.components.regions.offering import FACTS
from warren.components.regions.region import RegionComponent
from warren.components.settings.models.arguments import ClusterArguments
from warren.components.settings.validation.model import Model
from warren.components.shared.inputs import resolve_mapping
from warren.components.shared.internals import get_internals
from warren.components.shared.state_format import FORMAT_OUTPUT, STATE_FORMAT
from warren.components.state.resources import CLUSTER
from warren.components.types import Input, RabbitMQClusterKeywords


class RabbitMQCluster(RegionComponent):
    """A RabbitMQ cluster in a namespace of its own, with TLS, network policies and an administrator.

    It runs in `kubernetes`, or where the provider of its options leads. It refuses an update that would lose
    its messages.

        east = RabbitMQCluster("east", allowed_sources=["10.0.0.0/16"], opts=ResourceOptions(provider=mine))

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
        RefusedError: the update would destroy something that `accept_loss` does not name.
    """

    _ARGUMENTS: ClassVar[type[Model]] = ClusterArguments

    host: pulumi.Output[str]
    """The address of the load balancer, or the one in `advertise`."""
    port: pulumi.Output[int]
    """The AMQPS port at that address."""
    server_name: pulumi.Output[str]
    """The name to verify in the brokers' certificate, whatever the address."""
    uri: pulumi.Output[str]
    """The AMQPS URI, without credentials."""
    ca: pulumi.Output[str]
    """The CA certificate (PEM) that clients need to trust."""
    namespace: pulumi.Output[str]
    """The brokers' namespace."""
    passwords: pulumi.Output[Mapping[str, str]]
    """The passwords of the users `admin` and `monitoring`, for the management API; secret."""
    reference: pulumi.Output[Mapping[str, str]]
    """What another stack needs to add a vhost. It has no secret."""
    peer: pulumi.Output[Mapping[str, Any]]
    """What another stack needs to add a standby: an entry of `Failover`'s `peers`. It has no secret."""
    authority: CertificateAuthority
    """The CA of its certificates, to pass to the clusters that it is linked with."""
    failover: Failover | None = None
    """The `Failover` that it was given, if any."""

    def __init__(
        self,
        name: str,
        *,
        kubernetes: ManagedCluster | None = None,
        authority: CertificateAuthority | None = None,
        failover: Failover | None = None,
        logins: Mapping[str, Input[str]] | None = None,
        backup_password: Input[str] | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[RabbitMQClusterKeywords],
    ) -> None:
        """Creates the cluster.

        Args:
            name: also the first label of its host name, and its region in metrics. Those keep their first
                name if you rename the component with an alias.
            kubernetes: an `aws.Cluster`, `azure.Cluster` or `gcp.Cluster`. The brokers get a storage class
                and reserved addresses there, and their firewall lets in their links and a `Dns`' checks.
            authority: the CA of its certificates; by default one of its own, or the one that it has from a
                removed cluster. Linked clusters need the same, and so do the members of a `Failover`.
            failover: makes it a primary, a standby or a witness, as the roles say of its name.
            logins: the secrets of `authentication`, by their keys in rabbitmq.conf.
            backup_password: the password that encrypts the backups; the same for all members.
        """
        self.failover = failover
        objects = ClusterObjects(kubernetes, authority, failover, logins or {}, backup_password)
        with self._prepare_creation(name, objects, arguments, opts) as creation:
            super().__init__(creation.type_token, name, None, creation.options)
            self._internals = creation.create_region(self)
            self._publish_outputs(creation.outputs)

    def resource_options(self) -> pulumi.ResourceOptions:
        """Returns the options for your own objects in this cluster's Kubernetes cluster.

        They have the cluster's provider. While the cluster is lost, they leave the objects as they are, so
        that these neither delay nor fail a failover. Children of a component inherit them, and
        `ResourceOptions.merge` joins them with others. Adding them to a deployed object replaces nothing.

            Namespace("orders", opts=east.resource_options())
        """
        return self._internals.application_options.build_options()

    @contextmanager
    def _prepare_creation(
        self,
        name: str,
        objects: ClusterObjects,
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
    ) -> Generator[Creation]:
        """Validates the arguments, and guards the resources that are created meanwhile."""
        with _abandon_on_error(objects.failover):
            request = ClusterRequest(name, objects, arguments, opts)
            with guard_component(
                request.owner, request.context, request.settings, request.options
            ) as guarded:
                create = partial(create_region, request=request)
                yield Creation(CLUSTER, guarded, create, request.identity.outputs)
            complete_cluster(self, request)

    def _publish_outputs(self, more_outputs: Mapping[str, Any]) -> None:
        region = self._internals
        self.authority = region.authority
        self.host = hold_output(self, "host", region.broker.host)
        self.port = hold_output(self, "port", region.broker.port)
        self.server_name = hold_output(self, "server_name", region.broker.server_name)
        self.uri = hold_output(self, "uri", region.outputs("active").amqps)
        self.ca = region.authority.certificate
        self.namespace = pulumi.Output.from_input(region.context.namespace)
        operators = region.stack.users.operators[region.region]
        self.passwords = pulumi.Output.secret(resolve_mapping(operators))
        self.reference = pulumi.Output.from_input(region.as_reference.entries)
        self.peer = describe_peer_record(region, has_role=self.failover is not None)
        self.register_outputs(
            {
                "host": self.host,
                "port": self.port,
                "server_name": self.server_name,
                "uri": self.uri,
                "namespace": self.namespace,
                "peer": self.peer,
                FACTS: region.as_reference.read("cluster"),
                FORMAT_OUTPUT: STATE_FORMAT,
                **more_outputs,
            }
        )


@contextmanager
def _abandon_on_error(failover: object) -> Generator[None]:
    """Lets the members that wait for this one fail with it."""
    try:
        yield
    except Exception as error:
        if isinstance(failover, Failover):
            get_internals(failover).abandon(error)
        raise
