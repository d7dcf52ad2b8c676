"""Settings of monitoring: Prometheus, thresholds of alerts, and receivers."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.models.receivers import Receiver
from warren.components.settings.models.remote_write import RemoteWrite
from warren.components.settings.rabbitmq.images import Image, parse_image_series
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.validation.suggestions import suggest_similar
from warren.components.settings.values import (
    Bytes,
    Cores,
    Duration,
    LabelKey,
    LabelValueInput,
    ObjectRefInput,
    Seconds,
    StringFormat,
    duration_ms,
)
from warren.components.shared.alert_files import list_alerts


class AlertChange(Model):
    """Changes to an alert of docs/alerts.md."""

    for_: Seconds | None = Field(
        default=None,
        alias="for",
        description="How long the condition must hold before the alert fires; 0s: at once.",
    )
    severity: Literal["critical", "warning"] | None = Field(
        default=None,
        description="Severity label, by which receivers choose alerts: critical pages somebody.",
    )


def validate_alert_names(names: Iterable[str]) -> Iterator[Finding]:
    """Reports names of alerts that do not exist, and `Watchdog`, which has no condition to change."""
    for name in names:
        changeable = [alert for alert in list_alerts() if alert != "Watchdog"]
        if name not in changeable:
            yield (
                ("alerts", name),
                f"unknown alert{suggest_similar(name, changeable)}; docs/alerts.md lists them",
            )


Share = Annotated[float, Field(gt=0.0, lt=1.0)]
"""A fraction between 0 and 1."""


class Thresholds(Model):
    """Thresholds of the alerts in docs/alerts.md."""

    link_lag: Seconds = Field(
        default="60s",
        description="Lag of a link: messages of this time could be lost or late after a failover.",
    )
    clock_difference: Seconds = Field(
        default="1s",
        description="Difference between the clocks of two regions: the lag of links is wrong by as much.",
    )
    queue_age: Seconds = Field(
        default="15m",
        description="Age of a queue's oldest unacknowledged message.",
    )
    queue_ready: Annotated[int, Field(ge=1)] = Field(
        default=100_000, description="Ready messages in a queue."
    )
    queue_unacknowledged: Annotated[int, Field(ge=1)] = Field(
        default=10_000, description="Unacknowledged messages in a queue."
    )
    queue_filling: Share = Field(
        default=0.9, description="Length of a queue as a fraction of its `max_length`."
    )
    connections: Share = Field(
        default=0.8,
        description="Connections as a fraction of the limits of all vhosts; also file descriptors and "
        "Erlang processes of a broker as a fraction of its limits.",
    )
    connection_churn: Annotated[int, Field(ge=1)] = Field(
        default=50, description="Connections per second that clients open on one broker."
    )
    backup_age: Duration = Field(
        default="3h",
        description="Time since a region's last successful backup; only with `backup.schedule`.",
    )
    drill_age: Duration | None = Field(
        default=None,
        description="Time since the last passed `warren drill`, for example 90d. Off by default; only for "
        "regions with fencing.",
    )
    certificate: Duration = Field(
        default="30d",
        description="Time before a certificate expires. An `up` renews it from `tls.renew_before` on.",
    )
    certificate_critical: Duration = Field(
        default="7d", description="The same for a critical alert."
    )

    def find_errors(self) -> Iterator[Finding]:
        if duration_ms(self.certificate_critical) >= duration_ms(self.certificate):
            yield (
                "certificate_critical",
                f"{self.certificate_critical} is not less than certificate ({self.certificate}), so "
                "the warning would never come first; write less",
            )


class MonitoringResources(Model):
    """CPU and memory of a pod (Kubernetes quantities)."""

    cpu_request: Cores = Field(default="100m", description="CPU request.")
    memory: Bytes = Field(default="1Gi", description="Memory request and limit.")


class Prometheus(Model):
    """The Prometheus of each region, for kind own."""

    image: Image = Field(default="prom/prometheus:v3.13.7", description="Prometheus 3 or later.")
    retention: Duration = Field(default="15d", description="How long metrics are kept.")
    storage: Bytes = Field(
        default="20Gi",
        description="Size of the volume. The oldest metrics are deleted before it is full. You can raise "
        "it if the storage class allows expansion.",
    )
    resources: MonitoringResources = Field(
        default_factory=MonitoringResources, description="CPU and memory."
    )
    remote_write: list[RemoteWrite] = Field(
        default_factory=list[RemoteWrite],
        description="Servers that also get all samples, such as a cloud's managed Prometheus.",
    )


class Alertmanager(Model):
    """The Alertmanager of each region, for kind own."""

    image: Image = Field(
        default="prom/alertmanager:v0.33.1", description="Alertmanager 0.27 or later."
    )
    storage: Bytes = Field(
        default="1Gi", description="Size of the volume, for silences and the notification log."
    )
    resources: MonitoringResources = Field(
        default=MonitoringResources(memory="128Mi"), description="CPU and memory."
    )


class Monitoring(Model):
    """Monitoring of each region, and receivers of alerts."""

    kind: Literal["none", "operator", "own"] = Field(
        default="none",
        description="operator: PodMonitors and PrometheusRules for the Prometheus Operator in each "
        "region's cluster. own: a Prometheus and an Alertmanager in each region. none: no "
        "monitoring.",
    )
    thresholds: Thresholds = Field(default_factory=Thresholds, description="Thresholds of alerts.")
    alerts: dict[str, AlertChange] = Field(
        default_factory=dict[str, AlertChange],
        description="Overrides of single alerts, by the names in docs/alerts.md.",
    )
    receivers: list[Receiver] = Field(
        default_factory=list[Receiver], description="Receivers of alerts; none by default."
    )
    runbooks: Annotated[
        str,
        StringFormat(r"^[^\s#]+$", "the URL or path of a page, without #section", 1000),
    ] = Field(
        default="docs/alerts.md",
        description="URL of this project's docs/alerts.md, for the annotation `runbook_url` of alerts.",
    )
    dashboards: bool = Field(
        default=True,
        description='Dashboards as a ConfigMap in each region, with the label grafana_dashboard: "1", by '
        "which the sidecar of Grafana's Helm chart finds them.",
    )
    labels: dict[LabelKey, LabelValueInput] = Field(
        default_factory=dict,
        description="Labels by which your Prometheus Operator selects its objects, such as release: "
        "kube-prometheus-stack. For kind operator only.",
    )
    prometheus: Prometheus | None = Field(default=None, description="For kind own only.")
    alertmanager: Alertmanager | None = Field(default=None, description="For kind own only.")
    image_pull_policy: Literal["IfNotPresent", "Always", "Never"] = Field(
        default="IfNotPresent", description="Image pull policy; for kind own only."
    )
    image_pull_secrets: list[ObjectRefInput] = Field(
        default_factory=list[str],
        description="Names of existing pull secrets in the brokers' namespace; for kind own only.",
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports keys without an effect, unknown alerts, and names of several receivers."""
        for key in sorted(self.model_fields_set - {"kind"}):
            kinds = _KINDS_BY_KEY.get(key, ("operator", "own"))
            if self.kind not in kinds:
                yield (
                    key,
                    f"has no effect with kind: {self.kind}; write kind: {' or '.join(kinds)}, or "
                    "remove it",
                )
        yield from validate_alert_names(self.alerts)
        yield from self._validate_teams_receivers()
        names = [receiver.name for receiver in self.receivers]
        for number, name in enumerate(names):
            if name in names[:number]:
                yield (
                    ("receivers", number, "name"),
                    f"'{name}' is already the name of another receiver; write a different one",
                )

    def _validate_teams_receivers(self) -> Iterator[Finding]:
        """Reports an Alertmanager that would not start with a receiver of Microsoft Teams."""
        series = parse_image_series(self.alertmanager.image) if self.alertmanager else None
        is_old = series is not None and tuple(map(int, series.split("."))) < (0, 28)
        if is_old and any(receiver.kind == "msteams" for receiver in self.receivers):
            yield (
                ("alertmanager", "image"),
                f"Alertmanager {series} has no receiver of kind msteams; write an image of 0.28 or later",
            )

    def list_remote_writes(self, region: str) -> list[RemoteWrite]:
        """Returns the servers to which a region's own Prometheus writes."""
        servers = self.prometheus.remote_write if self.prometheus else []
        return [server for server in servers if server.applies_to(region)]

    @property
    def secrets(self) -> list[str]:
        """Names of the receivers with a secret in the stack's config."""
        return [item.name for item in self.receivers if item.has_secret]


_KINDS_BY_KEY = {
    "labels": ("operator",),
    "prometheus": ("own",),
    "alertmanager": ("own",),
    "image_pull_policy": ("own",),
    "image_pull_secrets": ("own",),
}
"""Keys that are valid for one kind only."""
