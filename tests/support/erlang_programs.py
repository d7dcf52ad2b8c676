"""Reads the Erlang programs in ConfigMaps."""

from __future__ import annotations

from collections.abc import Mapping

from warren.components.shared.erlang_archive import CURRENT_ARCHIVE, unpack_modules


def read_packed_modules(data: Mapping[str, str]) -> dict[str, str]:
    """Returns the modules that are packed in a ConfigMap's data, by file name."""
    return unpack_modules(data[data[CURRENT_ARCHIVE]])
