"""Settings that all kinds of links have, and the questions that each kind's model answers.

A kind's model adds its own keys and overrides the methods below. The rules in `rules/links.py` call them
and are the same for all kinds.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal, Self

from pydantic import Field, PrivateAttr

from warren.components.settings.models.topology.users import VhostName
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.settings.values import Label, parse_quantity

PRIMARY = "primary"
"""In the place of a region's name: whichever region is the primary."""

PARKING_QUEUE = "warren.parked"
"""The empty queue that links from the primary consume in a closed region."""

_HEARTBEAT_TO_PRIMARY = 5
"""Seconds. A lost primary's link holds the messages that it has fetched for up to three times this."""


@dataclass(frozen=True)
class LinkRoute:
    """A route of messages over a link.

    Attributes:
        source: "exchange" or "queue", and its name in the upstream region.
        target: the same in the downstream region.
        max_hops: maximum number of links that a message may cross, this one included; None if nothing counts
            them, so that nothing stops a loop.
        transport: what error messages call the transport ("shovel drain").
        on_demand: whether it only moves messages that consumers in the downstream region request.
    """

    source: tuple[str, str]
    target: tuple[str, str]
    max_hops: int | None
    transport: str
    on_demand: bool = False


class LinkBase(Model):
    """Carries messages from one region to another, within one vhost.

    Each kind's model overrides `kind` with its own Literal.
    """

    kind: str
    from_: Label = Field(
        alias="from",
        description="Upstream region, where messages are published; `primary` follows a failover.",
    )
    to: Label = Field(
        description="Downstream region, which runs the link and republishes the messages; `primary` follows "
        "a failover."
    )
    vhost: VhostName = Field(
        default="/", description="The vhost, which has the same name in both regions."
    )

    _origin: Loc = PrivateAttr(default=())
    _number: int | None = PrivateAttr(default=None)
    _primary_end: Literal["", "from", "to"] = PrivateAttr(default="")
    _primaries: tuple[str, ...] = PrivateAttr(default=())
    _named_source: str = PrivateAttr(default="")

    def find_errors(self) -> Iterator[Finding]:
        if self.from_ == self.to:
            yield (), f"from and to are both '{self.to}'; write another region for one of them"
        if self.from_ == PRIMARY and not getattr(self, "follow_primary", True):
            yield "follow_primary", "has no effect with the primary as the source; remove it"

    def with_origin(self, loc: Loc) -> Self:
        """Returns a copy of a generated link, whose errors are reported at the key that generated it."""
        made = self.model_copy()
        made._origin = loc
        return made

    def with_number(self, number: int) -> Self:
        """Returns a copy that knows its index in the stack's `links`."""
        made = self.model_copy()
        made._number = number
        return made

    def get_number(self, default: int) -> int:
        """Returns its index in the stack's `links`, if it was declared there."""
        return default if self._number is None else self._number

    def imply_primary(self) -> Self:
        """Returns a copy from `primary`, which remembers the region that was written."""
        made = self.model_copy(update={"from_": PRIMARY})
        made._named_source = self.from_
        return made

    def stop_following(self) -> Self:
        """Returns one possible primary's link as it is with `follow_primary: false`."""
        made = self.model_copy(update={"follow_primary": False})
        made._primary_end, made._primaries, made._named_source = "", (), ""
        return made

    @property
    def named_source(self) -> str:
        """The region that was written as the source, if it stands for the primary; otherwise empty."""
        return self._named_source

    def resolve_primary(self, number: int, regions: Sequence[str], *, follows: bool) -> list[Self]:
        """Returns a link for each region that `primary` stands for.

        Args:
            number: its index in the stack's `links`.
            follows: whether only the open region's link carries messages.
        """
        field = "from_" if self.from_ == PRIMARY else "to"
        is_hurried = follows and field == "to" and "heartbeat" not in self.model_fields_set
        keys = {"heartbeat": _HEARTBEAT_TO_PRIMARY} if is_hurried else {}
        numbered = self.with_number(number)
        links = [numbered.model_copy(update={field: name, **keys}) for name in regions]
        for link in links if follows else ():
            link._primary_end = "to" if field == "to" else "from"
            link._primaries = tuple(regions)
        return links

    @property
    def primary_end(self) -> Literal["", "from", "to"]:
        """The end that follows the primary, if any. The link is then that of one possible primary."""
        return self._primary_end

    @property
    def required_primary(self) -> str | None:
        """The region that has to be the primary for the link to carry messages, if any."""
        return {"from": self.from_, "to": self.to}.get(self._primary_end)

    @property
    def sources(self) -> tuple[str, ...]:
        """The regions that take turns in holding its backlog: `from`, or all that can become primary."""
        return self._primaries if self._primary_end == "from" else (self.from_,)

    @property
    def targets(self) -> tuple[str, ...]:
        """The regions that take turns in fetching its messages: `to`, or all that can become primary."""
        return self._primaries if self._primary_end == "to" else (self.to,)

    def find_obstacles_to_following(self, end: str) -> Iterator[tuple[str, str]]:
        """Yields the keys that keep this end, `from` or `to`, from following the primary, with the reason."""
        yield end, f"a link of kind {self.kind} joins two fixed regions; write a region's name"

    def find_vhost(self, vhosts: Mapping[str, Vhost]) -> Vhost:
        """Returns what the stack declares in the link's vhost."""
        return vhosts[self.vhost]

    def key_path(self, number: int, *keys: str | int) -> Loc:
        """Returns the path of the link with this index, or of one of its keys."""
        return self._origin or ("links", number, *keys)

    @property
    def pair(self) -> str:
        """Upstream and downstream region. All links of a pair share a certificate and a user, which has the
        permissions that they need together.

        A region's name has no dot, so pairs are unique; file names and Kubernetes keys may have one.
        """
        return f"{self.from_}.{self.to}"

    @property
    def name(self) -> str:
        """Identity of the link: its pair, vhost and kind."""
        return f"{self.pair}:{self._escaped_vhost}:{self.kind}"

    @property
    def _escaped_vhost(self) -> str:
        """The vhost in names, in which colons part the fields."""
        return self.vhost.replace("%", "%25").replace(":", "%3A")

    @property
    def duplicate_hint(self) -> str:
        """What to do about two links with the same name."""
        return "combine both patterns in one link: one|other"

    @property
    def needs_exclusive_source(self) -> bool:
        """Whether it has to be the only consumer of its source queues."""
        return False

    def names_by_pattern_key(self, vhost: Vhost) -> Mapping[str, Collection[str]]:
        """Returns, for each key that holds a pattern, the declared names that it is matched with."""
        del vhost
        return {}

    def validate_in_vhost(self, vhost: Vhost) -> Iterator[Finding]:
        """Reports what is wrong with its keys in this vhost."""
        del vhost
        return iter(())

    def readable_exchanges(self, vhost: Vhost) -> Sequence[str]:
        """Returns the declared exchanges that its user may read in the upstream region."""
        del vhost
        return ()

    def readable_names(self, vhost: Vhost) -> Sequence[str]:
        """Returns all objects in the upstream region that its user may read by their full name, and not by a
        prefix."""
        return [*self.readable_exchanges(vhost), *self.readable_queues(vhost)]

    def source_exchanges(self, vhost: Vhost) -> Sequence[str]:
        """Returns the declared exchanges that the upstream region must have."""
        return self.readable_exchanges(vhost)

    def exchanges_with_policy(self, vhost: Vhost) -> Sequence[str]:
        """Returns the declared exchanges that get a policy in the downstream region."""
        del vhost
        return ()

    def count_backlog_queues(self, vhost: Vhost) -> int:
        """Counts its queues with waiting messages in the upstream region. They share the disk space for
        links."""
        del vhost
        return 0

    def validate_name_lengths(self, vhost: Vhost, cluster: str) -> Iterator[Finding]:
        """Reports names in the upstream region that would be too long for a broker.

        Args:
            cluster: RabbitMQ's `cluster_name` of the downstream region.
        """
        del vhost, cluster
        return iter(())

    def count_auxiliary_queues(self, vhost: Vhost) -> int:
        """Counts its queues in the upstream region that hold almost nothing, such as one for heartbeats."""
        del vhost
        return 0

    def count_connections(self, vhost: Vhost) -> int:
        """Counts its connections to the upstream region."""
        return self.count_backlog_queues(vhost) + self.count_auxiliary_queues(vhost)

    def drained_queues(self, vhost: Vhost) -> Sequence[str]:
        """Returns the declared queues of the upstream region whose messages it moves."""
        del vhost
        return ()

    def readable_queues(self, vhost: Vhost) -> Sequence[str]:
        """Returns the declared queues of the upstream region that its user may read."""
        return self.drained_queues(vhost)

    def destination_queues(self, vhost: Vhost) -> Sequence[str]:
        """Returns the declared queues of the downstream region that it publishes to."""
        del vhost
        return ()

    def list_routes(self, vhost: Vhost) -> Sequence[LinkRoute]:
        """Returns its routes from one declared object to another."""
        del vhost
        return ()

    def list_declared_ends(self, vhost: Vhost) -> set[tuple[str, str]]:
        """Returns the exchanges and queues of its routes that lie in the stack's regions."""
        return {end for route in self.list_routes(vhost) for end in (route.source, route.target)}

    def own_downstream_queues(self, vhost: Vhost) -> Sequence[str]:
        """Returns warren's own queues that it needs in the downstream region; links may share them."""
        del vhost
        return ()

    def count_streams(self, vhost: Vhost) -> int:
        """Counts its streams in the downstream region."""
        del vhost
        return 0

    def max_disk_bytes(self, vhost: Vhost, region: str, backlog: int, stream: int) -> int:
        """Returns the maximum disk space that it uses on each broker of a region, in bytes.

        Args:
            region: any region; the link uses no space outside its two.
            backlog: default limit of a queue in bytes.
            stream: default limit of a stream in bytes.
        """
        del stream
        own = getattr(self, "max_backlog", None)
        each = backlog if own is None else int(parse_quantity(own))
        return self.count_backlog_queues(vhost) * each if region == self.from_ else 0

    def describe_no_match(self, key: str, vhost: Vhost) -> str:
        """Returns the error message for a pattern of "exchanges" or "queues" that matches no declared one."""
        declared = ", ".join(sorted(getattr(vhost, key))) or "none"
        return (
            f"'{getattr(self, key)}' matches no {key.removesuffix('s')} of vhost '{self.vhost}' "
            f"(declared: {declared})"
        )


def enumerate_links(links: Sequence[LinkBase]) -> Iterator[tuple[int, LinkBase]]:
    """Yields links with their index in the stack's `links`, which those that follow the primary share."""
    return ((link.get_number(place), link) for place, link in enumerate(links))


def find_consumer_hazard(vhost: Vhost, name: str) -> str | None:
    """Returns why a link that consumes a declared queue would stop applications; None if it would not."""
    queue = vhost.queues[name]
    if queue.single_active_consumer or queue.arguments.get("x-single-active-consumer"):
        return (
            f"'{name}' has a single active consumer, so either the link or the application would get "
            "no messages. Exclude the queue, or remove its single_active_consumer"
        )
    return None
