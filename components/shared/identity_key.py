"""A cache's key for settings, which never change, but have no hash."""

from __future__ import annotations


class IdentityKey[Value]:
    """Equals the keys of the very same object, which it keeps alive."""

    def __init__(self, value: Value) -> None:
        self.value = value

    def __hash__(self) -> int:
        return id(self.value)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, IdentityKey) and hash(other) == hash(self)
