"""Checks a stack's settings before a command does anything."""

from __future__ import annotations

from typing import TYPE_CHECKING

from warren.errors import WarrenError
from warren.project.project import GIVEN, Project

if TYPE_CHECKING:
    from warren.components.settings import Settings
    from warren.components.settings.series import SeriesReader


def check_keys(project: Project) -> None:
    """Refuses misspelt namespaces of keys, and secrets in plain text.

    Raises:
        WarrenError: there is one; the message does not have its value.
    """
    from warren.components.settings.load import PREFIX, find_misspelt_namespaces
    from warren.components.settings.validation.credentials import find_plaintext_secrets

    others = {
        key: value for key, value in project.config.items() if not key.startswith(f"{PREFIX}:")
    }
    found = [
        *find_misspelt_namespaces(project.config),
        *find_plaintext_secrets(others, project.stack),
    ]
    if found:
        lines = "\n".join(f"  {line}" for line in found)
        raise WarrenError(
            f"Pulumi.{project.stack}.yaml:\n{lines}\n", "Nothing was changed.", exit_code=2
        )


def validate_settings(project: Project, read_series: SeriesReader | None = None) -> Settings | None:
    """Validates all settings.

    Args:
        read_series: without it, a region whose settings name no series of RabbitMQ is taken to be new.

    Returns:
        The settings; None if only pulumi can decrypt them.

    Raises:
        WarrenError: they are invalid.
    """
    check_keys(project)
    return parse_settings(project, read_series)


def parse_settings(project: Project, read_series: SeriesReader | None = None) -> Settings | None:
    """Like `validate_settings`, for the `warren:` keys alone. `plan --against` runs it on another commit."""
    from warren.components.settings import SettingsError, parse
    from warren.components.settings.load import PREFIX

    if project.unreadable_keys:
        return None  # the program checks them after pulumi has decrypted them
    values = {
        key.removeprefix(f"{PREFIX}:"): value
        for key, value in project.config.items()
        if key.startswith(f"{PREFIX}:") and not key.startswith(GIVEN)
    }
    if read_series is not None:
        from warren.components.settings.series import keep_stack_series  # 0.11.0 has none

        values = keep_stack_series(values, read_series)
    try:
        return parse(values, project.stack, project.name)
    except SettingsError as error:
        remedy = " ".join([*project.list_notices(), "Nothing was changed."])
        raise WarrenError(str(error), remedy, exit_code=2) from None
