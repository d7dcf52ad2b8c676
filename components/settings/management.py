"""Settings of an Ingress for the management UI. None by default."""

from __future__ import annotations

from collections.abc import Iterator

from pydantic import Field

from components.settings.model import Finding, Model
from components.settings.open_ranges import EVERYWHERE, everybody
from components.settings.values import Cidr, DnsName, Label, LabelKey, ObjectRef


class ManagementIngress(Model):
    """An Ingress for RabbitMQ's management UI, with TLS and from the given address ranges only."""

    host: DnsName = Field(description="Host name of the management UI.")
    ingress_class: Label = Field(default="nginx", description="Ingress class.")
    controller_namespace: Label = Field(
        default="ingress-nginx",
        description="Namespace of the ingress controller, which network policies let connect to the UI.",
    )
    tls_secret: ObjectRef = Field(
        description="Existing TLS Secret in the brokers' namespace, from a CA that browsers trust."
    )
    allowed_sources: list[Cidr] = Field(
        min_length=1, description="Address ranges (CIDR) of the operators. 0.0.0.0/0 is refused."
    )
    annotations: dict[LabelKey, str] = Field(
        default_factory=dict, description="Additional annotations; they override warren's."
    )

    def findings(self) -> Iterator[Finding]:
        """Ranges that are open to everybody."""
        wide = [item for item in enumerate(self.allowed_sources) if item[1] in EVERYWHERE]
        for number, cidr in wide:
            yield (
                ("allowed_sources", number),
                f"{cidr} opens the management UI to the public internet; write your operators' ranges",
            )
        if not wide and everybody(self.allowed_sources):
            yield (
                "allowed_sources",
                "together these ranges open the management UI to the public internet; write your "
                "operators' ranges",
            )
