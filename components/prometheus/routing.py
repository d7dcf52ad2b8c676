"""Alertmanager's routes and inhibitions, as data.

Rendered twice: as Alertmanager's own file (`alertmanager.py`) and as the operator's AlertmanagerConfig
(`operator.py`).
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Literal

from warren.components.settings.models.receivers import Receiver
from warren.components.settings.values import duration_seconds

NOBODY = "nobody"
"""The receiver that discards alerts."""

WATCHDOG = "Watchdog"

GROUP_BY = ("stack", "region", "alertname")
"""Alerts with equal values of these labels are sent in one notification."""

GROUP_BY_PEER = ("stack", "alertname", "peer")
"""Every other region reports a lost one. With these labels, receivers that deduplicate by the group's key,
such as PagerDuty, open a single incident."""


@dataclass(frozen=True)
class Matcher:
    """A condition on a label of an alert.

    Attributes:
        value: a text, or a pattern that has to match the whole value.
        operator: `=` or `=~`.
    """

    label: str
    value: str
    operator: Literal["=", "=~"] = "="

    def render(self) -> str:
        """Returns the matcher in Alertmanager's syntax."""
        return f'{self.label}{self.operator}"{self.value}"'


@dataclass(frozen=True)
class AlertRoute:
    """A route of Alertmanager, which sends matching alerts to a receiver.

    Attributes:
        matchers: the conditions that an alert has to meet, all of them.
        group_by: the labels by which alerts are grouped into one notification.
        wait: how long a new group waits for more alerts before its first notification.
        interval: how long a group waits between notifications about new alerts.
        repeat: how long until a notification is repeated while its alerts fire.
        continue_matching: whether matching continues with the next routes.
        routes: child routes, of which the first that matches applies.
    """

    receiver: str
    matchers: Sequence[Matcher] = ()
    group_by: Sequence[str] = GROUP_BY
    wait: str = "30s"
    interval: str = "5m"
    repeat: str = "4h"
    continue_matching: bool = False
    routes: Sequence[AlertRoute] = ()


@dataclass(frozen=True)
class Inhibition:
    """A rule by which a firing alert mutes others.

    Attributes:
        source: matches the alert that fires.
        target: matches the alerts that it mutes.
        equal: the labels that have to be equal in both.
    """

    source: Matcher
    target: Matcher
    equal: Sequence[str]


def build_route_tree(receivers: Sequence[Receiver]) -> AlertRoute:
    """Returns the tree of routes."""
    return AlertRoute(
        NOBODY, routes=[item for receiver in receivers for item in _build_receiver_routes(receiver)]
    )


UNREACHABLE = "RegionUnreachable"
_UNREACHABLE_WAIT_SECONDS = 10
"""The longest `group_wait` of RegionUnreachable, in seconds, since it delays a failover."""


def _build_receiver_routes(receiver: Receiver) -> Iterator[AlertRoute]:
    severities = [severity for severity in receiver.severities if severity != "none"]
    if severities:
        yield AlertRoute(
            receiver.name,
            [Matcher("severity", "|".join(severities), "=~")],
            wait=receiver.group_wait,
            interval=receiver.group_interval,
            repeat=receiver.repeat_interval,
            continue_matching=True,
            routes=[
                AlertRoute(
                    receiver.name,
                    [Matcher("alertname", UNREACHABLE)],
                    group_by=GROUP_BY_PEER,
                    wait=f"{min(_UNREACHABLE_WAIT_SECONDS, duration_seconds(receiver.group_wait))}s",
                    interval=receiver.group_interval,
                    repeat=receiver.repeat_interval,
                )
            ],
        )
    if "none" in receiver.severities:
        # Repeated every minute, so that the receiver notices when it stops.
        yield AlertRoute(
            receiver.name,
            [Matcher("alertname", WATCHDOG)],
            wait="0s",
            interval="1m",
            repeat="1m",
            continue_matching=True,
        )


INHIBITIONS = (
    # A lost region raises a single alert.
    Inhibition(
        Matcher("alertname", UNREACHABLE),
        Matcher(
            "alertname",
            "ClocksDiffer|EpochsDiffer|LinkLagging|LinkSilent|LinkVanished",
            "=~",
        ),
        ("stack", "region", "peer"),
    ),
    # Without a majority no heartbeats are stored, so other regions seem to be down, and a failover would be
    # the wrong response.
    Inhibition(
        Matcher("alertname", "BrokersWithoutMajority"),
        Matcher(
            "alertname",
            "BrokerDown|BrokersApart|LinkDown|LinkLagging|LinkSilent|LinkVanished"
            f"|FenceUnattended|MetricsMissing|QueueMemberMissing|QueueOld|QueueWithoutMajority|{UNREACHABLE}"
            "|WardenDown",
            "=~",
        ),
        ("stack", "region"),
    ),
    Inhibition(
        Matcher("alertname", "FenceUnattended"),
        Matcher("alertname", "WardenDown"),
        ("stack", "region"),
    ),
    Inhibition(
        Matcher("alertname", "BrokerDown"),
        Matcher("alertname", "QueueMemberMissing"),
        ("stack", "region"),
    ),
    Inhibition(
        Matcher("alertname", "CertificateExpiringSoon"),
        Matcher("alertname", "CertificateExpiring"),
        ("stack", "region", "certificate"),
    ),
    Inhibition(
        Matcher("alertname", "LinkSilent"),
        Matcher("alertname", "LinkLagging"),
        ("stack", "region", "link"),
    ),
)

TITLE = "{{ .CommonLabels.alertname }} in {{ .CommonLabels.region }} ({{ .CommonLabels.stack }})"
"""The title of a notification, as a template of Alertmanager."""

TEXT = (
    "{{ range .Alerts }}{{ .Status }}: {{ .Annotations.summary }}\n{{ .Annotations.description }}\n"
    "{{ .Annotations.runbook_url }}\n{{ end }}"
)

PARAGRAPHS = TEXT.replace("\n", "\n\n")
"""The text for receivers that read Markdown, which joins single lines."""
