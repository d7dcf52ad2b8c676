"""All settings of a stack."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from warren.components.settings.models.backup import Backup
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.clouds.registry import Naming, Region
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.external import External, Migration
from warren.components.settings.models.links import Link, LinkBase
from warren.components.settings.models.links.witness import WitnessLink
from warren.components.settings.models.mesh import Mesh
from warren.components.settings.models.monitoring import Monitoring
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import DnsName, Duration, Label, duration_ms


class Tls(Model):
    """Lifetimes of the certificates of the stack's own CA."""

    ca_validity: Duration = Field(default="3650d", description="Lifetime of the CA certificate.")
    certificate_validity: Duration = Field(
        default="365d", description="Lifetime of server certificates."
    )
    link_validity: Duration | None = Field(
        default=None,
        description="Lifetime of links' client certificates. By default a new one lasts 395d, or "
        "`ca_validity` if that is less, and an existing one keeps its lifetime. Their keys are stored in "
        "another region, and can only be revoked by `link_generations`.",
    )
    # Generations only count upwards; their maximum catches a mistyped one.
    link_generations: dict[Label, Annotated[int, Field(ge=1, le=9999)]] = Field(
        default_factory=dict,
        description="Generation of the client keys of the links that a region runs, by region; 1 by "
        "default. Raise it by one if that region's keys may have leaked: the next `up` creates "
        "new keys and users, and the old ones are refused.",
    )
    server_generations: dict[Label, Annotated[int, Field(ge=1, le=9999)]] = Field(
        default_factory=dict,
        description="Generation of the keys of a region's server and inter-node certificates, by region; 1 "
        "by default. `warren rotate certificates` raises it.",
    )
    renew_before: Duration = Field(
        default="90d",
        description="`warren renew` and `up` renew certificates that expire within this time, without a "
        "restart of the brokers.",
    )

    @property
    def effective_link_validity(self) -> str:
        """The lifetime of a new link certificate."""
        return self.link_validity or min(_LINK_VALIDITY, self.ca_validity, key=duration_ms)

    def find_errors(self) -> Iterator[Finding]:
        """Reports lifetimes that are too short, or longer than that of the CA."""
        ca = duration_ms(self.ca_validity)
        if ca < _MIN_VALIDITY_MS:
            yield "ca_validity", f"{self.ca_validity} is too short; write 1h or more"
        lifetimes = {"certificate_validity": self.certificate_validity}
        # A default that the CA's lifetime has cut would only repeat the errors of certificate_validity.
        if self.link_validity or ca > duration_ms(_LINK_VALIDITY):
            lifetimes["link_validity"] = self.effective_link_validity
        for key, text in lifetimes.items():
            validity = duration_ms(text)
            if validity < _MIN_VALIDITY_MS:
                yield key, f"{text} is too short; write 1h or more"
            elif validity > ca:
                yield (
                    key,
                    f"{text} is longer than ca_validity ({self.ca_validity}), and a certificate is not "
                    "valid after its CA expires; shorten it",
                )
            elif duration_ms(self.renew_before) >= validity:
                yield (
                    "renew_before",
                    f"{self.renew_before} is not less than {key} ({text}), so every `up` would renew "
                    "the certificates; write less",
                )
        if duration_ms(self.renew_before) < _MIN_VALIDITY_MS:
            yield (
                "renew_before",
                f"{self.renew_before} is too short for an `up` to renew in time; write 1h or more",
            )


_LINK_VALIDITY = "395d"
"""A month more than the servers' certificates, whose end is noticed at once, and within the policy's 398."""

_MIN_VALIDITY_MS = 3_600_000
"""An hour, the unit of Pulumi's TLS provider."""


def _validate_loss_name(name: str) -> str:
    if not re.fullmatch(
        "ca|(region|brokers|series|untested|vhost|messages|volume|secret|lease|standby|switchover)/.+",
        name,
    ):
        raise ValueError(
            f"'{name[:60]}' names no loss; copy the name from the refusal, such as region/west"
        )
    return name


LossName = Annotated[str, AfterValidator(_validate_loss_name)]


class Lab(Model):
    """The lab that `warren up` starts on this machine. `pulumi up` ignores it."""

    regions: list[Label] = Field(
        min_length=1, description="Regions to start. Their contexts are lab-<region>."
    )
    rabbitmq: list[Literal["4.4", "4.3", "4.2", "4.0", "3.10"]] = Field(
        default=["4.3"],
        min_length=1,
        description="RabbitMQ series to build images for, as lab.local/rabbitmq:<series>.",
    )
    monitoring: bool = Field(
        default=False,
        description="Builds the image lab.local/monitoring:1 with Prometheus and Alertmanager.",
    )
    restic: bool = Field(
        default=False, description="Builds the image lab.local/restic:1, for `backup.image`."
    )
    round_trip: Duration | None = Field(
        default=None, description="Simulated round trip time between regions."
    )

    def find_errors(self) -> Iterator[Finding]:
        if len(set(self.regions)) != len(self.regions):
            yield "regions", "a region is listed twice; remove one"


class Settings(Model):
    """The `warren:` keys of a stack file."""

    domain: DnsName = Field(
        description="Domain of the stack. A region's host name, also in its certificate, is "
        "<region>.<domain>."
    )
    namespace: Label = Field(
        default="rabbitmq", description="Kubernetes namespace of the brokers in each cluster."
    )
    shared_namespace: bool = Field(
        default=False,
        description="Allows a namespace with other workloads, whose traffic network policies then block. "
        "Only for a stack that was created in such a namespace: changing the namespace would "
        "replace its brokers.",
    )
    production: bool = Field(
        default=False,
        description="Enables stricter policies. They require, among other things, images pinned by digest, "
        "a secrets provider with a key of its own, a standby, no classic queues, limits for all users and "
        "vhosts, and protection of all resources that hold messages. The stack's name has no effect.",
    )
    accept_loss: list[LossName] = Field(
        default_factory=list[str],
        description="What the next update may destroy, as its refusal names it: region/NAME, brokers/REGION, "
        "series/REGION, vhost/NAME, messages/VHOST, volume/NAME, secret/NAME, lease/REGION, "
        "standby/REGION, switchover/REGION or ca. Remove it after that update.",
    )
    regions: dict[Label, Region] = Field(min_length=1, description="By name.")
    links: list[Link] = Field(
        default_factory=list[LinkBase], description="Links that carry messages between regions."
    )
    topology: Topology = Field(
        default_factory=Topology,
        description="Vhosts, exchanges, queues and users; the same in all regions, except objects with the "
        "key `regions`.",
    )
    external: dict[Label, External] = Field(
        default_factory=dict, description="RabbitMQ clusters outside the stack, by name."
    )
    migration: Migration | None = Field(
        default=None, description="A move from one of them into the stack; none by default."
    )
    dr: Dr = Field(description="Roles of the regions, and the replication.")
    tls: Tls = Field(default_factory=Tls, description="Certificates of the stack's CA.")
    broker: Broker = Field(
        default_factory=Broker,
        description="Settings of the brokers in all regions; a region's own override them.",
    )
    naming: Naming | None = Field(default=None, description="DNS zone; none by default.")
    monitoring: Monitoring = Field(
        default_factory=Monitoring, description="Monitoring; none by default."
    )
    backup: Backup | None = Field(default=None, description="Backups; none by default.")
    mesh: Mesh = Field(
        default_factory=Mesh,
        description="Objects for an existing service mesh; none by default.",
    )
    lab: Lab | None = Field(default=None, description="The lab, for stacks that run on it.")

    @property
    def message_links(self) -> list[LinkBase]:
        """The links that carry messages: all but those of a witness."""
        return [link for link in self.links if not isinstance(link, WitnessLink)]

    @property
    def bare_witness(self) -> str | None:
        """The witness, if it only votes. One that is the end of a link serves applications too."""
        witness = self.dr.witness
        if witness is None or any(witness in (link.from_, link.to) for link in self.message_links):
            return None
        return witness

    def narrow_to_region(self, region: str) -> Settings:
        """Returns the settings that apply in a region: a bare witness gets nothing of applications."""
        if region != self.bare_witness:
            return self
        operators = {name: user for name, user in self.topology.users.items() if user.is_operator}
        users = {name: user.model_copy(update={"vhosts": None}) for name, user in operators.items()}
        return self.model_copy(
            update={
                "topology": self.topology.model_copy(update={"vhosts": {}, "users": users}),
                "links": [link for link in self.links if region in (link.from_, link.to)],
                "external": {},
                "migration": None,
            }
        )

    @property
    def brokers(self) -> list[Broker]:
        """The settings of each region's brokers."""
        return [region.broker for region in self.regions.values()]

    @property
    def login_secrets(self) -> dict[str, str]:
        """Keys of rabbitmq.conf whose values are among the stack's secrets, with a region that needs each."""
        return {
            key: name
            for name, region in self.regions.items()
            for key in region.broker.login_secrets
        }
