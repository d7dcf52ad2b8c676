"""Refuses declarations that would lose, misroute or leak messages, unless that would stop a failover."""

from __future__ import annotations

from collections.abc import Callable, Iterable

import pulumi

from warren.components.guards.load_balancers import find_replaced_load_balancer
from warren.components.hold.outage import get_outage
from warren.components.settings import Settings
from warren.components.settings.errors import SettingsError, build_settings_error, format_findings
from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.rules.unsafe import find_unsafe
from warren.components.settings.validation.model import Finding
from warren.components.shared.argument_names import Wording, use_wording
from warren.components.shared.context import Context
from warren.components.shared.engine_protocol import IS_BASE


def refuse_unsafe(findings: Iterable[Finding], refuse: Callable[[Iterable[Finding]], None]) -> None:
    """Refuses the findings; a failover only warns of them. Call it once the roles are declared.

    Args:
        refuse: raises the error in the reader's words, such as `StackArguments.refuse_paths`.

    Raises:
        SettingsError: there are findings, and the update is no failover.
    """
    namespace, _, key = IS_BASE.partition(":")
    if pulumi.Config(namespace).get_bool(key):
        return
    try:
        refuse(findings)
    except SettingsError as error:
        if not get_outage().may_promote:
            raise
        pulumi.log.warn(f"The failover goes on. The next update will be refused: {error}")


def refuse_unsafe_stack(settings: Settings, context: Context, estate: str | None) -> None:
    """Does the same for the `Estate` of this name, or without a name for a stack file."""

    def refuse(findings: Iterable[Finding]) -> None:
        if estate is not None:
            refuse_arguments("Estate", estate, findings)
        elif lines := format_findings(findings):
            raise build_settings_error(f"Pulumi.{pulumi.get_stack()}.yaml", lines)

    with use_wording(Wording(None if estate is None else "Estate")):
        findings = list(find_unsafe(settings))
        for name, region in settings.regions.items():
            findings += find_replaced_load_balancer(name, region, context.resource_name(name))
        refuse_unsafe(findings, refuse)
