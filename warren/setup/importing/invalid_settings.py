"""Removes invalid values from imported settings, and notes the validation error of each."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from warren.components.settings.load import find_settings_errors
from warren.components.settings.validation.credentials import is_credential
from warren.components.settings.validation.model import Loc, format_key_path
from warren.errors import WarrenError
from warren.setup.importing.notes import Notes
from warren.setup.importing.references import binding_name, drop_dangling_bindings
from warren.values import value_at

_MAX_ROUNDS = 10
"""Removing a value can make another one invalid, so validation is repeated up to this many times."""

_IMPORTED_SECTIONS = ("topology", "broker")


def drop_invalid_settings(values: dict[str, Any], stack: str, notes: Notes) -> None:
    """Removes secrets and invalid values from `values` until they are valid.

    Args:
        values: the `warren:` keys of the stack file, without the prefix.

    Raises:
        WarrenError: something else than what was imported is wrong; exit code 2.
    """
    # Before the rules, whose messages quote values.
    reason = "it has a password or key, which a stack file must not contain"
    _drop_values(
        values,
        {
            loc: reason
            for key in _IMPORTED_SECTIONS
            for loc in _find_secrets((key,), values.get(key))
        },
        notes,
    )
    for _ in range(_MAX_ROUNDS):
        for name, vhost in values.get("topology", {}).get("vhosts", {}).items():
            drop_dangling_bindings(name, vhost, notes)
        errors = [
            (_locate_broker_value(values, loc), text)
            for loc, text in find_settings_errors(values, stack)
        ]
        if not errors:
            return
        others = [
            f"  warren:{format_key_path(loc)}: {text}"
            for loc, text in errors
            if not _is_imported(loc)
        ]
        if others:
            raise WarrenError(
                "\n".join(["These can't be used:", *others]), "\nNothing was written.", 2
            )
        _drop_values(values, dict(errors), notes)
    raise WarrenError(
        "The settings are still invalid:\n"
        + "\n".join(
            f"  warren:{format_key_path(loc)}: {text}"
            for loc, text in find_settings_errors(values, stack)[:_MAX_ROUNDS]
        ),
        "\nNothing was written.",
        2,
    )


def _locate_broker_value(values: dict[str, Any], loc: Loc) -> Loc:
    """Maps a path in a region's broker settings to the common ones, if the region inherits the value."""
    if loc[:1] != ("regions",) or loc[2:3] != ("broker",):
        return loc
    is_own = _is_regional_annotation(loc) and value_at(values, *map(str, loc)) is not None
    return loc if is_own else loc[2:]


def _is_regional_annotation(loc: Loc) -> bool:
    return (
        len(loc) == 6 and loc[0] == "regions" and loc[2:5] == ("broker", "service", "annotations")
    )


def _path_sort_key(loc: Loc) -> list[tuple[int, str]]:
    return [(part, "") if isinstance(part, int) else (0, part) for part in loc]


def _is_imported(loc: Loc) -> bool:
    """Returns whether a value is from the files, and not from the command's options."""
    if loc[:1] == ("regions",):
        return loc[2:3] in (("management",), ("storage_class",)) or _is_regional_annotation(loc)
    return bool(loc) and loc[0] in _IMPORTED_SECTIONS and loc[1:2] not in (("image",), ("version",))


def _find_secrets(loc: Loc, value: Any) -> Iterator[Loc]:
    if isinstance(value, dict | list):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _find_secrets((*loc, key), item)
    # Arguments of bindings are matched with messages' headers, whatever those are called.
    elif is_credential("" if "arguments" in loc else str(loc[-1]), value):
        yield loc


def _path_to_drop(loc: Loc) -> Loc:
    """Returns the path to remove for an invalid value.

    That is the whole object if a default in the value's place would route other messages or grant more.
    """
    if loc[:1] == ("regions",):
        return loc if _is_regional_annotation(loc) else loc[:3]
    if loc[:1] == ("broker",) and loc[2:3] in (("affinity",), ("spread",), ("extra_ports",)):
        return loc[:4]
    if loc[:2] == ("topology", "users") and loc[3:4] == ("topics",) and len(loc) > 6:
        return loc[:3]
    if loc[:2] == ("topology", "vhosts") and (
        loc[3:4] in (("bindings",), ("shovels",), ("upstreams",))
        or loc[5:6] in (("type",), ("pattern",), ("apply_to",))
    ):
        return loc[:5]
    return loc


def _drop_values(values: dict[str, Any], reasons: dict[Loc, str], notes: Notes) -> None:
    """Removes the value at each path; for a missing value, its closest existing parent."""
    removals: dict[Loc, tuple[Any, str]] = {}
    for loc, text in reasons.items():
        ancestors: list[Any] = [values]
        for part in _path_to_drop(loc):
            try:
                ancestors.append(ancestors[-1][part])
            except KeyError, IndexError, TypeError:
                break
        if len(ancestors) > 2:
            dropped_path, rest = loc[: len(ancestors) - 1], loc[len(ancestors) - 1 :]
            removals[dropped_path] = (
                ancestors[-2],
                f"{format_key_path(rest)}: {text}" if rest else text,
            )
    # The last ones first, since removing an item shifts the later indexes.
    for loc in sorted(removals, key=_path_sort_key, reverse=True):
        parent, text = removals[loc]
        value = parent.pop(loc[-1])
        binding = loc[:2] == ("topology", "vhosts") and loc[3:-1] == ("bindings",)
        name = binding_name(str(loc[2]), value) if binding else format_key_path(loc)
        notes.add_omission(name.removeprefix("broker.configuration.additional."), text)
