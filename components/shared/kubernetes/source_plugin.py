"""A RabbitMQ plugin that comes as source, and that a pod compiles with its image's own Erlang."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass

from warren.components.shared.erlang_archive import compute_digest


@dataclass(frozen=True)
class SourcePlugin:
    """A plugin.

    Attributes:
        name: the plugin's name, as in the file `enabled_plugins`.
        files: its packed modules and `compile_plugin.escript`, by file name. That script takes the directory
            of plugins to compile it into.
    """

    name: str
    files: Mapping[str, str]

    @property
    def digest(self) -> str:
        """Returns a digest of all files."""
        return compute_digest(json.dumps(dict(self.files), sort_keys=True))
