"""Checks planned resources against the policies and the providers' schemas."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import Any, Literal

from warren import policies
from warren.plan import arguments
from warren.plan.model import Plan, Step
from warren.policies import find_violations, resource_from_registration, secrets_provider
from warren.policies.inputs import is_production_estate
from warren.policies.model import RegisteredResource
from warren.project.listing import join_first
from warren.project.project import Project

MAX_NAMES = 6


@dataclass(frozen=True)
class Violation:
    """A policy that a resource breaks, or an argument that its SDK does not allow.

    Attributes:
        level: mandatory ones fail the command.
        rule: the policy's name; "argument" for what an SDK does not allow.
        message: what is wrong, without a full stop.
        remedy: what to do, in a sentence; "" where the message says it all.
    """

    level: Literal["mandatory", "advisory"]
    rule: str
    urn: str
    name: str
    message: str
    remedy: str

    def to_json(self) -> dict[str, Any]:
        return asdict(self)


@dataclass(frozen=True)
class PolicyReport:
    """The result of the checks.

    Attributes:
        violations: mandatory ones first.
        resources: number of checked resources, without components.
    """

    violations: Sequence[Violation]
    resources: int

    @property
    def has_mandatory_violation(self) -> bool:
        """Whether a mandatory policy is violated, or an SDK refuses an argument."""
        return any(item.level == "mandatory" for item in self.violations)

    def to_json(self) -> dict[str, Any]:
        return {
            "violated": self.has_mandatory_violation,
            "resources": self.resources,
            "violations": [item.to_json() for item in self.violations],
        }

    @property
    def lines(self) -> list[str]:
        """The violations as text, followed by a summary."""
        return [
            *format_violations(self.violations),
            f"policies: {summarize_violations(self.violations, self.resources)}",
        ]


def check_plan(plan: Plan, project: Project) -> PolicyReport:
    """Checks a plan, except for resources that would be deleted."""
    steps = [step for step in plan.steps if step.op != "delete"]
    production = project.is_production or any(
        is_production_estate(one.urn, one.inputs) for one in steps
    )
    report = check_steps(steps, production=production)
    secrets_violations = secrets_provider.check_secrets_provider(
        project.secrets_provider, project.stack, production=production
    )
    secrets_violations += secrets_provider.check_key_location(
        project.secrets_provider, project.stack, project.section("regions"), project.section("dr")
    )
    if project.section("regions") is None:
        secrets_violations += secrets_provider.check_key_beside_clusters(
            project.secrets_provider, project.stack, _convert_steps(steps), project.section("dr")
        )
    return PolicyReport(
        [*map(_to_violation, secrets_violations), *report.violations], report.resources
    )


def _convert_steps(steps: Sequence[Step]) -> list[RegisteredResource]:
    return [
        resource_from_registration(
            step.urn, step.type, step.name, step.parent, step.inputs, step.protect
        )
        for step in steps
    ]


def check_steps(steps: Sequence[Step], *, production: bool) -> PolicyReport:
    resources = _convert_steps(steps)
    violations = [_to_violation(item) for item in find_violations(resources, production)]
    faults = [
        Violation(
            "mandatory",
            "argument",
            fault.urn,
            fault.name,
            f"{fault.type}: {fault.path or 'type'}: {fault.message}".rstrip("."),
            "",
        )
        for fault in arguments.find_argument_faults(steps)
    ]
    return PolicyReport([*faults, *violations], sum(step.custom for step in steps))


def _to_violation(item: policies.Violation) -> Violation:
    return Violation(
        item.level,
        item.rule,
        item.urn,
        item.urn.rpartition("::")[2],
        item.message.rstrip("."),
        item.remedy,
    )


def format_violations(violations: Sequence[Violation]) -> list[str]:
    """Returns the violations as text; combines equal ones of several resources, and several of one
    resource."""
    names_by_violation: dict[tuple[str, str, str, str], list[str]] = {}
    for item in violations:
        names_by_violation.setdefault(
            (item.level, item.rule, item.remedy, item.message), []
        ).append(item.name)
    messages_by_names: dict[tuple[str, str, str, str], list[str]] = {}
    for (level, rule, remedy, message), names in names_by_violation.items():
        messages_by_names.setdefault((level, rule, remedy, _format_names(names)), []).append(
            message
        )
    return [
        f"{level} {_format_rule(rule)}: {names}: {'; '.join(messages)}. {remedy}".rstrip()
        for (level, rule, remedy, names), messages in messages_by_names.items()
    ]


def _format_rule(rule: str) -> str:
    return rule if rule == "argument" else f"policy {rule}"


def _format_names(names: Sequence[str]) -> str:
    return join_first(dict.fromkeys(names), MAX_NAMES)


def summarize_violations(violations: Sequence[Violation], resources: int) -> str:
    """Returns the number of mandatory and advisory violations as text."""
    if not violations:
        return f"nothing is violated in {resources} resources"
    mandatory = sum(item.level == "mandatory" for item in violations)
    return f"{mandatory} mandatory, {len(violations) - mandatory} advisory in {resources} resources"
