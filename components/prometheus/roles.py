"""Prometheus rules about roles: a closed primary, applications that reach a closed region, and regions
that disagree on the epoch.

Only fenced regions have them. The metrics come from the agent (docs/fencing.md).
"""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.prometheus.alerts import build_alert
from warren.components.prometheus.designs import list_monitoring_designs
from warren.components.prometheus.model import Alert, RecordingRule, Rule, RuleGroup
from warren.components.prometheus.scope import RegionScope
from warren.components.settings.values import duration_ms
from warren.components.shared.names.prometheus import AGENT_JOB

_OPEN, _PRIMARY = "warren:region_open", "warren:region_primary"
_EPOCH, _PEER_EPOCH = "warren:region_epoch", "warren:peer_epoch"
_VOTER_METRICS = {
    "automatic_armed": "",
    "automatic_paused": "",
    "primary_stalled": "",
    "voter_heard": " by (peer) ",
    "election_blocked": " by (reason) ",
    "automatic_promotion_lag_seconds": " by (from, epoch, votes) ",
}
"""The agents' metrics of the automatic failover, and how each is grouped."""


def build_role_rules(scope: RegionScope) -> RuleGroup:
    """Returns the rules that check that a region behaves as its role requires."""
    return RuleGroup(
        "warren-roles",
        [
            # Recorded without the instance, since the active agent can change at any time.
            *(
                RecordingRule(name, f'max({name.replace(":", "_")}{{job="{AGENT_JOB}"}})')
                for name in (_OPEN, _PRIMARY, _EPOCH)
            ),
            RecordingRule(_PEER_EPOCH, f'max by (peer) (warren_peer_epoch{{job="{AGENT_JOB}"}})'),
            *map(
                build_alert,
                ("PrimaryClosed", "FenceUnattended", "ClosedRegionReached", "EpochsDiffer"),
            ),
            *_build_voter_rules(scope),
            *_build_synchronous_rules(scope),
            *(
                rule
                for design in list_monitoring_designs()
                for rule in design.build_standby_alerts(scope)
            ),
            *_build_drill_alerts(scope),
        ],
    )


def _build_voter_rules(scope: RegionScope) -> Iterator[Rule]:
    """Yields the rules of the automatic failover."""
    if not scope.votes:
        return
    for name, labels in _VOTER_METRICS.items():
        yield RecordingRule(f"warren:{name}", f'max{labels}(warren_{name}{{job="{AGENT_JOB}"}})')
    yield build_alert("PrimaryReplaced", THIS_REGION=scope.region)
    yield build_alert("PrimaryStalled")
    yield from map(
        build_alert, ("FailoverNeedsPerson", "AutomaticFailoverPaused", "AutomaticFailoverUnarmed")
    )
    yield build_alert("VoterSilent", LOST_REGIONS="|".join(scope.lost))


def _build_synchronous_rules(scope: RegionScope) -> Iterator[Rule]:
    if not scope.synchronous:
        return
    for name, labels in (
        ("synchronous_state", " by (state) "),
        ("synchronous_uncovered_queues", ""),
    ):
        yield RecordingRule(f"warren:{name}", f'max{labels}(warren_{name}{{job="{AGENT_JOB}"}})')
    yield from map(build_alert, ("SynchronousStandbyMissing", "QueuesNotSynchronous"))


def _build_drill_alerts(scope: RegionScope) -> Iterator[Alert]:
    max_age = scope.thresholds.drill_age
    if max_age is not None:
        yield build_alert("DrillOld", DRILL_AGE=max_age, DRILL_SECONDS=duration_ms(max_age) // 1000)
