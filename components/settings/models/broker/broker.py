"""Settings of a region's RabbitMQ cluster, and the plugins, protocols and ports that follow from them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, Any, Literal, Self, cast

from pydantic import AfterValidator, Field, ModelWrapValidatorHandler, model_validator

from warren.components.settings.models.broker.annotations import (
    find_annotation_warnings,
    validate_annotations,
)
from warren.components.settings.models.broker.authentication import (
    Authentication,
    find_api_backend_warnings,
)
from warren.components.settings.models.broker.autoscaling import Autoscaling, require_odd
from warren.components.settings.models.broker.certificates import ClientCa, OwnCertificate
from warren.components.settings.models.broker.configuration import (
    Configuration,
    find_key_warnings,
    validate_keys_for_release,
)
from warren.components.settings.models.broker.placement import Placement
from warren.components.settings.models.broker.plugins import find_plugin_warnings, validate_plugins
from warren.components.settings.models.broker.pods import Pods
from warren.components.settings.models.broker.resources import Resources, validate_resources
from warren.components.settings.models.broker.service import (
    Service,
    find_extra_port_warnings,
    validate_extra_ports,
    validate_keys_of_type,
)
from warren.components.settings.rabbitmq.exchange_types import EXCHANGE_PLUGINS
from warren.components.settings.rabbitmq.images import (
    Image,
    parse_image_release,
    parse_image_series,
)
from warren.components.settings.rabbitmq.plugins import (
    DEFAULT_PLUGINS,
    DEFAULT_PLUGINS_SINCE_4_1,
    PROTOCOLS,
    PluginName,
    Protocol,
)
from warren.components.settings.rabbitmq.releases import releases_since
from warren.components.settings.rabbitmq.tested_series import TESTED_IMAGES, choose_series
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import (
    Bytes,
    Cidr,
    ClusterDomain,
    ObjectRefInput,
    Seconds,
    Series,
    parse_major_minor,
    parse_quantity,
)
from warren.components.shared.argument_names import name_key
from warren.components.shared.names.cluster import DEFAULT_CLUSTER_DOMAIN

PERMIT_GLOBAL_QOS = "deprecated_features.permit.global_qos"
GLOBAL_QOS_HAZARD = (
    "where global QoS is permitted, quorum queues and streams refuse consumers that set a prefetch for "
    "their whole channel (540 NOT_IMPLEMENTED)"
)

DEFAULT_WAL_BYTES = 512 * 2**20
"""RabbitMQ's default size of the write-ahead log of quorum queues."""

_LOG_FORMATTER = "log.console.formatter"


def _require_supported_series(value: str) -> str:
    if value.split(".", maxsplit=1)[0] != "4":
        raise ValueError(f"RabbitMQ {value} is not supported; write a 4.x series")
    return value


class Broker(Model):
    """A RabbitMQ cluster of one region."""

    image: Image = Field(
        default=TESTED_IMAGES[choose_series(None)],
        description="Container image; pin a digest in production. The default follows `version`: "
        f"{' or '.join(TESTED_IMAGES.values())}.",
    )
    version: Annotated[Series, AfterValidator(_require_supported_series)] = Field(
        default=choose_series(None),
        description="RabbitMQ release series of the image. It decides which settings are valid. The default "
        "follows the image's tag, and otherwise a deployed cluster keeps its series (docs/rabbitmq.md).",
    )
    image_pull_policy: Literal["Always", "IfNotPresent", "Never"] = Field(
        default="IfNotPresent", description="Image pull policy."
    )
    image_pull_secrets: list[ObjectRefInput] = Field(
        default_factory=list, description="Names of existing pull secrets in the namespace."
    )
    # RabbitMQ has no maximum. Each broker stores all metadata, so more than 9 only slow its changes.
    replicas: Annotated[int, Field(ge=1, le=9), AfterValidator(require_odd)] = Field(
        default=3,
        description="Number of brokers: 1 for development, otherwise odd; 3 or 5 are recommended.",
    )
    autoscaling: Autoscaling | None = Field(
        default=None,
        description="Adds brokers under load. Without it their number is fixed.",
    )
    storage: Bytes = Field(
        default="20Gi", description="Size of each broker's volume. An update grows smaller ones."
    )
    resources: Resources = Field(
        default_factory=Resources, description="CPU and memory of each broker."
    )
    plugins: list[PluginName] = Field(
        default_factory=list[str],
        # More than RabbitMQ ships.
        max_length=50,
        description="RabbitMQ plugins to enable in addition to warren's own, such as rabbitmq_mqtt. MQTT, "
        "STOMP and streams are offered by TLS only (docs/rabbitmq.md).",
    )
    authentication: Authentication | None = Field(
        default=None,
        description="Logins by LDAP, OAuth 2 or HTTP, in addition to RabbitMQ's own users; none by default.",
    )
    configuration: Configuration = Field(
        default_factory=Configuration, description="Settings of rabbitmq.conf."
    )
    placement: Placement = Field(default_factory=Placement, description="Scheduling.")
    pods: Pods = Field(
        default_factory=Pods,
        description="Annotations, labels, environment and security context of every pod (docs/rabbitmq.md).",
    )
    certificate: OwnCertificate | None = Field(
        default=None,
        description="Server certificate for applications, from your Secret or by cert-manager "
        "(docs/applications.md); from the stack's CA by default.",
    )
    client_ca: ClientCa | None = Field(
        default=None,
        description="Your CA for applications' client certificates (docs/applications.md); none by default.",
    )
    service: Service = Field(
        default_factory=Service,
        description="The Service that clients and other regions connect to.",
    )
    network_policies: bool = Field(
        default=True,
        description="NetworkPolicies that deny all traffic in the namespace except what the brokers need. "
        "Turn them off only if another tool writes them. They have no effect if the cluster's "
        "network plugin does not enforce them.",
    )
    resolvers: list[Cidr] = Field(
        default_factory=list[str],
        description="Address ranges (CIDR) of DNS servers that the network policies let pods query, in "
        "addition to pods in kube-system and 169.254.0.0/16. EKS Auto Mode needs the cluster's DNS address "
        "here, such as 172.20.0.10/32.",
    )
    cluster_domain: ClusterDomain = Field(
        default=DEFAULT_CLUSTER_DOMAIN,
        description="DNS domain of the Kubernetes cluster. It is part of the brokers' node names, so brokers "
        "that have run under one domain can't read their data under another.",
    )
    drain_timeout: Seconds = Field(
        default="10m",
        description="How long a stopping broker waits until the other brokers run and have caught up "
        "with its quorum queues and replicas.",
    )
    update_strategy: Literal["RollingUpdate", "OnDelete"] = Field(
        default="RollingUpdate",
        description="With OnDelete, `up` neither restarts brokers nor waits for them: they get changes by "
        "`warren restart`.",
    )
    # Generations only count upwards; the maximum catches a mistyped one.
    cookie_generation: Annotated[int, Field(ge=1, le=9999)] = Field(
        default=1,
        description="Generation of the Erlang cookie. Raise it to give the running brokers a new one.",
    )
    liveness_probe: bool = Field(
        default=False,
        description="Liveness probe of the broker. Off, as RabbitMQ recommends, since it would restart "
        "nodes that wait for their peers.",
    )

    @model_validator(mode="wrap")
    @classmethod
    def _derive_release(cls, values: Any, handler: ModelWrapValidatorHandler[Self]) -> Self:
        """Lets the defaults of `image` and `version` follow each other."""
        if not isinstance(values, dict):
            return handler(values)
        given = cast("dict[str, Any]", values)
        version = given.get("version", choose_series(given.get("image")))
        defaults = {"version": version}
        if isinstance(version, str) and version in TESTED_IMAGES:
            defaults["image"] = TESTED_IMAGES[version]
        broker = handler(defaults | given)
        broker.model_fields_set.difference_update(defaults.keys() - given.keys())
        return broker

    def find_errors(self) -> Iterator[Finding]:
        """Reports sizes that do not fit each other, and keys without an effect."""
        yield from validate_resources(self.resources, self.pods)
        yield from _validate_storage(self)
        yield from validate_keys_of_type(self.service)
        yield from validate_plugins(self.plugins, self.version, self.image)
        if self.configuration.additional:
            yield from validate_keys_for_release(
                self.configuration.additional, self.version, self.image
            )
        yield from validate_listener_keys(self)
        yield from validate_extra_ports(self.service, enabled_protocol_ports(self))
        yield from validate_annotations(
            self.service, enabled_protocol_ports(self), self.configuration.additional
        )
        if (
            self.configuration.log_format == "json"
            and _LOG_FORMATTER in self.configuration.additional
        ):
            yield (
                ("configuration", "additional", _LOG_FORMATTER),
                "log_format: json sets this key; remove one of them",
            )
        if self.autoscaling is not None:
            yield from self.autoscaling.find_broker_conflicts(
                self.replicas, self.configuration.additional
            )
        yield from _validate_release(self)

    @property
    def warnings(self) -> list[Finding]:
        """Valid settings that may be a mistake."""
        return [
            *_find_storage_warnings(self),
            *_find_global_qos_warnings(self),
            *find_plugin_warnings(self.plugins, self.version, self.image),
            *find_key_warnings(
                self.configuration.additional, self.version, self.image, enabled_plugins(self)
            ),
            *find_api_backend_warnings(self.configuration.additional),
            *find_extra_port_warnings(self.service, enabled_protocol_ports(self)),
            *find_annotation_warnings(self.service),
        ]

    @property
    def login_secrets(self) -> list[str]:
        """Keys of rabbitmq.conf whose values are among the stack's secrets."""
        return [] if self.authentication is None else self.authentication.secrets

    @property
    def max_replicas(self) -> int:
        """Maximum number of brokers, autoscaling included."""
        return self.autoscaling.max_replicas if self.autoscaling else self.replicas

    def is_at_least(self, major: int, minor: int) -> bool:
        """Returns whether the image's series is the given one or newer."""
        return parse_major_minor(self.version) >= (major, minor)

    def is_older_than(self, release: tuple[int, int, int]) -> bool:
        """Returns whether the image is known to be older. One that names no patch release may be any."""
        if (pinned := parse_image_release(self.image)) is not None:
            return pinned < release
        return not self.is_at_least(*release[:2])


def _validate_release(broker: Broker) -> Iterator[Finding]:
    image_series = parse_image_series(broker.image)
    if image_series in (None, broker.version):
        return
    if "image" in broker.model_fields_set:
        yield (
            "version",
            f"'{broker.version}', but the image is RabbitMQ {image_series} ({broker.image}); write version: "
            f'"{image_series}", or change the image',
        )
    else:
        yield "image", f"missing; warren has no default for RabbitMQ {broker.version}, so write one"


def _validate_storage(broker: Broker) -> Iterator[Finding]:
    limit = broker.configuration.disk_free_limit
    if parse_quantity(limit) < parse_quantity(broker.storage):
        return
    if "disk_free_limit" in broker.configuration.model_fields_set:
        yield (
            ("configuration", "disk_free_limit"),
            f"{limit} is not less than storage ({broker.storage}), so the disk alarm would never "
            "clear; lower it, or raise storage",
        )
    else:
        yield (
            "storage",
            f"{broker.storage} is not more than the {limit} that brokers keep free by default, so the disk "
            "alarm would never clear; raise it, or write a lower "
            f"{name_key('broker.configuration.disk_free_limit')}",
        )


def _find_storage_warnings(broker: Broker) -> Iterator[Finding]:
    limit = broker.configuration.disk_free_limit
    room = int(parse_quantity(broker.storage) - parse_quantity(limit))
    if room < DEFAULT_WAL_BYTES:
        yield (
            "storage",
            f"{broker.storage} leaves {room // 2**20} MiB until the disk alarm blocks publishers, which the "
            "write-ahead log may fill even if all queues are empty; raise it, or write a "
            f"{name_key('broker.configuration.disk_free_limit')} below {limit}",
        )


def _find_global_qos_warnings(broker: Broker) -> Iterator[Finding]:
    if str(broker.configuration.additional.get(PERMIT_GLOBAL_QOS)).lower() == "true":
        yield (
            ("configuration", "additional", PERMIT_GLOBAL_QOS),
            f"{GLOBAL_QOS_HAZARD}; write false, which applies that prefetch to each consumer",
        )


def enabled_plugins(broker: Broker) -> frozenset[str]:
    """Returns the enabled plugins by their names in `enabled_plugins`, without those that they need."""
    newer = DEFAULT_PLUGINS_SINCE_4_1 if broker.is_at_least(4, 1) else frozenset[str]()
    logins = frozenset[str]() if broker.authentication is None else broker.authentication.plugins
    return DEFAULT_PLUGINS | newer | logins | frozenset(broker.plugins)


def enabled_protocols(broker: Broker) -> tuple[Protocol, ...]:
    """Returns the protocols of the enabled plugins, and of those that they need."""
    if not broker.plugins:
        return ()
    plugins = releases_since(parse_major_minor(broker.version))[-1].with_dependencies(
        enabled_plugins(broker)
    )
    return tuple(protocol for protocol in PROTOCOLS if protocol.plugin in plugins)


def enabled_protocol_ports(broker: Broker) -> dict[str, int]:
    return {protocol.name: protocol.port for protocol in enabled_protocols(broker)}


def validate_listener_keys(broker: Broker) -> Iterator[Finding]:
    """Reports additional keys that would change a protocol's listeners."""
    for protocol in enabled_protocols(broker):
        for key in broker.configuration.additional:
            if f"{key}.".startswith(tuple(f"{prefix}." for prefix in protocol.listeners)):
                yield (
                    ("configuration", "additional", key),
                    f"warren sets the listeners: {protocol.name} by TLS on {protocol.port}, and none "
                    "without TLS; remove the key",
                )


def client_ports(broker: Broker) -> list[int]:
    """Returns the ports of the pods that clients may connect to, for plugins' protocols and extra ports."""
    extra = (item.listener_port for item in broker.service.extra_ports.values())
    return list(dict.fromkeys((*enabled_protocol_ports(broker).values(), *extra)))


QUORUM_GROUP_SIZE = 3
"""Default number of members of a quorum queue (RabbitMQ, "Quorum Queues")."""


def choose_leader_locator(broker: Broker, *, classic_queues: bool) -> str:
    """Returns `queue_leader_locator`: the stack's, or `balanced` where that spreads messages and not only
    leaders.

    `up` declares queues through one broker, which has them all with RabbitMQ's `client-local`. If each broker
    has a member of each queue anyway, that needs less CPU (docs/benchmarks.md, Tuning).
    """
    spread = classic_queues or broker.max_replicas > QUORUM_GROUP_SIZE
    return broker.configuration.queue_leader_locator or ("balanced" if spread else "client-local")


def find_missing_exchange_plugin(kind: str, broker: Broker) -> str | None:
    """Returns the plugin that an exchange type needs and the brokers do not enable, or None."""
    if kind == "x-modulus-hash" and broker.is_at_least(4, 3):
        return None  # RabbitMQ's own since then (release notes of 4.3.0)
    plugin = EXCHANGE_PLUGINS.get(kind)
    return None if plugin is None or plugin in enabled_plugins(broker) else plugin
