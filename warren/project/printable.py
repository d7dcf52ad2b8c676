"""Keeps the names that applications choose from steering a terminal."""

from __future__ import annotations

import re
import shlex

# Control characters, line separators, and the marks that turn the direction of writing.
_CONTROLS = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]")


def escape_controls(text: str, keep: str = "") -> str:
    r"""Returns the text with the bytes of each control character written as `\x1B`, except for `keep`."""

    def escape(match: re.Match[str]) -> str:
        if match[0] in keep:
            return match[0]
        return "".join(f"\\x{byte:02X}" for byte in match[0].encode())

    return _CONTROLS.sub(escape, text)


def quote_for_shell(name: str) -> str:
    """Returns a printable word that a shell reads as the name."""
    if not _CONTROLS.search(name):
        return shlex.quote(name)
    quoted = name.replace("\\", "\\\\").replace("'", "\\'")
    return f"$'{escape_controls(quoted)}'"
