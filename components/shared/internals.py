"""Keeps what warren's components need of each other apart from what they promise to programs."""

from __future__ import annotations


class HasInternals[Internals]:
    """A public class. It has only the members that the reference lists."""

    _internals: Internals


def get_internals[Internals](owner: HasInternals[Internals]) -> Internals:
    return owner._internals  # pyright: ignore[reportPrivateUsage]
