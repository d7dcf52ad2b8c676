"""The context of every component: project, stack, and names."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, replace

MAX_COMMON_NAME_LENGTH = 64
"""The longest common name of a certificate (RFC 5280, ub-common-name); Erlang refuses longer ones."""


@dataclass(frozen=True)
class Context:
    """Identity of a stack, which every component gets.

    Attributes:
        project: the Pulumi project that the component was first deployed in (`state/origin.py`).
        stack: likewise, the stack's name.
        domain: the DNS domain; a region's name is `<region>.<domain>`.
        namespace: Kubernetes namespace of the brokers.
        record: the first label of the global name, `<record>.<domain>`.
        lost: unavailable regions (`dr.lost`), whose clouds may not answer.
        prefix: begins the names of resources, so that a program can have several estates; "" or "<name>-".
        deployed_providers: package and name of the providers that warren has created for a program which
            passed its own to a release that ignored them.
        has_own_providers: whether a component that is given no provider creates one from its settings;
            otherwise it has the program's default provider.
        peer_names: each region that another stack deploys, with its `cluster_name`.
    """

    project: str
    stack: str
    domain: str
    namespace: str
    record: str = "amqp"
    lost: tuple[str, ...] = ()
    prefix: str = ""
    deployed_providers: frozenset[tuple[str, str]] = frozenset()
    has_own_providers: bool = True
    peer_names: tuple[tuple[str, str], ...] = ()

    def resource_name(self, name: str) -> str:
        """Returns the name in the stack's state of a region, or of what all regions share."""
        return f"{self.prefix}{name}"

    def for_clouds(self) -> Context:
        """Returns the context for a region's cloud, which knows the region by its `resource_name` alone."""
        return replace(self, prefix="", lost=tuple(map(self.resource_name, self.lost)))

    def may_be_lost(self, name: str, *, is_global: bool = False) -> bool:
        """Returns whether a component's cloud may not answer.

        Args:
            is_global: whether the component belongs to no region. Any lost region may have taken it along,
                as us-east-1 does Route 53's API.
        """
        return bool(self.lost) if is_global else name in self.lost

    @property
    def global_name(self) -> str:
        """Returns the name that follows the primary. Every server certificate contains it, also if the
        stack has no DNS zone.
        """
        return f"{self.record}.{self.domain}"

    def tags(self, region: str) -> dict[str, str]:
        """Returns the tags (labels) of a region's cloud resources, in lower case, which every cloud
        accepts.
        """
        return {"project": self.project, "stack": self.stack, "region": region}

    def cluster_name(self, region: str) -> str:
        """Returns RabbitMQ's `cluster_name`. It is unique, since federation identifies regions by it."""
        own = f"{self.project}-{self.stack}-{self.prefix}{region}"
        return dict(self.peer_names).get(region, own)

    def host(self, region: str) -> str:
        """Returns the region's DNS name, which its certificate contains."""
        return f"{region}.{self.domain}"

    def physical_name(self, name: str, limit: int) -> str:
        """Returns a resource's name in the cloud, prefixed by project and stack, and shortened to `limit`."""
        return shorten_name(f"{self.project}-{self.stack}-{self.prefix}{name}", limit)


def shorten_name(full: str, limit: int) -> str:
    """Truncates a name that exceeds `limit`, and appends a hash that keeps it unique."""
    if len(full) <= limit:
        return full
    digest = hashlib.sha256(full.encode()).hexdigest()[:6]
    return f"{full[: limit - 7].rstrip('-')}-{digest}"
