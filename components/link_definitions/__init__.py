"""RabbitMQ's definitions for links, with a module for each kind. All kinds share certificates and users."""

from warren.components.link_definitions.assemble import (
    build_link_definitions,
    describe_link_monitoring,
)
from warren.components.link_definitions.certificates import LinkCertificates, LinkCertificatesArgs
from warren.components.link_definitions.contract import LinkContext, Upstream
from warren.components.link_definitions.graph import list_linked_regions, list_upstream_regions

__all__ = [
    "LinkCertificates",
    "LinkCertificatesArgs",
    "LinkContext",
    "Upstream",
    "build_link_definitions",
    "describe_link_monitoring",
    "list_linked_regions",
    "list_upstream_regions",
]
