"""What a stack knows of a `Failover`'s member in another stack."""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator, Field

from warren.components.settings.models.region import (
    AMQPS_PORT,
    PRIMARY_PORT,
    validate_advertised_host,
)
from warren.components.settings.validation.model import Model
from warren.components.settings.values import Cidr, DnsName, Label

_Port = Annotated[int, Field(ge=1, le=65535)]


class PeerRecord(Model):
    """A member in another stack, as that cluster's output `peer` describes it. It has no secret."""

    host: Annotated[str, AfterValidator(validate_advertised_host)] = Field(
        description="The address of its load balancer."
    )
    cluster_name: str = Field(
        min_length=1, description="Its name in RabbitMQ: `<project>-<stack>-<cluster>`."
    )
    port: _Port = Field(default=AMQPS_PORT, description="The AMQPS port at that address.")
    primary_port: _Port = Field(
        default=PRIMARY_PORT, description="The port of the page /primary at that address."
    )
    egress: list[Cidr] = Field(
        default_factory=list[str],
        description="Address ranges (CIDR) of its outgoing connections, which the other members let in.",
    )
    replicas: Annotated[int, Field(ge=1)] = Field(default=3, description="Its number of brokers.")
    domain: DnsName | None = Field(
        default=None, description="Its domain. A member with another one is refused."
    )
    namespace: Label | None = Field(
        default=None, description="Its namespace. A member with another one is refused."
    )
    ca_digest: str | None = Field(
        default=None, description="The digest of its CA. A member with another CA is refused."
    )
    primary: Label | None = Field(
        default=None,
        description="The primary that its stack declared when it was exported. A failover does not change "
        "what the record is needed for, so it need not be exported again.",
    )
    epoch: Annotated[int, Field(ge=0)] = Field(
        default=0, description="The epoch of that role; 0 for a cluster without a `Failover`."
    )
    allowed_sources: list[Cidr] | None = Field(
        default=None,
        description="The address ranges that its load balancer lets in, for a `Dns` elsewhere.",
    )
