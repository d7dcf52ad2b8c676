"""The Pulumi program: reads the settings, registers all regions and exports the outputs. Engines, tests
and `__main__.py` call it.
"""

from __future__ import annotations

import pulumi

from warren.components.estate import Estate, EstateArgs, build_context
from warren.components.guards import guard_update
from warren.components.settings import Settings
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


def build(settings: Settings | None = None) -> Estate:
    """Registers the stack's resources with the running engine, and exports its outputs.

    Args:
        settings: the running stack's by default.

    Raises:
        SettingsError: the stack's settings are wrong, or the update would lose data that `accept_loss` does
            not name; nothing is registered.
    """
    settings = settings or load()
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
        pulumi.export(key, value)
    return estate
