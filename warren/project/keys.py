"""Checks the top-level keys of a project's and a stack's file: Pulumi ignores unknown ones."""

from __future__ import annotations

import difflib
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from warren.errors import WarrenError

OF_A_STACK = ("config", "environment", "secretsprovider", "encryptedkey", "encryptionsalt")
"""Of `Pulumi.<stack>.yaml` (Pulumi, sdk/go/common/workspace/project.go, `ProjectStack`)."""

OF_A_PROJECT = (
    "name", "runtime", "main", "description", "author", "website", "license", "config",
    "stackConfigDir", "template", "backend", "options", "plugins", "packages",
)  # fmt: skip
"""Of `Pulumi.yaml` (the same file, `Project`)."""

_FREE = "x-"
"""Begins keys that hold anchors for the rest of the file."""


def refuse_unknown_keys(file: Path, content: Mapping[str, Any], valid_keys: Sequence[str]) -> None:
    """Refuses unknown keys: settings under a misspelt `config` would be ignored.

    Args:
        file: the file's path, for the error message.
        valid_keys: valid keys. Those that start with `x-` are valid too.

    Raises:
        WarrenError: there are unknown keys.
    """
    _refuse_problems(
        file,
        [
            _describe_unknown_key(key, valid_keys)
            for key in content
            if key not in valid_keys and not key.startswith(_FREE)
        ],
    )


def refuse_misspelt_keys(file: Path, content: Mapping[str, Any], valid_keys: Sequence[str]) -> None:
    """Refuses misspelt keys. Other unknown ones may be of a newer Pulumi.

    Raises:
        WarrenError: there are such keys.
    """
    _refuse_problems(
        file,
        [
            _describe_unknown_key(key, valid_keys)
            for key in content
            if key not in valid_keys and _find_similar_key(key, valid_keys)
        ],
    )


def _refuse_problems(file: Path, problems: Sequence[str]) -> None:
    if problems:
        lines = "\n".join(f"  {line}" for line in problems)
        raise WarrenError(f"{file}:\n{lines}\n", "Nothing was changed.", exit_code=2)


def _describe_unknown_key(key: str, valid_keys: Sequence[str]) -> str:
    shown = "".join(sign if sign.isprintable() else "?" for sign in key[:60])
    if ":" in key:
        return f"{shown}: belongs under config; indent it"
    meant = _find_similar_key(key, valid_keys)
    if meant:
        return f"{shown}: unknown key; did you mean '{meant}'?"
    return (
        f"{shown}: unknown key; remove it (valid keys: {', '.join(valid_keys)}), or start its name "
        f"with {_FREE} if it only has anchors"
    )


def _find_similar_key(key: str, valid_keys: Sequence[str]) -> str:
    lower = {item.lower(): item for item in valid_keys}
    found = difflib.get_close_matches(key.lower(), list(lower), 1, 0.65)
    return lower[found[0]] if found else ""
