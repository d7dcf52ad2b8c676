"""Reads a stack file's values into `Settings`, and reports every error by its key's path."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, cast

from components.settings.credentials import in_the_clear
from components.settings.errors import PREFIX, SettingsError, lines, printable, told
from components.settings.keys import similar
from components.settings.model import Finding, Loc, under
from components.settings.name_lengths import PROJECT, too_long
from components.settings.old_names import renamed
from components.settings.rules import check
from components.settings.stack import Settings
from components.settings.text_validation import unwritable

__all__ = ["PREFIX", "SettingsError", "keys", "parse", "wrong", "wrong_namespaces"]


def keys() -> list[str]:
    """The valid keys under `warren:`."""
    return list(Settings.model_fields)


def wrong_namespaces(config: Iterable[str]) -> Iterator[str]:
    """Misspelt namespaces in a stack's config, such as `waren:domain`, as error messages.

    Other namespaces belong to providers.
    """
    for key in config:
        namespace, colon, name = key.partition(":")
        if colon and namespace != PREFIX and similar(namespace, [PREFIX]):
            yield f"{printable(key)}: unknown namespace; did you mean '{PREFIX}:{printable(name)}'?"


def parse(values: Mapping[str, Any], stack: str = "", project: str = PROJECT) -> Settings:
    """Settings from plain values.

    Args:
        values: of the `warren:` keys, without the prefix.
        stack: name of the stack, for the error text and for names that are made from it.
        project: name of the project, for the latter.

    Raises:
        SettingsError: with each wrong key and what to write instead.
    """
    where = f"Pulumi.{stack}.yaml" if stack else "the stack's settings"
    unread = lines(unwritable(values))
    if unread:
        raise told(where, unread)  # other rules can't read them
    clear = in_the_clear({f"{PREFIX}:{key}": value for key, value in values.items()}, stack)
    found = [f"  {printable(text)}" for text in clear]
    settings, findings = _checked(values, stack, project)
    found += lines(findings)
    if found:
        raise told(where, found)
    return settings


def wrong(values: Mapping[str, Any], stack: str = "") -> list[tuple[Loc, str]]:
    """What `parse` would refuse, each with its path; without plaintext secrets.

    Args:
        values: of the `warren:` keys, without the prefix.
        stack: name of the stack.
    """
    unread = list(under((), unwritable(values)))
    return unread or list(under((), _checked(values, stack, PROJECT)[1]))


def _checked(
    values: Mapping[str, Any], stack: str, project: str
) -> tuple[Settings, Iterable[Finding]]:
    settings, found = check(with_common_broker(renamed(values)))
    return settings, found or too_long(settings, stack, project)


def with_common_broker(values: Mapping[str, Any]) -> Mapping[str, Any]:
    """Merges each region's broker settings over the common ones, before validation."""
    common, regions = {"broker": values.get("broker", {})}, values.get("regions")
    if not isinstance(regions, dict):
        return values
    each = cast("dict[str, Any]", regions).items()
    return {**values, "regions": {name: _merged(common, region) for name, region in each}}


def _merged(common: Any, own: Any) -> Any:
    """The common values, with a region's own over them."""
    if not isinstance(common, dict) or not isinstance(own, dict):
        return own
    result = cast("dict[str, Any]", common)
    return result | {key: _merged(result.get(key), value) for key, value in own.items()}
