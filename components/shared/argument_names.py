"""How a message names a setting: by its key in a stack file, or as the argument of a class.

Stack files and classes share their rules. A rule passes each key that it mentions through `name_key`, and
the class that runs the rule chooses the names by `use_wording`. The rest of a message is never changed, so
the names of users' vhosts and queues stand in it as they are.
"""

from __future__ import annotations

from collections.abc import Generator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field

_CONFIG_PREFIX = "warren:"
_NAMES_IN_PROGRAMS = {"backup-password": "backup_password"}
_NAMES_IN_CLUSTERS = {
    "broker.": "",
    "broker.service.allowed_sources": "allowed_sources",
    "dr.": "Failover's ",
    "tls.link_generations": "Failover's link_generations",
}


@dataclass(frozen=True)
class Wording:
    """The names of the settings for one kind of reader.

    Attributes:
        declared_by: the class that takes the settings as arguments; None for a stack file.
        names: that class's own names, by a key's path in a stack file. A path that ends in a dot gives
            what stands in front of the keys below it.
    """

    declared_by: str | None = None
    names: Mapping[str, str] = field(default_factory=dict[str, str])

    @property
    def is_stack_shaped(self) -> bool:
        """Whether the settings have a stack file's sections, as the arguments of an `Estate` do."""
        return self.declared_by in (None, "Estate")

    @property
    def source(self) -> str:
        return "stack file" if self.declared_by is None else "program"

    def name_key(self, path: str) -> str:
        """Returns the reader's name of a key. The most specific entry that `path` begins with decides."""
        if self.declared_by is None:
            return path
        path = path.removeprefix(_CONFIG_PREFIX)
        cluster_names = {} if self.is_stack_shaped else _NAMES_IN_CLUSTERS
        names = {**_NAMES_IN_PROGRAMS, **cluster_names, **self.names}
        for start in sorted(names, key=len, reverse=True):
            if _is_within(path, start):
                return names[start] + path.removeprefix(start)
        return path


def _is_within(path: str, start: str) -> bool:
    if start.endswith("."):
        return path.startswith(start)
    return path == start or path.startswith((f"{start}.", f"{start}["))


_STACK_FILE = Wording()
# pydantic calls many of the rules, so they can't get the wording as an argument.
_wording = ContextVar("wording", default=_STACK_FILE)


@contextmanager
def use_wording(wording: Wording) -> Generator[None]:
    """Chooses the names in the messages that are made inside the block. Consume generators there."""
    token = _wording.set(wording)
    try:
        yield
    finally:
        _wording.reset(token)


def name_key(path: str, *inner_keys: str | int) -> str:
    """Returns what the reader calls a stack file's key: `name_key("links", 0, "to")` is `links[0].to`."""
    for key in inner_keys:
        path += f"[{key}]" if isinstance(key, int) else f".{key}"
    return _wording.get().name_key(path)


def name_source() -> str:
    """Returns where the reader writes the settings: "stack file" or "program"."""
    return _wording.get().source


def is_stack_shaped() -> bool:
    """Returns False for the reader of a class that lacks a stack file's sections."""
    return _wording.get().is_stack_shaped
