"""The state of a link, from the reports of its two regions. Pure functions.

RabbitMQ reports a link as `running` whose binding in the upstream is missing, though it receives nothing:
federation creates its bindings there when it starts, and never checks them again
(`rabbit_federation_exchange_link.erl`, check_internal_exchange only checks the exchange).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

from warren.components.shared.link_monitoring import (
    REPLICATION,
    LinkMonitoring,
    LinkStateProbe,
    RequiredBinding,
)
from warren.components.shared.stack_outputs import LinkOutputs
from warren.recover.detection import agent_reports
from warren.recover.detection.replicas import read_replica

STANDBY = "standby"

Report = Mapping[str, Any]
"""A list item of RabbitMQ's management API: one node's report on one part of a link, or a binding."""

Reports = Mapping[tuple[str, str], Sequence[Report] | None]
"""Reports by region and path; None if the region did not answer."""

Depths = Mapping[tuple[str, str, str], int | None]
"""Message counts by region, vhost and queue; None if unknown."""

Bindings = Mapping[tuple[str, str], Sequence[Report]]
"""The answers to /api/bindings/<vhost>, by region and vhost."""

Consumers = Mapping[tuple[str, str, str], Sequence[str]]
"""Names of a queue's consumer connections, by region, vhost and queue."""


@dataclass(frozen=True)
class RivalConsumer:
    """One of several connections that consume a link's upstream queue. All but one are orphaned.

    Attributes:
        region: the region with the queue.
        connection: its name there.
    """

    region: str
    connection: str


@dataclass(frozen=True)
class LinkRestart:
    """A restart by which a link creates its bindings again.

    Attributes:
        region: the region that runs the link.
        path: the path in the management API whose DELETE restarts the link.
        thing: the federated object ("exchange orders").
    """

    region: str
    path: str
    thing: str


@dataclass
class LinkStatus:
    """The status of a link.

    Attributes:
        state: as RabbitMQ reports it ("running", "starting", ...). Also "missing" if there is no report,
            "unknown" if the region does not answer, "ended" if its work is done, "silent" if it is running
            without its upstream binding, "incomplete" if a replica has a gap, "contended" if
            an orphaned connection consumes from the same queue, "standby" if it leads to the primary and
            its region is closed.
        lag_messages: messages that wait in the upstream; None if unknown.
        waits: whether it has an upstream queue of its own. Links that read a stream or an application's queue
            have none.
        timed: whether its lag is measured in seconds, by heartbeats or the age of waiting messages.
        restarts: restarts that repair a silent link.
        rivals: connections that consume from the same queue.
        lag_seconds: its lag as the agents measure it; None if they do not answer.
        lag_at_least: nothing has arrived since the measurement started, so the lag may be larger.
        lasting: problems that waiting does not solve, such as messages that a standby can't decode.
    """

    name: str
    kind: str
    from_: str
    to: str
    state: str
    lag_messages: int | None
    problems: list[str] = field(default_factory=list[str])
    restarts: list[LinkRestart] = field(default_factory=list[LinkRestart])
    rivals: list[RivalConsumer] = field(default_factory=list[RivalConsumer])
    lag_seconds: float | None = None
    lag_at_least: bool = False
    waits: bool = True
    timed: bool = True
    lasting: list[str] = field(default_factory=list[str])


def assess_link(
    spec: LinkOutputs,
    reports: Reports,
    depths: Depths,
    bindings: Bindings | None = None,
    consumers: Consumers | None = None,
    states: agent_reports.States | None = None,
) -> LinkStatus:
    """Returns the state and lag of a link.

    Args:
        spec: the link in the stack's outputs.
        reports: the reports of the regions.
        depths: message counts of the regions' queues.
        bindings: the bindings of the regions' vhosts.
        consumers: the consumers of the links' upstream queues.
        states: reports of the regions' agents.
    """
    if spec.kind == REPLICATION:
        return _assess_replication(spec, states or {})
    watch = spec.watch
    status = LinkStatus(
        spec.name,
        spec.kind,
        spec.from_,
        spec.to,
        state="unknown",
        lag_messages=None,
        waits=bool(watch.backlog),
        timed=bool(watch.beats or watch.backlog),
    )
    if all(reports.get((item.region, item.path)) is not None for item in watch.states):
        _assess_states(status, watch, reports)
        _detect_missing_bindings(status, watch, reports, bindings or {})
        _detect_rival_consumers(status, watch, consumers or {})
    found = [depths.get((item.region, item.vhost, item.queue)) for item in watch.backlog]
    if found and all(depth is not None for depth in found):
        status.lag_messages = sum(depth or 0 for depth in found)
    lag = agent_reports.read_link_lag(spec.name, spec.from_, spec.to, states or {})
    if lag is not None:
        status.lag_seconds, status.lag_at_least = lag.seconds, lag.at_least
    return status


def assess_link_of_lost_region(
    spec: LinkOutputs, depths: Depths, states: agent_reports.States | None = None
) -> LinkStatus:
    """Returns the status of a link from or to a lost region: only what its other end knows of it.

    Its state is unknown, and waiting solves none of its problems.

    Args:
        spec: the link in the stack's outputs.
        depths: message counts of the other regions' queues.
        states: reports of the other regions' agents.
    """
    status = assess_link(spec, {}, depths, states=states)
    # That nothing arrives from a lost region is no news.
    status.state, status.problems = "unknown", list(status.lasting)
    return status


def assess_standby_link(spec: LinkOutputs, reports: Reports) -> LinkStatus:
    """Returns the status of a link to the primary in a region that is closed, where it must not run."""
    status = LinkStatus(
        spec.name, spec.kind, spec.from_, spec.to, STANDBY, None, waits=False, timed=False
    )
    for item in spec.watch.states:
        report = _find_newest_report(item, reports)
        if report and _is_good_state(item, report.get(item.field)):
            status.state = "running"
            status.problems.append(f"{item.thing}: {describe_stray_link(report)}")
    return status


def describe_stray_link(report: Report) -> str:
    """Describes a link to the primary that RabbitMQ reports as running in another region."""
    return (
        "it runs in a region that is not primary, and takes messages that the primary should get. If that "
        f"lasts for more than a minute, restart the broker {report.get('node', 'that runs it')}"
    )


def _assess_replication(spec: LinkOutputs, states: agent_reports.States) -> LinkStatus:
    replica = read_replica(states.get(spec.to), spec.from_)
    lasting = [*replica.list_lasting_gaps(), *replica.list_failures(spec.from_)]
    passing = [gap for gap in replica.list_gaps(spec.from_) if gap not in lasting]
    state = "incomplete" if passing or lasting else "running"
    if replica.failure:
        state = "unknown"
    elif "receiver" in replica.errors or replica.silent_seconds != 0:
        state = "starting"
        why = replica.errors.get("receiver", "it does not answer")
        passing.append(f"{spec.to} gets nothing from {spec.from_}: {why}")
    lag = agent_reports.read_link_lag(spec.name, spec.from_, spec.to, states)
    return LinkStatus(
        spec.name,
        spec.kind,
        spec.from_,
        spec.to,
        state,
        replica.waiting,
        problems=[*passing, *lasting],
        lag_seconds=None if lag is None else lag.seconds,
        lasting=lasting,
    )


def _assess_states(status: LinkStatus, watch: LinkMonitoring, reports: Reports) -> None:
    states = [
        (item, state) for item in watch.states if (state := _find_state(item, reports)) is not None
    ]
    there = [item for item, _ in states]
    ended = [item for item in watch.states if item.ends and item not in there]
    if len(states) + len(ended) < len(watch.states):
        status.state = "missing"
        first, *more = (item for item in watch.states if item not in there and not item.ends)
        status.problems.append(
            f"{len(states)} of {len(watch.states)} {watch.things} have a link; missing: {first.thing}"
            + (f" and {len(more)} more" if more else "")
        )
        return
    if watch.states and not states:
        status.state = "ended"
        return
    wrong = [(item.thing, state) for item, state in states if not _is_good_state(item, state)]
    status.state = next((state for _, state in wrong), "running")
    status.problems += [f"{thing}: it is {state}" for thing, state in wrong]


def _is_good_state(item: LinkStateProbe, state: str | None) -> bool:
    return state == item.good or state in item.also_good


def _detect_missing_bindings(
    status: LinkStatus, watch: LinkMonitoring, reports: Reports, bindings: Bindings
) -> None:
    """Finds links that are running without their upstream binding."""
    for feed in watch.feeds:
        known = bindings.get((feed.region, feed.vhost))
        if known is None or _is_queue_bound(known, feed):
            continue
        ways = [item for item in watch.states if item.thing == feed.thing]
        if not all(_is_good_state(item, _find_state(item, reports)) for item in ways):
            continue
        if status.state == "running":
            status.state = "silent"
        status.problems.append(
            f"{feed.thing or 'it'} transfers nothing: the binding from exchange {feed.exchange} to "
            f"'{feed.queue}' in {feed.region} is missing"
        )
        for item in ways:
            if report := _find_newest_report(item, reports):
                # As the report's own part of the management API has it.
                parts = (
                    quote(str(report.get(key, "")), safe="") for key in ("vhost", "id", "node")
                )
                path = "/".join([item.path, "vhost", *parts, "restart"])
                status.restarts.append(LinkRestart(item.region, path, item.thing))


def _is_queue_bound(bindings: Sequence[Report], feed: RequiredBinding) -> bool:
    """Returns whether a link's queue is bound to its exchange, directly or through other exchanges."""
    reached, ahead = set[str](), {feed.exchange}
    while ahead:
        reached |= ahead
        ends = {
            (str(item["destination_type"]), str(item["destination"]))
            for item in bindings
            if item["source"] in ahead
        }
        if ("queue", feed.queue) in ends:
            return True
        ahead = {name for kind, name in ends if kind == "exchange"} - reached
    return False


def _detect_rival_consumers(
    status: LinkStatus, watch: LinkMonitoring, consumers: Consumers
) -> None:
    """Finds links whose queue has several consumers. A live link has one. Others are orphans of links that
    ended while they connected: they stay open until their broker restarts, and hold messages."""
    for feed in watch.feeds:
        found = consumers.get((feed.region, feed.vhost, feed.queue), ())
        if len(found) < 2:
            continue
        if status.state == "running":
            status.state = "contended"
        status.rivals += [RivalConsumer(feed.region, name) for name in found]
        status.problems.append(
            f"{len(found)} connections consume '{feed.queue}' in {feed.region}: all but one are "
            "orphaned, and hold messages without delivering them"
        )


def _find_state(item: LinkStateProbe, reports: Reports) -> str | None:
    """Returns its reported state; None if there is no report."""
    report = _find_newest_report(item, reports)
    return None if report is None else report.get(item.field, "unknown")


def _find_newest_report(item: LinkStateProbe, reports: Reports) -> Report | None:
    """Returns the newest report. A node that ran the link before may still have an old one.

    RabbitMQ deletes a report only if the link's process ended normally, and management lists those of all
    nodes (`rabbit_federation_mgmt.erl`: "we might get duplicates"). Of two within the same second the good
    one counts, since only a live process reports it.
    """
    mine = [
        (report.get("timestamp", ""), _is_good_state(item, report.get(item.field)), report)
        for report in reports.get((item.region, item.path)) or ()
        if all(report.get(key) == value for key, value in item.match.items())
    ]
    return max(mine, key=lambda found: found[:2])[2] if mine else None
