"""Computes the values of `alerts/links.yaml`."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence

from warren.components.prometheus.model import RecordingRule, Rule
from warren.components.prometheus.scope import RegionScope
from warren.components.prometheus.templates import Values
from warren.components.settings.models.links import registry
from warren.components.settings.models.links.base import PRIMARY
from warren.components.shared.link_monitoring import REPLICATION, WatchedLink
from warren.components.shared.names.prometheus import AGENT_JOB, QUEUES_JOB

_BY_HEARTBEAT, _BY_BACKLOG = "heartbeat", "backlog"
_LAG, _FED, _LINKS_WANTED = "warren:link_lag_seconds", "warren:link_fed", "warren:links_wanted"

_MAX_BACKLOG_SECONDS = 15
"""A connected region counts as reachable while messages wait for it for less than this many seconds."""


def compute_link_values(scope: RegionScope) -> Values:
    """Returns what the rules need to know about a region's links and their other ends."""
    has_live_links, has_heartbeats = bool(scope.live_links()), bool(scope.heartbeat_links())
    measured = [
        *((link, _BY_HEARTBEAT) for link in scope.heartbeat_links()),
        *((link, _BY_BACKLOG) for link in scope.backlog_links()),
    ]
    return {
        "has_live_links": has_live_links,
        "has_heartbeats": has_heartbeats,
        "has_replicas": any(link.kind == REPLICATION for link in scope.incoming_links()),
        "compares_clocks": has_heartbeats or (has_live_links and bool(scope.role_sources)),
        "measures_lag": bool(measured),
        "expected_links": list(_record_expected_links(scope)),
        "link_bindings": list(_record_bindings(scope)) if measured else [],
        # A region that has never been primary has no federation queue upstream.
        "absent_links": _absent_links_expression(
            [(link, by) for link, by in measured if not _takes_turns(link)]
        ),
        "transports": _list_transports(scope),
        "unless_peer_consumes": _exclude_consuming_peers(scope),
        "unless_unreachable": " unless on (peer) warren:peer_unreachable" if has_heartbeats else "",
        "lost_regions": "|".join(scope.lost),
        **{
            f"{label}_not_lost": _exclude_lost_regions(scope, label)
            for label in ("from", "to", "peer")
        },
    }


def _agent_metric(metric: str, matchers: str = "") -> str:
    return f'{metric}{{job="{AGENT_JOB}"{matchers}}}'


def _exclude_lost_regions(scope: RegionScope, label: str) -> str:
    """Returns a further label matcher that excludes the lost regions."""
    lost = "|".join(sorted(scope.lost))
    return f',{label}!~"{lost}"' if lost else ""


def _list_transports(scope: RegionScope) -> list[Values]:
    """Returns each plugin that runs links in the region, with the metric that counts them."""
    metrics = {item.plugin: item.metric for item in registry.transports_by_component().values()}
    plugins = sorted({plugin for plugin, _ in scope.count_expected_links()})
    return [{"transport": plugin, "metric": metrics[plugin]} for plugin in plugins]


def _record_expected_links(scope: RegionScope) -> Iterator[Rule]:
    when_closed = scope.count_expected_links(is_open=False)
    for (carrier, peer), count in sorted(scope.count_expected_links().items()):
        always = when_closed.get((carrier, peer), 0)
        wanted = f"vector({always})"
        if count > always:
            is_open = f"max({_agent_metric('warren_region_open')}) or vector(0)"
            wanted += f" + {count - always} * ({is_open})"
        yield RecordingRule(_LINKS_WANTED, wanted, {"carrier": carrier, "peer": peer})


def _exclude_consuming_peers(scope: RegionScope) -> str:
    """Returns a PromQL clause that excludes the peers that take the messages of a link."""
    # The queue of a link without heartbeats may have other consumers: applications, or another standby.
    outgoing = [link for link in scope.backlog_links() if link.watch.beats]
    takes = " or ".join(map(_consumed_link_expression, outgoing))
    return f' unless on (peer) label_replace({takes}, "peer", "$1", "to", "(.+)")' if takes else ""


def _consumed_link_expression(link: WatchedLink) -> str:
    """Returns the lag of an outgoing link while its target takes the messages.

    A small lag alone proves nothing, since an idle link has no backlog.
    """
    backlog = link.watch.backlog[0]
    queue = f"vhost={_quote_promql(backlog.vhost)},queue={_quote_promql(backlog.queue)}"
    return (
        f'({_LAG}{{link={_quote_promql(link.name)},by="{_BY_BACKLOG}"}} < {_MAX_BACKLOG_SECONDS} '
        f'and on () rabbitmq_detailed_queue_consumers{{job="{QUEUES_JOB}",{queue}}} > 0)'
    )


def _takes_turns(link: WatchedLink) -> bool:
    """Returns whether a link makes its own bindings, and only while its target is the primary."""
    return link.watch.only_while_open and any(feed.thing for feed in link.watch.feeds)


def _record_bindings(scope: RegionScope) -> Iterator[Rule]:
    """Records whether each outgoing link has its bindings. Federation's heartbeats use another exchange, so
    they would not reveal a missing one.
    """
    feeds = [item for link in scope.outgoing_links() for item in link.watch.feeds]
    if not any(item.region == scope.region for item in feeds):
        return
    labels = "link, kind, from, to, vhost, exchange"
    matchers = _exclude_lost_regions(scope, "to")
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


def _absent_links_expression(expected: Sequence[tuple[WatchedLink, str]]) -> str:
    """Returns an `absent()` for each link, since a missing series has only the labels that the query
    names.
    """
    return " or ".join(
        f"absent({_LAG}{{link={_quote_promql(link.name)},"
        f'from={_quote_promql(link.source)},to={_quote_promql(link.target)},by="{by}"}})'
        for link, by in expected
    )


def _quote_promql(text: str) -> str:
    """Returns a PromQL string literal, whose escapes are JSON's. A link's name may contain any character."""
    return json.dumps(text, ensure_ascii=False)
