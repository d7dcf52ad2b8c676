"""Settings of links between regions: a model for each kind."""

from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.links.federation import FederationLink
from warren.components.settings.models.links.queue_federation import QueueFederationLink
from warren.components.settings.models.links.registry import (
    Link,
    LinkKind,
    kind_of_link,
    register_link_kind,
)
from warren.components.settings.models.links.shovel import ShovelLink
from warren.components.settings.models.links.users import certificate_file_stem, link_user_name

__all__ = [
    "FederationLink",
    "Link",
    "LinkBase",
    "LinkKind",
    "QueueFederationLink",
    "ShovelLink",
    "certificate_file_stem",
    "kind_of_link",
    "link_user_name",
    "register_link_kind",
]
