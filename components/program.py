"""The Pulumi program: reads the settings, registers all regions and exports the outputs. Engines, tests
and `__main__.py` call it.
"""

from __future__ import annotations

import pulumi

from warren.components.estate import Estate, EstateArgs, build_context
from warren.components.guards import guard_update
from warren.components.regions.deployed_series import read_deployed_series
from warren.components.settings import Settings
from warren.components.settings.errors import build_settings_error, format_findings
from warren.components.settings.rules.samples import (
    find_fatal_samples,
    find_sample_ranges,
)
from warren.components.settings.running import (
    given_backup,
    given_external,
    given_external_certificates,
    given_logins,
    given_passwords,
    given_receivers,
    load,
    read_checked_losses,
    read_live_role,
)
from warren.components.shared.sdk_internals import is_run_by_pulumi
from warren.components.state.deployed import read_state_once
from warren.components.state.resources import ESTATE
from warren.components.state.switchover import delay_until_checked


def build(settings: Settings | None = None) -> Estate:
    """Registers the stack's resources with the running engine, and exports its outputs.

    Args:
        settings: the running stack's by default.

    Raises:
        SettingsError: the stack's settings are wrong, or the update would lose data that `accept_loss` does
            not name; nothing is registered.
    """
    settings = settings or load(read_deployed_series)
    if is_run_by_pulumi():
        _check_samples(settings)
    args = EstateArgs(
        context=build_context(settings),
        settings=settings,
        passwords=given_passwords(settings.topology.users),
        receivers=given_receivers(settings.monitoring),
        logins=given_logins(settings),
        external_passwords=given_external(settings),
        external_certificates=given_external_certificates(settings),
        backup_password=given_backup(settings),
    )
    with guard_update(args.context, settings, read_checked_losses(), read_live_role()) as guarded:
        estate = Estate("estate", args, guarded)
    for key, value in estate.exports().items():
        pulumi.export(key, delay_until_checked(value))
    return estate


def _check_samples(settings: Settings) -> None:
    """Refuses a first deployment that a sample value would fail, and warns of all others.

    A stack that exists is never refused, since the update may be a failover.
    """
    fatal = list(find_fatal_samples(settings))
    state = read_state_once()
    if fatal and not (state and state.select_below({ESTATE})):
        raise build_settings_error(f"Pulumi.{pulumi.get_stack()}.yaml", format_findings(fatal))
    for line in format_findings([*fatal, *find_sample_ranges(settings)]):
        pulumi.log.warn(line.strip())
