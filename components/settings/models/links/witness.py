"""Settings of the links to and from a witness. `dr.automatic` makes them; nobody declares one."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.links.replication import VHOST
from warren.components.settings.models.topology.vhost import Vhost


class WitnessLink(LinkBase):
    """Carries no messages: it is the user, the certificate and the vhost by which `to` gets roles."""

    kind: Literal["witness"] = "witness"  # pyright: ignore[reportIncompatibleVariableOverride]

    @classmethod
    def from_regions(cls, source: str, target: str) -> WitnessLink:
        """Makes a link without validation, which refuses the reserved name of its vhost."""
        link = cls.model_construct(from_=source, to=target, vhost=VHOST)
        return link.with_origin(("dr", "automatic", "witness"))

    def find_vhost(self, vhosts: Mapping[str, Vhost]) -> Vhost:
        """Returns an empty vhost: the stack declares nothing in this link's own."""
        del vhosts
        return Vhost()
