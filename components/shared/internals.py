"""Keeps what warren's components need of each other apart from what they promise to programs."""

from __future__ import annotations

from typing import TYPE_CHECKING


class HasInternals[Internals]:
    """A public class. An editor offers only its own members, which the reference lists."""

    _internals: Internals

    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> object:
            """Up to release 0.8.0 the internals were members, and a program may still read them."""
            if not name.startswith("_") and hasattr(self._internals, name):
                return getattr(self._internals, name)
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}")


def get_internals[Internals](owner: HasInternals[Internals]) -> Internals:
    return owner._internals  # pyright: ignore[reportPrivateUsage]
