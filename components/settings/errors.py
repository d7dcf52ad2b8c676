"""Error messages for wrong settings, one line each: the key's path, what is wrong, what to write."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from pydantic import ValidationError

from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.credentials import is_credential
from warren.components.settings.validation.model import (
    Finding,
    Loc,
    Model,
    format_key_path,
    prefix_findings,
)
from warren.components.settings.validation.suggestions import list_valid_keys, suggest_similar
from warren.components.shared.pending import Unresolved

MAX_ERRORS_SHOWN = 40
"""Errors shown in one run."""

PREFIX = "warren"


class SettingsError(Exception):
    """The stack's settings are wrong. The text lists every error with its key's path."""


def build_settings_error(source: str, error_lines: Sequence[str]) -> SettingsError:
    """Builds one error that lists the lines under the name of their source."""
    count = "1 error" if len(error_lines) == 1 else f"{len(error_lines)} errors"
    shown = [
        *error_lines[:MAX_ERRORS_SHOWN],
        *(
            [f"  and {len(error_lines) - MAX_ERRORS_SHOWN} more"]
            if len(error_lines) > MAX_ERRORS_SHOWN
            else []
        ),
    ]
    return SettingsError("\n".join([f"{source}: {count} in the settings.", *shown]))


def format_findings(findings: Iterable[Finding]) -> list[str]:
    """Returns a line for each finding, each once. Regions inherit errors of the common broker settings, which
    are reported there."""
    located = list(prefix_findings((), findings))
    common = {loc[1:] for loc, _ in located if loc[:1] == ("broker",)}
    shown = [
        f"  {PREFIX}:{escape_control_characters(format_key_path(loc))}: {escape_control_characters(text)}"
        for loc, text in located
        if loc[:1] != ("regions",) or loc[2:3] != ("broker",) or loc[3:] not in common
    ]
    return list(dict.fromkeys(shown))


def escape_control_characters(text: str) -> str:
    """Returns text with control characters escaped, so that a file's content cannot control the terminal."""
    return "".join(sign if sign.isprintable() else f"\\x{ord(sign):02x}" for sign in text)


def translate_validation_error(
    error: ValidationError, values: Any, model: type[Model] = Settings
) -> list[Finding]:
    """Translates pydantic's errors of a model's values into findings that say what to write."""
    return [
        # "[key]" is pydantic's mark for the key of a mapping.
        (
            tuple(part for part in item["loc"] if part != "[key]"),
            _translate_error(item, values, model),
        )
        for item in error.errors()
        if item["type"] != "default_factory_not_called"  # it only follows from another key's error
    ]


_KEYS_OF_COPIES: Mapping[Loc, str] = {
    ("dr", "copies"): "follow docs/upgrading.md#standby-copies, and then remove this key",
    ("backup", "exchanges"): "write queues in its place, which is null for the definitions alone",
    ("thresholds", "mark_age"): "remove this key",
}
"""The remedies of keys for which the most similar key would be a wrong advice."""


def _describe_unknown_key(loc: Loc, values: Any, model: type[Model]) -> str:
    if remedy := _KEYS_OF_COPIES.get(loc[-2:]):
        return f"standby copies are gone; {remedy}"
    key = str(loc[-1])
    meant = suggest_similar(key, set(list_valid_keys(model, loc[:-1], values)) - {key})
    fault = "unknown key"
    if key in list_valid_keys(model, loc[:-1]):
        fault += f" for this {'kind of link' if loc[0] == 'links' else 'cloud'}"
    return f"{fault}{meant or ';'} see docs/configuration.md for all keys"


def _translate_error(error: Mapping[str, Any], values: Any, model: type[Model]) -> str:
    kind, given, loc, context = error["type"], error["input"], error["loc"], error.get("ctx", {})
    if kind != "extra_forbidden" and (advice := _describe_output(given, kind)):
        return advice
    if loc and is_credential(str(loc[-1]), given):
        # A message may contain the value.
        return "invalid value; it is not shown, since it may be a secret"
    if kind == "extra_forbidden":
        return _describe_unknown_key(loc, values, model)
    if kind.startswith(("int_", "float_")) and given in ("true", "false"):
        return f"should be a number; YAML reads an unquoted yes, no, on or off as {given}"
    if kind in ("too_short", "too_long"):
        return _describe_length_error(context, given)
    if kind == "value_error":
        message = str(context["error"])
    else:
        message = _MESSAGES.get(kind, re.sub("^(Input|String) (?=should )", "", str(error["msg"])))
    if kind == "literal_error" and isinstance(given, str):
        message += suggest_similar(given, re.findall(r"'([^']+)'", str(context["expected"])))
    if kind == "string_type" and not isinstance(given, dict | list | None):
        message += "; put quotes around it, or YAML reads it as a number or as true or false"
    # A type is told with what is there instead, a rule for a mapping or list has said what it is about.
    is_complete = kind in _KINDS_WITHOUT_VALUE or (
        kind not in _MESSAGES and isinstance(given, dict | list)
    )
    return message if is_complete else message + _describe_given_value(given)


def _describe_output(given: object, kind: str) -> str:
    """Returns what to do about an Output in a place that takes none; "" for any other value."""
    if isinstance(given, Unresolved) and kind in ("dict_type", "model_type", "list_type"):
        whole = "list" if kind == "list_type" else "mapping"
        return (
            f"is an Output, but a preview has to know the entries of this {whole}; write a plain {whole}, "
            "whose values may be Outputs where docs/reference.md says Input"
        )
    if isinstance(given, Unresolved):
        return (
            "is an Output, but this value decides which resources exist and how they are checked, so it "
            "has to be known in a preview; write a plain value, or read one from the stack's config"
        )
    # By its name, since the settings don't import Pulumi.
    if type(given).__name__ == "Output":
        return "is an Output, which `parse` does not take; pass the settings to Estate as keyword arguments"
    return ""


def _describe_length_error(bounds: Mapping[str, Any], given: Any) -> str:
    count = bounds["actual_length"]
    if "min_length" not in bounds:
        return f"{count} are too many; write {bounds['max_length']} or fewer"
    least = bounds["min_length"]
    if not count:
        thing = "mapping" if isinstance(given, dict) else "list"
        return f"empty {thing}; write {'one' if least == 1 else least} or more"
    return f"{count} {'is' if count == 1 else 'are'} too few; write {least} or more"


_KINDS_WITHOUT_VALUE = ("finding", "missing", "string_too_short")
"""Errors whose message needs no value."""

_MESSAGES = {
    "missing": "missing; this key is required, see docs/configuration.md",
    "string_too_short": "empty; write a value",
    "string_type": "should be a string",
    "int_type": "should be an integer",
    "int_parsing": "should be an integer, without quotes",
    "int_from_float": "should be an integer, without a fraction",
    "int_parsing_size": "the number has too many digits; write a smaller one",
    "float_type": "should be a number",
    "float_parsing": "should be a number",
    "bool_type": "write true or false",
    "bool_parsing": "write true or false",
    "dict_type": "should be a mapping of keys to values",
    "model_type": "should be a mapping of keys to values",
    "list_type": "should be a list: [one, other], or one line with '- ' for each item",
}


def _describe_given_value(given: Any) -> str:
    """Returns the given value, shortened and as YAML writes it."""
    if isinstance(given, bool):
        return f" (got {str(given).lower()})"
    if isinstance(given, int | float):
        text = repr(given) if abs(given) < 10**18 else "a huge number"
        return f" (got {text})"
    if isinstance(given, str):
        return f" (got '{given}')" if len(given) <= 60 else f" (got '{given[:50]}...')"
    if isinstance(given, dict | list):
        return " (got a mapping)" if isinstance(given, dict) else " (got a list)"
    return ""
