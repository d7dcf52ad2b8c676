"""Earlier spellings of options. They are accepted for ever, in silence, and are not documented."""

from __future__ import annotations

from collections.abc import Collection, Mapping

FLAGS: Mapping[str, str] = {"anyway": "force"}
"""The current names of every command's options by their earlier names, without dashes."""

COMMAND_FLAGS: Mapping[str, Mapping[str, str]] = {
    "backup": {"to": "at", "in": "scratch-region"},
    "dashboard": {"html": "report"},
    "disconnect": {"in": "region"},
    "drill": {"seconds": "duration"},
    "load": {"html": "report"},
    "restore": {"to": "at", "in": "region"},
}
"""The same for the options of single commands."""

REGION_ARGUMENTS: Mapping[str, slice] = {
    **dict.fromkeys(("forget", "health", "load", "scale"), slice(0, 1)),
    **dict.fromkeys(("restart", "upgrade"), slice(0, None)),
    "rotate": slice(1, None),
}
"""Which of a command's positional arguments were regions."""


def current_flag(command: str, name: str) -> str:
    return {**FLAGS, **COMMAND_FLAGS.get(command, {})}.get(name, name)


def convert_region_arguments(
    command: str, words: list[str], options_with_value: Collection[str]
) -> list[str]:
    """Turns regions that are positional arguments into `--region`, unless that option is given too."""
    if command not in REGION_ARGUMENTS:
        return words
    positions: list[int] = []
    numbered = enumerate(words)
    for position, word in numbered:
        if word == "--":
            positions += [later for later, _ in numbered]
        elif word.partition("=")[0] == "--region":
            return words
        elif word.startswith("-"):
            # Short options can be joined, as in `-ys prod`.
            last = word if word.startswith("--") else f"-{word[1:].lstrip('yh')}"
            if last in options_with_value:
                next(numbered, None)
        else:
            positions.append(position)
    regions = positions[REGION_ARGUMENTS[command]]
    others = [word for position, word in enumerate(words) if position not in regions]
    return [*(f"--region={words[position]}" for position in regions), *others]
