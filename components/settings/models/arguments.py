"""The keyword arguments of the public components, as models that share their fields with the stack file's.

The types of the arguments, their reference and the schema for other languages are generated from these.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, Any, Literal, cast

from pydantic import Field, create_model

from warren.components.settings.models.backup import Backup
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.clouds.existing.region import ExistingRegion
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.external import AmqpUri, External
from warren.components.settings.models.link_options import Ttl
from warren.components.settings.models.links import FederationLink, ShovelLink
from warren.components.settings.models.links.shovel import ShovelDestination, ShovelSource
from warren.components.settings.models.monitoring import Monitoring
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.peer_record import PeerRecord
from warren.components.settings.models.stack import LossName, Settings, Tls
from warren.components.settings.models.topology.permissions import Permission, TopicPermission
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.models.topology.users import User, VhostName
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import (
    CaCertificates,
    CidrInputs,
    ClassNameInput,
    DnsName,
    Label,
    ObjectName,
    Seconds,
    duration_seconds,
    make_dummy_name,
)
from warren.components.shared.pending import AcceptsOutput

Fields = dict[str, Any]


def take_fields(model: type[Model], *names: str) -> Fields:
    """Returns these fields of a model, for `create_model`."""
    return {name: (model.model_fields[name].annotation, model.model_fields[name]) for name in names}


def take_fields_except(model: type[Model], *names: str) -> Fields:
    return take_fields(model, *(name for name in model.model_fields if name not in names))


def _define_field(kind: Any, default: Any, description: str) -> tuple[Any, Any]:
    return kind, Field(default=default, description=description)


class AuthorityArguments(Model):
    """Arguments of `CertificateAuthority`."""

    common_name: Annotated[str, Field(min_length=1, max_length=64)] | None = Field(
        default=None, description="Name of a new CA; project, stack and component by default."
    )
    validity: Seconds = Field(
        default="3650d",
        description="Lifetime of a new CA. Changing it replaces the CA, and all its certificates.",
    )
    certificate: Annotated[CaCertificates, AcceptsOutput(make_dummy_name)] | None = Field(
        default=None, description="Certificate (PEM) of a root CA of your own, with `private_key`."
    )

    def find_errors(self) -> Iterator[Finding]:
        if duration_seconds(self.validity) < 3600:
            yield "validity", f"{self.validity} is too short; write 1h or more"
        for key in ("common_name", "validity"):
            if self.certificate is not None and key in self.model_fields_set:
                yield key, "has no effect with a certificate of your own; remove it"


ClusterArguments = create_model(
    "ClusterArguments",
    __base__=Model,
    __doc__="Arguments of `RabbitMQCluster`.",
    domain=_define_field(
        DnsName | None,
        None,
        "The brokers' certificate is valid for <name>.<domain> and amqp.<domain>. `Dns` needs it.",
    ),
    storage_class=_define_field(
        ClassNameInput | None,
        None,
        "StorageClass of the brokers' volumes; by default one for the cloud of `kubernetes`, or else the "
        "cluster's default one.",
    ),
    allowed_sources=_define_field(
        CidrInputs,
        [],
        "Address ranges (CIDR) that clients and the targets of links connect from. A load balancer needs "
        "them.",
    ),
    egress=_define_field(
        CidrInputs,
        [],
        "Address ranges (CIDR) of this cluster's outgoing connections. With them, a link to this cluster "
        "checks beforehand that its source lets them in.",
    ),
    **take_fields(Settings, "namespace", "shared_namespace", "tls", "mesh", "accept_loss"),
    backup=_define_field(
        Backup | None,
        None,
        "Scheduled backups, with `backup_password`. All members of a `Failover` need them. A cluster without "
        "a standby backs up its definitions alone.",
    ),
    **take_fields(ExistingRegion, "advertise", "management", "existing_namespace"),
    **take_fields(Topology, "password_generations"),
    **take_fields_except(Broker),
)

FailoverArguments = create_model(
    "FailoverArguments",
    __base__=Model,
    __doc__="Arguments of `Failover`.",
    **take_fields_except(Dr, "shape", "replicate", "fence"),
    **take_fields(Tls, "link_generations"),
    peers=_define_field(
        dict[Label, PeerRecord],
        {},
        "The members that other stacks deploy, by name: each cluster's output `peer`, as plain values. A "
        "cluster ignores its own entry, so all stacks can have the same.",
    ),
)

_Topics = dict[ObjectName, TopicPermission]

VhostUser = create_model(
    "VhostUser",
    __base__=Model,
    __doc__="A user of a `VirtualHost`.",
    **take_fields_except(User, "permissions", "topics"),
    permissions=_define_field(
        Permission | dict[VhostName, Permission] | None,
        None,
        "Permissions of a user with role application. They need not stand under the vhost's name.",
    ),
    topics=_define_field(
        _Topics | dict[VhostName, _Topics],
        {},
        "Topic permissions by topic exchange; no restriction for exchanges that are not listed.",
    ),
)

VirtualHostArguments = create_model(
    "VirtualHostArguments",
    __base__=Model,
    __doc__="Arguments of `VirtualHost`.",
    vhost=_define_field(VhostName | None, None, "Name in RabbitMQ; the component's by default."),
    users=_define_field(
        dict[ObjectName, VhostUser],
        {},
        "Users with the role producer, consumer, service, framework or application, by name.",
    ),
    force_destroy=_define_field(
        bool,
        False,
        "Whether deleting the component also deletes queues with messages. It has to be deployed before the "
        "deletion.",
    ),
    accept_loss=_define_field(
        list[LossName],
        [],
        "What the next update may drop, as its refusal names it: messages/VHOST. Remove it afterwards.",
    ),
    **take_fields(Topology, "password_generations"),
    **take_fields_except(Vhost),
)

_KEY_GENERATION = _define_field(
    Annotated[int, Field(ge=1, le=9999)],
    1,
    "Generation of the link's key. Raise it by one if the key may have leaked: the old one is then refused.",
)
_ENDS = ("kind", "from_", "to", "vhost")

FederationLinkArguments = create_model(
    "FederationLinkArguments",
    __base__=Model,
    __doc__="Arguments of `FederationLink`.",
    key_generation=_KEY_GENERATION,
    expires=_define_field(
        Ttl | None,
        None,
        "With an `ExternalBroker` as the source: time without a connection after which that broker deletes "
        "the link's queue, with its messages; never by default. A deployed link from such a broker keeps "
        "this argument and `message_ttl` as they are.",
    ),
    **take_fields_except(FederationLink, *_ENDS),
)

ShovelLinkArguments = create_model(
    "ShovelLinkArguments",
    __base__=Model,
    __doc__="Arguments of `ShovelLink`.",
    key_generation=_KEY_GENERATION,
    **{f"source_{key}": one for key, one in take_fields_except(ShovelSource).items()},
    **{f"destination_{key}": one for key, one in take_fields_except(ShovelDestination).items()},
    **take_fields_except(ShovelLink, *_ENDS, "name_", "source", "destination"),
)

_ExternalUri = cast("Any", Annotated[AmqpUri, AcceptsOutput("amqps://output-{}.invalid".format)])
_ExternalName = cast("Any", Annotated[ObjectName, AcceptsOutput(make_dummy_name)])
_ExternalCa = cast("Any", Annotated[CaCertificates, AcceptsOutput(make_dummy_name)])

ExternalBrokerArguments = create_model(
    "ExternalBrokerArguments",
    __base__=Model,
    __doc__="Arguments of `ExternalBroker`.",
    uri=_define_field(
        _ExternalUri | None,
        None,
        "Scheme, host and port, such as amqps://rabbit.example.com:5671.",
    ),
    ca=_define_field(
        _ExternalCa | None,
        None,
        "CA certificates (PEM) that sign its certificate; the public ones by default.",
    ),
    vhost=_define_field(
        _ExternalName | None, None, "Its vhost; by default the name of each link's own."
    ),
    user=_define_field(
        _ExternalName | None, None, "The user that links log in as, with `password`."
    ),
    **take_fields(External, "uris", "server_name", "heartbeat", "addresses", "namespace"),
)

MonitoringArguments = create_model(
    "MonitoringArguments",
    __base__=Model,
    __doc__="Arguments of `Monitoring`.",
    kind=_define_field(
        Literal["operator", "own"],
        "own",
        "own: a Prometheus and an Alertmanager beside the brokers. operator: objects for the cluster's "
        "Prometheus Operator.",
    ),
    **take_fields_except(Monitoring, "kind"),
)

EstateArguments = create_model(
    "EstateArguments",
    __base__=Model,
    __doc__="Arguments of `Estate`.",
    prefixed=_define_field(
        bool | None,
        None,
        "Whether the names of all resources begin with the estate's, so that a program can have several. "
        "True by default, except for the name `estate`, whose resources are those of a stack file.",
    ),
    **take_fields_except(Settings, "lab"),
)


def derive_dns_arguments(naming: type[NamingBase]) -> type[Model]:
    """Returns the arguments of a cloud's `Dns`.

    The clusters give the domain and the global name, and the provider gives what a stack file requires.
    """
    fields = take_fields_except(naming, "cloud", "record")
    for key, (kind, field) in fields.items():
        if field.is_required():
            text = f"{field.description.removesuffix('.')}; the provider's by default."
            constrained = cast("Any", Annotated[(kind, *field.metadata)])
            fields[key] = _define_field(constrained | None, None, text)
    name = f"{naming.__name__.removesuffix('Naming')}DnsArguments"
    return create_model(name, __base__=Model, __doc__="Arguments of `Dns`.", **fields)
