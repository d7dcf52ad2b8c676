"""Prometheus rules about links, replicas and peer regions.

Each region's Prometheus scrapes only its own region, so that it works when the others are down. It
therefore sees one end of a link. An alert names the other end in the label `peer`, and is inhibited by
the alert that this peer is unreachable.

The metrics come from the agent (docs/monitoring.md), and from RabbitMQ's counts of federation links and
shovels.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence

from warren.components.prometheus.alerts import build_alert
from warren.components.prometheus.brokers import no_majority_expression
from warren.components.prometheus.designs import list_monitoring_designs
from warren.components.prometheus.model import RecordingRule, Rule, RuleGroup
from warren.components.prometheus.scope import RegionScope
from warren.components.settings.models.links import registry
from warren.components.settings.models.links.base import PRIMARY
from warren.components.settings.values import duration_seconds
from warren.components.shared.link_monitoring import REPLICATION, WatchedLink
from warren.components.shared.names.prometheus import AGENT_JOB, QUEUES_JOB

UNREACHABLE = "RegionUnreachable"
BY_HEARTBEAT, BY_BACKLOG = "heartbeat", "backlog"

LAG, WATERMARK_AGE = "warren:link_lag_seconds", "warren:mark_age_seconds"
COMPLETE, _PEER_REACHABLE = "warren:copy_complete", "warren:peer_reachable"
_PEER_UNREACHABLE, _LINKS_WANTED = "warren:peer_unreachable", "warren:links_wanted"
_AGENT_ACTIVE = "warren:measured"
_AHEAD = "warren:peer_clock_ahead_seconds"
_UNPROTECTED = "warren:unprotected_messages"
_FAILING = "warren:replica_failing"
_NOTICE_AGE = "warren:replica_notice_age_seconds"
_FED = "warren:link_fed"

_MAX_BACKLOG_SECONDS = 15
"""A connected region counts as reachable while messages wait for it for less than this many seconds."""


def build_link_rules(scope: RegionScope) -> RuleGroup:
    """Returns the rules about the state and lag of links, replicas, and reachable peers."""
    rules: list[Rule] = [*_build_agent_rules()]
    if scope.live_links():
        rules += [
            *_record_agent_metrics(scope),
            *_record_expected_links(scope),
            *_build_reachability_rules(scope),
            *_build_clock_rules(scope),
            *_build_lag_rules(scope),
        ]
        rules += [
            *(
                rule
                for design in list_monitoring_designs()
                for rule in design.build_link_alerts(scope)
            ),
            *_build_replica_rules(scope),
            *_build_coverage_rules(),
            *_build_link_down_alerts(scope),
        ]
    else:
        rules += [*_record_expected_links(scope), *_build_link_down_alerts(scope)]
    return RuleGroup("warren-links", rules)


def _agent_metric(metric: str, matchers: str = "") -> str:
    return f'{metric}{{job="{AGENT_JOB}"{matchers}}}'


def _build_agent_rules() -> Iterator[Rule]:
    yield RecordingRule(_AGENT_ACTIVE, f"max({_agent_metric('warren_warden_active')}) or vector(0)")
    yield build_alert("WardenDown")


def _record_agent_metrics(scope: RegionScope) -> Iterator[Rule]:
    """Records the agents' metrics without their instance, since the active agent can change at any time.
    Series about lost regions, which agents keep reporting, are left out.
    """
    for name, aggregation, labels, metric, ends in (
        (LAG, "max", "link, kind, from, to, by", "warren_link_lag_seconds", ("from", "to")),
        (WATERMARK_AGE, "max", "source, vhost, queue", "warren_mark_age_seconds", ("source",)),
        (COMPLETE, "min", "link, source, vhost, exchange", "warren_copy_complete", ("source",)),
        (_PEER_REACHABLE, "max", "peer", "warren_peer_reachable", ("peer",)),
    ):
        yield RecordingRule(
            name,
            f"{aggregation} by ({labels}) ({_agent_metric(metric, _exclude_lost_regions(scope, ends))})",
        )


def _exclude_lost_regions(scope: RegionScope, labels: Sequence[str]) -> str:
    """Returns label matchers that exclude the lost regions."""
    lost = "|".join(sorted(scope.lost))
    return "".join(f',{label}!~"{lost}"' for label in labels) if lost else ""


def _record_expected_links(scope: RegionScope) -> Iterator[Rule]:
    when_closed = scope.count_expected_links(is_open=False)
    for (carrier, peer), count in sorted(scope.count_expected_links().items()):
        always = when_closed.get((carrier, peer), 0)
        wanted = f"vector({always})"
        if count > always:
            is_open = f"max({_agent_metric('warren_region_open')}) or vector(0)"
            wanted += f" + {count - always} * ({is_open})"
        yield RecordingRule(_LINKS_WANTED, wanted, {"carrier": carrier, "peer": peer})


def _build_reachability_rules(scope: RegionScope) -> Iterator[Rule]:
    """Yields the alert for a region that neither sends heartbeats nor fetches messages. A single broken
    link has another alert.
    """
    if not scope.heartbeat_links():
        return
    heard = f"({_PEER_REACHABLE} == 0)"
    # The queue of a link without heartbeats may have other consumers: applications, or another standby.
    if outgoing := [link for link in scope.backlog_links() if link.watch.beats]:
        takes = " or ".join(map(_consumed_link_expression, outgoing))
        heard += f' unless on (peer) label_replace({takes}, "peer", "$1", "to", "(.+)")'
    yield RecordingRule(_PEER_UNREACHABLE, f"({heard}) + 1")
    # Without a majority this region can store no heartbeat from any peer. An inhibition is not enough,
    # since BrokersWithoutMajority may fire some seconds after this alert.
    no_majority = no_majority_expression(scope)
    yield build_alert(UNREACHABLE, WITHOUT_MAJORITY=no_majority, THIS_REGION=scope.region)


def _consumed_link_expression(link: WatchedLink) -> str:
    """Returns the lag of an outgoing link while its target takes the messages.

    A small lag alone proves nothing, since an idle link has no backlog.
    """
    backlog = link.watch.backlog[0]
    queue = f"vhost={_quote_promql(backlog.vhost)},queue={_quote_promql(backlog.queue)}"
    return (
        f'({LAG}{{link={_quote_promql(link.name)},by="{BY_BACKLOG}"}} < {_MAX_BACKLOG_SECONDS} '
        f'and on () rabbitmq_detailed_queue_consumers{{job="{QUEUES_JOB}",{queue}}} > 0)'
    )


def _build_clock_rules(scope: RegionScope) -> Iterator[Rule]:
    """Yields the alert on clock skew. Only the region whose clock is behind can detect it."""
    if not scope.heartbeat_links() and not scope.role_sources:
        return
    yield RecordingRule(
        _AHEAD, f"max by (peer) ({_agent_metric('warren_peer_clock_ahead_seconds')})"
    )
    difference = duration_seconds(scope.thresholds.clock_difference)
    yield build_alert("ClocksDiffer", CLOCK_DIFFERENCE=difference)


def _build_lag_rules(scope: RegionScope) -> Iterator[Rule]:
    expected = [
        *((link, BY_HEARTBEAT) for link in scope.heartbeat_links()),
        *((link, BY_BACKLOG) for link in scope.backlog_links()),
    ]
    if not expected:
        return
    yield build_alert("LinkLagging", LINK_LAG=duration_seconds(scope.thresholds.link_lag))
    if scope.heartbeat_links():
        yield build_alert("LinkSilent")
    yield from _build_binding_rules(scope)
    # A region that has never been primary has no federation queue upstream.
    if lasting := [(link, by) for link, by in expected if not _takes_turns(link)]:
        yield build_alert("LinkVanished", LINKS_ABSENT=_absent_links_expression(lasting))


def _takes_turns(link: WatchedLink) -> bool:
    """Returns whether a link makes its own bindings, and only while its target is the primary."""
    return link.watch.only_while_open and any(feed.thing for feed in link.watch.feeds)


def _build_binding_rules(scope: RegionScope) -> Iterator[Rule]:
    """Yields the alert for an outgoing link that lacks its bindings. Federation's heartbeats use another
    exchange, so they would not reveal this.
    """
    feeds = [item for link in scope.outgoing_links() for item in link.watch.feeds]
    if not any(item.region == scope.region for item in feeds):
        return
    labels = "link, kind, from, to, vhost, exchange"
    matchers = _exclude_lost_regions(scope, ("to",))
    turns: dict[tuple[str, ...], list[WatchedLink]] = {}
    for link in filter(_takes_turns, scope.outgoing_links()):
        turns.setdefault((link.kind, link.watch.feeds[0].vhost), []).append(link)
        matchers += f",link!={_quote_promql(link.name)}"
    yield RecordingRule(_FED, f"max by ({labels}) ({_agent_metric('warren_link_fed', matchers)})")
    # Of the links to the regions that can become primary, one has to be bound.
    for links in turns.values():
        either = " or ".join(
            _agent_metric("warren_link_fed", f",link={_quote_promql(link.name)}") for link in links
        )
        yield RecordingRule(
            _FED,
            f"max by (kind, from, vhost, exchange) ({either})",
            {"link": f"{scope.region}.{PRIMARY}", "to": PRIMARY},
        )
    yield build_alert("LinkUnfed")


def _absent_links_expression(expected: Sequence[tuple[WatchedLink, str]]) -> str:
    """Returns an `absent()` for each link, since a missing series has only the labels that the query
    names.
    """
    return " or ".join(
        f"absent({LAG}{{link={_quote_promql(link.name)},"
        f'from="{link.source}",to="{link.target}",by="{by}"}})'
        for link, by in expected
    )


def _quote_promql(text: str) -> str:
    """Returns a PromQL string literal, whose escapes are JSON's. A link's name may contain any character."""
    return json.dumps(text, ensure_ascii=False)


def _build_replica_rules(scope: RegionScope) -> Iterator[Rule]:
    """Yields the alerts on replicas. One that only falls behind is covered by the alerts on lag."""
    if any(link.kind == REPLICATION for link in scope.incoming_links()):
        yield RecordingRule(
            _FAILING, f"max by (source) ({_agent_metric('warren_replica_failing')})"
        )
        yield build_alert("ReplicaFailing")
        age = _agent_metric("warren_replica_notice_age_seconds")
        yield RecordingRule(_NOTICE_AGE, f"min by (source, kind) ({age})")
        yield build_alert("RegionRewound")
        yield build_alert("RestoreDroppedMessages")


def _build_coverage_rules() -> Iterator[Rule]:
    """Yields the alert on unprotected messages. It fires in the region that holds them, since its
    standbys learn of them only with fencing.
    """
    counted = _agent_metric("warren_unprotected_messages")
    yield RecordingRule(_UNPROTECTED, f"max by (standby, reason) ({counted})")
    yield build_alert("MessagesUnprotected")


def _build_link_down_alerts(scope: RegionScope) -> Iterator[Rule]:
    if not scope.counts_links:
        return
    reachable = f" unless on (peer) {_PEER_UNREACHABLE}" if scope.heartbeat_links() else ""
    counted = {
        carrier.plugin: carrier.metric for carrier in registry.transports_by_component().values()
    }
    for carrier in sorted({carrier for carrier, _ in scope.count_expected_links()}):
        yield build_alert(
            "LinkDown", RUNNING_LINKS=counted[carrier], TRANSPORT=carrier, REACHABLE=reachable
        )
