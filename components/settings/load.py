"""Reads a stack file's values into `Settings`, and reports every error by its key's path."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, cast

from warren.components.settings.errors import (
    PREFIX,
    SettingsError,
    build_settings_error,
    escape_control_characters,
    format_findings,
)
from warren.components.settings.models.stack import Settings
from warren.components.settings.rules.name_lengths import DEFAULT_PROJECT, validate_name_lengths
from warren.components.settings.rules.validate import list_link_ends, validate_settings
from warren.components.settings.validation.credentials import find_plaintext_secrets
from warren.components.settings.validation.model import Finding, Loc, prefix_findings
from warren.components.settings.validation.suggestions import suggest_similar

__all__ = ["PREFIX", "SettingsError", "parse"]


def list_top_level_keys() -> list[str]:
    return list(Settings.model_fields)


def find_misspelt_namespaces(config: Iterable[str]) -> Iterator[str]:
    """Yields misspelt namespaces in a stack's config, such as `waren:domain`, as error messages.

    Other namespaces belong to providers.
    """
    for key in config:
        namespace, colon, name = key.partition(":")
        if colon and namespace != PREFIX and suggest_similar(namespace, [PREFIX]):
            yield (
                f"{escape_control_characters(key)}: unknown namespace; did you mean "
                f"'{PREFIX}:{escape_control_characters(name)}'?"
            )


def parse(values: Mapping[str, Any], stack: str = "", project: str = DEFAULT_PROJECT) -> Settings:
    """Validates a stack file's values, and returns them as settings.

    Args:
        values: the values of the `warren:` keys, by key without that prefix.
        stack: name of the stack, for the error text and for names that are made from it.
        project: name of the project, for names that are made from it.

    Raises:
        SettingsError: with each wrong key and what to write instead.
    """
    source = f"Pulumi.{stack}.yaml" if stack else "the stack's settings"
    text_errors = format_findings(validate_text_and_depth(values))
    if text_errors:
        raise build_settings_error(source, text_errors)  # other rules can't read them
    plaintext_secrets = find_plaintext_secrets(
        {f"{PREFIX}:{key}": value for key, value in values.items()}, stack
    )
    error_lines = [f"  {escape_control_characters(text)}" for text in plaintext_secrets]
    settings, findings = validate_values(values, stack, project)
    error_lines += format_findings(findings)
    if error_lines:
        raise build_settings_error(source, error_lines)
    return settings


def find_settings_errors(values: Mapping[str, Any], stack: str = "") -> list[tuple[Loc, str]]:
    """Returns what `parse` would refuse, each with its path. It does not look for plaintext secrets."""
    text_errors = list(prefix_findings((), validate_text_and_depth(values)))
    return text_errors or list(
        prefix_findings((), validate_values(values, stack, DEFAULT_PROJECT)[1])
    )


def validate_values(
    values: Mapping[str, Any], stack: str, project: str
) -> tuple[Settings, Iterable[Finding]]:
    """Returns the settings, and what is wrong with them. If anything is, they are incomplete."""
    settings, findings = validate_settings(merge_common_broker(values))
    return settings, findings or validate_name_lengths(settings, stack, project)


def merge_common_broker(values: Mapping[str, Any]) -> Mapping[str, Any]:
    """Merges each region's broker settings over the common ones, before validation."""
    common, regions = {"broker": values.get("broker", {})}, values.get("regions")
    if not isinstance(regions, dict):
        return values
    witness = _read_bare_witness(values)
    small = _merge_values(common, {"broker": {"replicas": 1, "autoscaling": None}})
    merged = {
        name: _merge_values(small if name == witness else common, region)
        for name, region in cast("dict[str, Any]", regions).items()
    }
    return {**values, "regions": merged}


def _read_bare_witness(values: Mapping[str, Any]) -> Any:
    """Returns `Settings.bare_witness`, from values that are not validated yet."""
    witness: Any = values
    for key in ("dr", "automatic", "witness"):
        witness = cast("dict[str, Any]", witness).get(key) if isinstance(witness, Mapping) else None
    return None if witness in list_link_ends(values) else witness


def _merge_values(common: Any, own: Any) -> Any:
    if not isinstance(common, dict) or not isinstance(own, dict):
        return own
    result = cast("dict[str, Any]", common)
    return result | {key: _merge_values(result.get(key), value) for key, value in own.items()}


INVALID_CHARACTERS = re.compile("[\0\ud800-\udfff]")
"""NUL, which ends strings in C, and surrogates, which UTF-8 can't encode."""

INVALID_CHARACTERS_MESSAGE = (
    "contains NUL or an unpaired surrogate (\\ud800 to \\udfff); remove it, or write the character "
    "itself"
)

MAX_DEPTH = 40
"""Maximum nesting depth; a stack file has about ten levels."""


def validate_text_and_depth(values: Mapping[str, Any]) -> Iterator[Finding]:
    """Reports NUL and surrogates in strings and keys, and values that are nested too deeply.

    Not recursive, since the values may be nested arbitrarily deep.
    """
    todo: list[tuple[Loc, Any]] = [((), values)]
    while todo:
        loc, value = todo.pop()
        if isinstance(value, str):
            if INVALID_CHARACTERS.search(value):
                yield loc, INVALID_CHARACTERS_MESSAGE
        elif len(loc) > MAX_DEPTH and isinstance(value, Mapping | list):
            yield loc, f"has more than {MAX_DEPTH} nested levels; write fewer"
        elif isinstance(value, Mapping):
            items = cast("Mapping[Any, Any]", value).items()
            if any(isinstance(key, str) and INVALID_CHARACTERS.search(key) for key, _ in items):
                yield loc or "a key", INVALID_CHARACTERS_MESSAGE
            todo += reversed([((*loc, str(key)), item) for key, item in items])
        elif isinstance(value, list):
            items = enumerate(cast("list[Any]", value))
            todo += reversed([((*loc, number), item) for number, item in items])
