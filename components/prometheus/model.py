"""Prometheus' alerting and recording rules, as data.

The format is that of Prometheus, "Defining recording rules" and "Alerting rules".
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any


class Severity(StrEnum):
    """How people are notified of an alert."""

    CRITICAL = "critical"
    """Pages someone: messages are refused, lost or unreachable, or will be within the hour."""
    WARNING = "warning"
    """Can wait until the next working day."""
    NONE = "none"
    """Needs no action: the alert that always fires, to show that notifications arrive."""


@dataclass(frozen=True)
class RecordingRule:
    """A recording rule.

    Attributes:
        name: the name of the new series: `warren:`, what it measures, and its unit.
        expr: the PromQL expression.
        labels: labels to add to those of the expression.
    """

    name: str
    expr: str
    labels: Mapping[str, str] = field(default_factory=dict[str, str])

    def to_data(self) -> dict[str, Any]:
        """Returns the rule in the format of a rule file."""
        labels = {"labels": dict(self.labels)} if self.labels else {}
        return {"record": self.name, "expr": self.expr, **labels}


@dataclass(frozen=True)
class Alert:
    """An alerting rule.

    Attributes:
        name: the name in CamelCase; docs/alerts.md has a section of this name.
        expr: the PromQL expression; the alert fires once for each series that it returns.
        duration: how long the condition has to hold (`for`); "0s" fires at once.
        summary: one line, which may contain labels such as `{{ $labels.queue }}`.
        meaning: what it means for messages and clients, in a sentence or two.
        remedy: what to look at or do first.
        labels: labels to add to those of the expression.
    """

    name: str
    expr: str
    duration: str
    severity: Severity
    summary: str
    meaning: str
    remedy: str
    labels: Mapping[str, str] = field(default_factory=dict[str, str])

    def to_data(self, common: Mapping[str, str], runbooks: str) -> dict[str, Any]:
        """Returns the rule in the format of a rule file.

        Args:
            common: labels of all alerts.
            runbooks: address of the page with a section for each alert.
        """
        return {
            "alert": self.name,
            "expr": self.expr,
            "for": self.duration,
            "labels": {**common, **self.labels, "severity": self.severity.value},
            "annotations": {
                "summary": self.summary,
                "description": f"{self.meaning} {self.remedy}",
                "runbook_url": f"{runbooks}#{self.name.lower()}",
            },
        }


Rule = Alert | RecordingRule


@dataclass(frozen=True)
class RuleGroup:
    """Rules that are evaluated in order, so that each can use what earlier ones record."""

    name: str
    rules: Sequence[Rule]
