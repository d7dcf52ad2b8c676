"""The status of a stack, as data."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any, Literal

from warren.observe.status.certificates import CertificateStatus
from warren.observe.status.drift import Drift
from warren.observe.status.former_copies import FormerCopy
from warren.observe.status.links import LinkStatus
from warren.observe.status.placement import BrokerPlacement
from warren.recover.decision.readiness import Readiness
from warren.recover.decision.unfinished import UnfinishedPromotion
from warren.recover.detection.agent_reports import AgentReport
from warren.recover.detection.roles import Role
from warren.recover.detection.synchronous import SynchronousReport
from warren.recover.detection.trouble import Trouble
from warren.recover.detection.voters import Voter

SCHEMA = "warren.status/1"

Verdict = Literal["healthy", "degraded", "unknown", "down"]


@dataclass
class RegionStatus:
    """The status of a region.

    Attributes:
        reachable: whether its Kubernetes API answered.
        role: primary, standby, witness or active.
        nodes_ready: number of ready brokers.
        nodes_wanted: desired number of brokers.
        version: the version of RabbitMQ; "" if unknown.
        amqps: address for clients.
        server_name: name in its certificate.
        management: the management API's address inside the cluster.
        problems: all problems as text.
        drift: differences from the declared definitions; the first ones are also in `problems`.
        warden: the report of its agents, under the key that `--json` has for it.
        fenced: whether fencing is on.
        fence: its role, if it is fenced; None if unknown.
        lost: whether it is in `dr.lost`, and was skipped.
        trouble: the problem that keeps it from being reached; None if there is none.
        lasting: problems that waiting does not solve.
        former_copies: the queues and streams of standby copies that still hold messages.
        was: its former role, if another region has taken that over; "" otherwise.
        notes: information that is no problem.
        removable: undeclared queues and vhosts that were kept, and that the topology job would delete now.
        separated: ready brokers that have formed a cluster of their own; they are not in `nodes_ready`.
        silent: brokers that do not answer the others; nor are these.
        certificates: all that its pods have; those that end soon are also in `problems`.
        placement: the node and the zone of each broker that has a pod.
        owned_drift: the differences of each `VirtualHost` and link object, by the name of its Secret.
        short_queues: the queues that lack members.
        compared: whether its definitions were compared with the declared ones.
    """

    reachable: bool
    role: str
    nodes_ready: int
    nodes_wanted: int
    version: str
    amqps: str
    server_name: str
    management: str
    problems: list[str] = field(default_factory=list[str])
    drift: list[Drift] = field(default_factory=list[Drift])
    warden: AgentReport = field(default_factory=AgentReport)
    fenced: bool = False
    fence: Role | None = None
    lost: bool = False
    trouble: Trouble | None = None
    lasting: list[str] = field(default_factory=list[str])
    former_copies: list[FormerCopy] = field(default_factory=list[FormerCopy])
    was: str = ""
    notes: list[str] = field(default_factory=list[str])
    removable: list[str] = field(default_factory=list[str])
    separated: list[str] = field(default_factory=list[str])
    silent: list[str] = field(default_factory=list[str])
    certificates: list[CertificateStatus] = field(default_factory=list[CertificateStatus])
    placement: list[BrokerPlacement] = field(default_factory=list[BrokerPlacement])
    owned_drift: dict[str, str] = field(default_factory=dict[str, str])
    short_queues: list[str] = field(default_factory=list[str])
    compared: bool = False

    def add_lasting_problem(self, text: str) -> None:
        """Adds a problem that waiting does not solve."""
        self.problems.append(text)
        self.lasting.append(text)


@dataclass(frozen=True)
class StackStatus:
    """The status of a stack.

    Attributes:
        stack: its name; "" if unknown.
        primary: the region.
        epoch: the primary's epoch.
        links: all of them.
        failover: readiness of each standby with a replica of the primary.
        unfinished: an unfinished promotion; None if there is none.
        general: problems of the stack as a whole. Waiting does not solve them.
        notes: information that is no problem.
        voters: the regions that report as voters of the automatic failover.
        synchronous: the open primary's report on synchronous queues; None without the setting.
        has_own_program: whether a program of the user's own declares it.
        parts: for a program with several estates or clusters, the status of each. The other fields then
            have the regions and links of all, and the primary of the first.
    """

    stack: str
    primary: str
    epoch: int
    regions: Mapping[str, RegionStatus]
    links: Sequence[LinkStatus]
    failover: Mapping[str, Readiness] = field(default_factory=dict[str, Readiness])
    domain: str = ""
    unfinished: UnfinishedPromotion | None = None
    general: Sequence[str] = field(default_factory=list[str])
    notes: Sequence[str] = field(default_factory=list[str])
    voters: Mapping[str, Voter] = field(default_factory=dict[str, Voter])
    synchronous: SynchronousReport | None = None
    has_own_program: bool = False
    parts: Sequence[StackStatus] = ()

    @property
    def problems(self) -> list[str]:
        return [
            *([] if self.unfinished is None else [f"{self.unfinished.command}: unfinished"]),
            *self.general,
            *(
                f"{name}: {text}"
                for name, region in self.regions.items()
                for text in region.problems
            ),
            *(f"{link.name}: {text}" for link in self.links for text in link.problems),
        ]

    @property
    def all_notes(self) -> list[str]:
        """The notes of the stack and of its regions."""
        regions = self.regions.items()
        return [*self.notes, *(f"{name}: {text}" for name, one in regions for text in one.notes)]

    @property
    def transient_problems(self) -> list[str]:
        """Problems that may go away by waiting."""
        lasting = {f"{link.name}: {text}" for link in self.links for text in link.lasting} | {
            f"{name}: {text}"
            for name, region in self.regions.items()
            for text in (region.problems if region.lost else region.lasting)
        }
        problems = self.problems[len(self.general) + (self.unfinished is not None) :]
        return [text for text in problems if text not in lasting]

    @property
    def verdict(self) -> Verdict:
        """It is "down" if applications cannot publish to the primary, and "degraded" with any other
        problem. It is "unknown" without access to the primary, unless another region sees it open."""
        if self.parts:
            verdicts = {
                part.verdict
                for part in self.parts
                if not all(region.lost for region in part.regions.values())
            }
            if verdicts & {"down", "unknown"}:
                return "down" if "down" in verdicts else "unknown"
        elif not self._is_serving():
            trouble = self.regions[self.primary].trouble if self.primary in self.regions else None
            return "unknown" if trouble and trouble.kind == "access" else "down"
        return "degraded" if self.problems else "healthy"

    def _is_serving(self) -> bool:
        """Returns whether applications can publish, according to the regions."""
        one_primary = [
            region.nodes_ready > 0 and region.fence.open
            for region in self.regions.values()
            if region.fence is not None and region.fence.taken is None
        ]
        if any(one_primary):
            return True
        primary = self.regions.get(self.primary)
        if primary is None:
            return False
        if primary.trouble is not None and primary.trouble.kind in ("api", "access"):
            # Its brokers work without the API, and other regions know whether they are open.
            told = [
                region.fence.serving.get(self.primary)
                for region in self.regions.values()
                if region.fence is not None
            ]
            return any(told) if told else primary.trouble.kind == "api"
        open_ = primary.fence is None or primary.fence.open
        return primary.reachable and primary.nodes_ready > 0 and open_

    def to_json(self) -> dict[str, Any]:
        return {
            "schema": SCHEMA,
            "stack": self.stack,
            "verdict": self.verdict,
            "primary": self.primary,
            "epoch": self.epoch,
            "unfinished": None if self.unfinished is None else self.unfinished.to_json(),
            "problems": list(self.general),
            "notes": self.all_notes,
            "regions": {name: asdict(region) for name, region in self.regions.items()},
            "failover": {name: asdict(ready) for name, ready in self.failover.items()},
            "voters": {name: asdict(voter) for name, voter in self.voters.items()},
            **({"synchronous": asdict(self.synchronous)} if self.synchronous else {}),
            **({"parts": [part.to_json() for part in self.parts]} if self.parts else {}),
            "links": [
                {
                    "from" if key == "from_" else key: value
                    for key, value in asdict(link).items()
                    if key not in ("restarts", "rivals")
                }
                for link in self.links
            ],
        }
