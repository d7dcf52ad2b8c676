"""Fits names into RabbitMQ's limits: a pattern for a set of names, and the length of a stream's name."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from itertools import groupby

MAX_PATTERN_BYTES = 1024
"""Longest pattern in bytes that RabbitMQ accepts in a permission or parameter (`rabbit_re.erl`, compile)."""

LINK_NAMES_BYTES = 200
"""Bytes for the names of a link's exchanges in patterns of the link's own objects."""

READ_NAMES_BYTES = 500
"""Bytes for all names that one region's links read in a vhost of another region. The rest of `LONGEST` is for
the links' own objects and the syntax."""

ANY_DECLARED_NAME = "(?!warren[.])[^:]+"
"""Any name that may be declared and has no colon: none begins with `warren.`."""

ANY_DECLARED_NAME_WITH_COLONS = "(?!warren[.]|shovel:).+"
"""Any name that may be declared, and that a link may carry: what begins with `shovel:` is a shovel's
(`ShovelLink.outbound_queue`)."""

MAX_UNFACTORED_BYTES = 200
"""Bytes up to which names stand beside each other as they are."""


def build_name_pattern(names: Iterable[str]) -> str:
    """Returns a pattern that matches any of the names, without anchors and brackets. Common prefixes are
    written once, so `many.1` to `many.200` take few bytes. It has no non-ASCII letter in brackets or before a
    `?`, since RabbitMQ compares bytes."""
    ordered = sorted(set(names))
    plain = "|".join(re.escape(name) for name in ordered)
    return plain if len(plain) <= MAX_UNFACTORED_BYTES else _factor_prefixes(ordered)


def build_names_pattern(names: Collection[str]) -> str:
    """Returns a pattern with anchors that matches these names, or nothing if there are none."""
    return f"^({build_name_pattern(names)})$" if names else "^$"


def build_bounded_name_pattern(names: Iterable[str], max_bytes: int) -> str:
    """Returns a pattern for the names, or one for every name that users may declare if that takes more than
    `max_bytes` bytes. Use it only after a prefix that is reserved for links."""
    unique_names = sorted(set(names))
    pattern = build_name_pattern(unique_names)
    if len(pattern.encode()) <= max_bytes:
        return pattern
    own = [re.escape(name) for name in unique_names if name.startswith("warren.")]
    return "|".join(
        [
            ANY_DECLARED_NAME_WITH_COLONS
            if any(":" in name for name in unique_names)
            else ANY_DECLARED_NAME,
            *own,
        ]
    )


def _factor_prefixes(names: Sequence[str]) -> str:
    start = _common_prefix(names[0], names[-1])
    rest = [name[len(start) :] for name in names]
    branches = [
        _factor_prefixes(list(group))
        for first, group in groupby(rest, key=lambda name: name[:1])
        if first
    ]
    if not branches:
        return re.escape(start)
    single = len(branches) > 1 and all(len(item.encode()) == 1 for item in branches)
    body = f"[{''.join(branches)}]" if single else "|".join(branches)
    if "" in rest:
        return f"{re.escape(start)}{body if single else f'({body})'}?"
    if not start:
        return body
    return f"{re.escape(start)}{body if single else f'({body})'}"


def _common_prefix(first: str, last: str) -> str:
    """Returns the common prefix of two names, and of all between them in a sorted list."""
    length = next(
        (at for at, (one, other) in enumerate(zip(first, last, strict=False)) if one != other),
        min(len(first), len(last)),
    )
    return first[:length]


_DIRECTORY = 255
"""Bytes of a directory's name on Linux (NAME_MAX)."""

_TIME = len("_1700000000000000000")


def stream_name_excess(vhost: str, stream: str) -> int:
    """Returns by how many characters the names of a vhost and a stream are too long together; 0 or less if
    they fit.

    The stream's directory is called `<vhost>_<name>_<nanoseconds>`, with one byte for each character
    (`rabbit_stream_queue.erl`, stream_name).
    """
    return len(f"{vhost}_{stream}") + _TIME - _DIRECTORY
