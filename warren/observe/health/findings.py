"""What the health checks found, as data and as text."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from typing import Any, Literal

from warren.project.suggestions import suggest_command

Severity = Literal["critical", "warning"]


@dataclass(frozen=True)
class Check:
    """Something that can be wrong.

    Attributes:
        name: stable, for scripts.
        remedy: a function if it names a setting or a command; it gets kubectl with the region's options.
        page: the page of the documentation, with its section: "alerts#diskalarm".
    """

    name: str
    severity: Severity
    remedy: str | Callable[[str], str]
    page: str


@dataclass(frozen=True)
class Finding:
    """A check that failed for a subject: brokers, or a Kubernetes object."""

    check: Check
    subject: str
    text: str
    kubectl: str = "kubectl"

    @property
    def remedy(self) -> str:
        remedy = self.check.remedy
        return remedy if isinstance(remedy, str) else remedy(self.kubectl)

    def to_json(self) -> dict[str, str]:
        """Returns the fields of the finding and of its check."""
        check = {**asdict(self.check), "remedy": self.remedy}
        return {"check": check.pop("name"), **check, "subject": self.subject, "text": self.text}

    def __str__(self) -> str:
        page, _, section = self.check.page.partition("#")
        return (
            f"  {self.check.severity}: {self.subject}: {self.text.rstrip('.')}.\n    {self.remedy}\n"
            f"    See: {suggest_command(f'warren docs {page}')}{f', section {section}' if section else ''}"
        )


@dataclass(frozen=True)
class RegionHealth:
    """The results of the health checks of one region.

    Attributes:
        brokers: the number of brokers that answered.
        checks: the number of RabbitMQ's checks that ran, on all brokers together.
        objects: the number of Kubernetes objects that were checked.
        skipped: what was not checked, and why.
    """

    name: str
    findings: Sequence[Finding]
    brokers: int = 0
    checks: int = 0
    objects: int = 0
    skipped: Sequence[str] = ()

    def __str__(self) -> str:
        count = {0: "no findings", 1: "1 finding"}.get(
            len(self.findings), f"{len(self.findings)} findings"
        )
        done = f"{self.checks} checks on {self.brokers} brokers, {self.objects} Kubernetes objects"
        skipped = (f"  not checked: {text}" for text in self.skipped)
        return "\n".join([f"{self.name}: {count} ({done})", *map(str, self.findings), *skipped])


@dataclass(frozen=True)
class Health:
    """All regions that were asked for."""

    regions: Sequence[RegionHealth]

    @property
    def verdict(self) -> Literal["healthy", "degraded", "unknown", "down"]:
        """It is "down" if no broker answered, "unknown" if that may be for lack of access, and "degraded"
        with any other finding."""
        if not any(region.brokers for region in self.regions):
            checks = {item.check.name for region in self.regions for item in region.findings}
            return "unknown" if "access" in checks else "down"
        return "degraded" if any(region.findings for region in self.regions) else "healthy"

    def to_json(self) -> dict[str, Any]:
        regions = [
            {**asdict(region), "findings": [item.to_json() for item in region.findings]}
            for region in self.regions
        ]
        return {"verdict": self.verdict, "regions": regions}

    def __str__(self) -> str:
        end = (
            f"Brokers and Kubernetes objects: {self.verdict}. For roles and links, run "
            f"`{suggest_command('warren status')}`."
        )
        return "\n\n".join([*map(str, self.regions), end])
