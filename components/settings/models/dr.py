"""Settings of disaster recovery: the regions' roles, and what is replicated between them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, Literal

from pydantic import BeforeValidator, Field

from warren.components.settings.models.automatic import AutomaticFailover
from warren.components.settings.models.topology.exchanges import (
    build_exact_pattern,
    exchanges_in_use,
)
from warren.components.settings.models.topology.routing import dead_letter_targets, reachable_queues
from warren.components.settings.models.topology.topology import Topology, is_in_region
from warren.components.settings.models.topology.users import VhostName
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.patterns import may_match_pattern
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import Duration, Label, Regex, duration_ms

Shape = Literal["active-passive", "active-active", "none"]

ALL_VHOSTS = ""
"""The key of the patterns that hold in every vhost. No vhost has this name."""

NEEDS_STANDBY = "needs a standby with a replica; write dr.standby without dr.shape: none"

_VHOST = "Their vhost, which the stack need not declare. By default all vhosts."


class Exclusion(Model):
    """Queues that are not replicated. Write `vhost`, `queues` or both."""

    vhost: VhostName | None = Field(default=None, description=_VHOST)
    queues: Regex | None = Field(
        default=None,
        description="Regular expression on queue names. By default the whole vhost stays out, with its "
        "definitions.",
    )

    @property
    def matches_every_name(self) -> bool:
        """Whether no queue escapes `queues`, as far as samples and the pattern's own words show."""
        pattern = self.queues or ""
        words = re.findall(r"[\w.:-]+", pattern.replace("\\", ""))
        return all(may_match_pattern(pattern, name) for name in ("a", "Z", "0", "x.y-z", *words))


class OrderedQueues(Model):
    """Quorum queues that keep their order through a failover."""

    vhost: VhostName | None = Field(default=None, description=_VHOST)
    queues: Regex | None = Field(
        default=None,
        description="Regular expression on queue names. By default all quorum queues.",
    )


class SynchronousQueues(OrderedQueues):
    """Quorum queues whose confirms wait for a standby."""


class Synchronous(Model):
    """A publisher gets its confirm only when a standby has the message too."""

    queues: list[SynchronousQueues] = Field(
        min_length=1,
        description="The quorum queues, also those that applications declare. Other queues don't wait.",
    )
    without_standby: Literal["refuse", "continue"] = Field(
        description="What the primary does while no standby answers, as after a failover between two "
        "regions. refuse: it nacks publishes to these queues at once, and enqueues nothing. continue: it "
        "confirms them alone, and they can be lost with it. Both raise an alert, and end when a "
        "standby is back.",
    )
    timeout: Duration = Field(
        default="20s",
        description="A publish that has waited this long is nacked, though its message stays in the queue. "
        "A standby is given up after half of it. 5s to 5m.",
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports a timeout outside its range."""
        if not duration_ms("5s") <= duration_ms(self.timeout) <= duration_ms("5m"):
            yield "timeout", f"{self.timeout} is out of range; write 5s to 5m"


ROLE_KEYS = ("primary", "standby", "epoch", "lost", "opened_epoch")
"""The keys of `dr` that a promotion changes."""


def _refuse_standby_copies(value: object) -> object:
    if value in ("exchanges", "both"):
        raise ValueError(
            "standby copies are gone; remove this key. A deployed stack needs the steps of "
            "docs/upgrading.md#standby-copies first"
        )
    return value


class Dr(Model):
    """Roles of the regions, and what is replicated between them."""

    primary: Label = Field(description="The primary region, which applications connect to.")
    standby: list[Label] = Field(
        default_factory=list,
        description="Regions that can become primary. Each keeps a replica of the primary's queues, and is "
        "fenced: closed to applications until it is promoted. That needs RabbitMQ 4.3 or later. See "
        "docs/replication.md.",
    )
    lost: list[Label] = Field(
        default_factory=list,
        description="Regions that are unavailable. `up`, `down` and `status` do not connect to them and "
        "leave their resources unchanged. Keep such a region declared, usually as a standby, "
        "so that its links stay. Remove it from this list when it is back: the next "
        "`up` applies what it missed.",
    )
    epoch: Annotated[int, Field(ge=1, le=1_000_000_000)] = Field(
        default=1,
        description="Number of the present role assignment. Raise it by one whenever you change the "
        "primary: regions accept the primary of the highest epoch.",
    )
    hold_changes: bool = Field(
        default=True,
        description="Whether a failover's update changes only roles, and leaves all else to the next "
        "update. Write false if the new primary can't open without another change, such as a larger disk.",
    )
    opened_epoch: Annotated[int, Field(ge=1, le=1_000_000_000)] | None = Field(
        default=None,
        description="The epoch at which `warren failover` has seen the new primary open; the command writes "
        "it. An update at that epoch is no failover any more, and holds no change.",
    )
    shape: Shape = Field(
        default_factory=lambda given: "active-passive" if given.get("standby") else "none",
        description="active-passive, the default with a standby: only the primary is open. active-active: "
        "all regions are open and keep replicas of each other's queues, and another region takes over the "
        "traffic of a lost one. none, the default without a standby: no replica and no fence, only the "
        "links under warren:links. A change from or to none restarts the brokers one by one.",
    )
    replicate: Annotated[Literal["queues"] | None, BeforeValidator(_refuse_standby_copies)] = Field(
        default=None, description="Has no effect: every shape but none replicates the queues."
    )
    exclude: list[Exclusion] = Field(
        default_factory=list[Exclusion], description="Queues and streams that are not replicated."
    )
    ordered: list[OrderedQueues] = Field(
        default_factory=list[OrderedQueues],
        description="Quorum queues that keep their order through a failover: their publishers wait "
        "until the queue's old messages are restored. Queues with a single active consumer "
        "do so without being listed, and in a switchover all queues do. The last messages of a lost region "
        "still come late, when it is back. It needs a standby.",
    )
    synchronous: Synchronous | None = Field(
        default=None,
        description="Quorum queues that confirm a message only when a standby has it; off by default. It "
        "needs active-passive. Changing it restarts no broker. See "
        "docs/synchronous-queues.md.",
    )
    fence: bool | None = Field(
        default=None, description="Has no effect: every shape but none is fenced."
    )
    without_quorum: Literal["closed", "open"] = Field(
        default="closed",
        description="What a fenced primary does after a restart of all its brokers while no majority of "
        "the regions answers, so that it may have been replaced: stay closed, or open after 30 "
        "seconds, at the risk of two primaries. Without dr.automatic, a region in dr.lost that has been "
        "silent since is not waited for in either case.",
    )
    automatic: AutomaticFailover | None = Field(
        default=None,
        description="Failover without a person; off by default, and `{}` turns it on. It needs three voters: "
        "the primary, the standbys and a witness. Turning it on or off restarts the brokers one by one. See "
        "docs/automatic-failover.md.",
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports keys that contradict the shape."""
        if self.replicates_queues and self.fence is False:
            yield (
                "fence",
                "a standby is always fenced, since that decides whose queues count; remove this key, or "
                "write dr.shape: none to go without a replica",
            )
        for key in ("replicate", "fence"):
            if getattr(self, key) and not self.replicates_queues:
                yield key, f"{NEEDS_STANDBY}, or remove it"

    @property
    def witness(self) -> str | None:
        """The region that only votes, if there is one."""
        return None if self.automatic is None else self.automatic.witness

    @property
    def voters(self) -> tuple[str, ...]:
        """The regions that can become primary, and the witness."""
        return tuple(dict.fromkeys([*self.candidates, *filter(None, [self.witness])]))

    @property
    def candidates(self) -> tuple[str, ...]:
        """The regions that can become primary."""
        return tuple(dict.fromkeys([self.primary, *self.standby]))

    @property
    def replicates_queues(self) -> bool:
        """Whether the regions that can become primary are fenced, and replicate each other's queues."""
        return self.shape != "none"

    def role(self, region: str) -> str:
        """Returns a region's role: primary, standby, witness, or active for all others."""
        if region == self.primary:
            return "primary"
        if region == self.witness:
            return "witness"
        return "standby" if region in self.standby else "active"


def list_application_exchanges(vhost: Vhost) -> list[str]:
    """Returns the exchanges that applications publish to, judged by the declaration."""
    dead = dead_letter_targets(vhost)
    return sorted(
        name
        for name, exchange in exchanges_in_use(vhost).items()
        if not (exchange.internal or exchange.auto_delete)
        and name not in dead
        and reachable_queues(vhost, name)
    )


def list_exclusions(dr: Dr, topology: Topology) -> dict[str, list[str] | None]:
    """Returns by vhost the patterns of the queues that are not replicated, or None for all of the vhost.

    A queue that is declared in some of the regions only is among them: a promotion must not create it.
    """
    # An exclusion of everything is refused, but not in a failover, for which the replicas have to stay.
    selection = [
        (item.vhost or ("/" if item.matches_every_name else None), item.queues)
        for item in dr.exclude
    ]
    selection += [
        (name, build_exact_pattern([queue]))
        for name, vhost in topology.vhosts.items()
        for queue, declared in vhost.queues.items()
        if not all(is_in_region(declared, region) for region in dr.candidates)
    ]
    return _group_by_vhost(selection)


def group_queue_patterns(selection: Sequence[OrderedQueues]) -> dict[str, list[str] | None]:
    """Returns by vhost the patterns of a selection, or None for all queues of the vhost."""
    return _group_by_vhost([(item.vhost, item.queues) for item in selection])


def _group_by_vhost(
    selection: Sequence[tuple[str | None, str | None]],
) -> dict[str, list[str] | None]:
    grouped: dict[str, list[str] | None] = {}
    for vhost, pattern in selection:
        # Brokers of 0.11.0 ignore ALL_VHOSTS. Until they restart, they must go on selecting in `/`.
        for name in (ALL_VHOSTS, "/") if vhost is None else (vhost,):
            earlier = grouped.get(name, [])
            grouped[name] = None if pattern is None or earlier is None else [*earlier, pattern]
    return dict(sorted(grouped.items()))


def select_patterns(grouped: Mapping[str, Sequence[str] | None], vhost: str) -> list[str] | None:
    """Returns the patterns that hold in a vhost, or None for all its queues."""
    own, common = grouped.get(vhost, ()), grouped.get(ALL_VHOSTS, ())
    return None if own is None or common is None else [*own, *common]
