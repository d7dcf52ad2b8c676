"""Registry of the kinds of links. Only its entries distinguish them.

An entry has the kind's model and the name of the module that makes its definitions, since the settings do not
import Pulumi.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Annotated

from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.links.federation import FederationLink
from warren.components.settings.models.links.queue_federation import QueueFederationLink
from warren.components.settings.models.links.replication import ReplicationLink
from warren.components.settings.models.links.shovel import ShovelLink
from warren.components.settings.models.links.transports import SHOVEL, UPSTREAM, LinkTransport
from warren.components.settings.models.links.witness import WitnessLink
from warren.components.settings.validation.one_of import OneOf


@dataclass(frozen=True)
class LinkKind:
    """A kind of link.

    Attributes:
        key: value of a link's `kind`.
        component: the name of a module that is a `LinkModule` of `link_definitions/contract.py`.
        transports: RabbitMQ's runtime parameters that carry its messages.
        policy_keys: keys of RabbitMQ's policies that link an exchange or queue.
        backlog_prefixes: prefixes of the queues that RabbitMQ creates for it in the upstream region. A
            policy for each downstream region has to limit them.
        declared_prefixes: prefixes of the queues that it declares, which policies have to limit.
        readable_prefixes: prefixes of the queues that its user may read, followed by the downstream region's
            name and a dot. They begin with "warren.", which is reserved.
        removal_consequence: the consequence of removing a link, with the fields {source} and {to}.
        removal_summary: what happens to its messages, in a few words.
    """

    key: str
    model: type[LinkBase]
    component: str
    transports: tuple[LinkTransport, ...] = ()
    policy_keys: tuple[str, ...] = ()
    backlog_prefixes: tuple[str, ...] = ()
    declared_prefixes: tuple[str, ...] = ()
    readable_prefixes: tuple[str, ...] = ()
    removal_consequence: str = (
        "{to} gets no new messages from {source}. Undelivered messages stay in {source}, "
        "and are delivered if you add the link again."
    )
    removal_summary: str = "undelivered messages stay upstream"


DEFAULT = "federation"
"""The default kind."""

_FEDERATION = (
    "federation-upstream",
    "federation-upstream-pattern",
    "federation-upstream-set",
)

_BUILT_IN = (
    LinkKind(
        "federation",
        FederationLink,
        "warren.components.link_definitions.federation",
        transports=(UPSTREAM,),
        policy_keys=_FEDERATION,
        backlog_prefixes=("federation: ",),
    ),
    LinkKind(
        "queue-federation",
        QueueFederationLink,
        "warren.components.link_definitions.queue_federation",
        transports=(UPSTREAM,),
        policy_keys=_FEDERATION,
        removal_consequence="consumers in {to} get no more messages from {source}; they stay there.",
        removal_summary="no messages are lost",
    ),
    LinkKind(
        "shovel",
        ShovelLink,
        "warren.components.link_definitions.shovel",
        transports=(SHOVEL,),
        declared_prefixes=("warren.tee.",),
        readable_prefixes=("warren.tee.",),
    ),
)


_REPLICATION = LinkKind(
    "replication",
    ReplicationLink,
    "warren.components.link_definitions.replication",
    removal_consequence=(
        "{to} gets no replica of the queues of {source} any more, so a failover restores none of their "
        "messages."
    ),
    removal_summary="no queue is replicated any more",
)
"""Not among `kinds`, since it can't be declared."""

_WITNESS = LinkKind("witness", WitnessLink, "warren.components.link_definitions.witness")
"""Likewise."""

_KINDS = {kind.key: kind for kind in _BUILT_IN}


def register_link_kind(kind: LinkKind) -> None:
    """Adds a kind.

    Raises:
        ValueError: the key is already registered.
    """
    if kind.key in _KINDS:
        raise ValueError(f"kind of link '{kind.key}' is already registered")
    _KINDS[kind.key] = kind


def list_link_kinds() -> tuple[LinkKind, ...]:
    """Returns all kinds, in the order of their documentation."""
    return tuple(_KINDS.values())


def transports_by_component() -> dict[str, LinkTransport]:
    """Returns the transports of all kinds, by the parameter's component."""
    return {carrier.component: carrier for kind in list_link_kinds() for carrier in kind.transports}


def link_policy_keys() -> frozenset[str]:
    return frozenset(key for kind in list_link_kinds() for key in kind.policy_keys)


def backlog_queue_prefixes() -> tuple[str, ...]:
    """Returns the prefixes of the queues that RabbitMQ creates upstream, for all kinds."""
    return tuple(sorted({name for kind in list_link_kinds() for name in kind.backlog_prefixes}))


def declared_queue_prefixes() -> tuple[str, ...]:
    """Returns the prefixes of the queues that links declare and that policies have to limit, for all
    kinds."""
    return tuple(sorted({name for kind in list_link_kinds() for name in kind.declared_prefixes}))


def readable_queue_prefixes(region: str) -> tuple[str, ...]:
    """Returns the prefixes of the queues that the links to a region may read."""
    return tuple(
        sorted(
            {f"{name}{region}." for kind in list_link_kinds() for name in kind.readable_prefixes}
        )
    )


def find_link_kind(key: str) -> LinkKind:
    """Returns the kind of a key; for one that no longer exists, the default kind."""
    return _REPLICATION if key == _REPLICATION.key else _KINDS.get(key, _KINDS[DEFAULT])


def kind_of_link(link: LinkBase) -> LinkKind:
    if isinstance(link, WitnessLink):
        return _WITNESS
    return _REPLICATION if isinstance(link, ReplicationLink) else _KINDS[link.kind]


Link = Annotated[
    LinkBase,
    OneOf(
        "kind",
        lambda: {kind.key: kind.model for kind in list_link_kinds()},
        DEFAULT,
        "from, to and kind",
    ),
]
"""Any kind of link."""
